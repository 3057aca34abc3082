//! `quorate advise`: better settings for the user's own autoscaler.

use std::fmt;
use std::path::Path;
use std::process::ExitCode;

use quorate_advisor::decimal;
use quorate_advisor::study::{
    Advice, Basis, Capacity, Findings, Offer, Study, Subject, Topic, Tuning, Warning, WarningKind,
};

use super::study::{Prepared, subjects};
use super::{AdviseArguments, Outcome, compare_all, words};
use crate::atomic;
use crate::failure::Failure;
use crate::progress::Progress;

/// Tunes the policies, prints the advice for the first, and writes the files that were asked for.
pub(crate) fn advise(arguments: &AdviseArguments) -> Result<ExitCode, Failure> {
    let common = &arguments.study;
    let prepared = Prepared::new(common, with_rivals(subjects(&common.policy)?)?)?;
    prepared.require_first()?;
    let comparison = compare_all(common, &prepared)?;
    let advised = prepared.subjects[0].name.as_str();
    let mut tuning = Tuning::new(&prepared.study, &prepared.opened.trace, Some(advised))?;
    let progress = Progress::new("tuning {bar:32} {percent:>3} %  {eta} left", "");
    while tuning.advance() {
        let now = tuning.progress();
        progress.show(now.done, now.total);
    }
    drop(progress);
    let mut findings = tuning.finish();
    // The rivals appear only with tuned targets.
    let is_relevant =
        |it: &Warning| it.kind != WarningKind::NoHeadroom || it.policy.as_deref() == Some(advised);
    findings.warnings.retain(is_relevant);
    let outcome = Outcome {
        prepared: &prepared,
        findings,
        comparison,
        sweep: None,
    };
    let advice = outcome.findings.advice.as_ref();
    let advice = advice.expect("the tuning was asked for advice");
    let code = outcome.publish(common, &Text(&outcome, advice))?;
    for (path, offer) in [
        (&arguments.write_cheapest, &advice.cheapest),
        (&arguments.write_safest, &advice.safest),
    ] {
        if let Some(path) = path {
            save(path, offer, &prepared)?;
        }
    }
    Ok(code)
}

/// Adds a default HPA and our own strategy, unless a policy of that kind is there.
fn with_rivals(mut policies: Vec<Subject>) -> Result<Vec<Subject>, Failure> {
    for mut rival in subjects(&["hpa", "quorate"])? {
        if policies
            .iter()
            .all(|it| it.policy.strategy().kind() != rival.name)
        {
            while policies.iter().any(|it| it.name == rival.name) {
                rival.name.insert_str(0, "built-in ");
            }
            policies.push(rival);
        }
    }
    Ok(policies)
}

/// Writes the changed manifest, or the changed policy as JSON if the user gave one.
///
/// `path` may be the original file, so a failed write must leave it whole.
fn save(path: &Path, offer: &Offer, prepared: &Prepared) -> Result<(), Failure> {
    let shown = path.display();
    let Some(proposal) = &offer.proposal else {
        eprintln!("note: {shown} was not written, because no change is advised");
        return Ok(());
    };
    match (&proposal.manifest, &prepared.subjects[0].manifest) {
        (Some(text), _) => atomic::write(path, text)?,
        (None, None) => {
            let json = serde_json::to_string_pretty(&proposal.policy);
            atomic::write(path, &(json.expect("a policy has a JSON form") + "\n"))?;
        }
        (None, Some(_)) => {
            return Err(Failure::Options(format!(
                "{shown} was not written: only HPA, KEDA and Knative manifests can be edited; change the listed \
                 values yourself"
            )));
        }
    }
    eprintln!(
        "wrote {shown}; to check it, repeat this command with it as the policy{}",
        missing_options(&prepared.study)
    );
    Ok(())
}

/// A clause with the options that fix what the study may have derived from the manifest. Empty if the user gave them.
fn missing_options(study: &Study) -> String {
    let findings = study.findings();
    let is_missing = |topic| {
        let mut assumptions = findings.assumptions.iter();
        assumptions.any(|it| it.topic == topic && it.basis != Basis::Given)
    };
    let mut options = Vec::new();
    if is_missing(Topic::Capacity) {
        options.push(match study.capacity() {
            Capacity::PeakNodes(nodes) => format!("--peak-nodes {nodes}"),
            _ => format!("--capacity {}", decimal(study.rate_per_replica_milli())),
        });
    }
    if is_missing(Topic::RequestDuration) {
        let millis = study.request_duration().as_millis();
        options.push(format!("--request-duration {millis}ms"));
    }
    if options.is_empty() {
        return String::new();
    }
    format!(", and add {}", options.join(" "))
}

/// The result as text.
struct Text<'a>(&'a Outcome<'a>, &'a Advice);

impl fmt::Display for Text<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(outcome, advice) = self;
        writeln!(f, "{}\n", outcome.findings.headline.join("\n"))?;
        words::caveats(f, &outcome.findings)?;
        let (cost, overload) = (
            advice.today.billed_node_hours,
            advice.today.under_provisioned_min,
        );
        writeln!(
            f,
            "Today\n  On the second half of the recording: {cost:.1} node-hours and {overload:.1} min of overload."
        )?;
        writeln!(
            f,
            "  In the whole recording, it runs up to {} replicas. If yours differs, change the capacity.\n",
            outcome.comparison.policies[0].score.largest_fleet
        )?;
        let flips = advice.today.flips;
        offer(f, "Cheapest with no more overload", &advice.cheapest, flips)?;
        offer(f, "Safest with no more cost", &advice.safest, flips)?;
        if let Some(trade_off) = &advice.trade_off {
            offer(f, "Much safer, at a price", trade_off, flips)?;
        }
        equal_overload(f, &outcome.findings)?;
        outcome.load(f)?;
        writeln!(
            f,
            "        advice chosen on the load before {}, and tested on the rest",
            advice.tested_on.start
        )
    }
}

fn offer(f: &mut fmt::Formatter<'_>, title: &str, offer: &Offer, flips_today: u64) -> fmt::Result {
    writeln!(f, "{title}\n  {}", offer.text)?;
    if let Some(proposal) = &offer.proposal {
        if proposal.tested.flips > flips_today {
            writeln!(
                f,
                "  It reverses its last change more often: {} flips, against {flips_today} today.",
                proposal.tested.flips
            )?;
        }
        for change in &proposal.changes {
            writeln!(f, "  Change {change}.")?;
        }
        if let Some(diff) = &proposal.diff {
            write!(f, "\n{diff}")?;
        }
    }
    writeln!(f)
}

fn equal_overload(f: &mut fmt::Formatter<'_>, findings: &Findings) -> fmt::Result {
    let names = findings
        .frontiers
        .iter()
        .map(|it| it.policy.chars().count());
    let width = names.max().unwrap_or(0).max("policy".len());
    writeln!(
        f,
        "Cost at equal overload, tuned on the whole recording (overload in minutes)"
    )?;
    writeln!(
        f,
        "  {:width$} {:>10} {:>9} {:>6}  settings",
        "policy", "billed-h", "overload", "flips"
    )?;
    for frontier in &findings.frontiers {
        write!(f, "  {:width$} ", frontier.policy)?;
        match &frontier.matched {
            Some(point) => {
                let (cost, overload) = (
                    point.outcome.billed_node_hours,
                    point.outcome.under_provisioned_min,
                );
                writeln!(
                    f,
                    "{cost:>10.1} {overload:>9.1} {:>6}  {}",
                    point.outcome.flips,
                    point.settings()
                )?;
            }
            None => writeln!(f, "no setting that was tried has so little overload")?,
        }
    }
    writeln!(f)
}
