//! What a replica keeps to: its budget of metadata, and a clock above all that it has seen.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Epoch, Kind, ReplicaId, Store, Table, VersionVector};
use quorate_replica::keyspace::{KeyKind, Operation, Registry};
use quorate_replica::{Input, Mutation, Replica, ReplicaConfig, ReplicaError, SyncMessage};

fn id(node: u64) -> ReplicaId {
    ReplicaId::first(NodeId(node))
}

fn config() -> ReplicaConfig {
    let registry = Registry::new().key("map", KeyKind::Map).unwrap();
    ReplicaConfig {
        registry: registry.key("set", KeyKind::Set).unwrap(),
        ..ReplicaConfig::default()
    }
}

fn replica(node: u64, config: ReplicaConfig) -> Replica {
    Replica::restart(config, Store::new(id(node)), Micros::ZERO, [0; 8])
}

fn change(key: &str, operation: Operation) -> Input {
    let key = key.into();
    Input::Mutate(Mutation::Apply { key, operation })
}

fn write(key: &str, value: &str) -> Input {
    let value = value.into();
    change(key, Operation::Write { value })
}

fn in_map(element: String, operation: fn(Vec<u8>) -> Operation) -> Input {
    let operation = operation(element.into());
    change("map", Operation::within(["field"], Kind::Set, operation))
}

fn received(message: SyncMessage) -> Input {
    let from = id(2);
    Input::Receive { from, message }
}

const EARLY: Micros = Micros::from_secs(1);
const LATE: Micros = Micros::from_secs(60);

/// A replica with a slow clock has seen what was written late, and answers it. A third writes at the same
/// place, before that by its clock and without having seen anything: the answer came later.
fn has_the_last_word(mut replica: Replica) {
    let shows = |replica: &Replica, key| replica.keyspace().register::<String>(key);
    assert_eq!(shows(&replica, "question").as_deref(), Some("theirs"));
    replica.step(EARLY, write("answer", "ours")).unwrap();
    let mut third = self::replica(3, config());
    let before = Micros(LATE.0 - 1);
    let effects = third.step(before, write("answer", "before")).unwrap();
    let mut both = replica.store().clone();
    both.redo(effects.event.as_ref().unwrap()).unwrap();
    let both = Replica::restart(config(), both, LATE, [0; 8]);
    assert_eq!(shows(&both, "answer").as_deref(), Some("ours"));
}

/// A replica that has written twice, and a delta with the first event, and one with the second.
fn ahead() -> (Replica, [SyncMessage; 2]) {
    let mut ahead = replica(2, config());
    let element = b"e".to_vec();
    ahead
        .step(LATE, change("set", Operation::Add { element }))
        .unwrap();
    let first = ahead.store().delta_since(&VersionVector::new()).unwrap();
    ahead.step(LATE, write("question", "theirs")).unwrap();
    let second = ahead.store().delta_since(&first.upto).unwrap();
    (ahead, [first, second].map(SyncMessage::Delta))
}

fn after(messages: impl IntoIterator<Item = SyncMessage>) -> Replica {
    let mut replica = replica(1, config());
    for message in messages {
        replica.step(EARLY, received(message)).unwrap();
    }
    replica
}

#[test]
fn a_write_stands_above_all_that_came_in_deltas() {
    has_the_last_word(after(ahead().1));
}

#[test]
fn a_write_stands_above_all_that_came_early_and_had_to_wait() {
    let [first, second] = ahead().1;
    has_the_last_word(after([second, first]));
}

#[test]
fn a_write_stands_above_all_that_came_in_a_full_state() {
    let full = ahead().0.store().full_state();
    has_the_last_word(after([SyncMessage::Full(full)]));
}

/// The state that a newcomer is given has been written by clocks, too.
#[test]
fn a_newcomer_writes_above_the_state_that_it_was_given() {
    let member = Store::member(id(2), Arc::new(Table::initial([id(2)])));
    let mut member = Replica::restart(config(), member, Micros::ZERO, [0; 8]);
    member.step(LATE, write("question", "theirs")).unwrap();
    let mut newcomer = Replica::restart(config(), Store::newcomer(id(1)), Micros::ZERO, [0; 8]);
    let (index, entry) = (Epoch(1), newcomer.store().readmission());
    member.step(LATE, Input::Enter { index, entry }).unwrap();
    let table = Arc::clone(member.store().table());
    let full = member.store().full_state();
    let admission = SyncMessage::Admission { table, full };
    newcomer.step(EARLY, received(admission)).unwrap();
    has_the_last_word(newcomer);
}

/// Room is made by a removal, however deep it is.
#[test]
fn a_removal_within_a_map_is_allowed_when_the_budget_is_used_up() {
    let small = ReplicaConfig {
        metadata_budget: Some(2_048),
        ..config()
    };
    let mut replica = replica(1, small);
    let add = |element| Operation::Add { element };
    let remove = |element| Operation::Remove { element };
    let mut written = 0;
    while replica
        .step(Micros(1), in_map(format!("{written}"), add))
        .is_ok()
    {
        written += 1;
        assert!(written < 1_000, "no limit in sight");
    }
    for number in 0..written {
        replica
            .step(Micros(1), in_map(format!("{number}"), remove))
            .unwrap();
    }
    assert_eq!(replica.store().live_len(), 0);
    let again = in_map("again".into(), add);
    assert!(replica.step(Micros(1), again).is_ok());
}

#[test]
fn a_pruning_says_what_was_there_before_and_after() {
    let mut replica = replica(1, config());
    let element = b"e".to_vec();
    let add = Operation::Add {
        element: element.clone(),
    };
    replica.step(Micros(1), change("set", add)).unwrap();
    let remove = Operation::Remove { element };
    replica.step(Micros(1), change("set", remove)).unwrap();
    let before = replica.store().size().total();
    let effects = replica.step(Micros::from_secs(600), Input::Prune).unwrap();
    let report = effects.pruned.clone().unwrap();
    let after = replica.store().size().total();
    assert_eq!(report.tags_removed, 1);
    assert_eq!((report.bytes_before, report.bytes_after), (before, after));
    assert!(after < before, "a record takes more than the floor");
}

/// It was not asked to prune: the merge brought more than there is room for.
#[test]
fn a_merge_beyond_the_budget_forgets_the_oldest_removals() {
    let mut source = replica(2, config());
    for number in 0_u64..30 {
        let element = format!("{number}").into_bytes();
        let add = Operation::Add {
            element: element.clone(),
        };
        source.step(Micros(number), change("set", add)).unwrap();
        let remove = Operation::Remove { element };
        source.step(Micros(number), change("set", remove)).unwrap();
    }
    let delta = source.store().delta_since(&VersionVector::new()).unwrap();
    let full = source.store().full_state();
    for message in [SyncMessage::Delta(delta), SyncMessage::Full(full)] {
        let small = ReplicaConfig {
            metadata_budget: Some(1_000),
            ..config()
        };
        let mut replica = replica(1, small);
        replica.step(Micros(30), received(message)).unwrap();
        let store = replica.store();
        assert!(store.size().metadata() <= 1_000);
        let kept: Vec<u64> = store.tombstones().map(|tombstone| tombstone.at.0).collect();
        assert!(!kept.is_empty() && kept.len() < 30);
        assert_eq!(kept.last(), Some(&29), "the newest stay");
    }
}

/// A write that does not fit is refused with both numbers, and changes nothing.
#[test]
fn a_write_beyond_the_budget_leaves_everything_as_it_was() {
    let small = ReplicaConfig {
        metadata_budget: Some(100),
        ..config()
    };
    let mut replica = replica(1, small);
    let before = replica.store().clone();
    let error = replica.step(Micros(1), write("note", "x")).unwrap_err();
    let budget = 100;
    assert_eq!(
        error,
        ReplicaError::OverBudget {
            metadata: 0,
            budget
        }
    );
    assert_eq!(*replica.store(), before);
}
