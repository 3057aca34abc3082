//! Pruning rules for histories with appends, based on the reads that come next.
//!
//! No two orders of appends lead to the same state, so remembering configurations does not help. Two rules do:
//!
//! - A state is a *dead end* if it can only grow until the next read, and cannot grow into what that read returned.
//! - A state is *hidden* if no read can return it, or anything it grows into, before it is overwritten. All hidden
//!   states are equivalent, and the search enters one only when an operation can wait no longer.
//!
//! The second rule needs a way to hide an append that could wait. So an overwrite *covers* the updates that are open
//! when it takes effect: each may have come just before it, unseen. The search may apply a covered update later, or
//! skip it when its answer is due. It never has to choose a subset, or an order, of the unread updates.

use super::machine::Machine;
use super::partition::{Ended, Partition};
use super::placed::Placed;
use super::specification::Specification;

/// The rules that apply to the operations on one key.
#[derive(Debug)]
pub(super) struct Lookahead<'a> {
    answered: &'a [Ended],
    /// Whether any state can grow.
    grows: bool,
    /// Whether states can be hidden: every update overwrites or grows, and fits every state.
    pub(super) hides: bool,
    /// The first call of unknown outcome that may do more than grow.
    first_unbounded: u64,
    /// The answer at which a witness lists every state, if this search is for a witness.
    impossible: Option<u64>,
}

impl<'a> Lookahead<'a> {
    pub(super) fn new<S: Specification>(
        machine: &Machine<'a, S>,
        partition: &'a Partition<'a, S::Call, S::Answer>,
        impossible: Option<u64>,
    ) -> Self {
        let mut unknown = partition.unknown.iter();
        let unbounded = unknown.find(|unknown| !machine.only_grows(unknown.operation));
        let operations = || (0..).take(partition.operations.len());
        let updates = || operations().filter(|&operation| !machine.only_reads(operation));
        let initial = Machine::<S>::INITIAL;
        let grows =
            updates().any(|update| machine.only_grows(update) && machine.changes(initial, update));
        Self {
            answered: &partition.answered,
            grows,
            hides: grows && updates().all(|update| machine.is_blind(update)),
            first_unbounded: unbounded.map_or(u64::MAX, |unknown| unknown.called_at),
            impossible,
        }
    }

    /// Whether the state cannot become what is read next, because until then it can only grow.
    pub(super) fn is_dead_end<S: Specification>(
        &self,
        machine: &Machine<'_, S>,
        placed: &Placed,
        state: u32,
    ) -> bool {
        if !self.grows {
            return false;
        }
        let mut read = None;
        for (_, next) in self.missing(placed) {
            if read.is_some_and(|read: &Ended| next.called_at > read.answered_at) {
                break;
            }
            if machine.only_reads(next.operation) {
                read.get_or_insert(next);
            } else if !machine.only_grows(next.operation) {
                return false;
            }
        }
        let read = read.filter(|read| read.answered_at < self.first_unbounded);
        read.is_some_and(|read| !machine.leads_to(state, read.operation))
    }

    /// Whether no read can observe the state. The updates before the place `covered` may be skipped.
    pub(super) fn is_hidden<S: Specification>(
        &self,
        machine: &Machine<'_, S>,
        placed: &Placed,
        state: u32,
        covered: u32,
    ) -> bool {
        if !self.hides {
            return false;
        }
        // The state is overwritten before this position, unless an earlier read observes it.
        let mut deadline = u64::MAX;
        for (place, next) in self.missing(placed) {
            if next.called_at > deadline {
                break;
            }
            let reads = machine.only_reads(next.operation);
            if reads && machine.leads_to(state, next.operation) {
                return false;
            }
            if reads || place >= covered as usize && machine.overwrites(next.operation) {
                deadline = deadline.min(next.answered_at);
            }
        }
        self.impossible
            .is_none_or(|impossible| deadline < impossible)
    }

    /// The answered operations that are not in order yet, without the impossible one.
    fn missing(&self, placed: &Placed) -> impl Iterator<Item = (usize, &'a Ended)> {
        let missing = placed
            .missing()
            .map_while(|place| Some((place, self.answered.get(place)?)));
        missing.filter(|(_, next)| Some(next.answered_at) != self.impossible)
    }
}
