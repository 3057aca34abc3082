//! The stores from which the samples are made.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Entry, Epoch, Path, ReplicaId, Store, Table, VersionVector, Write};

pub(crate) const A: ReplicaId = ReplicaId::first(NodeId(1));
pub(crate) const B: ReplicaId = ReplicaId {
    node: NodeId(1_000),
    incarnation: 3,
};

/// Two stores that know of each other, with every kind of event.
pub fn stores() -> [Store; 2] {
    let [mut a, mut b] = [A, B].map(Store::new);
    let mut now = 1_700_000_000_000_000;
    let mut record = |store: &mut Store, segments: &[&str], write| {
        now += 1_234_567;
        store
            .record(Micros(now), &Path::of(segments), write)
            .unwrap();
    };
    let put = || Write::Put([].into());
    for at in 0..12 {
        record(&mut a, &[&format!("element-{at:06}")], put());
    }
    record(
        &mut a,
        &["map", "key", "zero\0"],
        Write::Put(b"value".as_slice().into()),
    );
    record(&mut a, &["map", "key", "list"], Write::Append([1].into()));
    record(
        &mut a,
        &["map", "key", "list"],
        Write::Append([2, 0].into()),
    );
    record(&mut a, &[], Write::Append([7].into()));
    b.apply(&a.delta_since(b.context()).unwrap()).unwrap();
    record(&mut b, &["map", "key"], Write::Remove);
    record(&mut b, &["element-000003"], Write::Remove);
    record(&mut b, &["element-000004"], put());
    record(&mut a, &["element-000004"], put());
    record(&mut a, &["element-000005"], Write::Remove);
    a.apply(&b.delta_since(a.context()).unwrap()).unwrap();
    a.raise_horizon(&VersionVector::from_iter([(B, 1)]));
    [a, b]
}

/// A store in whose table B is closed, with a dot of B live and one killed.
pub fn store_after_a_close() -> Store {
    let table = Arc::new(Table::initial([A, B]));
    let [mut a, mut b] = [A, B].map(|replica| Store::member(replica, Arc::clone(&table)));
    for element in ["bread", "milk"] {
        let write = Write::Put([].into());
        b.record(Micros(1), &Path::of([element]), write).unwrap();
    }
    a.apply(&b.delta_since(a.context()).unwrap()).unwrap();
    let close = Entry::Close {
        replica: B,
        at: 2,
        epoch: Epoch(1),
    };
    a.enter(Epoch(1), &Entry::Fence { replica: B }).unwrap();
    a.enter(Epoch(2), &close).unwrap();
    a.record(Micros(2), &Path::of(["milk"]), Write::Remove)
        .unwrap();
    assert_eq!(a.context().get(B), 0, "the table has it");
    a
}
