//! Opens the prepared runs that teach something: the chapters of the course, and the cards of the list of bugs.

use quorate_base::Micros;
use quorate_sim::Mutant;

use super::Engine;
use crate::lab::course::Course;
use crate::lab::protocol::scaling::Tuning;
use crate::lab::protocol::stories::Phase;
use crate::lab::scenarios::chapters::chapter::Place;
use crate::lab::scenarios::chapters::turns::Solution;
use crate::lab::scenarios::chapters::{all, chapters};
use crate::lab::scenarios::policies::tuning_of;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;
#[cfg(feature = "mutants")]
use crate::{
    lab::bugs::{self, Trial},
    lab::driver::Mode,
    shared::tab::Tab,
};

impl Engine {
    /// The current run, read as a chapter.
    pub(in crate::lab) const fn course(&self) -> Course<'_> {
        Course::of(&self.driver, self.subject)
    }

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
        let Some((chapter, turn)) = self.course().turn_in_progress() else {
            return;
        };
        let (mut run, start) = (
            self.course().start_of(chapter, turn),
            chapter.time(turn.after),
        );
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

    /// Removes the actions of later steps after a rewind. Otherwise those steps would start without pausing first.
    pub(super) fn forget_later_steps(&mut self) {
        if let Some(Place { chapter, done, .. }) = self
            .course()
            .place_during(&[Phase::Waiting, Phase::Playing])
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

    /// Replays the current scenario without its bug.
    #[cfg(feature = "mutants")]
    pub(super) fn remove_bug(&mut self) {
        if self.open_variation(self.driver.lab().scenario().clone(), Mutant::NONE) {
            self.play_to_harm();
        }
    }

    /// Opens the card of the bug with this name.
    #[cfg(feature = "mutants")]
    pub(super) fn inject_bug(&mut self, name: &str) {
        if let Some((scenario, mutant)) = bugs::run_of(name)
            && self.open(scenario, mutant)
        {
            self.play_to_harm();
        }
    }

    /// Plays the run that has just been opened. The run of a card starts shortly before its harm.
    #[cfg(feature = "mutants")]
    fn play_to_harm(&mut self) {
        Trial::refresh(&mut self.trial, &mut self.driver);
        if let Some(trial) = &self.trial
            && trial.cue(&mut self.driver)
        {
            self.unsent.tab = Some(Tab::Bugs);
        }
        self.driver.set_mode(Mode::Running);
    }
}
