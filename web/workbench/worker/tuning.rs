//! Tunes the policies between the page's other requests, and prepares the findings for display.

use std::cell::Cell;

use quorate_advisor::comparison::{Contender, Timeline};
use quorate_advisor::study::{self, Findings, Tuning};
use quorate_engine::format::sentence;

use super::results::Results;
use super::setup::Member;
use super::{Slices, pause, send};
use crate::protocol::{Advice, Frontier, Reply, Suggestion, Tuned};
use crate::settings::Origin;

/// Runs for as long as `active` holds its `id`.
pub async fn run(results: &Results, id: u32, active: &Cell<Option<u32>>) {
    let own = results.own().map(|run| run.entry.name.as_str());
    let Ok(mut tuning) = Tuning::new(&results.setup.study, results.recording.trace(), own) else {
        // No policy has a score, which the page says already.
        return send(&Reply::Tuned(id, Tuned::default()));
    };
    let mut slices = Slices::new();
    while tuning.advance() {
        if slices.is_over() {
            let progress = tuning.progress();
            send(&Reply::Tuning(
                id,
                progress.done as f64 / progress.total.max(1) as f64,
            ));
            pause().await;
            if active.get() != Some(id) {
                return;
            }
        }
    }
    let findings = tuning.finish();
    results
        .proposed
        .replace(replay_proposal(results, &findings));
    send(&Reply::Tuned(id, display(results, &findings)));
    results.tuned.replace(Some(findings));
}

fn display(results: &Results, findings: &Findings) -> Tuned {
    let known = &results.setup.study.findings().warnings;
    let warnings = findings.warnings.iter().filter(|it| !known.contains(it));
    let frontiers = findings.frontiers.iter().map(|frontier| Frontier {
        name: frontier.policy.clone(),
        points: frontier.points.iter().map(|it| it.outcome.into()).collect(),
        matched: frontier
            .matched
            .as_ref()
            .map(|it| (it.summary.clone(), it.outcome.into())),
    });
    let own = &results.setup.members[0];
    let advice = findings.advice.as_ref().and_then(|advice| {
        let whole = findings
            .frontiers
            .iter()
            .find(|it| it.policy == advice.policy)?
            .current;
        let start = advice.tested_on.start.replace('T', " ");
        let is_untested = |it: &study::Warning| it.kind == study::WarningKind::Untested;
        let mut method = if findings.warnings.iter().any(is_untested) {
            "The settings were chosen on the whole recording.".to_owned()
        } else {
            format!("The settings were chosen on the load before {start}, and tested on the rest.")
        };
        if own.entry.is_from_manifest() && own.entry.is_edited() {
            method.push_str(" Reset the policy's settings to get a diff of its file.");
        } else if own.entry.is_from_manifest() && own.file.is_none() {
            method.push_str(" A link does not contain the manifest. Drop it to get a diff.");
        }
        Some(Advice {
            method,
            period: format!("Last {:.0} h", advice.tested_on.hours),
            today: [advice.today, whole],
            suggestions: advice
                .proposals()
                .map(|(kind, it)| suggestion(own, kind, it))
                .collect(),
        })
    });
    Tuned {
        headline: advice.as_ref().and(findings.headline.first()).cloned(),
        verdict: findings
            .headline
            .get(usize::from(advice.is_some()))
            .cloned(),
        warnings: warnings.map(|it| it.text.clone()).collect(),
        advice,
        budget: findings.overload_budget_min.unwrap_or_default(),
        frontiers: frontiers.collect(),
    }
}

fn replay_proposal(results: &Results, findings: &Findings) -> Option<Timeline> {
    let advice = findings.advice.as_ref()?;
    let contender = Contender {
        name: advice.policy.clone(),
        policy: advice.proposals().next()?.1.policy.clone(),
    };
    let study = &results.setup.study;
    let trace = results.recording.trace();
    let mut timeline =
        Timeline::of(&study.recording(trace).ok()?, study.model(), &contender).ok()?;
    while timeline.advance(trace) {}
    Some(timeline)
}

fn suggestion(own: &Member, kind: &str, proposal: &study::Proposal) -> Suggestion {
    let changes: Vec<_> = proposal
        .changes
        .iter()
        .filter(|_| own.entry.origin != Origin::BuiltIn)
        .map(|it| format!("Change {it}."))
        .collect();
    let file = own.file.as_ref().zip(proposal.manifest.as_ref());
    Suggestion {
        kind: sentence(kind),
        entry: own.entry.tuned(&proposal.summary, &proposal.policy),
        outcomes: [proposal.tested, proposal.whole],
        diff: proposal.diff.clone().unwrap_or_else(|| changes.join("\n")),
        file: file.and_then(|(file, text)| {
            Some((file.manifest.as_ref()?.path.clone(), file.encode(text)))
        }),
    }
}
