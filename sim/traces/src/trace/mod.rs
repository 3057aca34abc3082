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
mod unit;

pub use error::{Column, FieldFault, TraceError};
pub use hash::TraceHash;
pub use options::{BadRows, Combine, Limits, MAX_REPORTED, ReadReport, SeriesChoice};
pub use refinement::{GapRule, Interpolation, MAX_PARTS, MAX_TICKS, Refinement, RefinementError};
pub use rows::Row;
pub use ticks::Ticks;
pub use unit::LoadUnit;

pub use number::{Decimal, take_digits};

pub(super) use date::read as usual_date;
pub(super) use hash::LineHash;
pub(super) use instant::{Clock, Instant};
pub(super) use number::fixed_point;
pub(super) use rows::{Content, MAX_COUNT_MILLI, count_milli, cut};

use std::collections::BTreeMap;

use jiff::civil::DateTime;
use quorate_base::Micros;

use super::{Choices, OpenError, TextFile, file};

/// Numbers by a time or a span in microseconds or seconds. One type for all that is added up, so that a
/// WebAssembly module has its code once.
pub(super) type Sums = BTreeMap<i64, u64>;

/// Statistics on the irregular time steps of a trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Gaps {
    /// The number of gaps, where the next row comes more than one step later.
    pub count: u64,
    /// The number of rows that would fit into the gaps.
    pub missing_rows: u64,
    /// The longest time between two rows, if there is a gap.
    pub longest: Micros,
    /// The number of rows that come less than one step after the previous row. Each counts as a full step.
    pub early_rows: u64,
}

/// A recorded load: request counts over time.
///
/// # Examples
///
/// ```
/// use quorate::Micros;
/// use quorate_traces::Trace;
///
/// let csv = "period,count\n2026-01-01 00:00:00,60\n2026-01-01 00:01:00,600\n";
/// let trace = Trace::parse("two minutes", csv)?;
/// assert_eq!(trace.step(), Micros::from_secs(60));
/// assert_eq!(trace.peak_milli(), 600_000);
/// # Ok::<(), quorate_traces::TraceError>(())
/// ```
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
    pub(crate) unit: Option<LoadUnit>,
}

impl Trace {
    /// Parses a trace from a file's text. `name` is its display name.
    ///
    /// [`Trace::open`] lists the formats. If several columns could be the load, this takes the one named `count`,
    /// `value` or `requests`, or else the first numeric one.
    ///
    /// # Errors
    ///
    /// Fails if the text is not a valid trace, is ambiguous, or exceeds the limits of [`Choices::lenient`].
    pub fn parse(name: &str, text: &str) -> Result<Self, TraceError> {
        let mut file = TextFile::from_text(text);
        match file::read(name, &mut file, &Choices::lenient(), &mut |_| {}) {
            Ok(opened) => Ok(opened.trace),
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
    ) -> Result<(Self, ReadReport), TraceError> {
        let Content {
            mut rows,
            start,
            report,
            ..
        } = content;
        let Some((_, start)) = start.filter(|_| rows.len() >= 2) else {
            // The report is lost with the trace, so the error must tell why rows were skipped.
            let cause = report.first_skipped.into_iter().next();
            return Err(cause.unwrap_or(TraceError::TooFewRows { rows: rows.len() }));
        };
        let step = most_common_distance(&rows);
        if let Some(seconds) = seconds {
            for row in &mut rows {
                row.count_milli = count_of(row.count_milli, step, seconds);
            }
        }
        let trace = Self::with_rows(name, rows, step, start, hash);
        Ok((trace, report))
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
            unit: Some(LoadUnit::Requests),
        }
    }

    /// Multiplies each row by a factor in thousandths, and drops the rows that have none.
    pub(crate) fn multiplied(&self, factors: &[Option<u64>]) -> Result<Self, TraceError> {
        let multiply = |(row, factor): (&Row, &Option<u64>)| {
            let count = crate::arithmetic::scaled(row.count_milli, (*factor)?, 1_000);
            Some(Row {
                offset: row.offset,
                count_milli: count.min(MAX_COUNT_MILLI),
            })
        };
        let mut rows: Vec<Row> = self.rows.iter().zip(factors).filter_map(multiply).collect();
        let [Row { offset: first, .. }, _, ..] = rows[..] else {
            return Err(TraceError::TooFewRows { rows: rows.len() });
        };
        for row in &mut rows {
            row.offset = row.offset - first;
        }
        Ok(Self::with_rows(
            &self.name,
            rows,
            self.step,
            self.start.later(first),
            self.hash,
        ))
    }

    /// Returns the unit of the file, or `None` if [`Choices::detects_unit`] found no sign of one.
    ///
    /// For CPU usage, a row's count is the total of all replicas, times the seconds of a step.
    pub const fn unit(&self) -> Option<LoadUnit> {
        self.unit
    }

    /// Returns the name under which this recorded load is displayed.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the rows in chronological order. There are at least two.
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// Returns the most common time between two rows, or the shorter one in a tie.
    pub fn step(&self) -> Micros {
        self.step
    }

    /// Returns the date and time of the first row: in UTC if the file specifies a time zone, and otherwise as written.
    pub fn start(&self) -> DateTime {
        self.start.date_time()
    }

    /// Returns the time of the first row.
    pub(super) const fn start_instant(&self) -> Instant {
        self.start
    }

    /// Returns the date and time at `offset` after the first row, saturating at the end of the calendar.
    pub fn date_time(&self, offset: Micros) -> DateTime {
        self.start.later(offset).date_time()
    }

    /// Returns the time from the first row to `date_time`, or `None` if that is before the first row or after the last.
    pub fn offset(&self, date_time: DateTime) -> Option<Micros> {
        let offset = Instant::of(date_time)?.since(self.start)?;
        (offset <= self.last().offset).then_some(offset)
    }

    /// Returns the last row of the recorded load: its time and its request count.
    pub fn last(&self) -> Row {
        *self.rows.last().expect("a trace has at least two rows")
    }

    /// Returns the duration of the trace, counting one step for the last row.
    pub fn duration(&self) -> Micros {
        self.last().offset + self.step
    }

    /// Returns the largest request count of the recorded load, in thousandths of a request per time step.
    pub fn peak_milli(&self) -> u64 {
        self.peak_milli
    }

    /// Returns the sum of all counts, in thousandths of a request.
    pub fn total_milli(&self) -> u128 {
        self.total_milli
    }

    /// Returns statistics on the irregular time steps of this recorded load: rows that are missing or come early.
    pub fn gaps(&self) -> Gaps {
        self.gaps
    }

    /// Returns the hash of the file content from which this recorded load was read, which identifies the recording.
    pub fn hash(&self) -> TraceHash {
        self.hash
    }

    /// Returns the rate of the last row that began by `offset`, in thousandths of a request per second. O(log rows).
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
