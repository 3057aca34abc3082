//! Tunes the policies between the page's other requests, and prepares the findings for display.

use std::cell::Cell;

use quorate_advisor::comparison::{Contender, Timeline};
use quorate_advisor::study::{self, Findings, Tuning};
use quorate_engine::format::sentence;
use quorate_manifests::edit;

use super::results::Results;
use super::{Slices, chart, export, pause, send};
use crate::protocol::{Advice, Format, Frontier, Overview, Reply, Suggestion, Tuned};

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
    if let Some(overview) = overview(results, &findings) {
        send(&Reply::Overview(overview));
    }
    send(&Reply::Tuned(id, display(results, &findings)));
    results.tuned.replace(Some(findings));
}

fn display(results: &Results, findings: &Findings) -> Tuned {
    let known = &results.setup.study.findings().warnings;
    let proposing = findings.advice.as_ref().filter(|it| it.reason.is_none());
    let beside_diff = proposing.map_or(&[][..], |it| &it.caveats);
    let warnings = findings
        .warnings
        .iter()
        .filter(|it| !known.contains(it) && !beside_diff.contains(&it.text));
    let frontiers = findings.frontiers.iter().map(|frontier| Frontier {
        name: frontier.policy.clone(),
        points: frontier.points.iter().map(|it| it.outcome.into()).collect(),
        matched: frontier
            .matched
            .as_ref()
            .map(|it| (it.summary.clone(), it.outcome.into())),
    });
    let own = &results.setup.members[0];
    let advice = findings.advice.as_ref().map(|advice| {
        // The budget and its range say nothing about a proposal that reduces overload.
        let mut method = match advice.cheapest.proposal {
            Some(_) => results.setup.reworded(&advice.method()),
            None => "These figures are for the recording. Later load has other bursts.".to_owned(),
        };
        if own.entry.is_from_manifest() && own.entry.is_edited() {
            method.push_str(" Reset the policy's settings to get a diff of its file.");
        } else if own.entry.is_from_manifest() && own.file.is_none() {
            method.push_str(" A link does not contain the manifest. Drop it to get a diff.");
        }
        let busiest = results
            .setup
            .fact(study::Topic::BusiestPod)
            .map(|it| it.text);
        Advice {
            method,
            caveats: busiest.into_iter().chain(beside_diff.to_vec()).collect(),
            period: format!("In {:.0} h", advice.tested_on.hours),
            today: advice.today,
            suggestions: advice
                .proposals()
                .map(|(kind, it)| suggestion(results, kind, it))
                .collect(),
        }
    });
    let reworded = |text: &String| results.setup.reworded(text);
    Tuned {
        headline: advice.as_ref().and(findings.headline.first()).map(reworded),
        verdict: findings
            .headline
            .get(usize::from(advice.is_some()))
            .map(reworded),
        warnings: warnings.map(|it| reworded(&it.text)).collect(),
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

fn overview(results: &Results, findings: &Findings) -> Option<Overview> {
    let advice = findings.advice.as_ref()?;
    let (_, proposal) = advice.proposals().next()?;
    let spots = vec![advice.today.into(), proposal.whole.into()];
    Some(chart::overview(results, spots))
}

fn suggestion(results: &Results, kind: &str, proposal: &study::Proposal) -> Suggestion {
    let own = &results.setup.members[0];
    let edited = || {
        let file = own.file.as_ref()?;
        let bytes = file.encode(proposal.manifest.as_ref()?);
        let name = file.manifest.as_ref()?.path.clone();
        Some((proposal.diff.clone()?, Some((name, bytes))))
    };
    // An export must not stand in for the user's manifest, because it lacks the rest of that file.
    let exported = || {
        let run = results.own().filter(|_| !own.entry.is_from_manifest())?;
        let is_hpa = proposal.policy.strategy().kind() == "hpa" && !own.entry.is_from_file();
        let format = if is_hpa { Format::Hpa } else { Format::Json };
        let [old, new] = [&run.contender.policy, &proposal.policy]
            .map(|it| export::write(&results.setup, own, it, format));
        let diff = edit::diff(&new.file, &old.text, &new.text);
        Some((diff, Some((new.file, new.text.into_bytes()))))
    };
    let (diff, file) = edited().or_else(exported).unwrap_or_else(|| {
        let changes = proposal.changes.iter().map(|it| format!("Change {it}."));
        (changes.collect::<Vec<_>>().join("\n"), None)
    });
    Suggestion {
        kind: sentence(kind),
        entry: own.entry.tuned(&proposal.summary, &proposal.policy),
        outcome: proposal.whole,
        diff,
        file,
    }
}
