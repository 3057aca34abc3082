//! The local clock of one simulated machine, which can drift and jump.
//!
//! If all clocks agreed, a simulation would never find a timeout that fires early or a lease that lasts too long. A
//! local clock therefore runs fast or slow by a configurable number of parts per million. It uses only integer
//! arithmetic, so it gives the same results on every platform. Between two jumps it never runs backwards.

use quorate_base::Micros;

/// A mapping from world time, the simulation's true time, to one machine's local time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Clock {
    /// The world time of the last jump or change of drift.
    changed_at: Micros,
    /// The local time at `changed_at`.
    local_at_change: Micros,
    /// How much faster than world time the clock runs, in parts per million. Always above -1,000,000.
    drift_ppm: i32,
}

/// The speed of a clock without drift, in parts per million.
const NOMINAL_SPEED: i64 = 1_000_000;

impl Clock {
    /// Creates a clock that starts at zero and has the given drift.
    pub(crate) const fn new(drift_ppm: i32) -> Self {
        Self {
            changed_at: Micros::ZERO,
            local_at_change: Micros::ZERO,
            drift_ppm,
        }
    }

    /// Returns the local time at the world time `now`, which must not be before the last change.
    pub(crate) fn local(&self, now: Micros) -> Micros {
        let elapsed = now.since(self.changed_at);
        // A clock without drift skips the slow 128-bit arithmetic.
        if self.drift_ppm == 0 {
            return self.local_at_change + elapsed;
        }
        self.local_at_change + self.local_duration(elapsed)
    }

    /// Returns the first world time at which the clock reaches `local`, assuming no further change. If it had already
    /// reached `local` at its last change, returns the time of that change.
    pub(crate) fn world(&self, local: Micros) -> Micros {
        if local == Micros::MAX {
            return Micros::MAX;
        }
        let ahead = local.since(self.local_at_change);
        if self.drift_ppm == 0 {
            return self.changed_at + ahead;
        }
        self.changed_at + self.world_duration(ahead)
    }

    /// Changes the drift from `now` on, without a jump.
    pub(crate) fn drift(&mut self, now: Micros, ppm: i32) {
        self.local_at_change = self.local(now);
        self.changed_at = now;
        self.drift_ppm = ppm;
    }

    /// Moves the clock by `by` microseconds. A backward jump stops at zero.
    pub(crate) fn jump(&mut self, now: Micros, by: i64) {
        let local = self.local(now).0;
        let jumped = if by < 0 {
            local.saturating_sub(by.unsigned_abs())
        } else {
            local.saturating_add(by.unsigned_abs())
        };
        self.local_at_change = Micros(jumped);
        self.changed_at = now;
    }

    /// Returns how much faster than world time the clock runs, in parts per million.
    pub(crate) fn drift_ppm(&self) -> i32 {
        self.drift_ppm
    }

    /// Converts a duration of world time to local time, rounding down.
    #[inline(never)]
    fn local_duration(&self, elapsed: Micros) -> Micros {
        let local = u128::from(elapsed.0) * self.speed() / nominal_speed();
        Micros(u64::try_from(local).unwrap_or(u64::MAX))
    }

    /// Converts a duration of local time to world time, rounding up.
    #[inline(never)]
    fn world_duration(&self, ahead: Micros) -> Micros {
        let elapsed = (u128::from(ahead.0) * nominal_speed()).div_ceil(self.speed());
        Micros(u64::try_from(elapsed).unwrap_or(u64::MAX))
    }

    /// Returns the clock's speed relative to world time, in parts per million.
    fn speed(&self) -> u128 {
        let speed = NOMINAL_SPEED + i64::from(self.drift_ppm);
        u128::try_from(speed).expect("a checked drift leaves the clock running")
    }
}

fn nominal_speed() -> u128 {
    u128::from(NOMINAL_SPEED.unsigned_abs())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// A clock with a history, and a moment after it.
    fn clocks() -> impl Strategy<Value = (Clock, Micros)> {
        let change = (
            0..10_000_000_u64,
            -499_999..500_000_i32,
            -5_000_000..5_000_000_i64,
        );
        let changes = proptest::collection::vec(change, 0..5);
        (-499_999..500_000_i32, changes, 0..1_u64 << 50).prop_map(|(ppm, changes, later)| {
            let mut clock = Clock::new(ppm);
            let mut now = Micros::ZERO;
            for (span, ppm, by) in changes {
                now = now + Micros(span);
                clock.drift(now, ppm);
                clock.jump(now, by);
            }
            (clock, now + Micros(later))
        })
    }

    proptest! {
        #[test]
        fn it_never_runs_backwards((clock, now) in clocks(), later in 0..1_u64 << 40) {
            prop_assert!(clock.local(now) <= clock.local(now + Micros(later)));
        }

        /// A deadline is met at the first moment at which the clock shows it, and at none before.
        #[test]
        fn a_deadline_comes_at_the_first_moment_it_is_shown((clock, now) in clocks(), ahead in 1..1_u64 << 40) {
            let deadline = clock.local(now) + Micros(ahead);
            let at = clock.world(deadline);
            prop_assert!(clock.local(at) >= deadline);
            prop_assert!(at > now && clock.local(Micros(at.0 - 1)) < deadline);
        }

        /// A change of drift does not make the clock jump.
        #[test]
        fn a_change_of_drift_is_seamless((clock, now) in clocks(), ppm in -499_999..500_000_i32) {
            let mut changed = clock;
            changed.drift(now, ppm);
            prop_assert_eq!(changed.local(now), clock.local(now));
        }

        #[test]
        fn a_jump_is_as_long_as_it_says((clock, now) in clocks(), by in 0..1_i64 << 40) {
            let (mut forth, mut back) = (clock, clock);
            forth.jump(now, by);
            back.jump(now, -by);
            let span = Micros(by.unsigned_abs());
            prop_assert_eq!(forth.local(now), clock.local(now) + span);
            prop_assert_eq!(back.local(now), clock.local(now) - span);
        }
    }

    #[test]
    fn a_clock_that_agrees_with_the_world_shows_its_time() {
        let clock = Clock::new(0);
        for at in [0, 1, 12_345_678, u64::MAX] {
            assert_eq!(clock.local(Micros(at)), Micros(at));
            assert_eq!(clock.world(Micros(at)), Micros(at));
        }
        let fast = Clock::new(500);
        assert_eq!(fast.local(Micros::from_secs(1_000)), Micros(1_000_500_000));
        assert_eq!(fast.world(Micros::MAX), Micros::MAX);
    }
}
