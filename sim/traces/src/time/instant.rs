//! A moment of a trace, and how the trace writes moments.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use quorate_base::Micros;

/// How times are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clock {
    /// Date and time, nothing about where.
    Civil,
    /// Date, time and offset from UTC.
    Utc,
    /// Seconds since 1970.
    Epoch,
}

/// A moment, in microseconds since 1970-01-01 00:00:00 of its clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Instant(pub i64);

impl Instant {
    /// The moment of `date_time`; `None` in the last hours of the calendar.
    pub fn of(date_time: DateTime) -> Option<Self> {
        let timestamp = Offset::UTC.to_timestamp(date_time).ok()?;
        Some(Self(timestamp.as_microsecond()))
    }

    /// The date and time of it.
    pub fn date_time(self) -> DateTime {
        let timestamp = Timestamp::from_microsecond(self.0).unwrap_or(Timestamp::MAX);
        Offset::UTC.to_datetime(timestamp)
    }

    /// The moment that lies `span` after it.
    #[must_use]
    pub fn later(self, span: Micros) -> Self {
        Self(self.0.saturating_add_unsigned(span.0))
    }

    /// The moment that lies `span` before it.
    #[must_use]
    pub fn earlier(self, span: Micros) -> Self {
        Self(self.0.saturating_sub_unsigned(span.0))
    }

    /// How long after `earlier` it is; `None` if it is before.
    pub fn since(self, earlier: Self) -> Option<Micros> {
        (self >= earlier).then(|| Micros(self.0.abs_diff(earlier.0)))
    }
}
