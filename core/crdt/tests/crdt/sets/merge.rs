//! Random histories of stores, in which every way to merge, every getter and every pruning is checked.

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{
    ApplyError, Dot, Event, MergeReport, Path, ReplicaId, Store, Table, VersionVector, Write,
};
use quorate_testing::{is_full, scaled, sweep};

use super::getters;
use super::pruning::prune_at_random;
use super::ways::{Merge, in_session};
use crate::epochs::cluster::Crashes;
use crate::epochs::histories::draw;
use crate::epochs::ledger::Ledger;
use crate::epochs::world::World;

const REPLICAS: usize = 4;

fn store(node: u64) -> Store {
    Store::new(ReplicaId::first(NodeId(node)))
}

fn draw_path(random: &mut Random) -> Path {
    let segments = [random.below(6), random.below(3)].map(|segment| segment.to_string());
    // A write at the root leaves nothing else to merge.
    let depth = if random.chance(20) {
        0
    } else {
        [1, 2, 2][random.index(3)]
    };
    Path::of(&segments[..depth])
}

/// Puts, appends and removals of short and of long values, at paths that lie under each other.
fn mutate(random: &mut Random, store: &mut Store, now: Micros) -> Option<Event> {
    let path = draw_path(random);
    let payload = || vec![7; [0, 3, 300][usize::try_from(now.0 % 3).unwrap()]].into_boxed_slice();
    let write = match random.below(8) {
        0..4 => Write::Put(payload()),
        4..6 => Write::Append(payload()),
        _ => Write::Remove,
    };
    store.record(now, &path, write).unwrap()
}

/// As another replica in another process would join it.
pub(super) fn through_message(to: &mut Store, from: &Store) -> Result<MergeReport, ApplyError> {
    match from.delta_since(to.context()) {
        Some(delta) => to.apply(&delta),
        None => to.apply_full(&from.full_state()),
    }
}

/// What the store finds by path and by dot is the same, and nothing but it.
pub(super) fn check_indices(store: &Store) {
    assert_eq!(store.iter().count(), store.live_len());
    let mut paths = 0;
    let mut last: Option<(Path, Dot)> = None;
    for live in store.iter() {
        assert_eq!(store.get(live.dot), Some(live));
        let this = (live.path.to_path(), live.dot);
        assert!(last.as_ref().is_none_or(|last| *last < this), "{this:?}");
        paths += usize::from(last.as_ref().map(|last| &last.0) != Some(&this.0));
        last = Some(this);
    }
    assert_eq!(store.path_len(), paths);
}

/// Stores with every state that they have had.
struct History {
    random: Random,
    ledger: Ledger,
    states: Vec<Vec<Store>>,
    /// The merges into a receiver that lacked what it had reported, and into one behind the sender's horizon.
    gaps: usize,
    behind_horizon: usize,
}

impl History {
    fn step(&mut self, step: u64, merges_permille: u32) {
        let at = self.random.index(REPLICAS);
        let mut store = self.states[at].last().unwrap().clone();
        // The clocks differ, and jump in both directions.
        let now = Micros(step + self.random.below(40));
        if self.random.chance(merges_permille) {
            let from = self.random.index(REPLICAS);
            self.merge(from, at);
            let from = self.states[from].last().unwrap();
            store.merge(from).unwrap();
        } else if self.random.chance(40) {
            prune_at_random(&mut self.random, &mut store, now);
        } else if let Some(event) = mutate(&mut self.random, &mut store, now) {
            self.ledger.enter(event);
        }
        let earlier = self.recent(at);
        assert_eq!(store == earlier, store.encode() == earlier.encode());
        getters::check(&store, &draw_path(&mut self.random), earlier.context());
        self.states[at].push(store);
    }

    /// Merges a late message into a store that may have been restored from a backup since it reported its version.
    fn merge(&mut self, from: usize, to: usize) {
        let is_sparse = self.random.chance(300);
        let mut senders = [self.recent(from), self.recent(from)];
        senders.sort_by_key(|it| it.context().excess_over(&VersionVector::new()));
        let [earlier, sender] = senders;
        let reported = if is_sparse { earlier } else { self.recent(to) };
        let merge = Merge {
            to: &in_session(&self.recent(to)),
            size: self.random.index(12),
            ledger: &self.ledger,
            from: &sender,
            since: reported.context(),
        };
        merge.check_direct().unwrap();
        merge.check_all();
        if is_sparse {
            merge.check_sparse();
        }
        let has = |version: &VersionVector| merge.to.context().covers(version);
        self.gaps += usize::from(!has(&merge.since.meet(sender.context())));
        self.behind_horizon += usize::from(!has(sender.horizon()));
    }

    fn recent(&mut self, at: usize) -> Store {
        let states = &self.states[at];
        let reach = [1, 2, 4, states.len()][self.random.index(4)].min(states.len());
        states[states.len() - 1 - self.random.index(reach)].clone()
    }
}

#[test]
fn every_way_to_merge_gives_the_state_that_the_events_mean() {
    let runs = sweep(300, |seed| {
        let mut history = History {
            random: Random::new(seed),
            ledger: Ledger::default(),
            states: (1..=REPLICAS as u64).map(|it| vec![store(it)]).collect(),
            gaps: 0,
            behind_horizon: 0,
        };
        // Rare merges bring more events than are live, and frequent ones a single event.
        let merges_permille = [80, 250, 600][history.random.index(3)];
        (0..150).for_each(|step| history.step(step, merges_permille));
        history.gaps.min(history.behind_horizon)
    });
    assert!(!is_full() || runs.iter().sum::<usize>() > runs.len() / 2);
}

#[test]
fn every_way_to_merge_agrees_under_a_membership_log() {
    sweep(120, |seed| {
        let mut random = Random::new(seed);
        let mut world = World::new(3, 1, Crashes::KeepTheId);
        for _ in 0..160 {
            world.act(draw(&mut random));
            let [from, to] = [0; 2].map(|_| &world.cluster.machines[random.index(4)]);
            let merge = Merge {
                ledger: &world.cluster.ledger,
                from: &from.durable,
                to: &to.now,
                since: to.durable.context(),
                size: random.index(4),
            };
            if merge.check_direct().is_ok() && to.durable.table() == to.now.table() {
                merge.check_all();
            }
            let is_saved = to.now.encode() == to.durable.encode();
            assert_eq!(to.now == to.durable, is_saved);
            let path = Path::of([["a", "b", "never"][random.index(3)]]);
            getters::check(&to.now, &path, merge.since);
        }
    });
}

#[test]
fn stores_that_differ_in_one_respect_are_not_equal() {
    let edited = |edits: &[(u64, &str, Option<u8>)]| {
        let mut store = store(1);
        for &(now, path, value) in edits {
            let write = value.map_or(Write::Remove, |value| Write::Put([value].into()));
            store.record(Micros(now), &Path::of([path]), write).unwrap();
        }
        store
    };
    let [mut marked, mut superseded] = [1; 2].map(store);
    marked.record_marker().unwrap();
    superseded.mark_id_reused();
    let mut pruned = marked.clone();
    pruned.raise_horizon(marked.context());
    let id = marked.replica();
    let stores = [
        store(1),
        store(2),
        marked,
        superseded,
        pruned,
        Store::newcomer(id),
        Store::member(id, Table::initial([id]).into()),
        edited(&[(1, "a", Some(1))]),
        edited(&[(1, "a", Some(2))]),
        edited(&[(2, "a", Some(1))]),
        edited(&[(1, "a", Some(1)), (2, "a", None)]),
        edited(&[(1, "a", Some(1)), (3, "a", None)]),
        edited(&[(1, "b", Some(1)), (2, "b", None)]),
    ];
    for (index, store) in stores.iter().enumerate() {
        let read = Store::decode(&store.encode()).unwrap();
        let equal = (0..stores.len()).filter(|&other| stores[other] == read);
        assert_eq!(equal.collect::<Vec<_>>(), [index]);
    }
}

/// What is read is put in order at once. It is the same as what was written, and goes on as that does.
#[test]
fn a_store_that_was_read_goes_on_like_the_one_that_was_written() {
    for seed in 0..scaled(60) {
        let mut random = Random::new(seed);
        let mut written = store(1);
        for element in 0..random.below(1_500) {
            let path = Path::of([format!("{:04}", element * 7 % 1_500)]);
            written
                .record(Micros(element), &path, Write::Put([].into()))
                .unwrap();
        }
        for step in 0..random.below(2_000) {
            mutate(&mut random, &mut written, Micros(step));
        }
        let mut read = Store::decode(&written.encode()).unwrap();
        let mut joined = store(2);
        joined.apply_full(&written.full_state()).unwrap();
        assert!(joined.iter().eq(written.iter()), "seed {seed}");
        check_indices(&joined);
        for step in 2_000..2_300 {
            mutate(&mut random.clone(), &mut read, Micros(step));
            mutate(&mut random, &mut written, Micros(step));
            assert_eq!(read.live_hash(), written.live_hash(), "seed {seed}");
        }
        assert_eq!(read, written, "seed {seed}");
        check_indices(&read);
    }
}

#[test]
fn who_uses_the_same_id_is_found_out() {
    let (mut honest, mut thief) = (store(1), store(1));
    let path = Path::of(["a"]);
    let write = || Write::Put([].into());
    thief.record(Micros(1), &path, write()).unwrap();
    let refused = ApplyError::OwnEventsAhead {
        replica: honest.replica(),
        claimed: 1,
        made: 0,
    };
    assert_eq!(honest.merge(&thief), Err(refused));
    assert_eq!(honest.live_len(), 0);
    assert!(honest.record(Micros(2), &path, write()).is_err());
}
