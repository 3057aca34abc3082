//! Stabilization: smooths the replica count with a log of recent recommendations.
//!
//! A fleet that acts on every recommendation shrinks at each dip of a noisy metric, and soon has to wait for new pods
//! to start. A cooldown after each action is no better, because it also delays the response to a burst. A stabilization
//! window uses past recommendations instead. The fleet shrinks no further than the highest recommendation in the
//! scale-down window, and grows no further than the lowest one in the scale-up window.
//!
//! The log works as in Kubernetes' `horizontal.go`. A new recommendation replaces the last expired entry, or is
//! appended if no entry has expired.
//!
//! An entry whose age equals the length of a window is outside that window. Kubernetes gets the same result, because it
//! reads its clock again for each comparison, and by then the entry is slightly older.

use alloc::vec::Vec;

use crate::{Micros, clock};

/// A recommended replica count with its timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Recommendation {
    /// The replica count that the metrics proposed, before stabilization and limits.
    pub(crate) replicas: i32,
    /// The time of the recommendation.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub(crate) at: Micros,
}

/// A bounded log of recent replica recommendations, used for stabilization windows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(from = "Vec<Recommendation>", into = "Vec<Recommendation>")
)]
pub(crate) struct RecommendationLog {
    /// Holds at most [`Self::CAPACITY`] recommendations.
    entries: Vec<Recommendation>,
}

impl RecommendationLog {
    /// The maximum number of recommendations in the log.
    ///
    /// This is enough for one evaluation per second over an hour. When the log is full, a new entry replaces the
    /// oldest.
    pub(crate) const CAPACITY: usize = 4096;

    /// Creates a log from the last [`Self::CAPACITY`] of `entries`, keeping their order.
    pub(crate) fn new(mut entries: Vec<Recommendation>) -> Self {
        let surplus = entries.len().saturating_sub(Self::CAPACITY);
        entries.drain(..surplus);
        Self { entries }
    }

    /// Returns the recommendations in storage order, which need not be chronological.
    #[cfg(test)]
    pub(crate) fn entries(&self) -> &[Recommendation] {
        &self.entries
    }

    /// Records `desired`, and returns the highest replica count recommended within the last `window`, including
    /// `desired`. O(n).
    ///
    /// A brief dip in the recommendations therefore causes no scale-down.
    pub(crate) fn stabilize(&mut self, desired: i32, window: Micros, now: Micros) -> i32 {
        let mut highest = desired;
        let mut reusable = None;
        for (slot, entry) in self.entries.iter().enumerate() {
            if now.since(entry.at) >= window {
                reusable = Some(slot);
            } else {
                highest = highest.max(entry.replicas);
            }
        }
        self.record(desired, reusable, now);
        highest
    }

    /// Records `desired` and returns the replica count after scale-up and scale-down stabilization.
    ///
    /// The result is `current`, clamped between the lowest recommendation in the `up` window and the highest in the
    /// `down` window. Both windows include `desired`. O(n).
    pub(crate) fn stabilize_both_ways(
        &mut self,
        current: i32,
        desired: i32,
        windows: Windows,
        now: Micros,
    ) -> i32 {
        let mut lowest = desired;
        let mut highest = desired;
        let mut reusable = None;
        for (slot, entry) in self.entries.iter().enumerate() {
            let age = now.since(entry.at);
            if age < windows.up {
                lowest = lowest.min(entry.replicas);
            }
            if age < windows.down {
                highest = highest.max(entry.replicas);
            }
            if age >= windows.up && age >= windows.down {
                reusable = Some(slot);
            }
        }
        self.record(desired, reusable, now);
        current.max(lowest).min(highest)
    }

    /// Stores a recommendation in the `reusable` slot, which holds an expired entry.
    ///
    /// If there is no such slot, the recommendation is appended. If the log is also full, the recommendation replaces
    /// the oldest entry.
    fn record(&mut self, replicas: i32, reusable: Option<usize>, now: Micros) {
        let entry = Recommendation { replicas, at: now };
        match reusable.or_else(|| self.oldest_if_full()) {
            Some(slot) => self.entries[slot] = entry,
            None => self.entries.push(entry),
        }
    }

    fn oldest_if_full(&self) -> Option<usize> {
        if self.entries.len() < Self::CAPACITY {
            return None;
        }
        (0..self.entries.len()).min_by_key(|&slot| self.entries[slot].at)
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        clock::set_back(self.entries.iter_mut().map(|entry| &mut entry.at), step);
    }
}

impl From<Vec<Recommendation>> for RecommendationLog {
    fn from(entries: Vec<Recommendation>) -> Self {
        Self::new(entries)
    }
}

impl From<RecommendationLog> for Vec<Recommendation> {
    fn from(log: RecommendationLog) -> Self {
        log.entries
    }
}

/// The lengths of the scale-up and scale-down stabilization windows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Windows {
    /// The scale-up window: the fleet grows to at most the lowest recommendation within this time.
    pub(crate) up: Micros,
    /// The scale-down window: the fleet shrinks no further than the highest recommendation within this time.
    pub(crate) down: Micros,
}
