//! Undo and redo of the actions that a user applied manually.
//!
//! A run is determined by its scenario and its actions. Undoing an action therefore only restores the previous list of
//! actions, and replays the run from the last checkpoint before the edit.

use quorate_base::Micros;

use super::Lab;
use super::seek::Target;
use crate::scenario::action::{self, Action, TimedAction};

/// The undo and redo stacks.
#[derive(Clone, Debug, Default)]
pub(super) struct Edits {
    undo_stack: Vec<Edit>,
    redo_stack: Vec<Edit>,
}

/// An action that was applied manually.
#[derive(Clone, Debug)]
struct Edit {
    action: Action<action::Target>,
    /// The last instant before the action.
    at: Micros,
    /// The number of events before the action.
    event: u64,
    /// The list of actions to switch to: without this action on the undo stack, and with it on the redo stack.
    other_actions: Vec<TimedAction>,
}

impl Edits {
    /// Pushes an action onto the undo stack, and clears the redo stack. `before` is the list of actions without it.
    pub(super) fn note(
        &mut self,
        action: Action<action::Target>,
        at: Micros,
        event: u64,
        before: Vec<TimedAction>,
    ) {
        self.redo_stack.clear();
        self.undo_stack.push(Edit {
            action,
            at,
            event,
            other_actions: before,
        });
    }
}

impl Lab {
    /// Returns the manually injected fault or operation that [`undo`](Self::undo) would revert in this interactive
    /// simulation, if any.
    pub fn undoable(&self) -> Option<&Action<action::Target>> {
        self.edits.undo_stack.last().map(|edit| &edit.action)
    }

    /// Returns the undone fault or operation that [`redo`](Self::redo) would apply to this interactive simulation
    /// again, if any.
    pub fn redoable(&self) -> Option<&Action<action::Target>> {
        self.edits.redo_stack.last().map(|edit| &edit.action)
    }

    /// Returns the time of the action that [`undo`](Self::undo) would revert.
    pub fn undoable_at(&self) -> Option<Micros> {
        // `Edit::at` is the last instant before the action.
        self.edits.undo_stack.last().map(|edit| edit.at + Micros(1))
    }

    /// Reverts the last fault or operation that was applied manually, and starts rewinding the simulation to the moment
    /// before it. Returns `false` if there is none.
    pub fn undo(&mut self) -> bool {
        let Some(edit) = self.edits.undo_stack.pop() else {
            return false;
        };
        let event = edit.event;
        let undone = self.swap_actions(edit);
        self.edits.redo_stack.push(undone);
        self.begin_seek(Target::Event(event));
        true
    }

    /// Applies the last undone fault or operation again, and starts moving the simulation to the moment after it.
    /// Returns `false` if there is none.
    pub fn redo(&mut self) -> bool {
        let Some(edit) = self.edits.redo_stack.pop() else {
            return false;
        };
        // The action is an event of its own.
        let event = edit.event + 1;
        let done = self.swap_actions(edit);
        self.edits.undo_stack.push(done);
        self.begin_seek(Target::Event(event));
        true
    }

    /// Switches to the edit's list of actions, and discards the history after the edit. Returns the opposite edit.
    fn swap_actions(&mut self, edit: Edit) -> Edit {
        self.forget_after(edit.at, edit.event);
        let other_actions = std::mem::replace(&mut self.scenario.actions, edit.other_actions);
        if self.world.events() <= edit.event {
            self.world.adopt_actions(&self.scenario.actions);
        } else {
            let is_before = |world: &crate::World| world.events() <= edit.event;
            self.world = self.checkpoints.latest(is_before, &self.scenario.actions);
        }
        Edit {
            other_actions,
            ..edit
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use quorate_base::NodeId;

    use super::*;
    use crate::presets;

    fn arrive(lab: &mut Lab) {
        while lab.seeking().is_some() {
            lab.continue_seek(1_000);
        }
    }

    #[test]
    fn an_action_is_undone_and_redone_to_the_same_run() {
        let scenario = presets::find("five-nodes").unwrap().scenario;
        let mut lab = Lab::new(scenario.clone(), None).unwrap();
        lab.advance(Micros::from_secs(4), 100_000);
        let before = (lab.events(), lab.digest());
        lab.act(Action::Crash { node: NodeId(1) }).unwrap();
        let after = (lab.events(), lab.digest());
        lab.advance(Micros::from_secs(9), 100_000);
        let (later, edited) = (lab.digest(), lab.scenario().clone());

        assert_matches!(lab.undoable(), Some(Action::Crash { .. }));
        assert!(lab.undo());
        arrive(&mut lab);
        assert_eq!((lab.events(), lab.digest()), before);
        assert_eq!(lab.scenario(), &scenario);
        assert_eq!(lab.history().faults(), []);
        assert!(!lab.undo());
        lab.advance(Micros::from_secs(6), 100_000);

        assert!(lab.redo());
        arrive(&mut lab);
        assert_eq!((lab.events(), lab.digest()), after);
        lab.advance(Micros::from_secs(9), 100_000);
        assert_eq!((lab.digest(), lab.scenario()), (later, &edited));
        assert!(!lab.redo());
    }

    #[test]
    fn another_action_ends_what_could_be_redone() {
        let scenario = presets::find("five-nodes").unwrap().scenario;
        let mut lab = Lab::new(scenario, None).unwrap();
        lab.advance(Micros::from_secs(2), 100_000);
        lab.act(Action::Pause { node: NodeId(2) }).unwrap();
        lab.undo();
        arrive(&mut lab);
        lab.act(Action::Crash { node: NodeId(3) }).unwrap();
        assert!(lab.redoable().is_none());
        assert_matches!(lab.undoable(), Some(Action::Crash { .. }));
    }
}
