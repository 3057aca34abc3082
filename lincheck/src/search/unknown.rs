//! The part of the search that tries operations of unknown outcome.

use std::cmp::Reverse;
use std::rc::Rc;

use super::{Found, Point, Search};
use crate::explored::{self, Ordered, Used};
use crate::specification::Specification;

/// A configuration from which operations of unknown outcome have not been tried yet.
#[derive(Clone, Debug)]
pub(super) struct Open {
    ordered: Ordered,
    point: Point,
    used: Used,
    limit: u64,
}

/// What is tried first: few operations of unknown outcome beyond what was needed, then a late limit,
/// then what came first.
pub(super) type Urgency = (u32, Reverse<u64>, u64);

impl<S: Specification> Search<'_, S> {
    /// From a configuration, tries every operation of unknown outcome.
    pub(super) fn use_one_more(&mut self, open: &Open) -> Found {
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

    /// Remembers that operations of unknown outcome can be tried from here.
    pub(super) fn put_off(&mut self, ordered: Ordered, point: Point, limit: u64) {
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
}
