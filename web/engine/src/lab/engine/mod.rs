//! The engine, which owns the current run and answers the page's requests one at a time.
//!
//! Only [`worker`] and [`mod@file`] use browser APIs, so everything else is tested natively. The methods of [`Engine`]
//! are spread over the submodules by topic.

mod agreement;
mod ballots;
mod bookmarks;
mod breakpoints;
#[cfg(feature = "mutants")]
mod bugs;
mod building;
mod cards;
mod classic;
pub mod dashboard;
mod decisions;
mod description;
mod driver;
pub mod file;
pub mod first_look;
mod frame;
mod futures;
mod gestures;
mod lanes;
pub mod linked_load;
mod load;
mod logs;
mod merges;
mod migrations;
mod offline;
mod opening;
mod parking;
mod policies;
mod queue;
mod replicas;
mod script;
mod sizes;
mod slow_motion;
mod status;
mod stories;
mod tombstones;
mod tuning;
mod waits;
pub mod worker;

#[cfg(test)]
mod visits;

use std::sync::Arc;

use futures::Other;
use quorate_base::Micros;
use quorate_sim::{Action, Focus, HistoryCursor, Lab, Mutant, Verdict, presets};
use quorate_traces::Trace;

use crate::notice::{Notice, Offer};
use crate::protocol::builder::Form;
use crate::protocol::link::View;
use crate::protocol::stories::Phase;
use crate::protocol::{Cadence, Direction, Reply, Request, Run, RunSource};
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;
use cards::Cards;
use driver::{COPIES, Driver, Mode, Stop};
use opening::{AmbiguousFile, PendingRun};
use parking::Parked;
use policies::Rivals;
use stories::Pacing;
use tuning::Tuner;

/// The current run, and the state that the page's requests have built up around it.
#[derive(Debug)]
pub struct Engine {
    driver: Driver,
    /// The subject that the page shows. A frame has the details of this subject only.
    subject: Subject,
    /// How much of the history has been sent to the page.
    history_cursor: HistoryCursor,
    /// The time of the selected scaling decision. `None` selects the latest.
    decision: Option<Micros>,
    /// The description of the current run.
    run: Run,
    /// The result of [`Self::encode_run_view`] for that run.
    run_view: View,
    /// The most recently loaded trace. A scenario that needs a trace is opened with it.
    trace: Option<Arc<Trace>>,
    /// The trace that drives the current run.
    shown_trace: Option<Arc<Trace>>,
    /// A run that cannot open until the user provides its trace.
    pending: Option<PendingRun>,
    /// A file that can be read in several ways, while the user chooses one.
    ambiguous_file: Option<AmbiguousFile>,
    /// The bug that is injected into the nodes, or [`Mutant::NONE`].
    mutant: Mutant,
    /// The same run with or without its bug, if it is from the list of bugs.
    #[cfg(feature = "mutants")]
    trial: Option<bugs::Trial>,
    /// The other branch, if an action in the past has created one.
    other: Option<Other>,
    /// The run that each subject last had.
    parked: [Option<Parked>; Subject::ALL.len()],
    /// This run under the other scaling policies.
    rivals: Rivals,
    tuner: Tuner,
    cards: Cards,
    pacing: Pacing,
    /// The requests that wait for the end of a seek, oldest first.
    postponed: Vec<Request>,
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
            trace: None,
            shown_trace: None,
            pending: None,
            ambiguous_file: None,
            mutant: Mutant::NONE,
            #[cfg(feature = "mutants")]
            trial: None,
            other: None,
            parked: Default::default(),
            rivals: Rivals::default(),
            tuner: Tuner::default(),
            cards: Cards::default(),
            pacing: Pacing::default(),
            postponed: Vec::new(),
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
        self.resume_postponed(clock);
        self.reply()
    }

    fn carry_out(&mut self, request: Request, clock: &dyn Fn() -> f64) {
        match request {
            Request::Turn { cadence, wall_ms } => self.turn(cadence, wall_ms, clock),
            Request::Open(source @ RunSource::Chapter(_)) => {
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
            Request::GoToMerge(direction) => self.go_to_merge(direction),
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
            Request::Write(parameters) => self.write_file(&parameters),
        }
    }

    /// Spends one turn's time budget: first on a replay with new settings or on the run, then on the other scaling
    /// policies.
    fn turn(&mut self, cadence: Cadence, wall_ms: f64, clock: &dyn Fn() -> f64) {
        self.driver.set_slow_motion_subject(self.subject);
        let started_ms = clock();
        let in_time = || clock() - started_ms < cadence.budget_ms(true);
        // A replay is compared with the run at the end of its own seek, so that seek comes first.
        let has_arrived = self.driver.lab().seeking().is_none();
        if has_arrived && self.tuner.is_busy() {
            self.continue_tuning(&in_time);
        } else if has_arrived && self.other.as_ref().and_then(Other::progress).is_some() {
            self.continue_other(&in_time);
        } else if !self.waits_for_rivals() && self.advance_story(wall_ms) {
            let stop = self.driver.turn(cadence, wall_ms, clock);
            self.report(stop);
            if stop == Some(Stop::Breakpoint) {
                self.pass_pause(wall_ms);
            }
        }
        if self.subject == Subject::Scaling && self.tuner.is_idle() {
            self.advance_rivals(cadence, &|| clock() - started_ms);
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
    fn seeking(&self) -> Option<u32> {
        let other = self.other.as_ref().and_then(Other::progress);
        self.driver
            .lab()
            .seeking()
            .or(self.tuner.progress())
            .or(other)
    }

    /// Builds a reply from everything that has changed since the previous one.
    fn reply(&mut self) -> Reply {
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

    /// Applies a visitor's action now, and returns whether it was accepted. If the action is the story's next step, the
    /// story advances to it. A story that was guiding the run then pauses.
    fn act(&mut self, action: &Action) -> bool {
        let was_guided = !matches!(self.story_phase(), Phase::Turn | Phase::Aside);
        self.skip_to_step_of(action);
        let is_done = self.apply(action);
        if is_done && was_guided {
            self.pacing = Pacing::Stepwise;
            self.driver.set_mode(Mode::Paused);
        }
        is_done
    }

    /// Applies an action, and starts a new branch if the run is in its past. A refused action is reported, has no
    /// effect, and returns false.
    fn apply(&mut self, action: &Action) -> bool {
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
        if let Some(future) = replaced {
            let from = future.now();
            self.keep_future(future, from);
        }
        true
    }

    /// Undoes or redoes the visitor's last action, or shows a notice if there is none.
    fn undo_or_redo(&mut self, direction: Direction) {
        if direction == Direction::Back && self.undo_tuning() {
            return;
        }
        if self.driver.undo_or_redo(direction) {
            // A story that kept running would take the step again.
            if self.story_phase() == Phase::Waiting {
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

    /// Shows a notice that explains why the run stopped by itself.
    fn report(&mut self, stop: Option<Stop>) {
        let notice = match stop {
            None => return,
            Some(Stop::Breakpoint) => {
                // Select the latest scaling decision, in case the run paused at one.
                self.decision = None;
                return;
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

    /// Updates the parts of the run's description that the visitor's actions change, such as its link.
    fn refresh_run(&mut self) {
        let lab = self.driver.lab();
        self.run.address = lab.scenario().to_fragment();
        let trace = self.trace.as_deref().filter(|_| self.run.trace.is_some());
        self.run.linked_load = trace.and_then(linked_load::write);
        self.run.other = self.other.as_ref().map(Other::outline);
        self.run.undo = lab.undoable().map(ToString::to_string);
        self.run.redo = lab.redoable().map(ToString::to_string);
        if self.tuner.can_undo() {
            self.run.undo = Some("change the settings".into());
        }
        self.run.chapters = stories::listings();
        self.run.is_kept = self.is_worth_keeping();
        self.run.is_edited = !self.driver.script.own_actions(lab.scenario()).is_empty();
        self.run_view = self.encode_run_view();
        self.rivals.are_outdated = true;
        #[cfg(feature = "mutants")]
        {
            self.run.bugs = bugs::bugs();
            self.refresh_trial();
        }
    }
}
