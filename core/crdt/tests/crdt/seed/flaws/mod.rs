//! Histories in which a classic CRDT loses data, and this kernel does not.
//!
//! [`garbage`] also shows each loss on [`TombstoneOrSet`](quorate::crdt::seed::TombstoneOrSet).

mod bounded;
mod clocks;
mod garbage;
mod sync;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{OrSet, PruneOptions, ReplicaId, Replicated};

use super::test;

/// A set of ours at a node.
fn ours(node: u64) -> OrSet<String> {
    OrSet::new(ReplicaId::first(NodeId(node)))
}

fn text(element: &str) -> String {
    element.to_owned()
}

/// Forgets every record, whatever its age.
fn forget_all(set: &mut OrSet<String>, now: Micros) {
    let everything = PruneOptions {
        max_tombstones: 0,
        ..PruneOptions::default()
    };
    set.prune(now, &everything);
    assert_eq!(set.store().tombstones().count(), 0);
}

/// Both learn what the other has, by delta where there is one and by full state otherwise.
fn exchange(left: &mut OrSet<String>, right: &mut OrSet<String>) {
    left.merge(right).unwrap();
    right.merge(left).unwrap();
    assert_eq!(left.context(), right.context());
}
