//! Decides which events a replica of tags reports, and names its metrics. It only observes.

use alloc::vec;
use alloc::vec::Vec;

use quorate_base::monitoring::{
    DiskWatch, Event, Histogram, Metric, Reporter, Samples, Subject, Timing, Trouble,
};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{ReplicaId, VersionVector};

use super::Replica;

/// A shorter silence than this many sync rounds is only a delay.
const SILENT_ROUNDS: u64 = 10;
/// Counting the tombstones that wait for a member visits each, so it is done only this often.
const COUNT_INTERVAL: Micros = Micros::from_secs(10);

/// Watches the peers, the tombstones and the disk of a replica. All times leave out the pauses of its process.
#[derive(Clone, Debug)]
pub struct Monitor {
    reporter: Reporter,
    node: NodeId,
    /// It is missing until the first list of members.
    peers: Option<Vec<Peer>>,
    /// The writes of the replica's log.
    pub disk: DiskWatch,
}

#[derive(Clone, Debug)]
struct Peer {
    id: NodeId,
    heard_at: Micros,
    absence: Trouble,
    /// The number of tombstones that have waited for it, and when to count them again.
    tombstones: u64,
    count_at: Micros,
    wait: Trouble,
}

/// The figures behind the metrics of a replica of tags.
#[derive(Clone, Debug, Default)]
pub struct Measurements {
    silences: Vec<(NodeId, u64)>,
    lags: Vec<(NodeId, u64)>,
    tombstones: u64,
    oldest_age: Micros,
    log_bytes: u64,
    syncs: Histogram,
}

impl Monitor {
    /// Creates the monitor of a node.
    pub fn new(node: NodeId) -> Self {
        Self {
            reporter: Reporter::new("tags", node),
            node,
            peers: None,
            disk: DiskWatch::new(Micros::MAX),
        }
    }

    /// Returns the oldest event.
    pub fn take_event(&mut self) -> Option<Event> {
        self.reporter.take()
    }

    /// Follows the list of members. The first call reports the node's start.
    pub fn set_members(&mut self, now: Micros, members: &[NodeId]) {
        let is_start = self.peers.is_none();
        let peers = self.peers.get_or_insert_default();
        let is_new = |peers: &[Peer], id| id != self.node && peers.iter().all(|it| it.id != id);
        let has_removal = peers.iter().any(|it| !members.contains(&it.id));
        if is_start || has_removal || members.iter().any(|id| is_new(peers, *id)) {
            self.reporter.report_members(is_start, members, "");
        }
        for mut peer in peers.extract_if(.., |it| !members.contains(&it.id)) {
            let waiting = Subject::Tombstones(peer.id, peer.tombstones);
            (self.reporter).report_removal(Subject::Peer(peer.id), peer.absence.end(now));
            self.reporter.report_removal(waiting, peer.wait.end(now));
        }
        for &id in members {
            if is_new(peers, id) {
                peers.push(Peer {
                    id,
                    heard_at: now,
                    absence: Trouble::default(),
                    tombstones: 0,
                    count_at: now,
                    wait: Trouble::default(),
                });
            }
        }
    }

    /// Records when a member was last heard. Call it before its message is merged.
    pub fn hear(&mut self, replica: &Replica, id: NodeId, at: Micros) {
        let mut peers = self.peers.iter_mut().flatten();
        if let Some(peer) = peers.find(|it| it.id == id && it.heard_at < at) {
            peer.heard_at = at;
            if peer.wait.since().is_some() && peer.count_at != Micros::MAX {
                // The end of the wait reports this count, which the member's answers are about to lower.
                peer.tombstones = peer.tombstones.max(unconfirmed(replica, id));
                peer.count_at = Micros::MAX;
            }
        }
    }

    /// Records the end of the write in flight.
    pub fn finish_write(&mut self, now: Micros) {
        let change = self.disk.finish(now);
        self.reporter.report_change(Subject::Disk, change);
    }

    /// Call it in each sync round. A member is down once it has been silent for `timeout`.
    pub fn observe(&mut self, replica: &Replica, now: Micros, timeout: Micros) {
        let timing = Timing {
            patience: timeout,
            ..Timing::default()
        };
        let rounds = replica.config.sync_interval.times(SILENT_ROUNDS);
        let silence = rounds.max(Micros(timeout.0 / 5)).min(timeout);
        for peer in self.peers.iter_mut().flatten() {
            let since = Some(peer.heard_at).filter(|at| now.since(*at) >= silence);
            let change = peer.absence.update(now, since, timing);
            self.reporter.report_change(Subject::Peer(peer.id), change);

            let is_down = since.is_some_and(|at| now.since(at) >= timeout);
            if !is_down {
                peer.count_at = now;
            } else if peer.count_at <= now {
                peer.count_at = now + COUNT_INTERVAL;
                peer.tombstones = unconfirmed(replica, peer.id);
            }
            let since = (is_down && peer.tombstones > 0).then_some(now);
            let change = peer.wait.update(now, since, Timing::default());
            let waiting = Subject::Tombstones(peer.id, peer.tombstones);
            self.reporter.report_change(waiting, change);
        }
        let change = self.disk.update(now, false);
        self.reporter.report_change(Subject::Disk, change);
    }

    /// Collects the figures of the metrics. `unix_time` is the clock with which tombstones are dated.
    pub fn measure(
        &self,
        replica: &Replica,
        now: Micros,
        unix_time: Micros,
        log_bytes: u64,
    ) -> Measurements {
        let (store, peers) = (replica.store(), || self.peers.iter().flatten());
        let lag = |peer: &Peer| {
            let confirmed = replica.acks.row(ReplicaId::first(peer.id))?;
            Some((peer.id, store.context().excess_over(confirmed)))
        };
        let silence = |peer: &Peer| (peer.id, now.since(peer.heard_at).0);
        Measurements {
            silences: peers().map(silence).collect(),
            lags: peers().filter_map(lag).collect(),
            tombstones: store.journal_len() as u64,
            oldest_age: unix_time.since(store.oldest_tombstone_time().unwrap_or(unix_time)),
            log_bytes,
            syncs: self.disk.writes,
        }
    }
}

impl Measurements {
    /// Returns the metrics.
    pub fn metrics(&self) -> Vec<Metric> {
        use Samples::{Gauge, Histogram, Peers};
        vec![
            Metric::new(
                "quorate_tags_peer_silence_seconds",
                "The time since a peer last answered",
                Peers(self.silences.clone()),
            ),
            Metric::new(
                "quorate_tags_peer_lag_changes",
                "Changes that a peer has not confirmed",
                Peers(self.lags.clone()),
            ),
            Metric::new(
                "quorate_tags_tombstones",
                "Tombstones that are not yet pruned",
                Gauge(self.tombstones),
            ),
            Metric::new(
                "quorate_tags_oldest_tombstone_age_seconds",
                "The age of the oldest tombstone",
                Gauge(self.oldest_age.0),
            ),
            Metric::new(
                "quorate_tags_sync_seconds",
                "The time until a write to the log is durable",
                Histogram(self.syncs),
            ),
            Metric::new(
                "quorate_tags_log_bytes",
                "The size of the log",
                Gauge(self.log_bytes),
            ),
        ]
    }
}

/// Counts the tombstones that a member has not reported as stored.
fn unconfirmed(replica: &Replica, member: NodeId) -> u64 {
    let nothing = VersionVector::new();
    let confirmed = replica.acks.row(ReplicaId::first(member));
    let tombstones = replica
        .store
        .tombstones_beyond(confirmed.unwrap_or(&nothing));
    tombstones.count() as u64
}
