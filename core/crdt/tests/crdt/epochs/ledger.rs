//! The declarative oracle: every event ever made, and what a store must be because of those it has
//! seen.
//!
//! What a store has seen is read here by its table alone, written out once more: closed replicas by
//! their number, open ones by the vector. Nothing is asked of the code under test but its table, its
//! vectors and what it shows.

use std::collections::{BTreeMap, BTreeSet};

use quorate_crdt::{Delta, Dot, Event, Member, MergeReport, Path, ReplicaId, Store, Write};

/// All events, by name.
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    events: BTreeMap<Dot, Event>,
}

impl Ledger {
    /// Whether nothing was ever made.
    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// Enters an event. Two events of one name are the end.
    pub fn enter(&mut self, event: Event) {
        let dot = event.dot;
        let twice = self.events.insert(dot, event);
        assert!(twice.is_none(), "{dot} was spent twice");
    }

    /// Strikes out an event that a crash undid before another replica could have seen it.
    pub fn undo(&mut self, dot: Dot) {
        self.events.remove(&dot);
    }

    /// Strikes out all events of a replica above a number: they exist nowhere any more.
    pub fn undo_above(&mut self, replica: ReplicaId, counter: u64) {
        self.events
            .retain(|dot, _| dot.replica != replica || dot.counter <= counter);
    }

    /// The last event made under this name.
    pub fn last(&self, replica: ReplicaId) -> u64 {
        let of_replica = self.events.keys().filter(|dot| dot.replica == replica);
        of_replica.map(|dot| dot.counter).max().unwrap_or(0)
    }

    /// The events that a store has seen.
    pub fn seen(&self, store: &Store) -> BTreeSet<Dot> {
        let dots = self.events.keys().copied();
        dots.filter(|&dot| has_seen(store, dot)).collect()
    }

    /// How many of the events that a store has seen killed something.
    pub fn removers(&self, store: &Store) -> usize {
        let removed = |dot: &&Dot| !self.events[dot].removes.is_empty();
        self.seen(store).iter().filter(removed).count()
    }

    /// What must be live if exactly these events were seen.
    pub fn live(&self, seen: &BTreeSet<Dot>) -> BTreeSet<Dot> {
        let events = || seen.iter().map(|dot| &self.events[dot]);
        let dead: BTreeSet<Dot> = events().flat_map(|event| event.removes.to_vec()).collect();
        let payload = events().filter(|event| event.payload.is_some());
        let dots = payload.map(|event| event.dot);
        dots.filter(|dot| !dead.contains(dot)).collect()
    }

    /// What dies by a write at a path whose maker has seen as much as the store.
    pub fn removed_by(&self, store: &Store, path: &Path, write: &Write) -> Vec<Dot> {
        let mut live = self.live(&self.seen(store));
        let takes_all_under_it = !matches!(write, Write::Append(_));
        live.retain(|dot| takes_all_under_it && self.events[dot].path.is_under(path));
        live.into_iter().collect()
    }

    /// A delta, cut or not, lists what is live and what was killed between its bounds, no more and no less.
    pub fn check_delta(&self, store: &Store, delta: &Delta) {
        let table = store.table();
        let is_agreed = |dot: Dot| table.member(dot.replica).is_some_and(|it| !it.is_open());
        let mut within = self.seen(store);
        within.retain(|&dot| is_agreed(dot) || delta.upto.contains(dot));
        let is_new = |dot: &Dot| !is_agreed(*dot) && !delta.since.contains(*dot);
        let live: Vec<Dot> = self.live(&within).into_iter().filter(is_new).collect();
        let listed: Vec<Dot> = delta.live.iter().map(|event| event.dot).collect();
        assert_eq!(listed, live, "what is live in {delta:?}");
        let update = within.into_iter().filter(is_new);
        let removers: Vec<Dot> = update
            .filter(|dot| !self.events[dot].removes.is_empty())
            .collect();
        let recorded: Vec<Dot> = delta
            .tombstones
            .iter()
            .map(|tombstone| tombstone.dot)
            .collect();
        assert_eq!(recorded, removers, "what killed in {delta:?}");
    }

    /// F, K, J and P, and that the vectors name only what the table has open.
    pub fn check(&self, store: &Store) {
        let seen = self.seen(store);
        self.check_vectors(store);
        self.check_live(store, &seen);
        self.check_tombstones(store, &seen);
        for dot in &seen {
            for removed in self.events[dot].removes.iter() {
                assert!(seen.contains(removed), "K: {dot} killed {removed} unseen");
            }
        }
    }

    fn check_vectors(&self, store: &Store) {
        let (table, context) = (store.table(), store.context());
        assert!(
            context.covers(store.horizon()),
            "P: the floor {} leaves the context {context}",
            store.horizon()
        );
        for (replica, counter) in context.iter() {
            // One who waits to be admitted may hold events of lives that no table knows.
            let unlisted = store.retired().is_some() && table.member(replica).is_none();
            assert!(
                table.is_open(replica) || unlisted,
                "{context} names {replica}, which is not open in {table:?}"
            );
            let last = self.last(replica);
            assert!(
                counter <= last,
                "G: {counter} events of {replica}, {last} made"
            );
        }
    }

    fn check_live(&self, store: &Store, seen: &BTreeSet<Dot>) {
        let live: BTreeSet<Dot> = store.iter().map(|live| live.dot).collect();
        assert_eq!(
            live,
            self.live(seen),
            "F: live is a function of what was seen"
        );
        assert_eq!(live.len(), store.live_len(), "a dot is there twice");
        for shown in store.iter() {
            let event = &self.events[&shown.dot];
            assert_eq!(shown.path, event.path.as_ref());
            assert_eq!(Some(shown.payload), event.payload.as_deref());
        }
    }

    fn check_tombstones(&self, store: &Store, seen: &BTreeSet<Dot>) {
        let tombstones: BTreeMap<Dot, _> =
            store.tombstones().map(|kept| (kept.dot, kept)).collect();
        assert_eq!(
            tombstones.len(),
            store.journal_len(),
            "a record is there twice"
        );
        for (dot, kept) in &tombstones {
            let mut made = self.events[dot].tombstone();
            // Once its own event is gone, a tombstone may have only the key of its object.
            if let Some(made) = made.as_mut().filter(|_| store.get(*dot).is_none())
                && kept.path.segments().eq(made.path.segments().take(1))
            {
                made.path = kept.path.clone();
            }
            assert_eq!(Some(*kept), made.as_ref(), "a record is not what was made");
            assert!(
                store.context().contains(*dot),
                "{dot} is journalled, though not in {}",
                store.context()
            );
            assert!(
                !store.horizon().contains(*dot),
                "{dot} was forgotten on purpose and is back"
            );
        }
        for dot in seen {
            let owed = !self.events[dot].removes.is_empty()
                && store.context().contains(*dot)
                && !store.horizon().contains(*dot);
            assert!(
                !owed || tombstones.contains_key(dot),
                "J: {dot} lies above the floor {} and is missing",
                store.horizon()
            );
        }
    }
}

/// Whether a store has seen an event: by the agreement where there is one, else by its vector.
pub fn has_seen(store: &Store, dot: Dot) -> bool {
    match store.table().member(dot.replica) {
        Some(Member::Closed { at }) => dot.counter <= at,
        Some(Member::Expired { .. }) => true,
        Some(Member::Active | Member::Fenced { .. }) | None => store.context().contains(dot),
    }
}

/// What a join reports is the difference of the two states.
pub fn check_report(before: &Store, after: &Store, report: &MergeReport) {
    let live = |store: &Store| -> BTreeSet<(Path, Dot)> {
        let live = store.iter();
        live.map(|live| (live.path.to_path(), live.dot)).collect()
    };
    let (old, new) = (live(before), live(after));
    let paths = |live: &BTreeSet<(Path, Dot)>| -> BTreeSet<Path> {
        live.iter().map(|(path, _)| path.clone()).collect()
    };
    let (old_paths, new_paths) = (paths(&old), paths(&new));
    let held = |store: &Store| store.table().expand(store.context());
    let kept: BTreeSet<Dot> = after.tombstones().map(|tombstone| tombstone.dot).collect();
    let meant = MergeReport {
        added: new_paths.difference(&old_paths).cloned().collect(),
        removed: old_paths.difference(&new_paths).cloned().collect(),
        inserted: sorted(new.difference(&old).map(|live| live.1).collect()),
        removed_dots: sorted(old.difference(&new).map(|live| live.1).collect()),
        new_events: held(after).excess_over(&held(before)),
        tombstones_pruned: before
            .tombstones()
            .filter(|tombstone| !kept.contains(&tombstone.dot))
            .count(),
    };
    let told = MergeReport {
        added: sorted(report.added.clone()),
        removed: sorted(report.removed.clone()),
        removed_dots: sorted(report.removed_dots.clone()),
        ..report.clone()
    };
    assert_eq!(told, meant, "reported at {}", after.replica());
}

fn sorted<T: Ord>(mut list: Vec<T>) -> Vec<T> {
    list.sort();
    list
}
