//! Tunes the policies between the page's other requests, and prepares the findings for display.

use std::cell::Cell;
use std::rc::Rc;

use quorate_advisor::comparison::{Contender, Timeline};
use quorate_advisor::study::{self, Findings, Tuning, WarningKind};
use quorate_autoscale::Policy;
use quorate_engine::shared::format::sentence;
use quorate_manifests::edit;

use super::results::{Results, Run};
use super::{Slices, chart, export, pause, send};
use crate::protocol::{Advice, Doubt, Format, Frontier, Overview, Reply, Spot, Suggestion, Tuned};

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
    let proposal = findings
        .advice
        .as_ref()
        .and_then(|it| it.proposals().next());
    let proposed = proposal.and_then(|(_, it)| replay(results, &it.policy));
    results.proposed.replace(proposed.map(|it| it.timeline));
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
        // The headline of a proposal gives the overload already.
        .filter(|it| proposing.is_none() || it.kind != WarningKind::Overloaded)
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
        // The budget says nothing about a proposal that reduces overload.
        let mut method = match advice.cheapest.proposal {
            Some(_) => advice.method(),
            None if advice.is_demand_unknown => "The recording lacks any demand that was not served.".to_owned(),
            None => "These figures are for the recording. Later load has other bursts.".to_owned(),
        };
        if own.entry.is_from_manifest() && own.entry.is_edited() {
            method.push_str(" You have edited the policy, so this file has only its settings. Copy them into your manifest.");
        }
        let busiest = results
            .setup
            .fact(study::Topic::BusiestPod)
            .map(|it| it.text);
        Advice {
            method,
            caveats: busiest.into_iter().chain(beside_diff.iter().map(|it| (*it).clone())).collect(),
            period: format!("In {:.0} h", advice.tested_on.hours),
            today: advice.today,
            suggestions: advice
                .proposals()
                .map(|(kind, it)| suggestion(results, kind, it, doubt(advice, Some(it))))
                .collect(),
        }
    });
    let kept = findings.advice.as_ref().filter(|it| it.is_kept);
    Tuned {
        asks_for_load_test: kept
            .is_some_and(|it| it.load_test_percent.is_some() || it.possibility.is_some()),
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

/// Replays the user's autoscaler with the settings of `policy`, on the fleet that gave the figures of the advice.
fn replay(results: &Results, policy: &Policy) -> Option<Run> {
    let entry = results.own()?.entry.clone();
    let contender = Contender {
        name: entry.name.clone(),
        policy: policy.clone(),
    };
    let study = &results.setup.study;
    let trace = results.recording.trace();
    let recording = study.recording(trace).ok()?;
    let mut timeline = Timeline::of(&recording, study.advice_model(), &contender).ok()?;
    while timeline.advance(trace) {}
    Some(Run {
        entry,
        contender,
        timeline,
    })
}

fn overview(results: &Results, findings: &Findings) -> Option<Overview> {
    let advice = findings.advice.as_ref()?;
    let proposal = advice.proposals().next().map(|(_, it)| it);
    let mut spots = vec![advice.today.into()];
    spots.extend(proposal.map(|it| Spot::from(it.whole)));
    let today = Rc::new(replay(results, &results.own()?.contender.policy)?);
    Some(Overview {
        doubt: doubt(advice, proposal),
        ..chart::overview(results, Some(&today), spots)
    })
}

fn doubt(advice: &study::Advice, proposal: Option<&study::Proposal>) -> Option<Doubt> {
    if advice.is_demand_unknown {
        return Some(Doubt::UnknownDemand);
    }
    proposal?.is_untested.then_some(Doubt::Untested)
}

fn suggestion(
    results: &Results,
    kind: &str,
    proposal: &study::Proposal,
    doubt: Option<Doubt>,
) -> Suggestion {
    let own = &results.setup.members[0];
    let edited = || {
        let file = own.file.as_ref()?;
        let bytes = file.encode(proposal.manifest.as_ref()?);
        let name = file.manifest.as_ref()?.path.clone();
        Some((proposal.diff.clone()?, Some((name, bytes))))
    };
    let exported = || {
        let is_manifest = own.entry.is_from_manifest();
        let run = results
            .own()
            .filter(|_| !is_manifest || own.entry.is_edited())?;
        let is_hpa = proposal.policy.strategy().kind() == "hpa"
            && (is_manifest || !own.entry.is_from_file());
        let format = if is_hpa { Format::Hpa } else { Format::Json };
        let [old, new] = [&run.contender.policy, &proposal.policy]
            .map(|it| export::write(&results.setup, own, it, format));
        let diff = edit::diff(&new.file, &old.text, &new.text);
        // An export lacks the rest of the user's manifest, so it must not overwrite that file.
        let prefix = if is_manifest { "edited-" } else { "" };
        let name = format!("{prefix}{}", new.file);
        Some((diff, Some((name, new.text.into_bytes()))))
    };
    let (diff, file) = edited().or_else(exported).unwrap_or_else(|| {
        let changes = proposal.changes.iter().map(|it| format!("Change {it}."));
        (changes.collect::<Vec<_>>().join("\n"), None)
    });
    Suggestion {
        kind: sentence(kind),
        entry: own.entry.tuned(&proposal.summary, &proposal.policy),
        outcome: proposal.whole,
        doubt,
        diff,
        file,
    }
}
