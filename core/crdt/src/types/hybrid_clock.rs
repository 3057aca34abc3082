//! A monotonic clock for last-writer-wins registers.
//!
//! Wall-clock timestamps can make a write lose against the write that it replaces: the clock can be set back, can
//! return the same microsecond twice, or can lag behind a peer's clock. A hybrid logical clock (Kulkarni et al.,
//! *Logical physical clocks*, 2014) follows the wall clock as long as the wall clock advances, and otherwise increments
//! a logical counter.

use core::fmt;

use crate::Micros;

/// A hybrid logical timestamp: a wall-clock time and a counter that orders writes with the same time.
///
/// Timestamps are ordered by time, then by counter. Two replicas can issue equal timestamps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Stamp {
    /// The physical part: the latest wall-clock time that the writer had read or received.
    pub time: Micros,
    /// The logical part: the number of earlier timestamps with the same time, as far as the writer knew.
    pub logical: u32,
}

/// A hybrid logical clock, which issues timestamps later than all that it has issued or observed.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::Micros;
/// use quorate::crdt::HybridClock;
///
/// let mut clock = HybridClock::new();
/// let first = clock.tick(Micros(500))?;
/// let after_the_clock_was_set_back = clock.tick(Micros(3))?;
/// assert!(after_the_clock_was_set_back > first);
/// # Ok::<(), quorate::crdt::ClockExhausted>(())
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HybridClock {
    /// The highest timestamp issued or observed.
    last: Stamp,
}

/// The error for a clock that has reached the maximum timestamp and cannot issue a later one.
///
/// This happens only after a message from a peer whose clock is wrong by half a million years. To prevent it, check
/// messages for clock skew with [`newest_stamp`](super::newest_stamp).
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("cannot write: the clock has reached its maximum timestamp")]
pub struct ClockExhausted;

impl Stamp {
    /// The maximum timestamp.
    pub const MAX: Self = Self {
        time: Micros::MAX,
        logical: u32::MAX,
    };

    /// The length of an encoded timestamp in bytes.
    pub(super) const LEN: usize = 12;

    /// Encodes the timestamp big-endian, so that byte order equals timestamp order.
    pub(super) fn to_bytes(self) -> [u8; Self::LEN] {
        let mut bytes = [0; Self::LEN];
        bytes[..8].copy_from_slice(&self.time.0.to_be_bytes());
        bytes[8..].copy_from_slice(&self.logical.to_be_bytes());
        bytes
    }

    /// Splits the payload of a register's event into its timestamp and its value. Returns `None` if the bytes are too
    /// short.
    pub fn split(bytes: &[u8]) -> Option<(Self, &[u8])> {
        let (time, rest) = bytes.split_first_chunk()?;
        let (logical, rest) = rest.split_first_chunk()?;
        let stamp = Self {
            time: Micros(u64::from_be_bytes(*time)),
            logical: u32::from_be_bytes(*logical),
        };
        Some((stamp, rest))
    }
}

impl HybridClock {
    /// Creates a clock at time zero.
    pub const fn new() -> Self {
        Self {
            last: Stamp {
                time: Micros::ZERO,
                logical: 0,
            },
        }
    }

    /// Returns the latest timestamp that the clock has issued or observed.
    pub fn last(&self) -> Stamp {
        self.last
    }

    /// Records another replica's timestamp, so that the timestamps issued afterwards are later.
    pub fn observe(&mut self, stamp: Stamp) {
        self.last = self.last.max(stamp);
    }

    /// Issues a timestamp that is later than all issued or observed so far, and not earlier than `now`.
    ///
    /// # Errors
    ///
    /// Fails if the clock has reached [`Stamp::MAX`].
    pub fn tick(&mut self, now: Micros) -> Result<Stamp, ClockExhausted> {
        let stamp = if now > self.last.time {
            Stamp {
                time: now,
                logical: 0,
            }
        } else {
            self.last.next().ok_or(ClockExhausted)?
        };
        self.last = stamp;
        Ok(stamp)
    }
}

impl Stamp {
    /// Returns the next timestamp, or `None` after the maximum. An overflow of the logical counter carries into the
    /// time.
    fn next(self) -> Option<Self> {
        if let Some(logical) = self.logical.checked_add(1) {
            return Some(Self { logical, ..self });
        }
        let time = Micros(self.time.0.checked_add(1)?);
        Some(Self { time, logical: 0 })
    }
}

impl fmt::Display for Stamp {
    /// Writes the time in seconds, followed by the logical counter unless it is zero: `12.384+1`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.time)?;
        if self.logical > 0 {
            write!(f, "+{}", self.logical)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clock_follows_an_advancing_wall_clock() {
        let mut clock = HybridClock::new();
        for now in [3, 4, 900] {
            let stamp = clock.tick(Micros(now)).unwrap();
            assert_eq!((stamp.time, stamp.logical), (Micros(now), 0));
        }
        let stamp = clock.tick(Micros(900)).unwrap();
        assert_eq!((stamp.time, stamp.logical), (Micros(900), 1));
    }

    #[test]
    fn the_logical_counter_carries_into_the_time_and_fails_at_the_maximum() {
        let mut clock = HybridClock::new();
        let full = Stamp {
            time: Micros(7),
            logical: u32::MAX,
        };
        clock.observe(full);
        let next = clock.tick(Micros(1)).unwrap();
        assert_eq!((next.time, next.logical), (Micros(8), 0));
        clock.observe(Stamp::MAX);
        assert_eq!(clock.tick(Micros(9)), Err(ClockExhausted));
        assert_eq!(clock.last(), Stamp::MAX);
    }

    #[test]
    fn encoding_preserves_order_and_short_input_is_rejected() {
        let stamp = |time, logical| Stamp {
            time: Micros(time),
            logical,
        };
        let stamps = [stamp(0, 1), stamp(0, 256), stamp(1, 0), stamp(256, 0)];
        assert!(stamps.is_sorted_by_key(|stamp| stamp.to_bytes()));
        for stamp in stamps {
            let bytes = [&stamp.to_bytes()[..], b"value"].concat();
            assert_eq!(Stamp::split(&bytes), Some((stamp, &b"value"[..])));
            assert_eq!(Stamp::split(&bytes[..Stamp::LEN - 1]), None);
        }
    }
}
