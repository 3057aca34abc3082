//! Finds out whether the other members have stored everything that this one holds.
//!
//! That includes the edits of other authors, because an author can lose its disk. For the same reason a report can be
//! out of date, even if it has just arrived. A wait therefore begins with a *marker*, which is an event that changes no
//! tag. A report that contains the marker was made after the wait began.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_crdt::VersionVector;

use super::{TagReplica, TagReplicaError};
use crate::replica::Replica;

#[derive(Clone, Debug, Default)]
pub(super) struct Waits {
    /// Oldest first: the number of each marker's change, and the version that every member must report.
    open: VecDeque<(u64, VersionVector)>,
    last_ended: u64,
}

impl TagReplica {
    /// Begins to wait until every member has stored everything that this one holds now, and returns the number of the
    /// wait. It requests a write. Only reports that the others make from now on count.
    ///
    /// # Errors
    ///
    /// Fails if this member can make no more events.
    pub fn begin_wait(&mut self, now: Micros) -> Result<u64, TagReplicaError> {
        // No peer can have a marker that is not even written, so the waits of one write share theirs.
        let is_unwritten = |(io, _): &mut (u64, _)| *io > self.log.last_requested;
        let number = if let Some((io, _)) = self.waits.open.pop_back_if(is_unwritten) {
            io
        } else {
            self.step(now, Replica::write_marker)?;
            self.last_io()
        };
        let held = self.store().context().clone();
        self.waits.open.push_back((number, held));
        Ok(number)
    }

    /// Returns the number of the last [wait](Self::begin_wait) that has ended, or zero. Waits end in order.
    pub fn last_ended_wait(&self) -> u64 {
        self.waits.last_ended
    }

    /// Returns the other members whose latest report lacks something that this one holds.
    ///
    /// A member may have lost its disk since that report. [`begin_wait`](Self::begin_wait) asks for new ones.
    pub fn lacking(&self) -> Vec<NodeId> {
        peers_without(&self.replica, self.store().context()).collect()
    }
}

impl Waits {
    /// Call it whenever a report, a write or the list of members may have changed.
    pub(super) fn update(&mut self, replica: &Replica) {
        let has_ended = |(_, held): &mut (u64, VersionVector)| {
            replica.durable().covers(held) && peers_without(replica, held).next().is_none()
        };
        while let Some((number, _)) = self.open.pop_front_if(has_ended) {
            self.last_ended = number;
        }
    }
}

fn peers_without(replica: &Replica, held: &VersionVector) -> impl Iterator<Item = NodeId> {
    // A link has the latest report. Unlike the row for pruning, it goes back if the peer has lost its file.
    let has_all = move |peer| match replica.flow.acked_by(peer) {
        Some(report) => report.covers(held),
        None => held.is_empty(),
    };
    let members = replica.config.contacts.iter();
    members
        .filter(move |&&member| member != replica.id() && !has_all(member))
        .map(|member| member.node)
}
