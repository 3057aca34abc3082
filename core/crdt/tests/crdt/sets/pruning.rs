//! Forgetting removals: by age, by number, by the frontier, after a merge; exact bytes.

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{
    Dot, OrSet, Path, PruneOptions, PruneReport, PruneTrigger, ReplicaId, Replicated, Store,
    VersionVector, Write,
};
use quorate_testing::sweep;

/// A time from which on the field holds the label of a document's counter instead.
const LABEL: Micros = Micros(1 << 63);

/// Prunes with random options, and checks that exactly the selected tombstones go.
pub(super) fn prune_at_random(random: &mut Random, store: &mut Store, now: Micros) {
    let has_frontier = random.chance(400);
    let frontier = store.context().iter();
    let frontier = frontier.map(|(author, last)| (author, random.below(last + 2)));
    let options = PruneOptions {
        frontier: has_frontier.then_some(frontier.collect()),
        stability_threshold: Micros(random.below(80)),
        retention: Micros(random.below(80)),
        max_tombstones: random.index(store.journal_len() + 2),
        ..PruneOptions::default()
    };
    let (trigger, age) = [
        (PruneTrigger::Explicit, options.stability_threshold),
        (PruneTrigger::Automatic, options.retention),
    ][random.index(2)];
    let before = store.clone();
    let is_over = before.journal_len() > options.max_tombstones;
    assert_eq!(options.when_over_limit(&before).is_some(), is_over);

    let report = store.prune(now, &options, trigger);
    let horizon = selected(&before, now, age, &options);
    assert_eq!(store.horizon(), &horizon);
    let kept = before.tombstones().filter(|it| !horizon.contains(it.dot));
    assert!(store.tombstones().eq(kept));
    assert_eq!(store.encode_state(), before.encode_state());
    let expected = PruneReport {
        tags_removed: before.journal_len() - store.journal_len(),
        elements_compacted: 0,
        bytes_before: before.size().total(),
        bytes_after: store.size().total(),
        pruned_at: now,
        held_back_by: None,
    };
    assert_eq!(report, expected);
}

/// The horizon after pruning. It covers the old and the stable tombstones, and then the oldest beyond the limit.
fn selected(store: &Store, now: Micros, age: Micros, options: &PruneOptions) -> VersionVector {
    // A label counts as the last time of its author before it.
    let time_of = |dot: Dot| {
        let own = store
            .tombstones()
            .filter(|it| it.dot.replica == dot.replica);
        let times = own.filter(|it| it.dot <= dot && it.at < LABEL);
        times.last().map_or(Micros::ZERO, |it| it.at)
    };
    let dots = store.tombstones().map(|it| it.dot);
    let mut oldest_first: Vec<_> = dots.map(|dot| (time_of(dot), dot)).collect();
    oldest_first.sort();
    let mut horizon = store.horizon().clone();
    for &(at, dot) in &oldest_first {
        if now.since(at) >= age || options.frontier.iter().any(|it| it.contains(dot)) {
            horizon.raise(dot.replica, dot.counter);
        }
    }
    oldest_first.retain(|&(_, dot)| !horizon.contains(dot));
    for (_, dot) in oldest_first.iter().rev().skip(options.max_tombstones) {
        horizon.raise(dot.replica, dot.counter);
    }
    horizon
}

#[test]
fn exactly_the_selected_tombstones_go_whatever_the_order_of_their_times() {
    sweep(4_000, |seed| {
        let mut random = Random::new(seed);
        let mut store = Store::new(ReplicaId::default());
        for node in 1..=3 {
            store.reincarnate(ReplicaId::first(NodeId(node))).unwrap();
            for _ in 0..random.below(6) {
                let is_label = random.chance(150);
                let at = if is_label {
                    LABEL
                } else {
                    Micros(random.below(40))
                };
                let write = Write::Put([].into());
                store.record(at, &Path::root(), write).unwrap();
            }
        }
        for now in [30, 50] {
            prune_at_random(&mut random, &mut store, Micros(now));
        }
    });
}

fn set_with_removals(node: u64, removals: u64) -> OrSet<u64> {
    let mut set = OrSet::new(ReplicaId::first(NodeId(node)));
    set.add(Micros::ZERO, &u64::MAX).unwrap();
    for element in 0..removals {
        set.add(Micros::from_secs(element), &element).unwrap();
        set.remove(Micros::from_secs(element), &element).unwrap();
    }
    set
}

#[test]
fn only_stable_keeps_the_rest_at_any_age_and_number() {
    let mut set = set_with_removals(1, 10_100);
    let frontier: VersionVector = [(ReplicaId::first(NodeId(1)), 7)].into_iter().collect();
    let report = set.prune(
        Micros::from_secs(1 << 30),
        &PruneOptions::only_stable(frontier),
    );
    assert_eq!((report.tags_removed, set.tombstone_count()), (3, 10_097));
}

#[test]
fn bytes_are_those_of_the_encoding() {
    let mut set = set_with_removals(1, 100);
    let options = PruneOptions {
        max_tombstones: 0,
        ..PruneOptions::default()
    };
    let (before, sections) = (set.encode().len(), set.store().size().total());
    let report = set.prune(Micros::from_secs(100), &options);
    assert_eq!(report.bytes_before, sections);
    assert_eq!(report.bytes_after, set.store().size().total());
    assert!(set.encode().len() < before);
    assert_eq!(
        set.store().size().tombstones,
        0,
        "nothing is counted that is gone"
    );
}

/// What the pruner of a classic set gets wrong: a replica that was away for longer than the
/// threshold brings removed elements back.
#[test]
fn a_replica_that_was_away_brings_nothing_back() {
    let mut home = set_with_removals(1, 0);
    let mut away = OrSet::<u64>::new(ReplicaId::first(NodeId(2)));
    home.add(Micros::ZERO, &7).unwrap();
    away.merge(&home).unwrap();
    home.remove(Micros::from_secs(1), &7).unwrap();
    let day = Micros::from_secs(86_400);
    assert_eq!(home.prune(day, &PruneOptions::default()).tags_removed, 1);
    home.merge(&away).unwrap();
    assert!(!home.contains(&7), "resurrected");
    away.merge(&home).unwrap();
    assert!(!away.contains(&7));
    assert_eq!(home.store().encode_state(), away.store().encode_state());
}

#[test]
fn a_set_can_prune_after_every_merge_and_edit() {
    let source = set_with_removals(1, 100);
    for way in 0..3 {
        let mut set = set_with_removals(2, 0);
        set.set_auto_prune(Some(16));
        let report = match way {
            0 => set.merge(&source),
            1 => set.apply(&source.delta_since(set.context()).unwrap()),
            _ => set.apply_full(&source.full_state()),
        };
        assert_eq!(
            (report.unwrap().tombstones_pruned, set.store().journal_len()),
            (86, 14)
        );
        for element in 0..20 {
            set.add(Micros::ZERO, &element).unwrap();
            set.remove(Micros::ZERO, &element).unwrap();
            assert!(set.store().journal_len() <= 16);
        }
    }
}
