//! Keeps nodes that have lost their storage out of a group.
//!
//! Raft assumes that a node remembers its votes and the entries that it acknowledged. A node that restarts with an
//! empty disk remembers neither, so it can help to elect a leader that lacks a committed entry. A [`Roster`] binds each
//! node ID to one disk, and rejects messages that are sent under that ID from any other disk.
//!
//! # What your application must do
//!
//! 1. Draw a random [`DiskId`] when you create a node's storage, and send that ID at the start of every connection.
//! 2. Call [`Roster::admit`] when a peer connects. If that fails, accept nothing from the connection.
//! 3. Send [`Roster::disks`] to every admitted peer before any message, and again when that list changes. Pass what you
//!    receive to [`Roster::learn`]. The connection must preserve order.
//! 4. Whenever [`Roster::is_saved`] is false, store the roster durably and call [`Roster::saved`].
//! 5. Pass messages to [`Roster::receive`], and call [`Roster::observe`] after you report applied
//!    entries. Stop the node when [`Roster::check_self`] fails.
//!
//! # Limits of detection
//!
//! A node detects that a peer's disk was replaced only if it knows the ID of the original disk, from that peer or from
//! any other. Otherwise the empty disk looks like the peer's first start. A new group is therefore protected once all
//! its initial voters have been connected.
//!
//! A disk that is restored from a backup keeps its ID, so the roster usually cannot detect it. The exception is a node
//! that acknowledged an entry to the current leader and then lost that entry. The loss shows when the leader announces
//! that the entry is committed.

use alloc::vec::Vec;

use super::Raft;
use super::effects::{Effects, Input};
use super::error::StepError;
use super::membership::{Membership, Standing};
use super::message::Message;
use crate::{Micros, NodeId};

/// The random ID that a node's storage gets when it is created.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskId(pub u64);

/// The known state of a node's storage: its disk ID, or that it was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disk {
    /// The only disk that the node is known to have used.
    Known(DiskId),
    /// The node has lost data, or two rosters have recorded different disks for it. This state is permanent.
    Lost,
}

/// The reason why a node must not take part in its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Exclusion {
    /// The node presented a disk ID that differs from the recorded one.
    #[error("node {} has lost its disk, or two nodes use this ID", .0.0)]
    OtherDisk(NodeId),
    /// The node's disk is marked as [`Disk::Lost`].
    #[error("node {} has lost its disk or a part of its log", .0.0)]
    LostData(NodeId),
    /// The node is no longer a member.
    #[error("node {} was removed from the group", .0.0)]
    Removed(NodeId),
}

/// The reason why [`Roster::receive`] rejected a message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ReceiveError {
    /// The sender or the receiver is excluded from the group.
    #[error(transparent)]
    Excluded(#[from] Exclusion),
    /// The roster has changes that are not durable yet.
    #[error("the roster has changed: save it before you pass on a message")]
    Unsaved,
    /// Raft rejected the message.
    #[error(transparent)]
    Step(#[from] StepError),
}

/// One node's durable record of the disks in its group, and of the nodes that were removed.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::raft::roster::{DiskId, Exclusion, Roster};
/// use quorate::raft::{Config, Membership, Raft, Restored};
/// use quorate::{Micros, NodeId};
///
/// let group = Membership::of_voters([1, 2, 3].map(NodeId))?;
/// let raft = Raft::new(Config::new(NodeId(1)), Restored::fresh(group), Micros::ZERO)?;
/// let mut roster = Roster::new(&raft, DiskId(0xa1));
///
/// let peer = NodeId(2);
/// roster.admit(&raft, peer, DiskId(0xb1))?;
/// // The peer comes back with a new disk.
/// assert_eq!(roster.admit(&raft, peer, DiskId(0xb2)), Err(Exclusion::OtherDisk(peer)));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Roster {
    disks: Vec<(NodeId, Disk)>,
    removed: Vec<NodeId>,
    /// The group's membership at the last call of `observe`. The next call compares with it to find removed nodes.
    membership: Membership,
    is_saved: bool,
}

impl Roster {
    /// Creates the roster of a node whose storage has the ID `disk`.
    ///
    /// After a restart, add the stored contents with [`Roster::learn`] and [`Roster::mark_removed`].
    pub fn new(raft: &Raft, disk: DiskId) -> Self {
        Self {
            disks: alloc::vec![(raft.id(), Disk::Known(disk))],
            removed: Vec::new(),
            membership: raft.membership().clone(),
            is_saved: false,
        }
    }

    /// Returns the known disk of each node, including this one. Store the list, and send it to peers, so that they can
    /// detect a node that has lost its data.
    pub fn disks(&self) -> &[(NodeId, Disk)] {
        &self.disks
    }

    /// Returns the nodes that were removed from the group. Store this list, but do not send it to peers: each node
    /// learns of removals from its own log.
    pub fn removed(&self) -> &[NodeId] {
        &self.removed
    }

    /// Returns whether the roster is unchanged since you last stored it and called [`Roster::saved`].
    pub fn is_saved(&self) -> bool {
        self.is_saved
    }

    /// Marks the roster as durably stored.
    pub fn saved(&mut self) {
        self.is_saved = true;
    }

    /// Records which disk a node uses, or that the node lost its disk. Call this for each item of a stored roster, and
    /// for each item that an admitted peer sends.
    ///
    /// If this roster already has a different disk for the node, the node is marked as [`Disk::Lost`], because it may
    /// have voted with both disks.
    pub fn learn(&mut self, node: NodeId, disk: Disk) {
        match self.disks.iter_mut().find(|(known, _)| *known == node) {
            None => self.disks.push((node, disk)),
            Some((_, known)) if *known == disk || *known == Disk::Lost => return,
            Some((_, known)) => *known = Disk::Lost,
        }
        self.is_saved = false;
    }

    /// Records that a node was removed from the Raft group, so that its ID cannot be used again.
    pub fn mark_removed(&mut self, node: NodeId) {
        if !self.removed.contains(&node) {
            self.removed.push(node);
            self.is_saved = false;
        }
    }

    /// Marks as removed the nodes that have left the Raft group's applied membership since the last call.
    pub fn observe(&mut self, raft: &Raft) {
        let current = raft.membership();
        if *current == self.membership {
            return;
        }
        for node in core::mem::replace(&mut self.membership, current.clone()).members() {
            if current.standing(node) == Standing::Outsider {
                self.mark_removed(node);
            }
        }
    }

    /// Checks that a peer may take part in the group with the disk ID that it presents, and records that ID if the peer
    /// is new.
    ///
    /// # Errors
    ///
    /// If the peer is excluded. The roster is then unchanged, so the peer can still return with its original disk.
    pub fn admit(&mut self, raft: &Raft, peer: NodeId, disk: DiskId) -> Result<(), Exclusion> {
        if matches!(self.disk(peer), Some(Disk::Known(known)) if known != disk) {
            return Err(Exclusion::OtherDisk(peer));
        }
        self.check_may_run(raft, peer)?;
        self.learn(peer, Disk::Known(disk));
        Ok(())
    }

    /// Checks that a node ID can be added to the Raft group: it does not belong to a node that was removed or has lost
    /// its data.
    ///
    /// # Errors
    ///
    /// If the node has lost data or was removed.
    pub fn check_id(&self, node: NodeId) -> Result<(), Exclusion> {
        if self.disk(node) == Some(Disk::Lost) {
            Err(Exclusion::LostData(node))
        } else if self.removed.contains(&node) {
            Err(Exclusion::Removed(node))
        } else {
            Ok(())
        }
    }

    /// Checks that this node may keep running. A node must stop once it has lost data or was removed from the group.
    ///
    /// # Errors
    ///
    /// If this node has lost data, or was removed and no longer leads. Save the roster and stop the node.
    pub fn check_self(&self, raft: &Raft) -> Result<(), Exclusion> {
        self.check_may_run(raft, raft.id())
    }

    /// Checks that the sender of `message` may take part in the group, and then passes the message to `raft`. `disk` is
    /// the disk ID that the sender presented.
    ///
    /// # Errors
    ///
    /// If either node is excluded, the roster is not saved, or Raft rejects the message. `raft` is
    /// then unchanged. If the message shows that this node has lost entries, the roster records that.
    pub fn receive<'a>(
        &mut self,
        raft: &'a mut Raft,
        now: Micros,
        disk: DiskId,
        message: Message,
    ) -> Result<&'a mut Effects, ReceiveError> {
        self.check_self(raft)?;
        self.admit(raft, message.from, disk)?;
        // The roster must be durable first. Otherwise a crash could preserve the effects of this message, but lose the
        // record of which disk sent the message.
        if !self.is_saved {
            return Err(ReceiveError::Unsaved);
        }
        let own = raft.id();
        match raft.step(now, Input::Receive(message)) {
            // A leader announces a commit only up to the index that this node has acknowledged, so this node has lost
            // entries. It is excluded instead of fetching them again, because it may also have lost a vote.
            Err(StepError::CommitBeyondLog { .. } | StepError::QuiescedBeyondLog { .. }) => {
                self.learn(own, Disk::Lost);
                Err(Exclusion::LostData(own).into())
            }
            result => Ok(result?),
        }
    }

    fn check_may_run(&self, raft: &Raft, node: NodeId) -> Result<(), Exclusion> {
        match self.check_id(node) {
            // A leader that removes itself keeps leading until a voter has its whole log.
            Err(Exclusion::Removed(_)) if raft.leader() == Some(node) => Ok(()),
            result => result,
        }
    }

    fn disk(&self, node: NodeId) -> Option<Disk> {
        let item = self.disks.iter().find(|(known, _)| *known == node);
        item.map(|(_, disk)| *disk)
    }
}
