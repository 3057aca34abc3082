//! The results as a manifest, as an HTML report and as a command line.

use std::error::Error;

use quorate::autoscale::{Bounds, Policy};
use quorate_sim::cloud::hpa::{self, Identity, NodeSize};
use quorate_sim::cloud::{Exported, ec2, vmss};
use quorate_sim::load::Refinement;
use quorate_sim::replay::comparison::{ComparisonOptions, Recording, compare};
use quorate_sim::replay::report::Report;

use super::Slices;
use super::files::Files;
use super::results::Results;
use crate::parameters::{MAX_NODES, MIN_NODES};
use crate::protocol::{Export, Format, Problem, Reply};
use crate::settings::{Entry, Origin};

/// A policy for another system. It scales the target of its own manifest, or else that of the user's only manifest.
pub fn policy(results: &Results, files: &Files, name: &str, format: Format) -> Export {
    let run = results.run(name);
    let (name, policy) = (
        &run.entry.name,
        &deployed(&run.entry, results.model.bounds).unwrap_or_else(|| run.contender.policy.clone()),
    );
    let manifests: Vec<_> = results
        .runs
        .iter()
        .filter_map(|run| files.manifest(&run.entry))
        .collect();
    let only = manifests.first().copied().filter(|_| manifests.len() == 1);
    let manifest = files
        .manifest(&run.entry)
        .or(only)
        .filter(|it| !it.identity.name.is_empty());
    let identity = manifest.map_or_else(|| Identity::deployment("web"), |it| it.identity.clone());
    let sources = manifest.map_or(&[][..], |it| &it.sources);
    let (extension, Exported { text, notes }) = match format {
        Format::Hpa => (
            "yaml",
            hpa::export_back(policy, identity, sources, NodeSize::default()),
        ),
        Format::Ec2 => (
            "ec2.json",
            ec2::export(policy, &identity.target_name, results.model.start_up),
        ),
        Format::Azure => (
            "azure.json",
            vmss::export(policy, name, &identity.target_name),
        ),
        Format::Json => (
            "json",
            Exported {
                text: format!("{:#}\n", run.entry.replayed()),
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

/// The policy with all its metrics, and within the fleet's bounds if the user has set those.
fn deployed(entry: &Entry, fleet: Bounds) -> Option<Policy> {
    let (mut policy, default) = (entry.policy.clone(), Bounds::default());
    let min = if fleet.min_nodes() == default.min_nodes() {
        0
    } else {
        fleet.min_nodes()
    };
    let max = if fleet.max_nodes() == default.max_nodes() {
        u32::MAX
    } else {
        fleet.max_nodes()
    };
    for path in [MIN_NODES, MAX_NODES] {
        let field = policy.pointer_mut(path)?;
        *field = field.as_u64()?.clamp(min.into(), max.into()).into();
    }
    quorate_sim::json::policy(policy).ok()
}

/// The report of `quorate scale --html`.
pub fn report(results: &Results) -> Reply {
    match html(results) {
        Ok(html) => Reply::Report(html),
        Err(error) => Reply::Problem(Problem::new(
            "The report was not written.",
            error.to_string(),
        )),
    }
}

fn html(results: &Results) -> Result<String, Box<dyn Error>> {
    let recording = Recording::new(&results.recording.trace, Refinement::default())?;
    let contenders: Vec<_> = results
        .runs
        .iter()
        .map(|run| run.contender.clone())
        .collect();
    let options = ComparisonOptions {
        model: results.model,
        ..ComparisonOptions::default()
    };
    let mut slices = Slices::new();
    let mut comparison = compare(&recording, &contenders, options, |it| {
        slices.report("Writing the report", it.done, it.total);
    })?;
    comparison.give_words(&recording, |it| {
        slices.report("Explaining decisions", it.done, it.total);
    })?;
    Ok(Report {
        comparison: &comparison,
        sweep: None,
        command: &command(results),
    }
    .to_html())
}

/// The command that gives the same scores. It reads an edited policy from its JSON export.
pub fn command(
    Results {
        recording,
        model,
        runs,
    }: &Results,
) -> String {
    let mut parts = vec![format!("quorate scale {}", quoted(recording.trace.name()))];
    parts.extend_from_slice(&recording.flags);
    parts.extend(runs.iter().map(|run| {
        let argument = match (&run.entry.origin, run.entry.is_edited()) {
            (Origin::BuiltIn, false) => run.contender.policy.strategy().kind().into(),
            (Origin::File(argument), false) => argument.clone(),
            _ => format!("{}.json", run.entry.name),
        };
        format!("--policy {}", quoted(&argument))
    }));
    parts.push(format!(
        "--peak-nodes {} --start-up {}s --slo {} --min-nodes {} --max-nodes {}",
        model.peak_nodes,
        model.start_up.as_secs(),
        model.slo_utilization / 10,
        model.bounds.min_nodes(),
        model.bounds.max_nodes()
    ));
    parts.join(" ")
}

fn quoted(argument: &str) -> String {
    if argument
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c))
    {
        argument.into()
    } else {
        format!("'{}'", argument.replace('\'', r"'\''"))
    }
}
