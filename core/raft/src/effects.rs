//! The inputs and outputs of a step.
//!
//! Code that calls a disk, a socket or a clock needs mocks for testing, and runs differently every time. A node instead
//! takes an [`Input`] and returns [`Effects`]. The *host*, which is your code around the node, carries out the effects,
//! and reports the results as new inputs.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use super::entry::{Entries, Entry};
use super::log::Boundary;
use super::membership::{Membership, MembershipChange};
use super::message::Message;
use super::snapshot::{Snapshot, SnapshotOutcome};
use crate::NodeId;

/// An event that you pass to [`Raft::step`](super::Raft::step).
///
/// Every host needs `Tick`, `Receive`, `Propose`, `Persisted` and `Applied`. The other variants are
/// for reads, membership changes, snapshots and leadership control.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// The timer fired. Send it at [`Raft::next_deadline`](super::Raft::next_deadline). An earlier
    /// tick is harmless.
    Tick,
    /// A message arrived. Pass in a snapshot message only once you also have the snapshot's data.
    Receive(Message),
    /// Proposes a command. A leader appends the command, and a follower forwards it to the leader. Even an accepted
    /// command can be lost before it is committed.
    Propose {
        /// The command, as bytes for your state machine.
        payload: Arc<[u8]>,
    },
    /// Proposes several commands in order. This is faster than proposing them one by one.
    ProposeBatch {
        /// The commands, at least one and at most [`MAX_BATCH`](super::MAX_BATCH).
        payloads: Vec<Arc<[u8]>>,
    },
    /// Proposes a membership change. A follower forwards it.
    ProposeMembership {
        /// The membership change to propose.
        change: MembershipChange,
    },
    /// Requests a linearizable read. A follower asks the leader to confirm it.
    Read {
        /// Your ID for the read, returned in [`Effects::reads`]. It must be unique across restarts of
        /// this node. Otherwise a delayed reply could confirm a later read with a stale index.
        id: u64,
    },
    /// Transfers leadership to another node. A follower forwards the request.
    ///
    /// The leader brings the target up to date, and then asks the target to campaign. Meanwhile the leader defers
    /// proposals. If the transfer takes longer than an election timeout, the leader aborts it and appends the deferred
    /// proposals.
    TransferLeadership {
        /// The node that should become the leader. It must be a voter, and not a witness (a voter without a state
        /// machine).
        to: NodeId,
    },
    /// Starts an election now, beginning with the pre-vote if that is enabled. A leader ignores it.
    Campaign,
    /// Tells a follower that the leader is gone, so that the follower may vote at once. Other roles ignore this input.
    /// To report a closed connection, use [`Input::Disconnected`], which also starts the election.
    ForgetLeader,
    /// Reports that your last connection to `peer` has closed, as it does when the peer's process dies. If `peer` is
    /// the leader, this node starts a pre-vote without waiting for its election timeout.
    ///
    /// Report the close of every peer in every role, after the last message that arrived on the connection. Do not
    /// report a connection that you closed yourself. You may repeat the report whenever a message has no connection to
    /// travel on. This input is never rejected.
    ///
    /// A leader that the other nodes still hear stays in office. The node waits for its timeout as usual:
    ///
    /// - without [pre-vote](super::Config::pre_vote) or [check-quorum](super::Config::check_quorum), or with
    ///   [leases](super::ReadPolicy::Lease),
    /// - if so many connections closed within one heartbeat interval that no quorum is left,
    /// - if the connection to this leader has already closed in this term, within the last ten election timeouts, or
    /// - after three early elections in quick succession. The node then allows one per election timeout.
    Disconnected {
        /// The node at the other end of the connection.
        peer: NodeId,
    },
    /// Tells an idle leader to suspend the timers of the whole group until there is new work.
    Quiesce,
    /// Reports that the write `io` and all earlier writes are durable.
    Persisted {
        /// The sequence number of the write, from [`Persist::io`].
        io: u64,
    },
    /// Reports that the state machine has applied every entry up to `index`.
    Applied {
        /// The last applied index.
        index: u64,
    },
    /// Reports that you have stored a snapshot of the state machine at `index` durably, and can send that snapshot to
    /// followers.
    SnapshotTaken {
        /// The last log index that the snapshot covers. It must already be applied.
        index: u64,
    },
    /// Drops the entries up to `index` from memory. You may then drop them from storage too.
    Compact {
        /// The last log index to drop. The latest snapshot must cover it.
        index: u64,
    },
    /// Reports that a snapshot transfer has ended.
    SnapshotSent {
        /// The follower that the snapshot was sent to.
        to: NodeId,
        /// Whether the snapshot arrived.
        outcome: SnapshotOutcome,
    },
    /// Reports that messages to `peer` cannot be delivered.
    Unreachable {
        /// The follower that cannot be reached.
        peer: NodeId,
    },
}

impl Input {
    /// Returns whether this input restarts the timers that [`Input::Quiesce`] suspended. Ticks, `Quiesce`, and the
    /// host's reports about local storage and the state machine do not. `Disconnected` does only if it names the
    /// leader, which its handler checks.
    pub(super) fn wakes_node(&self) -> bool {
        !matches!(
            self,
            Self::Tick
                | Self::Quiesce
                | Self::Disconnected { .. }
                | Self::Persisted { .. }
                | Self::Applied { .. }
                | Self::SnapshotTaken { .. }
                | Self::Compact { .. }
        )
    }
}

/// The work that you must do after a step: send, persist, apply, and serve reads.
///
/// The next step clears these fields and reuses their buffers. The [module documentation](super)
/// has an example.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Effects {
    /// Messages to send now. The state that they depend on is already durable.
    pub send: Vec<Message>,
    /// A write to perform and then report with [`Input::Persisted`]. Keep writes in order.
    pub persist: Option<Persist>,
    /// The indexes of the entries to apply next. Report them with [`Input::Applied`].
    ///
    /// The ranges of successive steps have no gaps or overlaps. An entry appears only once it is both
    /// committed and durable on this node, so a persistent state machine never gets ahead of the log.
    pub committed: Range<u64>,
    /// Reads that you can now serve from the state machine.
    pub reads: Vec<Read>,
    /// The IDs of reads that were dropped because the leader changed. Retry them.
    pub abandoned_reads: Vec<u64>,
    /// The role change in this step, if any. Several changes are merged into one.
    pub role: Option<RoleChange>,
}

/// A confirmed linearizable read, which you can now serve from the state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Read {
    /// The ID that you passed in [`Input::Read`].
    pub id: u64,
    /// The read index: an applied log index that covers every entry committed before the read was requested.
    pub index: u64,
}

impl Effects {
    /// Clears the effects of the last step, and keeps the buffers for reuse.
    #[inline(always)]
    pub(super) fn clear(&mut self) {
        self.reads.clear();
        self.abandoned_reads.clear();
        self.role = None;
        if !self.send.is_empty() || self.persist.is_some() {
            self.drop_untaken();
        }
    }

    /// Drops any messages and any write that the host did not move out of these effects.
    #[inline(never)]
    fn drop_untaken(&mut self) {
        if !self.send.is_empty() {
            self.send.clear();
        }
        self.persist = None;
    }
}

/// A write that you must make durable: the hard state, with any new entries, log truncation or snapshot.
/// [`Persist::records`] turns it into journal records.
///
/// The parts must become durable in this order: snapshot, truncation, entries, hard state.
/// Otherwise a crash could leave a commit index that points past the end of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Persist {
    /// The sequence number of the write, starting at 1 after [`Raft::new`](super::Raft::new).
    pub io: u64,
    /// The term, vote and commit index to store.
    pub hard_state: HardState,
    /// A snapshot that replaces the whole stored log, if any.
    ///
    /// Install the snapshot's data in the state machine. Make the snapshot's position and data durable atomically.
    pub snapshot: Option<Arc<Snapshot>>,
    /// The index from which to delete all stored entries, if any.
    pub truncate_from: Option<u64>,
    /// The log index of the first of `entries`.
    pub first_index: u64,
    /// Entries to store, in order, after the truncation.
    pub entries: Entries,
    /// Whether the hard state is written first. This is an injected bug for mutation tests.
    #[cfg(feature = "mutants")]
    pub hard_state_first: bool,
}

/// One of the four parts of a [`Persist`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PersistPart {
    /// The snapshot to install, [`Persist::snapshot`].
    Snapshot,
    /// The deletion of the end of the log, [`Persist::truncate_from`].
    Truncation,
    /// The entries to append, [`Persist::entries`].
    Entries,
    /// The term, vote and commit index, [`Persist::hard_state`].
    HardState,
}

impl Persist {
    /// Returns the parts of this write in the order in which they must become durable.
    pub const fn parts(&self) -> [PersistPart; 4] {
        use PersistPart::{Entries, HardState, Snapshot, Truncation};
        #[cfg(feature = "mutants")]
        if self.hard_state_first {
            return [HardState, Snapshot, Truncation, Entries];
        }
        [Snapshot, Truncation, Entries, HardState]
    }
}

/// The term, vote and commit index, which a node stores with its log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HardState {
    /// The latest term the node has seen.
    pub term: u64,
    /// The candidate that the node voted for in `term`, if any.
    pub vote: Option<NodeId>,
    /// The commit index at the time of the last write.
    ///
    /// It is a hint that speeds up a restart. A change of the commit index alone never causes a write.
    pub commit_index: u64,
}

/// The stored state from which a node starts.
///
/// Use [`Restored::fresh`] for a founding member, [`Restored::default`] for a node that will join
/// an existing group, and [`Restored::replay`] after a restart.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::NodeId;
/// use quorate::raft::{Membership, Record, Restored};
///
/// // First start: save the initial membership as the first record of the journal.
/// let fresh = Restored::fresh(Membership::of_voters([1, 2, 3].map(NodeId))?);
/// let journal = Record::Snapshot(fresh.snapshot.clone()).encode();
///
/// // Every later start: replay the journal.
/// let (restored, valid_bytes) = Restored::replay(&journal)?;
/// assert_eq!((restored, valid_bytes), (fresh, journal.len()));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Restored {
    /// The last durable hard state.
    pub hard_state: HardState,
    /// The last durable snapshot. Before the first one, it has position zero and the initial
    /// membership. That membership is empty for a node that is waiting to join.
    pub snapshot: Snapshot,
    /// The position just before the first entry. It is at or before the snapshot's position.
    pub boundary: Boundary,
    /// The durable entries after the boundary.
    pub entries: Vec<Entry>,
    /// The last index that the state machine has durably applied. Use zero to apply every entry
    /// after the snapshot again.
    pub applied_index: u64,
}

impl Restored {
    /// Creates the initial state of a founding member of a new group: an empty log and the initial `membership`.
    pub fn fresh(membership: Membership) -> Self {
        Self::at(Snapshot {
            position: Boundary::default(),
            membership,
        })
    }

    /// Creates the state of a node that has only `snapshot`: its log is empty, and its term is that of the snapshot.
    pub fn at(snapshot: Snapshot) -> Self {
        Self {
            hard_state: HardState {
                term: snapshot.position.term,
                vote: None,
                commit_index: snapshot.position.index,
            },
            boundary: snapshot.position,
            entries: Vec::new(),
            applied_index: snapshot.position.index,
            snapshot,
        }
    }
}

/// The role of a node in the current term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Role {
    /// The node follows a leader, or waits for one to be elected.
    #[default]
    Follower,
    /// The node is collecting pre-votes to learn whether it could win an election. Its term has not increased yet.
    PreCandidate,
    /// The node is collecting votes in an election.
    Candidate,
    /// The node is the leader of its term.
    Leader,
}

/// A change of a node's role during one step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleChange {
    /// The role before the step.
    pub from: Role,
    /// The role after the step.
    pub to: Role,
    /// The node's term after the step.
    pub term: u64,
    /// The reason for the role change.
    pub reason: RoleChangeReason,
}

/// The reason why a node's role changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum RoleChangeReason {
    /// The node heard from no leader within its randomized election timeout.
    ElectionTimeout,
    /// You requested an election with [`Input::Campaign`].
    CampaignRequested,
    /// The connection to the leader closed, so the node did not wait for its timeout. See [`Input::Disconnected`].
    LeaderDisconnected,
    /// The node ended an early pre-vote, because so many other connections closed too that no quorum was left.
    QuorumDisconnected,
    /// A quorum granted the node's pre-vote.
    PreVoteWon,
    /// A quorum voted for the node.
    ElectionWon,
    /// Too many voters refused for the node to reach a quorum.
    ElectionLost,
    /// The node ended its pre-vote to avoid a split vote, because another node asked for pre-votes at the same time.
    Yielded {
        /// The other node. It has a higher term, or else a newer log, or else a higher ID.
        rival: NodeId,
    },
    /// Another node is in a higher term.
    HigherTermSeen,
    /// The node received a message from the leader of the current term.
    LeaderHeard,
    /// The leader did not hear from a quorum for an election timeout.
    QuorumLost,
    /// The leader is transferring leadership to this node.
    LeadershipOffered,
    /// The leader was removed from the group or demoted to a learner.
    Removed,
}
