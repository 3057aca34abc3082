//! The identity of a group: its name in every message, and its list of members.

use alloc::vec::Vec;

use quorate_base::{NodeId, codec};
use quorate_crdt::{Acks, ReplicaId};

use super::{LONGEST_GROUP, TagReplica, TagReplicaError};
use crate::replica::SyncMessage;

/// The place of a [`TagReplica`] in its group.
#[derive(Clone, Copy, Debug)]
pub struct TagMember<'a> {
    /// The name of the group. Members with different names do not sync.
    pub group: &'a str,
    /// The ID of this member.
    pub node: NodeId,
    /// The IDs of all members, including this one.
    pub members: &'a [NodeId],
}

/// The hash of a group's name, which precedes each of its messages.
#[derive(Clone, Debug)]
pub(super) struct Group([u8; 8]);

impl Group {
    pub(super) fn named(name: &str) -> Result<Self, TagReplicaError> {
        if !(1..=LONGEST_GROUP).contains(&name.len()) {
            return Err(TagReplicaError::GroupName);
        }
        Ok(Self(codec::hash(name.as_bytes()).to_le_bytes()))
    }

    pub(super) fn encode(&self, message: &SyncMessage) -> Vec<u8> {
        [&self.0[..], &message.encode()].concat()
    }

    pub(super) fn decode(
        &self,
        from: NodeId,
        bytes: &[u8],
    ) -> Result<SyncMessage, TagReplicaError> {
        let (hash, frame) = bytes.split_at(self.0.len().min(bytes.len()));
        let message = SyncMessage::decode(frame)?;
        if hash != self.0 {
            return Err(TagReplicaError::OtherGroup(from));
        }
        Ok(message)
    }
}

impl TagReplica {
    /// Returns whether a message that this member sends holds its state. Building one visits every tag, which can take
    /// longer than a peer keeps a silent connection. Send it on the next connection then, or it may never arrive.
    pub fn is_state(message: &[u8]) -> bool {
        let frame = message.get(size_of::<Group>()..);
        frame.is_some_and(SyncMessage::is_state)
    }

    /// Replaces the list of members. The file does not store it.
    ///
    /// Members may have different lists for a while. One that has pruned a tombstone too early sends its state instead.
    ///
    /// # Errors
    ///
    /// Fails if the list is too long, or lacks this member.
    pub fn set_members(&mut self, members: &[NodeId]) -> Result<(), TagReplicaError> {
        let replica = &mut self.replica;
        if members.len() > Self::MOST_MEMBERS {
            return Err(TagReplicaError::TooManyMembers);
        }
        if !members.contains(&replica.id().node) {
            return Err(TagReplicaError::NotMember(replica.id().node));
        }
        replica.broadcast_to(members);
        // A removed ID may return without its file, so what it has acknowledged must not count then.
        let mut acks = Acks::of(replica.table());
        for member in members.iter().copied().map(ReplicaId::first) {
            if let Some(row) = replica.acks.row(member) {
                acks.record(member, acks.epoch(), row);
            }
        }
        replica.acks = acks;
        let is_member = |peer: ReplicaId| members.contains(&peer.node);
        replica.flow.links.retain(|(peer, _)| is_member(*peer));
        replica.held.retain(|(_, envelope)| is_member(envelope.to));
        self.waits.update(replica);
        self.monitor.set_members(self.uptime.get(), members);
        Ok(())
    }
}
