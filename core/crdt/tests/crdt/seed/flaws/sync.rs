//! Restarts and repeated deliveries.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{OrSet, ReplicaId, Replicated};

use super::{exchange, ours, test, text};

#[test]
fn a_restart_loses_no_write() {
    // A node writes three times, tells its peer, restarts, writes again, and they talk.
    let (mut left, mut right) = (ours(1), ours(2));
    for time in 1..=3 {
        left.add(Micros(time), "before").unwrap();
        right.merge(&left).unwrap();
    }
    let mut left = OrSet::new(ReplicaId {
        node: NodeId(1),
        incarnation: 1,
    });
    left.add(Micros(4), "after").unwrap();
    exchange(&mut left, &mut right);
    for set in [&left, &right] {
        assert!(set.iter().eq([text("after"), text("before")]));
    }
}

#[test]
fn a_restart_under_the_same_name_is_noticed() {
    let (mut left, mut right) = (ours(1), ours(2));
    left.add(Micros(1), "before").unwrap();
    right.merge(&left).unwrap();
    // Without a new incarnation the second event would carry the dot of the first.
    let mut forgetful = ours(1);
    assert!(forgetful.merge(&right).is_err());
    assert!(forgetful.add(Micros(2), "after").is_err());
}

#[test]
fn a_repeated_delivery_changes_nothing() {
    let (mut left, mut right) = (ours(1), ours(2));
    left.add(Micros(1), "key").unwrap();
    let delta = left.delta_since(right.context()).unwrap();
    assert!(!right.apply(&delta).unwrap().is_empty());
    let settled = right.clone();
    for _ in 0..9 {
        assert!(right.apply(&delta).unwrap().is_empty());
        assert!(right.apply_full(&left.full_state()).unwrap().is_empty());
    }
    assert_eq!(right, settled);
}

#[test]
fn every_element_is_sent_once() {
    let items = 150;
    let (mut left, mut right) = (ours(1), ours(2));
    for item in 0..items {
        let key = item.to_string();
        left.add(Micros(item as u64), &key).unwrap();
    }

    let delta = left.delta_since(right.context()).unwrap();
    right.apply(&delta).unwrap();
    assert_eq!(right.len(), items);
    let nothing = left.delta_since(right.context()).unwrap();
    assert!(nothing.live.is_empty() && nothing.tombstones.is_empty());
}
