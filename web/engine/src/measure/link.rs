//! Writes a comparison as a URL fragment, and reads it back. `web/FORMAT.md` defines the format.

use std::str::FromStr;

use quorate_sim::Scenario;
use quorate_sim::measure::Subject;

use super::comparison::{
    Comparison, Failure, LOSS_PERCENTS, MAX_VALUES, NODE_COUNTS, OwnCluster, RUN_COUNTS, Selection,
    is_plain,
};

pub(super) fn write(comparison: &Comparison) -> String {
    let Comparison {
        layout,
        selection,
        own,
        ..
    } = comparison;
    let parameters = [
        ("compare", Some(comparison.knob.path.to_owned())),
        (
            "values",
            Some(comparison.values.join(",").replace('%', "%25")),
        ),
        ("nodes", layout.nodes.map(|nodes| nodes.to_string())),
        ("regions", layout.is_one_region.then(|| "1".into())),
        (
            "loss",
            comparison.loss_percent.map(|percent| percent.to_string()),
        ),
        ("failure", comparison.failure.map(|it| it.name().into())),
        ("runs", Some(comparison.runs.to_string())),
        (
            "dot",
            selection.map(|dot| format!("{}.{}", dot.row + 1, dot.seed)),
        ),
        ("scenario", own.as_ref().map(|own| own.fragment.clone())),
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
    let mut parts = vec![comparison.subject.name().to_owned()];
    parts.extend(
        parameters
            .into_iter()
            .filter_map(|(name, value)| Some(format!("{name}={}", value?))),
    );
    parts.join("&")
}

/// The subject that a fragment starts with.
pub(super) fn subject(fragment: &str) -> Option<Subject> {
    Subject::named(fragment.split('&').next()?)
}

/// Reads a fragment, or says what is wrong with it. [`Plan::new`](super::Plan::new) then validates the values.
pub(super) fn read(fragment: &str) -> Result<Comparison, String> {
    if fragment.is_empty() {
        return Ok(Comparison::first(Subject::Elections));
    }
    let mut comparison = Comparison::first(subject(fragment).ok_or("it names no question")?);
    let parameters: Vec<&str> = fragment.split('&').skip(1).collect();
    if parameters
        .last()
        .is_some_and(|last| !matches!(*last, "view=chart" | "view=table"))
    {
        return Err("its end is missing".into());
    }
    for parameter in parameters {
        let (name, value) = parameter.split_once('=').unwrap_or((parameter, ""));
        if name == "scenario" {
            let scenario = Scenario::from_fragment(value).map_err(|error| error.to_string())?;
            comparison.own = Some(OwnCluster::new(scenario)?);
        } else if set(&mut comparison, name, value).is_none() {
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

/// Sets one parameter. Returns `None` if its name or its value is invalid.
fn set(comparison: &mut Comparison, name: &str, value: &str) -> Option<()> {
    match name {
        "compare" => {
            comparison.knob = *comparison
                .subject
                .knobs()
                .iter()
                .find(|knob| knob.path == value)?;
        }
        "values" => {
            let values: Vec<String> = value
                .split(',')
                .map(|value| value.replace("%25", "%"))
                .collect();
            let is_valid = values.len() <= MAX_VALUES && values.iter().all(|value| is_plain(value));
            comparison.values = is_valid.then_some(values)?;
        }
        "nodes" => comparison.layout.nodes = Some(one_of(&NODE_COUNTS, value)?),
        "regions" if value == "1" => comparison.layout.is_one_region = true,
        "loss" => comparison.loss_percent = Some(one_of(&LOSS_PERCENTS, value)?),
        "failure" if comparison.subject == Subject::Elections => {
            comparison.failure = Some(Failure::ALL.into_iter().find(|it| it.name() == value)?);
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
