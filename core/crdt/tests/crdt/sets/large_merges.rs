//! A merge that fills an empty store, or removes much of one, takes its own path. It must equal many small merges.

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{
    Answer, Dot, GCounter, MergeReport, OrSet, Path, PruneOptions, PruneTrigger, ReplicaId,
    Replicated, Store, Update, Write,
};
use quorate_testing::scaled;

use super::auto_prune::random_id;
use super::merge::{check_indices, through_message};

fn store(node: u64) -> Store {
    Store::new(ReplicaId::first(NodeId(node)))
}

fn contents(store: &Store) -> (BTreeSet<Path>, BTreeSet<Dot>) {
    store
        .iter()
        .map(|live| (live.path.to_path(), live.dot))
        .unzip()
}

/// Merges, and compares the report with the difference between the contents before and after.
fn merge_and_check(to: &mut Store, from: &Store) {
    fn gained<T: Clone + Ord>(before: &BTreeSet<T>, after: &BTreeSet<T>) -> Vec<T> {
        after.difference(before).cloned().collect()
    }
    fn sorted<T: Ord>(mut items: Vec<T>) -> Vec<T> {
        items.sort_unstable();
        items
    }
    let (old_paths, old_dots) = contents(to);
    let report: MergeReport = through_message(to, from).unwrap();
    let (paths, dots) = contents(to);
    assert_eq!(sorted(report.added), gained(&old_paths, &paths));
    assert_eq!(sorted(report.removed), gained(&paths, &old_paths));
    assert_eq!(sorted(report.inserted), gained(&old_dots, &dots));
    assert_eq!(sorted(report.removed_dots), gained(&dots, &old_dots));
    assert_eq!(to.encode_state(), from.encode_state());
    assert_eq!(to.content_hash(), from.content_hash());
    check_indices(to);
    for live in from.iter() {
        let path = live.path.to_path();
        assert!(to.live_at(&path).any(|it| it == live), "{live:?}");
    }
}

#[test]
fn large_merges_report_and_leave_what_the_sender_holds() {
    for seed in 0..scaled(200).max(10) {
        let mut random = Random::new(seed);
        let [mut writer, mut reader] = [1, 2].map(store);
        let names = 1 << random.index(12);
        let path = |name: u64| Path::of([(name % 3).to_string(), name.to_string()]);
        for round in 0..4 {
            let now = Micros(round);
            // An appended event shares its path with the earlier ones.
            for _ in 0..random.below(2 * names) {
                let write = match random.below(4) {
                    0 => Write::Append([].into()),
                    _ => Write::Put([].into()),
                };
                writer
                    .record(now, &path(random.below(names)), write)
                    .unwrap();
            }
            merge_and_check(&mut reader, &writer);

            let per_mille = [50, 400, 950, 1000][random.index(4)];
            for name in (0..names).filter(|_| random.chance(per_mille)) {
                writer.record(now, &path(name), Write::Remove).unwrap();
            }
            if random.chance(300) {
                writer.record(now, &Path::of(["0"]), Write::Remove).unwrap();
            }
            // Without its tombstones, the writer sends its full state.
            if random.chance(600) {
                let all = PruneOptions {
                    max_tombstones: 0,
                    ..PruneOptions::default()
                };
                writer.prune(now, &all, PruneTrigger::Explicit);
            }
            merge_and_check(&mut reader, &writer);
            merge_and_check(&mut store(3), &writer);
        }
    }
}

/// Returns the updates and the sync response that a writer has for an empty set, after a random history.
fn first_updates(random: &mut Random) -> [Vec<u8>; 3] {
    let [mut writer, mut other] = [1, 2].map(|node| OrSet::<String>::new(random_id(node)));
    let names = 1 << random.index(9);
    for step in 0..=random.below(3 * names) {
        let set = if random.chance(700) {
            &mut writer
        } else {
            &mut other
        };
        let name = random.below(names).to_string();
        if step > 0 && random.chance(300) {
            set.remove(Micros(step), &name).unwrap();
        } else {
            set.add(Micros(step), &name).unwrap();
        }
    }
    writer.merge(&other).unwrap();
    let keep = PruneOptions {
        max_tombstones: [0, 5, 1_000][random.index(3)],
        ..PruneOptions::default()
    };
    writer.prune(Micros(10_000), &keep);
    let empty = OrSet::<String>::new(random_id(3));
    let answer = writer.answer_bytes(&empty.greeting()).unwrap().bytes;
    let update = writer.store().update_since(Some(empty.context())).bytes;
    [answer, update, writer.full_state().encode()]
}

fn merge_bytes(set: &mut OrSet<String>, bytes: &[u8]) -> Option<MergeReport> {
    if Answer::is_answer(bytes) {
        set.accept(&Answer::decode(bytes).ok()?).ok()
    } else {
        set.join(&Update::decode(bytes).ok()?).ok()
    }
}

/// Checks that an adoption either does what a merge does, or nothing. Returns whether it took place.
fn adopts(set: &OrSet<String>, bytes: &[u8]) -> bool {
    let [mut adopter, mut merger] = [set.clone(), set.clone()];
    let Some(mut report) = adopter.adopt(bytes, |_| true) else {
        assert_eq!(adopter.encode(), set.encode());
        return false;
    };
    let mut expected = merge_bytes(&mut merger, bytes).unwrap();
    report.added.sort_unstable();
    expected.added.sort_unstable();
    assert_eq!(report, expected);
    assert_eq!(adopter.encode(), merger.encode());
    check_indices(adopter.store());
    true
}

#[test]
fn an_empty_set_adopts_an_update_as_it_would_merge_it() {
    for seed in 0..scaled(400).max(20) {
        let mut random = Random::new(seed);
        let mut empty = OrSet::<String>::new(random_id(3));
        empty.set_auto_prune([None, Some(3), Some(10_000)][random.index(3)]);
        let mut used = empty.clone();
        used.add(Micros(1), "own").unwrap();
        for bytes in first_updates(&mut random) {
            assert!(adopts(&empty, &bytes), "seed {seed}");
            assert!(!adopts(&used, &bytes), "seed {seed}");
            assert_eq!(empty.clone().adopt(&bytes, |_| false), None);
        }
    }
}

#[test]
fn an_empty_set_leaves_every_faulty_update_to_the_merge() {
    let empty = OrSet::<String>::new(random_id(3));
    let mut writer = OrSet::<String>::new(random_id(1));
    writer.add(Micros(1), "milk").unwrap();
    let first = writer.context().clone();
    writer.add(Micros(2), "eggs").unwrap();
    let mut twin = empty.clone();
    twin.add(Micros(1), "tea").unwrap();
    let mut counter = GCounter::new(random_id(1));
    counter.increment(Micros(1), 7).unwrap();
    let mut other_hash = writer.answer(&empty.greeting()).unwrap();
    other_hash.content += 1;
    for bytes in [
        writer.delta_since(&first).unwrap().encode(),
        twin.full_state().encode(),
        counter.full_state().encode(),
        other_hash.encode(),
    ] {
        assert_eq!(merge_bytes(&mut empty.clone(), &bytes), None);
        assert!(!adopts(&empty, &bytes));
    }
}
