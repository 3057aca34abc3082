//! Bounded metadata never evicts an element, a deletion or a count.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{GCounter, ReplicaId, Replicated};

use super::{exchange, ours, test};

const MANY: usize = 1_000;

#[test]
fn a_large_set_keeps_its_oldest_element() {
    let mut set = ours(1);
    for element in 0..=MANY {
        let element = element.to_string();
        set.add(Micros(1), &element).unwrap();
    }

    assert_eq!(set.len(), MANY + 1);
    assert!(set.contains("0"));
}

#[test]
fn the_oldest_of_many_deleted_elements_stays_deleted() {
    // A thousand and one removals; then the first element comes again, with its old tag, from a peer
    // that was away.
    let (mut set, mut away) = (ours(1), ours(2));
    set.add(Micros(1), "0").unwrap();
    exchange(&mut set, &mut away);
    for element in 0..=MANY {
        let element = element.to_string();
        set.add(Micros(1), &element).unwrap();
        set.remove(Micros(2), &element).unwrap();
    }

    exchange(&mut set, &mut away);
    assert!(set.is_empty() && away.is_empty());
}

#[test]
fn a_counter_keeps_the_count_of_every_node() {
    let mut ours = GCounter::new(ReplicaId::first(NodeId(0)));
    for node in 1..=1_200_u64 {
        let mut row = GCounter::new(ReplicaId::first(NodeId(node)));
        row.increment(Micros(1), 1).unwrap();
        ours.merge(&row).unwrap();
    }
    assert_eq!(ours.value(), 1_200);
}
