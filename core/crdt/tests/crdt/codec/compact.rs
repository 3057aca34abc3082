//! The compact image: smaller, and the same store.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{OrSet, ReplicaId, Replicated, Store};

/// Elements that count up, added out of order.
fn set(elements: u64) -> OrSet<String> {
    let mut set = OrSet::new(ReplicaId::first(NodeId(1)));
    for at in 0..elements {
        let element = format!("element-{:06}", at * 7_919 % elements);
        set.add(Micros(at), &element).unwrap();
    }
    set
}

#[test]
fn a_hundred_thousand_elements_take_less_than_271_kilobytes() {
    let set = set(100_000);
    let compact = set.encode_compact();
    assert!(compact.len() < 271_000, "{}", compact.len());
    assert_eq!(Store::decode(&compact).unwrap(), *set.store());
}

#[test]
fn what_cannot_be_made_smaller_stays_a_plain_image() {
    let set = set(1);
    assert_eq!(set.encode_compact(), set.encode());
}

#[test]
fn damage_never_reads_as_another_store() {
    let mut set = set(200);
    set.remove(Micros(200), "element-000007").unwrap();
    let compact = set.encode_compact();
    assert!(compact.len() < set.encode().len());
    for len in 0..compact.len() {
        assert!(Store::decode(&compact[..len]).is_err(), "cut to {len}");
    }
    for bit in 0..8 * compact.len() {
        let mut damaged = compact.clone();
        damaged[bit / 8] ^= 1 << (bit % 8);
        // A reference may lead to equal bytes elsewhere.
        let read = Store::decode(&damaged).ok();
        assert!(read.is_none_or(|store| store == *set.store()), "bit {bit}");
    }
}
