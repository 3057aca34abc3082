//! The sizes of batches. Any sound cut gives the right state, so only these tests see one that is too large or small.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Delta, Path, ReplicaId, Store, VersionVector, Write};

fn id(node: u64) -> ReplicaId {
    ReplicaId::first(NodeId(node))
}

fn write(store: &mut Store, name: u64, write: Write) {
    let path = Path::of([name.to_string()]);
    store.record(Micros(1), &path, write).unwrap().unwrap();
}

fn append(store: &mut Store, count: u64) {
    (0..count).for_each(|name| write(store, name, Write::Append([].into())));
}

fn events(batch: &Delta) -> u64 {
    batch.upto.excess_over(&batch.since)
}

/// Each batch continues the last, and takes the same share of every author. They end once they hold what was asked for.
fn check(store: &Store, since: &VersionVector, limit: u64, extra: u64) {
    let all = store.context();
    let mut version = since.meet(all);
    for batch in store.batches_since(since, limit.try_into().unwrap(), extra) {
        let unsent = all.excess_over(&version);
        assert!(unsent > 0 && version.excess_over(since) < limit + extra);
        assert_eq!(batch.since, version);
        for (author, last) in all.iter() {
            let from = version.get(author);
            let share = ((last - from) * limit).div_ceil(unsent);
            assert_eq!(batch.upto.get(author), last.min(from + share));
        }
        version = batch.upto;
    }
    assert!(version == *all || version.excess_over(since) >= limit + extra);
}

#[test]
fn batches_without_removals_have_the_size_that_was_asked_for() {
    for counts in [[9, 0, 0], [9, 9, 9], [20, 1, 4]] {
        let mut store = Store::new(id(9));
        for (node, count) in (1..).zip(counts) {
            let mut author = Store::new(id(node));
            append(&mut author, count);
            store.merge(&author).unwrap();
        }
        for seen in [[0, 0], [3, 0], [5, 12]] {
            let since = [id(1), id(2)].into_iter().zip(seen).collect();
            for limit in 1..12 {
                (0..8).for_each(|extra| check(&store, &since, limit, extra));
            }
        }
    }
}

#[test]
fn a_batch_grows_only_to_the_nearest_removal_of_what_it_holds() {
    let [mut first, mut second] = [1, 2].map(|node| Store::new(id(node)));
    append(&mut second, 1);
    first.merge(&second).unwrap();
    // Both remove the second's event: the second at once, and the first much later.
    write(&mut second, 0, Write::Remove);
    append(&mut second, 38);
    (1..40).for_each(|name| write(&mut first, name, Write::Append([].into())));
    write(&mut first, 0, Write::Remove);
    first.merge(&second).unwrap();
    check(&first, &VersionVector::new(), 10, 30);
}

#[test]
fn one_scan_of_many_removals_yields_several_batches() {
    let mut store = Store::new(id(1));
    for (removals, expected) in [(1_044, 10), (60, 40)] {
        for _ in 0..removals {
            append(&mut store, 1);
            write(&mut store, 0, Write::Remove);
        }
        let batches = store.batches_since(&VersionVector::new(), 10, 0);
        assert_eq!(batches.iter().map(events).sum::<u64>(), expected);
    }
}
