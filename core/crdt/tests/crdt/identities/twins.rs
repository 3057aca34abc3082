//! Every small case of two programs that count under one replica ID, and every way to change an ID.

use std::assert_matches;
use std::fmt::Debug;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{
    ApplyError, Delta, Dot, Entry, Epoch, GCounter, LwwRegister, OrMap, Path, PnCounter,
    PruneOptions, ReconcileError, ReplicaId, Replicated, Store, StoreError, Table, Write,
};

use super::exchange::{fresh, sync, tell};

/// A type that counts, under its own ID or that of a save.
trait Counter: Replicated + Clone + PartialEq + Debug {
    fn create(replica: ReplicaId) -> Self;
    fn reopen(&self) -> Self;
    /// Adds an amount to the total, and returns whether that made an event.
    fn count(&mut self, now: Micros, amount: u8) -> bool;
    fn total(&self) -> i128;
}

impl Counter for GCounter {
    fn create(replica: ReplicaId) -> Self {
        Self::new(replica)
    }
    fn reopen(&self) -> Self {
        Self::load_as_saved(&self.encode()).unwrap()
    }
    fn count(&mut self, now: Micros, amount: u8) -> bool {
        self.increment(now, amount.into()).unwrap().is_some()
    }
    fn total(&self) -> i128 {
        self.value().try_into().unwrap()
    }
}

impl Counter for PnCounter {
    fn create(replica: ReplicaId) -> Self {
        Self::new(replica)
    }
    fn reopen(&self) -> Self {
        Self::load_as_saved(&self.encode()).unwrap()
    }
    fn count(&mut self, now: Micros, amount: u8) -> bool {
        self.decrement(now, amount.into()).unwrap().is_some()
    }
    fn total(&self) -> i128 {
        -self.value()
    }
}

impl Counter for OrMap<String> {
    fn create(replica: ReplicaId) -> Self {
        Self::new(replica)
    }
    fn reopen(&self) -> Self {
        Self::load_as_saved(&self.encode()).unwrap()
    }
    fn count(&mut self, now: Micros, amount: u8) -> bool {
        let mut map = self.edit(now);
        // The overwrite leaves tombstones, whose dots mean other events to the other program.
        map.write("last", &now.0).unwrap();
        map.increment("total", amount.into()).unwrap().is_some()
    }
    fn total(&self) -> i128 {
        self.view().counter("total")
    }
}

/// Counts amounts that all differ, and remembers their sum.
#[derive(Default)]
struct Tally {
    edits: u8,
    sum: i128,
}

impl Tally {
    fn count(&mut self, counter: &mut impl Counter, times: u32) {
        for _ in 0..times {
            self.edits += 1;
            let amount = self.edits * self.edits;
            assert!(counter.count(Micros(self.edits.into()), amount));
            self.sum += i128::from(amount);
        }
    }
}

/// Each digit of `case` in base 3 is the number of edits at one point. Returns whether the two have reconciled.
fn check_case<T: Counter>(case: u32) -> bool {
    let times = |place| case / 3_u32.pow(place) % 3;
    let mut tally = Tally::default();
    let [mut theirs, mut third] = [1, 2].map(|node| T::create(ReplicaId::first(NodeId(node))));
    tally.count(&mut theirs, times(0));
    tally.count(&mut third, 1);
    sync(&mut theirs, &mut third).unwrap();
    let mut ours = theirs.reopen();
    for (side, place) in [(&mut ours, 1), (&mut theirs, 2)] {
        tally.count(side, times(place));
        tally.count(&mut third, times(place + 2));
        tell(&mut third, side).unwrap();
    }
    match times(5) {
        0 => _ = tell(&mut theirs.clone(), &mut ours),
        1 => _ = ours.prune(Micros::MAX, &PruneOptions::default()),
        _ => {}
    }

    let (before, state) = (ours.clone(), theirs.full_state());
    let now = Micros(100);
    let mut refused = ours.clone();
    let used_id = refused.reconcile(now, third.store().replica(), &state);
    assert_eq!(refused.store().replica(), before.store().replica());
    if let Err(error) = ours.reconcile(now, fresh(1), &state) {
        // The event that would show where the two have parted was pruned, or was the first and left no tombstone.
        let is_hidden = times(5) == 1 || [0, 1, 2].map(times) == [0, 2, 1];
        assert!(
            matches!(error, ReconcileError::Rows { .. }) && is_hidden,
            "case {case}: {error}"
        );
        assert_eq!(ours, before);
        return false;
    }
    assert_eq!(used_id.is_err(), ours.store().replica() == fresh(1));
    assert!(ours.context().covers(theirs.context()), "case {case}");
    // Without its tombstones, a map cannot pass on what the third replica has counted.
    assert!(times(5) == 1 || ours.total() == tally.sum, "case {case}");
    // If the other program has not counted, this one has kept the ID.
    theirs.store_mut().reincarnate(fresh(2)).unwrap();
    sync(&mut ours, &mut theirs).unwrap();
    sync(&mut ours, &mut third).unwrap();
    assert_eq!(ours.total(), tally.sum, "case {case}");
    true
}

fn check_all_cases<T: Counter>() {
    assert!(!T::create(fresh(1)).count(Micros(1), 0));
    let cases = 3_u32.pow(6);
    let reconciled = (0..cases).filter(|&case| check_case::<T>(case)).count();
    assert!(reconciled > cases as usize * 3 / 4, "{reconciled}");
}

#[test]
fn two_programs_under_one_id_count_every_amount_once() {
    check_all_cases::<GCounter>();
    check_all_cases::<PnCounter>();
    check_all_cases::<OrMap<String>>();
}

/// Checks that a clock follows a write from the future, in whichever way that arrives.
fn check_clock<T: Replicated + Clone>(
    create: fn(ReplicaId) -> T,
    write: fn(&mut T, Micros),
    time: fn(&T) -> Micros,
) {
    let mut theirs = create(fresh(1));
    write(&mut theirs, Micros(500));
    let ways: [fn(&mut T, &mut T); 4] = [
        |to, from| tell(from, to).unwrap(),
        |to, from| _ = to.merge(from).unwrap(),
        |to, from| _ = to.apply_full(&from.full_state()).unwrap(),
        |to, from| {
            to.reconcile(Micros(2), fresh(3), &from.full_state())
                .unwrap();
        },
    ];
    for way in ways {
        let mut ours = create(fresh(2));
        write(&mut ours, Micros(1));
        way(&mut ours, &mut theirs);
        assert_eq!(time(&ours), Micros(500));
    }
}

#[test]
fn every_way_to_receive_a_write_advances_the_clock() {
    check_clock(
        LwwRegister::<u64>::new,
        |it, now| _ = it.set(now, &now.0).unwrap(),
        |it| it.last_stamp().time,
    );
    check_clock(
        OrMap::<String>::new,
        |it, now| _ = it.count(now, 255),
        |it| it.last_stamp().time,
    );
}

/// Returns a store with one event under each of two IDs. Each bit of `case` adds one complication.
fn store_of(case: u8) -> Store {
    let [own, other] = [1, 2].map(|node| ReplicaId::first(NodeId(node)));
    let table = if case & 1 == 0 {
        Table::unmanaged()
    } else {
        Table::initial([own, other])
    };
    let [mut store, mut peer] = [own, other].map(|id| Store::member(id, table.clone().into()));
    for store in [&mut store, &mut peer] {
        write(store).unwrap();
    }
    store.merge(&peer).unwrap();
    if case & 2 > 0 {
        store.begin_session(7);
    }
    if case & 4 > 0 {
        store.mark_id_reused();
    }
    if case & 9 == 9 {
        for index in [3, 5] {
            let fence = Entry::Fence { replica: own };
            store.enter(Epoch(index), &fence).unwrap();
        }
    }
    store
}

fn write(store: &mut Store) -> Result<Dot, StoreError> {
    let event = store.record(Micros(1), &Path::root(), Write::Put([].into()))?;
    Ok(event.unwrap().dot)
}

#[test]
fn every_change_of_id_makes_a_store_writable_or_changes_nothing() {
    let other = ReplicaId::first(NodeId(2));
    for case in 0..16 {
        let before = store_of(case);
        let is_managed = before.table().is_managed();
        assert_eq!(write(&mut before.clone()).is_err(), case & 4 > 0);
        assert_eq!(before.clone().record_marker().is_err(), case & 4 > 0);

        for counter in 0..3 {
            let mut store = before.clone();
            let is_taken = store.take_over(Dot::new(other, counter));
            assert_eq!(is_taken, counter == 1 && !is_managed);
            if is_taken {
                assert_eq!(write(&mut store), Ok(Dot::new(other, 2)));
            } else {
                assert_eq!((&store, store.author()), (&before, before.author()));
            }
        }

        let mut store = before.clone();
        assert!(store.reincarnate(other).is_err() && store == before);
        store.reincarnate(fresh(1)).unwrap();
        assert_eq!(write(&mut store), Ok(Dot::new(fresh(1), 1)));
        let excluded_in = Epoch(if case & 8 > 0 { 5 } else { 0 });
        assert_eq!(store.retired(), is_managed.then_some(excluded_in));

        // The same random number gives another session once the first has written.
        let mut store = before.clone();
        for _ in 0..2 {
            store.begin_session(7);
            let dot = write(&mut store).unwrap();
            assert!(dot.replica.is_session() && dot.counter == 1);
            assert_eq!(store.replica(), before.replica());
        }
    }
}

#[test]
fn the_first_update_after_a_restart_shows_a_gap_to_a_peer_that_lacks_an_earlier_edit() {
    let update_since = |store: &Store, since: &_| {
        let (update, _) = store.sparse_update_since(since);
        Delta::decode(&update.bytes).unwrap()
    };
    let mut phone = Store::new(fresh(1));
    let mut laptop = Store::new(ReplicaId::first(NodeId(2)));
    for name in ["sent", "unsent"] {
        laptop.merge(&phone).unwrap();
        let write = Write::Put([].into());
        phone.record(Micros(1), &Path::of([name]), write).unwrap();
    }
    phone.reincarnate(fresh(2)).unwrap();
    for earlier_ids in [1, 0] {
        let since = phone.context().clone();
        let write = Write::Append([].into());
        phone.record(Micros(2), &Path::of(["new"]), write).unwrap();
        let delta = update_since(&phone, &since);
        assert_matches!(laptop.apply(&delta), Err(ApplyError::Gap { .. }));
        assert_eq!(delta.upto.len(), 1 + earlier_ids);
    }
}
