//! Changes the current run: the visitor's actions, the branches that they start, and the sliders of Scaling.

use quorate_base::Micros;
use quorate_sim::{Action, HistoryCursor, Lab};

use super::Engine;
use crate::lab::comparisons::branches::Other;
use crate::lab::comparisons::tuning::{CaughtUp, Tuner};
use crate::lab::course::{self, Pacing};
use crate::lab::driver::Mode;
use crate::lab::gestures;
use crate::lab::notice::Notice;
use crate::lab::protocol::Direction;
use crate::lab::protocol::scaling::Tuning;
use crate::lab::protocol::stage::Gesture;
use crate::lab::protocol::stories::Phase;
use crate::lab::scenarios::policies;

impl Engine {
    /// Applies the gesture, and lets a paused run show its effect.
    pub(super) fn gesture(&mut self, gesture: Gesture) {
        let action = match gestures::action_of(gesture, &self.driver, self.run.fleet) {
            Ok(action) => action,
            Err(notice) => return self.notify(notice),
        };
        if self.act(&action) {
            let is_guided = self.course().phase() == Phase::Playing;
            gestures::show_effect(&mut self.driver, self.subject, is_guided);
        }
    }

    /// Applies a visitor's action now, and returns whether it was accepted. If the action is the story's next step, the
    /// story advances to it. A story that was guiding the run then pauses.
    pub(in crate::lab) fn act(&mut self, action: &Action) -> bool {
        let was_guided = !matches!(self.course().phase(), Phase::Turn | Phase::Aside);
        course::skip_to_step_of(&mut self.driver, self.subject, action);
        let is_done = self.apply(action);
        if is_done && was_guided {
            self.pacing = Pacing::Stepwise;
            self.driver.set_mode(Mode::Paused);
        }
        is_done
    }

    /// Applies an action, and starts a new branch if the run is in its past. A refused action is reported, has no
    /// effect, and returns false.
    pub(super) fn apply(&mut self, action: &Action) -> bool {
        if !self.admits_action(action) {
            return false;
        }
        let lab = self.driver.lab();
        let replaced = (lab.now() < self.driver.visited_until()).then(|| lab.fork());
        if let Err(error) = self.driver.act(action.clone()) {
            self.notify(Notice::error(
                format!("Action refused: {action}."),
                error.to_string(),
            ));
            return false;
        }
        self.unsent.of_run = true;
        self.tuner = Tuner::default();
        // This is no longer the run that was measured.
        self.driver.breakpoints.measured_until = None;
        if let Some(future) = replaced {
            let from = future.now();
            self.keep_future(future, from);
        }
        true
    }

    /// Undoes or redoes the visitor's last action, or shows a notice if there is none.
    pub(super) fn undo_or_redo(&mut self, direction: Direction) {
        if direction == Direction::Back
            && let Some(tuning) = self.tuner.undone(&self.driver)
        {
            return self.tune(tuning, false);
        }
        if self.driver.undo_or_redo(direction) {
            // A story that kept running would take the step again.
            if self.course().phase() == Phase::Waiting {
                self.driver.set_mode(Mode::Paused);
            }
            self.unsent.of_run = true;
            return;
        }
        let (title, detail) = match direction {
            Direction::Back => (
                "There is nothing to undo.",
                "You can undo only your own actions.",
            ),
            Direction::Forward => ("There is nothing to redo.", "Undo an action first."),
        };
        self.unsent.notice = Some(Notice::error(title, detail));
    }

    /// Keeps `lab` as the other branch, because an action at the time `from` has replaced it.
    pub(super) fn keep_future(&mut self, lab: Lab, from: Micros) {
        let oldest = self.other.replace(Other::new(lab, from));
        self.unsent.starts_entry = oldest.is_some();
        let detail = match oldest {
            None => "Click “Other branch” to return to the earlier one.",
            Some(_) => {
                "“Other branch” is now the one that you just left. The browser's Back button has the older one."
            }
        };
        self.notify(Notice::info("You started a new branch.", detail));
    }

    /// Warns that a run with other settings is about to replace both branches, if there are two.
    pub(super) fn warn_of_closing_other(&mut self) {
        if self.other.is_some() {
            let detail =
                "It had the earlier settings. The browser's Back button returns to both branches.";
            self.notify(Notice::info("The other branch was closed.", detail));
        }
    }

    /// Shows the other branch at the same moment.
    pub(super) fn swap_futures(&mut self) {
        let Some(other) = self.other.take() else {
            return;
        };
        self.other = Some(other.swap(&mut self.driver));
        // The run from before a change of the settings had the actions of the branch that was shown then.
        self.tuner = Tuner::default();
        // The branches have different histories, so the page needs the whole history again.
        self.history_cursor = HistoryCursor::default();
        self.unsent.of_run = true;
    }

    /// Shows a notice that says how the two branches differ.
    pub(super) fn compare_futures(&mut self) {
        if let Some(other) = &self.other {
            self.notify(other.compare(self.driver.lab()));
        }
    }

    /// Starts to replay the run with these settings.
    pub(super) fn tune(&mut self, tuning: Tuning, is_dragging: bool) {
        let tuned = policies::tuned(self.driver.lab().scenario(), tuning);
        if tuned.is_some_and(|tuned| !self.admits(&tuned)) {
            return;
        }
        if let Err(notice) = self.tuner.tune(&mut self.driver, tuning, is_dragging) {
            self.notify(notice);
        }
    }

    /// Continues the replay while `in_time` returns true, and shows the new run once it has caught up.
    pub(super) fn continue_tuning(&mut self, in_time: &dyn Fn() -> bool) {
        match self.tuner.advance(&self.driver, in_time) {
            None => {}
            Some(CaughtUp::Baseline) => {
                self.unsent.of_run = true;
                self.driver.request_frame();
            }
            Some(CaughtUp::Replay {
                driver,
                stop,
                is_first_change,
            }) => {
                // A new run resets the tuner, but this one is still compared with the run before it.
                let tuner = std::mem::take(&mut self.tuner);
                let number = self.run.number;
                self.warn_of_closing_other();
                self.replace_driver(*driver, self.driver.mutant);
                self.describe();
                if !is_first_change {
                    // Each new number is an entry in the browser's history, and one drag passes many values.
                    self.run.number = number;
                }
                self.tuner = tuner;
                self.report(stop);
            }
        }
    }
}
