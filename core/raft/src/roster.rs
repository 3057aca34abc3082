//! Keeps nodes that have lost their storage out of a group.
//!
//! Raft assumes that a node remembers its votes and the entries that it acknowledged. A node that
//! restarts with an empty disk remembers neither, so it can help to elect a leader that lacks a
//! committed entry. A [`Roster`] binds each node ID to one disk, and rejects messages from any other.
//!
//! # Host responsibilities
//!
//! 1. Draw a random [`DiskId`] when you create a node's storage, and present it on every connection.
//! 2. Call [`Roster::admit`] when a peer connects. If that fails, accept nothing from the connection.
//! 3. Send [`Roster::disks`] to every admitted peer before any message, and again when it changes.
//!    Pass what you receive to [`Roster::learn`]. The connection must preserve order.
//! 4. Whenever [`Roster::is_saved`] is false, store the roster durably and call [`Roster::saved`].
//! 5. Pass messages to [`Roster::receive`], and call [`Roster::observe`] after you report applied
//!    entries. Stop the node when [`Roster::check_self`] fails.
//!
//! # Limits of detection
//!
//! A node rejects a replaced disk if it has heard of the original, directly or through any peer. If
//! it has not, it cannot tell the empty disk from a first start. A new group is therefore protected
//! once all its initial voters have been connected.
//!
//! An old copy of a disk has the same ID. It is detected only if a leader commits an entry that the
//! node acknowledged to that leader and no longer has.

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
    /// The node has lost data, or has been admitted with two disks. This is permanent.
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
    /// The applied membership at the last call of `observe`.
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

    /// Returns the nodes that were removed from the group. Store them, but do not send them: each node learns them from
    /// its log.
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

    /// Records which disk a node uses, or that it lost its disk, as read from a stored roster or from the roster of an
    /// admitted peer.
    ///
    /// If two rosters disagree, both disks may have voted, and neither is trusted again.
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
    /// If the peer is excluded. Nothing changes, so it can still return with its original disk.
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

    /// Checks that this node may keep running in its Raft group, which it may not after it has lost its data or been
    /// removed.
    ///
    /// # Errors
    ///
    /// If this node has lost data, or was removed and no longer leads. Save the roster and stop the node.
    pub fn check_self(&self, raft: &Raft) -> Result<(), Exclusion> {
        self.check_may_run(raft, raft.id())
    }

    /// Passes a peer's message to `raft`, after checking by the sender's disk ID that it may still take part in the
    /// group. `disk` is the ID that the sender presented.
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
        // Otherwise a crash could preserve the effects of this message, but lose the record of which disk sent it.
        if !self.is_saved {
            return Err(ReceiveError::Unsaved);
        }
        let own = raft.id();
        match raft.step(now, Input::Receive(message)) {
            // A leader announces a commit only up to what this node has acknowledged. The node does not
            // fetch the entries again, because it may have lost a vote with them.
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
