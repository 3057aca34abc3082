//! Events that write to, or remove, the row of another replica in a counter.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{ApplyError, Path, ReplicaId, Store, Write};

pub(super) const OWNER: ReplicaId = ReplicaId::first(NodeId(1));
pub(super) const FORGER: ReplicaId = ReplicaId::first(NodeId(2));

/// Where the owner's row lies in the counter at `counter`.
pub(super) fn row_of_owner(counter: &Path) -> Path {
    let node = OWNER.node.0.to_be_bytes();
    let incarnation = OWNER.incarnation.to_be_bytes();
    counter.child(&[node, incarnation].concat())
}

/// The forger's events: what a write to the owner's row makes, seen or not.
pub(super) fn forgeries(counter: &Path, sum: &[u8], owner: &Store) -> [Store; 3] {
    let row = row_of_owner(counter);
    let forge = |has_seen: bool, write: Write| {
        let mut forger = Store::new(FORGER);
        if has_seen {
            forger.apply_full(&owner.full_state()).unwrap();
        }
        forger.record(Micros(2), &row, write).unwrap().unwrap();
        forger
    };
    [
        forge(false, Write::Put(sum.into())),
        forge(true, Write::Put(sum.into())),
        forge(true, Write::Remove),
    ]
}

pub(super) fn is_foreign(refused: Option<ApplyError>) -> bool {
    matches!(refused, Some(ApplyError::Foreign(event)) if event.dot.replica == FORGER)
}
