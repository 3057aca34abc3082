//! The results as a manifest and as an HTML report.

use std::error::Error;

use quorate_advisor::comparison::{ComparisonOptions, compare};
use quorate_advisor::report::Report;
use quorate_advisor::study::Inputs;
use quorate_autoscale::{Bounds, Policy};
use quorate_manifests::hpa::{self, Identity};
use quorate_manifests::{Exported, ec2, vmss};
use serde_json::Value;

use super::results::Results;
use super::setup::{Member, Setup};
use super::{Slices, command};
use crate::parameters::{MAX_NODES, MIN_NODES};
use crate::protocol::{Export, Format, Problem, Reply};

/// An export lacks the rest of the user's file, so it must not get the name of that file.
pub const PREFIX: &str = "exported-";

/// Exports a policy as it was replayed or, if `is_advised` and there is advice for it, as the advice has it.
pub fn policy(results: &Results, name: &str, format: Format, is_advised: bool) -> Option<Export> {
    let (member, tuned) = (results.setup.member(name)?, results.tuned.borrow());
    let advice = tuned.as_ref().and_then(|it| it.advice.as_ref());
    let proposal = advice
        .filter(|it| is_advised && it.policy == name)
        .and_then(|it| it.proposals().next());
    let policy = match (proposal, results.run(name)) {
        (Some((_, proposal)), _) => &proposal.policy,
        (None, Some(run)) => &run.contender.policy,
        (None, None) => &member.subject.policy,
    };
    let export = write(&results.setup, member, policy, format);
    Some(Export {
        file: format!("{PREFIX}{}", export.file),
        ..export
    })
}

/// A policy for another system. It scales the target of its own manifest, or else that of the user's only manifest.
pub fn write(setup: &Setup, member: &Member, replayed: &Policy, format: Format) -> Export {
    let name = &member.entry.name;
    let json = serde_json::to_value(replayed).expect("a policy has a JSON form");
    let policy = &deployed(json.clone(), &setup.inputs).unwrap_or_else(|| replayed.clone());
    let files: Vec<_> = setup
        .members
        .iter()
        .filter_map(|it| it.file.as_ref())
        .collect();
    let only = files.first().copied();
    let only = only.filter(|first| {
        files
            .iter()
            .all(|it| it.found.identity == first.found.identity)
    });
    let manifest = member.file.as_ref().or(only).map(|it| &it.found);
    let manifest = manifest.filter(|it| !it.identity.name.is_empty());
    let identity = manifest.map_or_else(|| Identity::deployment("web"), |it| it.identity.clone());
    let sources = manifest.map_or(&[][..], |it| &it.sources);
    let (extension, Exported { text, notes }) = match format {
        Format::Hpa => (
            "yaml",
            hpa::export_back(policy, identity, sources, member.entry.pod.size()),
        ),
        Format::Ec2 => (
            "ec2.json",
            ec2::export(policy, &identity.target_name, setup.study.model().start_up),
        ),
        Format::Azure => (
            "azure.json",
            vmss::export(policy, name, &identity.target_name),
        ),
        Format::Json => (
            "json",
            Exported {
                text: format!("{json:#}\n"),
                notes: Vec::new(),
            },
        ),
    };
    Export {
        file: format!("{name}.{extension}"),
        text,
        notes: notes.iter().map(ToString::to_string).collect(),
    }
}

/// The policy within the fleet's bounds, if the user has changed those.
fn deployed(mut policy: Value, inputs: &Inputs) -> Option<Policy> {
    let default = Bounds::default();
    let min = inputs
        .min_nodes
        .filter(|&it| it != default.min_nodes())
        .unwrap_or(0);
    let max = inputs
        .max_nodes
        .filter(|&it| it != default.max_nodes())
        .unwrap_or(u32::MAX);
    for path in [MIN_NODES, MAX_NODES] {
        let field = policy.pointer_mut(path)?;
        *field = field.as_u64()?.clamp(min.into(), max.into()).into();
    }
    quorate_json::policy(policy).ok()
}

/// The report of `quorate advise --html`.
pub fn report(results: &Results, headline: Vec<String>, price: f64) -> Reply {
    match html(results, headline, price) {
        Ok(html) => Reply::Save("scaling-report.html".into(), html),
        Err(error) => Reply::Problem(Problem::new(
            "The report was not written.",
            error.to_string(),
        )),
    }
}

fn html(results: &Results, headline: Vec<String>, price: f64) -> Result<String, Box<dyn Error>> {
    let (setup, study) = (&results.setup, &results.setup.study);
    let (recording, contenders) = (
        study.recording(results.recording.trace())?,
        study.contenders(),
    );
    let options = ComparisonOptions {
        model: study.model(),
        ..ComparisonOptions::default()
    };
    let mut slices = Slices::new();
    let mut comparison = compare(&recording, &contenders, options, |it| {
        slices.report("Writing the report", it.done, it.total);
    })?;
    comparison.add_explanations(&recording, |it| {
        slices.report("Explaining decisions", it.done, it.total);
    })?;
    let tuned = results.tuned.borrow();
    let mut findings = tuned.as_ref().unwrap_or(study.findings()).clone();
    if tuned.is_none() {
        findings.headline = headline;
    }
    findings.assumptions.clone_from(&setup.assumptions);
    let report = Report {
        comparison: &comparison,
        sweep: None,
        command: &command::of(results),
    };
    Ok(report.to_html_with_costs(Some(&findings), price))
}
