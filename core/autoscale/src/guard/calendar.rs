//! Conversion between the host's clock and UTC.
//!
//! The host (the application that runs the autoscaler) can use any monotonic clock, typically one that starts with the
//! process. Billing periods and freeze windows (scheduled pauses in scaling) follow UTC. The offset `utc_at_zero`
//! converts between the two clocks: it is the Unix time at which the host's clock read zero.

use crate::Micros;
use crate::text::impl_display;

/// One hour, in microseconds.
pub(super) const HOUR: u64 = 3_600_000_000;
/// One day, in microseconds.
pub(super) const DAY: u64 = 24 * HOUR;

/// The current time on the host's clock, with the offset that converts it to UTC.
#[derive(Clone, Copy, Debug)]
pub(super) struct Calendar {
    now: Micros,
    utc_at_zero: Micros,
}

impl Calendar {
    /// Creates a calendar at time `now` for a clock that was zero at the UTC time `utc_at_zero`.
    pub(super) const fn new(now: Micros, utc_at_zero: Micros) -> Self {
        Self { now, utc_at_zero }
    }

    /// Returns the current time on the host's clock.
    pub(super) const fn now(self) -> Micros {
        self.now
    }

    /// Returns the current time in UTC.
    pub(super) fn utc_now(self) -> Micros {
        self.utc(self.now)
    }

    /// Converts a time on the host's clock to UTC.
    pub(super) fn utc(self, host: Micros) -> Micros {
        host + self.utc_at_zero
    }

    /// Converts a UTC time to the host's clock.
    pub(super) fn host(self, utc: Micros) -> Micros {
        utc - self.utc_at_zero
    }
}

/// The billing period to which a cost ceiling (spending limit) applies, in UTC.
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

    /// Returns the name of the setting that holds this period's ceiling.
    pub(super) const fn ceiling_name(self) -> &'static str {
        match self {
            Self::Hour => "per_hour",
            Self::Day => "per_day",
        }
    }

    /// Returns the UTC time at which the current period ends.
    pub(super) fn end(self, calendar: Calendar) -> Micros {
        let length = self.length();
        let index = calendar.utc_now().0 / length;
        Micros((index + 1).saturating_mul(length))
    }
}

impl_display!(CostPeriod {
    Hour => "this hour",
    Day => "today",
});
