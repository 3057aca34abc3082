//! The actions of a run: those in its scenario, and those that a user added while it ran.

use quorate_base::{Micros, NodeId};

use crate::action_error::ActionError;
use crate::scenario::action::{Action, Target, TimedAction};

/// Actions sorted by time, with a cursor at the next one.
#[derive(Clone, Debug, Default)]
pub(super) struct ActionList {
    pub(super) all: Vec<TimedAction>,
    /// The answers of a user's scaling rule. They are not in `all`, because they are not events.
    pub(super) answers: Vec<TimedAction>,
    /// How many actions in `all` have been taken.
    pub(super) done: usize,
    /// The actions taken so far, with IDs in place of roles. An action is missing if no node had its role.
    pub(super) past: Vec<(Micros, Action)>,
    /// The actions that were impossible at their time, each with the reason.
    pub(super) skipped: Vec<(Micros, String)>,
    /// The node that [`Target::OldLeader`] stands for.
    old_leader: Option<NodeId>,
}

impl ActionList {
    /// Replaces the actions and the answers. The cursor stays.
    pub(super) fn adopt(&mut self, actions: &[TimedAction]) {
        (self.answers, self.all) = actions
            .iter()
            .cloned()
            .partition(|timed| timed.action.is_answer());
    }

    /// Returns the actions and the answers together, sorted by time.
    pub(super) fn with_answers(&self) -> Vec<TimedAction> {
        let mut answers = self.answers.iter().peekable();
        let mut merged = Vec::new();
        for timed in &self.all {
            while let Some(answer) = answers.next_if(|answer| answer.at < timed.at) {
                merged.push(answer.clone());
            }
            merged.push(timed.clone());
        }
        merged.extend(answers.cloned());
        merged
    }

    /// Returns the actions that were taken at or after `since`.
    pub(super) fn done_since(&self, since: Micros) -> &[(Micros, Action)] {
        &self.past[self.past.partition_point(|(at, _)| *at < since)..]
    }

    /// Returns the next action.
    pub(super) fn next(&self) -> Option<&TimedAction> {
        self.all.get(self.done)
    }

    /// Returns the time of the next action.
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

    /// Takes the next action. Returns it with its roles resolved, or an error message if no node has such a role.
    pub(super) fn take(&mut self, leader: Option<NodeId>) -> Result<Action, String> {
        let TimedAction { at, action } = self.all[self.done].clone();
        self.done += 1;
        let resolved = self.resolve(action.clone(), leader);
        // If there is no leader, the fault is skipped and `old_leader` becomes `None`. That skips its repair too, which
        // would otherwise apply to the node of an earlier fault.
        if action.names(Target::Leader) {
            self.old_leader = leader;
        }
        let resolved = resolved.map_err(|error| format!("{action}: {error}"))?;
        self.past.push((at, resolved.clone()));
        Ok(resolved)
    }

    /// Inserts an action after all others that have the same time, and returns its index.
    pub(super) fn insert(&mut self, at: Micros, action: Action<Target>) -> usize {
        let index = self.all.partition_point(|timed| timed.at <= at);
        self.all.insert(index, TimedAction { at, action });
        index
    }
}
