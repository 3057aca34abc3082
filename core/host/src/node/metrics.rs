//! The metrics of a node, and their names.

use alloc::vec;
use alloc::vec::Vec;

use quorate_base::monitoring::{Histogram, Metric, Samples};
use quorate_base::{Micros, NodeId};
use quorate_raft::Role;

use super::{Node, Status};

/// What a node has counted and timed since it started, apart from its [`Status`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Measurements {
    /// The time from the start of each journal write until it is durable.
    pub syncs: Histogram,
    /// The time from each of this node's proposals until its reply.
    pub commits: Histogram,
    /// The number of its proposals that were refused or have failed.
    pub failed_proposals: u64,
    /// The number of leaders that it has learned of. A leader that wins another term counts again.
    pub leader_changes: u64,
    /// By how much its commit index has risen.
    pub committed_entries: u64,
    /// The time since it last heard from each other member, in microseconds.
    pub silences: Vec<(NodeId, u64)>,
}

impl Node {
    /// Returns what the node has counted and timed.
    pub fn measurements(&self) -> Measurements {
        let (monitor, now) = (&self.monitor, self.monitor.uptime.get());
        let peers = monitor.peers.iter();
        Measurements {
            syncs: monitor.disk.writes,
            commits: self.requests.commits,
            failed_proposals: self.requests.failed_proposals,
            leader_changes: monitor.leader_changes,
            committed_entries: self.raft.commit_index() - self.first_commit_index,
            silences: peers.map(|it| (it.id, now.since(it.heard_at).0)).collect(),
        }
    }
}

impl Measurements {
    /// Returns the metrics of a node that has these measurements and this status.
    pub fn metrics(&self, status: &Status) -> Vec<Metric> {
        use Samples::{Counter, Gauge, Histogram, Peers};
        let Micros(stall) = status.disk_stall;
        let lags = status.followers.iter();
        let lags = lags.filter_map(|it| Some((it.id, it.lag?)));
        vec![
            Metric::new(
                "quorate_raft_has_leader",
                "Whether the node knows a leader",
                Gauge(status.leader.is_some().into()),
            ),
            Metric::new(
                "quorate_raft_is_leader",
                "Whether the node leads",
                Gauge((status.role == Role::Leader).into()),
            ),
            Metric::new(
                "quorate_raft_leader_changes_total",
                "Leaders that the node has learned of",
                Counter(self.leader_changes),
            ),
            Metric::new(
                "quorate_raft_committed_entries_total",
                "Log entries that were committed",
                Counter(self.committed_entries),
            ),
            Metric::new(
                "quorate_raft_unapplied_entries",
                "Committed entries that the node has not applied",
                Gauge(status.commit_index.saturating_sub(status.applied_index)),
            ),
            Metric::new(
                "quorate_raft_failed_proposals_total",
                "Proposals that were refused or have failed",
                Counter(self.failed_proposals),
            ),
            Metric::new(
                "quorate_raft_failed_snapshots_total",
                "Snapshots that have failed",
                Counter(status.failed_snapshots),
            ),
            Metric::new(
                "quorate_raft_peer_silence_seconds",
                "The time since a peer was last heard",
                Peers(self.silences.clone()),
            ),
            Metric::new(
                "quorate_raft_peer_lag_entries",
                "Committed entries that a peer has not stored",
                Peers(lags.collect()),
            ),
            Metric::new(
                "quorate_raft_sync_seconds",
                "The time until a write to the log is durable",
                Histogram(self.syncs),
            ),
            Metric::new(
                "quorate_raft_commit_seconds",
                "The time from a proposal until its reply",
                Histogram(self.commits),
            ),
            Metric::new(
                "quorate_raft_disk_stall_seconds",
                "The time for which a write has been waiting",
                Gauge(stall),
            ),
            Metric::new(
                "quorate_raft_log_bytes",
                "The size of the log",
                Gauge(status.log_bytes),
            ),
        ]
    }
}
