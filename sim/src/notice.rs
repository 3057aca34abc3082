//! Notices: the events that a simulation reports so that a history can be built from them.
//!
//! The world keeps no history itself. It therefore stays small enough to copy as a checkpoint, and a run without a
//! history does not pay for one.

use quorate_base::{Micros, NodeId};
use quorate_raft::{Role, RoleChangeReason};

use crate::clients::Performed;
use crate::machine::Operation;
use crate::scenario::action::Action;
use crate::snapshot::FlightKind;

/// Whether a simulation keeps a [`Notice`] of everything that happens, such as each message sent, or only of invariant
/// violations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recording {
    /// Keep only violations.
    Off,
    /// Keep every notice.
    On,
}

/// An entry in a simulation's event log: something that happened, such as a message being sent, with its time and node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// The simulated time of the event.
    pub at: Micros,
    /// The number of the event that produced the notice.
    pub event: u64,
    /// The node that the notice concerns, or `None` if it concerns the whole simulation.
    pub node: Option<NodeId>,
    /// The kind of notice, with its details.
    pub kind: NoticeKind,
}

/// What happened in one entry of a simulation's event log (a [`Notice`]), such as a message being sent or an invariant
/// being violated, with the details.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoticeKind {
    /// A message was sent.
    Sent {
        /// The receiver.
        to: NodeId,
        /// The time at which the message arrives, or would arrive if it were not lost.
        arrives: Micros,
        /// The kind of message.
        kind: FlightKind,
        /// The message's Raft term.
        term: u64,
        /// Whether the message will be lost.
        lost: bool,
    },
    /// A message in flight was dropped because its link was cut.
    Caught {
        /// The sender.
        from: NodeId,
        /// The kind of message.
        kind: FlightKind,
    },
    /// A voter changed its role.
    Role {
        /// The previous role.
        from: Role,
        /// The new role.
        to: Role,
        /// The Raft term.
        term: u64,
        /// The reason for the role change.
        reason: RoleChangeReason,
    },
    /// A voter adopted a later term without changing its role.
    Term {
        /// The new term.
        term: u64,
    },
    /// A voter's commit index rose.
    Committed {
        /// The new commit index.
        index: u64,
        /// The Raft term.
        term: u64,
        /// A description of the committed entry's command.
        command: String,
    },
    /// A user changed a set.
    SetChanged {
        /// A description of the change.
        text: String,
    },
    /// A replica merged an update that was new to it.
    Merged {
        /// The sender.
        from: NodeId,
        /// The number of elements that appeared.
        added: usize,
        /// The number of elements that disappeared.
        removed: usize,
        /// The number of events that were new to the replica.
        events: u64,
    },
    /// A replica pruned tombstones.
    Pruned {
        /// The number of tombstones pruned.
        records: usize,
        /// The exact number of bytes freed.
        bytes: usize,
    },
    /// A leader's autoscaler decided to act.
    Decided {
        /// The fleet size that the autoscaler observed.
        current: u32,
        /// The fleet size that the autoscaler requested.
        target: u32,
        /// The reason for the decision, in one line.
        reason: String,
    },
    /// A client begins an operation.
    Invoked {
        /// The client.
        client: NodeId,
        /// The operation.
        operation: Operation,
    },
    /// A client's operation finished, with a known or an unknown outcome.
    Returned {
        /// The finished operation.
        performed: Performed,
    },
    /// A node that the autoscaler ordered is booting.
    Ordered,
    /// A node is ready.
    Ready,
    /// A worker takes no more work.
    Draining,
    /// A worker was switched off.
    Stopped,
    /// The scenario or a user applied an action.
    Acted {
        /// The applied action.
        action: Action,
    },
    /// An action could not be applied.
    Impossible {
        /// A description of the action and of why it failed.
        text: String,
    },
    /// A node refused an input.
    Refused {
        /// The reason for the refusal.
        text: String,
    },
    /// An invariant broke.
    Violated {
        /// The name of the violated invariant.
        invariant: &'static str,
        /// A description of how the invariant was violated.
        witness: String,
    },
}
