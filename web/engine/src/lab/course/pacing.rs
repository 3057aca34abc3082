//! Advances a running story from one pause to the next, either on the reader's click or automatically.

use quorate_base::Micros;
use quorate_sim::Action;

use super::Course;
use crate::lab::driver::{Driver, Mode};
use crate::lab::protocol::stories::Phase;
use crate::lab::scenarios::chapters::chapter::Place;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;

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
pub(crate) enum Pacing {
    /// It waits for the reader.
    #[default]
    Stepwise,
    /// It continues by itself, but not before this time of the wall clock.
    Continuous { not_before_ms: f64 },
}

/// What a running story needs in this turn.
#[derive(Debug)]
pub(crate) enum Due {
    /// Simulated time stands still, because the reader is still reading.
    Reading,
    /// Simulated time advances.
    Time,
    /// A step begins with this action. Time advances if the run accepts it.
    Action(Action),
}

impl Pacing {
    /// Starts the next step of a running story, and sets a breakpoint at the pause that ends it.
    pub(crate) fn advance(self, driver: &mut Driver, subject: Subject, wall_ms: f64) -> Due {
        let Some(Place {
            chapter,
            done: finished_steps,
            phase,
        }) = Course::of(driver, subject).place()
        else {
            return Due::Time;
        };
        let is_running = driver.mode() == Mode::Running && driver.lab().seeking().is_none();
        let is_following_steps = is_running && matches!(phase, Phase::Waiting | Phase::Playing);
        driver.breakpoints.time = is_following_steps.then(|| chapter.time(finished_steps + 1));
        // After a rewind to before the opening, the run pauses there only if the story will then explain that pause.
        let opening = chapter.time(0);
        if is_running
            && driver.lab().now() < opening
            && !driver.is_exploring
            && chapter.place(driver.lab(), opening).phase != Phase::Aside
        {
            driver.breakpoints.time = Some(opening);
        }
        let is_step_due = is_running && phase == Phase::Waiting;
        if !is_step_due {
            return Due::Time;
        }
        let is_reading =
            matches!(self, Self::Continuous { not_before_ms } if wall_ms < not_before_ms);
        if is_reading {
            return Due::Reading;
        }
        // A long step is sped up, unless the reader has slowed the run down.
        if driver.speed() >= Speed::at(chapter.speed_stop) {
            let length = chapter.time(finished_steps + 1) - chapter.time(finished_steps);
            let needed = Speed::to_show(length, LONGEST_STEP);
            driver.set_speed(driver.speed().max(needed));
        }
        match chapter.steps[finished_steps].task.action() {
            Some(action) => Due::Action(action),
            // The step only lets time pass.
            None => Due::Time,
        }
    }

    /// Lets a story that was started with Play continue, once there has been time to read its pause.
    pub(crate) fn pass_pause(&mut self, driver: &mut Driver, subject: Subject, wall_ms: f64) {
        if let Some(Place {
            chapter,
            done: finished_steps,
            ..
        }) = Course::of(driver, subject).place_during(&[Phase::Waiting, Phase::Playing])
            && driver.lab().now() == chapter.time(finished_steps)
            && let Self::Continuous { not_before_ms } = self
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
            driver.set_mode(Mode::Running);
        }
    }
}

/// Skips the rest of the current step if it is nearly over and `action` is the action of the next step.
pub(crate) fn skip_to_step_of(driver: &mut Driver, subject: Subject, action: &Action) {
    if let Some(Place {
        chapter,
        done: finished_steps,
        ..
    }) = Course::of(driver, subject).place_during(&[Phase::Playing])
        && let Some(next_step) = chapter.steps.get(finished_steps + 1)
        && next_step.task.action().as_ref() == Some(action)
        && chapter.time(finished_steps + 1) <= driver.lab().now() + HEAD_START
    {
        driver.skip_to(chapter.time(finished_steps + 1));
    }
}
