//! Tracks individual tombstones from their creation until they are pruned.

use std::cell::LazyCell;

use quorate_base::Micros;
use quorate_crdt::{Dot, PruneReport, Store};
use quorate_sim::watch::{Change, Cluster};

use crate::lab::protocol::tombstones::{Life, Pruned, Reason};

/// The maximum number of tombstones that are tracked at once.
pub(super) const MOST_TRACKED: usize = 24;
/// The number of pruned tombstones that stay listed however many new ones there are.
const KEPT_PRUNED: usize = 6;
/// The number of newest tombstones that are always listed.
const KEPT_NEWEST: usize = 6;

/// A bounded selection of tombstones, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Lifecycles {
    tracked: Vec<Tracked>,
    removals: u64,
}

#[derive(Clone, Debug)]
struct Tracked {
    life: Life,
    /// The time of the removal on its author's clock, from which the kernel computes the tombstone's age.
    timestamp: Micros,
}

impl Lifecycles {
    /// Notes the tombstones that a replica has created, received or pruned. Returns whether it pruned one.
    pub(super) fn follow(&mut self, change: &Change<'_>) -> bool {
        self.track_removal(change);
        self.update_holders(change)
    }

    /// Starts to track the tombstone of a local removal, if the change is one.
    fn track_removal(&mut self, change: &Change<'_>) {
        let Some(event) = &change.effects.event else {
            return;
        };
        // A node reuses the dot of a removal that it lost in a crash.
        self.tracked.retain(|entry| entry.life.dot != event.dot);
        let is_removal = event.payload.is_none();
        if is_removal && let Some(element) = change.element() {
            let life = Life {
                element,
                dot: event.dot,
                created: change.now,
                // The author starts as a holder, so that a pruning in this very step is noticed.
                holders: vec![change.node],
                pruned_by: Vec::new(),
                pruned: None,
            };
            self.make_room();
            self.tracked.push(Tracked {
                life,
                timestamp: event.at,
            });
            self.removals += 1;
        }
    }

    /// Records which tombstones the changed replica has gained or lost. Returns whether it pruned one.
    fn update_holders(&mut self, change: &Change<'_>) -> bool {
        let replica = change.replica;
        let (store, age_limit) = (replica.store(), change.settings.stability_threshold);
        let frontier = LazyCell::new(|| replica.acks().frontier(replica.table()));
        let mut has_pruned = false;
        for Tracked { life, timestamp } in &mut self.tracked {
            let position = life.holders.iter().position(|node| *node == change.node);
            match (position, holds(store, life.dot)) {
                (None, true) => life.holders.push(change.node),
                (Some(position), false) => {
                    has_pruned |= store.horizon().contains(life.dot);
                    life.pruned_by.push(life.holders.swap_remove(position));
                    // Without a report, the replica has adopted the pruning horizon of a peer.
                    if let Some(report) = &change.effects.pruned {
                        let reason = if frontier.contains(life.dot) {
                            Reason::Stable
                        } else if change.is_forced {
                            Reason::Forced
                        } else if report.pruned_at.since(*timestamp) >= age_limit {
                            Reason::Age
                        } else {
                            Reason::Count
                        };
                        record_pruning(life, report, reason);
                    }
                }
                _ => {}
            }
        }
        has_pruned
    }

    /// Corrects the holders after a restart, which is no change of a replica. A crash undoes whatever had not reached
    /// the disk, be it a removal or a pruning.
    pub(super) fn inspect(&mut self, cluster: Cluster<'_>) {
        for (node, replica) in cluster.replicas() {
            for Tracked { life, .. } in &mut self.tracked {
                match (
                    life.holders.contains(&node),
                    holds(replica.store(), life.dot),
                ) {
                    (true, false) => life.holders.retain(|holder| *holder != node),
                    (false, true) => {
                        life.holders.push(node);
                        life.pruned_by.retain(|pruner| *pruner != node);
                    }
                    _ => {}
                }
            }
        }
    }

    /// How many removals there have been.
    pub(super) const fn removals(&self) -> u64 {
        self.removals
    }

    /// The tombstones, with only the running nodes among their holders.
    pub(super) fn newest_first(&self, cluster: Cluster<'_>) -> Vec<Life> {
        let describe = |Tracked { life, .. }: &Tracked| {
            let nodes = cluster.replicas().map(|(node, _)| node);
            Life {
                holders: nodes.filter(|node| life.holders.contains(node)).collect(),
                ..life.clone()
            }
        };
        self.tracked.iter().rev().map(describe).collect()
    }

    /// Makes room for one more tombstone. It drops a pruned one or a recent one, so that the oldest unpruned ones are
    /// tracked until they are pruned, however many removals follow.
    fn make_room(&mut self) {
        if self.tracked.len() < MOST_TRACKED {
            return;
        }
        let is_pruned = |entry: &Tracked| entry.life.pruned.is_some();
        let pruned = self.tracked.iter().filter(|entry| is_pruned(entry)).count();
        let oldest_pruned = self.tracked.iter().position(is_pruned);
        let expendable = oldest_pruned.filter(|_| pruned > KEPT_PRUNED);
        self.tracked
            .remove(expendable.unwrap_or(MOST_TRACKED - KEPT_NEWEST));
    }
}

/// Whether a store has the tombstone of the removal with this dot.
fn holds(store: &Store, dot: Dot) -> bool {
    store.context().contains(dot) && !store.horizon().contains(dot)
}

/// Adds one node's prune report to a tombstone's totals. The first node's reason is kept.
fn record_pruning(life: &mut Life, report: &PruneReport, reason: Reason) {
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
