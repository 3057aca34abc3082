//! The life of single tombstones, from the removal to the pruning.

use std::cell::LazyCell;

use quorate_base::Micros;
use quorate_crdt::PruneReport;
use quorate_sim::watch::{Change, Cluster};

use crate::protocol::tombstones::{Life, Pruned, Reason};

/// The most tombstones that are followed at once.
pub(super) const MOST: usize = 24;
/// The number of pruned tombstones that stay listed however many new ones there are.
const KEPT_PRUNED: usize = 6;
/// The number of newest tombstones that are always listed.
const KEPT_NEWEST: usize = 6;

/// A bounded selection of tombstones, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Lives {
    /// Each with its time on the clock of its author, from which the kernel computes its age.
    followed: Vec<(Life, Micros)>,
    removals: u64,
}

impl Lives {
    /// Notes the tombstones that a replica has created, received or pruned. Returns whether it pruned one.
    pub(super) fn follow(&mut self, change: &Change<'_>) -> bool {
        if let Some(event) = &change.effects.event {
            // A node reuses the dot of a removal that it lost in a crash.
            self.followed.retain(|(life, _)| life.dot != event.dot);
            if let (None, Some(element)) = (&event.payload, change.element()) {
                let life = Life {
                    element,
                    dot: event.dot,
                    created: change.now,
                    // The author may have pruned it in this very step.
                    holders: vec![change.node],
                    pruned_by: Vec::new(),
                    pruned: None,
                };
                self.make_room();
                self.followed.push((life, event.at));
                self.removals += 1;
            }
        }
        let replica = change.replica;
        let (store, age_limit) = (replica.store(), change.settings.stability_threshold);
        let frontier = LazyCell::new(|| replica.acks().frontier(replica.table()));
        let mut has_pruned = false;
        for (life, stamp) in &mut self.followed {
            let holds = store.context().contains(life.dot) && !store.horizon().contains(life.dot);
            let place = life.holders.iter().position(|node| *node == change.node);
            match (place, holds) {
                (None, true) => life.holders.push(change.node),
                (Some(place), false) => {
                    has_pruned |= store.horizon().contains(life.dot);
                    life.pruned_by.push(life.holders.swap_remove(place));
                    // Without a report, the replica has adopted the pruning horizon of a peer.
                    if let Some(report) = &change.effects.pruned {
                        let reason = if frontier.contains(life.dot) {
                            Reason::Stable
                        } else if change.is_forced {
                            Reason::Forced
                        } else if report.pruned_at.since(*stamp) >= age_limit {
                            Reason::Age
                        } else {
                            Reason::Count
                        };
                        credit(life, report, reason);
                    }
                }
                _ => {}
            }
        }
        has_pruned
    }

    /// How many removals there have been.
    pub(super) const fn removals(&self) -> u64 {
        self.removals
    }

    /// The tombstones, with only the running nodes among their holders.
    pub(super) fn newest_first(&self, cluster: Cluster<'_>) -> Vec<Life> {
        let describe = |(life, _): &(Life, Micros)| {
            let nodes = cluster.replicas().map(|(node, _)| node);
            Life {
                holders: nodes.filter(|node| life.holders.contains(node)).collect(),
                ..life.clone()
            }
        };
        self.followed.iter().rev().map(describe).collect()
    }

    /// Drops a pruned tombstone or a recent one, so that even in a churn the older ones are followed to their end.
    fn make_room(&mut self) {
        if self.followed.len() < MOST {
            return;
        }
        let is_pruned = |(life, _): &(Life, Micros)| life.pruned.is_some();
        let pruned = self.followed.iter().filter(|it| is_pruned(it)).count();
        let oldest_pruned = self.followed.iter().position(is_pruned);
        let spare = oldest_pruned.filter(|_| pruned > KEPT_PRUNED);
        self.followed.remove(spare.unwrap_or(MOST - KEPT_NEWEST));
    }
}

fn credit(life: &mut Life, report: &PruneReport, reason: Reason) {
    let pruned = life.pruned.get_or_insert(Pruned {
        reason,
        nodes: 0,
        tombstones: 0,
        bytes: 0,
    });
    pruned.nodes += 1;
    pruned.tombstones += report.tags_removed;
    pruned.bytes += report.bytes_before.saturating_sub(report.bytes_after);
}
