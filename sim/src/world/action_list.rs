//! The actions of a run: those of its scenario, and those that were added by hand.

use quorate::Micros;

use crate::scenario::action::{Action, TimedAction};

/// Actions in order of time, and how many of them are done.
#[derive(Clone, Debug)]
pub(super) struct ActionList {
    pub(super) all: Vec<TimedAction>,
    pub(super) done: usize,
}

impl ActionList {
    /// Those that were done at a moment or later.
    pub(super) fn done_since(&self, at: Micros) -> &[TimedAction] {
        let done = &self.all[..self.done];
        &done[done.partition_point(|timed| timed.at < at)..]
    }

    /// The next one.
    pub(super) fn next(&self) -> Option<&TimedAction> {
        self.all.get(self.done)
    }

    /// When the next one is due.
    pub(super) fn next_at(&self) -> Option<Micros> {
        self.next().map(|timed| timed.at)
    }

    /// Takes the next one, which is done now.
    pub(super) fn take(&mut self) -> Option<Action> {
        let action = self.next()?.action.clone();
        self.done += 1;
        Some(action)
    }

    /// Adds one, after those of the same moment.
    pub(super) fn insert(&mut self, at: Micros, action: Action) {
        let place = self.all.partition_point(|timed| timed.at <= at);
        self.all.insert(place, TimedAction { at, action });
    }
}
