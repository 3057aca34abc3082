//! The engine: the run, in a thread of its own.
//!
//! It answers requests of the page, one by one. It knows no browser but in `worker`, so that all of it is tested
//! natively.

mod agreement;
mod ballots;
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
mod replicas;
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
use quorate_sim::watch::Cluster;
use quorate_sim::{
    Action, DecisionView, FlightKind, Focus, HistoryCursor, Lab, Mutant, NodeView, ProcessState,
    Scenario, Snapshot, Verdict, presets,
};
use quorate_traces::Trace;

use crate::notice::{Notice, Offer};
use crate::protocol::builder::Form;
use crate::protocol::stage::StageNotes;
use crate::protocol::stories::Phase;
use crate::protocol::{Cadence, Direction, Link, Picture, Reply, Request, Run, RunSource};
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;
use cards::Cards;
use driver::{COPIES, Driver, Hold, Mode, Stop};
use opening::Asked;
use parking::Parked;
use policies::Rivals;
use stories::Pacing;
use tuning::Tuner;

/// A run, and what was given to it from outside.
#[derive(Debug)]
pub struct Engine {
    driver: Driver,
    /// What the page concentrates on. A picture has the details of this subject only.
    subject: Subject,
    /// What the page's copy of the history has.
    history_cursor: HistoryCursor,
    /// The decision that the page looks at; nothing means the latest.
    decision: Option<Micros>,
    /// What is told of the run as a whole.
    run: Run,
    /// The trace that was loaded last; runs that are driven by it are reopened with it.
    trace: Option<Arc<Trace>>,
    /// The trace that drives the current run.
    shown_trace: Option<Arc<Trace>>,
    /// A scenario from a link that waits for its trace, and the link.
    waiting: Option<Scenario>,
    arrival: Option<Link>,
    /// The file that left a question open, and what was answered so far.
    asked: Option<Asked>,
    /// The rule that the nodes of the run break.
    mutant: Mutant,
    /// The same run with or without its bug, if it is from the list of bugs.
    #[cfg(feature = "mutants")]
    trial: Option<bugs::Trial>,
    /// The future that an action in the past has replaced.
    other: Option<Other>,
    /// The run that each subject last had.
    parked: [Option<Parked>; Subject::ALL.len()],
    /// This run under the other scaling policies.
    rivals: Rivals,
    tuner: Tuner,
    cards: Cards,
    pacing: Pacing,
    /// What the next reply brings beside the picture.
    unsent: Unsent,
}

/// What the page has not been told yet.
#[derive(Debug, Default)]
struct Unsent {
    of_run: bool,
    subject: Option<Subject>,
    tab: Option<Tab>,
    notice: Option<Notice>,
    text: Option<String>,
    form: Option<Form>,
    wanted: Option<String>,
}

impl Default for Engine {
    /// The run that a page shows where it is asked for nothing else: the first of the presets.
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
            trace: None,
            shown_trace: None,
            waiting: None,
            arrival: None,
            asked: None,
            mutant: Mutant::NONE,
            #[cfg(feature = "mutants")]
            trial: None,
            other: None,
            parked: Default::default(),
            rivals: Rivals::default(),
            tuner: Tuner::default(),
            cards: Cards::default(),
            pacing: Pacing::default(),
            unsent: Unsent::default(),
        };
        engine.describe();
        engine
    }
}

impl Engine {
    /// Does what is asked, and tells what is new. `clock` reads the wall clock in milliseconds.
    pub fn answer(&mut self, request: Request, clock: &dyn Fn() -> f64) -> Reply {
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
            Request::Answer(number) => self.settle(number),
            Request::Gesture(gesture) => self.gesture(gesture),
            Request::Continue => {
                self.forget_later_steps();
                self.decision = None;
                self.pacing = Pacing::Stepwise;
                self.driver.set_mode(Mode::Running);
            }
            Request::Explore => {
                self.driver.is_exploring = true;
                self.driver.look_again();
            }
            Request::Undo => self.edit(Direction::Back),
            Request::Redo => self.edit(Direction::Forward),
            Request::SwapFutures => self.swap_futures(),
            Request::CompareFutures => self.compare_futures(),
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
                self.driver.look_again();
            }
            Request::PauseOn(kinds) => self.driver.breakpoints.marks = kinds,
            Request::GoToMerge(direction) => self.go_to_merge(direction),
            Request::HoldCards(nodes) => {
                self.cards.held = nodes;
                self.driver.look_again();
            }
            Request::SetFocus(focus) => self.driver.set_focus(focus),
            Request::ShowBallot(number) => self.driver.choose_ballot(number),
            Request::SetDecision(at) => {
                self.decision = at;
                self.driver.look_again();
            }
            #[cfg(feature = "mutants")]
            Request::RemoveBug => self.remove_bug(),
            #[cfg(not(feature = "mutants"))]
            Request::RemoveBug => {}
            Request::Build(submission) => self.submit_form(&submission),
            Request::Write => self.write_scenario(),
        }
        self.reply()
    }

    fn turn(&mut self, cadence: Cadence, wall_ms: f64, clock: &dyn Fn() -> f64) {
        self.driver.watch(self.subject);
        let started_ms = clock();
        if self.tuner.is_busy() {
            self.continue_tuning(&|| clock() - started_ms < cadence.budget_ms(true));
        } else if !self.waits_for_rivals() && self.lead_story(wall_ms) {
            let stop = self.driver.turn(cadence, wall_ms, clock);
            self.report(stop);
            if stop == Some(Stop::Breakpoint) {
                self.pass_pause(wall_ms);
            }
        }
        if self.subject == Subject::Scaling && self.tuner.is_idle() {
            self.advance_rivals(cadence, &|| clock() - started_ms);
        }
        for gesture in std::mem::take(&mut self.driver.postponed) {
            self.gesture(gesture);
        }
    }

    /// Most steps of a story are reached within one turn. Then the page never shows the way there.
    fn start_seek(&mut self, clock: &dyn Fn() -> f64) {
        if self.driver.lab().seeking().is_some() {
            let deadline_ms = clock() + Cadence::Frame.budget_ms(true);
            let stop = self.driver.continue_seek(&|| clock() < deadline_ms);
            self.report(stop);
        }
    }

    /// How far a seek has come, in thousandths. New settings are simulated by a seek too.
    fn seeking(&self) -> Option<u32> {
        self.tuner.progress().or(self.driver.lab().seeking())
    }

    fn write_scenario(&mut self) {
        let lab = self.driver.lab();
        self.unsent.text = Some(lab.scenario().to_json());
    }

    /// Everything that is new.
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
            reached: self.driver.reached(),
            subject: unsent.subject,
            tab: unsent.tab,
            notice: unsent.notice,
            text: unsent.text,
            form: unsent.form,
            wanted: unsent.wanted,
        }
    }

    fn picture(&mut self) -> Picture {
        let mut snapshot = self.driver.snapshot();
        let evaluations = std::mem::take(&mut snapshot.scaling.decisions);
        // The simulator samples this once a second, but the headline and the chart must agree with the nodes.
        let is_ready =
            |it: &&NodeView| matches!(it.process, ProcessState::Running | ProcessState::Paused);
        snapshot.scaling.ready = snapshot.nodes.iter().filter(is_ready).map(|_| 1).sum();
        if self.subject == Subject::Elections {
            // On a slow network, the messages of the set and the metrics would bury those of Raft.
            let others = [
                FlightKind::SetDelta,
                FlightKind::SetAck,
                FlightKind::Control,
            ];
            snapshot.flights.retain(|it| !others.contains(&it.kind));
        }
        let stage = self.stage_notes(&snapshot, &evaluations);
        let lab = self.driver.lab();
        let describe = |chosen| match self.subject {
            Subject::Scaling => decisions::describe(lab, &evaluations, chosen),
            _ => (Vec::new(), None),
        };
        let (decisions, decision) = describe(self.decision);
        // The card follows every check, but the headline follows the last order until it is carried out.
        let resizing = decisions.iter().rfind(|it| it.current != it.target);
        let order = resizing.and_then(|it| describe(Some(it.at)).1);
        let autoscaler = status::Autoscaler {
            decision: order.as_ref(),
            evaluation: evaluations.last(),
            cooldown_until: stage.fleet.cooldown_until,
        };
        let report = (self.subject == Subject::Tombstones).then(|| tombstones::report(lab));
        let (tombstones, classic) = report.flatten().unzip();
        let featured = tombstones
            .as_deref()
            .and_then(|it| tombstones::featured(it, &snapshot));
        let (headline, featured) = featured.unzip();
        snapshot.status =
            status::caption(&self.driver, &snapshot, self.subject, autoscaler, headline);
        #[cfg(feature = "mutants")]
        let comparison = self
            .trial
            .as_mut()
            .map(|it| it.compare(lab, &mut snapshot.status));
        #[cfg(not(feature = "mutants"))]
        let comparison = None;
        let excuse = match lab.world().verdict() {
            Verdict::ExpectedLoss { breach, .. } => Some(breach.to_string()),
            Verdict::Clean | Verdict::Violated { .. } => None,
        };
        if let Some(text) = tuning::headline(&stage.fleet) {
            snapshot.status = text;
        }
        let story = self.tell_story(&mut snapshot.status);
        if self.driver.hold == Hold::Waiting {
            let headline = snapshot.status.lines().next().unwrap_or_default();
            snapshot.status =
                format!("{headline}\nThe run is paused. Press Run to see what follows.");
        }
        let is_compared = story.iter().any(|it| it.is_about("merge.classic"));
        Picture {
            story,
            merge: self
                .subject
                .shows_sets()
                .then(|| merges::details(lab, is_compared))
                .flatten(),
            ballot: (self.subject == Subject::Elections)
                .then(|| ballots::view(lab, self.driver.chosen_ballot()))
                .flatten(),
            snapshot: Arc::new(snapshot),
            history: lab.history().update(&mut self.history_cursor),
            decision,
            decisions,
            excuse,
            comparison,
            classic: classic.unwrap_or_default(),
            tombstones,
            featured,
            stage,
        }
    }

    fn stage_notes(&mut self, snapshot: &Snapshot, evaluations: &[DecisionView]) -> StageNotes {
        let mut notes = StageNotes::default();
        match self.subject {
            Subject::Merges | Subject::Tombstones => {
                let lab = self.driver.lab();
                notes = replicas::notes(lab, snapshot);
                self.cards.follow(lab, snapshot, &notes.replicas);
                if let Some(tracker) = Cluster(lab.world()).watcher::<tombstones::Tracker>() {
                    notes.lanes = tracker.lanes.view(&self.cards.open, &snapshot.flights);
                }
                if self.pauses_at("ignored") {
                    notes
                        .lanes
                        .events
                        .extend(lanes::last_ignored(lab, &notes.lanes));
                }
            }
            Subject::Elections => notes.log = logs::note(self.driver.lab(), &snapshot.log),
            Subject::Scaling => {
                notes.fleet = self.fleet_note(evaluations);
                notes.log.order = evaluations.iter().rev().find_map(|it| it.index);
            }
        }
        notes.is_slowed = self.driver.is_slowed();
        notes
    }

    /// Acts on the cluster for the visitor, now. A story follows, or steps aside. Returns whether that was possible.
    fn act(&mut self, action: &Action) -> bool {
        let was_guided = !matches!(self.story_phase(), Phase::Turn | Phase::Aside);
        self.keep_up_with(action);
        let is_done = self.apply(action);
        if is_done && was_guided {
            self.pacing = Pacing::Stepwise;
            self.driver.set_mode(Mode::Paused);
        }
        is_done
    }

    /// A refused action is reported, and has no effect.
    fn apply(&mut self, action: &Action) -> bool {
        let lab = self.driver.lab();
        let replaced = (lab.now() < lab.history().end()).then(|| lab.fork());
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
            self.keep_future(future);
        }
        true
    }

    /// Takes the last action back, or does it again.
    fn edit(&mut self, direction: Direction) {
        if direction == Direction::Back && self.undo_tuning() {
            return;
        }
        if self.driver.edit(direction) {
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

    /// Says why the run stopped by itself.
    fn report(&mut self, stop: Option<Stop>) {
        let notice = match stop {
            None => return,
            Some(Stop::Breakpoint) => {
                // If it paused at a decision, that one is to be shown.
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
                // Nothing is wrong with the program then, as the command line says, too.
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

    /// Brings up to date what is told of the run: its link has all that was done by hand.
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
        self.run.is_edited = self.is_edited();
        self.rivals.are_outdated = true;
        #[cfg(feature = "mutants")]
        {
            self.run.bugs = bugs::bugs();
            self.refresh_trial();
        }
    }
}
