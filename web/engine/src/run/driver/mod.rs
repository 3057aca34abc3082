//! Who moves the run forward, and by how much.
//!
//! The naive way is to simulate `wall time × speed` in every animation frame. It fails twice: a
//! busy run takes longer to simulate than it is allowed to last, so the page freezes; and after a
//! second in a background tab one frame would have to swallow minutes. The driver therefore works
//! in small chunks of events until its budget of wall time is spent, never counts more than a
//! bounded step of wall time at once, and carries no debt over: a run that cannot keep its speed
//! is simply slower, never late.
//!
//! It knows no browser: the wall clock comes in as a function, so all of this is tested natively.

use quorate_autoscale::Policy;
use quorate_base::Micros;
use quorate_sim::{Action, ActionError, Focus, Lab, Progress, Snapshot};

use super::ballots::Recorder;
use super::breakpoints::Breakpoints;
use super::slow_motion;
use super::tombstones::Tracker;
use crate::protocol::stage::Gesture;
use crate::protocol::{Cadence, Direction};
use crate::speed::Speed;
use crate::subject::Subject;

/// What the copies for going back may take together, in bytes: a page is one of many in a browser.
pub(super) const COPIES: usize = 24 << 20;

/// Events between two looks at the clock: a fraction of a millisecond of work.
const EVENTS_PER_CHUNK: u64 = 64;

/// One run, and what it is doing.
#[derive(Debug)]
pub(super) struct Driver {
    lab: Lab,
    mode: Mode,
    speed: Speed,
    focus: Focus,
    pub(super) breakpoints: Breakpoints,
    /// What the visitor did during a seek, to be done when it ends.
    pub(super) postponed: Vec<Gesture>,
    /// Whether the visitor has put the story aside.
    pub(super) is_exploring: bool,
    /// The scaling policies that were selected before the current one, with their settings.
    pub(super) earlier_policies: Vec<Policy>,
    /// Whether the visitor has pressed Pause.
    pub(super) hold: Hold,
    /// The number of events between two looks at the clock.
    pub(super) chunk: u64,
    /// The time that the latest seek was asked to reach.
    sought: Micros,
    /// When the last turn began; `None` before the first.
    last_turn_ms: Option<f64>,
    /// Something happened that no published snapshot shows yet.
    unseen: bool,
    pace: Pace,
    /// When the run pauses again, after it has shown the effect of an edit.
    settles_at: Option<Micros>,
    /// The subject whose messages are shown in slow motion.
    subject: Option<Subject>,
    /// The number of the ballot that the user chose, and the run's digest at that moment.
    ballot: Option<(u64, u64)>,
}

/// How fast the run really is, measured over a second of the wall clock.
#[derive(Clone, Copy, Debug, Default)]
struct Pace {
    /// Where the second began, by both clocks.
    from: Option<(f64, Micros)>,
    /// What was reached of the chosen speed in the last one, in thousandths.
    permille: Option<u32>,
}

/// A speed that is missed by less than this is reached, in thousandths.
const CLOSE: u32 = 900;

impl Pace {
    fn measure(&mut self, wall_ms: f64, now: Micros, speed: Speed) {
        const SECOND_MS: f64 = 1_000.0;
        let (since_ms, from) = *self.from.get_or_insert((wall_ms, now));
        if wall_ms - since_ms < SECOND_MS {
            return;
        }
        let wanted = speed.simulated(wall_micros(wall_ms - since_ms)).0.max(1);
        let permille = u32::try_from(now.since(from).0.saturating_mul(1_000) / wanted);
        self.permille = permille.ok().filter(|permille| *permille < CLOSE);
        self.from = Some((wall_ms, now));
    }
}

/// What the run does between two turns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    /// Nothing.
    Paused,
    /// It follows the wall clock at the chosen speed.
    Running,
    /// It goes to its end as fast as the budget allows.
    FlatOut,
}

/// A pause that the visitor asked for. Unlike the run's own pauses, it outlasts an action on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hold {
    Released,
    Pressed,
    /// The visitor has acted since, and may be waiting for an effect.
    Waiting,
}

impl Cadence {
    /// Wall time one turn may work, in milliseconds: the page draws meanwhile. On the way to a moment, or to the end,
    /// some pictures a second are enough, and waiting for the page would take most of the time.
    pub(super) const fn budget_ms(self, is_on_its_way: bool) -> f64 {
        match self {
            Self::Frame if !is_on_its_way => 12.0,
            Self::Frame | Self::Background => 60.0,
        }
    }

    /// The longest step of wall time that is believed, in milliseconds.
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
    /// It reached a breakpoint.
    Breakpoint,
}

impl Driver {
    /// Takes charge of a fresh run, paused.
    pub(super) fn new(mut lab: Lab, speed: Speed, focus: Focus) -> Self {
        // The page shows none of them.
        lab.keep_operations(0);
        lab.watch_sets(|| Box::<Tracker>::default());
        lab.watch_elections(|| Box::<Recorder>::default());
        Self {
            lab,
            mode: Mode::Paused,
            speed,
            focus,
            breakpoints: Breakpoints::default(),
            postponed: Vec::new(),
            is_exploring: false,
            earlier_policies: Vec::new(),
            hold: Hold::Released,
            chunk: EVENTS_PER_CHUNK,
            sought: Micros::ZERO,
            last_turn_ms: None,
            unseen: true,
            pace: Pace::default(),
            settles_at: None,
            subject: None,
            ballot: None,
        }
    }

    /// The run.
    pub(super) const fn lab(&self) -> &Lab {
        &self.lab
    }

    /// What the run does.
    pub(super) const fn mode(&self) -> Mode {
        self.mode
    }

    /// Changes what the run does.
    pub(super) fn set_mode(&mut self, mode: Mode) {
        self.mode = mode;
        if mode != Mode::Paused {
            self.hold = Hold::Released;
        }
        self.settles_at = None;
        self.unseen = true;
        self.pace = Pace::default();
    }

    /// Runs until every replica has had two rounds of sync, and then pauses.
    pub(super) fn settle(&mut self) {
        // A round takes up to one and a half intervals.
        let rounds = Micros(self.lab.scenario().sets.sync_interval.0.saturating_mul(3));
        self.run_until(self.lab.now() + rounds);
    }

    /// Runs, and pauses at this time.
    pub(super) fn run_until(&mut self, at: Micros) {
        self.set_mode(Mode::Running);
        self.settles_at = Some(at);
    }

    /// Whether the run is paused, or will pause again by itself.
    pub(super) fn is_paused_or_settling(&self) -> bool {
        self.mode == Mode::Paused || self.settles_at.is_some()
    }

    /// Shows the messages of this subject in slow motion.
    pub(super) const fn watch(&mut self, subject: Subject) {
        self.subject = Some(subject);
    }

    /// Whether the run moves in slow motion now.
    pub(super) fn is_slowed(&self) -> bool {
        let subject = self.subject.filter(|_| self.mode == Mode::Running);
        subject.is_some_and(|it| {
            slow_motion::applies(&self.lab, it, self.speed) && slow_motion::is_due(&self.lab, it)
        })
    }

    /// Runs or pauses.
    pub(super) fn toggle(&mut self) {
        if self.mode == Mode::Paused {
            self.set_mode(Mode::Running);
        } else {
            self.set_mode(Mode::Paused);
            self.hold = Hold::Pressed;
        }
    }

    /// How fast it is to run.
    pub(super) const fn speed(&self) -> Speed {
        self.speed
    }

    /// What it reaches of that, in thousandths, if it is clearly less.
    pub(super) const fn reached(&self) -> Option<u32> {
        self.pace.permille
    }

    /// Changes the speed from the next turn on.
    pub(super) fn set_speed(&mut self, speed: Speed) {
        self.speed = speed;
        self.pace = Pace::default();
    }

    /// Changes which part of the log snapshots show.
    pub(super) fn set_focus(&mut self, focus: Focus) {
        self.unseen |= self.focus != focus;
        self.focus = focus;
    }

    /// Which part of the log snapshots show.
    pub(super) const fn focus(&self) -> &Focus {
        &self.focus
    }

    /// Pauses, and shows the ballot with this number until the run moves.
    pub(super) fn choose_ballot(&mut self, number: u64) {
        self.set_mode(Mode::Paused);
        self.ballot = Some((number, self.lab.digest()));
    }

    /// The number of the ballot that the user chose at this moment of the run.
    pub(super) fn chosen_ballot(&self) -> Option<u64> {
        let (number, digest) = self.ballot?;
        (digest == self.lab.digest()).then_some(number)
    }

    /// Whether there is a picture that was not taken yet.
    pub(super) const fn has_changed(&self) -> bool {
        self.unseen
    }

    /// Has the picture taken again.
    pub(super) const fn look_again(&mut self) {
        self.unseen = true;
    }

    /// The picture now.
    pub(super) fn snapshot(&mut self) -> Snapshot {
        self.unseen = false;
        self.lab.snapshot(&self.focus)
    }

    /// Acts on the cluster now. A refused action changes nothing.
    pub(super) fn act(&mut self, action: Action) -> Result<(), ActionError> {
        self.lab.act(action)?;
        self.unseen = true;
        Ok(())
    }

    /// Takes charge of another run of the same scenario, and gives back this one.
    pub(super) const fn exchange(&mut self, other: &mut Lab) {
        std::mem::swap(&mut self.lab, other);
        self.unseen = true;
    }

    /// Undoes the last action, or redoes it, and starts a seek to that moment. False if there is none.
    pub(super) fn edit(&mut self, direction: Direction) -> bool {
        let found = match direction {
            Direction::Back => self.undo(),
            Direction::Forward => self.lab.redo(),
        };
        if found && direction == Direction::Forward {
            self.sought = self.lab.undoable_at().unwrap_or(self.sought);
        }
        self.unseen |= found;
        found
    }

    /// Returns to the time of the action instead of the event before it, because a story may be waiting there.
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
        self.sought = to;
        self.unseen = true;
    }

    /// The current time, or the one that a seek is heading for.
    pub(super) fn destination(&self) -> Micros {
        self.lab.seeking().map_or(self.lab.now(), |_| self.sought)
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
        self.sought = self.destination();
        self.lab.step_back();
    }

    /// Goes to the end: first of what has happened already, then of the scenario.
    pub(super) fn seek_end(&mut self) {
        let seen = self.lab.history().end();
        if self.lab.now() < seen {
            self.seek(seen);
        } else {
            self.set_mode(Mode::FlatOut);
        }
    }

    /// One turn at wall time `wall_ms`, which rises from turn to turn. `clock` reads the same
    /// wall clock while the turn works. Returns why the run stopped by itself, if it did.
    pub(super) fn turn(
        &mut self,
        cadence: Cadence,
        wall_ms: f64,
        clock: &dyn Fn() -> f64,
    ) -> Option<Stop> {
        let elapsed_ms = self.last_turn_ms.map_or(0.0, |last| wall_ms - last);
        self.last_turn_ms = Some(wall_ms);
        let seeks = self.lab.seeking().is_some();
        let budget_ms = cadence.budget_ms(seeks || self.mode == Mode::FlatOut);
        let deadline_ms = clock() + budget_ms;
        let in_time = || clock() < deadline_ms;

        let stop = if seeks {
            self.continue_seek(&in_time)
        } else {
            let step = wall_micros(elapsed_ms.min(cadence.longest_step_ms()));
            match self.mode {
                Mode::Paused => None,
                Mode::Running => self.run(cadence, wall_ms, step, &in_time),
                Mode::FlatOut => self.advance(self.lab.end(), &in_time),
            }
        };
        if stop.is_some() {
            self.set_mode(Mode::Paused);
            self.breakpoints.merge = None;
        }
        stop
    }

    /// Advances by what `elapsed` of the wall clock amounts to.
    fn run(
        &mut self,
        cadence: Cadence,
        wall_ms: f64,
        elapsed: Micros,
        in_time: &dyn Fn() -> bool,
    ) -> Option<Stop> {
        let watched = self.subject.filter(|it| {
            cadence == Cadence::Frame && slow_motion::applies(&self.lab, *it, self.speed)
        });
        let is_slowed = watched.is_some_and(|it| slow_motion::is_due(&self.lab, it));
        let mut span = self.speed.simulated(elapsed);
        if is_slowed {
            span = span.min(slow_motion::simulated(&self.lab, elapsed));
            self.pace = Pace::default();
        } else {
            self.pace.measure(wall_ms, self.lab.now(), self.speed);
        }
        let end = self.settles_at.unwrap_or(Micros::MAX).min(self.lab.end());
        let until = end.min(self.lab.now() + span);
        // At the usual speed, a message would leave and arrive within one turn.
        while let Some(subject) = watched.filter(|_| !is_slowed)
            && let Some(next) = self.lab.world().next_time().filter(|next| *next < until)
        {
            let stop = self.advance(next, in_time);
            if stop.is_some() || slow_motion::is_due(&self.lab, subject) || !in_time() {
                return stop;
            }
        }
        let stop = self.advance(until, in_time);
        let has_settled = self.settles_at.is_some_and(|at| self.lab.now() >= at);
        stop.or(has_settled.then_some(Stop::Breakpoint))
    }

    fn advance(&mut self, until: Micros, in_time: &dyn Fn() -> bool) -> Option<Stop> {
        let before = (self.lab.now(), self.lab.events());
        let mut chunk = || self.breakpoints.advance(&mut self.lab, until, self.chunk);
        let mut progress = chunk();
        while progress == Some(Progress::Paused) && in_time() {
            progress = chunk();
        }
        self.unseen |= before != (self.lab.now(), self.lab.events());
        progress.map_or(Some(Stop::Breakpoint), stop_of)
    }

    /// Carries out a seek for as long as there is time.
    pub(super) fn continue_seek(&mut self, in_time: &dyn Fn() -> bool) -> Option<Stop> {
        self.unseen = true;
        self.pace = Pace::default();
        let mut progress = self.lab.continue_seek(self.chunk);
        while progress == Progress::Paused && in_time() {
            progress = self.lab.continue_seek(self.chunk);
        }
        // A seek that ends where the run ends has arrived; only a running run finishes.
        stop_of(progress).filter(|stop| *stop == Stop::Violated)
    }
}

const fn stop_of(progress: Progress) -> Option<Stop> {
    match progress {
        Progress::Reached | Progress::Paused => None,
        Progress::Violated => Some(Stop::Violated),
        Progress::Finished => Some(Stop::Finished),
    }
}

/// Milliseconds of the browser's clock as whole microseconds.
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
