//! Runs the guided course, which has an introductory chapter for each subject, followed by further chapters.
//!
//! This file opens chapters, finds the reader's place and describes it to the page. `pacing` advances the steps.
//!
//! The reader's place is not stored. It follows from the run's actions and its clock, so it is still right after a
//! rewind, an undo or a reload, and a step counts whichever control was used for it.

mod chapter;
mod elections;
mod merges;
mod migrations;
mod pacing;
mod scaling;
pub(super) mod script;
#[cfg(test)]
mod tests;
mod tombstones;
mod turns;

use quorate_base::Micros;
use quorate_sim::{Mutant, Scenario};

use super::Engine;
use super::driver::Hold;
use super::tuning::tuning_of;
use crate::protocol::scaling::Tuning;
use crate::protocol::stories::{Listing, Phase, StoryView};
use crate::speed::Speed;
use crate::subject::Subject;
use chapter::{Chapter, Place};
use turns::{Solution, Turn};

pub(super) use pacing::Pacing;

const fn chapters(subject: Subject) -> &'static [Chapter] {
    match subject {
        Subject::Merges => &merges::CHAPTERS,
        Subject::Tombstones => &tombstones::CHAPTERS,
        Subject::Elections => &elections::CHAPTERS,
        Subject::Scaling => &scaling::CHAPTERS,
    }
}

/// All chapters, in the order of the course.
fn all() -> impl Iterator<Item = (Subject, &'static Chapter)> {
    let introductions = Subject::ALL.map(|subject| (subject, &chapters(subject)[0]));
    let further = |subject| {
        chapters(subject)[1..]
            .iter()
            .map(move |chapter| (subject, chapter))
    };
    introductions
        .into_iter()
        .chain(Subject::ALL.into_iter().flat_map(further))
}

const fn listing((subject, chapter): (Subject, &Chapter)) -> Listing {
    Listing {
        slug: chapter.slug,
        title: chapter.title,
        subject,
    }
}

/// The table of contents.
pub(super) fn listings() -> Vec<Listing> {
    all().map(listing).collect()
}

/// The chapter that a run began as.
pub(super) fn chapter_of(scenario: &Scenario) -> Option<&'static Chapter> {
    let slug = migrations::slug(&scenario.name);
    let has_name = |chapter: &&Chapter| {
        chapter.slug == slug || chapter.turn.is_some_and(|turn| turn.name == slug)
    };
    all().map(|(_, chapter)| chapter).find(has_name)
}

/// The subject of the chapter that a run began as.
pub(super) fn subject_of(scenario: &Scenario) -> Option<Subject> {
    let slug = chapter_of(scenario)?.slug;
    all().find_map(|(subject, chapter)| (chapter.slug == slug).then_some(subject))
}

impl Engine {
    /// Opens the first chapter of a subject.
    pub(super) fn introduce(&mut self, subject: Subject) {
        self.enter_chapter(chapters(subject)[0].slug, 0);
    }

    /// Opens a chapter, paused after `done` of its steps. The visitor's turn counts as the last step.
    pub(super) fn enter_chapter(&mut self, slug: &str, done: usize) {
        let Some((subject, chapter)) = all().find(|(_, chapter)| chapter.slug == slug) else {
            return;
        };
        let (run, speed_stop, done) = match chapter.turn {
            Some(turn) if done > chapter.steps.len() => {
                (turn.run(chapter), turn.speed_stop, turn.after)
            }
            _ => {
                let done = done.min(chapter.steps.len());
                (chapter.run(done), chapter.speed_stop, done)
            }
        };
        if self.open(run, Mutant::NONE) {
            self.driver.set_speed(Speed::at(speed_stop));
            self.driver.seek(chapter.time(done));
            self.subject = subject;
            self.unsent.subject = Some(subject);
        }
    }

    /// Starts the visitor's turn again, and plays a solution.
    pub(super) fn show_solution(&mut self) {
        let Some((chapter, turn)) = self.turn_in_progress() else {
            return;
        };
        let (mut run, start) = (self.start_of(chapter, turn), chapter.time(turn.after));
        match turn.solution {
            Solution::Tune(setting) => {
                let tuning = Tuning {
                    setting: Some(setting),
                    ..tuning_of(&run)
                };
                self.tune(tuning, false);
            }
            Solution::Play(tasks) => {
                let mut at = start;
                for (millis, task) in tasks {
                    at = start + Micros::from_millis(*millis);
                    task.schedule(at, &mut run);
                }
                if self.open(run, Mutant::NONE) {
                    self.driver.seek(start);
                    self.driver.run_until(at);
                }
            }
        }
    }

    /// The run with which a turn begins, with the current seed.
    fn start_of(&self, chapter: &Chapter, turn: &Turn) -> Scenario {
        Scenario {
            seed: self.driver.lab().scenario().seed,
            ..turn.run(chapter)
        }
    }

    /// The chapter and its "Your turn" exercise, while the visitor is working on it.
    fn turn_in_progress(&self) -> Option<(&'static Chapter, &'static Turn)> {
        let chapter = self.place_during(&[Phase::Turn])?.chapter;
        Some((chapter, chapter.turn?))
    }

    /// The reader's place. `None` unless the run began as a chapter of the current subject, and has no injected bug.
    fn place(&self) -> Option<Place> {
        let lab = self.driver.lab();
        let slug = chapter_of(lab.scenario())?.slug;
        let chapter = chapters(self.subject)
            .iter()
            .find(|chapter| chapter.slug == slug && self.mutant == Mutant::NONE)?;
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
    fn place_during(&self, phases: &[Phase]) -> Option<Place> {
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

    pub(super) fn story_phase(&self) -> Phase {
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

    /// Removes the actions of later steps after a rewind. Otherwise those steps would start without pausing first.
    pub(super) fn forget_later_steps(&mut self) {
        if let Some(Place { chapter, done, .. }) =
            self.place_during(&[Phase::Waiting, Phase::Playing])
            && self.driver.visited_until() > chapter.time(done + 1)
        {
            let (lab, now) = (self.driver.lab(), self.driver.destination());
            // The story can repeat its own steps, but not what the visitor did after them.
            let last_phase = chapter.place(lab, self.driver.visited_until()).phase;
            let visitor_run = (last_phase == Phase::Aside).then(|| lab.fork());
            self.enter_chapter(chapter.slug, done + 1);
            self.driver.seek(now);
            if let Some(lab) = visitor_run {
                self.keep_future(lab, now);
            }
        }
    }

    /// Describes the reader's place, and replaces the headline where the story has its own.
    pub(super) fn describe_story(&self, headline: &mut String) -> Option<StoryView> {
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
                && self.driver.hold != Hold::Waiting;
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
