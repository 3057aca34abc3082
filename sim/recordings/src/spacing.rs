//! How rows are spaced in time, and how rows that miss their step are put on it.

use quorate_base::Micros;
use quorate_traces::time::Instant;
use quorate_traces::{MAX_COUNT_MILLI, Row};

use crate::rows::Content;

const SECOND: u64 = 1_000_000;
const DAY: u64 = 86_400 * SECOND;
/// About this many intervals, from all over the file, decide the spacing.
const SAMPLED: usize = 2_000;
/// Fewer intervals than this cannot show that there is no step.
pub(crate) const FEWEST_INTERVALS: usize = 8;

/// How rows are spaced in time. Spans are in microseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Spacing {
    /// The rows need no correction, though some may be missing.
    Even,
    /// Most intervals are close to this one, as when a script polls.
    Jittered(u64),
    /// There is no step. Nine in ten intervals are at most this long.
    Irregular(u64),
}

impl Spacing {
    pub(crate) fn of(rows: &[Row]) -> Self {
        let sampled = intervals(rows).step_by(1 + rows.len() / SAMPLED);
        let sorted = sorted(sampled);
        // Months differ in length without being late.
        let Some(&median) = sorted.get(sorted.len() / 2).filter(|&&span| span < 2 * DAY) else {
            return Self::Even;
        };
        let near = sorted.iter().filter(|&&span| is_near(span, median)).count();
        if 2 * near > sorted.len() {
            let is_off = |span| span != median && is_near(span, median);
            return if intervals(rows).any(is_off) {
                Self::Jittered(median)
            } else {
                Self::Even
            };
        }
        // Many exports leave out the steps in which nothing happened.
        let grid = sorted.iter().fold(0, |grid, &span| gcd(grid, span));
        if sorted.len() < FEWEST_INTERVALS || grid >= (median / 4).min(10 * SECOND) {
            return Self::Even;
        }
        Self::Irregular(sorted[sorted.len() * 9 / 10])
    }
}

/// Whether these times, in any order, look like the arrivals of single requests: they have no step, or many share
/// their second.
pub(crate) fn are_arrivals(times: &[Instant]) -> bool {
    let first = times.iter().min().map_or(0, |time| time.0);
    let mut offsets = sorted(times.iter().map(|time| time.0.abs_diff(first)));
    // Series that share their times put the same number of rows at each. The last time may be cut off.
    let crowds: Vec<usize> = offsets.chunk_by(u64::eq).map(<[u64]>::len).collect();
    let are_series = crowds.len() > 3
        && crowds[..crowds.len() - 1]
            .iter()
            .all(|&crowd| crowd == crowds[0]);
    offsets.dedup();
    let is_crowded = !are_series
        && times.len() > FEWEST_INTERVALS
        && 4 * offsets.len() <= 3 * times.len()
        && offsets.last() < Some(&(3 * SECOND * offsets.len() as u64));
    let row = |&offset: &u64| Row {
        offset: Micros(offset),
        count_milli: 0,
    };
    let rows: Vec<Row> = offsets.iter().map(row).collect();
    is_crowded || matches!(Spacing::of(&rows), Spacing::Irregular(_))
}

/// Moves jittered rows onto a round step near `median`, and returns that step.
pub(crate) fn align(content: &mut Content, median: u64) -> Micros {
    let step = round_step(&content.rows, median);
    let (mut previous, mut aligned) = (0, 0);
    for row in content.rows.iter_mut().skip(1) {
        let interval = row.offset.0 - previous;
        let whole = rounded(interval, step);
        let is_jitter = whole > 0 && whole.abs_diff(interval) <= step * 2 / 5;
        aligned += if is_jitter { whole } else { interval };
        // A loop that sleeps for one step falls behind. A gap keeps its rows at their time of day.
        if row.offset.0 >= aligned + step {
            aligned += step;
        }
        previous = row.offset.0;
        row.offset = Micros(aligned);
    }
    if let Some((_, Instant(start))) = &mut content.start
        && step.is_multiple_of(SECOND)
    {
        *start -= start.rem_euclid(SECOND.cast_signed());
    }
    Micros(step)
}

/// Groups irregular rows into round steps of at least `shortest`, and returns the step. Counts are added, and rates
/// averaged.
pub(crate) fn group(content: &mut Content, shortest: u64, are_rates: bool) -> Micros {
    let steps = [1, 5, 15, 60, 300, 900, 3_600, 21_600].map(|seconds| seconds * SECOND);
    let step = steps
        .into_iter()
        .find(|&step| step >= shortest)
        .unwrap_or(DAY);
    let merged = |rows: &[Row]| {
        let sum = rows
            .iter()
            .map(|row| row.count_milli)
            .fold(0, u64::saturating_add);
        let parts = if are_rates { rows.len() as u64 } else { 1 };
        Row {
            offset: Micros(rows[0].offset.0 / step * step),
            count_milli: (sum / parts).min(MAX_COUNT_MILLI),
        }
    };
    let groups = content
        .rows
        .chunk_by(|one, next| one.offset.0 / step == next.offset.0 / step);
    content.rows = groups.map(merged).collect();
    Micros(step)
}

/// The roundest step that fits the mean of the intervals near `median`.
fn round_step(rows: &[Row], median: u64) -> u64 {
    let near = intervals(rows).filter(|&span| rounded(span, median) == median);
    let (sum, count) = near.fold((0, 0), |(sum, count), span| (sum + span, count + 1));
    let mean = sum / count;
    // A step that is too long would push the last rows past their time.
    let fits = |&step: &u64| step.abs_diff(mean) <= mean / 40 && step * count <= sum + step / 2;
    let units = [
        3_600 * SECOND,
        60 * SECOND,
        5 * SECOND,
        SECOND,
        100_000,
        1_000,
    ];
    units
        .into_iter()
        .map(|unit| rounded(mean, unit))
        .find(fits)
        .unwrap_or(mean)
}

fn intervals(rows: &[Row]) -> impl Iterator<Item = u64> {
    rows.array_windows()
        .map(|[one, next]| next.offset.0 - one.offset.0)
}

fn sorted(spans: impl Iterator<Item = u64>) -> Vec<u64> {
    let mut spans: Vec<u64> = spans.collect();
    spans.sort_unstable();
    spans
}

fn is_near(span: u64, median: u64) -> bool {
    // Timestamps in whole seconds turn any jitter into a full second.
    let off = span.abs_diff(median);
    off <= median / 5 || off == SECOND && median >= 3 * SECOND
}

fn rounded(span: u64, unit: u64) -> u64 {
    (span + unit / 2) / unit * unit
}

fn gcd(a: u64, b: u64) -> u64 {
    if b == 0 { a } else { gcd(b, a % b) }
}
