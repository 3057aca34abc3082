//! The scenario: a configuration, a seed and timed actions, which together determine a run.
//!
//! A scenario is validated once, when it is read. Unknown fields are errors, because ignoring a misspelled setting
//! would produce a plausible but different run.

pub(crate) mod action;
pub(crate) mod answers;
mod checks;
mod document;
mod error;
mod format;
mod goal;
mod jitter;
pub(crate) mod limits;
mod migrations;
mod regions;
#[cfg(feature = "schema")]
pub(crate) mod restrictions;
#[cfg(feature = "schema")]
pub(crate) mod schema;
mod specs;

use quorate_autoscale::{Bounds, Guards, Policy, Strategy, Threshold};
use quorate_base::{Micros, NodeId};
use quorate_crdt::PruneOptions;
use quorate_raft::{Membership, ReadPolicy};
use quorate_traces::LoadSpec;
use serde::{Deserialize, Serialize};

use crate::scenario::action::TimedAction;

pub use answers::Answers;
pub use document::Opened;
pub(crate) use document::{CLUSTER, MEASURE};
pub use error::ScenarioError;
use format::VERSION;
pub use goal::{Bound, Condition, Goal};
pub(crate) use regions::Distances;
pub use regions::Region;
pub use specs::{
    ClockSpec, DiskSpec, FaultSpec, NetworkSpec, PruneSpec, RaftSpec, ReadSpec, ServiceSpec,
    SetSpec, WorkloadSpec,
};

pub(crate) use format::MAX_BYTES;

/// A complete description of a simulated run: the settings, a seed and timed actions.
///
/// Every format version from 2 on is accepted, and migrated to the current one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(transform = restrictions::allow_laboratory))]
#[serde(remote = "Self", deny_unknown_fields)]
pub struct Scenario {
    /// The version of the scenario file format. Use 6. Earlier versions are migrated when they are read.
    #[cfg_attr(feature = "schema", schemars(transform = restrictions::known_versions))]
    pub version: u32,
    /// The scenario's title, for display.
    pub name: String,
    /// The seed for all randomness.
    pub seed: u64,
    /// The length of the run, in microseconds of simulated time.
    #[cfg_attr(feature = "schema", schemars(transform = restrictions::within(limits::RUN)))]
    pub until: Micros,
    /// The number of initial voters. They have IDs from 1 and are never scaled in.
    #[cfg_attr(feature = "schema", schemars(transform = restrictions::within(limits::VOTERS)))]
    pub voters: u32,
    /// Raft's timeouts, batch sizes and snapshot interval.
    #[serde(default)]
    pub raft: RaftSpec,
    /// The initial settings of every link.
    #[serde(default)]
    pub network: NetworkSpec,
    /// The regions of the nodes. A message between two regions takes their delay in addition to its link's latency.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub regions: Vec<Region>,
    /// The initial settings of every disk.
    #[serde(default)]
    pub disk: DiskSpec,
    /// The drift of the nodes' clocks.
    #[serde(default)]
    pub clocks: ClockSpec,
    /// The frequency and duration of random faults.
    #[serde(default)]
    pub faults: FaultSpec,
    /// The synchronization and pruning of the replicated set.
    #[serde(default)]
    pub sets: SetSpec,
    /// The rate and mix of client operations.
    #[serde(default)]
    pub workload: WorkloadSpec,
    /// The capacity, boot time and metrics of the autoscaled service's nodes, and the noise of its load.
    #[serde(default)]
    pub service: ServiceSpec,
    /// The service's request rate over time.
    pub load: LoadSpec,
    /// The autoscaling policy. Its bounds limit the fleet size.
    #[cfg_attr(feature = "schema", schemars(transform = restrictions::fleet_bounds))]
    pub autoscale: Policy,
    /// Faults and operations, sorted by time.
    #[serde(default)]
    pub actions: Vec<TimedAction>,
    /// The goal that makes the scenario an exercise. The run does not depend on it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub goal: Option<Goal>,
}

impl Scenario {
    /// The limit of [`until`](Self::until).
    pub const LONGEST_RUN: Micros = *limits::RUN.end();

    /// Creates a scenario with a fixed number of voters, default settings, a constant load and no actions.
    ///
    /// # Examples
    ///
    /// ```
    /// use quorate_sim::Scenario;
    ///
    /// let scenario = Scenario { seed: 7, ..Scenario::quiet("Three nodes", 3) };
    /// let parsed = Scenario::parse(&scenario.to_json())?;
    /// assert_eq!((parsed.seed, parsed.voters), (7, 3));
    /// # Ok::<(), quorate_sim::ScenarioError>(())
    /// ```
    pub fn quiet(name: &str, voters: u32) -> Self {
        Self {
            version: VERSION,
            name: name.into(),
            seed: 42,
            until: Micros::from_secs(120),
            voters,
            raft: RaftSpec::default(),
            network: NetworkSpec::default(),
            regions: Vec::new(),
            disk: DiskSpec::default(),
            clocks: ClockSpec::default(),
            faults: FaultSpec::default(),
            sets: SetSpec::default(),
            workload: WorkloadSpec::default(),
            service: ServiceSpec::default(),
            load: LoadSpec::Constant {
                requests_per_second: u64::from(voters) * 50,
            },
            autoscale: threshold_policy(voters, voters),
            actions: Vec::new(),
            goal: None,
        }
    }

    /// Returns the minimum and the maximum fleet size.
    pub fn fleet_bounds(&self) -> (u32, u32) {
        let bounds = self.autoscale.bounds();
        (bounds.min_nodes(), bounds.max_nodes())
    }

    /// Returns the longest latency between two nodes, without tail delay, queueing and the effects of actions.
    pub fn longest_latency(&self) -> Micros {
        let delays = (self.regions.iter()).flat_map(|region| region.delay_to.values());
        self.network.latency_max + delays.copied().max().unwrap_or(Micros::ZERO)
    }

    /// Iterates over the IDs of the initial voters.
    pub(crate) fn voter_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=u64::from(self.voters)).map(NodeId)
    }

    /// Iterates over the IDs of all nodes that can exist: the voters, then the workers.
    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=u64::from(self.fleet_bounds().1)).map(NodeId)
    }

    /// Returns the Raft configuration of the node `id`.
    pub(crate) fn raft_config(&self, id: NodeId, seed: u64) -> quorate_raft::Config {
        let reads = match self.raft.reads {
            ReadSpec::Quorum => ReadPolicy::Quorum,
            ReadSpec::Lease => ReadPolicy::Lease {
                max_drift_ppm: self.clocks.bound_ppm,
            },
        };
        quorate_raft::Config {
            reads,
            election_timeout: self.raft.election_timeout,
            heartbeat_interval: self.raft.heartbeat_interval,
            pre_vote: self.raft.pre_vote,
            max_append_entries: self.raft.max_entries_per_append as usize,
            max_inflight_appends: self.raft.max_inflight_appends as usize,
            seed,
            ..quorate_raft::Config::new(id)
        }
    }

    /// Returns the initial Raft membership.
    pub(crate) fn group(&self) -> Membership {
        Membership::of_voters(self.voter_ids()).expect("a checked scenario has a possible group")
    }

    /// Returns whether only an action can cause a timeout: there are no random faults, no message is lost or delayed,
    /// and a round trip is well within the election timeout.
    pub(crate) fn is_quiet(&self) -> bool {
        let (network, faults) = (&self.network, &self.faults);
        let fault_intervals = [
            faults.crash_interval,
            faults.pause_interval,
            faults.partition_interval,
            faults.drift_interval,
            faults.jump_interval,
        ];
        let round_trip = self.longest_latency() + self.longest_latency() + self.disk.sync_max;
        network.loss_permille == 0
            && network.tail_permille == 0
            && network.bytes_per_second == 0
            && self.clocks.max_drift_ppm <= 1_000
            && fault_intervals
                .iter()
                .all(|interval| *interval == Micros::ZERO)
            && round_trip + self.raft.heartbeat_interval < self.raft.election_timeout
    }

    /// The kernel's pruning options.
    pub(crate) fn prune_options(&self) -> PruneOptions {
        PruneOptions {
            stability_threshold: self.sets.prune.stability_threshold,
            max_tombstones: self.sets.prune.max_tombstones as usize,
            retention: self.sets.prune.retention,
            ..PruneOptions::default()
        }
    }
}

/// Returns the default threshold policy for a fleet with these bounds.
pub(crate) fn threshold_policy(min_nodes: u32, max_nodes: u32) -> Policy {
    let bounds = Bounds::new(min_nodes.max(1), max_nodes.max(1)).expect("the caller orders them");
    Policy::new(
        Strategy::Threshold(Threshold::default()),
        Guards::within(bounds),
    )
    .expect("the smallest fleet is not empty")
}
