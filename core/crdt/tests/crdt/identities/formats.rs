//! Greetings as bytes: short, one form, and nothing else is taken for one.

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{Answer, Greeting, OrSet, PruneOptions, ReplicaId, Replicated};

use super::exchange::{fresh, tell};

const SESSIONS: usize = 500;

#[test]
fn each_of_47_random_bits_changes_a_fresh_id() {
    let ids = (0..47).map(|bit| ReplicaId::fresh(NodeId(1), (1_u64 << bit).to_le_bytes()));
    let ids: std::collections::BTreeSet<_> = ids.collect();
    assert_eq!(ids.len(), 47);
    assert!(!ids.contains(&ReplicaId::fresh(NodeId(1), [0; 8])));
}

#[test]
fn a_session_costs_at_most_nine_bytes() {
    let mut random = Random::new(7);
    let mut saved = OrSet::<String>::new(fresh(0)).encode();
    for session in 0..SESSIONS as u64 {
        let id = ReplicaId::fresh(NodeId(1), random.next_u64().to_le_bytes());
        let Ok(mut set) = OrSet::<String>::load(&saved, id) else {
            continue;
        };
        set.clear(Micros(session)).unwrap();
        set.add(Micros(session), &format!("element {session}"))
            .unwrap();
        saved = set.encode();
    }
    let mut set = OrSet::<String>::load_as_saved(&saved).unwrap();
    let everything = PruneOptions {
        max_tombstones: 0,
        ..PruneOptions::default()
    };
    set.prune(Micros(3_000), &everything);
    assert_eq!(set.len(), 1);
    assert!(set.context().len() >= SESSIONS - 1);
    let (state, greeting) = (set.encode().len(), set.greeting().encode().len());
    assert!(
        state.max(greeting) <= 9 * SESSIONS,
        "{state} and {greeting} bytes"
    );
}

#[test]
fn greetings_and_answers_come_back_whatever_the_ids() {
    let ids = [
        (0, 0),
        (0, 1),
        (0, u64::MAX),
        (1, 0),
        (1 << 53, u64::MAX - 1),
        (1 << 53, u64::MAX),
        (u64::MAX, 0),
        (u64::MAX, u64::MAX),
    ];
    let mut hub = OrSet::<String>::new(ReplicaId::first(NodeId(77)));
    for (node, incarnation) in ids {
        let node = NodeId(node);
        let mut set = OrSet::<String>::new(ReplicaId { node, incarnation });
        set.add(Micros(u64::MAX - 1 - node.0 / 2), "x").unwrap();
        tell(&mut set, &mut hub).unwrap();
        set.add(Micros(5), "y").unwrap();
        tell(&mut set, &mut hub).unwrap();
    }
    assert_eq!(hub.context().len(), ids.len());
    let greeting = hub.greeting();
    assert_eq!(Greeting::decode(&greeting.encode()), Ok(greeting));
}

#[test]
fn damaged_and_foreign_bytes_are_refused() {
    let mut set = OrSet::<String>::new(fresh(0));
    for element in ["a", "b"] {
        set.add(Micros(1), element).unwrap();
    }
    let newcomer = OrSet::<String>::new(fresh(1)).greeting();
    let (greeting, answer) = (
        set.greeting().encode(),
        set.answer(&newcomer).unwrap().encode(),
    );
    assert!(Answer::is_answer(&answer) && !Answer::is_answer(&greeting));
    for bytes in [&greeting, &answer] {
        for bit in 0..bytes.len() * 8 {
            let mut damaged = bytes.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            assert!(
                Greeting::decode(&damaged).is_err() && Answer::decode(&damaged).is_err(),
                "bit {bit}"
            );
        }
    }
    assert!(Greeting::decode(&answer).is_err() && Answer::decode(&greeting).is_err());
}
