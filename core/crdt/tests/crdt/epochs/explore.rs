//! Every short history of three replicas.
//!
//! Random histories reach further and miss corners: the mistakes that matter here need four or five
//! steps in exactly one order. So a copy of the cluster does each step that can come next, and the
//! search goes on from every state in which it has not been. In the full tier it has no cap: where it ends
//! without a violation, there is none within the bounds.
//!
//! Replicas that nothing has happened to are alike, and so are elements: only the first of them may
//! be the next. That leaves out what is the same history under other names.
//!
//! `tests/search/` continues this with the public merges and the restarts of `OrSet`.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use quorate_crdt::Epoch;
use quorate_testing::{is_full, scaled};
use xxhash_rust::xxh3::xxh3_128;

use super::cluster::{Crashes, Machine, Message, id};
use super::heal::heal;
use super::world::{Step, World};

/// What a replica can write. The first of it makes the first event: all others remove, or are the same
/// under another name.
type Vocabulary = &'static [fn(usize) -> Step];

/// Two elements, and everything a set can do to them.
const SET: Vocabulary = &[
    |at| Step::Add(at, 0),
    |at| Step::Add(at, 1),
    |at| Step::Remove(at, 0),
    |at| Step::Remove(at, 1),
    |at| Step::Clear(at),
];

/// One element, for longer histories.
const ELEMENT: Vocabulary = &[|at| Step::Add(at, 0), |at| Step::Remove(at, 0)];

/// A counter in a map, which may be reset.
const COUNTER: Vocabulary = &[|at| Step::Append(at, 0), |at| Step::Remove(at, 0)];

/// How many replicas there are.
const REPLICAS: usize = 3;

/// One state of so many is healed: that takes as long as a hundred steps.
const HEALED_EACH: u128 = 256;

/// What may still happen, and how often. Replicas get what others have, read the log, report and
/// close as often as they like.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Left {
    writes: u8,
    prunes: u8,
    /// Messages that may arrive late, anywhere and again, or never.
    messages: u8,
    crashes: u8,
    fences: u8,
    /// Requests to be readmitted.
    returns: u8,
}

/// A history, and where it has led.
#[derive(Clone, Debug)]
struct Moment {
    history: Vec<Step>,
    world: World,
    left: Left,
    vocabulary: Vocabulary,
    /// The replica whose disk is not written any more before it crashes.
    volatile: Option<usize>,
    /// A hash of each machine.
    images: [u128; REPLICAS],
    /// A hash of everything but what is left.
    place: u128,
}

/// Where a search has been.
#[derive(Debug, Default)]
struct Search {
    visited: BTreeSet<(u128, Left)>,
    /// What becomes of a machine by what it gets, by the hashes of both. The same message reaches the
    /// same machine in thousands of histories.
    joined: BTreeMap<(u128, u128), (u128, Arc<Machine>)>,
}

impl Left {
    /// One less of something, if there is any.
    fn less(mut self, of: impl Fn(&mut Self) -> &mut u8) -> Option<Self> {
        let count = of(&mut self);
        *count = count.checked_sub(1)?;
        Some(self)
    }
}

impl Moment {
    fn start(crashes: Crashes, vocabulary: Vocabulary, left: Left) -> Self {
        let mut world = World::new(REPLICAS, 0, crashes);
        // Events that differ in nothing but their time are one.
        world.cluster.tick = 0;
        let mut start = Self {
            history: Vec::new(),
            world,
            left,
            vocabulary,
            volatile: None,
            images: [0; REPLICAS],
            place: 0,
        };
        (0..REPLICAS).for_each(|at| start.look_at(at));
        start.place = start.place();
        start
    }

    fn look_at(&mut self, at: usize) {
        let machine = &self.world.cluster.machines[at];
        self.images[at] = xxh3_128(&machine.image(self.volatile == Some(at)));
    }

    /// Whether anything has happened to a replica.
    fn has_a_part(&self, at: usize) -> bool {
        let store = self.world.cluster.store(at);
        !store.context().is_empty()
            || store.epoch() > Epoch(0)
            || store.retired().is_some()
            || self.volatile == Some(at)
            || !self.world.cluster.table().is_active(id(at))
    }

    /// Everything that can happen next, with what may happen afterwards.
    fn next(&self) -> Vec<(Step, Left)> {
        let left = self.left;
        let mut next = Vec::new();
        let mut may = |step, left: Option<Left>| next.extend(left.map(|left| (step, left)));
        let last = (0..REPLICAS).rev().find(|&at| self.has_a_part(at));
        let replicas = last.map_or(1, |last| REPLICAS.min(last + 2));
        let is_first = self.world.cluster.ledger.is_empty();
        let writes = &self.vocabulary[..if is_first { 1 } else { self.vocabulary.len() }];
        for at in 0..replicas {
            for write in writes {
                may(write(at), left.less(|left| &mut left.writes));
            }
            for kept in 0..2 {
                may(Step::Prune(at, kept), left.less(|left| &mut left.prunes));
            }
            let message = left.less(|left| &mut left.messages);
            may(Step::SendFull(at), message);
            for other in (0..replicas).filter(|&other| other != at) {
                // What others get at once is written first.
                let is_written = self.volatile != Some(at);
                may(Step::Sync(at, other), is_written.then_some(left));
                may(Step::SendDelta(at, other), message);
                may(Step::SendBatch(at, other, 1), message);
            }
            for nth in 0..self.world.messages.len() {
                may(Step::Deliver(nth, at), Some(left));
            }
            if self.volatile.is_none_or(|volatile| volatile == at) {
                let crash = left.less(|left| &mut left.crashes);
                let is_behind = self.volatile.is_some();
                may(Step::Crash(at), if is_behind { Some(left) } else { crash });
            }
            may(Step::Fence(at), left.less(|left| &mut left.fences));
            may(Step::Request(at), left.less(|left| &mut left.returns));
            if !self.world.cluster.log.is_empty() {
                // It reads the log and reports, by itself.
                may(Step::Round(1 << at), Some(left));
            }
        }
        may(Step::CloseAll(0), Some(left));
        next
    }

    /// What becomes of it by a step; `None` if nothing does, or if the search has been there.
    fn after(&self, step: Step, left: Left, search: &mut Search) -> Option<Self> {
        let gets = match step {
            Step::Sync(from, to) => Some((self.images[from], to)),
            Step::Deliver(nth, to) => Some((hash(&self.world.messages[nth]), to)),
            _ => None,
        };
        let joined = gets.map(|(what, to)| ((what, self.images[to]), to));
        let known = joined.and_then(|(key, to)| Some((search.joined.get(&key)?, to)));
        if known.is_some_and(|((image, _), to)| self.images[to] == *image) {
            return None;
        }
        let mut next = self.clone();
        next.history.push(step);
        next.left = left;
        if let Some(((image, machine), to)) = known {
            next.images[to] = *image;
            next.world.cluster.machines[to] = Arc::clone(machine);
        } else {
            next.act(step, self);
            if let Some((key, to)) = joined {
                let machine = Arc::clone(&next.world.cluster.machines[to]);
                search.joined.insert(key, (next.images[to], machine));
            }
        }
        next.place = next.place();
        if next.place == self.place || !search.visited.insert((next.place, left)) {
            return None;
        }
        if next.place.is_multiple_of(HEALED_EACH) {
            heal(&mut next.world.cluster.clone());
        }
        Some(next)
    }

    /// Does a step, writes the disks, and checks what has changed.
    fn act(&mut self, step: Step, before: &Self) {
        match step {
            // At first the disk only stops to be written.
            Step::Crash(at) if self.volatile.is_none() => {
                self.volatile = Some(at);
                self.look_at(at);
            }
            Step::Crash(at) => {
                self.volatile = None;
                self.world.act(step);
                self.look_at(at);
            }
            _ => self.world.act(step),
        }
        for at in 0..REPLICAS {
            let [was, is] = [before, self].map(|it| &it.world.cluster.machines[at]);
            if !Arc::ptr_eq(was, is) {
                self.world.cluster.ledger.check(&is.now);
                if self.volatile != Some(at) {
                    self.world.cluster.persist(at);
                }
                self.look_at(at);
            }
        }
    }

    /// All that decides what can become of it, but for what is left.
    fn place(&self) -> u128 {
        let World {
            cluster, messages, ..
        } = &self.world;
        let says_something = |message: &&Message| match message {
            Message::Delta(delta) => delta.since != delta.upto,
            Message::Full(_, full) => !full.context.is_empty(),
        };
        let sent: BTreeSet<u128> = messages.iter().filter(says_something).map(hash).collect();
        let log = (!cluster.log.is_empty()).then_some((&cluster.log, &cluster.acks));
        let place = format!("{:?} {:?} {sent:?} {log:?}", self.images, self.volatile);
        xxh3_128(place.as_bytes())
    }
}

fn hash(message: &Message) -> u128 {
    match message {
        Message::Delta(delta) => xxh3_128(&delta.encode()),
        Message::Full(table, full) => xxh3_128(&[full.encode(), table.encode()].concat()),
    }
}

/// Visits up to `cap` reachable states, and returns their number, or the history after which
/// something was wrong, and what.
fn explore(start: Moment, cap: usize) -> Result<usize, String> {
    explore_in_order(start, cap, VecDeque::pop_back)
}

/// Depth first reaches long histories before the cap. Breadth first finds a shortest one.
fn explore_in_order(
    start: Moment,
    cap: usize,
    take_next: fn(&mut VecDeque<Moment>) -> Option<Moment>,
) -> Result<usize, String> {
    let mut search = Search::default();
    let mut open = VecDeque::from([start]);
    while search.visited.len() < cap
        && let Some(moment) = take_next(&mut open)
    {
        for (step, left) in moment.next() {
            let after = || moment.after(step, left, &mut search);
            match catch_unwind(AssertUnwindSafe(after)) {
                Ok(reached) => open.extend(reached),
                Err(wrong) => {
                    let wrong = wrong.downcast::<String>().unwrap_or_default();
                    let history = &moment.history;
                    return Err(format!("{history:?}, then {step:?}: {wrong}"));
                }
            }
        }
    }
    Ok(search.visited.len())
}

/// There is no violation within the bounds, and there are no fewer states than there were once.
fn holds(crashes: Crashes, vocabulary: Vocabulary, left: Left, at_least: usize) {
    let cap = if is_full() {
        usize::MAX
    } else {
        scaled(at_least)
    };
    let start = Moment::start(crashes, vocabulary, left);
    match explore(start.clone(), cap) {
        Ok(states) => {
            println!("{states} states within {left:?}");
            assert!(
                states >= at_least.min(cap),
                "the space shrank: {states} states"
            );
        }
        Err(violation) => {
            let shortest = explore_in_order(start, usize::MAX, VecDeque::pop_front).err();
            panic!("within {left:?}: {}", shortest.unwrap_or(violation));
        }
    }
}

const NOTHING: Left = Left {
    writes: 0,
    prunes: 0,
    messages: 0,
    crashes: 0,
    fences: 0,
    returns: 0,
};

/// Members that stay, and forget.
const FORGETFUL: Left = Left {
    writes: 3,
    prunes: 1,
    ..NOTHING
};

/// Members that stay, and a message that comes late.
const LATE: Left = Left {
    writes: 2,
    prunes: 1,
    messages: 1,
    ..NOTHING
};

/// One is fenced and returns.
const ONE_RETURN: Left = Left {
    writes: 2,
    fences: 1,
    returns: 1,
    ..NOTHING
};

#[test]
fn a_set_is_what_its_events_mean_whatever_happens() {
    holds(Crashes::EndTheId, SET, FORGETFUL, 12_900);
    holds(Crashes::EndTheId, SET, LATE, 2_800);
}

/// An increment is an event of its own, so a reset takes away exactly what it saw.
#[test]
fn a_counter_in_a_map_is_what_no_reset_saw() {
    holds(Crashes::EndTheId, COUNTER, FORGETFUL, 2_100);
}

#[test]
fn a_crash_loses_nothing_that_was_shown() {
    let left = Left {
        prunes: 0,
        crashes: 1,
        ..LATE
    };
    holds(Crashes::KeepTheId, ELEMENT, left, 5_800);
}

#[test]
fn a_new_incarnation_may_have_shown_what_it_lost() {
    let left = Left {
        writes: 1,
        messages: 1,
        crashes: 1,
        returns: 1,
        ..NOTHING
    };
    holds(Crashes::EndTheId, ELEMENT, left, 3_100);
}

#[test]
fn a_replica_that_returns_brings_and_takes_exactly_what_it_should() {
    holds(Crashes::KeepTheId, ELEMENT, ONE_RETURN, 54_000);
}

#[test]
fn a_replica_that_returns_to_forgetful_members_does_too() {
    let left = Left {
        writes: 1,
        prunes: 1,
        ..ONE_RETURN
    };
    holds(Crashes::KeepTheId, ELEMENT, left, 2_000);
}

/// What was reported from within one table says nothing about the next.
#[test]
fn a_second_fence_voids_what_was_reported() {
    let left = Left {
        writes: 1,
        fences: 2,
        ..NOTHING
    };
    holds(Crashes::KeepTheId, ELEMENT, left, 7_200);
}

/// A search that finds nothing says little until it has found something.
#[cfg(feature = "mutants")]
#[test]
fn injected_bugs_are_found() {
    use quorate_crdt::Bug;

    for (bug, left) in [
        (Bug::SupersedesWithoutTombstone, FORGETFUL),
        (Bug::MergesDeltaAcrossGap, LATE),
        (Bug::SendsDeltaBelowHorizon, FORGETFUL),
        (Bug::IgnoresSenderHorizon, FORGETFUL),
        (Bug::FullStateOverwrites, LATE),
        (Bug::PrunesWithoutRaisingHorizon, FORGETFUL),
        (Bug::SplitsEventFromRemoval, LATE),
        (Bug::AcceptsFencedSender, ONE_RETURN),
    ] {
        let mut start = Moment::start(Crashes::EndTheId, ELEMENT, left);
        for at in 0..REPLICAS {
            let machine = start.world.cluster.machine(at);
            machine.now = machine.now.clone().with_bug(bug);
        }
        let found = explore(start, usize::MAX).expect_err(&format!("{bug:?}"));
        println!("{bug:?}: {found}");
    }
}
