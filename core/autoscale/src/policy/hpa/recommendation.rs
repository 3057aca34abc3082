//! Recent recommendations, and the calmest answer that they allow.
//!
//! Acting on each recommendation as it comes makes a fleet follow every dip of a noisy metric and
//! pay a start-up time for it a minute later. Waiting a fixed time after each action (a cooldown)
//! is no better: it also delays the action that a burst needs. A stabilization window looks back
//! instead: the fleet shrinks to no less than was wanted at any moment of the window, and, with a
//! window for growth, grows to no more.
//!
//! The log is kept as in `horizontal.go` of Kubernetes: the newest recommendation takes the slot of
//! the last one in the list that is too old, and is appended if there is none. An entry is inside a
//! window as long as it is *younger* than the window is long; the original reads its clock again
//! for each comparison, so that an age equal to the window is already outside.

use alloc::vec::Vec;

use crate::Micros;

/// A recommended replica count with its timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Recommendation {
    /// The replica count that the metrics proposed, before stabilization and limits.
    pub replicas: i32,
    /// The time of the recommendation.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub at: Micros,
}

/// A bounded log of recent replica recommendations, used for stabilization windows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(from = "Vec<Recommendation>", into = "Vec<Recommendation>")
)]
pub struct RecommendationLog {
    /// At most [`Self::CAPACITY`].
    entries: Vec<Recommendation>,
}

impl RecommendationLog {
    /// The maximum number of recommendations in the log.
    ///
    /// This is enough for one evaluation per second over an hour. When the log is full, a new entry replaces the
    /// oldest.
    pub const CAPACITY: usize = 4096;

    /// Creates a Kubernetes HPA's log of recently recommended replica counts, for stabilization, from the last
    /// [`Self::CAPACITY`] of `entries`, in their order.
    pub fn new(mut entries: Vec<Recommendation>) -> Self {
        let surplus = entries.len().saturating_sub(Self::CAPACITY);
        entries.drain(..surplus);
        Self { entries }
    }

    /// Returns the recommendations in storage order, which need not be chronological.
    pub fn entries(&self) -> &[Recommendation] {
        &self.entries
    }

    /// Records the replica count `desired`, and returns the highest count recommended within the last `window`,
    /// including `desired`, so that a brief dip causes no scale-down. O(n).
    pub fn stabilize(&mut self, desired: i32, window: Micros, now: Micros) -> i32 {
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
    pub fn stabilize_both_ways(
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
pub struct Windows {
    /// The scale-up window: the fleet grows to at most the lowest recommendation within this time.
    pub up: Micros,
    /// The scale-down window: the fleet shrinks no further than the highest recommendation within this time.
    pub down: Micros,
}
