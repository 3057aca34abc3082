//! Makes one recording of several that were dropped together.

use std::fmt::Write as _;
use std::rc::Rc;

use quorate_advisor::decimal;
use quorate_advisor::report::duration_text;
use quorate_base::Micros;
use quorate_engine::shared::format::thousands;
use quorate_traces::{LoadUnit, Trace};

use super::recording::Recording;

#[derive(Clone, Copy, PartialEq)]
pub enum Method {
    /// The recordings share a period, in which their loads add up.
    Add,
    /// The recordings have the same step and follow each other.
    Join,
}

pub struct Combined {
    pub name: String,
    pub csv: String,
    pub notes: Vec<String>,
}

/// The way to combine recordings, if there is one.
pub fn method(group: &[Rc<Recording>]) -> Option<Method> {
    let traces = || group.iter().map(|it| it.trace());
    let coarsest = coarsest(group)?;
    // The result names one unit for all.
    if group
        .iter()
        .any(|it| heading(it).is_none() || it.unit() != group[0].unit())
    {
        return None;
    }
    let begin = traces().map(|it| lead(it, coarsest)).max()?;
    let end = traces()
        .map(|it| lead(it, coarsest) + i128::from(it.duration().0))
        .min()?;
    if end - begin >= 2 * i128::from(coarsest.step().0) {
        return Some(Method::Add);
    }
    let follows = |[first, next]: &[&Trace; 2]| {
        first.step() == next.step() && lead(next, first) >= i128::from(first.last().offset.0)
    };
    in_order(group)
        .array_windows()
        .all(follows)
        .then_some(Method::Join)
}

/// Lists the recordings, and says what combining them would do.
pub fn describe(group: &[Rc<Recording>]) -> String {
    let mut text = String::new();
    for recording in group {
        let trace = recording.trace();
        let (length, step) = (duration_text(trace.duration()), duration_text(trace.step()));
        let _ = write!(
            text,
            "`{}` has {length} from {}, in steps of {step}. ",
            trace.name(),
            recording.time(0)
        );
    }
    text + match method(group) {
        Some(Method::Add) => {
            "Add them up if the same replicas serve them all. The sum covers the period that they share."
        }
        Some(Method::Join) => "They share no period, so they cannot be added up.",
        None => {
            "They cannot be combined: they need one unit, and must share a period or follow each other in equal steps."
        }
    }
}

pub fn all(group: &[Rc<Recording>]) -> Option<Combined> {
    let traces = in_order(group);
    let names: Vec<_> = traces.iter().map(|it| it.name()).collect();
    let (mut csv, mut notes) = (format!("time,{}\n", heading(group.first()?)?), Vec::new());
    let mut write = |trace: &Trace, offset, count_milli| {
        let _ = writeln!(csv, "{},{}", trace.date_time(offset), decimal(count_milli));
    };
    let name = if method(group)? == Method::Join {
        for (index, trace) in traces.iter().enumerate() {
            // Two exports often both have the row at their border.
            let next = traces
                .get(index + 1)
                .map_or(i128::MAX, |next| lead(next, trace));
            for row in trace
                .rows()
                .iter()
                .filter(|row| i128::from(row.offset.0) < next)
            {
                write(trace, row.offset, row.count_milli);
            }
        }
        notes.push(format!("Joined from {}.", names.join(" and ")));
        "joined.csv"
    } else {
        let (grid, mut kept) = (coarsest(group)?, 0);
        let leads: Vec<_> = traces.iter().map(|it| lead(it, grid)).collect();
        for row in grid.rows() {
            let parts = traces.iter().zip(&leads);
            let counts = parts
                .map(|(trace, lead)| count(trace, i128::from(row.offset.0) - lead, grid.step()));
            if let Some(sum) = counts.sum() {
                write(grid, row.offset, sum);
                kept += 1;
            }
        }
        notes.push(format!("The sum of {}.", names.join(" and ")));
        for trace in &traces {
            let used = kept * grid.step().0 / trace.step().0;
            if let left @ 1.. = (trace.rows().len() as u64).saturating_sub(used) {
                notes.push(format!(
                    "Rows of {} left out, because another file lacks their time: {}.",
                    trace.name(),
                    thousands(left)
                ));
            }
        }
        "sum.csv"
    };
    if group.iter().any(|it| !it.opened.columns().is_empty()) {
        notes.push("Columns other than the load were left out.".into());
    }
    let zoned = group
        .iter()
        .filter(|it| it.opened.form.zone != "none")
        .count();
    if (1..group.len()).contains(&zoned) {
        notes.push("Times without a zone were read as UTC.".into());
    }
    Some(Combined {
        name: name.into(),
        csv,
        notes,
    })
}

/// The name of a column with the counts of such a recording.
fn heading(recording: &Recording) -> Option<&'static str> {
    match recording.unit() {
        LoadUnit::Requests => Some("requests"),
        LoadUnit::Cores => Some("cpu_seconds"),
        _ => None,
    }
}

fn in_order(group: &[Rc<Recording>]) -> Vec<&Trace> {
    let mut traces: Vec<&Trace> = Vec::new();
    for trace in group.iter().map(|it| it.trace()) {
        traces.insert(
            traces.partition_point(|it| it.start() <= trace.start()),
            trace,
        );
    }
    traces
}

fn coarsest(group: &[Rc<Recording>]) -> Option<&Trace> {
    group.iter().map(|it| it.trace()).max_by_key(|it| it.step())
}

/// The microseconds by which `trace` starts after `other`.
fn lead(trace: &Trace, other: &Trace) -> i128 {
    trace.start().duration_since(other.start()).as_micros()
}

/// The requests in an interval, in thousandths, or `None` unless the rows cover more than half of it.
fn count(trace: &Trace, from: i128, length: Micros) -> Option<u64> {
    let (rows, step, length) = (
        trace.rows(),
        i128::from(trace.step().0),
        i128::from(length.0),
    );
    let (mut covered, mut weighted) = (0, 0);
    for row in &rows[rows.partition_point(|row| i128::from(row.offset.0) + step <= from)..] {
        let start = i128::from(row.offset.0);
        let overlap = (start + step).min(from + length) - start.max(from);
        if overlap <= 0 {
            break;
        }
        covered += overlap;
        weighted += overlap * i128::from(row.count_milli);
    }
    (2 * covered > length).then(|| (weighted / covered * length / step) as u64)
}
