//! Nothing that a set or a map encodes names a removed element or key.

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::seed::Timestamp;
use quorate_crdt::{
    Answer, OrMap, OrSet, ReplicaId, Replicated, Store, Tombstone, Update, VersionVector,
};
use quorate_testing::sweep;

use super::auto_prune::random_id;
use super::test;

/// No two names share their first byte, so the encoding of sorted paths leaves each in one piece.
fn name(number: u64) -> String {
    format!(
        "{}~private~",
        char::from(b'a' + u8::try_from(number).unwrap())
    )
}

fn names_in(bytes: &[u8]) -> BTreeSet<String> {
    let text = String::from_utf8_lossy(bytes);
    (0..8)
        .map(name)
        .filter(|name| text.contains(name))
        .collect()
}

/// Every encoding of `ours`, and every update for `theirs`.
fn encodings<T: Replicated>(ours: &mut T, theirs: &T) -> Vec<Vec<u8>> {
    let (greeting, since) = (theirs.greeting(), theirs.context());
    let mut all = Vec::from_iter(ours.answer_bytes(&greeting).map(|answer| answer.bytes));
    all.extend(ours.answer(&greeting).as_ref().map(Answer::encode));
    let store = ours.store();
    all.extend([
        store.encode(),
        Store::decode(&store.encode_compact()).unwrap().encode(),
        store.full_state().encode(),
        store.partial_state(since).encode(),
        store.update_since(None).bytes,
        store.smaller_update_since(since).bytes,
        store.sparse_update_since(&VersionVector::new()).0.bytes,
    ]);
    let batch = || store.batches_since(since, 3, 0).remove(0);
    let deltas = [
        store.delta_since(since),
        store.can_send_delta_since(since).then(batch),
    ];
    all.extend(deltas.iter().flatten().map(quorate_crdt::Delta::encode));
    all
}

/// Runs a history on three replicas, and on twins that keep all names. `edit` adds or removes a name.
fn check_history<T: Replicated + Clone>(
    seed: u64,
    new: fn(ReplicaId, bool) -> T,
    edit: fn(&mut T, Micros, &str, bool),
) {
    let mut random = Random::new(seed);
    // The last replica is like a peer of 0.8.0, which sends names.
    let mut replicas = [1, 2, 3].map(|node| new(random_id(node), node == 3));
    let mut twins = [1, 2, 3].map(|node| new(random_id(node), true));
    for time in 0..300 {
        let (at, from) = (random.index(3), random.index(3));
        let (name, choice) = (name(random.below(8)), random.below(10));
        let reports = [&mut replicas, &mut twins].map(|group| {
            let sender = group[from].clone();
            match choice {
                0..8 => edit(&mut group[at], Micros(time), &name, choice < 5),
                8 => return Some(group[at].merge(&sender).unwrap().removed_dots.len()),
                _ => {
                    let bytes = sender.store().update_since(Some(group[at].context())).bytes;
                    let report = group[at].join(&Update::decode(&bytes).unwrap()).unwrap();
                    return Some(report.removed.len());
                }
            }
            None
        });
        assert_eq!(reports[0], reports[1]);
        let live = twins[at].store().encode_state();
        assert_eq!(replicas[at].store().encode_state(), live);
        if at < 2 {
            let receiver = replicas[from].clone();
            for (index, bytes) in encodings(&mut replicas[at], &receiver).iter().enumerate() {
                let removed = &names_in(bytes) - &names_in(&live);
                assert!(removed.is_empty(), "encoding {index} has {removed:?}");
            }
        }
    }
}

fn new_set(id: ReplicaId, keeps_names: bool) -> OrSet<String> {
    let mut set = OrSet::new(id);
    if keeps_names {
        set.set_auto_prune(None);
    }
    set
}

#[test]
fn a_set_encodes_no_removed_element() {
    sweep(200, |seed| {
        check_history(seed, new_set, |set, now, name, adds| {
            if adds {
                set.add(now, name).unwrap();
            } else {
                set.remove(now, name).unwrap();
            }
        });
    });
}

#[test]
fn a_map_encodes_no_removed_key_or_element() {
    let new = |id, keeps_names: bool| {
        let mut map = OrMap::<String>::new(id);
        map.set_auto_prune((!keeps_names).then_some(usize::MAX));
        map
    };
    sweep(200, |seed| {
        check_history(seed, new, |map, now, name, adds| {
            let mut map = map.edit(now);
            match (adds, name < "e") {
                (true, true) => drop(map.write(name, "value").unwrap()),
                (false, true) => drop(map.remove(name).unwrap()),
                (true, false) => drop(map.set::<String>("tags").add(name).unwrap()),
                (false, false) => drop(map.set::<String>("tags").remove(name).unwrap()),
            }
        });
    });
}

#[test]
fn a_state_with_names_opens_and_keeps_them_only_without_automatic_pruning() {
    let mut old = new_set(ReplicaId::first(NodeId(1)), true);
    old.add(Micros(1), &name(0)).unwrap();
    old.remove(Micros(2), &name(0)).unwrap();
    let mut loaded = OrSet::<String>::load(&old.encode(), random_id(2)).unwrap();
    let summary = |set: &OrSet<String>| {
        let unnamed = set.to_seed(Timestamp::UNIX_EPOCH).unnamed;
        (
            set.tombstone_count(),
            names_in(&set.encode()).len(),
            unnamed,
        )
    };
    assert_eq!(summary(&loaded), (1, 0, 1));
    assert_eq!(OrSet::load_as_saved(&loaded.encode()).as_ref(), Ok(&loaded));

    let mut reconciled = loaded.clone();
    reconciled
        .reconcile(Micros(3), random_id(3), &old.full_state())
        .unwrap();
    assert_eq!(summary(&reconciled), (1, 0, 1));

    loaded.set_auto_prune(None);
    assert_eq!(summary(&loaded), (1, 1, 0));
}

#[test]
fn an_overwrite_that_is_live_shares_its_path_with_its_tombstone() {
    let mut set = new_set(random_id(1), false);
    set.add(Micros(1), "milk").unwrap();
    let event = set.add(Micros(2), "milk").unwrap();
    let expected: Vec<Tombstone> = event.tombstone().into_iter().collect();
    assert_eq!(set.full_state().tombstones, expected);
}
