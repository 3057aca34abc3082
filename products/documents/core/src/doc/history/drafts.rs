//! Puts the patches of a step in order, and works out their list indices.
//!
//! Invariant: a patch's indices are right for a copy to which exactly the earlier patches have been applied.

use alloc::vec::Vec;

use quorate_crdt::Path;
use quorate_crdt::internal::path::order_of;

use crate::doc::containers::list::sequence::Sequence;
use crate::doc::{Doc, DocBug, Json, Patch, Shape};

/// A patch before it is put in order.
pub(super) struct Draft {
    /// Its indices are still missing, and so is its path if there is a `spot`.
    pub(super) patch: Patch,
    /// What changed, and the suffix of its top-level name.
    pub(super) spot: Option<(Path, Option<Shape>)>,
    /// Patches are sorted by this. The insertions, moves and deletions of a list come before changes in its items.
    order: Path,
    pub(super) splice: Option<Splice>,
}

impl Draft {
    pub(super) fn new(old: Option<Json>, new: Option<Json>, order: Path) -> Self {
        let mut patch = Patch::EMPTY;
        patch.change.old = old;
        patch.change.new = new;
        Self {
            patch,
            spot: None,
            order,
            splice: None,
        }
    }
}

/// A list, and the positions that an item leaves and takes in it.
type Splice = (Path, Option<Vec<u8>>, Option<Vec<u8>>);

impl Doc {
    /// Returns the order of the drafts, and sets the indices that hold when they are applied one after the other.
    pub(super) fn sequence(&self, drafts: &mut [Draft]) -> Vec<usize> {
        if let [Draft { splice: None, .. }] = drafts {
            return Vec::from([0]);
        }
        let orders: Vec<&[u8]> = drafts.iter().map(|draft| draft.order.as_bytes()).collect();
        let order = order_of(&orders);
        if drafts.iter().all(|draft| draft.splice.is_none()) {
            return order;
        }
        let list = |index: &usize| drafts[*index].splice.as_ref().map(|splice| &splice.0);
        let mut indices = Vec::new();
        for run in order.chunk_by(|a, b| list(a) == list(b)) {
            let splices = run
                .iter()
                .filter_map(|&index| drafts[index].splice.as_ref());
            // The document has the list as it is after all patches. A copy that is part of the way there differs in two
            // ways: it lacks the positions that are still to be taken, and it has those that moved items still have to
            // leave. So an index there is the final rank, less the former and plus the latter below that position.
            //
            // Deleted items need no such correction. They go first, in ascending order, so none is left below.
            let mut entering = Vec::new();
            let mut leaving = Sequence::default();
            for (_, old, new) in splices.clone() {
                entering.extend(new.as_deref());
                if let (Some(old), Some(_)) = (old, new)
                    && !self.injects(DocBug::IndicesIgnorePendingMoves)
                {
                    leaving.place(old, Some(old));
                }
            }
            let mut entered = 0;
            for (list, old, new) in splices {
                let index = |position: &[u8], leaving: &Sequence| {
                    let rank = self.lists.get(list).map_or(0, |items| items.rank(position));
                    (rank + leaving.rank(position))
                        .saturating_sub(below(&entering[entered..], position))
                };
                let from = old.as_deref().map(|old| index(old, &leaving));
                if let Some(old) = old {
                    leaving.place(old, None);
                }
                indices.push((from, new.as_deref().map(|new| index(new, &leaving))));
                entered += usize::from(new.is_some());
            }
        }
        let mut indices = indices.into_iter();
        for &index in &order {
            let Draft { patch, splice, .. } = &mut drafts[index];
            if splice.is_some() {
                let (from, to) = indices.next().unwrap_or_default();
                patch.from = from;
                patch.to = to;
            }
        }
        order
    }
}

/// How many of the ascending positions lie below one.
fn below(positions: &[&[u8]], position: &[u8]) -> usize {
    positions.partition_point(|other| *other < position)
}
