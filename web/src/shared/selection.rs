//! The visitor's selection: a node, a link, a log entry or an event.

use quorate_base::NodeId;

/// The one thing that is selected, shared by the stage, the panels and the timeline.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// Nothing.
    #[default]
    None,
    /// A node.
    Node(NodeId),
    /// The link between two nodes, the smaller first.
    Link(NodeId, NodeId),
    /// A log index.
    Entry(u64),
    /// An event of the history.
    Event(u64),
}

impl Selection {
    /// The index of the selected log entry.
    pub const fn entry(self) -> Option<u64> {
        match self {
            Self::Entry(index) => Some(index),
            _ => None,
        }
    }
}
