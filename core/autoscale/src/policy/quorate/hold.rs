//! The scale-in delay, which the settings call `hold`.
//!
//! A *need* is the number of nodes that the load required at one evaluation. The delay is the length of a window that
//! ends now, and a scale-in never goes below the peak need within that window.
//!
//! A cooldown after every action would block the scale-out that a burst needs, so this strategy never delays a
//! scale-out. A fixed window would be too short for flapping traffic and too long for steady traffic, so the window
//! adapts. A scale-in is *premature* if a scale-out soon reverses it. Each premature scale-in adds to a penalty that
//! lengthens the window. The penalty decays within hours.

use alloc::collections::VecDeque;

use super::QuorateSettings;
use crate::Micros;
use crate::fixed::{per_mille, scaled, signed};

/// Bounds the number of stored needs. The longest window, `hold_limit`, is divided into at most this many time buckets,
/// and each bucket stores one need.
const MAX_NEEDS: u64 = 240;
/// The minimum length of a time bucket. Needs in the same bucket are merged into one entry.
const MIN_BUCKET: Micros = Micros::from_secs(15);
/// The amount that one premature scale-in adds to the penalty.
const PENALTY_STEP: i64 = 1_000;

/// The recent needs, stored for sliding-window maximum queries.
///
/// Every window ends now, so a need cannot be a maximum once a later need is at least as large. Such needs are dropped.
/// The stored needs are therefore strictly descending, and the maximum of a window is the oldest need in that window.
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
    /// Records that `nodes` are needed at `now`, and drops the needs older than `hold_limit`. Amortized O(1).
    pub(super) fn push(&mut self, nodes: u32, now: Micros, hold_limit: Micros) {
        while self.needs.back().is_some_and(|last| last.nodes <= nodes) {
            self.needs.pop_back();
        }
        let bucket_length = Micros(hold_limit.0.div_ceil(MAX_NEEDS)).max(MIN_BUCKET);
        match self.needs.back_mut() {
            // The current bucket already stores a larger need, which stands in for the new need. Move its time to
            // `now`, because otherwise it would leave the window earlier than the new need would.
            Some(last) if now.0 / bucket_length.0 <= last.at.0 / bucket_length.0 => {
                last.at = last.at.max(now);
            }
            _ => self.needs.push_back(Need { at: now, nodes }),
        }
        while self.should_drop_oldest(now, hold_limit) {
            self.needs.pop_front();
        }
    }

    /// Records that `nodes` are needed at `now`, after a period without measurements.
    ///
    /// The load in that period may have been high, so one low sample must not end the scale-in delay. The last known
    /// need therefore counts as present. If there is none, the `current` size takes its place.
    pub(super) fn resume(&mut self, nodes: u32, current: u32, now: Micros, hold_limit: Micros) {
        let assumed = self.needs.back().map_or(current, |last| last.nodes);
        self.push(assumed.max(nodes), now, hold_limit);
        // Keep the measured need apart, as the last known one. Otherwise a host that always calls too rarely would
        // renew the assumed need for ever, and never scale in.
        if self.needs.back().is_some_and(|last| last.nodes > nodes) {
            self.needs.push_back(Need { at: now, nodes });
        }
    }

    /// Returns whether a need was recorded at most `span` before `now`.
    pub(super) fn has_recent(&self, span: Micros, now: Micros) -> bool {
        self.needs
            .back()
            .is_some_and(|last| now.since(last.at) <= span)
    }

    /// Returns the largest need within the window of length `hold` that ends at `now`.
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

/// Returns the current scale-in delay: `settings.hold` plus an extension, but at most `settings.hold_limit`.
///
/// The extension is `hold * (penalty / 1000) * (damping / 1000)`, rounded down to whole seconds.
pub(super) fn scale_in_delay(settings: &QuorateSettings, penalty: i64) -> Micros {
    let base = i64::try_from(settings.hold.as_secs()).unwrap_or(i64::MAX);
    let extension = per_mille(per_mille(base, penalty), i64::from(settings.damping));
    let extension = Micros::from_secs(u64::try_from(extension).unwrap_or(0));
    (settings.hold + extension).min(settings.hold_limit)
}

/// Returns the penalty after one interval of exponential decay.
///
/// It falls by at least 1. Integer division would otherwise round a small decrease to zero, and the rest would extend
/// the delay for ever.
pub(super) fn decayed_penalty(settings: &QuorateSettings, penalty: i64, interval: Micros) -> i64 {
    let dt = signed(interval);
    let tau = signed(settings.damping_time);
    let decrease = scaled(penalty, dt, tau.saturating_add(dt)).max(1);
    penalty.saturating_sub(decrease).max(0)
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
    fn the_penalty_decays_to_zero() {
        let settings = QuorateSettings::default();
        let decay = |penalty, _| decayed_penalty(&settings, penalty, Micros::from_secs(15));
        assert!((0..60).fold(PENALTY_STEP, decay) > PENALTY_STEP / 2);
        assert_eq!((0..1_440).fold(PENALTY_STEP, decay), 0);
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
