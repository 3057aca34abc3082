//! Rows in the order in which they come, under the rules of [`super::options`].

use quorate_base::Micros;
use quorate_traces::decimal::{NumberFault, fixed_point};
use quorate_traces::time::{Clock, Instant};
use quorate_traces::{MAX_COUNT_MILLI, Row, most_common_distance};

use super::error::{FieldFault, TraceError};
use super::options::{BadRows, Limits, ReadReport};

/// The rows read so far.
pub(crate) struct Content {
    /// Strictly ascending, the first at zero.
    pub(crate) rows: Vec<Row>,
    /// How times are written, and the first one; known from the first row on.
    pub(crate) start: Option<(Clock, Instant)>,
    pub(crate) report: ReadReport,
    /// The newest row comes first: offsets count backwards until [`Content::ascending`] turns them.
    pub(crate) is_descending: bool,
    /// The values of a counter have been replaced by its increases.
    pub(crate) has_increases: bool,
    limits: Limits,
    bad_rows: BadRows,
}

impl Content {
    pub(crate) fn new(limits: Limits, bad_rows: BadRows) -> Self {
        Self {
            rows: Vec::new(),
            start: None,
            report: ReadReport::default(),
            is_descending: false,
            has_increases: false,
            limits,
            bad_rows,
        }
    }

    /// The rows in the order of their times.
    pub(crate) fn ascending(mut self) -> Self {
        if let Some(&Row {
            offset: longest, ..
        }) = self.rows.last()
            && self.is_descending
        {
            self.rows.reverse();
            for row in &mut self.rows {
                row.offset = longest - row.offset;
            }
            self.start = self
                .start
                .map(|(clock, start)| (clock, start.earlier(longest)));
            self.is_descending = false;
        }
        self
    }

    /// Whether the numbers rise, and fall only as a counter does when it restarts: rarely, and by more than half.
    pub(crate) fn looks_cumulative(&self) -> bool {
        let (mut rises, mut restarts) = (0, 0);
        for [row, next] in self.rows.array_windows() {
            if next.count_milli > row.count_milli {
                rises += 1;
            } else if next.count_milli < row.count_milli / 2 {
                restarts += 1;
            } else if next.count_milli < row.count_milli {
                return false;
            }
        }
        // Fewer rises can be chance.
        rises >= 4 * restarts.max(1)
    }

    /// Replaces the values of a counter by its increases until the next row. A counter that falls has restarted.
    /// If the rows have a step, a row before a gap gets only its own share of the increase.
    pub(crate) fn take_increases(&mut self, has_step: bool) {
        if std::mem::replace(&mut self.has_increases, true) {
            return;
        }
        let step = most_common_distance(&self.rows).0;
        for at in 1..self.rows.len() {
            let next = self.rows[at];
            let row = &mut self.rows[at - 1];
            let increase = next.count_milli.checked_sub(row.count_milli);
            let steps = if has_step {
                (next.offset - row.offset).0 / step
            } else {
                1
            };
            row.count_milli = increase.unwrap_or(next.count_milli) / steps.max(1);
        }
        self.rows.pop();
    }

    /// Takes one row at a time that was written as `text`.
    pub(crate) fn push(
        &mut self,
        (clock, time): (Clock, Instant),
        text: &str,
        count_milli: u64,
    ) -> Result<(), FieldFault> {
        let &(first_clock, start) = self.start.as_ref().unwrap_or(&(clock, time));
        if clock != first_clock {
            return Err(FieldFault::OtherClock(cut(text)));
        }
        let offset = match self.rows.last() {
            None => Micros::ZERO,
            Some(last) => match self.distance(start, time) {
                Some(offset) if offset > last.offset => offset,
                Some(offset) if offset == last.offset && count_milli == last.count_milli => {
                    self.report.repeats += 1;
                    return Ok(());
                }
                _ => {
                    let previous = if self.is_descending {
                        start.earlier(last.offset)
                    } else {
                        start.later(last.offset)
                    };
                    return Err(FieldFault::NotLater {
                        time: time.date_time(),
                        previous: previous.date_time(),
                    });
                }
            },
        };
        self.start = Some((clock, start));
        self.rows.push(Row {
            offset,
            count_milli,
        });
        Ok(())
    }

    /// How far a time is from the first row, in the direction of the file.
    fn distance(&self, start: Instant, time: Instant) -> Option<Micros> {
        if self.is_descending {
            start.since(time)
        } else {
            time.since(start)
        }
    }

    /// True if another row would be one too many.
    pub(crate) fn is_full(&self) -> bool {
        self.rows.len() >= self.limits.rows
    }

    /// Counts a bad row whose place does not matter: it is to be skipped, and enough are
    /// listed. Finding the line takes a walk through the file.
    pub(crate) fn counted_only(&mut self) -> bool {
        let full = self.bad_rows == BadRows::Skip && self.report.list_is_full();
        self.report.skipped += u64::from(full);
        full
    }

    /// What becomes of a bad row.
    pub(crate) fn bad(&mut self, error: TraceError) -> Result<(), TraceError> {
        match self.bad_rows {
            BadRows::Refuse => Err(error),
            BadRows::Skip => {
                self.report.skip(error);
                Ok(())
            }
        }
    }
}

/// A count in thousandths.
pub(crate) fn count_milli(text: &str) -> Result<u64, FieldFault> {
    match fixed_point(text, 3) {
        Ok(milli) if milli <= MAX_COUNT_MILLI => Ok(milli),
        Ok(_) | Err(NumberFault::TooLarge) => Err(FieldFault::TooLarge(cut(text))),
        Err(NumberFault::Negative) => Err(FieldFault::Negative(cut(text))),
        Err(NumberFault::NotANumber) => Err(FieldFault::NotANumber(cut(text))),
    }
}

/// The first forty characters: enough to find the place, and no more than fits into a message.
pub(crate) fn cut(text: &str) -> String {
    text.chars().take(40).collect()
}
