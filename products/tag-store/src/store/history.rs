//! Periodic pruning, and the tombstones that it keeps so that readers of the feed can resume.

use quorate_base::Micros;
use quorate_crdt::{PruneOptions, PruneTrigger, Store};
use quorate_replica::Replica;

use super::{ClusterConfig, TagStore};

/// The number of sync intervals between two prunings of confirmed and old tombstones.
const PRUNE_INTERVALS: u64 = 25;
/// Without a history, a node keeps a tombstone for this long, so that a reader does not miss it between two pages.
const GRACE: Micros = Micros::from_secs(60);

/// Starts a replica whose limits leave room for the history.
pub(super) fn start_replica(
    config: &ClusterConfig,
    store: Store,
    now: Micros,
    random: [u8; 8],
) -> Replica {
    let mut settings = config.replica.clone();
    // Automatic pruning keeps seven eighths of the limit, and those must hold the whole history.
    let limit = config.history.saturating_add(config.history.div_ceil(7));
    settings.prune.max_tombstones = settings.prune.max_tombstones.max(limit);
    let mut replica = Replica::restart(settings, store, now, random);
    replica.keep_confirmed_tombstones();
    replica
}

impl TagStore {
    pub(super) fn prune_when_due(&mut self, now: Micros) {
        let settings = &self.config.replica;
        let interval = settings.sync_interval.0.saturating_mul(PRUNE_INTERVALS);
        if now.0.abs_diff(self.pruned_at.0) < interval {
            return;
        }
        self.pruned_at = now;
        if self.config.history == 0 {
            self.prune_after_grace(now);
        } else if self.has_expired_tombstone(now) {
            // Pruning visits every tombstone. Taking the oldest hour of a day at once makes that rare.
            let retention = settings.prune.retention.0;
            let options = PruneOptions {
                retention: Micros(retention - retention / 24),
                max_tombstones: usize::MAX,
                ..settings.prune.clone()
            };
            self.act(now, |replica| {
                replica.prune(now, &options, PruneTrigger::Automatic);
            });
        }
    }

    /// The grace counts from a tombstone's arrival. By its own date, it can be old already, or never become old.
    fn prune_after_grace(&mut self, now: Micros) {
        let grace = GRACE.min(self.config.replica.prune.stability_threshold);
        let version = self.store().context().clone();
        self.recent_versions.push_back((self.uptime, version));
        let expired = self
            .recent_versions
            .partition_point(|&(at, _)| self.uptime.since(at) >= grace);
        let newest_expired = self.recent_versions.drain(..expired).next_back();
        if let Some((_, limit)) = newest_expired {
            self.act(now, |replica| replica.prune_within(now, &limit));
        }
    }

    /// Checks only the first tombstone of each author, so the time does not depend on the length of the history.
    fn has_expired_tombstone(&self, now: Micros) -> bool {
        let settings = &self.config.replica;
        // A tombstone from a clock that was far ahead would not expire, and would keep all later ones of its author.
        let latest = now + settings.max_clock_skew;
        self.store()
            .first_tombstones()
            .any(|first| now.since(first.at) >= settings.prune.retention || first.at > latest)
    }
}
