//! Reads that do not go through the log.

use quorate_base::{Micros, NodeId};

use super::{Consensus, Finding, Ledger};
use crate::Invariant;

/// The method by which a leader confirmed its leadership for a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Confirmation {
    /// A quorum confirmed that the node is still the leader.
    Quorum,
    /// The leader relied on its lease.
    Lease {
        /// The time at which the read was served, by the simulation's global clock.
        at: Micros,
    },
}

impl Consensus {
    /// Records that a client asked the node `id` to confirm a read.
    ///
    /// If the same read is requested twice, the first request counts, because the reply may belong to it.
    pub fn read_asked(&mut self, id: NodeId, read: u64) {
        let committed = self.committed.last_index();
        self.reads.entry((id, read)).or_insert(committed);
    }

    /// A read is confirmed at an index: at least what was committed when it was asked for.
    pub(super) fn read_confirmed(
        &mut self,
        ledger: &mut Ledger,
        id: NodeId,
        read: u64,
        index: u64,
    ) {
        let Some(lower_bound) = self.reads.remove(&(id, read)) else {
            return;
        };
        let applied = self.host(id).applied_index;
        let broken = if index < lower_bound {
            let words = format!(
                "{id} confirmed a read at index {index}, but index {lower_bound} was committed before \
                 the read began"
            );
            Some(Finding::of(id, words))
        } else if index > applied {
            let words = format!(
                "{id} confirmed a read at index {index}, but has only applied index {applied}"
            );
            Some(Finding::of(id, words))
        } else {
            None
        };
        ledger.check(Invariant::Linearizability, broken);
    }

    /// Checks that a leader served a lease read only while no other node had committed in a later term.
    ///
    /// Clocks that drift beyond their bound can violate this, and a scenario with such clocks must declare that. Reads
    /// that a quorum confirmed are not checked here.
    pub fn read_served(
        &self,
        ledger: &mut Ledger,
        id: NodeId,
        term: u64,
        confirmation: Confirmation,
    ) {
        let Confirmation::Lease { at } = confirmation else {
            return;
        };
        let mut later = self.leaders.range(term + 1..);
        let overtaken = later.find(|(_, elected)| elected.has_committed && elected.leader != id);
        let broken = overtaken.map(|(later, elected)| {
            let leader = elected.leader;
            let words = format!(
                "{id} served a lease read in term {term} at {at} s, after {leader} had committed \
                 in term {later}"
            );
            Finding::about([id, leader], words)
        });
        ledger.check(Invariant::LeaseSafety, broken);
    }
}
