//! The host's clock, and what it means in UTC.
//!
//! The kernel's time is any clock that does not go back, mostly one that began with the process.
//! Sales and bills follow the calendar. The two meet in one number: the UTC time when the host's
//! clock was zero.

use crate::Micros;
use crate::words::words;

pub(super) const HOUR: u64 = 3_600_000_000;
pub(super) const DAY: u64 = 24 * HOUR;

/// A moment on the host's clock that can be told in UTC.
#[derive(Clone, Copy, Debug)]
pub(super) struct Calendar {
    now: Micros,
    utc_at_zero: Micros,
}

impl Calendar {
    /// The moment `now` of a clock that was zero at `utc_at_zero`.
    pub(super) const fn new(now: Micros, utc_at_zero: Micros) -> Self {
        Self { now, utc_at_zero }
    }

    /// The moment on the host's clock.
    pub(super) const fn now(self) -> Micros {
        self.now
    }

    /// The moment in UTC.
    pub(super) fn utc_now(self) -> Micros {
        self.utc(self.now)
    }

    /// Another moment of the host's clock in UTC.
    pub(super) fn utc(self, host: Micros) -> Micros {
        host + self.utc_at_zero
    }

    /// A moment in UTC on the host's clock.
    pub(super) fn host(self, utc: Micros) -> Micros {
        utc - self.utc_at_zero
    }
}

/// The billing period to which a cost ceiling applies, in UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum CostPeriod {
    /// A clock hour, from one full hour to the next.
    Hour,
    /// A calendar day, from midnight to midnight UTC.
    Day,
}

impl CostPeriod {
    pub(super) const fn length(self) -> u64 {
        match self {
            Self::Hour => HOUR,
            Self::Day => DAY,
        }
    }

    /// The setting that limits it.
    pub(super) const fn ceiling_name(self) -> &'static str {
        match self {
            Self::Hour => "per_hour",
            Self::Day => "per_day",
        }
    }

    /// The end, in UTC, of the period at hand.
    pub(super) fn end(self, calendar: Calendar) -> Micros {
        let length = self.length();
        let index = calendar.utc_now().0 / length;
        Micros((index + 1).saturating_mul(length))
    }
}

words!(CostPeriod {
    Hour => "this hour",
    Day => "today",
});
