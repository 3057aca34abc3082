//! An interactive run with its history, which you can advance, rewind, edit and inspect.
//!
//! A world only moves forward. To rewind, the lab restores a checkpoint and replays from there, which gives the same
//! state because runs are deterministic. Long operations take a budget of events per call, so that a page stays
//! responsive.

mod checkpoints;
mod comparison;
mod edits;
mod seek;

use std::sync::Arc;

use quorate_autoscale::{Rule, RuleInput};
use quorate_base::Micros;
use quorate_traces::Trace;

pub use comparison::{Comparison, Difference, Divergence, NextEvent};

use self::checkpoints::Checkpoints;
use self::comparison::DigestTrail;
use self::edits::Edits;
use self::seek::{Seek, Target};
use crate::action_error::ActionError;
use crate::history::History;
use crate::mutant::Mutant;
use crate::notice::Recording;
use crate::scenario::action::{self, Action, TimedAction};
use crate::scenario::answers::record_answer;
use crate::scenario::{Scenario, ScenarioError};
use crate::snapshot::Snapshot;
use crate::view::{self, Focus};
use crate::watch::{ElectionWatcher, SetWatcher};
use crate::world::World;

/// An interactive simulation run that you can step, rewind, edit and fork.
///
/// # Examples
///
/// ```
/// # mod quorate { pub use quorate_base::*; }
/// use quorate::Micros;
/// use quorate_sim::{Lab, Scenario};
///
/// let mut lab = Lab::new(Scenario::quiet("Three nodes", 3), None)?;
/// lab.advance(Micros::from_secs(1), 1_000_000);
/// let digest = lab.digest();
/// lab.advance(Micros::from_secs(2), 1_000_000);
///
/// // Rewinding restores the earlier state exactly.
/// lab.seek(Micros::from_secs(1));
/// lab.continue_seek(1_000_000);
/// assert_eq!(lab.digest(), digest);
/// # Ok::<(), quorate_sim::ScenarioError>(())
/// ```
#[derive(Clone, Debug)]
pub struct Lab {
    world: World,
    history: History,
    checkpoints: Checkpoints,
    trail: DigestTrail,
    seek: Option<Seek>,
    scenario: Scenario,
    edits: Edits,
}

/// The reason why an interactive simulation ([`Lab`]) stopped advancing: it reached its target, used up its event
/// budget, violated an invariant or finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The run reached the requested point.
    Reached,
    /// The event budget is used up, or a scaling rule gave no answer. Call again to continue.
    Paused,
    /// An invariant broke just now.
    Violated,
    /// The scenario is over.
    Finished,
}

/// The default memory budget for the checkpoints of a [`Lab`], in bytes.
pub const CHECKPOINT_BYTES: usize = 256 << 20;

impl Lab {
    /// Creates an interactive simulation of `scenario`, at time zero. Pass `trace` if the scenario's load is a recorded
    /// trace.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
    pub fn new(scenario: Scenario, trace: Option<&Arc<Trace>>) -> Result<Self, ScenarioError> {
        Self::within(scenario, trace, CHECKPOINT_BYTES)
    }

    /// Creates an interactive simulation like [`new`](Self::new), whose checkpoints for rewinding stay within a memory
    /// budget in bytes. A smaller budget makes seeking slower.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
    pub fn within(
        scenario: Scenario,
        trace: Option<&Arc<Trace>>,
        checkpoint_bytes: usize,
    ) -> Result<Self, ScenarioError> {
        Self::with_mutant(scenario, trace, checkpoint_bytes, Mutant::NONE)
    }

    /// Creates an interactive simulation like [`within`](Self::within), whose nodes have the injected bug `mutant`.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
    pub fn with_mutant(
        scenario: Scenario,
        trace: Option<&Arc<Trace>>,
        checkpoint_bytes: usize,
        mutant: Mutant,
    ) -> Result<Self, ScenarioError> {
        let world = World::with_mutant(scenario, trace, Recording::On, mutant)?;
        // The world has drawn the jitter, so its actions have their real times.
        let scenario = world.edited_scenario();
        Ok(Self {
            checkpoints: Checkpoints::new(world.clone(), checkpoint_bytes),
            trail: DigestTrail::default(),
            history: History::new(&scenario),
            world,
            seek: None,
            scenario,
            edits: Edits::default(),
        })
    }

    /// Limits this interactive simulation's log of client operations to the latest `most`, now and for the rest of the
    /// run.
    ///
    /// In a run of a hundred million events, this list takes more memory than everything else. [`World::operations`]
    /// returns the retained operations.
    pub fn keep_operations(&mut self, most: usize) {
        self.world.keep_operations(most);
        self.checkpoints.change(|world| world.keep_operations(most));
    }

    /// Installs a watcher of the replicated sets. A run that has begun is replayed, so that the watcher sees all of it.
    #[doc(hidden)]
    pub fn watch_sets(&mut self, watcher: fn() -> Box<dyn SetWatcher>) {
        self.install(&|world| world.env.watcher = Some(Box::new(watcher())));
    }

    /// Installs a watcher of the elections. A run that has begun is replayed, so that the watcher sees all of it.
    #[doc(hidden)]
    pub fn watch_elections(&mut self, watcher: fn() -> Box<dyn ElectionWatcher>) {
        self.install(&|world| world.env.election_watcher = Some(watcher()));
    }

    /// Changes the world at time zero, and replays the run up to now.
    fn install(&mut self, install: &dyn Fn(&mut World)) {
        let (now, events) = (self.now(), self.events());
        self.checkpoints.truncate(0);
        self.checkpoints.change(install);
        if events == 0 {
            return install(&mut self.world);
        }
        self.world = self.checkpoints.latest(|_| false, &self.scenario.actions);
        while self.events() < events && self.step_once(Micros::MAX) {}
        self.world.pass_time(now);
    }

    /// Returns an independent copy of this interactive simulation, which has the same past and can continue
    /// differently. The two branches share their common data.
    #[must_use]
    pub fn fork(&self) -> Self {
        self.clone()
    }

    /// Returns the number of checkpoints kept for rewinding, and their estimated size in bytes.
    pub fn checkpoints(&self) -> (usize, usize) {
        (self.checkpoints.len(), self.checkpoints.bytes())
    }

    /// Returns the scenario that this interactive simulation runs, including all faults and operations that were
    /// applied manually.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the current state of the simulated cluster.
    pub fn world(&self) -> &World {
        &self.world
    }

    /// Returns the current simulated time.
    pub fn now(&self) -> Micros {
        self.world.now()
    }

    /// Returns the number of events that this interactive simulation has processed so far.
    pub fn events(&self) -> u64 {
        self.world.events()
    }

    /// Returns a hash of all simulation events processed so far, for checking that two runs are identical.
    pub fn digest(&self) -> u64 {
        self.world.digest()
    }

    /// Returns the time at which the scenario ends.
    pub fn end(&self) -> Micros {
        self.scenario.until
    }

    /// Returns the recorded timeline of this simulation run: its leaders, faults, roles, messages and events. After a
    /// rewind, it extends beyond the current time.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Runs the simulation up to the simulated time `until`, processing at most `max_events` events.
    pub fn advance(&mut self, until: Micros, max_events: u64) -> Progress {
        self.advance_with(until, max_events, None)
    }

    /// Like [`advance`](Self::advance). If the policy [needs a rule](Scenario::for_rule), `rule` answers, and the
    /// scenario records each answer that differs from the last. The run pauses after the rule has returned `None`.
    ///
    /// After a rewind, the known part of the run repeats the recorded answers, and does not call the rule.
    pub fn advance_with(
        &mut self,
        until: Micros,
        max_events: u64,
        mut rule: Option<&mut Rule<'_>>,
    ) -> Progress {
        self.seek = None;
        let was_violated = self.world.is_violated();
        let budget_end = self.world.events().saturating_add(max_events);
        while self.world.next_time().is_some_and(|at| at <= until) {
            if self.world.events() >= budget_end {
                return Progress::Paused;
            }
            let has_failed = if let Some(rule) = rule.as_deref_mut() {
                self.step_and_record(until, rule)
            } else {
                self.step_once(until);
                false
            };
            if self.world.is_violated() && !was_violated {
                return Progress::Violated;
            }
            if has_failed {
                return Progress::Paused;
            }
        }
        self.world.pass_time(until);
        if self.world.now() >= self.end() {
            Progress::Finished
        } else {
            Progress::Reached
        }
    }

    /// Advances the interactive simulation by one event.
    pub fn step_forward(&mut self) -> Progress {
        self.seek = None;
        let was_violated = self.world.is_violated();
        if !self.step_once(Micros::MAX) {
            return Progress::Finished;
        }
        if self.world.is_violated() && !was_violated {
            Progress::Violated
        } else {
            Progress::Reached
        }
    }

    /// Starts rewinding the simulation by one event, which `continue_seek` carries out. If a seek is in progress, moves
    /// its target back by one event.
    pub fn step_back(&mut self) {
        if let Some(seek) = &mut self.seek {
            seek.then_back += 1;
            return;
        }
        self.begin_seek(Target::Event(self.world.events().saturating_sub(1)));
    }

    /// Starts rewinding or fast-forwarding the simulation to the event with the number `event`. Call
    /// [`continue_seek`](Self::continue_seek) to carry it out.
    pub fn seek_event(&mut self, event: u64) {
        self.begin_seek(Target::Event(event));
    }

    /// Starts rewinding or fast-forwarding the simulation to the simulated time `to`. Call
    /// [`continue_seek`](Self::continue_seek) to carry it out.
    pub fn seek(&mut self, to: Micros) {
        self.begin_seek(Target::Time(to.min(self.end())));
    }

    /// Returns the progress of rewinding or fast-forwarding the simulation, in thousandths, or `None` if neither is in
    /// progress.
    pub fn seeking(&self) -> Option<u32> {
        let seek = self.seek?;
        let (done, total) = match seek.target {
            Target::Event(event) => (
                self.world.events() - seek.from_event,
                event.saturating_sub(seek.from_event),
            ),
            Target::Time(at) => (self.world.now().0, at.0),
        };
        Some(u32::try_from(done.min(total) * 1_000 / total.max(1)).unwrap_or(1_000))
    }

    /// Continues rewinding or fast-forwarding the simulation to the requested point, processing at most `max_events`
    /// events.
    pub fn continue_seek(&mut self, max_events: u64) -> Progress {
        let Some(seek) = self.seek else {
            return Progress::Reached;
        };
        let budget_end = self.world.events().saturating_add(max_events);
        while self.world.events() < budget_end {
            let has_stepped = match seek.target {
                Target::Event(event) => self.world.events() < event && self.step_once(Micros::MAX),
                Target::Time(at) => self.step_once(at),
            };
            if !has_stepped {
                if let Target::Time(at) = seek.target {
                    self.world.pass_time(at);
                }
                self.seek = None;
                if seek.then_back == 0 {
                    return Progress::Reached;
                }
                let event = self.world.events().saturating_sub(seek.then_back);
                self.begin_seek(Target::Event(event));
                break;
            }
        }
        Progress::Paused
    }

    /// Applies a fault or an operation to the simulated cluster now, and discards the recorded history after the
    /// current time.
    ///
    /// # Errors
    ///
    /// Fails if the action is invalid for the scenario, is impossible in the node's current state, or comes after the
    /// end of the run.
    pub fn act(&mut self, action: Action) -> Result<(), ActionError> {
        self.act_on(action.into())
    }

    /// Like [`act`](Self::act), for an action that may name a node by its role.
    ///
    /// # Errors
    ///
    /// Fails like `act`, and if no node has the role.
    pub fn act_on(&mut self, action: Action<action::Target>) -> Result<(), ActionError> {
        self.branch(action, &|_| true)
    }

    /// Like [`act_on`](Self::act_on), but removes the scenario's later actions for which `is_kept` is false.
    /// [`undo`](Self::undo) brings them back.
    ///
    /// # Errors
    ///
    /// Fails like `act_on`, and then removes nothing.
    pub fn branch(
        &mut self,
        action: Action<action::Target>,
        is_kept: &dyn Fn(&TimedAction) -> bool,
    ) -> Result<(), ActionError> {
        // Other events can be due at the time of the latest one. They come before the action, and may rule it out.
        let latest = self.world.time_for_action(&action)? - Micros(1);
        while self.step_once(latest) {}
        let at = self.world.time_for_action(&action)?;
        let (now, events) = (self.world.now(), self.world.events());
        self.forget_after(now, events);
        let mut actions = self.scenario.actions.clone();
        actions.retain(|timed| timed.at <= now || is_kept(timed));
        self.world.adopt_actions(&actions);
        self.world.set_recording(Recording::On);
        self.world.act_on(action.clone())?;
        let edited = self.world.edited_scenario();
        let before = std::mem::replace(&mut self.scenario, edited).actions;
        // The action runs at an instant of its own, so every earlier event happened by `at - 1`.
        self.edits.note(action, at - Micros(1), events, before);
        self.record();
        Ok(())
    }

    /// Removes the scenario's actions after the current time, and discards the recorded history after it.
    pub fn drop_later_actions(&mut self) {
        let (now, events) = (self.now(), self.events());
        self.forget_after(now, events);
        self.scenario.actions.retain(|timed| timed.at <= now);
        self.world.adopt_actions(&self.scenario.actions);
    }

    /// Discards the history, checkpoints and digests after the first `events` events.
    fn forget_after(&mut self, now: Micros, events: u64) {
        self.history.truncate(now, events);
        self.checkpoints.truncate(events);
        self.trail.truncate(events);
    }

    /// Returns a snapshot of the simulated cluster's current state, for display.
    pub fn snapshot(&self, focus: &Focus) -> Snapshot {
        let status = self.history.status_at(self.world.events());
        view::snapshot(&self.world, focus, status)
    }

    /// Starts a seek from the latest checkpoint before the target, or from the current state if that is closer.
    fn begin_seek(&mut self, target: Target) {
        let is_before = |world: &World| match target {
            Target::Time(at) => world.now() <= at,
            Target::Event(event) => world.events() <= event,
        };
        let nearest = self.checkpoints.latest_events(is_before);
        if !is_before(&self.world) || self.world.events() < nearest {
            self.world = self.checkpoints.latest(is_before, &self.scenario.actions);
        }
        self.seek = Some(Seek {
            target,
            from_event: self.world.events(),
            then_back: 0,
        });
    }

    /// Processes and records the next event, if it is due by `until`. Returns whether there was one.
    fn step_once(&mut self, until: Micros) -> bool {
        self.step_with(until, None)
    }

    /// Processes the next event, and adds the rule's answer to the scenario. Returns whether the rule gave `None`.
    fn step_and_record(&mut self, until: Micros, rule: &mut Rule<'_>) -> bool {
        let mut answer = None;
        let mut ask = |input: &RuleInput<'_>| *answer.insert(rule(input));
        self.step_with(until, Some(&mut ask));
        if let Some(nodes) = answer {
            record_answer(&mut self.scenario.actions, self.world.now(), nodes);
        }
        answer == Some(None)
    }

    /// Like `step_once`. It calls `rule` only for an event that is not in the history yet.
    fn step_with(&mut self, until: Micros, rule: Option<&mut Rule<'_>>) -> bool {
        // Replay is faster without recording, and the history already has these events.
        let is_known = self.world.events() < self.history.last_event();
        self.world.set_recording(if is_known {
            Recording::Off
        } else {
            Recording::On
        });
        if !self.world.step_with(until, rule.filter(|_| !is_known)) {
            return false;
        }
        self.record();
        self.checkpoints.record_step(&self.world);
        self.trail
            .record_step(self.world.events(), self.world.digest());
        true
    }

    /// Moves the notices of the last event into the history.
    fn record(&mut self) {
        if let Some(merge) = self
            .world
            .set_activity()
            .and_then(|activity| activity.merge.as_deref())
        {
            self.history.record_merge(merge);
        }
        for notice in self.world.notices() {
            self.history.record(notice);
        }
        self.history.record_trends(&self.world);
        self.world.clear_notices();
        self.history.reached(self.world.now(), self.world.events());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::presets;

    #[test]
    fn advancing_and_seeking_end_exactly_at_their_time() {
        let mut lab = Lab::new(presets::find("five-nodes").unwrap().scenario, None).unwrap();
        let mut seeker = lab.fork();
        for at in (0..3_000).map(Micros::from_millis) {
            lab.advance(at, u64::MAX);
            seeker.seek(at);
            seeker.continue_seek(u64::MAX);
            assert_eq!((lab.now(), seeker.now()), (at, at));
            assert_eq!(lab.digest(), seeker.digest());
        }
    }

    #[test]
    fn every_step_back_counts_also_those_on_the_way() {
        let preset = presets::find("five-nodes").unwrap();
        let mut lab = Lab::new(preset.scenario, None).unwrap();
        lab.advance(Micros::from_secs(5), 30_000);
        let from = lab.events();
        for _ in 0..30 {
            lab.step_back();
            lab.continue_seek(7);
        }
        while lab.seeking().is_some() {
            lab.continue_seek(1_000);
        }
        assert_eq!(lab.events(), from - 30);
    }

    #[test]
    fn a_worker_that_has_joined_the_voters_has_the_lane_of_a_follower_also_after_a_restart() {
        let mut lab = Lab::new(presets::find("flash-crowd").unwrap().scenario, None).unwrap();
        lab.advance(Micros::from_secs(150), u64::MAX);
        let node = quorate_base::NodeId(6);
        let role = |lab: &Lab| lab.history().roles(node).last().unwrap().role;
        assert!(lab.snapshot(&Focus::default()).nodes[5].raft.is_some());
        assert_eq!(role(&lab), crate::LaneRole::Follower);
        lab.act(Action::Crash { node }).unwrap();
        lab.act(Action::Restart { node }).unwrap();
        assert_eq!(role(&lab), crate::LaneRole::Follower);
    }

    #[test]
    fn what_the_history_has_the_world_forgets() {
        let preset = presets::find("five-nodes").unwrap();
        let mut lab = Lab::new(preset.scenario, None).unwrap();
        lab.advance(Micros::from_secs(5), 10_000);
        assert!(lab.history().events().next().is_some());
        assert_eq!(lab.world.notices(), []);
    }
}
