//! A merge that fills an empty store, or removes much of one, takes its own path. It must equal many small merges.

use std::collections::BTreeSet;

use quorate::crdt::{Dot, MergeReport, Path, PruneOptions, PruneTrigger, ReplicaId, Store, Write};
use quorate::{Micros, NodeId, Random};
use quorate_testing::scaled;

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
