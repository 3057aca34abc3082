//! Describes a comparison and its finished runs for the page.

use quorate_autoscale::Strategy;
use quorate_sim::measure::{self, Measure, Outcome, Run, Subject, Verdict};

use super::axis::Axis;
use super::comparison::{Comparison, MAX_VALUES, RUN_COUNTS, Selection};
use super::plan::Plan;
use super::protocol::{AXIS_END, Band, Dot, Row, Selected, Titles, View};
use super::{description, link, text};
use crate::shared::format;

/// The highest price is marked if it is more than this many times the lowest.
const COSTLY_FACTOR: f64 = 2.0;

/// Returns the view, without the link and the problems.
pub(super) fn describe(plan: &Plan, results: &[measure::Row]) -> View {
    let comparison = &plan.comparison;
    let subject = comparison.subject();
    let finished: u64 = results.iter().map(|row| row.runs().len() as u64).sum();
    let total = comparison.runs * results.len() as u64;
    // An answer from some of the runs could be wrong.
    let verdict = (finished == total).then(|| verdict(plan, results));
    let axis = Axis::of(subject.measures()[0], results);
    let percent = percentile(comparison, results, finished == total);
    let mut rows: Vec<Row> = (results.iter().enumerate())
        .map(|(index, result)| row(comparison, index, result, &axis, percent))
        .collect();
    if let Some(verdict) = &verdict {
        mark_rows(&mut rows, results, verdict);
    }
    let selection = (comparison.selection).or_else(|| first_selection(results, verdict.as_ref()?));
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
        progress: verdict.is_none().then_some(progress),
        headline: verdict
            .as_ref()
            .map_or(subject.question(), |verdict| verdict.split_headline().0)
            .into(),
        more_runs: verdict
            .as_ref()
            .and_then(|verdict| more_runs(comparison, verdict)),
        details: verdict.as_ref().map_or_default(details),
        assumptions: plan.assumptions.clone(),
        held: comparison
            .held
            .iter()
            .map(|(knob, value)| (knob.title.into(), knob.label(value)))
            .collect(),
        summary: description::summary(comparison),
        laboratory: plan.laboratory.clone(),
        is_table: comparison.is_table,
        titles: titles(comparison, percent),
        ticks: axis.ticks(),
        selected: selection.and_then(|selection| selected(plan, results, selection)),
        menus: plan
            .dropdowns
            .iter()
            .map(|dropdown| dropdown.menu.clone())
            .collect(),
        suggestions: suggestions(comparison),
        can_add: rows.len() < MAX_VALUES,
        note: text::note(results, finished == total),
        rows,
        ..View::default()
    }
}

/// The verdict on all rows, with the reasons that their scenarios give.
fn verdict(plan: &Plan, results: &[measure::Row]) -> Verdict {
    let scenarios: Vec<_> = plan.rows.iter().map(|row| &row.scenario).collect();
    Verdict::explained(results, &scenarios)
}

/// The sentences after the page's headline. What qualifies that comes first, because the page shows it right below.
fn details(verdict: &Verdict) -> Vec<String> {
    let qualification = Some(verdict.split_headline().1).filter(|text| !text.is_empty());
    let all = qualification.into_iter().map(String::from);
    all.chain(verdict.details.iter().cloned()).collect()
}

/// The percentile to show. Until all runs have finished, it is the one that they will support if all of them count.
fn percentile(comparison: &Comparison, results: &[measure::Row], is_complete: bool) -> u32 {
    if is_complete {
        // The median has its own column, so this one stays empty if there are too few runs for more.
        measure::shared_percentile(results).max(90)
    } else {
        measure::highest_percentile(usize::try_from(comparison.runs).unwrap_or(usize::MAX))
    }
}

/// The number of runs that the verdict asks for, or the nearest that the page offers.
fn more_runs(comparison: &Comparison, verdict: &Verdict) -> Option<u64> {
    let wanted = verdict.more_seeds?;
    let offered = RUN_COUNTS.into_iter().rfind(|runs| *runs <= wanted)?;
    (offered > comparison.runs).then_some(offered)
}

fn titles(comparison: &Comparison, percent: u32) -> Titles {
    let measures = comparison.subject().measures();
    let tail = format!("p{percent}");
    let others = measures[1..].iter().map(|measure| measure.title());
    let table = ["Runs", "Median", "Confidence interval", &tail, "Worst"]
        .into_iter()
        .chain(others);
    Titles {
        setting: comparison.knob.title.into(),
        measure: measures[0].title().into(),
        price: comparison.subject().price().title().into(),
        table: table.map(str::to_owned).collect(),
        tail,
    }
}

fn row(
    comparison: &Comparison,
    index: usize,
    result: &measure::Row,
    axis: &Axis,
    percent: u32,
) -> Row {
    let measures = comparison.subject().measures();
    let first = measures[0];
    let figure = |measure: Measure, value: Option<f64>| {
        value.map_or("–".into(), |value| result.format(measure, value))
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
    // The median says so if there was no failover, and the other statistics of that time stay empty.
    let has_spread = !result.lacks_failover();
    let tail = result.percentile(first, percent);
    let tail = tail.filter(|_| has_spread);
    let median = figure(first, result.median(first));
    let worst = result.worst(first).filter(|_| has_spread);
    let worst = figure(first, worst.map(Run::value));
    let interval = result.interval(first, comparison.values.len());
    let interval = interval.filter(|_| has_spread);
    let interval_text = interval.map_or_default(|interval| first.format_interval(interval));
    let band = |interval: measure::Interval| {
        Some(Band {
            low: axis.position(interval.low)?,
            median: axis.position(result.median(first)?)?,
            high: axis.position(interval.high).unwrap_or(AXIS_END),
        })
    };
    let cells = [
        format::thousands(runs.len() as u64),
        median.clone(),
        interval_text.clone(),
        figure(first, tail),
        worst,
    ];
    Row {
        label: comparison.label(index),
        dots,
        mark: tail.and_then(|tail| axis.position(tail)),
        band: interval.and_then(band),
        median,
        interval: interval_text,
        tail: figure(first, tail),
        price: typical(comparison.subject().price()),
        cells: cells
            .into_iter()
            .chain(measures[1..].iter().copied().map(typical))
            .collect(),
        beyond: text::edge(beyond, never),
        is_best: false,
        is_costly: false,
    }
}

fn mark_rows(rows: &mut [Row], results: &[measure::Row], verdict: &Verdict) {
    let price = |row: &measure::Row| row.typical(row.subject().price()).unwrap_or_default();
    let lowest = results.iter().map(price).fold(f64::INFINITY, f64::min);
    let highest = results.iter().map(price).fold(0.0, f64::max);
    let interval = |row: &measure::Row| row.interval(row.subject().price(), results.len());
    let intervals = results.iter().filter_map(interval);
    let lowest_bound = intervals.map(|it| it.high).fold(f64::INFINITY, f64::min);
    for (row, result) in rows.iter_mut().zip(results) {
        // One event in one run can double a small price, so the seeds must also show the difference.
        let is_certain = interval(result).is_some_and(|it| it.low > lowest_bound);
        row.is_costly = is_certain && price(result) >= highest && highest > COSTLY_FACTOR * lowest;
    }
    if let Some(best) = verdict.best() {
        rows[best].is_best = true;
    }
}

/// Selects a violation if there is one, and otherwise the worst run of the first of the lowest rows.
fn first_selection(results: &[measure::Row], verdict: &Verdict) -> Option<Selection> {
    let row = match &verdict.outcome {
        Outcome::Better(rows) | Outcome::CannotTell(rows) => *rows.first()?,
        Outcome::Single | Outcome::NoEffect => 0,
    };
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
    let text = text::run(&plan.comparison, row, result, run);
    let caption = format!("Seed {seed} {text} Press Run to watch it.");
    let watch = link::to_run(result.subject(), &plan.rows[row].scenario, run, &caption);
    Some(Selected {
        row,
        seed,
        text,
        watch,
    })
}

/// The labels of the setting's usual values that are not compared yet.
fn suggestions(comparison: &Comparison) -> Vec<String> {
    let knob = &comparison.knob;
    let usual = match knob.path {
        "/autoscale/strategy" => Strategy::KINDS.map(String::from).into(),
        _ => comparison.question.first_values(knob),
    };
    let is_new = |value: &&String| !comparison.values.contains(value);
    let values = usual.iter().filter(is_new);
    values.map(|value| knob.label(value)).collect()
}
