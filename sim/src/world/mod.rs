//! Defines [`World`], a simulated cluster, and its public API.
//!
//! # Layout
//!
//! - `crate::environment`: the state that all nodes and clients share: time, event queue, network and observer.
//! - `nodes`: the collection of [`Node`]s. A node needs only the environment to take a step.
//! - `clients`, `platform`, `random_faults`, `activity`, `action_list`: components with their own state.
//! - `events`, `steps`, `leaders`, `faults`, `writes`, `replacements`: the code that connects the components. An
//!   event makes a node take a step, whose effects go to other components.
//! - `rule`: the evaluations of a user's scaling rule.
//! - `progress`, `reach`: which nodes and orders must make progress, and by when.
//! - `record`, `outage`, `agreement`, `description`: reports about a run.

mod action_list;
mod activity;
mod agreement;
mod clients;
mod description;
mod events;
mod faults;
mod kills;
mod leaders;
mod nodes;
mod outage;
mod platform;
mod progress;
mod random_faults;
mod reach;
mod record;
mod replacements;
mod rule;
mod steps;
#[cfg(test)]
mod tests;
mod writes;

use std::sync::Arc;

use quorate_base::{Micros, NodeId, Random};
use quorate_lincheck::History;
use quorate_traces::{LoadCurve, Trace};

pub use agreement::Agreement;
pub use outage::{Outage, OutageCause};
pub use platform::Scalings;

use crate::action_error::ActionError;
use crate::clients::Operations;
use crate::clock::Clock;
use crate::digest::Digest;
use crate::environment::Environment;
use crate::mutant::Mutant;
use crate::node::Node;
use crate::notice::Recording;
use crate::orders::Orders;
use crate::queue::Event;
use crate::scenario::action::{Action, Target, TimedAction, load_at, with_noise};
use crate::scenario::{Scenario, ScenarioError};
use crate::situation::Situations;
use action_list::ActionList;
use activity::Activity;
use clients::Clients;
use nodes::Nodes;
use platform::Platform;
use progress::Progress;
use random_faults::{RandomFaults, draw_drift};
use replacements::Elements;
use writes::Writes;

/// A deterministic simulation of a cluster: its nodes, network, disks, clients and event queue.
///
/// The components act independently on a shared environment, and the world connects them. A clone of a world is a
/// checkpoint: it continues exactly as the original does.
///
/// # Examples
///
/// ```
/// # mod quorate { pub use quorate_base::*; }
/// use quorate::Micros;
/// use quorate_sim::{Recording, Scenario, World};
///
/// let scenario = Scenario { until: Micros::from_secs(5), ..Scenario::quiet("Three nodes", 3) };
/// let mut world = World::new(scenario, None, Recording::Off)?;
/// while world.step() {}
/// assert!(world.leader().is_some());
/// assert!(!world.is_violated());
/// # Ok::<(), quorate_sim::ScenarioError>(())
/// ```
#[derive(Clone, Debug)]
pub struct World {
    pub(crate) env: Environment,
    pub(crate) nodes: Nodes,
    clients: Clients,
    pub(crate) platform: Platform,
    actions: ActionList,
    writes: Writes,
    elements: Elements,
    random_faults: RandomFaults,
    activity: Activity,
    progress: Progress,
    /// How many actions and random faults may have stopped, started or disconnected a node.
    pub(crate) disturbances: u64,
    /// The time of the last event. The current time may be later.
    last_event: Micros,
    digest: Digest,
}

impl World {
    /// Creates a cluster at time zero, in which the voters run and the workers do not exist yet.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
    pub fn new(
        scenario: Scenario,
        trace: Option<&Arc<Trace>>,
        recording: Recording,
    ) -> Result<Self, ScenarioError> {
        Self::with_mutant(scenario, trace, recording, Mutant::NONE)
    }

    /// Creates a cluster at time zero whose nodes have the injected bug `mutant`.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
    pub fn with_mutant(
        scenario: Scenario,
        trace: Option<&Arc<Trace>>,
        recording: Recording,
        mutant: Mutant,
    ) -> Result<Self, ScenarioError> {
        scenario.check()?;
        let mut scenario = scenario.with_jitter_drawn();
        let mut actions = ActionList::default();
        actions.adopt(&scenario.actions);
        scenario.actions.clone_from(&actions.all);
        let load = LoadCurve::build(&scenario.load, trace.cloned()).map_err(ScenarioError::Load)?;
        let scenario = Arc::new(scenario);
        // One generator per purpose, so that a change in one part of a run does not reshuffle the rest.
        let mut seeds = Random::new(scenario.seed);
        let env = Environment::new(&scenario, &mut seeds, recording);
        let clients = Clients::new(scenario.workload.clients, scenario.voters, seeds.next_u64());
        let mut drifts = Random::new(seeds.next_u64());
        let node = |id| Node {
            clock: Clock::new(draw_drift(&mut drifts, scenario.clocks.max_drift_ppm)),
            ..Node::absent(id, &scenario, mutant)
        };
        let mut world = Self {
            env,
            nodes: scenario.node_ids().map(node).collect(),
            clients,
            platform: Platform::new(load),
            actions,
            writes: Writes::default(),
            elements: Elements::default(),
            random_faults: RandomFaults::new(seeds.next_u64()),
            activity: Activity::default(),
            progress: Progress::new(&scenario),
            disturbances: 0,
            last_event: Micros::ZERO,
            digest: Digest::default(),
        };
        world.begin();
        Ok(world)
    }

    /// Estimates the heap size of a clone of this world, in bytes.
    pub(crate) fn footprint(&self) -> usize {
        /// The state of the clients, the platform and their checkers.
        const FIXED: usize = 150 << 10;
        /// The observer's state for the sets of one node.
        const OBSERVER_PER_NODE: usize = 10 << 10;
        let nodes: usize = self.nodes.iter().map(Node::footprint).sum();
        FIXED
            + self.running() * OBSERVER_PER_NODE
            + nodes
            + self.env.network.footprint()
            + self
                .env
                .watcher
                .as_ref()
                .map_or(0, |watcher| watcher.bytes())
            + (self.env.election_watcher.as_ref()).map_or(0, |watcher| watcher.footprint())
            + self.env.queue.len() * size_of::<(Micros, u64, Event)>()
    }

    /// Returns the time of the next event, or `None` if that is after the end of the scenario.
    pub fn next_time(&self) -> Option<Micros> {
        let next = earlier(self.env.queue.next_time(), self.actions.next_at());
        next.filter(|&at| at <= self.env.scenario.until)
    }

    /// Returns the current load, in thousandths of a request per second.
    pub(crate) fn load(&self) -> u64 {
        with_noise(self.scenario(), self.now(), self.planned_load())
    }

    /// Returns the current load without its noise.
    pub(crate) fn planned_load(&self) -> u64 {
        let done = &self.actions.all[..self.actions.done];
        load_at(done, self.now(), self.platform.load.rate_at(self.now()))
    }

    /// Returns the current simulated time.
    pub fn now(&self) -> Micros {
        self.env.now
    }

    /// Advances simulated time to `to` without processing events. Time stops at the next event, or at the end of the
    /// scenario.
    pub fn pass_time(&mut self, to: Micros) {
        let latest = self.next_time().unwrap_or(self.env.scenario.until);
        self.env.now = self.env.now.max(to.min(latest));
    }

    /// Moves the end of the run. Nothing before the end depends on it.
    pub(crate) fn end_at(&mut self, until: Micros) {
        Arc::make_mut(&mut self.env.scenario).until = until;
    }

    /// Returns the number of events processed so far.
    pub fn events(&self) -> u64 {
        self.env.events
    }

    /// Returns a hash of all simulation events processed so far, for checking that two runs are identical.
    pub fn digest(&self) -> u64 {
        self.digest.value()
    }

    /// Returns how many worker nodes the autoscaler has requested, drained and stopped so far in this simulation.
    pub fn scalings(&self) -> Scalings {
        self.platform.scalings
    }

    /// Returns the outcomes of the scaling orders.
    pub fn orders(&self) -> &Orders {
        &self.platform.orders
    }

    /// Returns the time of each action of the scenario that was impossible, and the action with the reason.
    pub fn skipped_actions(&self) -> &[(Micros, String)] {
        &self.actions.skipped
    }

    /// Returns the rare situations that the run has reached.
    pub fn situations(&self) -> Situations {
        self.env.situations
    }

    /// Returns the client operations that have finished so far.
    pub fn operations(&self) -> &Operations {
        &self.clients.operations
    }

    /// Limits the history of client operations to about the latest `most`, now and for the rest of the run.
    pub fn keep_operations(&mut self, most: usize) {
        self.clients.operations.keep(most);
    }

    /// Returns the clients' calls and responses so far, for an independent linearizability checker. O(operations).
    pub fn client_history(&self) -> History<quorate_lincheck::Call, quorate_lincheck::Answer> {
        self.clients.history()
    }

    /// Returns the scenario that is being run, without the answers of a scaling rule.
    pub fn scenario(&self) -> &Scenario {
        &self.env.scenario
    }

    /// Returns the leader with the highest term, or `None` if no node leads.
    pub fn leader(&self) -> Option<NodeId> {
        self.nodes.leader()
    }

    /// Returns the current outage: a period without a leader, or without commits despite client requests. Returns
    /// `None` if the cluster works or worked recently.
    pub fn outage(&self) -> Option<Outage> {
        let Self { env, nodes, .. } = self;
        self.activity.outage(env, nodes, &self.clients)
    }

    /// Returns the number of nodes that are running or draining.
    pub fn running(&self) -> usize {
        self.nodes.iter().filter(|node| node.is_up()).count()
    }

    /// Returns the highest index that any running voter knows to be committed.
    pub fn commit_index(&self) -> u64 {
        let rafts = self.nodes.iter().filter_map(|node| node.raft());
        rafts
            .map(quorate_raft::Raft::commit_index)
            .max()
            .unwrap_or(0)
    }

    /// Injects a fault or an operation into the running simulation, at the first moment after the latest event, and
    /// adds it to the scenario. The run is exactly as if the scenario had contained the action from the start.
    ///
    /// # Errors
    ///
    /// Fails if the action is invalid for the scenario, is impossible in the node's current state, or comes after the
    /// end of the run.
    pub fn act(&mut self, action: Action) -> Result<(), ActionError> {
        self.act_on(action.into())
    }

    /// Like [`act`](Self::act), for an action that may name a node by its role.
    pub(crate) fn act_on(&mut self, action: Action<Target>) -> Result<(), ActionError> {
        let at = self.time_for_action(&action)?;
        let index = self.actions.insert(at, action);
        // Other events can be due before the action.
        while self.actions.done <= index && self.step() {}
        Ok(())
    }

    /// Checks that an action is possible now, and returns its time: the first moment after the latest event.
    pub(crate) fn time_for_action(&self, action: &Action<Target>) -> Result<Micros, ActionError> {
        if action.is_answer() {
            let what = "only a scaling rule gives answers during a run";
            return Err(ActionError::Unknown(what.into()));
        }
        self.check_action(&self.actions.resolve(action.clone(), self.leader())?)?;
        let at = self.env.now.max(self.last_event + Micros(1));
        if at > self.env.scenario.until {
            return Err(ActionError::AfterTheEnd);
        }
        Ok(at)
    }

    /// Replaces the run's actions. The new ones must be sorted by time, and equal the old ones up to now.
    pub fn adopt_actions(&mut self, actions: &[TimedAction]) {
        self.actions.adopt(actions);
    }

    /// Returns the actions whose time has come, with IDs in place of roles. An action is missing if no node had its
    /// role.
    pub fn past_actions(&self) -> &[(Micros, Action)] {
        &self.actions.past
    }

    /// Returns the scenario, including all manual actions and the answers of a scaling rule.
    pub fn edited_scenario(&self) -> Scenario {
        Scenario {
            actions: self.actions.with_answers(),
            ..(*self.env.scenario).clone()
        }
    }

    /// Returns the index of the next action, which is the number of actions taken.
    pub(crate) fn next_action(&self) -> usize {
        self.actions.done
    }

    /// Makes the leader probe every member's log from the start of its own. See [`Node::probe_from_log_start`].
    #[cfg(feature = "mutants")]
    pub(crate) fn probe_from_log_start(&mut self) {
        if let Some(leader) = self.leader() {
            self.nodes[leader].probe_from_log_start(&mut self.env);
        }
    }

    pub(crate) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id]
    }
}

fn earlier(a: Option<Micros>, b: Option<Micros>) -> Option<Micros> {
    match (a, b) {
        (Some(a), Some(b)) => Some(a.min(b)),
        _ => a.or(b),
    }
}
