//! The latest edits, merges and prunes of the replicated set, for display.
//!
//! [`SetActivity`] is part of a recorded [`World`](crate::World), so every checkpoint has its own copy and a rewind
//! restores it. Its size is bounded, and it never influences the run.

pub(crate) mod label;
mod merge;
mod observe;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Store, Tombstone};
use quorate_replica::Effects;

pub use merge::{Item, Merge, Operand, Outcome, Rule};
pub(crate) use observe::Before;

use crate::values::{element_of, set_path};

/// Merges within this time of each other form a burst, of which the display features the most informative one.
const BURST: Micros = Micros::from_secs(1);

/// Describing a merge takes time linear in the set. Above this many adds and tombstones, merges are sampled.
const LARGE_SET: usize = 200;
/// The least time between two described merges of a large set.
const SAMPLE_INTERVAL: Micros = Micros::from_millis(200);

/// The latest edits, merges and prunes of the replicated set.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct SetActivity {
    /// The latest add or removal by a user.
    pub edit: Option<Edit>,
    /// The latest removal by a user.
    pub removal: Option<Edit>,
    /// The latest merge that brought an add or a removal. In a large set, up to 200 ms of later ones are skipped.
    pub merge: Option<Arc<Merge>>,
    /// The most informative merge of the latest burst. A conflict ranks above a removal, and a removal above an add.
    pub featured_merge: Option<Arc<Merge>>,
    /// For each node, its latest edit or the most informative merge of its latest burst, whichever came later.
    pub by_node: BTreeMap<NodeId, Latest>,
    /// The latest prune that dropped a tombstone.
    pub prune: Option<Prune>,
    /// When an edit or a merge last changed the live elements of a replica.
    pub changed_at: Option<Micros>,
}

/// What last happened to one replica of the replicated set.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Latest {
    /// A user edited it.
    Edit(Edit),
    /// It merged an update.
    Merge(Arc<Merge>),
}

/// A record of a user adding an element to the simulation's replicated set, or removing one from it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Edit {
    /// The simulated time of the edit.
    pub at: Micros,
    /// The node at which the edit was made.
    pub node: NodeId,
    /// The element.
    pub element: String,
    /// Whether the element was removed.
    pub is_removal: bool,
}

/// The number of tombstones and bytes that all replicas of the simulated set pruned at one instant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Prune {
    /// The simulated time of the prunes.
    pub at: Micros,
    /// How many replicas pruned.
    pub replicas: usize,
    /// The number of tombstones pruned.
    pub tombstones: usize,
    /// The number of bytes freed.
    pub bytes: usize,
}

/// Returns the tombstones in `store` for removals from the replicated set, even if another add keeps the element in the
/// set.
pub fn removals(store: &Store) -> Vec<&Tombstone> {
    let set = set_path();
    let mut tombstones: Vec<_> = store
        .tombstones()
        .filter(|tombstone| tombstone.path.is_under(&set))
        .collect();
    // An add that supersedes another has a tombstone too. Such an add is still live, or was superseded in turn.
    // Neither is true of a removal.
    let superseded: BTreeSet<_> = tombstones
        .iter()
        .flat_map(|tombstone| tombstone.removes.iter().copied())
        .collect();
    tombstones.retain(|tombstone| {
        store.get(tombstone.dot).is_none() && !superseded.contains(&tombstone.dot)
    });
    tombstones
}

/// Where and when a replica took a step.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub(crate) at: Micros,
    pub(crate) event: u64,
    pub(crate) node: NodeId,
}

impl SetActivity {
    /// Returns whether a merge into `store` should be described now. Merges of a large set are sampled.
    pub(crate) fn wants_merge(&self, now: Micros, store: &Store) -> bool {
        let is_due = |last: &Arc<Merge>| now.since(last.at) >= SAMPLE_INTERVAL;
        store.live_len() + store.journal_len() <= LARGE_SET
            || self.merge.as_ref().is_none_or(is_due)
    }

    /// Records a replica's step. `store` is the state after the step, and `before` is present if it received updates.
    pub(crate) fn note(
        &mut self,
        step: Step,
        before: Option<Before>,
        store: &Store,
        effects: &Effects,
    ) {
        let event = effects.event.as_ref();
        if let Some(event) = event.filter(|event| event.path.is_under(&set_path())) {
            self.note_edit(Edit {
                at: step.at,
                node: step.node,
                element: element_of(event.path.as_ref()),
                is_removal: event.payload.is_none(),
            });
        }
        if let Some(merge) = before.and_then(|before| before.compare(step, store, effects)) {
            self.note_merge(Arc::new(merge));
        }
        let pruned = effects.pruned.as_ref();
        if let Some(report) = pruned.filter(|report| report.tags_removed > 0) {
            let same_instant = self.prune.filter(|prune| prune.at == step.at);
            let total = same_instant.unwrap_or_default();
            self.prune = Some(Prune {
                at: step.at,
                replicas: total.replicas + 1,
                tombstones: total.tombstones + report.tags_removed,
                bytes: total.bytes + report.bytes_before - report.bytes_after,
            });
        }
    }

    fn note_edit(&mut self, edit: Edit) {
        self.changed_at = Some(edit.at);
        if edit.is_removal {
            self.removal = Some(edit.clone());
        }
        self.by_node.insert(edit.node, Latest::Edit(edit.clone()));
        self.edit = Some(edit);
    }

    fn note_merge(&mut self, merge: Arc<Merge>) {
        if merge.changes_elements {
            self.changed_at = Some(merge.at);
        }
        let outranks_new = |featured: &Arc<Merge>| {
            merge.at.since(featured.at) < BURST && featured.weight() > merge.weight()
        };
        if !self.featured_merge.as_ref().is_some_and(outranks_new) {
            self.featured_merge = Some(Arc::clone(&merge));
        }
        let keeps_own_merge = match self.by_node.get(&merge.node) {
            Some(Latest::Merge(own)) => outranks_new(own),
            _ => false,
        };
        if !keeps_own_merge {
            self.by_node
                .insert(merge.node, Latest::Merge(Arc::clone(&merge)));
        }
        self.merge = Some(merge);
    }
}
