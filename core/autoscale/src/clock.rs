//! Steps of the clock.
//!
//! The state holds times, such as the start of a cooldown. After the clock is set back, or after one time that was far
//! ahead, those lie in the future, and every wait would last until the clock had caught up. So an evaluation first
//! moves all stored times back by the step, as if no time had passed since the latest of them.
//!
//! Each part of the state that holds a time has a method `set_back` for that.

use crate::Micros;

/// The difference up to which two clocks count as agreeing.
pub(crate) const TOLERANCE: Micros = Micros::from_secs(60);

/// Returns how far the clock went back from `latest`, the latest time that was seen.
///
/// A difference within the tolerance is no step, and only prolongs a wait by that much. Otherwise hosts that take turns
/// would shorten every wait by the difference of their clocks, each time.
pub(crate) fn step_back(latest: Micros, now: Micros) -> Option<Micros> {
    Some(latest.since(now)).filter(|step| *step > TOLERANCE)
}

/// Converts `at` to microseconds if it is a Unix time in milliseconds or seconds, within a year of the Unix time `now`.
pub(crate) fn from_larger_unit(at: Micros, now: Micros) -> Option<Micros> {
    const YEAR: u64 = 365 * 86_400 * 1_000_000;
    if now.since(at).0 <= 30 * YEAR {
        return None;
    }
    [1_000, 1_000_000]
        .into_iter()
        .map(|factor| Micros(at.0.saturating_mul(factor)))
        .find(|at| at.0.abs_diff(now.0) < YEAR)
}

/// Moves `times` back by `step`, at most to zero.
pub(crate) fn set_back<'a>(times: impl IntoIterator<Item = &'a mut Micros>, step: Micros) {
    for time in times {
        *time = *time - step;
    }
}
