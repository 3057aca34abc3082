//! What goes into a step and what comes out of it.
//!
//! A state machine that calls out (to a disk, a socket, a clock) can only be tested with
//! pretended ones, and runs differently every time. This one takes an [`Input`] and answers with
//! [`Effects`]; the host does them and reports back.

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
    /// A message arrived. If it announces a snapshot, wait until you have the snapshot's data too.
    Receive(Message),
    /// Proposes a command. A leader appends it, and a follower forwards it. It may still be lost.
    Propose {
        /// The command.
        payload: Arc<[u8]>,
    },
    /// Proposes several commands in order. This is faster than proposing them one by one.
    ProposeBatch {
        /// The commands, at least one and at most [`MAX_BATCH`](super::MAX_BATCH).
        payloads: Vec<Arc<[u8]>>,
    },
    /// Proposes a membership change. A follower forwards it.
    ProposeMembership {
        /// The change.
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
    /// The leader brings the target up to date, asks it to campaign, and holds proposals meanwhile.
    /// If the transfer takes longer than an election timeout, the leader resumes.
    TransferLeadership {
        /// A full voter.
        to: NodeId,
    },
    /// Starts an election now, beginning with the pre-vote if that is enabled. A leader ignores it.
    Campaign,
    /// Tells a follower that the leader is gone, so that it may vote at once. Other roles ignore it.
    ForgetLeader,
    /// Tells an idle leader to suspend the timers of the whole group until there is new work.
    Quiesce,
    /// Reports that the write `io` and all earlier writes are durable.
    Persisted {
        /// [`Persist::io`].
        io: u64,
    },
    /// Reports that the state machine has applied every entry up to `index`.
    Applied {
        /// The last applied index.
        index: u64,
    },
    /// Reports a durable snapshot of the state machine at `index`, which you can send to followers.
    SnapshotTaken {
        /// An applied index.
        index: u64,
    },
    /// Drops the entries up to `index` from memory. You may then drop them from storage too.
    Compact {
        /// An index that the last snapshot covers.
        index: u64,
    },
    /// Reports that a snapshot transfer has ended.
    SnapshotSent {
        /// The follower.
        to: NodeId,
        /// Whether the snapshot arrived.
        outcome: SnapshotOutcome,
    },
    /// Reports that messages to `peer` cannot be delivered.
    Unreachable {
        /// The follower.
        peer: NodeId,
    },
}

impl Input {
    /// Whether this ends the sleep of a quiesced node: anything but the passing of time and what
    /// its own host reports.
    pub(super) fn is_news(&self) -> bool {
        !matches!(
            self,
            Self::Tick
                | Self::Quiesce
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

/// A read that may be served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Read {
    /// The name it was given in [`Input::Read`].
    pub id: u64,
    /// Everything that was committed when the read was asked for lies at or before this index,
    /// which is applied.
    pub index: u64,
}

impl Effects {
    /// Forgets the last step and keeps its buffers.
    #[inline(always)]
    pub(super) fn clear(&mut self) {
        self.reads.clear();
        self.abandoned_reads.clear();
        self.role = None;
        if !self.send.is_empty() || self.persist.is_some() {
            self.drop_untaken();
        }
    }

    /// Drops what the host only looked at.
    #[inline(never)]
    fn drop_untaken(&mut self) {
        if !self.send.is_empty() {
            self.send.clear();
        }
        self.persist = None;
    }
}

/// One write to stable storage. [`Persist::records`] turns it into journal records.
///
/// The parts must become durable in this order: snapshot, truncation, entries, hard state.
/// Otherwise a crash could leave a commit index that points past the end of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Persist {
    /// The number of the write, counted from one since [`Raft::new`](super::Raft::new).
    pub io: u64,
    /// The new hard state.
    pub hard_state: HardState,
    /// The node starts over from this snapshot: its data is to be installed in the state machine,
    /// and every stored entry is void. Position and data become durable as one.
    pub snapshot: Option<Arc<Snapshot>>,
    /// All stored entries from this index on are void.
    pub truncate_from: Option<u64>,
    /// The index of the first of the entries.
    pub first_index: u64,
    /// Entries to store, in order, after the truncation.
    pub entries: Entries,
    /// The hard state is written first, which is wrong.
    #[cfg(feature = "mutants")]
    pub hard_state_first: bool,
}

/// A part of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PersistPart {
    /// [`Persist::snapshot`].
    Snapshot,
    /// [`Persist::truncate_from`].
    Truncation,
    /// [`Persist::entries`].
    Entries,
    /// [`Persist::hard_state`].
    HardState,
}

impl Persist {
    /// The parts in the order in which they must become durable.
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
    /// Whom it voted for in that term.
    pub vote: Option<NodeId>,
    /// What it knew to be committed when it last wrote. A hint that saves time after a restart:
    /// it rides along and is never written for its own sake.
    pub commit_index: u64,
}

/// The stored state from which a node starts.
///
/// Use [`Restored::fresh`] for a founding member, [`Restored::default`] for a node that will join
/// an existing group, and [`Restored::replay`] after a restart.
///
/// ```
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
    /// The state of a founding member of a new group with this membership.
    pub fn fresh(membership: Membership) -> Self {
        Self::at(Snapshot {
            position: Boundary::default(),
            membership,
        })
    }

    /// The state of a node that has only this snapshot and is in the snapshot's term.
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
    /// It follows a leader, or waits for one.
    #[default]
    Follower,
    /// It asks whether an election would succeed, in its old term.
    PreCandidate,
    /// It stands for election.
    Candidate,
    /// It leads.
    Leader,
}

/// A change of role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleChange {
    /// What the node was before the step.
    pub from: Role,
    /// What it is now.
    pub to: Role,
    /// Its term now.
    pub term: u64,
    /// Why.
    pub reason: RoleChangeReason,
}

/// Why a role changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum RoleChangeReason {
    /// No leader was heard for the randomised election timeout.
    ElectionTimeout,
    /// The host asked for it.
    CampaignRequested,
    /// A quorum would vote for the node.
    PreVoteWon,
    /// A quorum voted for the node.
    ElectionWon,
    /// So many refused that no quorum is left.
    ElectionLost,
    /// Another node is in a higher term.
    HigherTermSeen,
    /// The leader of this term has spoken.
    LeaderHeard,
    /// As a leader it heard no quorum for an election timeout.
    QuorumLost,
    /// The leader wants this node to lead.
    LeadershipOffered,
    /// As a leader it was removed or made a learner.
    Removed,
}
