//! A recorded load: counts per time step, read from a CSV file or from the answer to a range query
//! of Prometheus.
//!
//! Rows are points on a staircase. A row's count is what came in during one *step*, the most
//! common distance between two rows; its rate holds until the next row begins, over a gap too,
//! however long. A gap is thus neither zero load nor an invented slope, and [`Trace::gaps`] says
//! how many there are. Nothing is interpolated here; [`Trace::ticks`] does when it is asked.

mod date;
mod encoding;
mod error;
mod hash;
mod instant;
mod number;
mod options;
mod refinement;
mod rows;
mod spread;
mod ticks;

pub use error::{Column, FieldFault, TraceError};
pub use hash::TraceHash;
pub use options::{
    BadRows, Combine, Limits, MAX_REPORTED, Numbers, ReadOptions, ReadReport, SeriesChoice,
};
pub use refinement::{GapRule, Interpolation, MAX_PARTS, MAX_TICKS, Refinement, RefinementError};
pub use rows::Row;
pub use ticks::Ticks;

pub(crate) use number::{Decimal, take_digits};

pub(super) use date::read as usual_date;
pub(super) use hash::LineHash;
pub(super) use instant::{Clock, Instant};
pub(super) use number::fixed_point;
pub(super) use rows::{Content, MAX_COUNT_MILLI, count_milli, cut};

use std::collections::BTreeMap;
use std::io::Cursor;

use jiff::civil::DateTime;
use quorate_base::Micros;

use super::{Choices, OpenError};

/// Numbers by a time or a span in microseconds or seconds. One type for all that is added up, so that a
/// WebAssembly module has its code once.
pub(super) type Sums = BTreeMap<i64, u64>;

/// Where the distance between two rows is not the step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Gaps {
    /// Places where the next row comes later than one step.
    pub count: u64,
    /// Rows that would fit into those places.
    pub missing_rows: u64,
    /// The longest distance between two rows, if there is a gap.
    pub longest: Micros,
    /// Rows that come sooner than one step after the row before. They count as a full step.
    pub early_rows: u64,
}

/// A trace, and what was met while it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reading {
    /// What the file holds.
    pub trace: Trace,
    /// What was left out.
    pub report: ReadReport,
}

/// A recorded load.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    name: String,
    /// At least two, strictly ascending by offset, the first at zero.
    rows: Vec<Row>,
    /// Not zero.
    step: Micros,
    start: Instant,
    peak_milli: u64,
    total_milli: u128,
    gaps: Gaps,
    hash: TraceHash,
}

impl Trace {
    /// Reads a file: `bytes` is its content, `name` what people call it; see [`Trace::open`] for what it may
    /// be. Where that asks which of several columns is the load, this takes the one named `count`, `value` or
    /// `requests`, or the first with numbers.
    pub fn parse(name: &str, bytes: &[u8]) -> Result<Self, TraceError> {
        Self::read(name, bytes, &ReadOptions::default()).map(|reading| reading.trace)
    }

    /// [`Trace::parse`] with limits other than the default ones.
    pub fn parse_within(name: &str, bytes: &[u8], limits: Limits) -> Result<Self, TraceError> {
        let options = ReadOptions {
            limits,
            ..ReadOptions::default()
        };
        Self::read(name, bytes, &options).map(|reading| reading.trace)
    }

    /// [`Trace::parse`] as `options` say: past bad rows, one series of several, their sum.
    pub fn read(name: &str, bytes: &[u8], options: &ReadOptions) -> Result<Reading, TraceError> {
        let opened = Self::open(
            name,
            Cursor::new(bytes),
            &Choices::from(options),
            &mut |_| {},
        );
        match opened {
            Ok(opened) => Ok(Reading {
                trace: opened.trace,
                report: opened.report,
            }),
            Err(OpenError::Refused(error)) => Err(error),
            Err(other) => Err(TraceError::Json {
                line: 1,
                what: other.to_string(),
            }),
        }
    }

    /// A trace with these rows, whose numbers are rates for so many seconds, or counts.
    pub(super) fn of(
        name: &str,
        content: Content,
        seconds: Option<u64>,
        hash: TraceHash,
    ) -> Result<Reading, TraceError> {
        let Content {
            mut rows,
            start,
            report,
            ..
        } = content;
        let Some((_, start)) = start.filter(|_| rows.len() >= 2) else {
            return Err(TraceError::TooFewRows { rows: rows.len() });
        };
        let step = most_common_distance(&rows);
        if let Some(seconds) = seconds {
            for row in &mut rows {
                row.count_milli = count_of(row.count_milli, step, seconds);
            }
        }
        let trace = Self::with_rows(name, rows, step, start, hash);
        Ok(Reading { trace, report })
    }

    fn with_rows(
        name: &str,
        rows: Vec<Row>,
        step: Micros,
        start: Instant,
        hash: TraceHash,
    ) -> Self {
        Self {
            name: name.to_owned(),
            peak_milli: rows.iter().map(|row| row.count_milli).max().unwrap_or(0),
            total_milli: rows.iter().map(|row| u128::from(row.count_milli)).sum(),
            gaps: gaps(&rows, step),
            rows,
            step,
            start,
            hash,
        }
    }

    /// What people call the file.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The rows, in order; at least two.
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// The most common distance between two rows; the shorter one if two are equally common.
    pub fn step(&self) -> Micros {
        self.step
    }

    /// The date and time of the first row. In UTC where the file says what that is, otherwise in
    /// whatever the file means.
    pub fn start(&self) -> DateTime {
        self.start.date_time()
    }

    /// The date and time at `offset`; the last moment of the calendar if it lies beyond.
    pub fn date_time(&self, offset: Micros) -> DateTime {
        self.start.later(offset).date_time()
    }

    /// How far after the first row `date_time` is. `None` before the first and after the last.
    pub fn offset(&self, date_time: DateTime) -> Option<Micros> {
        let offset = Instant::of(date_time)?.since(self.start)?;
        (offset <= self.last().offset).then_some(offset)
    }

    /// The last row.
    pub fn last(&self) -> Row {
        *self.rows.last().expect("a trace has at least two rows")
    }

    /// How long the trace lasts: its last row lasts one step.
    pub fn duration(&self) -> Micros {
        self.last().offset + self.step
    }

    /// The largest count, in thousandths of a request per step.
    pub fn peak_milli(&self) -> u64 {
        self.peak_milli
    }

    /// The sum of all counts, in thousandths of a request.
    pub fn total_milli(&self) -> u128 {
        self.total_milli
    }

    /// Where rows are missing.
    pub fn gaps(&self) -> Gaps {
        self.gaps
    }

    /// The hash of the content.
    pub fn hash(&self) -> TraceHash {
        self.hash
    }

    /// Milli-requests per second at `offset`: those of the last row that began by then.
    /// O(log rows).
    pub fn rate_at(&self, offset: Micros) -> u64 {
        let begun = self.rows.partition_point(|row| row.offset <= offset);
        // The first row begins at zero, so at least one has begun.
        let row = self.rows[begun.max(1) - 1];
        let rate = u128::from(row.count_milli) * 1_000_000 / u128::from(self.step.0);
        u64::try_from(rate).unwrap_or(u64::MAX)
    }
}

/// What a rate for so many seconds comes to in one step, rounded half up; at most what one row may hold.
fn count_of(rate_milli: u64, step: Micros, seconds: u64) -> u64 {
    let micros = u128::from(seconds) * 1_000_000;
    let count = (u128::from(rate_milli) * u128::from(step.0)).saturating_add(micros / 2) / micros;
    u64::try_from(count)
        .unwrap_or(u64::MAX)
        .min(MAX_COUNT_MILLI)
}

fn distances(rows: &[Row]) -> impl Iterator<Item = Micros> {
    rows.windows(2).map(|pair| pair[1].offset - pair[0].offset)
}

fn most_common_distance(rows: &[Row]) -> Micros {
    let mut times_seen = Sums::new();
    for Micros(distance) in distances(rows) {
        // Times have 64 bits with a sign, and so have their distances within a trace.
        *times_seen.entry(distance.cast_signed()).or_default() += 1;
    }
    let (mut common, mut most) = (0, 0);
    for (distance, times) in times_seen {
        // The shorter one wins a tie.
        if times > most {
            (common, most) = (distance, times);
        }
    }
    Micros(common.cast_unsigned())
}

fn gaps(rows: &[Row], step: Micros) -> Gaps {
    let mut gaps = Gaps::default();
    for distance in distances(rows) {
        if distance > step {
            gaps.count += 1;
            gaps.missing_rows += (distance.0 - 1) / step.0;
            gaps.longest = gaps.longest.max(distance);
        } else if distance < step {
            gaps.early_rows += 1;
        }
    }
    gaps
}
