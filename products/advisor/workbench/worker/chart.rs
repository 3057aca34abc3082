//! Reduces a range of the results to SVG paths. Each column shows its maximum, so no peak is lost.

use std::fmt::Write as _;
use std::rc::Rc;

use quorate_advisor::comparison::Timeline;
use quorate_advisor::report::{time_marks, value_marks};
use quorate_base::Micros;
use quorate_traces::Trace;

use super::results::{Results, Run};
use crate::protocol::{Chart, Column, EXTENT, Line, Overview, Range, Spot};
use crate::text;

const COLUMNS: u64 = 720;

/// The ticks of one column, and its edges from 0 to 1.
struct Bucket {
    ticks: std::ops::Range<usize>,
    left: f64,
    right: f64,
}

pub fn draw(results: &Results, range: Range, most_time_marks: u64, drawn: &[String]) -> Chart {
    draw_runs(results, &results.runs, range, most_time_marks, drawn)
}

/// If there is a proposal, the first of the `runs` is the user's autoscaler.
fn draw_runs(
    results: &Results,
    runs: &[Rc<Run>],
    range: Range,
    most_time_marks: u64,
    drawn: &[String],
) -> Chart {
    let trace = results.recording.trace();
    let buckets = buckets(trace, range);
    let columns: Vec<_> = buckets
        .iter()
        .map(|bucket| column(results, runs, bucket))
        .collect();
    let demand: Vec<_> = columns.iter().map(|column| column.needed).collect();
    let recorded = recorded(results, &buckets);
    let proposed = results.proposed.borrow();
    let is_drawn = |run: &Run| drawn.contains(&run.entry.name);
    let shown = runs.iter().filter(|run| is_drawn(run));
    let timelines = shown.map(|run| &run.timeline).chain(&*proposed);
    let largest = timelines
        .flat_map(|timeline| fleet(timeline, &buckets))
        .chain(recorded.iter().flatten().chain(&demand).copied())
        .max()
        .unwrap_or(1);
    let node_marks = value_marks(largest.into(), 7);
    let top = node_marks.last().copied().unwrap_or(1) as f64;
    let path = |values: &[u32]| {
        staircases(&buckets, values, top)
            .map(|(_, path)| path)
            .collect::<String>()
    };
    let rows =
        buckets.first().map_or(0, |it| it.ticks.start)..buckets.last().map_or(0, |it| it.ticks.end);
    let area = |values: &[u32]| -> String {
        staircases(&buckets, values, top)
            .map(|(left, path)| path + &format!("V{EXTENT}H{left}Z"))
            .collect()
    };
    let line = |name: &str, timeline: &Timeline, is_drawn: bool| Line {
        name: name.to_owned(),
        fleet: is_drawn.then(|| path(&fleet(timeline, &buckets))),
        band: (timeline.band(0).filter(|_| is_drawn)).map(|_| {
            [0, 1]
                .map(|edge| area(&band_edge(timeline, &buckets, edge, top)))
                .concat()
        }),
        overload: overload(timeline, &buckets),
        overloaded: timeline.overload(rows.clone()),
    };
    let lines = runs.iter();
    let difference = proposed.as_ref().zip(runs.first()).map(|(new, own)| {
        let [new, old] = [new, &own.timeline].map(|it| fleet(it, &buckets));
        let larger: Vec<_> = new.iter().zip(&old).map(|(a, b)| *a.max(b)).collect();
        [new, old].map(|it| area(&larger) + &area(&it))
    });
    let start = trace.date_time(Micros(range.from)).to_string();
    Chart {
        range,
        caption: caption(results, &buckets, &columns),
        time_marks: time_marks(&start, Micros(range.length), most_time_marks, EXTENT as u64),
        node_marks,
        rate_per_node: results.capacity() * f64::from(results.setup.study.model().slo_utilization)
            / 1e3,
        demand: area(&demand),
        difference,
        recorded: recorded.as_deref().map_or_default(path),
        proposed: proposed.as_ref().map(|it| line("With advice", it, true)),
        lines: lines
            .map(|run| line(&run.entry.name, &run.timeline, is_drawn(run)))
            .collect(),
        columns,
    }
}

/// Draws the user's autoscaler on the whole recording.
pub fn overview(results: &Results, own: Option<&Rc<Run>>, spots: Vec<Spot>) -> Overview {
    let length = results.recording.trace().duration().0;
    let runs = own.map_or(&[][..], std::slice::from_ref);
    let name = results.setup.members[0].entry.name.clone();
    let mut chart = draw_runs(results, runs, Range { from: 0, length }, 6, &[name]);
    chart.caption = "The whole recording".into();
    Overview {
        chart,
        spots,
        doubt: None,
        laboratory: own.and_then(|run| results.laboratory(run, results.peak()).ok()),
    }
}

fn caption(results: &Results, buckets: &[Bucket], columns: &[Column]) -> String {
    let Some((first, last)) = buckets.first().zip(buckets.last()) else {
        return "The recording has no rows in this range".into();
    };
    let recording = &results.recording;
    format!(
        "{} to {}, peak {} {}",
        recording.time(first.ticks.start),
        recording.time(last.ticks.end - 1),
        text::rate(columns.iter().map(|column| column.rate).fold(0.0, f64::max)),
        recording.unit().label()
    )
}

/// The most recorded replicas in each column. A column without a count repeats the last one.
fn recorded(results: &Results, buckets: &[Bucket]) -> Option<Vec<u32>> {
    let column = &results.setup.study.findings().fit.as_ref()?.column;
    let counts = results.recording.column(column).ok()?;
    let mut last = 0;
    let largest = |bucket: &Bucket| {
        last = counts[bucket.ticks.clone()]
            .iter()
            .flatten()
            .max()
            .map_or(last, |&milli| (milli / 1_000) as u32);
        last
    };
    Some(buckets.iter().map(largest).collect())
}

fn buckets(trace: &Trace, range: Range) -> Vec<Bucket> {
    let (rows, step) = (trace.rows(), trace.step());
    let rows = &rows[..rows.partition_point(|row| row.offset.0 < range.from + range.length)];
    let width = Micros((range.length / COLUMNS).max(1));
    let mut first = rows.partition_point(|row| (row.offset + step).0 <= range.from);
    let mut buckets = Vec::new();
    while let Some(start) = rows.get(first).map(|row| row.offset) {
        let end = rows.partition_point(|row| row.offset < start + width);
        buckets.push(Bucket {
            ticks: first..end,
            left: range.position(start).max(0.0),
            right: range.position(rows[end - 1].offset + step).min(1.0),
        });
        first = end;
    }
    buckets
}

fn column(results: &Results, runs: &[Rc<Run>], bucket: &Bucket) -> Column {
    let (recording, rows) = (&results.recording, results.recording.trace().rows());
    let tick = bucket
        .ticks
        .clone()
        .max_by_key(|&tick| rows[tick].count_milli)
        .expect("a bucket has a tick");
    Column {
        left: bucket.left,
        tick,
        time: recording.time(tick),
        rate: recording.rate(rows[tick].count_milli),
        needed: runs
            .first()
            .map_or(0, |it| it.timeline.needed_in(recording.trace(), tick)),
        ready: runs
            .iter()
            .map(|run| run.timeline.supply()[tick].ready())
            .collect(),
    }
}

fn fleet(timeline: &Timeline, buckets: &[Bucket]) -> Vec<u32> {
    let largest = |bucket: &Bucket| {
        timeline.supply()[bucket.ticks.clone()]
            .iter()
            .map(|it| it.ready())
            .max()
    };
    buckets.iter().filter_map(largest).collect()
}

/// The highest value of the band's lower (0) or upper (1) edge in each column. It ends at the `top` of the chart.
fn band_edge(timeline: &Timeline, buckets: &[Bucket], edge: usize, top: f64) -> Vec<u32> {
    let largest = |bucket: &Bucket| {
        let bands = bucket.ticks.clone().filter_map(|row| timeline.band(row));
        bands
            .map(|band| band[edge].min(top as u32))
            .max()
            .unwrap_or(0)
    };
    buckets.iter().map(largest).collect()
}

/// A bar for each column with overload. A bar's height grows with their share.
fn overload(timeline: &Timeline, buckets: &[Bucket]) -> String {
    let mut path = String::new();
    for bucket in buckets {
        let supply = &timeline.supply()[bucket.ticks.clone()];
        let ticks = supply.iter().filter(|it| it.is_overloaded()).count();
        if ticks > 0 {
            let (left, right) = (coordinate(bucket.left), coordinate(bucket.right));
            let top = coordinate(0.7 * (1.0 - ticks as f64 / supply.len() as f64));
            let _ = write!(path, "M{left} {top}H{right}V{EXTENT}H{left}Z");
        }
    }
    path
}

/// One path, with its left edge, for each stretch of the recording without a visible gap.
fn staircases(buckets: &[Bucket], values: &[u32], top: f64) -> impl Iterator<Item = (u32, String)> {
    let mut heights = values
        .iter()
        .map(move |&value| coordinate(1.0 - f64::from(value) / top))
        .peekable();
    let stretches = buckets.chunk_by(|a, b| b.left - a.right < 1.0 / COLUMNS as f64);
    stretches.map(move |stretch| {
        let left = coordinate(stretch[0].left);
        let mut path = format!("M{left} {}", heights.peek().unwrap_or(&0));
        for (bucket, y) in stretch.iter().zip(&mut heights) {
            let _ = write!(path, "V{y}H{}", coordinate(bucket.right));
        }
        (left, path)
    })
}

fn coordinate(position: f64) -> u32 {
    (position * EXTENT).round() as u32
}
