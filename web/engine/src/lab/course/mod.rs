//! Finds the reader's place in the guided course, and describes it to the page. `pacing` advances the steps.
//!
//! The reader's place is not stored. It follows from the run's actions and its clock, so it is still right after a
//! rewind, an undo or a reload, and a step counts whichever control was used for it.

mod pacing;
#[cfg(test)]
mod tests;

use quorate_base::Micros;
use quorate_sim::{Mutant, Scenario};

use crate::lab::driver::{Driver, ManualPause};
use crate::lab::protocol::stories::{Phase, StoryView};
use crate::lab::scenarios::chapters::chapter::{Chapter, Place};
use crate::lab::scenarios::chapters::turns::Turn;
use crate::lab::scenarios::chapters::{chapter_of, chapters, listing};
use crate::shared::subject::Subject;

pub(super) use pacing::{Due, Pacing, skip_to_step_of};

/// A run, read as a chapter of the subject that the page shows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Course<'a> {
    driver: &'a Driver,
    subject: Subject,
}

impl<'a> Course<'a> {
    pub(super) const fn of(driver: &'a Driver, subject: Subject) -> Self {
        Self { driver, subject }
    }

    /// The run with which a turn begins, with the current seed.
    pub(super) fn start_of(&self, chapter: &Chapter, turn: &Turn) -> Scenario {
        Scenario {
            seed: self.driver.lab().scenario().seed,
            ..turn.run(chapter)
        }
    }

    /// The chapter and its "Your turn" exercise, while the visitor is working on it.
    pub(super) fn turn_in_progress(&self) -> Option<(&'static Chapter, &'static Turn)> {
        let chapter = self.place_during(&[Phase::Turn])?.chapter;
        Some((chapter, chapter.turn?))
    }

    /// The reader's place. `None` unless the run began as a chapter of the current subject, and has no injected bug.
    pub(super) fn place(&self) -> Option<Place> {
        let lab = self.driver.lab();
        let slug = chapter_of(lab.scenario())?.slug;
        let chapter = chapters(self.subject)
            .iter()
            .find(|chapter| chapter.slug == slug && self.driver.mutant == Mutant::NONE)?;
        let mut place = match chapter.turn {
            Some(turn) if turn.name == lab.scenario().name => Place {
                chapter,
                done: chapter.steps.len() + 1,
                phase: Phase::Turn,
            },
            _ => chapter.place(lab, self.driver.destination()),
        };
        if self.driver.is_exploring {
            place.phase = Phase::Aside;
        }
        Some(place)
    }

    /// The reader's place, if the story is in one of these phases.
    pub(super) fn place_during(&self, phases: &[Phase]) -> Option<Place> {
        self.place().filter(|place| phases.contains(&place.phase))
    }

    /// The time of the pause at which the story waits, or for which it is heading.
    pub(super) fn next_pause(&self) -> Option<Micros> {
        let place = self.place()?;
        match place.phase {
            Phase::Aside => None,
            Phase::Turn => Some(self.driver.destination()),
            Phase::Playing => Some(place.chapter.time(place.done + 1)),
            Phase::Waiting | Phase::Ended => Some(place.chapter.time(place.done)),
        }
    }

    pub(super) fn phase(&self) -> Phase {
        self.place().map_or(Phase::Aside, |place| place.phase)
    }

    /// Whether the story waits at a pause that talks about this part of the page.
    pub(super) fn pauses_at(&self, part: &str) -> bool {
        let Some(Place { chapter, done, .. }) = self.place_during(&[Phase::Waiting, Phase::Ended])
        else {
            return false;
        };
        chapter
            .pause(done)
            .focus
            .split(' ')
            .any(|name| name == part)
    }

    /// Describes the reader's place, and replaces the headline where the story has its own.
    pub(super) fn describe(&self, headline: &mut String) -> Option<StoryView> {
        let Place {
            chapter,
            done,
            phase,
        } = self.place()?;
        let (lab, last) = (self.driver.lab(), chapter.steps.len());
        let parts: Vec<_> = (0..=last).map(|done| chapter.pause(done).focus).collect();
        let steps = chapter.steps.iter().map(|step| step.label);
        let pause = chapter.pause(done.min(last));
        let mut view = StoryView {
            listing: listing((self.subject, chapter)),
            steps: steps.chain(chapter.turn.map(|_| "Your turn")).collect(),
            has_turn: chapter.turn.is_some(),
            done,
            end: chapter.time(last),
            phase,
            text: pause.text,
            focus: match phase {
                Phase::Playing => chapter.pause(done + 1).focus,
                _ => pause.focus,
            },
            parts: parts.join(" "),
            asked_after: chapter.asked_after,
            answered_after: chapter.answered_after,
            question: chapter
                .pause(chapter.asked_after)
                .headline
                .lines()
                .next()
                .unwrap_or_default(),
            answers: chapter.answers.to_vec(),
            right: chapter.right,
            goal: None,
            is_seeking: phase != Phase::Aside && lab.seeking().is_some(),
        };
        if let Some((_, turn)) = self.turn_in_progress() {
            let start = chapter.time(turn.after);
            (view.text, view.focus) = (turn.text, turn.focus);
            view.goal = Some((turn.judge)(lab, start));
            let is_untouched = lab.now() == start
                && *lab.scenario() == self.start_of(chapter, turn)
                && self.driver.manual_pause != ManualPause::PressedThenActed;
            if is_untouched {
                turn.headline.clone_into(headline);
            }
        }
        match phase {
            // The step's text is about a moment that the stage has not reached.
            _ if view.is_seeking => {
                (view.text, view.goal) = ("", None);
                *headline = "One moment…\nThe run is replayed up to this step.".into();
            }
            // The headline describes the ballot that the reader selected.
            _ if self.driver.chosen_ballot().is_some() => {}
            Phase::Waiting | Phase::Ended => pause.headline.clone_into(headline),
            // The usual headline could give away the answer to the chapter's question.
            Phase::Playing if view.hides_answer() => *headline = format!("{}…", view.steps[done]),
            Phase::Playing | Phase::Turn | Phase::Aside => {}
        }
        Some(view)
    }
}
