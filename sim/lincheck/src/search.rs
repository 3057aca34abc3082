//! The search for an order of the operations on one key.
//!
//! Depth first over the answered operations (Wing and Gong 1993), never twice from one configuration
//! (Lowe 2017), with an explicit stack: a history may be longer than a call stack is deep. What
//! keeps it small:
//!
//! - an answered operation that fits and only reads is taken at once and never taken back: whatever
//!   order there is, it may as well come here;
//! - operations of unknown outcome are used only where the answered ones alone lead nowhere, as few
//!   as possible beyond those that were needed to come so far, and where the search came
//!   furthest first. Depth first over them too would try all 2^n subsets of n of them;
//! - one of them that overwrites is used only if something that may come next needs what it writes.
//!   Otherwise the next write hides it, and it might as well not have happened;
//! - of answered operations that write the same, the one with the earliest answer comes first;
//! - with appends, the coming reads rule out most states: see [`Lookahead`].

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::rc::Rc;

use super::explored::{self, Explored, Ordered, Used};
use super::furthest::Furthest;
use super::lookahead::Lookahead;
use super::machine::Machine;
use super::partition::Partition;
use super::placed::{Mark, Placed};
use super::specification::Specification;
use super::trail::{Point, Trail};

/// What became of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    /// An order: its last step.
    Order { last: u32 },
    /// There is none.
    Nothing,
    /// The budget ran out.
    OutOfSteps,
}

/// A configuration from which operations of unknown outcome have not been tried yet.
#[derive(Clone, Debug)]
struct Open {
    ordered: Ordered,
    point: Point,
    used: Used,
    limit: u64,
}

/// What is tried first: few operations of unknown outcome beyond what was needed, then a late limit,
/// then what came first.
type Urgency = (u32, Reverse<u64>, u64);

/// A configuration on the stack, with what is still to be tried from it.
#[derive(Debug)]
struct Frame {
    point: Point,
    /// The position of the first answer that is missing.
    limit: u64,
    /// What was in order before this configuration was entered.
    before: Mark,
    /// Its candidates are from here to the end of the frame above, the next one last.
    candidates: usize,
}

/// The state of a configuration in which it does not matter.
const ANY_STATE: u32 = u32::MAX;

/// Marks a candidate that is to be skipped, not applied.
const SKIP: u32 = 1 << 31;

/// A running search.
pub(super) struct Search<'a, S: Specification> {
    partition: &'a Partition<'a, S::Call, S::Answer>,
    machine: Machine<'a, S>,
    lookahead: Lookahead<'a>,
    trail: Trail,
    /// The answered operations that are in order.
    placed: Placed,
    frames: Vec<Frame>,
    /// What is still to be tried of all frames.
    candidates: Vec<u32>,
    used: Used,
    explored: Explored,
    open: BTreeMap<Urgency, Open>,
    /// The state that each answered operation leaves, if it leaves the same whatever was there.
    written: Vec<Option<u32>>,
    /// The same for those of unknown outcome.
    written_unknown: Vec<Option<u32>>,
    /// How many operations of unknown outcome were used when each limit was first reached.
    needed: BTreeMap<u64, u32>,
    furthest: Furthest,
    spent: u64,
    budget: u64,
}

impl<'a, S: Specification> Search<'a, S> {
    pub(super) fn new(
        specification: &'a S,
        partition: &'a Partition<'a, S::Call, S::Answer>,
        budget: u64,
        impossible: Option<u64>,
    ) -> Self {
        let mut machine = Machine::new(specification, partition);
        let answered = partition.answered.iter();
        let written = answered.map(|answered| machine.written(answered.operation));
        let written = written.collect();
        let unknown = partition.unknown.iter();
        let written_unknown = unknown.map(|unknown| machine.written(unknown.operation));
        let written_unknown = written_unknown.collect();
        Self {
            partition,
            lookahead: Lookahead::new(&machine, partition, impossible),
            machine,
            trail: Trail::default(),
            placed: Placed::new(partition.answered.len()),
            frames: Vec::new(),
            candidates: Vec::new(),
            used: Rc::from([]),
            explored: Explored::default(),
            open: BTreeMap::new(),
            written,
            written_unknown,
            needed: BTreeMap::new(),
            furthest: Furthest::new(impossible),
            spent: 0,
            budget,
        }
    }

    /// Searches until there is an order, or none, or no budget.
    pub(super) fn run(&mut self) -> Found {
        let mut found = self.descend(Point::start(Machine::<S>::INITIAL), true);
        while found == Found::Nothing {
            let Some((_, open)) = self.open.pop_first() else {
                break;
            };
            found = self.use_one_more(&open);
        }
        found
    }

    /// How many configurations it took; long ones count for several.
    pub(super) fn spent(&self) -> u64 {
        self.spent
    }

    /// How far any order came.
    pub(super) fn furthest(&self) -> &Furthest {
        &self.furthest
    }

    /// A state in words.
    pub(super) fn describe(&self, state: u32) -> String {
        self.machine.describe(state)
    }

    /// The operations of the order that ends with a step.
    pub(super) fn order(&self, last: u32) -> Vec<u32> {
        self.trail
            .order(last, |operation| self.machine.overwrites(operation))
    }

    /// From a configuration, tries every operation of unknown outcome.
    fn use_one_more(&mut self, open: &Open) -> Found {
        self.placed.restore(&open.ordered);
        let pending = self.pending(open.limit);
        self.used = Rc::clone(&open.used);
        for place in 0..self.partition.unknown.len() {
            let unknown = self.partition.unknown[place];
            if unknown.called_at > open.limit {
                break;
            }
            let is_used = |place: usize| explored::contains(&open.used, place);
            if is_used(place) || unknown.twin.is_some_and(|twin| !is_used(twin)) {
                continue;
            }
            let written = self.written_unknown[place];
            if written.is_some_and(|written| !self.is_seen(written, open, &pending)) {
                continue;
            }
            let state = written.or_else(|| self.machine.apply(open.point.state, unknown.operation));
            let Some(state) = state else {
                continue;
            };
            // Using it up for nothing leaves fewer choices than not using it, unless it covers an update.
            if state == open.point.state && !(self.lookahead.hides && written.is_some()) {
                continue;
            }
            self.used = explored::with(&open.used, place);
            let point = self.advance(open.point, open.limit, unknown.operation, state);
            let found = self.descend(point, false);
            if found != Found::Nothing {
                return found;
            }
            self.used = Rc::clone(&open.used);
        }
        self.placed.forget(&open.ordered);
        Found::Nothing
    }

    /// The answered operations that may come next and depend on the state.
    fn pending(&self, limit: u64) -> Vec<u32> {
        let answered = &self.partition.answered;
        let missing = self.placed.missing().map_while(|place| answered.get(place));
        missing
            .take_while(|next| next.called_at < limit)
            .map(|next| next.operation)
            .filter(|&operation| !self.machine.overwrites(operation))
            .collect()
    }

    /// Whether anything that may come next needs what was written. What is overwritten next might as well
    /// not have happened.
    fn is_seen(&mut self, written: u32, open: &Open, pending: &[u32]) -> bool {
        open.limit == self.furthest.impossible()
            || pending.iter().any(|&next| self.machine.fits(written, next))
            || self.is_built_on(written, open.limit)
    }

    /// Depth first over the answered operations, from the configuration that is set up.
    fn descend(&mut self, point: Point, is_due: bool) -> Found {
        let mut entered = self.enter(point, self.placed.mark(), is_due);
        loop {
            match entered {
                Entered::Complete(last) => return Found::Order { last },
                Entered::OutOfSteps => return Found::OutOfSteps,
                Entered::Frame | Entered::Pointless => {}
            }
            let Some(frame) = self.frames.last() else {
                return Found::Nothing;
            };
            let (point, limit, start) = (frame.point, frame.limit, frame.candidates);
            if self.candidates.len() == start {
                let frame = self.frames.pop().expect("it was there a moment ago");
                self.placed.take_back(frame.before);
                entered = Entered::Pointless;
                continue;
            }
            let candidate = self
                .candidates
                .pop()
                .expect("there are more than at the start");
            entered = self.take(point, limit, candidate);
        }
    }

    /// Applies or skips a candidate, and enters the configuration that follows.
    fn take(&mut self, from: Point, limit: u64, candidate: u32) -> Entered {
        let place = candidate & !SKIP;
        let next = self.partition.answered[place as usize];
        let (point, is_due) = if candidate == place {
            let Some(state) = self.machine.apply(from.state, next.operation) else {
                return Entered::Pointless;
            };
            let is_due = next.answered_at == limit && place >= from.covered;
            (self.advance(from, limit, next.operation, state), is_due)
        } else {
            let step = self.trail.push(from.step, next.operation, true);
            (Point { step, ..from }, true)
        };
        let before = self.placed.mark();
        self.placed.insert(place);
        self.enter(point, before, is_due)
    }

    /// Extends an order by an operation that leads to `state`.
    fn advance(&mut self, from: Point, limit: u64, operation: u32, state: u32) -> Point {
        let covered = if self.lookahead.hides && self.machine.overwrites(operation) {
            small(
                self.partition
                    .answered
                    .partition_point(|next| next.called_at < limit),
            )
        } else {
            from.covered
        };
        let step = self.trail.push(from.step, operation, false);
        Point {
            state,
            step,
            covered,
        }
    }

    /// Enters a configuration: takes what fits and only reads, and if it is a new configuration,
    /// puts it on the stack with its candidates. Otherwise everything is as before. `is_due` says that the last
    /// operation could not wait.
    fn enter(&mut self, from: Point, before: Mark, is_due: bool) -> Entered {
        let (start, steps, state) = (self.candidates.len(), self.trail.len(), from.state);
        let (step, limit) = self.take_what_only_reads(state, from.step);
        if limit == u64::MAX {
            return Entered::Complete(step);
        }
        let (machine, used) = (&self.machine, &self.used);
        let room = || machine.room(|place| !explored::contains(used, place));
        self.furthest.note(limit, state, step, room);
        let covered = self.still_covered(from.covered, start);
        let is_hidden = self
            .lookahead
            .is_hidden(&self.machine, &self.placed, state, covered);
        let matters = if self.lookahead.hides {
            !is_hidden
        } else {
            self.matters(state, limit, start)
        };
        let ordered = self
            .placed
            .configuration(if matters { state } else { ANY_STATE }, covered);
        self.spent += 1 + ordered.len() as u64 / 8;
        if self.spent > self.budget || self.furthest.is_full() {
            return Entered::OutOfSteps;
        }
        let is_needless = is_hidden && !is_due && step == from.step;
        let new = if is_needless
            || self
                .lookahead
                .is_dead_end(&self.machine, &self.placed, state)
        {
            None
        } else {
            self.explored.insert(&ordered, &self.used)
        };
        let Some(ordered) = new else {
            self.candidates.truncate(start);
            if self.furthest.last != step {
                self.trail.truncate(steps);
            }
            self.placed.take_back(before);
            return Entered::Pointless;
        };
        let point = Point {
            state,
            step,
            covered,
        };
        if !self.partition.unknown.is_empty() {
            self.put_off(ordered, point, limit);
        }
        self.arrange(start, covered);
        self.frames.push(Frame {
            point,
            limit,
            before,
            candidates: start,
        });
        Entered::Frame
    }

    /// The smallest place that covers the same candidates as `covered`, so that equal configurations have equal keys.
    fn still_covered(&self, covered: u32, start: usize) -> u32 {
        let is_update = |place: u32| {
            !self
                .machine
                .only_reads(self.partition.answered[place as usize].operation)
        };
        let mut candidates = self.candidates[start..].iter().rev();
        candidates
            .find(|&&place| place < covered && is_update(place))
            .map_or(0, |place| place + 1)
    }

    /// Sorts the candidates so that the one with the earliest answer is tried first. If that one is covered,
    /// skipping it is tried next.
    fn arrange(&mut self, start: usize, covered: u32) {
        let answered = &self.partition.answered;
        self.candidates[start..]
            .sort_unstable_by_key(|&at| Reverse(answered[at as usize].answered_at));
        self.drop_twins(start);
        let last = self.candidates.len() - 1;
        let due = self.candidates[last];
        if due < covered && !self.machine.only_reads(answered[due as usize].operation) {
            self.candidates.insert(last, due | SKIP);
        }
    }

    /// Whether anything that may come next fits the state and does not overwrite it. Otherwise
    /// configurations with other states lead to the same.
    fn matters(&mut self, state: u32, limit: u64, start: usize) -> bool {
        let answered = |place: u32| self.partition.answered[place as usize].operation;
        let mut pending = self.candidates[start..].iter();
        pending.any(|&place| {
            let overwrites = self.written[place as usize].is_some();
            !overwrites && self.machine.fits(state, answered(place))
        }) || self.is_built_on(state, limit)
    }

    /// Whether an operation of unknown outcome that is not used builds on a state.
    fn is_built_on(&mut self, state: u32, limit: u64) -> bool {
        let (unknown, used) = (&self.partition.unknown, &self.used);
        let is_free =
            |place: usize| unknown[place].called_at < limit && !explored::contains(used, place);
        self.machine.is_built_on(state, is_free)
    }

    /// Of candidates that write the same, leaves the one with the earliest answer: the others can do all
    /// that it could do later.
    fn drop_twins(&mut self, start: usize) {
        let mut kept = start;
        for at in start..self.candidates.len() {
            let place = self.candidates[at];
            let written = self.written[place as usize];
            let mut earlier = self.candidates[at + 1..].iter();
            let has_twin =
                written.is_some() && earlier.any(|&other| self.written[other as usize] == written);
            if !has_twin {
                self.candidates[kept] = place;
                kept += 1;
            }
        }
        self.candidates.truncate(kept);
    }

    /// Remembers that operations of unknown outcome can be tried from here.
    fn put_off(&mut self, ordered: Ordered, point: Point, limit: u64) {
        let used: u32 = self.used.iter().map(|word| word.count_ones()).sum();
        let needed = *self.needed.entry(limit).or_insert(used);
        let urgency = (used.saturating_sub(needed), Reverse(limit), self.spent);
        let open = Open {
            ordered,
            point,
            used: Rc::clone(&self.used),
            limit,
        };
        self.open.insert(urgency, open);
    }

    /// Puts in order what can come next and only reads, until nothing does. Leaves the candidates of
    /// the end on their stack; returns the last step, and the position of the first answer that is
    /// missing, `u64::MAX` if none is.
    fn take_what_only_reads(&mut self, state: u32, mut step: u32) -> (u32, u64) {
        let start = self.candidates.len();
        loop {
            let limit = self.push_candidates();
            let mut took = false;
            for at in start..self.candidates.len() {
                let place = self.candidates[at];
                let operation = self.partition.answered[place as usize].operation;
                if self.machine.only_reads(operation)
                    && self.machine.apply(state, operation) == Some(state)
                {
                    self.placed.insert(place);
                    step = self.trail.push(step, operation, false);
                    took = true;
                }
            }
            if !took {
                return (step, limit);
            }
            self.candidates.truncate(start);
        }
    }

    /// Pushes the missing operations that were called before the first missing answer; returns the
    /// position of that answer.
    fn push_candidates(&mut self) -> u64 {
        let mut limit = u64::MAX;
        for place in self.placed.missing() {
            let Some(next) = self.partition.answered.get(place) else {
                break;
            };
            if next.called_at > limit {
                break;
            }
            limit = limit.min(next.answered_at);
            self.candidates.push(small(place));
        }
        limit
    }
}

/// What came of entering a configuration.
#[derive(Clone, Copy, Debug)]
enum Entered {
    /// Everything is in order: the last step.
    Complete(u32),
    /// It is on the stack.
    Frame,
    /// It leads nowhere that was not seen.
    Pointless,
    /// The budget ran out.
    OutOfSteps,
}

fn small(number: usize) -> u32 {
    u32::try_from(number).expect("a history of less than 2^31 events, searched with a budget")
}
