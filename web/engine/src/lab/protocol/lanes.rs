//! The recent history of the replicas that have a card, with a lane for each.

use quorate_base::{Micros, NodeId};
use quorate_sim::{wire_enum, wire_struct};

/// The contents of the History diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lanes {
    /// The nodes that have a card, each with its presence before the first of the events.
    pub nodes: Vec<(NodeId, Presence)>,
    /// Their latest events, oldest first, and then the messages that are in flight between them.
    pub events: Vec<Event>,
}

/// Whether a replica can sync.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Presence {
    /// It reaches the main part of the network.
    #[default]
    Online,
    /// It runs, but is cut off.
    Offline,
    /// It does not run.
    Down,
}

/// Something that happened to a replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// Its position among the recorded events of all nodes. A message that has changed nothing yet has none.
    pub number: Option<u64>,
    /// When it happened, or when the message is due.
    pub at: Micros,
    /// The replica's node.
    pub node: NodeId,
    /// What happened.
    pub kind: Kind,
}

/// The kinds of events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A user added an element.
    Add(Edit),
    /// A user removed one.
    Remove(Edit),
    /// The replica merged a message that changed it.
    Merge(Transfer),
    /// A message is on its way to the replica.
    InFlight(Transfer),
    /// A message arrived, and changed nothing. This is shown only where a story explains such messages.
    Ignored(Transfer),
    /// The replica pruned tombstones.
    Prune,
    /// Its presence changed to this.
    Becomes(Presence),
}

/// An add or a removal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edit {
    /// The element.
    pub element: String,
    /// The ID of the add, or those of the adds that the removal removes.
    pub adds: String,
}

/// A delta or a full state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    /// The sender, which may have no lane.
    pub from: NodeId,
    /// When it was sent.
    pub sent: Micros,
    /// What it carries.
    pub label: String,
}

wire_struct!(Lanes { nodes, events });
wire_enum!(Presence {
    0 Online,
    1 Offline,
    2 Down,
});
wire_struct!(Event {
    number,
    at,
    node,
    kind
});
wire_enum!(Kind {
    0 Add(edit),
    1 Remove(edit),
    2 Merge(transfer),
    3 InFlight(transfer),
    4 Prune,
    5 Becomes(presence),
    6 Ignored(transfer),
});
wire_struct!(Edit { element, adds });
wire_struct!(Transfer { from, sent, label });
