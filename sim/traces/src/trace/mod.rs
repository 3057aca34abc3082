//! A recorded load: counts per time step.
//!
//! Rows are points on a staircase. A row's count is what came in during one *step*, the most
//! common distance between two rows; its rate holds until the next row begins, over a gap too,
//! however long. A gap is thus neither zero load nor an invented slope, and [`Trace::gaps`] says
//! how many there are. Nothing is interpolated here; [`Trace::ticks`] does when it is asked.

mod encoding;
mod hash;
mod refinement;
mod spread;
mod ticks;
mod unit;

pub use hash::TraceHash;
pub use refinement::{GapRule, Interpolation, MAX_PARTS, MAX_TICKS, Refinement, RefinementError};
pub use ticks::Ticks;
pub use unit::LoadUnit;

use std::collections::BTreeMap;

use jiff::civil::DateTime;
use quorate_base::Micros;

use crate::time::Instant;

/// The largest count of a row, in thousandths: 10^12 requests.
pub const MAX_COUNT_MILLI: u64 = 1_000_000_000_000_000;

/// Numbers by a time or a span in microseconds or seconds. One type for all that is added up, so that a
/// WebAssembly module has its code once.
pub type Sums = BTreeMap<i64, u64>;

/// One data point of a recorded load: a time, and the number of requests in the time step that starts there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// The time since the first row.
    pub offset: Micros,
    /// The number of requests in one step, in thousandths of a request.
    pub count_milli: u64,
}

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
    unit: Option<LoadUnit>,
}

impl Trace {
    /// Creates a trace. The caller has checked that there are at least two rows, that their offsets ascend strictly
    /// from zero, and that `step` is not zero.
    #[doc(hidden)]
    pub fn with_rows(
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

    /// Multiplies each row by a factor in thousandths, and drops the rows that have none. If fewer than two
    /// rows remain, the error is their number.
    #[doc(hidden)]
    pub fn multiplied(&self, factors: &[Option<u64>]) -> Result<Self, usize> {
        let multiply = |(row, factor): (&Row, &Option<u64>)| {
            let count = crate::arithmetic::scaled(row.count_milli, (*factor)?, 1_000);
            Some(Row {
                offset: row.offset,
                count_milli: count.min(MAX_COUNT_MILLI),
            })
        };
        let mut rows: Vec<Row> = self.rows.iter().zip(factors).filter_map(multiply).collect();
        let [Row { offset: first, .. }, _, ..] = rows[..] else {
            return Err(rows.len());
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

    /// Sets the unit that a reader has detected.
    #[doc(hidden)]
    pub const fn set_unit(&mut self, unit: Option<LoadUnit>) {
        self.unit = unit;
    }

    /// Returns the unit of the file, or `None` if its reader looked for one and found no sign of it.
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
    #[doc(hidden)]
    pub const fn start_instant(&self) -> Instant {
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

fn distances(rows: &[Row]) -> impl Iterator<Item = Micros> {
    rows.array_windows()
        .map(|[one, next]| next.offset - one.offset)
}

/// Returns the most common time between two rows, or the shorter one in a tie.
pub fn most_common_distance(rows: &[Row]) -> Micros {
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
