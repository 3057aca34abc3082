//! Writes a comparison as a URL fragment, and reads it back. Also writes the links to the laboratory.
//!
//! `web/FORMAT.md` defines both formats.

use std::str::FromStr;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use quorate_base::Micros;
use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Cluster, Question, Run, Source, Subject};

use super::comparison::{
    Comparison, Failure, LOSS_PERCENTS, MAX_VALUES, Metrics, NODE_COUNTS, RUN_COUNTS, Selection,
    is_plain, runnable,
};
use crate::shared::speed::Speed;

/// The wall-clock time in which the laboratory should play a measured period.
const WATCHING_TIME: Micros = Micros::from_secs(15);

/// The characters that are encoded in a parameter's value. The others separate its parts, or are usual in them.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'/')
    .remove(b':')
    .remove(b',')
    .remove(b'.')
    .remove(b'-')
    .remove(b'_');

/// `own_fragment` is the visitor's scenario, already encoded.
pub(super) fn write(comparison: &Comparison, own_fragment: Option<&str>) -> String {
    let Comparison {
        layout, selection, ..
    } = comparison;
    let has_real_metrics = comparison.offers_metrics() && comparison.metrics == Metrics::Real;
    let parameters = [
        ("compare", Some(comparison.knob.path.to_owned())),
        ("values", Some(comparison.values.join(","))),
        ("set", held(comparison)),
        ("nodes", layout.nodes.map(|nodes| nodes.to_string())),
        ("regions", layout.is_one_region.then(|| "1".into())),
        (
            "loss",
            comparison.loss_percent.map(|percent| percent.to_string()),
        ),
        ("failure", comparison.failure.map(|it| it.name().into())),
        ("metrics", has_real_metrics.then(|| "real".into())),
        ("runs", Some(comparison.runs.to_string())),
        (
            "dot",
            selection.map(|dot| format!("{}.{}", dot.row + 1, dot.seed)),
        ),
        ("cluster", comparison.cluster().map(Cluster::to_string)),
        ("scenario", own_fragment.map(str::to_owned)),
        // It is required and comes last, so a truncated link never passes for another comparison.
        (
            "view",
            Some(
                if comparison.is_table {
                    "table"
                } else {
                    "chart"
                }
                .into(),
            ),
        ),
    ];
    let mut parts = vec![comparison.subject().name().to_owned()];
    parts.extend(parameters.into_iter().filter_map(|(name, value)| {
        Some(format!("{name}={}", utf8_percent_encode(&value?, ENCODED)))
    }));
    parts.join("&")
}

/// The settings that all rows share, as `PATH:VALUE` with commas between them.
fn held(comparison: &Comparison) -> Option<String> {
    let held = comparison.held.iter();
    let parts: Vec<String> = held
        .map(|(knob, value)| format!("{}:{value}", knob.path))
        .collect();
    (!parts.is_empty()).then(|| parts.join(","))
}

/// The subject that a fragment starts with.
pub(super) fn subject(fragment: &str) -> Option<Subject> {
    Subject::named(fragment.split('&').next()?)
}

/// Reads a fragment, or says what is wrong with it. [`Plan::new`](super::Plan::new) then validates the values.
pub(super) fn read(fragment: &str) -> Result<Comparison, String> {
    if fragment.is_empty() {
        return Ok(Comparison::first(Question::built_in(Subject::Elections)));
    }
    let subject = subject(fragment).ok_or("it names no question")?;
    let parameters: Vec<&str> = fragment.split('&').skip(1).collect();
    if parameters
        .last()
        .is_some_and(|last| !matches!(*last, "view=chart" | "view=table"))
    {
        return Err("its end is missing".into());
    }
    let parameters: Vec<(&str, String)> = parameters
        .into_iter()
        .map(|parameter| parameter.split_once('=').unwrap_or((parameter, "")))
        .map(|(name, value)| (name, percent_decode_str(value).decode_utf8_lossy().into()))
        .collect();
    // The cluster decides which settings and values the other parameters may name.
    let source = source(&parameters)?;
    let mut comparison = Comparison::first(Question { subject, source });
    // A link that states its comparison keeps its assumptions. Only the subject's bare name follows the defaults.
    if comparison.offers_metrics() && !parameters.is_empty() {
        comparison.metrics = Metrics::Perfect;
    }
    for (name, value) in parameters {
        if set(&mut comparison, name, &value).is_none() {
            let name: String = name.chars().take(20).collect();
            return Err(format!("the part “{name}” is damaged"));
        }
    }
    let has_dot = |dot: Selection| {
        dot.row < comparison.values.len() && (1..=comparison.runs).contains(&dot.seed)
    };
    if !comparison.selection.is_none_or(has_dot) {
        return Err("the part “dot” is damaged".into());
    }
    Ok(comparison)
}

/// Reads the cluster that the parameters name.
fn source(parameters: &[(&str, String)]) -> Result<Source, String> {
    let mut sources = parameters
        .iter()
        .filter(|(name, _)| matches!(*name, "cluster" | "scenario"));
    match (sources.next(), sources.next()) {
        (None, _) => Ok(Source::BuiltIn),
        (Some(("cluster", text)), None) => {
            let cluster = text.parse().map_err(|_| "the part “cluster” is damaged")?;
            Ok(Source::Cluster(cluster))
        }
        (Some((_, text)), None) => {
            let scenario = Scenario::from_fragment(text).map_err(|error| error.to_string())?;
            runnable(scenario.into())
        }
        (Some(_), Some(_)) => Err("it names more than one cluster".into()),
    }
}

/// Sets one parameter. Returns `None` if its name or its value is invalid.
fn set(comparison: &mut Comparison, name: &str, value: &str) -> Option<()> {
    match name {
        "cluster" | "scenario" => {}
        // A description has its own nodes, regions and fault.
        "nodes" | "regions" | "failure" if comparison.cluster().is_some() => return None,
        "compare" => {
            let mut knobs = comparison.question.knobs().into_iter();
            let knob = knobs.find(|knob| knob.path == value)?;
            // A link may list its values first.
            if comparison.values == comparison.question.first_values(&comparison.knob) {
                comparison.values = comparison.question.first_values(&knob);
            }
            comparison.knob = knob;
            comparison.held.retain(|(held, _)| *held != knob);
        }
        "values" => {
            let values: Vec<String> = value.split(',').map(String::from).collect();
            let is_valid =
                values.len() <= MAX_VALUES && values.iter().all(|value| comparison.can_have(value));
            comparison.values = is_valid.then_some(values)?;
        }
        "set" => {
            for part in value.split(',') {
                let (path, value) = part.split_once(':').filter(|(_, value)| is_plain(value))?;
                let mut knobs = comparison.holdable().into_iter();
                let knob = knobs.find(|knob| knob.path == path)?;
                comparison.held.push((knob, value.into()));
            }
        }
        "nodes" => comparison.layout.nodes = Some(one_of(&NODE_COUNTS, value)?),
        "regions" if value == "1" => comparison.layout.is_one_region = true,
        "loss" => comparison.loss_percent = Some(one_of(&LOSS_PERCENTS, value)?),
        "failure" if comparison.subject() == Subject::Elections => {
            comparison.failure = Some(Failure::ALL.into_iter().find(|it| it.name() == value)?);
        }
        "metrics" if value == "real" && comparison.offers_metrics() => {
            comparison.metrics = Metrics::Real;
        }
        "runs" => comparison.runs = one_of(&RUN_COUNTS, value)?,
        "dot" => {
            let (row, seed) = value.split_once('.')?;
            comparison.selection = Some(Selection {
                row: row.parse::<usize>().ok()?.checked_sub(1)?,
                seed: seed.parse().ok()?,
            });
        }
        "view" => comparison.is_table = value == "table",
        _ => return None,
    }
    Some(())
}

fn one_of<T: FromStr + PartialEq>(choices: &[T], text: &str) -> Option<T> {
    text.parse().ok().filter(|number| choices.contains(number))
}

/// The address that plays a row's scenario in the laboratory from its beginning. `change` is the row's value.
pub(super) fn to_cluster(subject: Subject, scenario: &Scenario, change: &Change) -> String {
    let caption = format!("Your cluster, with {}.", change.phrase());
    to_laboratory(subject, scenario, Speed::REAL_TIME, &caption)
}

/// The address that opens a run of a row's scenario just before its measured period, and pauses at the end of that.
pub(super) fn to_run(subject: Subject, scenario: &Scenario, run: &Run, caption: &str) -> String {
    let speed = Speed::to_show(run.watch_until.since(run.watch_from), WATCHING_TIME);
    format!(
        "{}&t={}.{:06}&stop={}",
        to_laboratory(subject, &run.scenario(scenario), speed, caption),
        run.watch_from.as_secs(),
        run.watch_from.0 % 1_000_000,
        run.watch_until.0,
    )
}

fn to_laboratory(subject: Subject, scenario: &Scenario, speed: Speed, caption: &str) -> String {
    format!(
        "lab.html#{}&speed={}&subject={}&say={}",
        scenario.to_full_fragment(),
        speed.stop(),
        subject.name(),
        utf8_percent_encode(caption, NON_ALPHANUMERIC),
    )
}
