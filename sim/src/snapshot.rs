//! The types that describe the state of a run at one moment, for display.
//!
//! A view must neither read the world while it advances nor block it. The lab therefore publishes one immutable
//! [`Snapshot`] per frame. It is plain data, limited to what is on screen, and cheap to compare. All its times are
//! simulated, and it never affects the run.
//!
//! A snapshot can be serialized for viewers in another process or language. Replicas and dots are then written as their
//! display names, and a version vector as a map from replica names to counters.

use quorate_autoscale::Decision;
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, ReplicaId, VersionVector};
use quorate_raft::{EntryKind, ProgressState, Role};
use serde::{Serialize, Serializer};

/// The state of a run at one moment, for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Snapshot {
    /// The current simulated time.
    pub now: Micros,
    /// The number of events processed so far.
    pub events: u64,
    /// The digest of all events so far. Equal digests mean equal runs.
    #[serde(serialize_with = "hexadecimal")]
    pub digest: u64,
    /// A one-sentence description of the latest notable event.
    pub status: String,
    /// The node that leads the highest term and has not crashed.
    pub leader: Option<NodeId>,
    /// Every node that exists now, by id: the voters first, then the workers.
    pub nodes: Vec<NodeView>,
    /// The messages in flight.
    pub flights: Vec<FlightView>,
    /// Links that are cut or lossy, each pair once with `a < b`.
    pub links: Vec<LinkView>,
    /// The groups into which a partition splits the running voters, largest first. There are fewer than two if there is
    /// no partition.
    pub sides: Vec<Vec<NodeId>>,
    /// The latest entries of the replicated log.
    pub log: LogView,
    /// The replicated sets.
    pub sets: SetsView,
    /// Load, capacity and the last decision.
    pub scaling: ScalingView,
    /// The status of every invariant.
    pub invariants: Vec<InvariantView>,
}

/// The state of a node's process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum ProcessState {
    /// The process is running.
    Running,
    /// The node was ordered, and is booting until the given time.
    Starting {
        /// The time at which the node will be ready.
        until: Micros,
    },
    /// The process is running, accepts no new work, and hands over its current work.
    Draining,
    /// The process is paused: it handles no input and keeps its state.
    Paused,
    /// The process has crashed. Its disk keeps the synced data.
    Crashed,
}

/// The state of one node, for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct NodeView {
    /// The node's ID.
    pub id: NodeId,
    /// The state of the node's process.
    pub process: ProcessState,
    /// Whether the process is down because it was killed, and not because its machine crashed.
    pub is_killed: bool,
    /// The name of the node's region, if the scenario has regions.
    pub region: Option<String>,
    /// The node's Raft state, or `None` for a worker.
    pub raft: Option<RaftView>,
    /// The CPU usage, in thousandths of one node's capacity.
    pub cpu_permille: u32,
    /// The memory usage, in thousandths of one node's capacity.
    pub memory_permille: u32,
    /// The number of queued requests.
    pub queue: u64,
    /// The number of live elements in the node's set.
    pub live: usize,
    /// The number of tombstones that the node holds.
    pub tombstones: usize,
}

/// The Raft state of a node, for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RaftView {
    /// The node's Raft role, or its last role if it has crashed.
    pub role: Role,
    /// The node's current term.
    pub term: u64,
    /// Highest index known to be committed.
    pub commit_index: u64,
    /// The highest index in the node's log.
    pub last_index: u64,
    /// The highest log index on the node's disk.
    pub stable_index: u64,
    /// Share of the election timer that is left, in thousandths; `None` for a leader.
    pub timer_permille: Option<u32>,
    /// The number of votes or pre-votes granted so far, while the node campaigns.
    pub votes: Option<u32>,
    /// The last few log entries, oldest first.
    pub tail: Vec<CellView>,
}

/// Whether a Raft log entry on one simulated node is only in memory, on disk, or committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Safety {
    /// The entry is only in memory.
    Volatile,
    /// The entry is on disk, but not committed.
    Durable,
    /// The node knows that the entry is committed.
    Committed,
}

/// One Raft log entry on one simulated node, for display as a cell in a grid of nodes and log indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct CellView {
    /// The entry's log index.
    pub index: u64,
    /// The entry's term.
    pub term: u64,
    /// The kind of entry.
    pub kind: EntryKind,
    /// The durability of the entry on this node.
    pub safety: Safety,
    /// Whether the entry conflicts with one that is committed elsewhere, and will be overwritten.
    pub conflicting: bool,
}

/// The kind of a message between simulated nodes, such as a heartbeat, for display.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum FlightKind {
    /// An append that carries log entries to a follower.
    Append {
        /// The number of entries in the append.
        entries: u32,
    },
    /// A leader's heartbeat.
    Heartbeat,
    /// The reply to an append or a heartbeat.
    Reply,
    /// A vote request or response.
    Vote,
    /// A pre-vote request or response.
    PreVote,
    /// A proposal on its way to the leader.
    Proposal,
    /// A delta of the replicated sets, or a full state.
    SetDelta,
    /// A version vector that acknowledges the durable events of the sets.
    SetAck,
    /// Metrics, or an order to a worker.
    Control,
}

/// A message in flight between two simulated nodes, for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct FlightView {
    /// The ID of the event that will deliver the message, unique in the run.
    pub id: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The time at which the message was sent.
    pub sent: Micros,
    /// The time at which the message arrives, or would arrive if it were not lost.
    pub arrives: Micros,
    /// The kind of message.
    pub kind: FlightKind,
    /// The message's Raft term, or zero if it has none.
    pub term: u64,
    /// Whether the message is lost in transit.
    pub lost: bool,
    /// A short label, such as `append 53` or `+milk −bread`.
    pub label: String,
}

/// The kind of fault on a network link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", content = "permille", rename_all = "snake_case")]
pub enum LinkState {
    /// The link is cut in both directions.
    Cut,
    /// The link is cut from `a` to `b`.
    CutForth,
    /// The link is cut from `b` to `a`.
    CutBack,
    /// The link's settings differ from the scenario's, in one or both directions.
    Changed,
    /// The link loses this share of messages, in thousandths.
    Lossy(u32),
}

impl LinkState {
    /// Returns whether the link is cut in at least one direction.
    pub const fn is_cut(self) -> bool {
        matches!(self, Self::Cut | Self::CutForth | Self::CutBack)
    }
}

/// A network link that is cut, lossy or otherwise changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LinkView {
    /// The end with the smaller id.
    pub a: NodeId,
    /// The other end.
    pub b: NodeId,
    /// The kind of fault on the link.
    pub state: LinkState,
}

/// The replicated log as a grid, with one row per node and one column per log index.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct LogView {
    /// First index shown.
    pub from: u64,
    /// Last index shown. A log that is shorter leaves columns empty.
    pub to: u64,
    /// One row per voter or learner.
    pub rows: Vec<LogRow>,
    /// The leader's replication progress for each peer; empty without a leader.
    pub progress: Vec<ProgressView>,
    /// The voters according to the leader, or else according to the node with the highest commit index.
    pub voters: Vec<NodeId>,
    /// The learners, which receive the log but do not vote.
    pub learners: Vec<NodeId>,
    /// The details of the selected log entry, if any.
    pub selected: Option<EntryView>,
}

/// One simulated node's Raft log, for display as a row in a grid of nodes and log indexes.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct LogRow {
    /// The voter or learner whose log this is.
    pub node: NodeId,
    /// The node's Raft role, or `None` while it is down.
    pub role: Option<Role>,
    /// The node's current term.
    pub term: u64,
    /// The node's commit index.
    pub commit_index: u64,
    /// The node's match index, as known to the leader.
    pub match_index: Option<u64>,
    /// The node's log entries within the shown range, sorted by index.
    pub cells: Vec<CellView>,
}

/// The leader's replication progress for one peer.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ProgressView {
    /// The peer.
    pub peer: NodeId,
    /// The replication state, such as probing or replicating.
    pub state: ProgressState,
    /// The highest log index known to be on the peer's disk.
    pub match_index: u64,
    /// Next index to send.
    pub next_index: u64,
    /// The number of appends in flight.
    pub in_flight: usize,
    /// The time since the peer last replied in this term, or since the term began if it never replied.
    pub last_heard: Micros,
    /// The number of the leader's entries that the peer is not known to have.
    pub lag: u64,
}

/// The details of one log entry, for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct EntryView {
    /// The entry's log index.
    pub index: u64,
    /// The entry's term.
    pub term: u64,
    /// A description of the entry's command, such as `put k3 = 17`, `no-op` or `start n6`.
    pub command: String,
    /// The prefix hash, shortened to twelve hexadecimal digits.
    pub prefix_hash: String,
    /// The nodes that have the entry on disk.
    pub durable_on: Vec<NodeId>,
}

/// The replicated sets of all running replicas.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct SetsView {
    /// The state of each running or crashed replica, sorted by node.
    pub replicas: Vec<ReplicaView>,
    /// The version vector of the events that every active replica is known to hold durably.
    #[serde(serialize_with = "counters")]
    pub frontier: VersionVector,
    /// The replica that holds the stable frontier back most, with the number of events that it lacks.
    #[serde(serialize_with = "name_and_number")]
    pub held_back_by: Option<(ReplicaId, u64)>,
    /// The epoch of the membership table.
    pub epoch: u64,
    /// The age at which a tombstone can be pruned.
    pub stability_threshold: Micros,
    /// The maximum number of tombstones that a replica keeps.
    pub max_tombstones: usize,
}

/// One simulated node's copy of the replicated set, with its elements and tombstones, for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ReplicaView {
    /// The node that hosts the replica.
    pub node: NodeId,
    /// The time since the replica's last merge, or `None` if it has never merged.
    pub since_merge: Option<Micros>,
    /// The live elements, in order.
    pub elements: Vec<ElementView>,
    /// The replica's tombstones, newest first.
    pub tombstones: Vec<TombstoneView>,
    /// The value of the replicated counter at this replica.
    pub counter: u64,
    /// The version vector of the events that the replica has seen.
    #[serde(serialize_with = "counters")]
    pub context: VersionVector,
    /// The version vector of the events on the replica's disk, as reported to its peers.
    #[serde(serialize_with = "counters")]
    pub durable: VersionVector,
    /// The replica's exact memory usage.
    pub bytes: BytesView,
}

/// The exact memory usage of one replica, in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct BytesView {
    /// The bytes used by live elements and their dots.
    pub live: usize,
    /// The bytes used by the version vector and the pruning horizon.
    pub context: usize,
    /// The bytes used by tombstones and by the records of superseding adds.
    pub journal: usize,
}

/// An element that is present in one replica of the replicated set, with the IDs of the adds that keep it there, for
/// display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ElementView {
    /// The element.
    pub name: String,
    /// The dots that keep the element live: one, unless it was added concurrently.
    #[serde(serialize_with = "names")]
    pub dots: Vec<Dot>,
    /// Whether a merge brought the element within the last 600 ms.
    pub fresh: bool,
}

/// A tombstone that has not been pruned yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TombstoneView {
    /// The element that was removed.
    pub name: String,
    /// The removal's own dot.
    #[serde(serialize_with = "name")]
    pub dot: Dot,
    /// The tombstone's age.
    pub age: Micros,
    /// Whether every active replica is known to have seen the removal.
    pub stable: bool,
}

/// The load, the fleet's capacity and the autoscaler's decisions, for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ScalingView {
    /// A description of the load, such as `WorldCup98 at 60 times its speed`.
    pub source: String,
    /// The recent samples of load and capacity, oldest first.
    pub points: Vec<LoadPoint>,
    /// Requests per second, in thousandths.
    pub rate_milli: u64,
    /// The number of nodes that serve requests.
    pub ready: u32,
    /// The number of nodes that are booting.
    pub starting: u32,
    /// The number of nodes that are draining.
    pub draining: u32,
    /// The minimum and the maximum fleet size.
    pub bounds: (u32, u32),
    /// The CPU thresholds `(up, down)` in thousandths, if the strategy has any.
    pub cpu_thresholds: Option<(u32, u32)>,
    /// The thresholds `(up, down)` for the queue per node, if the strategy has any.
    pub queue_thresholds: Option<(u64, u64)>,
    /// The autoscaler's latest decisions, oldest first.
    pub decisions: Vec<DecisionView>,
}

/// One decision of a leader's autoscaler.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct DecisionView {
    /// The simulated time of the decision.
    pub at: Micros,
    /// The leader that made the decision.
    pub by: NodeId,
    /// The term of the leader that made the decision.
    pub term: u64,
    /// The log index of the order, if one was proposed.
    pub index: Option<u64>,
    /// The decision, with every step of its reasoning.
    pub decision: Decision,
}

/// One sample of the load and the fleet's capacity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct LoadPoint {
    /// The simulated time of the sample.
    pub at: Micros,
    /// Requests per second, in thousandths.
    pub rate_milli: u64,
    /// Mean CPU of the ready nodes, in thousandths.
    pub cpu_permille: u32,
    /// Waiting requests per ready node.
    pub queue_per_node: u64,
    /// The number of nodes that serve requests.
    pub ready: u32,
    /// The number of nodes that are booting.
    pub starting: u32,
    /// The number of nodes that are draining.
    pub draining: u32,
}

/// The status of one invariant in a simulation run, such as how often it was checked and whether it was violated, for
/// display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct InvariantView {
    /// The invariant's name, such as `Election Safety`.
    pub name: &'static str,
    /// A one-sentence statement of the invariant.
    pub statement: &'static str,
    /// The invariant's group: `Consensus`, `Clients`, `Sets` or `Scaling`.
    pub group: &'static str,
    /// The number of times that the invariant was checked.
    pub checks: u64,
    /// The time of the latest check.
    pub last_checked: Micros,
    /// The number of the event that first violated the invariant, if any.
    pub event: Option<u64>,
    /// A description of the violation, if there was one.
    pub witness: Option<String>,
}

#[allow(
    clippy::trivially_copy_pass_by_ref,
    reason = "the signature that serde calls"
)]
fn hexadecimal<S: Serializer>(digest: &u64, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&format_args!("{digest:016x}"))
}

fn name<S: Serializer>(dot: &Dot, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(dot)
}

fn names<S: Serializer>(dots: &[Dot], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(dots.iter().map(Dot::to_string))
}

#[allow(clippy::ref_option, reason = "the signature that serde calls")]
fn name_and_number<S: Serializer>(
    replica: &Option<(ReplicaId, u64)>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let named = replica.map(|(replica, number)| (replica.to_string(), number));
    named.serialize(serializer)
}

fn counters<S: Serializer>(version: &VersionVector, serializer: S) -> Result<S::Ok, S::Error> {
    let entries = version.iter();
    serializer.collect_map(entries.map(|(replica, counter)| (replica.to_string(), counter)))
}
