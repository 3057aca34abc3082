//! One line of input: what was seen, or what was carried out.

use std::collections::BTreeMap;

use quorate::Micros;
use quorate::autoscale::{Executed, Metric, MetricName, NodeSample, Observation, ObservationError};
use quorate_json::without_position;
use serde::Deserialize;
use serde_json::error::Category;

const NO_TIME: &str = "`executed` needs `at_micros`, because there has been no decision yet";

/// What a line says.
#[derive(Debug)]
pub(super) enum Line {
    /// The fleet as it was seen at a time.
    Observed(Micros, Observation),
    /// A change that was carried out.
    Executed(Executed),
}

/// A line as it comes in.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Unchecked {
    at_micros: Option<Micros>,
    nodes: Option<Vec<NodeSample>>,
    metrics: Option<BTreeMap<MetricName, Metric>>,
    ordered: Option<u32>,
    reachable: Option<bool>,
    executed: Option<Change>,
}

/// What was carried out. An unknown field is a mistake here, but in saved state it may come from a
/// newer version.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Change {
    from: u32,
    to: u32,
    at_micros: Option<Micros>,
}

impl Line {
    /// Reads a line; `Err` says what is wrong, with the column if there is one.
    pub(super) fn parse(bytes: &[u8], last_evaluation: Option<Micros>) -> Result<Self, String> {
        let unchecked: Unchecked =
            serde_json::from_slice(bytes).map_err(|error| unreadable(&error))?;
        match unchecked {
            Unchecked {
                at_micros: None,
                nodes: None,
                metrics: None,
                ordered: None,
                reachable: None,
                executed: Some(change),
            } => Ok(Self::Executed(Executed {
                from: change.from,
                to: change.to,
                at: change.at_micros.or(last_evaluation).ok_or(NO_TIME)?,
            })),
            Unchecked {
                at_micros: Some(at),
                nodes: Some(nodes),
                metrics,
                ordered,
                reachable,
                executed: None,
            } => observation(nodes, metrics.unwrap_or_default(), ordered)
                .map(|seen| Self::Observed(at, seen.with_reachable(reachable.unwrap_or(true))))
                .map_err(|error| error.to_string()),
            Unchecked {
                at_micros,
                nodes,
                executed,
                ..
            } => {
                let missing = match (at_micros, nodes, executed) {
                    (Some(_), None, None) => "; `nodes` is missing (use `[]` for an empty fleet)",
                    (None, Some(_), None) => "; `at_micros` is missing (the time in microseconds)",
                    _ => "",
                };
                Err(format!(
                    "expected either `at_micros` and `nodes`, or `executed` alone{missing}"
                ))
            }
        }
    }
}

fn observation(
    nodes: Vec<NodeSample>,
    metrics: BTreeMap<MetricName, Metric>,
    ordered: Option<u32>,
) -> Result<Observation, ObservationError> {
    let mut observation = Observation::with_metrics(nodes, metrics)?;
    observation.set_ordered(ordered)?;
    Ok(observation)
}

/// What is wrong with the JSON of a line, its place first.
fn unreadable(error: &serde_json::Error) -> String {
    let what = without_position(error);
    let advice = match error.classify() {
        Category::Eof => "; write the whole object on one line, for example with `jq -c`",
        Category::Syntax if what == "trailing characters" => {
            "; write one object per line, for example with `jq -c`"
        }
        _ => "",
    };
    format!("column {}: {what}{advice}", error.column())
}
