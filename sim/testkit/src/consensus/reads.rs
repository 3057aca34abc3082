//! Reads that do not go through the log.

use quorate_base::{Micros, NodeId};

use super::{Consensus, Finding, Ledger};
use crate::Invariant;

/// By what a node may answer a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Confirmation {
    /// A quorum said that it still leads.
    Quorum,
    /// It trusts its lease, at this moment of the world's time.
    Lease {
        /// When it answers.
        at: Micros,
    },
}

impl Consensus {
    /// A client asks a node to confirm a read. If it asks twice, the first time counts: the answer may
    /// be to that.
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
        let Some(floor) = self.reads.remove(&(id, read)) else {
            return;
        };
        let applied = self.host(id).applied_index;
        let broken = if index < floor {
            let words = format!(
                "{id} confirmed a read at index {index}, but index {floor} was committed before \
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

    /// A leader answers a read of its term.
    ///
    /// By its lease it may do so only while no node has committed in a later term. Clocks that drift
    /// beyond their bound break that, and a scenario that lets them drift says so.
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
