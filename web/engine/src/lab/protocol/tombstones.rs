//! The data that the page shows under the subject Tombstones.

use quorate_base::{Micros, NodeId};
use quorate_crdt::Dot;
use quorate_sim::{wire_enum, wire_struct};

/// A run that the panel can open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Experiment {
    /// The current run up to the current moment, with other settings.
    Settings(Settings),
    /// Thousands of removals within a minute.
    Churn,
}

/// The pruning settings that the user can change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    /// The time between prunings. Zero disables periodic pruning.
    pub interval: Micros,
    /// The age at which both our set and the classic set prune a tombstone.
    pub age_limit: Micros,
    /// The most tombstones that a node keeps.
    pub max_tombstones: u32,
}

/// What the panel shows beyond the snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The settings of the run.
    pub settings: Settings,
    /// How many removals there have been.
    pub removals: u64,
    /// The tombstone histories of some of those removals, newest first.
    pub lives: Vec<Life>,
    /// The largest number of tombstones on any one node. `max_tombstones` applies to this number.
    pub most_tombstones: usize,
    /// Measurements from the start of the run. The last is of the current moment.
    pub samples: Vec<Sample>,
    /// The removed elements that the classic set holds again, for each node that has any.
    pub resurrected: Vec<(NodeId, Vec<String>)>,
    /// The elements that have a tombstone in the classic set, for each node.
    pub classic_tombstones: Vec<(NodeId, Vec<String>)>,
}

/// The history of one tombstone, from the removal to its pruning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Life {
    /// The removed element.
    pub element: String,
    /// The dot of the removal.
    pub dot: Dot,
    /// When the element was removed.
    pub created: Micros,
    /// The nodes that hold the tombstone.
    pub holders: Vec<NodeId>,
    /// The nodes that have held it and pruned it.
    pub pruned_by: Vec<NodeId>,
    /// Set once a node has pruned it.
    pub pruned: Option<Pruned>,
}

/// One tombstone in detail: its stage, and which nodes hold it back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Featured {
    /// The tombstone.
    pub life: Life,
    /// A few nodes, including those that it waits for.
    pub nodes: Vec<NodeRow>,
    /// How many nodes `nodes` omits.
    pub omitted: usize,
    /// A short question and its answer, which explain why the tombstone is kept or can be pruned.
    pub why: (String, String),
}

/// What one node knows of a removal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeRow {
    /// The node.
    pub node: NodeId,
    /// Whether the node is running and has seen the removal.
    pub has_seen: bool,
    /// A short label for `has_seen`.
    pub answer: String,
    /// The reason, as a sentence.
    pub reason: String,
}

/// The totals of all prune reports that included one tombstone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pruned {
    /// Why the first node pruned it.
    pub reason: Reason,
    /// The number of reports, one for each node.
    pub nodes: usize,
    /// The number of tombstones in those reports. If it exceeds `nodes`, the tombstone was pruned together with others.
    pub tombstones: usize,
    /// The bytes freed, according to those reports.
    pub bytes: usize,
}

/// The condition of the pruning rule that held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// Every node had confirmed the tombstone.
    Stable,
    /// It had reached the age limit.
    Age,
    /// Its node held too many.
    Count,
    /// The visitor asked for it.
    Forced,
}

/// The cost of each kind of set at one moment, on the node where it is highest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The moment.
    pub at: Micros,
    /// The cost of Quorate's set if it never pruned a tombstone.
    pub never_pruned: Cost,
    /// The classic OR-Set, unless it has grown too large to follow.
    pub classic: Option<Cost>,
    /// The cost of Quorate's set.
    pub ours: Cost,
}

/// What a replica keeps beside its elements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cost {
    /// The number of tombstones.
    pub tombstones: u64,
    /// The bytes of all metadata.
    pub bytes: u64,
}

impl Cost {
    /// The larger number of tombstones, and the larger number of bytes.
    #[must_use]
    pub fn max(self, other: Self) -> Self {
        Self {
            tombstones: self.tombstones.max(other.tombstones),
            bytes: self.bytes.max(other.bytes),
        }
    }
}

wire_enum!(Experiment {
    0 Settings(settings),
    1 Churn,
});
wire_struct!(Settings {
    interval,
    age_limit,
    max_tombstones
});
wire_struct!(Report {
    settings,
    removals,
    lives,
    most_tombstones,
    samples,
    resurrected,
    classic_tombstones
});
wire_struct!(Life {
    element,
    dot,
    created,
    holders,
    pruned_by,
    pruned
});
wire_struct!(Featured {
    life,
    nodes,
    omitted,
    why
});
wire_struct!(NodeRow {
    node,
    has_seen,
    answer,
    reason
});
wire_struct!(Pruned {
    reason,
    nodes,
    tombstones,
    bytes
});
wire_enum!(Reason {
    0 Stable,
    1 Age,
    2 Count,
    3 Forced,
});
wire_struct!(Sample {
    at,
    never_pruned,
    classic,
    ours
});
wire_struct!(Cost { tombstones, bytes });
