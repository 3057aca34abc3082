//! The scale-in delay (the *hold*): a scale-in must keep enough nodes for the peak need within a recent window.
//!
//! A cooldown after every action would block the scale-out that a burst needs, so this strategy never delays a
//! scale-out. A fixed window would be too short for flapping traffic and too long for steady traffic, so the window
//! adapts. Each premature scale-in, which had to be reversed soon, adds a penalty that lengthens the window. The
//! penalty decays within hours.

use alloc::collections::VecDeque;

use super::QuorateSettings;
use crate::Micros;
use crate::fixed::{per_mille, scaled, signed};

/// The number of time buckets into which `hold_limit` is divided at most. It bounds the number of stored needs.
const MAX_NEEDS: u64 = 240;
/// The minimum length of a time bucket. Needs in the same bucket are merged into one entry.
const MIN_BUCKET: Micros = Micros::from_secs(15);
/// The amount that one premature scale-in adds to the penalty.
const PENALTY_STEP: i64 = 1_000;

/// The recent needs, stored for sliding-window maximum queries.
///
/// A need can be the maximum of a window that ends now only if it is larger than every later need, so all others are
/// dropped. The stored needs are therefore strictly descending, and the maximum of any window is its oldest entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(transparent))]
pub(super) struct Needs {
    /// Ascending by time and strictly descending by node count, with at most [`MAX_NEEDS`] + 1 entries.
    needs: VecDeque<Need>,
}

/// The number of nodes that the load required at a given time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Need {
    /// The time at which the nodes were required.
    pub at: Micros,
    /// The number of nodes required.
    pub nodes: u32,
}

impl Needs {
    /// Records that `nodes` are needed at `now`, and drops the needs that are older than `limit`. Amortized O(1).
    pub(super) fn push(&mut self, nodes: u32, now: Micros, hold_limit: Micros) {
        while self.needs.back().is_some_and(|last| last.nodes <= nodes) {
            self.needs.pop_back();
        }
        let bucket_length = Micros(hold_limit.0.div_ceil(MAX_NEEDS)).max(MIN_BUCKET);
        match self.needs.back_mut() {
            // This bucket already has a larger need. Keep that one, but let it expire as late as the new one.
            Some(last) if now.0 / bucket_length.0 <= last.at.0 / bucket_length.0 => {
                last.at = last.at.max(now)
            }
            _ => self.needs.push_back(Need { at: now, nodes }),
        }
        while self.should_drop_oldest(now, hold_limit) {
            self.needs.pop_front();
        }
    }

    /// Returns the largest need that is more recent than `hold`.
    pub(super) fn largest(&self, hold: Micros, now: Micros) -> Option<Need> {
        self.needs
            .iter()
            .rev()
            .take_while(|need| now.since(need.at) < hold)
            .last()
            .copied()
    }

    fn should_drop_oldest(&self, now: Micros, hold_limit: Micros) -> bool {
        let is_too_many = self.needs.len() as u64 > MAX_NEEDS + 1;
        is_too_many
            || self
                .needs
                .front()
                .is_some_and(|first| now.since(first.at) >= hold_limit)
    }
}

/// Returns the current scale-in delay: the base delay extended by `penalty`, up to `hold_limit`.
///
/// The extension is counted in whole seconds.
pub(super) fn scale_in_delay(settings: &QuorateSettings, penalty: i64) -> Micros {
    let base = i64::try_from(settings.hold.as_secs()).unwrap_or(i64::MAX);
    let extension = per_mille(per_mille(base, penalty), i64::from(settings.damping));
    let extension = Micros::from_secs(u64::try_from(extension).unwrap_or(0));
    (settings.hold + extension).min(settings.hold_limit)
}

/// Returns the penalty after one interval of exponential decay.
///
/// Integer division rounds the decay of a penalty below `1 + tau / dt` to zero. That remainder never decays, and
/// permanently adds a few seconds to the delay.
pub(super) fn decayed_penalty(settings: &QuorateSettings, penalty: i64, interval: Micros) -> i64 {
    let dt = signed(interval);
    let tau = signed(settings.damping_time);
    penalty - scaled(penalty, dt, tau.saturating_add(dt))
}

/// Returns the penalty after one more premature scale-in.
pub(super) const fn raised_penalty(penalty: i64) -> i64 {
    penalty.saturating_add(PENALTY_STEP)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Micros = Micros::from_secs(3_600);

    #[test]
    fn the_largest_need_of_a_window_is_found_for_every_window() {
        let mut random = crate::Random::new(5);
        let mut needs = Needs::default();
        let mut all: alloc::vec::Vec<Need> = alloc::vec::Vec::new();
        for tick in 0..2_000 {
            let at = Micros::from_secs(tick * 15);
            let nodes = u32::try_from(random.below(40)).unwrap();
            needs.push(nodes, at, HOUR);
            all.push(Need { at, nodes });
            let hold = Micros::from_secs(1 + random.below(3_600));
            let expected = all
                .iter()
                .filter(|need| at.since(need.at) < hold)
                .map(|need| need.nodes)
                .max();
            assert_eq!(
                needs.largest(hold, at).map(|need| need.nodes),
                expected,
                "{tick}"
            );
            assert!(needs.needs.len() as u64 <= MAX_NEEDS + 1);
        }
    }

    #[test]
    fn the_number_of_needs_is_bounded_for_any_interval_and_limit() {
        for (step, hold_limit) in [(1, HOUR), (1_000_000, Micros::from_secs(366 * 86_400))] {
            let mut needs = Needs::default();
            for tick in 0..200_000_u32 {
                needs.push(
                    u32::MAX - tick,
                    Micros::from_millis(u64::from(tick) * step),
                    hold_limit,
                );
                assert!(needs.needs.len() as u64 <= MAX_NEEDS + 2);
            }
        }
    }
}
