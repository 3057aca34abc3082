//! The actions of a run: those of its scenario, and those that were added by hand.

use quorate_base::{Micros, NodeId};

use crate::action_error::ActionError;
use crate::scenario::action::{Action, Target, TimedAction};

/// Actions in order of time, and how many of them are done.
#[derive(Clone, Debug, Default)]
pub(super) struct ActionList {
    pub(super) all: Vec<TimedAction>,
    pub(super) done: usize,
    /// Those that are done, with IDs in place of roles. An action with a vacant role is missing.
    pub(super) past: Vec<(Micros, Action)>,
    /// The node that [`Target::OldLeader`] stands for.
    old_leader: Option<NodeId>,
}

impl ActionList {
    pub(super) fn new(all: Vec<TimedAction>) -> Self {
        Self {
            all,
            ..Self::default()
        }
    }

    /// Those that were done at a moment or later.
    pub(super) fn done_since(&self, since: Micros) -> &[(Micros, Action)] {
        &self.past[self.past.partition_point(|(at, _)| *at < since)..]
    }

    /// The next one.
    pub(super) fn next(&self) -> Option<&TimedAction> {
        self.all.get(self.done)
    }

    /// When the next one is due.
    pub(super) fn next_at(&self) -> Option<Micros> {
        self.next().map(|timed| timed.at)
    }

    /// Replaces the roles in an action with IDs, given the current `leader`.
    pub(super) fn resolve(
        &self,
        action: Action<Target>,
        leader: Option<NodeId>,
    ) -> Result<Action, ActionError> {
        action.try_map(|target| {
            let id = match target {
                Target::Node(id) => Some(id),
                Target::Leader => leader,
                Target::OldLeader => self.old_leader,
            };
            id.ok_or(ActionError::Vacant(target))
        })
    }

    /// Takes the next one, which is done now. Returns it with its roles resolved, or says why that is impossible.
    pub(super) fn take(&mut self, leader: Option<NodeId>) -> Result<Action, String> {
        let TimedAction { at, action } = self.all[self.done].clone();
        self.done += 1;
        let resolved = self.resolve(action.clone(), leader);
        // Without a leader this forgets the old one. Otherwise the repair of a fault that never happened would hit the
        // victim of an earlier fault.
        if action.names(Target::Leader) {
            self.old_leader = leader;
        }
        let resolved = resolved.map_err(|error| format!("{action}: {error}"))?;
        self.past.push((at, resolved.clone()));
        Ok(resolved)
    }

    /// Adds one, after those of the same moment.
    pub(super) fn insert(&mut self, at: Micros, action: Action<Target>) {
        let place = self.all.partition_point(|timed| timed.at <= at);
        self.all.insert(place, TimedAction { at, action });
    }
}
