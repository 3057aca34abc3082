//! The outcome as one JSON object. Its field names are stable.

use quorate::Micros;
use quorate::autoscale::Policy;
use quorate_advisor::Sensors;
use quorate_advisor::Timing;
use quorate_advisor::comparison::{Figures, OracleRow};
use quorate_advisor::study::{Findings, Subject};
use quorate_advisor::sweep::Sweep;
use quorate_traces::{GapRule, Interpolation, LoadUnit};
use serde::Serialize;

use super::Outcome;

/// The object as text.
pub(super) fn of(outcome: &Outcome<'_>) -> String {
    let comparison = &outcome.comparison;
    let subjects = outcome.prepared.subjects.iter();
    let json = Json {
        trace: TraceFacts::of(outcome),
        replay: ReplayFacts::of(outcome),
        oracle: OracleFacts::of(&comparison.oracle),
        policies: subjects.map(|it| PolicyFacts::of(it, outcome)).collect(),
        findings: &outcome.findings,
        sweep: outcome.sweep.as_ref(),
    };
    serde_json::to_string(&json).expect("plain data has a JSON form")
}

#[derive(Serialize)]
struct Json<'a> {
    trace: TraceFacts<'a>,
    replay: ReplayFacts,
    oracle: OracleFacts,
    policies: Vec<PolicyFacts<'a>>,
    #[serde(flatten)]
    findings: &'a Findings,
    sweep: Option<&'a Sweep>,
}

#[derive(Serialize)]
struct TraceFacts<'a> {
    name: &'a str,
    rows: usize,
    start: String,
    step_s: f64,
    gaps: u64,
    missing_rows: u64,
    early_rows: u64,
    repeats: u64,
    absent: u64,
    skipped: u64,
    first_skipped: Vec<String>,
    series: &'a [String],
    partial: u64,
    hash: String,
    unit: Option<&'static str>,
    read_as: String,
    notes: &'a [String],
}

impl<'a> TraceFacts<'a> {
    fn of(outcome: &Outcome<'a>) -> Self {
        let opened = &outcome.prepared.opened;
        let (trace, read, gaps) = (&opened.trace, &opened.report, opened.trace.gaps());
        let skipped = read.first_skipped.iter();
        Self {
            name: trace.name(),
            rows: trace.rows().len(),
            start: trace.start().to_string(),
            step_s: seconds(trace.step()),
            gaps: gaps.count,
            missing_rows: gaps.missing_rows,
            early_rows: gaps.early_rows,
            repeats: read.repeats,
            absent: read.absent,
            skipped: read.skipped,
            first_skipped: skipped.map(ToString::to_string).collect(),
            series: &read.series,
            partial: read.partial,
            hash: trace.hash().to_string(),
            unit: trace.unit().map(LoadUnit::name),
            read_as: opened.form.to_string(),
            notes: &opened.notes,
        }
    }
}

#[derive(Serialize)]
struct ReplayFacts {
    ticks: u64,
    interval_s: f64,
    interpolation: &'static str,
    seed: Option<u64>,
    gaps: &'static str,
    peak_nodes: u32,
    capacity_rps: f64,
    request_duration_s: f64,
    slo_percent: u32,
    start_up_s: f64,
    min_nodes: u32,
    max_nodes: u32,
    timing: &'static str,
    flip_window_s: f64,
    sensors: Sensors,
}

impl ReplayFacts {
    fn of(outcome: &Outcome<'_>) -> Self {
        let (comparison, refinement) = (&outcome.comparison, outcome.prepared.refinement);
        let (model, study) = (&comparison.model, &outcome.prepared.study);
        Self {
            ticks: comparison.ticks,
            interval_s: seconds(comparison.interval),
            interpolation: spread(refinement.within),
            seed: match refinement.within {
                Interpolation::Poisson { seed } => Some(seed),
                _ => None,
            },
            gaps: gap_rule(refinement.gaps),
            peak_nodes: model.peak_nodes,
            capacity_rps: units(study.rate_per_replica_milli()),
            request_duration_s: seconds(study.request_duration()),
            slo_percent: model.slo_utilization / 10,
            start_up_s: seconds(model.start_up),
            min_nodes: model.bounds.min_nodes(),
            max_nodes: model.bounds.max_nodes(),
            timing: match model.timing {
                Timing::Strict => "strict",
                Timing::Exact => "exact",
                _ => "prompt",
            },
            flip_window_s: seconds(model.flip_window),
            sensors: model.sensors,
        }
    }
}

#[derive(Serialize)]
struct OracleFacts {
    node_hours: f64,
    billed_node_hours: f64,
    largest_fleet: u32,
}

impl OracleFacts {
    fn of(oracle: &OracleRow) -> Self {
        Self {
            node_hours: hours(oracle.node_seconds),
            billed_node_hours: hours(oracle.billed_node_seconds),
            largest_fleet: oracle.largest_fleet,
        }
    }
}

/// A policy without a score keeps its place in the list.
#[derive(Serialize)]
#[serde(untagged)]
enum PolicyFacts<'a> {
    Scored {
        #[serde(flatten)]
        figures: Figures<'a>,
        policy: &'a Policy,
    },
    Unscored {
        name: &'a str,
        strategy: &'static str,
        under_provisioned_min: (),
        node_hours: (),
        billed_node_hours: (),
        missing_metrics: &'a [String],
        policy: &'a Policy,
    },
}

impl<'a> PolicyFacts<'a> {
    fn of(subject: &'a Subject, outcome: &'a Outcome<'_>) -> Self {
        let mut runs = outcome.comparison.policies.iter();
        if let Some(run) = runs.find(|run| run.name == subject.name) {
            return Self::Scored {
                figures: run.figures(),
                policy: &run.policy,
            };
        }
        let mut unscored = outcome.findings.unscored.iter();
        let unscored = unscored.find(|it| it.policy == subject.name);
        Self::Unscored {
            name: &subject.name,
            strategy: subject.policy.strategy().kind(),
            under_provisioned_min: (),
            node_hours: (),
            billed_node_hours: (),
            missing_metrics: unscored.map_or(&[], |it| &it.metrics),
            policy: &subject.policy,
        }
    }
}

pub(super) const fn spread(within: Interpolation) -> &'static str {
    match within {
        Interpolation::None => "none",
        Interpolation::Hold => "hold",
        Interpolation::Linear => "linear",
        Interpolation::Poisson { .. } => "poisson",
    }
}

pub(super) const fn gap_rule(rule: GapRule) -> &'static str {
    match rule {
        GapRule::Skip => "skip",
        GapRule::Hold => "hold",
        GapRule::Linear => "linear",
    }
}

#[allow(
    clippy::cast_precision_loss,
    reason = "for people, and 53 bits of microseconds are 285 years"
)]
pub(super) fn seconds(time: Micros) -> f64 {
    time.0 as f64 / 1e6
}

#[allow(clippy::cast_precision_loss, reason = "for people")]
fn hours(node_seconds: u64) -> f64 {
    node_seconds as f64 / 3_600.0
}

#[allow(clippy::cast_precision_loss, reason = "for people")]
fn units(milli: u64) -> f64 {
    milli as f64 / 1e3
}
