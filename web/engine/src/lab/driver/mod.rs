//! The driver, which advances a run in step with the wall clock.
//!
//! Simulating `wall time × speed` in every animation frame would fail in two ways. A busy run takes longer to simulate
//! than the frame lasts, so the page would freeze. And after a pause in a background tab, one frame would have to
//! simulate minutes.
//!
//! So each *turn* processes small chunks of events until its wall-time budget is spent. It counts only a bounded step
//! of wall time, and never makes up for lost time. A run that cannot keep its speed just plays more slowly.
//!
//! A run that stands still is always in [`Mode::Paused`]. It gets there in one of three ways:
//!
//! - **The visitor presses Pause.** [`ManualPause`] remembers that, so that an action on the stage does not resume it.
//! - **The run reaches one of its [`Breakpoints`],** such as the end of a story's step. They stay set when it resumes.
//! - **The run reaches the end of [`Driver::run_until`],** which plays just long enough to show the effect of an edit.
//!   Any change of the mode cancels that end.
//!
//! The wall clock is passed in as a function, so the driver is tested natively, without a browser.

mod breakpoints;
mod script;
mod slow_motion;

use std::sync::Arc;

use quorate_autoscale::Policy;
use quorate_base::Micros;
use quorate_sim::{Action, ActionError, Focus, Lab, Mutant, Progress, Scenario, Snapshot};
use quorate_traces::Trace;

use crate::lab::protocol::{Cadence, Direction};
use crate::lab::views::tombstones::Tracker;
use crate::shared::ballots::Recorder;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;
use breakpoints::Breakpoints;
pub(super) use breakpoints::MergeBreakpoint;
pub(super) use script::Script;

/// The memory budget for the checkpoints that rewinding uses, in bytes. It is small, because a browser has many tabs.
pub(super) const COPIES: usize = 24 << 20;

/// The default number of events between two reads of the clock. They take a fraction of a millisecond.
const EVENTS_PER_CHUNK: u64 = 64;

/// A run and its playback state.
#[derive(Debug)]
pub(super) struct Driver {
    lab: Lab,
    /// The bug that is injected into the nodes, or [`Mutant::NONE`].
    pub(super) mutant: Mutant,
    /// The trace that drives the run.
    pub(super) trace: Option<Arc<Trace>>,
    mode: Mode,
    speed: Speed,
    focus: Focus,
    pub(super) breakpoints: Breakpoints,
    /// The actions that the visitor did not add.
    pub(super) script: Script,
    /// Whether the visitor has put the story aside.
    pub(super) is_exploring: bool,
    /// The scaling policies that were selected before the current one, with their settings.
    pub(super) earlier_policies: Vec<Policy>,
    pub(super) manual_pause: ManualPause,
    /// The number of events between two reads of the clock.
    pub(super) chunk: u64,
    /// The time that the latest seek was asked to reach.
    seek_target: Micros,
    /// When the last turn began; `None` before the first.
    last_turn_ms: Option<f64>,
    /// Whether the run has changed since the last snapshot was taken.
    is_frame_stale: bool,
    pace: Pace,
    /// The time given to [`Self::run_until`], while the run is heading for it.
    runs_until: Option<Micros>,
    /// The subject whose messages are shown in slow motion.
    subject: Option<Subject>,
    ballot: Option<ChosenBallot>,
}

/// A ballot that the user chose to look at.
#[derive(Clone, Copy, Debug)]
struct ChosenBallot {
    number: u64,
    /// The run's digest at that moment. The choice holds only while the digest is unchanged.
    digest: u64,
}

/// Measures the achieved speed, in windows of one wall-clock second.
#[derive(Clone, Copy, Debug, Default)]
struct Pace {
    /// The start of the current window: the wall clock in milliseconds, and the simulated time.
    from: Option<(f64, Micros)>,
    /// The achieved speed in the previous window, in thousandths of the selected speed, if it fell short.
    permille: Option<u32>,
}

/// A run that achieves this many thousandths of the selected speed counts as keeping up.
const ON_PACE_PERMILLE: u32 = 900;

impl Pace {
    fn measure(&mut self, wall_ms: f64, now: Micros, speed: Speed) {
        const SECOND_MS: f64 = 1_000.0;
        let (since_ms, from) = *self.from.get_or_insert((wall_ms, now));
        if wall_ms - since_ms < SECOND_MS {
            return;
        }
        let wanted = speed.simulated(wall_micros(wall_ms - since_ms)).0.max(1);
        let permille = u32::try_from(now.since(from).0.saturating_mul(1_000) / wanted);
        self.permille = permille
            .ok()
            .filter(|permille| *permille < ON_PACE_PERMILLE);
        self.from = Some((wall_ms, now));
    }
}

/// How the run advances in each turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    /// It does not advance.
    Paused,
    /// It follows the wall clock at the chosen speed.
    Running,
    /// It goes to its end as fast as the budget allows.
    FlatOut,
}

/// Whether the visitor has pressed Pause. Unlike the run's own pauses, such a pause outlasts an action on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ManualPause {
    /// The visitor has not pressed Pause.
    None,
    /// The visitor has pressed Pause.
    Pressed,
    /// The visitor has pressed Pause and then acted, so the headline says that the effect needs Run.
    PressedThenActed,
}

impl Cadence {
    /// Returns how long one turn may work, in milliseconds. The page draws in the meantime. A seek or a run to the end
    /// gets longer turns: a few frames per second are enough there, and with short turns it would mostly wait for the
    /// page.
    pub(super) const fn budget_ms(self, is_fast_forwarding: bool) -> f64 {
        match self {
            Self::Frame if !is_fast_forwarding => 12.0,
            Self::Frame | Self::Background => 60.0,
        }
    }

    /// The most elapsed wall time that one turn accounts for, in milliseconds. A longer gap is cut to this.
    const fn longest_step_ms(self) -> f64 {
        match self {
            Self::Frame => 100.0,
            Self::Background => 1_000.0,
        }
    }
}

/// Why a run stopped by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stop {
    /// An invariant broke.
    Violated,
    /// It reached the end of the scenario.
    Finished,
    /// It reached a breakpoint, or the end of [`Driver::run_until`].
    Breakpoint,
}

impl Driver {
    /// Creates a paused driver for a new run.
    pub(super) fn new(lab: Lab, speed: Speed, focus: Focus) -> Self {
        Self {
            script: Script::named_by(lab.scenario()),
            lab: watched(lab),
            mutant: Mutant::NONE,
            trace: None,
            mode: Mode::Paused,
            speed,
            focus,
            breakpoints: Breakpoints::default(),
            is_exploring: false,
            earlier_policies: Vec::new(),
            manual_pause: ManualPause::None,
            chunk: EVENTS_PER_CHUNK,
            seek_target: Micros::ZERO,
            last_turn_ms: None,
            is_frame_stale: true,
            pace: Pace::default(),
            runs_until: None,
            subject: None,
            ballot: None,
        }
    }

    /// The run.
    pub(super) const fn lab(&self) -> &Lab {
        &self.lab
    }

    /// A new run of `scenario` with this run's trace and injected bug, if the scenario is valid.
    pub(super) fn variant(&self, scenario: Scenario) -> Option<Lab> {
        Lab::with_mutant(scenario, self.trace.as_ref(), COPIES, self.mutant).ok()
    }

    /// Returns the playback mode.
    pub(super) const fn mode(&self) -> Mode {
        self.mode
    }

    /// Sets the playback mode, and cancels the end of [`Self::run_until`]. Playing also ends a manual pause.
    pub(super) fn set_mode(&mut self, mode: Mode) {
        self.mode = mode;
        if mode != Mode::Paused {
            self.manual_pause = ManualPause::None;
        }
        self.runs_until = None;
        self.is_frame_stale = true;
        self.pace = Pace::default();
    }

    /// Runs until every replica has had two rounds of sync, and then pauses.
    pub(super) fn run_until_synced(&mut self) {
        // A round takes up to one and a half intervals.
        let rounds = Micros(self.lab.scenario().sets.sync_interval.0.saturating_mul(3));
        self.run_until(self.lab.now() + rounds);
    }

    /// Runs, and pauses at this time.
    pub(super) fn run_until(&mut self, at: Micros) {
        self.set_mode(Mode::Running);
        self.runs_until = Some(at);
    }

    /// Whether the run is paused, or plays only up to the end of [`Self::run_until`].
    pub(super) fn is_paused_or_about_to_pause(&self) -> bool {
        self.mode == Mode::Paused || self.runs_until.is_some()
    }

    /// Shows the messages of this subject in slow motion.
    pub(super) const fn set_slow_motion_subject(&mut self, subject: Subject) {
        self.subject = Some(subject);
    }

    /// Whether the run moves in slow motion now.
    pub(super) fn is_slowed(&self) -> bool {
        let subject = self.subject.filter(|_| self.mode == Mode::Running);
        subject.is_some_and(|subject| {
            slow_motion::applies(&self.lab, subject, self.speed)
                && slow_motion::is_due(&self.lab, subject)
        })
    }

    /// Runs or pauses, as the visitor's button does.
    pub(super) fn toggle(&mut self) {
        if self.mode == Mode::Paused {
            self.set_mode(Mode::Running);
        } else {
            self.set_mode(Mode::Paused);
            self.manual_pause = ManualPause::Pressed;
        }
    }

    /// Returns the selected speed.
    pub(super) const fn speed(&self) -> Speed {
        self.speed
    }

    /// Returns the achieved speed in thousandths of the selected one, if it falls clearly short.
    pub(super) const fn achieved_permille(&self) -> Option<u32> {
        self.pace.permille
    }

    /// Changes the speed from the next turn on.
    pub(super) fn set_speed(&mut self, speed: Speed) {
        self.speed = speed;
        self.pace = Pace::default();
    }

    /// Changes which part of the log snapshots show.
    pub(super) fn set_focus(&mut self, focus: Focus) {
        self.is_frame_stale |= self.focus != focus;
        self.focus = focus;
    }

    /// Which part of the log snapshots show.
    pub(super) const fn focus(&self) -> &Focus {
        &self.focus
    }

    /// Pauses, and shows the ballot with this number until the run moves.
    pub(super) fn choose_ballot(&mut self, number: u64) {
        self.set_mode(Mode::Paused);
        self.ballot = Some(ChosenBallot {
            number,
            digest: self.lab.digest(),
        });
    }

    /// The number of the ballot that the user chose at this moment of the run.
    pub(super) fn chosen_ballot(&self) -> Option<u64> {
        let ChosenBallot { number, digest } = self.ballot?;
        (digest == self.lab.digest()).then_some(number)
    }

    /// Whether the page needs a new frame.
    pub(super) const fn has_changed(&self) -> bool {
        self.is_frame_stale
    }

    /// Makes the next reply include a frame, even if the run has not moved.
    pub(super) const fn request_frame(&mut self) {
        self.is_frame_stale = true;
    }

    /// Takes a snapshot of the run, and marks the frame as up to date.
    pub(super) fn snapshot(&mut self) -> Snapshot {
        self.is_frame_stale = false;
        self.lab.snapshot(&self.focus)
    }

    /// The time up to which the visitor has watched or edited the run. An action before that starts a new branch.
    pub(super) fn visited_until(&self) -> Micros {
        let mut actions = self.lab.scenario().actions.iter();
        let last_own = actions.rfind(|timed| !self.script.contains(timed));
        let watched = self.lab.history().end();
        last_own.map_or(watched, |timed| timed.at.max(watched))
    }

    /// Acts on the cluster now, in place of the visitor's later actions. A refused action changes nothing.
    pub(super) fn act(&mut self, action: Action) -> Result<(), ActionError> {
        self.lab
            .branch(action.into(), &|timed| self.script.contains(timed))?;
        self.is_frame_stale = true;
        Ok(())
    }

    /// Swaps the run with another run of the same scenario.
    pub(super) const fn exchange(&mut self, other: &mut Lab) {
        std::mem::swap(&mut self.lab, other);
        self.is_frame_stale = true;
    }

    /// Undoes the last action, or redoes it, and starts a seek to that moment. False if there is none.
    pub(super) fn undo_or_redo(&mut self, direction: Direction) -> bool {
        let found = match direction {
            Direction::Back => self.undo(),
            Direction::Forward => self.lab.redo(),
        };
        if found && direction == Direction::Forward {
            self.seek_target = self.lab.undoable_at().unwrap_or(self.seek_target);
        }
        self.is_frame_stale |= found;
        found
    }

    /// Undoes the last action. It seeks to the action's time instead of the event before it, because a story may be
    /// paused at exactly that time.
    fn undo(&mut self) -> bool {
        let at = self.lab.undoable_at();
        let found = self.lab.undo();
        if let Some(at) = at {
            self.seek(at);
        }
        found
    }

    /// Starts a seek; the following turns carry it out.
    pub(super) fn seek(&mut self, to: Micros) {
        self.lab.seek(to);
        self.seek_target = to;
        self.is_frame_stale = true;
    }

    /// The current time, or the one that a seek is heading for.
    pub(super) fn destination(&self) -> Micros {
        self.lab
            .seeking()
            .map_or(self.lab.now(), |_| self.seek_target)
    }

    /// Advances at once to a moment in the near future.
    pub(super) fn skip_to(&mut self, at: Micros) {
        self.lab.advance(at, u64::MAX);
    }

    /// Pauses and processes one event.
    pub(super) fn step_forward(&mut self) -> Option<Stop> {
        self.set_mode(Mode::Paused);
        stop_of(self.lab.step_forward())
    }

    /// Pauses and starts a seek to one event back.
    pub(super) fn step_back(&mut self) {
        self.set_mode(Mode::Paused);
        self.seek_target = self.destination();
        self.lab.step_back();
    }

    /// Seeks to the end of what has been simulated. If the run is already there, it runs to the end of the scenario.
    pub(super) fn seek_end(&mut self) {
        let seen = self.lab.history().end();
        if self.lab.now() < seen {
            self.seek(seen);
        } else {
            self.set_mode(Mode::FlatOut);
        }
    }

    /// Runs one turn. `wall_ms` is the wall-clock time of the turn, and increases from call to call. `clock` reads the
    /// wall clock while the turn works. Returns why the run stopped by itself, if it did.
    pub(super) fn turn(
        &mut self,
        cadence: Cadence,
        wall_ms: f64,
        clock: &dyn Fn() -> f64,
    ) -> Option<Stop> {
        let elapsed_ms = self.last_turn_ms.map_or(0.0, |last| wall_ms - last);
        self.last_turn_ms = Some(wall_ms);
        let is_seeking = self.lab.seeking().is_some();
        let budget_ms = cadence.budget_ms(is_seeking || self.mode == Mode::FlatOut);
        let deadline_ms = clock() + budget_ms;
        let has_time_left = || clock() < deadline_ms;

        let stop = if is_seeking {
            self.continue_seek(&has_time_left)
        } else {
            let step = wall_micros(elapsed_ms.min(cadence.longest_step_ms()));
            match self.mode {
                Mode::Paused => None,
                Mode::Running => self.run(cadence, wall_ms, step, &has_time_left),
                Mode::FlatOut => self.advance(self.lab.end(), &has_time_left),
            }
        };
        if stop.is_some() {
            self.set_mode(Mode::Paused);
            self.breakpoints.merge = None;
        }
        stop
    }

    /// Advances the run by the simulated time that corresponds to the wall-clock time `elapsed`.
    fn run(
        &mut self,
        cadence: Cadence,
        wall_ms: f64,
        elapsed: Micros,
        has_time_left: &dyn Fn() -> bool,
    ) -> Option<Stop> {
        let watched = self.subject.filter(|subject| {
            cadence == Cadence::Frame && slow_motion::applies(&self.lab, *subject, self.speed)
        });
        let is_slowed = watched.is_some_and(|subject| slow_motion::is_due(&self.lab, subject));
        let mut span = self.speed.simulated(elapsed);
        if is_slowed {
            span = span.min(slow_motion::simulated(&self.lab, elapsed));
            self.pace = Pace::default();
        } else {
            self.pace.measure(wall_ms, self.lab.now(), self.speed);
        }
        let end = self.runs_until.unwrap_or(Micros::MAX).min(self.lab.end());
        let until = end.min(self.lab.now() + span);
        // At normal speed, a message would leave and arrive within one turn. So advance event by event, and end the
        // turn as soon as slow motion is due.
        while let Some(subject) = watched.filter(|_| !is_slowed)
            && let Some(next) = self.lab.world().next_time().filter(|next| *next < until)
        {
            let stop = self.advance(next, has_time_left);
            if stop.is_some() || slow_motion::is_due(&self.lab, subject) || !has_time_left() {
                return stop;
            }
        }
        let stop = self.advance(until, has_time_left);
        let has_arrived = self.runs_until.is_some_and(|at| self.lab.now() >= at);
        stop.or(has_arrived.then_some(Stop::Breakpoint))
    }

    /// Advances in chunks until the run reaches `until`, stops by itself, or has used up the turn's budget.
    fn advance(&mut self, until: Micros, has_time_left: &dyn Fn() -> bool) -> Option<Stop> {
        let before = (self.lab.now(), self.lab.events());
        let mut chunk = || self.breakpoints.advance(&mut self.lab, until, self.chunk);
        let mut progress = chunk();
        while progress == Some(Progress::Paused) && has_time_left() {
            progress = chunk();
        }
        self.is_frame_stale |= before != (self.lab.now(), self.lab.events());
        progress.map_or(Some(Stop::Breakpoint), stop_of)
    }

    /// Carries out a seek for as long as there is time.
    pub(super) fn continue_seek(&mut self, has_time_left: &dyn Fn() -> bool) -> Option<Stop> {
        self.is_frame_stale = true;
        self.pace = Pace::default();
        let mut progress = self.lab.continue_seek(self.chunk);
        while progress == Progress::Paused && has_time_left() {
            progress = self.lab.continue_seek(self.chunk);
        }
        // A seek to the end of the scenario is an ordinary arrival, so it does not report `Finished`.
        stop_of(progress).filter(|stop| *stop == Stop::Violated)
    }
}

/// Prepares a run for the page, by installing the watchers that its frames need.
pub(super) fn watched(mut lab: Lab) -> Lab {
    // The page does not show client operations, so do not store them.
    lab.keep_operations(0);
    lab.watch_sets(|| Box::<Tracker>::default());
    lab.watch_elections(|| Box::<Recorder>::default());
    lab
}

/// Continues the seek of a run that is not shown for as long as there is time. Returns whether it has ended.
pub(super) fn catch_up(lab: &mut Lab, has_time_left: &dyn Fn() -> bool) -> bool {
    while lab.continue_seek(EVENTS_PER_CHUNK) == Progress::Paused && has_time_left() {}
    lab.seeking().is_none()
}

const fn stop_of(progress: Progress) -> Option<Stop> {
    match progress {
        Progress::Reached | Progress::Paused => None,
        Progress::Violated => Some(Stop::Violated),
        Progress::Finished => Some(Stop::Finished),
    }
}

/// Converts the browser's milliseconds to whole microseconds.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the cast saturates: a clock that went backwards counts as no time"
)]
fn wall_micros(ms: f64) -> Micros {
    Micros((ms * 1_000.0) as u64)
}

#[cfg(test)]
mod tests;
