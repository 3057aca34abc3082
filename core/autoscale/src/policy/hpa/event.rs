//! Logs of recent scale events, used to enforce rate limits such as "4 pods per minute".
//!
//! If a limit applied to each evaluation separately, more frequent evaluations would scale faster. Each change is
//! therefore logged when it is executed. A rate limit has a period, such as one minute, and counts all the changes
//! within that period. An event whose age equals the period no longer counts.
//!
//! As in Kubernetes' `horizontal.go`, old events are overwritten instead of removed. An event that is too old for every
//! rate limit is marked as outdated, and a new event takes the last outdated slot of the log.

use alloc::vec::Vec;

use crate::{Micros, clock};

/// A completed change of the replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct ScaleEvent {
    /// The number of replicas added or removed. Never negative in events that this module records.
    pub(crate) change: i32,
    /// The time of the change.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub(crate) at: Micros,
    /// Whether the event is too old for every rate limit, so that a new event may overwrite it.
    pub(crate) outdated: bool,
}

/// A bounded log of recent scale events in one direction, used to enforce rate limits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(from = "Vec<ScaleEvent>", into = "Vec<ScaleEvent>")
)]
pub(crate) struct EventLog {
    /// Holds at most [`Self::CAPACITY`] events.
    entries: Vec<ScaleEvent>,
}

impl EventLog {
    /// The maximum number of events in the log. When the log is full, a new event replaces the oldest.
    pub(crate) const CAPACITY: usize = 4096;

    /// Creates a log from the last [`Self::CAPACITY`] of `entries`, keeping their order.
    pub(crate) fn new(mut entries: Vec<ScaleEvent>) -> Self {
        let surplus = entries.len().saturating_sub(Self::CAPACITY);
        entries.drain(..surplus);
        Self { entries }
    }

    /// Returns the events in storage order, which need not be chronological.
    #[cfg(test)]
    pub(crate) fn entries(&self) -> &[ScaleEvent] {
        &self.entries
    }

    /// Returns the total number of replicas added or removed by the events younger than `period`. The sum saturates.
    /// O(n).
    pub(crate) fn change_within(&self, period: Micros, now: Micros) -> i32 {
        self.entries
            .iter()
            .filter(|event| now.since(event.at) < period)
            .fold(0, |sum, event| sum.saturating_add(event.change))
    }

    /// Records that `change` replicas were added or removed at `now`.
    ///
    /// `longest_period` is the longest period of this direction's rate limits. The new event may overwrite an event
    /// that is at least that old. O(n).
    pub(super) fn record(&mut self, longest_period: Micros, change: i32, now: Micros) {
        self.mark_outdated(longest_period, now);
        let event = ScaleEvent {
            change,
            at: now,
            outdated: false,
        };
        let reusable = self.entries.iter().rposition(|event| event.outdated);
        match reusable.or_else(|| self.oldest_if_full()) {
            Some(slot) => self.entries[slot] = event,
            None => self.entries.push(event),
        }
    }

    fn mark_outdated(&mut self, longest_period: Micros, now: Micros) {
        for event in &mut self.entries {
            if now.since(event.at) >= longest_period {
                event.outdated = true;
            }
        }
    }

    /// Returns the slot of the oldest event if the log is full.
    fn oldest_if_full(&self) -> Option<usize> {
        if self.entries.len() < Self::CAPACITY {
            return None;
        }
        (0..self.entries.len()).min_by_key(|&slot| self.entries[slot].at)
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        clock::set_back(self.entries.iter_mut().map(|event| &mut event.at), step);
    }
}

impl From<Vec<ScaleEvent>> for EventLog {
    fn from(entries: Vec<ScaleEvent>) -> Self {
        Self::new(entries)
    }
}

impl From<EventLog> for Vec<ScaleEvent> {
    fn from(log: EventLog) -> Self {
        log.entries
    }
}

/// The logs of recent scale-up and scale-down events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Events {
    /// The log of scale-up events.
    pub(crate) up: EventLog,
    /// The log of scale-down events.
    pub(crate) down: EventLog,
}

impl Events {
    /// Returns the replica count at the time `now - period`, by undoing the later events on the `current` count.
    pub(crate) fn at_start_of(&self, period: Micros, current: i32, now: Micros) -> i32 {
        let added = i64::from(self.up.change_within(period, now));
        let removed = i64::from(self.down.change_within(period, now));
        let start = i64::from(current) - added + removed;
        i32::try_from(start).unwrap_or(if start > 0 { i32::MAX } else { i32::MIN })
    }
}
