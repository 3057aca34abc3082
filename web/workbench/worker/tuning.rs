//! Tunes the policies between the page's other requests, and prepares the findings for display.

use std::cell::Cell;

use quorate_advisor::study::{self, Findings, Tuning};

use super::results::Results;
use super::setup::Member;
use super::{Slices, pause, send};
use crate::protocol::{Advice, Frontier, Point, Reply, Suggestion, Tuned};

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
            .map(|it| (it.settings(), it.outcome.into())),
    });
    let own = &results.setup.members[0];
    let advice = findings.advice.as_ref().map(|advice| {
        let mut method = format!(
            "Chosen on the load before {}. These numbers are from the rest of the recording.",
            advice.tested_on.start.replace('T', " ")
        );
        if own.entry.is_from_manifest() && own.entry.is_edited() {
            method.push_str(" Reset the policy's settings to get a diff of its file.");
        } else if own.entry.is_from_manifest() && own.file.is_none() {
            method.push_str(" A link does not contain the manifest. Drop it to get a diff.");
        }
        let offers = [&advice.cheapest, &advice.safest].into_iter();
        Advice {
            method,
            today: advice.today.into(),
            suggestions: offers
                .chain(&advice.trade_off)
                .map(|it| suggestion(own, it))
                .collect(),
        }
    });
    Tuned {
        headline: findings.headline.clone(),
        warnings: warnings.map(|it| it.text.clone()).collect(),
        advice,
        budget: findings.overload_budget_min.unwrap_or_default(),
        frontiers: frontiers.collect(),
    }
}

fn suggestion(own: &Member, offer: &study::Offer) -> Suggestion {
    let text = offer.text.clone();
    let Some(proposal) = &offer.proposal else {
        return Suggestion {
            text,
            ..Suggestion::default()
        };
    };
    let changes: Vec<_> = proposal
        .changes
        .iter()
        .map(|it| format!("Change {it}."))
        .collect();
    let values: Vec<_> = proposal
        .changes
        .iter()
        .map(|it| format!("{} {}", it.setting, it.to))
        .collect();
    let file = own.file.as_ref().zip(proposal.manifest.as_ref());
    Suggestion {
        text,
        point: Some(Point {
            entry: own.entry.tuned(&values.join(", "), &proposal.policy),
            spot: proposal.tested.into(),
        }),
        changes,
        diff: proposal.diff.clone().unwrap_or_default(),
        file: file.and_then(|(file, text)| {
            Some((file.manifest.as_ref()?.path.clone(), file.encode(text)))
        }),
    }
}
