//! The visitor's gestures on the stage, and the details that each subject's stage shows beyond the snapshot.

use quorate_base::{Micros, NodeId};
use quorate_crdt::Dot;
use quorate_sim::{Action, ReplicaView, wire_enum, wire_struct};

use super::lanes::Lanes;
use super::logs::LogNote;
use super::scaling::Tuning;

/// The most tombstones and version vector entries that a replica's card lists.
pub const MAX_CHIPS: usize = 3;

/// The policies that run side by side: the kind of each strategy, its name, and what it does.
pub const POLICIES: [(&str, &str, &str); 4] = [
    ("threshold", "Threshold", "Adds 50% if busy"),
    ("hpa", "HPA", "Aims for a CPU target"),
    ("kpa", "Knative", "Counts requests"),
    ("quorate", "Quorate", "Forecasts from CPU"),
];

/// The kind of the strategy that repeats the recorded answers of a user's rule.
pub const OWN_RULE: &str = "custom";

/// The reasons why a fleet's capacity lags behind the load, each as a key and a label.
pub const WAITS: [(&str, &str); 7] = [
    ("check", "Next check"),
    ("boot", "Boot"),
    ("cooldown", "Cooldown"),
    ("hold", "Scale-in delay"),
    ("drain", "Drain"),
    ("limit", "At its maximum"),
    ("unordered", "No order placed"),
];

/// Returns the display name of a strategy kind, or the kind itself if it is not in [`POLICIES`].
pub fn policy_name(kind: &'static str) -> &'static str {
    if kind == OWN_RULE {
        return "Your rule";
    }
    POLICIES
        .iter()
        .find(|(listed, ..)| *listed == kind)
        .map_or(kind, |(_, name, _)| name)
}

/// Something that a visitor does in order to watch its effect. A paused run moves far enough to show that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Gesture {
    /// An edit of the set, or a fault.
    Act(Action),
    /// Connects a node to the others, or cuts it off.
    SetOnline {
        /// The node.
        node: NodeId,
        /// Whether to connect it.
        is_online: bool,
    },
    /// Prunes all tombstones, confirmed or not.
    PruneAll,
    /// Writes a value at this node, or else at the leader.
    Write(Option<NodeId>),
    /// Sets the load, in requests per second.
    SetLoad(u32),
    /// Adds a spike to the load.
    Spike,
}

/// The details of the current subject's stage. Those of the other subjects are empty.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StageNotes {
    /// A note for each node, under the subjects Merges and Tombstones.
    pub replicas: Vec<ReplicaNote>,
    /// The nodes that have a card, and their history.
    pub lanes: Lanes,
    /// What each group of equal replicas holds. The one that has seen the most edits comes first.
    pub groups: Vec<String>,
    /// A sentence that says which replicas agree.
    pub agreement: String,
    /// Whether all running replicas have converged.
    pub is_converged: bool,
    /// The state of the autoscaler, under the subject Scaling.
    pub fleet: FleetNote,
    /// The annotations of the Raft logs, under the subject Elections.
    pub log: LogNote,
    /// Whether time is slowed, so that messages can be followed.
    pub is_slowed: bool,
}

impl StageNotes {
    /// Whether any replica has a tombstone.
    pub fn has_tombstones(&self) -> bool {
        self.replicas
            .iter()
            .any(|replica| replica.tombstone_count > 0)
    }
}

/// What the card of a replica says beside its contents.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplicaNote {
    /// Its node.
    pub node: NodeId,
    /// Whether it is cut off from the main part of the network.
    pub is_offline: bool,
    /// Its position in [`StageNotes::groups`], unless it is down.
    pub group: Option<usize>,
    /// What is on its disk, if it has crashed.
    pub stored: Option<ReplicaView>,
    /// Its newest tombstones, as `((element, removed add), is confirmed by every node)`.
    pub tombstones: Vec<((String, Dot), bool)>,
    /// The number of all its tombstones.
    pub tombstone_count: usize,
}

/// The state of the autoscaler, and how other policies did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FleetNote {
    /// The kind of the run's strategy.
    pub policy: &'static str,
    /// The first evaluation after the cooldown, while the policy waits for it.
    pub cooldown_until: Option<Micros>,
    /// The time of the next evaluation.
    pub next_check: Micros,
    /// The time at the right edge of the chart.
    pub span: Micros,
    /// The load in thousandths of a request per second. Like `waits`, it lists only the samples at which the value
    /// changed.
    pub load: Vec<(Micros, u64)>,
    /// The reason why the fleet waits, over time: a key of [`WAITS`], or an empty string.
    pub waits: Vec<(Micros, &'static str)>,
    /// The smallest and the largest fleet size that suited the load at each recent evaluation. It is empty if the
    /// strategy computes no such band.
    pub band: Vec<(Micros, (u32, u32))>,
    /// How each policy is doing under that load. The selected one comes first.
    pub scores: Vec<Score>,
    /// The settings of the sliders.
    pub tuning: Tuning,
    /// The settings and the score before the visitor changed the settings at this moment.
    pub before: Option<(Tuning, Score)>,
    /// Why the recorded answers of a user's rule do not apply now, as a headline and a detail.
    pub rule_notice: Option<(String, String)>,
}

/// How a policy did from the start of the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Score {
    /// The kind of its strategy.
    pub policy: &'static str,
    /// Its cost.
    pub node_seconds: u64,
    /// The seconds in which the load exceeded the capacity.
    pub overloaded_seconds: u64,
    /// The number of ready nodes over time. It lists only the samples at which the number changed.
    pub ready: Vec<(Micros, u64)>,
    /// Like `ready`, for all nodes that cost money, including those that boot or drain.
    pub paid: Vec<(Micros, u64)>,
    /// The requests in all queues, at each sample.
    pub waiting: Vec<(Micros, u64)>,
    /// The largest number of requests that were queued at the same time.
    pub most_waiting: u64,
    /// How far its simulation has come, while that is behind the run.
    pub behind: Option<Micros>,
}

impl Score {
    /// Its cost in tenths of a node-minute.
    pub const fn cost_in_tenths(&self) -> u64 {
        // A tenth of a minute is 6 seconds. Adding half of that rounds to the nearest tenth.
        (self.node_seconds + 3) / 6
    }
}

wire_enum!(Gesture {
    0 Act(action),
    1 SetOnline { node, is_online },
    2 PruneAll,
    3 Write(node),
    4 SetLoad(rate),
    5 Spike,
});
wire_struct!(StageNotes {
    replicas,
    lanes,
    groups,
    agreement,
    is_converged,
    fleet,
    log,
    is_slowed
});
wire_struct!(ReplicaNote {
    node,
    is_offline,
    group,
    stored,
    tombstones,
    tombstone_count,
});
wire_struct!(FleetNote {
    policy,
    cooldown_until,
    next_check,
    span,
    load,
    waits,
    band,
    scores,
    tuning,
    before,
    rule_notice,
});
wire_struct!(Score {
    policy,
    node_seconds,
    overloaded_seconds,
    ready,
    paid,
    waiting,
    most_waiting,
    behind
});
