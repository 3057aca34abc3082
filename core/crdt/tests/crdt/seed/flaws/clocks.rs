//! Registers converge whatever their clocks say.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{LwwRegister, ReplicaId, Replicated};

use super::super::DAY;
use super::test;

fn register(node: u64) -> LwwRegister<String> {
    LwwRegister::new(ReplicaId::first(NodeId(node)))
}

/// Both learn what the other has. Returns what they agree on.
fn agree(mut left: LwwRegister<String>, mut right: LwwRegister<String>) -> Option<String> {
    left.merge(&right).unwrap();
    right.merge(&left).unwrap();
    assert_eq!(left.get(), right.get());
    left.get()
}

#[test]
fn a_write_from_the_future_wins_in_either_merge_order() {
    let now = DAY;
    let (mut past, mut future) = (register(1), register(2));
    past.set(now, "past").unwrap();
    future.set(now + DAY, "future").unwrap();
    // There is no clock to ask: whoever merges whom, and whenever.
    assert_eq!(
        agree(past.clone(), future.clone()).as_deref(),
        Some("future")
    );
    assert_eq!(agree(future, past).as_deref(), Some("future"));
}

#[test]
fn writes_with_equal_timestamps_converge() {
    // A node writes twice within a tick of its clock, and its peers got one write each.
    let mut writer = register(1);
    let mut peers = [2, 3].map(register);
    for (value, peer) in ["one", "two"].into_iter().zip(&mut peers) {
        writer.set(Micros(5), value).unwrap();
        peer.merge(&writer).unwrap();
        assert_eq!(peer.get().as_deref(), Some(value));
    }
    let [one, two] = peers;
    assert_eq!(agree(one.clone(), two.clone()).as_deref(), Some("two"));
    assert_eq!(agree(two, one).as_deref(), Some("two"));

    // Equal stamps of two nodes, which no clock can exclude: they agree all the same.
    let [mut left, mut right] = [1, 2].map(register);
    left.set(Micros(5), "left").unwrap();
    right.set(Micros(5), "right").unwrap();
    let agreed = agree(left.clone(), right.clone());
    assert_eq!(agreed, agree(right, left));
}
