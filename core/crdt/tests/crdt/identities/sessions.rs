//! Random sessions that load the same saves, write, and exchange in any order. An oracle knows what every
//! one of them ever added.

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{OrSet, PruneOptions, ReplicaId, Replicated};
use quorate_testing::scaled;

use super::exchange::{is_reuse, settle, sync};

type Set = OrSet<u32>;

/// How sessions go on from a save.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ids {
    /// Under ids of their own.
    Fresh,
    /// Every other one under the id of the save.
    Kept,
}

struct World {
    random: Random,
    ids: Ids,
    now: u64,
    saves: Vec<Vec<u8>>,
    sessions: Vec<Set>,
    /// Every element that was ever added.
    added: BTreeSet<u32>,
    clashes: usize,
}

impl World {
    fn new(seed: u64, ids: Ids) -> Self {
        let first = Set::new(ReplicaId::first(NodeId(1)));
        Self {
            random: Random::new(seed),
            ids,
            now: 0,
            saves: vec![first.encode()],
            sessions: vec![first],
            added: BTreeSet::new(),
            clashes: 0,
        }
    }

    fn fresh(&mut self) -> ReplicaId {
        ReplicaId::fresh(NodeId(1), self.random.next_u64().to_le_bytes())
    }

    fn open(&mut self) {
        let save = self.random.index(self.saves.len());
        let is_kept = self.ids == Ids::Kept && self.random.chance(500);
        let id = self.fresh();
        let save = &self.saves[save];
        let session = if is_kept {
            Set::load_as_saved(save)
        } else {
            Set::load(save, id)
        };
        self.sessions.push(session.unwrap());
    }

    fn step(&mut self) {
        self.now += 1;
        let now = Micros(self.now);
        let at = self.random.index(self.sessions.len());
        match self.random.below(10) {
            0 if self.sessions.len() < 6 => self.open(),
            1 => self.saves.push(self.sessions[at].encode()),
            2 => {
                let max_tombstones = self.random.index(3);
                let options = PruneOptions {
                    max_tombstones,
                    ..PruneOptions::default()
                };
                self.sessions[at].prune(now, &options);
            }
            3..=6 => {
                let element = u32::try_from(self.added.len()).unwrap();
                // Refused where others have events of this id that were not made here: to be reconciled.
                if self.sessions[at].add(now, &element).is_ok() {
                    self.added.insert(element);
                }
            }
            _ => {
                let other = self.random.index(self.sessions.len());
                self.exchange(at, other);
            }
        }
        self.check_equal_versions();
    }

    /// Two sessions exchange. The one that was opened later gives way.
    fn exchange(&mut self, a: usize, b: usize) {
        let (hub, edge) = (a.min(b), a.max(b));
        if hub == edge {
            return;
        }
        let spare = self.fresh();
        let (front, back) = self.sessions.split_at_mut(edge);
        let (hub, edge) = (&mut front[hub], &mut back[0]);
        let shown: BTreeSet<u32> = hub.iter().chain(edge.iter()).collect();
        let clashed = settle(edge, hub, Micros(self.now), spare);
        assert!(!clashed || self.ids == Ids::Kept, "a false alarm");
        self.clashes += usize::from(clashed);
        let after: BTreeSet<u32> = hub.iter().collect();
        assert!(
            after.is_superset(&shown),
            "lost {:?}",
            shown.difference(&after)
        );
        assert!(edge.iter().eq(hub.iter()));
    }

    /// Equal versions mean equal contents, or the next exchange says that they do not.
    fn check_equal_versions(&mut self) {
        for a in 0..self.sessions.len() {
            for b in 0..a {
                let [mut a, mut b] = [a, b].map(|at| self.sessions[at].clone());
                if a.context() == b.context()
                    && a.store().encode_state() != b.store().encode_state()
                {
                    assert!(self.ids == Ids::Kept);
                    assert!(sync(&mut a, &mut b).is_err_and(|error| is_reuse(&error)));
                }
            }
        }
    }

    /// Each meets each until nothing changes.
    fn heal(&mut self) {
        for _ in 0..4 {
            for a in 0..self.sessions.len() {
                for b in 0..a {
                    self.exchange(a, b);
                }
            }
        }
        let healed = self.sessions[0].store().encode_state();
        for session in &self.sessions {
            assert!(
                session.iter().eq(self.added.iter().copied()),
                "something was lost"
            );
            assert_eq!(session.store().encode_state(), healed);
        }
    }
}

fn run(seeds: std::ops::Range<u64>, ids: Ids) -> usize {
    let mut clashes = 0;
    for seed in seeds {
        let mut world = World::new(seed, ids);
        for _ in 0..60 {
            world.step();
        }
        world.heal();
        clashes += world.clashes;
    }
    clashes
}

#[test]
fn sessions_under_ids_of_their_own_lose_nothing_and_never_clash() {
    assert_eq!(run(0..scaled(100), Ids::Fresh), 0);
}

#[test]
fn sessions_under_one_id_are_noticed_and_lose_nothing() {
    assert!(run(0..scaled(100), Ids::Kept) > scaled(100));
}
