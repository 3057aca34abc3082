//! The sections of a scenario, with their defaults.

use quorate_base::Micros;
use quorate_crdt::PruneOptions;
use serde::{Deserialize, Serialize};

#[cfg(feature = "schema")]
use super::limits;
#[cfg(feature = "schema")]
use super::restrictions::{within, zero_or_at_least, zero_or_within};

/// Defines a struct of settings, with a default for each field.
macro_rules! settings {
    ($(#[$about:meta])* pub struct $name:ident {
        $($(#[$field_about:meta])* pub $field:ident: $type:ty = $default:expr,)*
    }) => {
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        $(#[$about])*
        #[serde(default, deny_unknown_fields)]
        pub struct $name {
            $($(#[$field_about])* pub $field: $type,)*
        }

        impl Default for $name {
            fn default() -> Self {
                Self { $($field: $default,)* }
            }
        }
    };
}

/// Omits an optional setting while it is unused, so that the JSON and the link of a scenario without it stay the same.
fn is_zero<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

settings! {
    /// The Raft settings of a simulated cluster, such as timeouts, batch sizes and the snapshot interval.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(inline))]
    pub struct RaftSpec {
        /// The minimum election timeout, in microseconds. The maximum is twice this.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::RAFT_TIMER)))]
        pub election_timeout: Micros = Micros::from_millis(300),
        /// The time between heartbeats, in microseconds. It must be below the election timeout.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::RAFT_TIMER)))]
        pub heartbeat_interval: Micros = Micros::from_millis(50),
        /// Whether a node asks for pre-votes before an election. Switch it off to see the election of the Raft paper.
        pub pre_vote: bool = true,
        /// The maximum number of entries in one append.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::ENTRIES)))]
        pub max_entries_per_append: u32 = 64,
        /// The maximum number of appends in flight to one follower.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        pub max_inflight_appends: u32 = 16,
        /// The maximum number of voters after scaling out. If `voters` is larger, it applies instead.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::MAX_VOTERS)))]
        pub max_voters: u32 = 7,
        /// The maximum number of learners, which receive the log but do not vote.
        pub max_learners: u32 = 2,
        /// The number of log entries between snapshots. Zero disables snapshots.
        pub snapshot_after: u32 = 1_000,
        /// The number of entries kept before a snapshot, for lagging followers.
        pub keep_entries: u32 = 200,
        /// How the leader confirms its leadership before a read: `quorum` or `lease`.
        pub reads: ReadSpec = ReadSpec::Quorum,
    }
}

/// How a simulated Raft leader confirms that it is still the leader before it serves a read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[serde(rename_all = "snake_case")]
pub enum ReadSpec {
    /// The leader waits for a quorum to acknowledge its leadership.
    #[default]
    Quorum,
    /// The leader relies on its lease, which assumes that clock drift stays within [`ClockSpec::bound_ppm`].
    Lease,
}

settings! {
    /// The latency, loss and bandwidth of each direction of a simulated network link. Actions can override them for
    /// individual links.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(rename = "LinkSettings"))]
    pub struct NetworkSpec {
        /// The minimum latency, in microseconds.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub latency_min: Micros = Micros::from_millis(5),
        /// The maximum latency, in microseconds, excluding tail delay and queueing.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub latency_max: Micros = Micros::from_millis(15),
        /// The share of messages with an extra tail delay, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub tail_permille: u32 = 0,
        /// The mean tail delay, in microseconds. It is exponentially distributed.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub tail_mean: Micros = Micros::from_millis(100),
        /// The share of messages lost, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub loss_permille: u32 = 0,
        /// The share of messages delivered twice, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub duplicate_permille: u32 = 0,
        /// The share of messages that may overtake earlier ones on their link, in thousandths. Zero delivers in
        /// order.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub overtake_permille: u32 = 1_000,
        /// The bandwidth. Zero means unlimited. Messages that would queue for more than ten seconds are dropped.
        pub bytes_per_second: u64 = 0,
    }
}

settings! {
    /// The sync latency and the faults of a simulated node's disks. Actions can override them for individual nodes.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(rename = "DiskSettings"))]
    pub struct DiskSpec {
        /// The minimum sync time, in microseconds.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub sync_min: Micros = Micros(500),
        /// The maximum sync time, in microseconds.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub sync_max: Micros = Micros::from_millis(3),
        /// The share of crashes that leave part of the unsynced writes on disk, in thousandths. Other crashes lose
        /// them all.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub torn_permille: u32 = 0,
        /// The share of syncs that are skipped but report success, in thousandths. A crash before the next real
        /// sync loses their data. This is outside the fault model.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub lying_permille: u32 = 0,
    }
}

settings! {
    /// How far the clocks of simulated nodes drift, and how much drift Raft's leases tolerate.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(inline))]
    pub struct ClockSpec {
        /// The maximum random drift of each clock, fast or slow, in parts per million.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::DRIFT)))]
        pub max_drift_ppm: u32 = 0,
        /// The drift that leases tolerate, in parts per million. Larger drifts and clock jumps are outside the
        /// fault model.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::DRIFT)))]
        pub bound_ppm: u32 = 10_000,
    }
}

settings! {
    /// How often a simulation injects random crashes, pauses, partitions and clock faults, and how long they last.
    /// Intervals and durations are exponentially distributed, and given in microseconds.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(inline))]
    pub struct FaultSpec {
        /// When random faults stop and those in progress are repaired, in microseconds. Zero means never.
        pub until: Micros = Micros::ZERO,
        /// The mean time between crashes in the cluster. Zero disables them.
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_at_least(limits::MIN_INTERVAL)))]
        pub crash_interval: Micros = Micros::ZERO,
        /// The mean downtime after a crash.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub crash_time: Micros = Micros::from_secs(5),
        /// The mean time between process pauses in the cluster. Zero disables them.
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_at_least(limits::MIN_INTERVAL)))]
        pub pause_interval: Micros = Micros::ZERO,
        /// The mean length of a pause.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub pause_time: Micros = Micros::from_secs(1),
        /// The mean time between partitions, which split the fleet in two. Zero disables them.
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_at_least(limits::MIN_INTERVAL)))]
        pub partition_interval: Micros = Micros::ZERO,
        /// The mean length of a partition.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub partition_time: Micros = Micros::from_secs(5),
        /// The mean time between changes to a random clock's drift, within [`ClockSpec::max_drift_ppm`]. Zero
        /// disables them.
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_at_least(limits::MIN_INTERVAL)))]
        pub drift_interval: Micros = Micros::ZERO,
        /// The mean time between clock jumps in the cluster. Zero disables them.
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_at_least(limits::MIN_INTERVAL)))]
        pub jump_interval: Micros = Micros::ZERO,
        /// The largest jump, forward or back.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN)))]
        pub jump_max: Micros = Micros::from_secs(1),
        /// The longest random delay of all that is planned from `jitter_from` on: actions, a flash crowd, and the ends
        /// of the workload, of random faults and of the run. Each seed draws one delay for all of them.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN), extend("default" = 0)))]
        pub jitter: Micros = Micros::ZERO,
        /// The time from which `jitter` applies.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(extend("default" = 0)))]
        pub jitter_from: Micros = Micros::ZERO,
    }
}

settings! {
    /// How simulated nodes synchronize their replicas of the replicated set (a CRDT), and when they prune its
    /// tombstones.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(inline))]
    pub struct SetSpec {
        /// The time between a replica's sync rounds, in microseconds.
        #[cfg_attr(feature = "schema", schemars(range(min = limits::MIN_INTERVAL.0)))]
        pub sync_interval: Micros = Micros::from_millis(500),
        /// The number of peers contacted in each round.
        pub fanout: u32 = 2,
        /// The approximate maximum number of events in one message. The rest follow in later messages.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        pub batch_events: u32 = 4_096,
        /// How long a replica may be silent before it is fenced, in microseconds. Zero disables fencing.
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_at_least(Micros(4 * limits::MIN_INTERVAL.0))))]
        pub fence_after: Micros = Micros::from_secs(60),
        /// When replicas prune their tombstones.
        pub prune: PruneSpec = PruneSpec::default(),
    }
}

impl SetSpec {
    /// Returns whether leaders fence silent replicas.
    pub(crate) fn is_fencing(&self) -> bool {
        self.fence_after > Micros::ZERO
    }
}

settings! {
    /// When simulated replicas prune tombstones, the records of elements removed from the replicated set.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(inline))]
    pub struct PruneSpec {
        /// The time between periodic prunings, in microseconds. Zero disables them.
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_at_least(limits::MIN_INTERVAL)))]
        pub interval: Micros = Micros::from_secs(60),
        /// The age at which explicit pruning drops a tombstone, in microseconds.
        pub stability_threshold: Micros = PruneOptions::default().stability_threshold,
        /// The age at which automatic pruning drops a tombstone, in microseconds.
        pub retention: Micros = PruneOptions::default().retention,
        /// The maximum number of tombstones kept.
        pub max_tombstones: u32 = 10_000,
    }
}

settings! {
    /// The rate and the mix of the key-value and set operations that simulated clients perform.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(inline))]
    pub struct WorkloadSpec {
        /// The number of key-value clients. Each runs one operation at a time.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::CLIENTS)))]
        pub clients: u32 = 3,
        /// The combined rate of key-value operations. 1000 means one per second.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::CLIENT_RATE)))]
        pub client_operations_per_second_milli: u32 = 2_000,
        /// The number of distinct keys.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::KEYS)))]
        pub keys: u32 = 16,
        /// The share of operations that are reads, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub reads_permille: u32 = 400,
        /// The share of operations that are compare-and-set, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub swaps_permille: u32 = 100,
        /// How long a client waits before it tries another node, in microseconds.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::REQUEST_TIMEOUT)))]
        pub request_timeout: Micros = Micros::from_secs(1),
        /// The rate of set operations. 1000 means one per second.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::EDIT_RATE)))]
        pub set_operations_per_second_milli: u32 = 1_000,
        /// The number of distinct set elements.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::ELEMENTS)))]
        pub elements: u32 = 12,
        /// The length of each element that the workload adds, in bytes. Zero gives short, readable names.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = zero_or_within(limits::GENERATED_BYTES)))]
        #[cfg_attr(feature = "schema", schemars(extend("default" = 0)))]
        pub element_bytes: u32 = 0,
        /// The share of set operations that write a last-writer-wins register instead, in thousandths.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE)))]
        pub registers_permille: u32 = 0,
        /// The rate at which a random element of the set is removed and a new one added. 1000 means one per second.
        /// Above zero, the set starts with `elements` elements. The running node with the lowest ID makes these edits.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::EDIT_RATE), extend("default" = 0)))]
        pub replacements_per_second_milli: u32 = 0,
        /// Whether a random node that has the element makes each replacement, instead of the one with the lowest ID.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(extend("default" = false)))]
        pub replace_anywhere: bool = false,
        /// When new operations stop, in microseconds. Those in progress still finish. Zero means never.
        pub until: Micros = Micros::ZERO,
    }
}

settings! {
    /// The simulated service that the autoscaler resizes: each node's capacity and boot time, the quality of its
    /// metrics, and the noise of its load.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[cfg_attr(feature = "schema", schemars(inline))]
    pub struct ServiceSpec {
        /// The requests per second that one node can serve.
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        pub capacity_per_node: u32 = 100,
        /// The boot time of a new node, in microseconds.
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::STARTUP)))]
        pub startup: Micros = Micros::from_secs(20),
        /// The longest random time that a boot takes in addition to `startup`, in microseconds.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN), extend("default" = 0)))]
        pub startup_jitter: Micros = Micros::ZERO,
        /// The time between a node's metric reports, in microseconds.
        #[cfg_attr(feature = "schema", schemars(range(min = limits::MIN_INTERVAL.0)))]
        pub report_interval: Micros = Micros::from_secs(5),
        /// The time over which CPU usage is averaged, in microseconds. Zero means the last second.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::METRICS_LAG), extend("default" = 0)))]
        pub metrics_window: Micros = Micros::ZERO,
        /// The age that metrics have when they are reported, in microseconds. A new node has none for this time.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::METRICS_LAG), extend("default" = 0)))]
        pub metrics_delay: Micros = Micros::ZERO,
        /// The CPU usage that a node reports in addition to its work after it has started, in thousandths.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE), extend("default" = 0)))]
        pub startup_cpu_permille: u32 = 0,
        /// How long `startup_cpu_permille` lasts, in microseconds from the end of the boot.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SPAN), extend("default" = 0)))]
        pub startup_cpu_time: Micros = Micros::ZERO,
        /// The most that the load deviates from its planned rate, in thousandths. The seed draws a deviation for every
        /// ten seconds.
        #[serde(skip_serializing_if = "is_zero")]
        #[cfg_attr(feature = "schema", schemars(transform = within(limits::SHARE), extend("default" = 0)))]
        pub load_noise_permille: u32 = 0,
    }
}
