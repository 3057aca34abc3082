//! The engine, which hands each request of the page to the part that it concerns, and collects the reply.
//!
//! The parts own their state, and do not know the engine. This folder has only the steps that involve several of them:
//!
//! - `opening`, `lessons` and `loading` open a run, and `switching` puts it in the place of the previous one.
//! - `actions` changes the run, and `exercises` keeps it within the rules of its goal.
//! - `frame` and `bookmarks` describe it to the page and in a link.

mod actions;
mod bookmarks;
mod exercises;
mod frame;
mod lessons;
mod loading;
mod opening;
mod switching;

use quorate_base::Micros;
use quorate_sim::{Focus, HistoryCursor, Lab, Verdict, presets};

#[cfg(feature = "mutants")]
use crate::lab::bugs::Trial;
use crate::lab::comparisons::branches::Other;
use crate::lab::comparisons::rivals::Rivals;
use crate::lab::comparisons::tuning::Tuner;
use crate::lab::course::{Due, Pacing};
use crate::lab::driver::{COPIES, Driver, Mode, Stop};
use crate::lab::exercise::{Candidate, Judge};
use crate::lab::files::Files;
use crate::lab::gestures;
use crate::lab::notice::{Notice, Offer};
use crate::lab::protocol::builder::Form;
use crate::lab::protocol::link::View;
use crate::lab::protocol::{Cadence, Direction, Reply, Request, Run, RunSource};
use crate::lab::queue::{Queue, Seeks};
use crate::lab::views::cards::Cards;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;
use crate::shared::tab::Tab;
use switching::Parked;

/// The current run, and the state that the page's requests have built up around it.
#[derive(Debug)]
pub struct Engine {
    pub(super) driver: Driver,
    /// The subject that the page shows. A frame has the details of this subject only.
    pub(super) subject: Subject,
    /// How much of the history has been sent to the page.
    history_cursor: HistoryCursor,
    /// The time of the selected scaling decision. `None` selects the latest.
    decision: Option<Micros>,
    /// The description of the current run.
    pub(super) run: Run,
    /// The result of [`Self::encode_run_view`] for that run.
    run_view: View,
    files: Files,
    /// The same run with or without its bug, if it is from the list of bugs.
    #[cfg(feature = "mutants")]
    trial: Option<Trial>,
    /// The other branch, if an action in the past has created one.
    pub(super) other: Option<Other>,
    /// The run that each subject last had.
    parked: [Option<Parked>; Subject::ALL.len()],
    /// This run under the other scaling policies.
    rivals: Rivals,
    tuner: Tuner,
    judge: Judge,
    /// The exercise of the form, while it is checked.
    candidate: Option<Candidate>,
    cards: Cards,
    pacing: Pacing,
    postponed: Queue,
    /// The contents of the next reply, apart from the frame.
    unsent: Unsent,
}

/// Output that waits for the next reply. See [`Reply`] for the fields.
#[derive(Debug, Default)]
struct Unsent {
    /// Whether the run's description has changed.
    of_run: bool,
    subject: Option<Subject>,
    tab: Option<Tab>,
    notice: Option<Notice>,
    text: Option<String>,
    form: Option<Form>,
    wanted: Option<String>,
    saved_parameters: Option<String>,
    starts_entry: bool,
}

impl Default for Engine {
    /// Creates an engine with the first preset as its run.
    fn default() -> Self {
        let presets = presets::all();
        let first = presets.first().expect("there is at least one preset");
        let lab = Lab::within(first.scenario.clone(), None, COPIES).expect("presets need no file");
        let mut engine = Self {
            driver: Driver::new(lab, Speed::INITIAL, Focus::default()),
            subject: Subject::default(),
            history_cursor: HistoryCursor::default(),
            decision: None,
            run: Run {
                presets: presets
                    .iter()
                    .map(|preset| (preset.slug, preset.title))
                    .collect(),
                ..Run::default()
            },
            run_view: View::default(),
            files: Files::default(),
            #[cfg(feature = "mutants")]
            trial: None,
            other: None,
            parked: Default::default(),
            rivals: Rivals::default(),
            tuner: Tuner::default(),
            judge: Judge::default(),
            candidate: None,
            cards: Cards::default(),
            pacing: Pacing::default(),
            postponed: Queue::default(),
            unsent: Unsent::default(),
        };
        engine.describe();
        engine
    }
}

impl Engine {
    /// Handles a request, and returns what has changed. `clock` reads the wall clock in milliseconds.
    pub fn answer(&mut self, request: Request, clock: &dyn Fn() -> f64) -> Reply {
        self.accept(request, clock);
        for request in self.postponed.take() {
            self.accept(request, clock);
        }
        self.reply()
    }

    /// Carries out a request, or postpones it until the seeks in its way have ended.
    fn accept(&mut self, request: Request, clock: &dyn Fn() -> f64) {
        let seeks = Seeks {
            of_run: self.driver.lab().seeking().is_some(),
            of_replay: self.tuner.is_busy(),
            of_branch: self.other.as_ref().and_then(Other::progress).is_some(),
        };
        if let Some(request) = self.postponed.admit(request, seeks) {
            self.carry_out(request, clock);
        }
    }

    fn carry_out(&mut self, request: Request, clock: &dyn Fn() -> f64) {
        // A visitor who has closed the form and goes on with the run no longer expects its exercise.
        if let Request::Gesture(_) | Request::ToggleRunning | Request::Seek(_) = request {
            self.candidate = None;
        }
        match request {
            Request::Turn { cadence, wall_ms } => self.turn(cadence, wall_ms, clock),
            Request::Open(source @ (RunSource::Chapter(_) | RunSource::Start)) => {
                self.enter(source);
                self.start_seek(clock);
            }
            Request::Open(source) => self.enter(source),
            Request::ShowMe => {
                self.show_solution();
                self.start_seek(clock);
            }
            Request::Tune {
                tuning,
                is_dragging,
            } => self.tune(tuning, is_dragging),
            Request::Answer(number) => self.answer_file_question(number),
            Request::Gesture(gesture) => self.gesture(gesture),
            Request::Continue => {
                self.forget_later_steps();
                self.decision = None;
                self.pacing = Pacing::Stepwise;
                self.driver.set_mode(Mode::Running);
            }
            Request::Explore => {
                self.driver.is_exploring = true;
                self.driver.request_frame();
            }
            Request::Undo => self.undo_or_redo(Direction::Back),
            Request::Redo => self.undo_or_redo(Direction::Forward),
            Request::SwapBranches => self.swap_futures(),
            Request::CompareBranches => self.compare_futures(),
            Request::Seek(to) => self.driver.seek(to),
            Request::Visit(at) => {
                self.driver.set_mode(Mode::Paused);
                self.driver.seek(at);
            }
            Request::Step(Direction::Back) => self.driver.step_back(),
            Request::Step(Direction::Forward) => {
                let stop = self.driver.step_forward();
                self.report(stop);
            }
            Request::ToTheEnd => self.driver.seek_end(),
            Request::ToggleRunning => {
                self.pacing = Pacing::Continuous { not_before_ms: 0.0 };
                self.driver.toggle();
            }
            Request::SetSpeed(speed) => self.driver.set_speed(speed),
            Request::SetSubject(subject) => {
                self.subject = subject;
                if subject != Subject::Merges {
                    self.driver.breakpoints.merge = None;
                }
                self.driver.request_frame();
            }
            Request::PauseOn(kinds) => self.driver.breakpoints.marks = kinds,
            Request::GoToMerge(direction) => gestures::go_to_merge(&mut self.driver, direction),
            Request::HoldCards(nodes) => {
                self.cards.held = nodes;
                self.driver.request_frame();
            }
            Request::SetFocus(focus) => self.driver.set_focus(focus),
            Request::ShowBallot(number) => self.driver.choose_ballot(number),
            Request::SetDecision(at) => {
                self.decision = at;
                self.driver.request_frame();
            }
            #[cfg(feature = "mutants")]
            Request::RemoveBug => self.remove_bug(),
            #[cfg(not(feature = "mutants"))]
            Request::RemoveBug => {}
            Request::Build(submission) => self.submit_form(&submission),
            Request::SetExercise(draft) => self.set_exercise(&draft),
            Request::Write(parameters) => self.write_file(&parameters),
        }
    }

    /// Spends one turn's time budget: first on a replay with new settings or on the run, then on the goal and the
    /// other scaling policies.
    pub(super) fn turn(&mut self, cadence: Cadence, wall_ms: f64, clock: &dyn Fn() -> f64) {
        self.driver.set_slow_motion_subject(self.subject);
        let started_ms = clock();
        let in_time = || clock() - started_ms < cadence.budget_ms(true);
        // A replay is compared with the run at the end of its own seek, so that seek comes first.
        let has_arrived = self.driver.lab().seeking().is_none();
        if self.candidate.is_some() {
            return self.check_exercise(&in_time);
        }
        if has_arrived && self.tuner.is_busy() {
            self.continue_tuning(&in_time);
        } else if has_arrived
            && let Some(other) = &mut self.other
            && other.progress().is_some()
        {
            self.unsent.of_run |= other.catch_up(&in_time);
        } else if !self.waits_for_rivals() && self.advance_story(wall_ms) {
            let stop = self.driver.turn(cadence, wall_ms, clock);
            self.report(stop);
            if stop == Some(Stop::Breakpoint) {
                self.pacing
                    .pass_pause(&mut self.driver, self.subject, wall_ms);
            }
        }
        if self.tuner.is_idle() && self.judge.advance(&in_time) {
            self.driver.request_frame();
        }
        if self.subject == Subject::Scaling && self.tuner.is_idle() {
            self.rivals.update(&self.driver, self.unsent.of_run);
            self.rivals
                .advance(&mut self.driver, cadence, &|| clock() - started_ms);
        }
    }

    fn waits_for_rivals(&self) -> bool {
        self.subject == Subject::Scaling && self.rivals.are_awaited(&self.driver)
    }

    /// Starts the next step of a running story. Returns whether simulated time may advance now.
    fn advance_story(&mut self, wall_ms: f64) -> bool {
        match self.pacing.advance(&mut self.driver, self.subject, wall_ms) {
            Due::Reading => false,
            Due::Time => true,
            Due::Action(action) => self.apply(&action),
        }
    }

    /// Works on a pending seek right away. Most story steps are reached within this budget, so the page never shows the
    /// moments in between.
    fn start_seek(&mut self, clock: &dyn Fn() -> f64) {
        if self.driver.lab().seeking().is_some() {
            let deadline_ms = clock() + Cadence::Frame.budget_ms(true);
            let stop = self.driver.continue_seek(&|| clock() < deadline_ms);
            self.report(stop);
        }
    }

    /// How far a seek has come, in thousandths. New settings and a link's other branch are simulated by seeks too.
    pub(super) fn seeking(&self) -> Option<u32> {
        let other = self.other.as_ref().and_then(Other::progress);
        self.driver
            .lab()
            .seeking()
            .or(self.tuner.progress())
            .or(other)
            .or(self.candidate.as_ref().map(Candidate::progress))
    }

    /// Builds a reply from everything that has changed since the previous one.
    pub(crate) fn reply(&mut self) -> Reply {
        let unsent = std::mem::take(&mut self.unsent);
        if unsent.of_run {
            self.refresh_run();
        }
        Reply {
            run: unsent.of_run.then(|| self.run.clone()),
            picture: self.driver.has_changed().then(|| self.picture()),
            running: self.driver.mode() != Mode::Paused,
            seeking: self.seeking(),
            speed: self.driver.speed(),
            reached: self.driver.achieved_permille(),
            subject: unsent.subject,
            tab: unsent.tab,
            notice: unsent.notice,
            text: unsent.text,
            form: unsent.form,
            wanted: unsent.wanted,
            bookmark: self.bookmark(),
            saved_parameters: unsent.saved_parameters,
            starts_entry: unsent.starts_entry,
        }
    }

    /// Sends a notice with the next reply, replacing any unsent one.
    pub(crate) fn notify(&mut self, notice: Notice) {
        self.unsent.notice = Some(notice);
    }

    /// Shows a notice that explains why the run stopped by itself.
    fn report(&mut self, stop: Option<Stop>) {
        let notice = match stop {
            None => return,
            Some(Stop::Breakpoint) => {
                // Select the latest scaling decision, in case the run paused at one.
                self.decision = None;
                if self.driver.breakpoints.measured_until != Some(self.driver.lab().now()) {
                    return;
                }
                Notice::told(
                    "The measured period ends here.",
                    "Press Run to see what follows.",
                )
            }
            Some(Stop::Finished) => {
                let detail = "Rewind and change something, or choose another scenario.";
                Notice::info("The run has ended.", detail)
            }
            Some(Stop::Violated) => match self.driver.lab().world().verdict() {
                Verdict::Clean => return,
                Verdict::Violated { invariant, witness } => Notice::error(
                    format!("Invariant violated: {}.", invariant.title()),
                    witness,
                )
                .offering(Offer::ShowInvariants),
                // The scenario broke an assumption, so this is not a bug. The command line reports it in the same way.
                Verdict::ExpectedLoss {
                    breach, invariant, ..
                } => Notice::wanted(
                    format!("Expected loss: {}.", invariant.title()),
                    format!("This is not a bug: {breach}."),
                    Offer::ShowInvariants,
                ),
            },
        };
        self.unsent.notice = Some(notice);
    }
}
