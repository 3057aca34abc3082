//! Converts between a comparison and the [`Setup`] that a saved file has of it.

use quorate_sim::measure::{Change, Question, Setup, Source};

use super::comparison::{
    Comparison, Failure, LOSS, LOSS_PERCENTS, MAX_VALUES, Metrics, NODE_COUNTS, PERFECT_METRICS,
    RUN_COUNTS, VOTERS,
};

pub(super) fn setup(comparison: &Comparison) -> Setup {
    Setup {
        subject: comparison.subject(),
        fixed: comparison.fixed(),
        compared: comparison.compared(),
        seeds: comparison.runs,
    }
}

/// Restores a saved comparison. An edited file can have a part for which the page has no control, which is an error.
pub(super) fn comparison(source: Source, setup: &Setup) -> Result<Comparison, String> {
    let refuse =
        |part: &str| format!("this page cannot show {part}. Measure the file with `quorate run`");
    let subject = setup.subject;
    let mut comparison = Comparison::first(Question { subject, source });
    let path = &setup.compared[0].path;
    let mut knobs = comparison.question.knobs().into_iter();
    let knob = knobs.find(|knob| knob.path == path);
    comparison.knob = knob.ok_or_else(|| refuse("its compared setting"))?;
    comparison.values = setup
        .compared
        .iter()
        .map(|change| change.value.clone())
        .collect();
    if comparison.values.len() > MAX_VALUES
        || !comparison
            .values
            .iter()
            .all(|value| comparison.can_have(value))
    {
        return Err(refuse("its compared values"));
    }
    if !RUN_COUNTS.contains(&setup.seeds) {
        return Err(refuse("its number of seeds"));
    }
    comparison.runs = setup.seeds;
    let is_set =
        |wanted: &str| wanted == path || setup.fixed.iter().any(|change| change.path == wanted);
    if comparison.offers_metrics() && PERFECT_METRICS.iter().all(|(path, _)| is_set(path)) {
        comparison.metrics = Metrics::Perfect;
    }
    for change in &setup.fixed {
        // The choice of a menu can stand for several changes.
        if !comparison.fixed().contains(change) {
            restore(&mut comparison, change).ok_or_else(|| refuse("one of its settings"))?;
        }
    }
    Ok(comparison)
}

/// Sets the control that makes a change, or returns `None` if there is none.
fn restore(comparison: &mut Comparison, change: &Change) -> Option<()> {
    let Change { path, value } = change;
    let one_of =
        |choices: &[u32], text: &str| text.parse().ok().filter(|number| choices.contains(number));
    let is_described = comparison.cluster().is_some();
    match path.as_str() {
        LOSS => comparison.loss_percent = Some(one_of(&LOSS_PERCENTS, value.strip_suffix('%')?)?),
        VOTERS if !is_described => comparison.layout.nodes = Some(one_of(&NODE_COUNTS, value)?),
        "/regions" if !is_described => comparison.layout.is_one_region = true,
        _ if path.starts_with("/actions/") => {
            comparison.failure = Failure::ALL.into_iter().find(|it| it.name() == value);
        }
        _ => {
            let knob = comparison
                .holdable()
                .into_iter()
                .find(|knob| knob.path == path)?;
            comparison.held.push((knob, knob.read(value).ok()?));
        }
    }
    comparison.fixed().contains(change).then_some(())
}
