//! Describes a comparison and its finished runs for the page.

use quorate_autoscale::Strategy;
use quorate_base::Micros;
use quorate_sim::Scenario;
use quorate_sim::measure::{self, Measure, Run, Subject};

use super::axis::Axis;
use super::comparison::{Comparison, MAX_VALUES, Selection};
use super::plan::Plan;
use super::protocol::{Dot, Row, Selected, Titles, View};
use super::text::{self, Answer};
use crate::shared::format;
use crate::shared::speed::Speed;

/// The wall-clock time in which the laboratory should play a measured period.
const WATCHING_TIME: Micros = Micros::from_secs(15);
/// The highest price is marked if it is more than this many times the lowest.
const COSTLY_FACTOR: f64 = 2.0;

/// Returns the view, without the link and the problems.
pub(super) fn describe(plan: &Plan, results: &[measure::Row]) -> View {
    let comparison = &plan.comparison;
    let subject = comparison.subject;
    let finished: u64 = results.iter().map(|row| row.runs().len() as u64).sum();
    let total = comparison.runs * results.len() as u64;
    // An answer from some of the runs could be wrong.
    let answer = (finished == total).then(|| text::answer(comparison, results));
    let axis = Axis::of(subject.measures()[0], results);
    let mut rows: Vec<Row> = (results.iter().enumerate())
        .map(|(index, result)| row(comparison, index, result, &axis))
        .collect();
    if let Some(answer) = &answer {
        mark_rows(&mut rows, results, answer);
    }
    let selection =
        (comparison.selection).or_else(|| first_selection(results, answer.as_ref()?.lowest));
    let progress = format!(
        "{} of {} runs",
        format::thousands(finished),
        format::thousands(total)
    );
    View {
        subject: crate::shared::subject::Subject::ALL[subject as usize],
        questions: Subject::ALL
            .map(|subject| subject.question().to_owned())
            .into(),
        progress: answer.is_none().then_some(progress),
        headline: answer
            .as_ref()
            .map_or(subject.question(), |answer| &answer.headline)
            .into(),
        detail: answer.map_or_default(|answer| answer.detail),
        is_table: comparison.is_table,
        titles: titles(comparison),
        ticks: axis.ticks(),
        selected: selection.and_then(|selection| selected(plan, results, selection)),
        menus: plan
            .dropdowns
            .iter()
            .map(|dropdown| dropdown.menu.clone())
            .collect(),
        suggestions: suggestions(comparison),
        can_add: rows.len() < MAX_VALUES,
        note: text::note(comparison, results, finished == total),
        rows,
        ..View::default()
    }
}

fn titles(comparison: &Comparison) -> Titles {
    let measures = comparison.subject.measures();
    let tail = format!("{}%", comparison.percentile());
    let others = measures[1..].iter().map(|measure| measure.title());
    let table = ["Runs", "Median", &tail, "Worst"].into_iter().chain(others);
    Titles {
        setting: comparison.knob.title.into(),
        measure: measures[0].title().into(),
        price: comparison.subject.price().title().into(),
        table: table.map(str::to_owned).collect(),
        tail,
    }
}

fn row(comparison: &Comparison, index: usize, result: &measure::Row, axis: &Axis) -> Row {
    let measures = comparison.subject.measures();
    let first = measures[0];
    let figure = |measure: Measure, value: Option<f64>| {
        value.map_or("–".into(), |value| measure.format(value))
    };
    let typical = |measure: Measure| figure(measure, result.typical(measure));
    let mut runs: Vec<&Run> = result.runs().iter().collect();
    // Among equal runs the lowest seed comes last, because that is the one that `worst` returns.
    runs.sort_unstable_by_key(|run| (run.value().to_bits(), u64::MAX - run.seed()));
    let dot = |run: &&Run| Dot {
        seed: run.seed(),
        at: axis.position(run.value()),
        is_violation: run.is_violated(),
    };
    let dots: Vec<Dot> = runs.iter().map(dot).collect();
    let never = runs.iter().filter(|run| run.value().is_infinite()).count();
    let beyond = dots.iter().filter(|dot| dot.at.is_none()).count() - never;
    let tail = result.percentile(first, comparison.percentile());
    let median = figure(first, result.median(first));
    let worst = figure(first, result.worst(first).map(Run::value));
    let cells = [
        format::thousands(runs.len() as u64),
        median.clone(),
        figure(first, tail),
        worst,
    ];
    Row {
        label: comparison.label(index),
        dots,
        mark: tail.and_then(|tail| axis.position(tail)),
        median,
        tail: figure(first, tail),
        price: typical(comparison.subject.price()),
        cells: cells
            .into_iter()
            .chain(measures[1..].iter().copied().map(typical))
            .collect(),
        beyond: text::edge(beyond, never),
        is_best: false,
        is_costly: false,
    }
}

fn mark_rows(rows: &mut [Row], results: &[measure::Row], answer: &Answer) {
    let lowest = results
        .iter()
        .map(text::price)
        .fold(f64::INFINITY, f64::min);
    let highest = results.iter().map(text::price).fold(0.0, f64::max);
    for (row, result) in rows.iter_mut().zip(results) {
        row.is_costly = text::price(result) >= highest && highest > COSTLY_FACTOR * lowest;
    }
    rows[answer.lowest].is_best = answer.is_clear;
}

/// Selects a violation if there is one, and otherwise the worst run of a row.
fn first_selection(results: &[measure::Row], row: usize) -> Option<Selection> {
    let violation = results.iter().enumerate().find_map(|(row, result)| {
        let seed = result.runs().iter().find(|run| run.is_violated())?.seed();
        Some(Selection { row, seed })
    });
    let seed = results[row]
        .worst(results[row].subject().measures()[0])?
        .seed();
    violation.or(Some(Selection { row, seed }))
}

fn selected(
    plan: &Plan,
    results: &[measure::Row],
    Selection { row, seed }: Selection,
) -> Option<Selected> {
    let result = results.get(row)?;
    let run = result.runs().iter().find(|run| run.seed() == seed)?;
    let scenario = Scenario {
        seed,
        ..plan.rows[row].scenario.clone()
    };
    let text = text::run(&plan.comparison, row, result, run);
    let speed = Speed::to_show(run.watch_until.since(run.watch_from), WATCHING_TIME);
    let watch = format!(
        "lab.html#{}&t={}.{:06}&speed={}&subject={}&say={}",
        scenario.to_full_fragment(),
        run.watch_from.as_secs(),
        run.watch_from.0 % 1_000_000,
        speed.stop(),
        plan.comparison.subject.name(),
        percent_encoded(&format!(
            "Seed {} {text} Press Run to watch it.",
            run.seed()
        )),
    );
    Some(Selected {
        row,
        seed,
        text,
        watch,
    })
}

/// Encodes text for a parameter of a link.
fn percent_encoded(text: &str) -> String {
    let encode = |byte: u8| {
        if byte.is_ascii_alphanumeric() {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    text.bytes().map(encode).collect()
}

/// The labels of the setting's usual values that are not compared yet.
fn suggestions(comparison: &Comparison) -> Vec<String> {
    let knob = &comparison.knob;
    let usual = match knob.path {
        "/autoscale/strategy" => &Strategy::KINDS,
        _ => knob.values,
    };
    let is_new = |value: &&&str| comparison.values.iter().all(|known| known != *value);
    let values = usual.iter().filter(is_new);
    values.map(|value| knob.label(value)).collect()
}
