//! Tracks the tombstones of a run: the lifecycle of each, and their storage cost over time.
//!
//! The [`Tracker`] is part of the simulated world, so checkpoints restore it with everything else. It does little work
//! for each write. The report is built only while tombstones are the subject.

mod featured;
mod lifecycles;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::Lab;
use quorate_sim::sets::removals;
use quorate_sim::watch::{Change, Cluster, SetWatcher};

use super::classic::{Classic, Elements};
use super::lanes::Recorder;
use crate::lab::protocol::tombstones::{Cost, Report, Sample, Settings};

pub(crate) use featured::featured;
use lifecycles::Lifecycles;

/// When there are this many samples, every other one is dropped.
const MOST_SAMPLES: usize = 240;

/// Everything that is known about the tombstones of a run up to now.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tracker {
    /// The events of the History diagram.
    pub(crate) lanes: Recorder,
    lifecycles: Lifecycles,
    /// A classic OR-Set that receives the same edits, for comparison.
    pub(crate) classic: Classic,
    /// The first node that had to be sent a full state.
    pub(crate) needed_full_state: Option<NodeId>,
    /// The total cost of all tombstones that were ever created.
    created: Cost,
    samples: Vec<Sample>,
    /// How often the samples were thinned. Each time doubles their spacing, which starts at one second.
    thinnings: u32,
}

impl SetWatcher for Tracker {
    fn replica_changed(&mut self, change: &Change<'_>) {
        let event = change.effects.event.as_ref();
        if event.is_some_and(|event| !event.removes.is_empty()) {
            let tombstones = change.replica.store().size().tombstones;
            self.created.bytes += tombstones.saturating_sub(change.tombstones_before) as u64;
        }
        let mut persisted = change
            .effects
            .persist
            .iter()
            .flat_map(|batch| &batch.changes);
        let is_state_transfer = |stored| {
            matches!(
                stored,
                &quorate_replica::Change::Full(_)
                    | &quorate_replica::Change::Partial(_)
                    | &quorate_replica::Change::Readmitted { .. }
            )
        };
        if change.sender.is_some() && persisted.any(is_state_transfer) {
            self.needed_full_state.get_or_insert(change.node);
        }
        let has_pruned = self.lifecycles.follow(change);
        self.created.tombstones = self.lifecycles.removals();
        self.lanes.follow(change, has_pruned);
        self.classic.mirror(change);
    }

    fn inspect(&mut self, cluster: Cluster<'_>) {
        self.lifecycles.inspect(cluster);
        self.lanes.inspect(cluster);
        self.classic.regroup(cluster);
        let period = |at: Micros| at.as_secs() >> self.thinnings;
        let last_period = self.samples.last().map(|sample| period(sample.at));
        let is_already_sampled = last_period == Some(period(cluster.now()));
        if is_already_sampled {
            return;
        }
        let sample = self.measure(cluster);
        self.classic.drop_if_too_large(sample.classic);
        self.samples.push(sample);
        if self.samples.len() == MOST_SAMPLES {
            self.samples = self.samples.iter().step_by(2).copied().collect();
            self.thinnings += 1;
        }
    }

    fn duplicate(&self) -> Box<dyn SetWatcher> {
        Box::new(self.clone())
    }

    fn footprint(&self) -> usize {
        size_of_val(self.samples.as_slice()) + self.classic.footprint() + self.lanes.footprint()
    }
}

impl Tracker {
    /// Measures the current cost on the replica where it is highest: with pruning, without it, and in the classic set.
    fn measure(&self, cluster: Cluster<'_>) -> Sample {
        let (mut ours, mut never_pruned) = (Cost::default(), self.created);
        for (_, replica) in cluster.replicas() {
            let size = replica.store().size();
            ours = ours.max(Cost {
                tombstones: removals(replica.store()).len() as u64,
                bytes: size.metadata() as u64,
            });
            let other_metadata = (size.metadata() - size.tombstones) as u64;
            never_pruned.bytes = never_pruned.bytes.max(self.created.bytes + other_metadata);
        }
        Sample {
            at: cluster.now(),
            never_pruned,
            classic: self.classic.cost(cluster),
            ours,
        }
    }
}

/// The report of the current moment, and the elements of the classic set.
pub(crate) fn report(lab: &Lab) -> Option<(Arc<Report>, Elements)> {
    let cluster = Cluster(lab.world());
    let tracker: &Tracker = cluster.watcher()?;
    let prune = &lab.scenario().sets.prune;
    let (elements, resurrected) = tracker.classic.elements(cluster);
    let mut samples = tracker.samples.clone();
    samples.push(tracker.measure(cluster));
    let tombstone_counts = cluster
        .replicas()
        .map(|(_, replica)| replica.store().journal_len());
    let report = Report {
        settings: Settings {
            interval: prune.interval,
            age_limit: prune.stability_threshold,
            max_tombstones: prune.max_tombstones,
        },
        removals: tracker.lifecycles.removals(),
        lives: tracker.lifecycles.newest_first(cluster),
        most_tombstones: tombstone_counts.max().unwrap_or(0),
        samples,
        resurrected,
        classic_tombstones: tracker.classic.tombstones(),
    };
    Some((Arc::new(report), elements))
}
