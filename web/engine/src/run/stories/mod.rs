//! The course: a chapter that introduces each subject, and then the further chapters.
//!
//! The reader's place is not stored. It follows from the run's actions and its clock, so it is still right after a
//! rewind, an undo or a reload, and a step counts whichever control was used for it.

mod chapter;
mod elections;
mod merges;
mod migrations;
mod scaling;
pub(super) mod script;
#[cfg(test)]
mod tests;
mod tombstones;
mod turns;

use quorate_base::Micros;
use quorate_sim::{Action, Mutant, Scenario};

use super::Engine;
use super::driver::{Hold, Mode};
use super::tuning::tuning_of;
use crate::protocol::scaling::Tuning;
use crate::protocol::stories::{Listing, Phase, StoryView};
use crate::speed::Speed;
use crate::subject::Subject;
use chapter::Chapter;
use turns::{Solution, Turn};

/// The time that Play leaves to read each character of a pause, in milliseconds.
const READING_MS: f64 = 30.0;
/// The time that it adds for the prediction.
const THINKING_MS: f64 = 4_000.0;
/// A reader may take the next step this much early.
const HEAD_START: Micros = Micros::from_secs(2);
/// A step that would take longer than this on the wall clock runs faster.
const LONGEST_STEP: Micros = Micros::from_secs(8);

/// What a running story does at its next pause.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Pacing {
    /// It waits for the reader.
    #[default]
    Stepwise,
    /// It continues by itself, but not before this time of the wall clock.
    Continuous { not_before_ms: f64 },
}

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
    let further = |subject| chapters(subject)[1..].iter().map(move |it| (subject, it));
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
    let has_name = |it: &&Chapter| it.slug == slug || it.turn.is_some_and(|turn| turn.name == slug);
    all().map(|(_, it)| it).find(has_name)
}

impl Engine {
    /// Opens the first chapter of a subject.
    pub(super) fn introduce(&mut self, subject: Subject) {
        self.enter_chapter(chapters(subject)[0].slug, 0);
    }

    /// Opens a chapter, paused after `done` of its steps. The visitor's turn counts as the last step.
    pub(super) fn enter_chapter(&mut self, slug: &str, done: usize) {
        let Some((subject, chapter)) = all().find(|(_, it)| it.slug == slug) else {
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

    fn turn_in_progress(&self) -> Option<(&'static Chapter, &'static Turn)> {
        let (chapter, _, phase) = self.place()?;
        Some((chapter, chapter.turn.filter(|_| phase == Phase::Turn)?))
    }

    fn place(&self) -> Option<(&'static Chapter, usize, Phase)> {
        let lab = self.driver.lab();
        let slug = chapter_of(lab.scenario())?.slug;
        let chapter = chapters(self.subject)
            .iter()
            .find(|it| it.slug == slug && self.mutant == Mutant::NONE)?;
        let place = match chapter.turn {
            Some(turn) if turn.name == lab.scenario().name => {
                (chapter.steps.len() + 1, Phase::Turn)
            }
            _ => chapter.place(lab, self.driver.destination()),
        };
        match place {
            (done, _) if self.driver.is_exploring => Some((chapter, done, Phase::Aside)),
            (done, phase) => Some((chapter, done, phase)),
        }
    }

    /// The time of the pause at which the story waits, or for which it is heading.
    pub(super) fn next_pause(&self) -> Option<Micros> {
        match self.place()? {
            (_, _, Phase::Aside) => None,
            (_, _, Phase::Turn) => Some(self.driver.destination()),
            (chapter, done, Phase::Playing) => Some(chapter.time(done + 1)),
            (chapter, done, Phase::Waiting | Phase::Ended) => Some(chapter.time(done)),
        }
    }

    pub(super) fn story_phase(&self) -> Phase {
        self.place().map_or(Phase::Aside, |(_, _, phase)| phase)
    }

    /// Whether the story waits at a pause that talks about this part of the page.
    pub(super) fn pauses_at(&self, part: &str) -> bool {
        let Some((chapter, done, Phase::Waiting | Phase::Ended)) = self.place() else {
            return false;
        };
        chapter.pause(done).focus.split(' ').any(|it| it == part)
    }

    /// Forgets the later steps after a rewind. Otherwise each would begin by itself, and its pause would not be told.
    pub(super) fn forget_later_steps(&mut self) {
        if let Some((chapter, done, Phase::Waiting | Phase::Playing)) = self.place()
            && self.driver.lab().history().end() > chapter.time(done + 1)
        {
            let (lab, now) = (self.driver.lab(), self.driver.destination());
            // The story can repeat its own steps, but not what the visitor did after them.
            let (_, last_phase) = chapter.place(lab, lab.history().end());
            let own_run = (last_phase == Phase::Aside).then(|| lab.fork());
            self.enter_chapter(chapter.slug, done + 1);
            self.driver.seek(now);
            if let Some(lab) = own_run {
                self.keep_future(lab);
            }
        }
    }

    /// Describes the reader's place, and replaces the headline where the story has its own.
    pub(super) fn tell_story(&self, headline: &mut String) -> Option<StoryView> {
        let (chapter, done, phase) = self.place()?;
        let (lab, last) = (self.driver.lab(), chapter.steps.len());
        let parts: Vec<_> = (0..=last).map(|done| chapter.pause(done).focus).collect();
        let steps = chapter.steps.iter().map(|(label, ..)| *label);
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
            if lab.now() == start
                && *lab.scenario() == self.start_of(chapter, turn)
                && self.driver.hold != Hold::Waiting
            {
                turn.headline.clone_into(headline);
            }
        }
        match phase {
            // The step's text is about a moment that the stage has not reached.
            _ if view.is_seeking => {
                (view.text, view.goal) = ("", None);
                *headline = "One moment…\nThe run is replayed up to this step.".into();
            }
            _ if self.driver.chosen_ballot().is_some() => {}
            Phase::Waiting | Phase::Ended => pause.headline.clone_into(headline),
            Phase::Playing if view.keeps_secret() => *headline = format!("{}…", view.steps[done]),
            Phase::Playing | Phase::Turn | Phase::Aside => {}
        }
        Some(view)
    }

    /// Takes the next step of a running story, and sets its pause. Returns whether time may move in this turn.
    pub(super) fn lead_story(&mut self, wall_ms: f64) -> bool {
        let Some((chapter, done, phase)) = self.place() else {
            return true;
        };
        let is_running =
            self.driver.mode() == Mode::Running && self.driver.lab().seeking().is_none();
        let is_leading = is_running && matches!(phase, Phase::Waiting | Phase::Playing);
        self.driver.breakpoints.time = is_leading.then(|| chapter.time(done + 1));
        if is_running && self.driver.lab().now() < chapter.time(0) {
            // The reader has rewound to before the opening.
            self.driver.breakpoints.time = Some(chapter.time(0));
        }
        if !is_leading || phase == Phase::Playing {
            return true;
        }
        if matches!(self.pacing, Pacing::Continuous { not_before_ms } if wall_ms < not_before_ms) {
            return false;
        }
        // A reader who has slowed the run down keeps that speed.
        if self.driver.speed() >= Speed::at(chapter.speed_stop) {
            let length = chapter.time(done + 1) - chapter.time(done);
            self.driver.set_speed(
                self.driver
                    .speed()
                    .max(Speed::to_show(length, LONGEST_STEP)),
            );
        }
        let (_, task, _) = chapter.steps[done];
        task.action().is_none_or(|action| self.apply(&action))
    }

    /// Lets a story that was started with Play continue, once there has been time to read its pause.
    pub(super) fn pass_pause(&mut self, wall_ms: f64) {
        if let Some((chapter, done, Phase::Waiting | Phase::Playing)) = self.place()
            && self.driver.lab().now() == chapter.time(done)
            && let Pacing::Continuous { not_before_ms } = &mut self.pacing
        {
            let pause = chapter.pause(done);
            let thinking_ms = if done == chapter.asked_after {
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

    /// Skips the rest of the current step, if `action` is the next one.
    pub(super) fn keep_up_with(&mut self, action: &Action) {
        if let Some((chapter, done, Phase::Playing)) = self.place()
            && let Some((_, task, _)) = chapter.steps.get(done + 1)
            && task.action().as_ref() == Some(action)
            && chapter.time(done + 1) <= self.driver.lab().now() + HEAD_START
        {
            self.driver.skip_to(chapter.time(done + 1));
        }
    }
}
