//! How a scenario names a node: by its ID, or by its role when the action runs.

use std::convert::Infallible;
use std::fmt;

use quorate_base::NodeId;
use serde::de::{Error, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::Action;

/// A node in an action of a scenario. In JSON, it is an ID, `"leader"` or `"old_leader"`.
///
/// An action has no effect if it names a role that no node has at that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Target {
    /// The node or client with this ID.
    Node(NodeId),
    /// The node that leads the highest term when the action runs. It may be paused or cut off.
    Leader,
    /// The node that [`Leader`](Self::Leader) stood for in the latest earlier action that named it.
    OldLeader,
}

impl Target {
    pub(super) const LEADER: &str = "leader";
    pub(super) const OLD_LEADER: &str = "old_leader";

    /// Returns the node's ID, or `None` for a role.
    pub const fn id(self) -> Option<NodeId> {
        match self {
            Self::Node(id) => Some(id),
            Self::Leader | Self::OldLeader => None,
        }
    }
}

impl From<NodeId> for Target {
    fn from(id: NodeId) -> Self {
        Self::Node(id)
    }
}

impl From<Action> for Action<Target> {
    fn from(action: Action) -> Self {
        let Ok(action) = action.try_map(|id| Ok::<_, Infallible>(Target::Node(id)));
        action
    }
}

impl Action<Target> {
    /// Returns whether any field of the action names `target`.
    pub(crate) fn names(&self, target: Target) -> bool {
        // `try_map` is the only function that visits every node name, so an error from it signals a match.
        let fail_on_target = |other| if other == target { Err(()) } else { Ok(()) };
        self.clone().try_map(fail_on_target).is_err()
    }
}

impl<N> Action<N> {
    /// Converts every node name in the action with `name`, or returns its first error.
    pub(crate) fn try_map<M, E>(
        self,
        mut name: impl FnMut(N) -> Result<M, E>,
    ) -> Result<Action<M>, E> {
        let mut list = |nodes: Vec<N>| nodes.into_iter().map(&mut name).collect::<Result<_, E>>();
        Ok(match self {
            Self::Partition { groups } => Action::Partition {
                groups: groups.into_iter().map(list).collect::<Result<_, E>>()?,
            },
            Self::CutOneWay { from, to } => Action::CutOneWay {
                from: list(from)?,
                to: list(to)?,
            },
            Self::Crash { node } => Action::Crash { node: name(node)? },
            Self::Kill { node } => Action::Kill { node: name(node)? },
            Self::Restart { node } => Action::Restart { node: name(node)? },
            Self::RestartEmpty { node } => Action::RestartEmpty { node: name(node)? },
            Self::Pause { node } => Action::Pause { node: name(node)? },
            Self::Resume { node } => Action::Resume { node: name(node)? },
            Self::Isolate { node } => Action::Isolate { node: name(node)? },
            Self::MendDisk { node } => Action::MendDisk { node: name(node)? },
            Self::LoseDisk { node } => Action::LoseDisk { node: name(node)? },
            Self::Campaign { node } => Action::Campaign { node: name(node)? },
            Self::Transfer { node } => Action::Transfer { node: name(node)? },
            Self::Prune { node } => Action::Prune { node: name(node)? },
            Self::Write { node } => Action::Write { node: name(node)? },
            Self::Drift { node, ppm } => Action::Drift {
                node: name(node)?,
                ppm,
            },
            Self::Jump { node, by } => Action::Jump {
                node: name(node)?,
                by,
            },
            Self::Put { node, key, value } => Action::Put {
                node: name(node)?,
                key,
                value,
            },
            Self::Get { node, key } => Action::Get {
                node: name(node)?,
                key,
            },
            Self::Add { node, element } => Action::Add {
                node: name(node)?,
                element,
            },
            Self::Remove { node, element } => Action::Remove {
                node: name(node)?,
                element,
            },
            Self::ElectionTimeout { node, timeout } => Action::ElectionTimeout {
                node: name(node)?,
                timeout,
            },
            Self::DelaySync { node, by } => Action::DelaySync {
                node: name(node)?,
                by,
            },
            Self::Cut { a, b } => Action::Cut {
                a: name(a)?,
                b: name(b)?,
            },
            Self::Mend { a, b } => Action::Mend {
                a: name(a)?,
                b: name(b)?,
            },
            Self::Lossy { a, b, permille } => Action::Lossy {
                a: name(a)?,
                b: name(b)?,
                permille,
            },
            Self::Link(change) => Action::Link(change.try_map(name)?),
            Self::Disk(change) => Action::Disk(change.try_map(name)?),
            Self::Heal => Action::Heal,
            Self::Answer { nodes } => Action::Answer { nodes },
            Self::EndAnswers { checksum } => Action::EndAnswers { checksum },
            Self::PruneAll => Action::PruneAll,
            Self::SetLoad {
                requests_per_second,
            } => Action::SetLoad {
                requests_per_second,
            },
            Self::Spike {
                requests_per_second,
            } => Action::Spike {
                requests_per_second,
            },
        })
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(id) => id.fmt(f),
            Self::Leader => f.write_str("the leader"),
            Self::OldLeader => f.write_str("the old leader"),
        }
    }
}

impl Serialize for Target {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Node(id) => id.serialize(serializer),
            Self::Leader => serializer.serialize_str(Self::LEADER),
            Self::OldLeader => serializer.serialize_str(Self::OLD_LEADER),
        }
    }
}

impl<'de> Deserialize<'de> for Target {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TargetVisitor)
    }
}

struct TargetVisitor;

impl Visitor<'_> for TargetVisitor {
    type Value = Target;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(r#"a node ID, "leader" or "old_leader""#)
    }

    fn visit_u64<E>(self, id: u64) -> Result<Target, E> {
        Ok(Target::Node(NodeId(id)))
    }

    fn visit_str<E: Error>(self, role: &str) -> Result<Target, E> {
        match role {
            Target::LEADER => Ok(Target::Leader),
            Target::OLD_LEADER => Ok(Target::OldLeader),
            _ => Err(E::invalid_value(Unexpected::Str(role), &self)),
        }
    }
}
