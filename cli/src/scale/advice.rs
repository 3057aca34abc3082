//! `quorate advise`: better settings for the user's own autoscaler.

use std::fmt;
use std::path::Path;
use std::process::ExitCode;

use quorate_advisor::decimal;
use quorate_advisor::study::{
    self, Advice, Basis, Capacity, Findings, Offer, Topic, Tuning, Warning, WarningKind,
};
use quorate_traces::LoadUnit;

use super::study::{Prepared, subjects};
use super::table::Table;
use super::{AdviseArguments, Outcome, compare_all, namespace, words};
use crate::atomic;
use crate::failure::Failure;
use crate::input;
use crate::progress::Progress;

/// Tunes the policies, prints the advice for the first, and writes the files that were asked for.
pub(crate) fn advise(arguments: &AdviseArguments) -> Result<ExitCode, Failure> {
    let common = &arguments.study;
    let Some(path) = &arguments.trace else {
        return namespace::advise(common, &arguments.source);
    };
    let subjects = match &common.policy[..] {
        [] => subjects(&["hpa"])?,
        named => subjects(named)?,
    };
    let prepared = Prepared::new(common, path, &subjects, Some(&subjects[0].policy))?;
    prepared.require_first()?;
    let comparison = compare_all(common, &prepared)?;
    let advised = prepared.subjects[0].name.as_str();
    let mut tuning = Tuning::new(&prepared.study, &prepared.opened.trace, Some(advised))?;
    if subjects.len() == 1 && !common.json && common.html.is_none() {
        tuning = tuning.advice_only();
    }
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
    note_utf_16(advice, &prepared);
    for (path, offer) in [
        (&arguments.write_cheapest, Some(&advice.cheapest)),
        (&arguments.write_safest, Some(&advice.safest)),
        (&arguments.write_trade_off, advice.trade_off.as_ref()),
    ] {
        if let Some(path) = path {
            save(path, offer, &prepared)?;
        }
    }
    Ok(code)
}

/// `git apply` and `patch` take a file in UTF-16 for binary.
fn note_utf_16(advice: &Advice, prepared: &Prepared) {
    let Some(manifest) = &prepared.subjects[0].manifest else {
        return;
    };
    let path = Path::new(&manifest.path);
    // Reading a pipe again would wait for another writer.
    let is_utf_16 = || {
        path.is_file()
            && matches!(
                input::text_and_form(path, input::Limit::POLICY),
                Ok((_, input::Form::Utf16))
            )
    };
    if let Some((kind, proposal)) = advice.proposals().next()
        && proposal.diff.is_some()
        && is_utf_16()
    {
        eprintln!(
            "note: {} is in UTF-16, to which no diff applies; use --write-{kind} FILE, which writes UTF-8",
            manifest.path
        );
    }
}

/// Writes the changed manifest, or the changed policy as JSON if the user gave one.
///
/// `path` may be the original file, so a failed write must leave it whole.
fn save(path: &Path, offer: Option<&Offer>, prepared: &Prepared) -> Result<(), Failure> {
    let shown = path.display();
    let Some(proposal) = offer.and_then(|it| it.proposal.as_ref()) else {
        eprintln!("note: {shown} was not written, because there is no such proposal");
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
        missing_options(prepared)
    );
    Ok(())
}

/// A clause with the options that fix what the study may have derived from the manifest. Empty if the user gave them.
fn missing_options(prepared: &Prepared) -> String {
    let study = &prepared.study;
    let is_cpu = prepared
        .opened
        .trace
        .unit()
        .is_some_and(|unit| unit != LoadUnit::Requests);
    let findings = study.findings();
    let is_missing = |topic| {
        let mut assumptions = findings.assumptions.iter();
        assumptions.any(|it| it.topic == topic && it.basis != Basis::Given)
    };
    let mut options = Vec::new();
    if is_missing(Topic::Capacity) && !is_cpu {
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
        let findings = &outcome.findings;
        writeln!(f, "{}\n", findings.headline[0].replace(". ", ".\n"))?;
        if findings.fit.as_ref().is_none_or(study::Fit::is_close) && !advice.is_demand_unknown {
            figures(f, advice)?;
        }
        diff(f, advice)?;
        if !advice.caveats.is_empty() {
            writeln!(f, "{}\n", advice.caveats.join("\n"))?;
        }
        if let Some(fit) = &findings.fit {
            words::fit(f, fit)?;
        }
        writeln!(f, "read    {}", outcome.prepared.opened.form)?;
        words::caveats(f, findings)?;
        match findings.headline.get(1) {
            Some(verdict) => write!(f, "{verdict}\n{}", equal_overload(findings)),
            None => Ok(()),
        }
    }
}

fn table(first: &str) -> Table<7> {
    Table::new([
        first,
        "replica-hours",
        "most replicas",
        "overload",
        "above capacity",
        "flips",
        "change",
    ])
}

fn row(name: &str, outcome: study::Outcome, change: String) -> [String; 7] {
    [
        name.to_owned(),
        format!("{:.1}", outcome.billed_node_hours),
        outcome.largest_fleet.to_string(),
        format!("{:.1} min", outcome.under_provisioned_min),
        format!("{:.2}%", outcome.above_capacity_percent),
        outcome.flips.to_string(),
        change,
    ]
}

/// One table of today and the proposals.
fn figures(f: &mut fmt::Formatter<'_>, advice: &Advice) -> fmt::Result {
    let mut table = table(&format!("in {:.0} h", advice.tested_on.hours));
    table.0.push(row("today", advice.today, String::new()));
    for (kind, proposal) in advice.proposals() {
        let mut cells = row(kind, proposal.tested, proposal.summary.clone());
        if proposal.is_untested {
            cells[3..5].fill("untested".to_owned());
        }
        table.0.push(cells);
    }
    if advice.cheapest.proposal.is_none() && !advice.is_kept {
        return writeln!(f, "{table}");
    }
    writeln!(f, "{table}\n{} (--overload-budget)\n", advice.method())
}

/// The changes of the first proposal.
fn diff(f: &mut fmt::Formatter<'_>, advice: &Advice) -> fmt::Result {
    let Some((_, first)) = advice.proposals().next() else {
        return Ok(());
    };
    if let Some(diff) = &first.diff {
        let options: Vec<_> = advice
            .proposals()
            .map(|(kind, _)| format!("--write-{kind} FILE"))
            .collect();
        return writeln!(
            f,
            "{diff}\nThe option {} saves the patched manifest.\n",
            options.join(" or ")
        );
    }
    for change in &first.changes {
        writeln!(f, "Change {change}.")?;
    }
    writeln!(f)
}

fn equal_overload(findings: &Findings) -> Table<7> {
    let mut table = table("whole recording");
    table
        .0
        .extend(findings.frontiers.iter().map(|it| match &it.matched {
            Some(point) => row(&it.policy, point.outcome, point.settings()),
            None => row(
                &it.policy,
                it.current,
                "none has so little overload".to_owned(),
            ),
        }));
    table
}
