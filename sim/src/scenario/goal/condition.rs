//! The conditions of a goal, and their form in JSON.

use std::fmt;

use quorate_base::NodeId;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

/// One condition of a goal. In JSON, the name of its first field selects the kind.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged, deny_unknown_fields)]
pub enum Condition {
    /// A node leads a majority, and has committed an entry in its term.
    Leader {
        /// The node.
        leader: NodeId,
    },
    /// The value of a `write` action is committed.
    Committed {
        /// The write's letter: `A` for the first of the run, up to `Z`.
        committed: String,
    },
    /// The value of a `write` action was accepted by a leader, and can no longer be committed.
    Lost {
        /// The write's letter: `A` for the first of the run, up to `Z`.
        lost: String,
    },
    /// Nodes run, and have an element in their sets.
    Holds {
        /// The element.
        holds: String,
        /// The nodes. The default is every node that has started.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        nodes: Vec<NodeId>,
    },
    /// Nodes run, and do not have an element in their sets.
    Lacks {
        /// The element.
        lacks: String,
        /// The nodes. The default is every node that has started.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        nodes: Vec<NodeId>,
    },
    /// Nodes run, and each has a number of tombstones.
    Tombstones {
        /// The limits of that number.
        tombstones: Bound,
        /// The nodes. The default is every node that has started.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        nodes: Vec<NodeId>,
    },
    /// The fleet has a size. Only nodes that serve count for the lower limit, and all nodes for the upper one.
    Fleet {
        /// The limits of the size.
        fleet: Bound,
    },
    /// A measure of the whole run has a value, and that is within a limit.
    Limit {
        /// The measure's name, such as `overload_s`.
        measure: String,
        /// The limit, in the measure's unit.
        at_most: f64,
    },
    /// An invariant is violated.
    Violated {
        /// The invariant's name, such as `Election Safety`.
        violated: String,
    },
}

/// The limits of a number in a goal. It has at least one of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "GoalBound"))]
#[serde(deny_unknown_fields)]
pub struct Bound {
    /// The lowest number that meets the condition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least: Option<u32>,
    /// The highest number that meets the condition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<u32>,
}

impl Bound {
    /// Returns whether `lower` keeps the lower limit, and `upper` the upper one.
    pub(crate) fn admits(self, lower: usize, upper: usize) -> bool {
        self.at_least.is_none_or(|least| lower >= least as usize)
            && self.at_most.is_none_or(|most| upper <= most as usize)
    }
}

impl fmt::Display for Bound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.at_least, self.at_most) {
            (None | Some(0), Some(0)) => f.write_str("no"),
            (Some(least), Some(most)) if least == most => write!(f, "exactly {most}"),
            (Some(least), Some(most)) => write!(f, "{least} to {most}"),
            (None, Some(most)) => write!(f, "at most {most}"),
            (least, None) => write!(f, "at least {}", least.unwrap_or(0)),
        }
    }
}

/// The fields of all kinds of condition. Serde's reader of untagged enums would not say which field is wrong.
#[derive(Default, PartialEq, Deserialize)]
#[serde(
    deny_unknown_fields,
    expecting = "a condition, such as {\"leader\": 3}"
)]
struct Fields {
    leader: Option<Node>,
    committed: Option<String>,
    lost: Option<String>,
    holds: Option<String>,
    lacks: Option<String>,
    tombstones: Option<Bound>,
    fleet: Option<Bound>,
    measure: Option<String>,
    violated: Option<String>,
    nodes: Option<Vec<Node>>,
    at_most: Option<f64>,
}

/// A node, with an error for those who write its name as the page shows it.
#[derive(PartialEq)]
struct Node(NodeId);

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let id = NodeId::deserialize(deserializer);
        id.map(Self)
            .map_err(|_| D::Error::custom("expected the number of a node, such as 3 for n3"))
    }
}

const ONE_KIND: &str = "expected exactly one of `leader`, `committed`, `lost`, `holds`, `lacks`, `tombstones`, \
                        `fleet`, `measure` and `violated`; write each condition as an object of its own";

impl Fields {
    /// Takes out the fields of one condition.
    fn take_condition(&mut self) -> Result<Condition, &'static str> {
        let mut nodes = || {
            let nodes = self.nodes.take().into_iter().flatten();
            nodes.map(|Node(id)| id).collect()
        };
        Ok(if let Some(holds) = self.holds.take() {
            let nodes = nodes();
            Condition::Holds { holds, nodes }
        } else if let Some(lacks) = self.lacks.take() {
            let nodes = nodes();
            Condition::Lacks { lacks, nodes }
        } else if let Some(tombstones) = self.tombstones.take() {
            let nodes = nodes();
            Condition::Tombstones { tombstones, nodes }
        } else if let Some(Node(leader)) = self.leader.take() {
            Condition::Leader { leader }
        } else if let Some(committed) = self.committed.take() {
            Condition::Committed { committed }
        } else if let Some(lost) = self.lost.take() {
            Condition::Lost { lost }
        } else if let Some(fleet) = self.fleet.take() {
            Condition::Fleet { fleet }
        } else if let Some(measure) = self.measure.take() {
            let at_most = self.at_most.take().ok_or("missing field `at_most`")?;
            Condition::Limit { measure, at_most }
        } else {
            let violated = self.violated.take().ok_or(ONE_KIND)?;
            Condition::Violated { violated }
        })
    }
}

impl<'de> Deserialize<'de> for Condition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut fields = Fields::deserialize(deserializer)?;
        let condition = fields.take_condition().map_err(D::Error::custom)?;
        if fields == Fields::default() {
            return Ok(condition);
        }
        Err(D::Error::custom(if fields.nodes.is_some() {
            "only `holds`, `lacks` and `tombstones` take the field `nodes`"
        } else if fields.at_most.is_some() {
            "only `measure` takes the field `at_most`"
        } else {
            ONE_KIND
        }))
    }
}
