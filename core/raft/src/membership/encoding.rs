//! The binary encoding of memberships and membership changes, for log entries, messages and the journal.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{MemberChange, Membership, MembershipChange, Transition};
use crate::NodeId;
use crate::codec::{DecodeError, Reader, Sink, put_varint};

impl MembershipChange {
    /// Encodes this change as the payload of a log entry.
    pub fn encode(&self) -> Arc<[u8]> {
        let mut bytes = Vec::with_capacity(2 + 3 * self.changes.len());
        put_varint(&mut bytes, self.transition as u64);
        put_varint(&mut bytes, self.changes.len() as u64);
        for change in &self.changes {
            let tag = match change {
                MemberChange::AddVoter(_) => 0,
                MemberChange::AddLearner(_) => 1,
                MemberChange::AddWitness(_) => 2,
                MemberChange::Remove(_) => 3,
            };
            put_varint(&mut bytes, tag);
            put_varint(&mut bytes, change.node().0);
        }
        bytes.into()
    }

    /// Decodes a membership change from the payload of a log entry.
    ///
    /// # Errors
    ///
    /// If `bytes` is not exactly one encoded membership change.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = Reader::new(bytes);
        let offset = reader.offset();
        let transition = match reader.varint()? {
            0 => Transition::Auto,
            1 => Transition::Implicit,
            2 => Transition::Explicit,
            _ => return Err(Reader::bad_value(offset, "a transition type")),
        };
        // Each change takes at least two bytes: a tag and a node ID.
        let count = reader.count(2)?;
        let mut changes = Vec::with_capacity(count);
        for _ in 0..count {
            let offset = reader.offset();
            let tag = reader.varint()?;
            let node = NodeId(reader.varint()?);
            changes.push(match tag {
                0 => MemberChange::AddVoter(node),
                1 => MemberChange::AddLearner(node),
                2 => MemberChange::AddWitness(node),
                3 => MemberChange::Remove(node),
                _ => return Err(Reader::bad_value(offset, "a member change")),
            });
        }
        reader.finish()?;
        Ok(Self {
            transition,
            changes,
        })
    }
}

impl Membership {
    /// Writes the five lists of nodes, each preceded by its length, and then the `auto_leave` flag.
    pub(crate) fn write(&self, sink: &mut impl Sink) {
        let lists = [
            &self.incoming,
            &self.outgoing,
            &self.learners,
            &self.learners_next,
            &self.witnesses,
        ];
        for list in lists {
            put_varint(sink, list.len() as u64);
            for node in list {
                put_varint(sink, node.0);
            }
        }
        put_varint(sink, u64::from(self.auto_leave));
    }

    /// Reads and validates a membership that [`Membership::write`] wrote. The empty membership is valid: it belongs to
    /// a node that is waiting to join.
    pub(crate) fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let start = reader.offset();
        Self::read_lists(reader)?.validated(start)
    }

    /// Like [`Membership::read`], for a membership in the journal (the node's write-ahead log).
    ///
    /// `auto_leave` is valid only in a joint configuration. But earlier builds also stored it when a joint change added
    /// the first voters to an empty membership. This function clears the flag in that case, so that those journals stay
    /// readable.
    pub(crate) fn read_stored(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let start = reader.offset();
        let mut membership = Self::read_lists(reader)?;
        if !membership.incoming.is_empty() {
            membership.auto_leave &= membership.is_joint();
        }
        membership.validated(start)
    }

    fn read_lists(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            incoming: read_list(reader)?,
            outgoing: read_list(reader)?,
            learners: read_list(reader)?,
            learners_next: read_list(reader)?,
            witnesses: read_list(reader)?,
            auto_leave: match (reader.offset(), reader.varint()?) {
                (_, 0) => false,
                (_, 1) => true,
                (offset, _) => return Err(Reader::bad_value(offset, "zero or one")),
            },
        })
    }

    /// Returns the membership if it is valid or empty. `start` is the byte offset to report in the error.
    fn validated(self, start: usize) -> Result<Self, DecodeError> {
        let impossible = || Reader::bad_value(start, "a valid membership");
        if self == Self::default() {
            return Ok(self);
        }
        if !self.is_consistent() {
            return Err(impossible());
        }
        self.checked().map_err(|_| impossible())
    }

    /// Returns whether the lists and the `auto_leave` flag agree with each other. For example, no learner is also a
    /// voter.
    fn is_consistent(&self) -> bool {
        let votes = |node: &NodeId| self.is_voter(*node);
        let only_outgoing = |node: &NodeId| {
            !super::contains(&self.incoming, *node) && super::contains(&self.outgoing, *node)
        };
        !self.learners.iter().any(votes)
            && self.learners_next.iter().all(only_outgoing)
            && self.witnesses.iter().all(votes)
            && (self.is_joint() || !self.auto_leave)
    }
}

/// Reads a list of nodes, which must be sorted and have no duplicates.
fn read_list(reader: &mut Reader<'_>) -> Result<Vec<NodeId>, DecodeError> {
    let count = reader.count(1)?;
    let mut list: Vec<NodeId> = Vec::with_capacity(count);
    for _ in 0..count {
        let offset = reader.offset();
        let node = NodeId(reader.varint()?);
        if list.last().is_some_and(|last| *last >= node) {
            return Err(Reader::bad_value(offset, "a sorted set of nodes"));
        }
        list.push(node);
    }
    Ok(list)
}
