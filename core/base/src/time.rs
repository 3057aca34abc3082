//! Time as an argument.

use core::fmt;
use core::ops::{Add, Sub};

/// A point in time or a duration, in microseconds.
///
/// The crate never reads a clock. Functions that need the time take it as the argument `now`. Use a monotonic clock
/// for Raft. For documents and last-writer-wins registers, use the time since the Unix epoch, because replicas
/// compare their timestamps.
///
/// Arithmetic saturates, so a clock that jumps backwards gives a duration of zero instead of a panic.
///
/// ```
/// # mod quorate { pub use quorate_base::*; }
/// use quorate::Micros;
///
/// let start = Micros::from_secs(2);
/// let now = start + Micros::from_millis(500);
/// assert_eq!(now.since(start).as_millis(), 500);
/// assert_eq!(start.since(now), Micros::ZERO);
/// assert_eq!(now.to_string(), "2.500");
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline, extend("format" = "micros")))]
pub struct Micros(pub u64);

impl Micros {
    /// Time zero, or an empty duration.
    pub const ZERO: Self = Self(0);
    /// The largest representable time or duration. As a deadline, it means never.
    pub const MAX: Self = Self(u64::MAX);

    /// Creates a time or duration from milliseconds.
    pub const fn from_millis(millis: u64) -> Self {
        Self(millis.saturating_mul(1_000))
    }

    /// Creates a time or duration from seconds.
    pub const fn from_secs(secs: u64) -> Self {
        Self(secs.saturating_mul(1_000_000))
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is in the future.
    #[must_use]
    pub const fn since(self, earlier: Self) -> Self {
        Self(self.0.saturating_sub(earlier.0))
    }

    /// Multiplies this duration by `count`, saturating on overflow.
    #[must_use]
    #[doc(hidden)]
    pub const fn times(self, count: u64) -> Self {
        if self.0.leading_zeros() + count.leading_zeros() >= u64::BITS {
            // The product fits for certain; checking it is a call of its own in WebAssembly.
            return Self(self.0 * count);
        }
        Self(self.0.saturating_mul(count))
    }

    /// Returns the number of whole milliseconds, rounded down.
    pub const fn as_millis(self) -> u64 {
        self.0 / 1_000
    }

    /// Returns the number of whole seconds, rounded down.
    pub const fn as_secs(self) -> u64 {
        self.0 / 1_000_000
    }
}

impl Add for Micros {
    type Output = Self;
    fn add(self, span: Self) -> Self {
        Self(self.0.saturating_add(span.0))
    }
}

impl Sub for Micros {
    type Output = Self;
    fn sub(self, span: Self) -> Self {
        self.since(span)
    }
}

impl fmt::Display for Micros {
    /// Seconds with three decimals: `12.384`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:03}", self.0 / 1_000_000, self.0 / 1_000 % 1_000)
    }
}
