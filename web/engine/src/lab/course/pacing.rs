//! Advances a running story from one pause to the next, either on the reader's click or automatically.

use quorate_base::Micros;
use quorate_sim::Action;

use super::chapter::Place;
use crate::protocol::stories::Phase;
use crate::run::Engine;
use crate::run::driver::Mode;
use crate::speed::Speed;

/// The reading time for each character of a pause's text when the story plays by itself, in milliseconds.
const READING_MS: f64 = 30.0;
/// The extra time at the pause that asks for a prediction, in milliseconds.
const THINKING_MS: f64 = 4_000.0;
/// A reader may take the next step this much early.
const HEAD_START: Micros = Micros::from_secs(2);
/// A step that would take longer than this on the wall clock runs faster.
const LONGEST_STEP: Micros = Micros::from_secs(8);

/// What a running story does at its next pause.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(in crate::run) enum Pacing {
    /// It waits for the reader.
    #[default]
    Stepwise,
    /// It continues by itself, but not before this time of the wall clock.
    Continuous { not_before_ms: f64 },
}

impl Engine {
    /// Starts the next step of a running story, and sets a breakpoint at the pause that ends it.
    ///
    /// Returns whether simulated time may advance now.
    pub(in crate::run) fn advance_story(&mut self, wall_ms: f64) -> bool {
        let Some(Place {
            chapter,
            done: finished_steps,
            phase,
        }) = self.place()
        else {
            return true;
        };
        let is_running =
            self.driver.mode() == Mode::Running && self.driver.lab().seeking().is_none();
        let is_following_steps = is_running && matches!(phase, Phase::Waiting | Phase::Playing);
        self.driver.breakpoints.time = is_following_steps.then(|| chapter.time(finished_steps + 1));
        if is_running && self.driver.lab().now() < chapter.time(0) {
            // The reader has rewound to before the opening.
            self.driver.breakpoints.time = Some(chapter.time(0));
        }
        let is_step_due = is_running && phase == Phase::Waiting;
        if !is_step_due {
            return true;
        }
        let is_reading =
            matches!(self.pacing, Pacing::Continuous { not_before_ms } if wall_ms < not_before_ms);
        if is_reading {
            return false;
        }
        // A long step is sped up, unless the reader has slowed the run down.
        if self.driver.speed() >= Speed::at(chapter.speed_stop) {
            let length = chapter.time(finished_steps + 1) - chapter.time(finished_steps);
            let needed = Speed::to_show(length, LONGEST_STEP);
            self.driver.set_speed(self.driver.speed().max(needed));
        }
        match chapter.steps[finished_steps].task.action() {
            Some(action) => self.apply(&action),
            // The step only lets time pass.
            None => true,
        }
    }

    /// Lets a story that was started with Play continue, once there has been time to read its pause.
    pub(in crate::run) fn pass_pause(&mut self, wall_ms: f64) {
        if let Some(Place {
            chapter,
            done: finished_steps,
            ..
        }) = self.place_during(&[Phase::Waiting, Phase::Playing])
            && self.driver.lab().now() == chapter.time(finished_steps)
            && let Pacing::Continuous { not_before_ms } = &mut self.pacing
        {
            let pause = chapter.pause(finished_steps);
            let thinking_ms = if finished_steps == chapter.asked_after {
                THINKING_MS
            } else {
                0.0
            };
            let characters =
                u32::try_from(pause.headline.len() + pause.text.len()).unwrap_or(u32::MAX);
            *not_before_ms = wall_ms + thinking_ms + READING_MS * f64::from(characters);
            self.driver.set_mode(Mode::Running);
        }
    }

    /// Skips the rest of the current step if it is nearly over and `action` is the action of the next step.
    pub(in crate::run) fn skip_to_step_of(&mut self, action: &Action) {
        if let Some(Place {
            chapter,
            done: finished_steps,
            ..
        }) = self.place_during(&[Phase::Playing])
            && let Some(next_step) = chapter.steps.get(finished_steps + 1)
            && next_step.task.action().as_ref() == Some(action)
            && chapter.time(finished_steps + 1) <= self.driver.lab().now() + HEAD_START
        {
            self.driver.skip_to(chapter.time(finished_steps + 1));
        }
    }
}
