//! The settings of a node.

#[cfg(feature = "mutants")]
use alloc::sync::Arc;

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::Config;

#[cfg(feature = "mutants")]
use crate::bugs::Bug;
use crate::frame::AuditKind;
use crate::framing::Framing;
#[cfg(feature = "mutants")]
use crate::observer::Observer;

/// The settings of a [`Node`](crate::Node).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// The settings of the consensus, including the node's ID.
    pub raft: Config,
    /// The source of the node's random IDs. It must be different on every start of every node.
    pub seed: u64,
    /// How several commands are joined into one log entry. It must be the same on all nodes.
    pub framing: Framing,
    /// The log growth that triggers a snapshot: 16 MiB by default, and at least a quarter of the previous snapshot.
    pub snapshot_bytes: u64,
    /// The size of the largest command that is accepted: 16 MiB by default.
    pub max_command_bytes: usize,
    /// The number of open requests at which new ones are refused: 65,536 by default.
    pub max_requests: usize,
    /// The size of the unsent commands at which new ones are refused: 64 MiB by default.
    pub max_queued_bytes: usize,
    /// Whether the node compares digests of its results and snapshots with its peers, as it does by default.
    pub audits: bool,
    /// What the node does if a majority has other digests. By default, it stops if its results differ.
    pub divergence: OnDivergence,
    /// The version of the application, 0 by default. [`Status::version`](crate::Status::version) is that of the group.
    /// A node with a lower one stops.
    pub version: u32,
    /// Whether a restore sets the group's time to this node's clock, even if it then goes back. It is off by default.
    pub resets_time: bool,
    /// The log growth at which a snapshot starts, whatever its size. Commands are slowed down to about this much for
    /// each snapshot. It is unlimited by default.
    pub max_log_bytes: u64,
    /// The size of the pieces in which a large entry travels, so that heartbeats can pass: 8 KiB by default.
    pub piece_bytes: usize,
    /// The size of the committed but unapplied entries at which the node asks for no more: 64 MiB by default, and at
    /// least the size of the previous snapshot. A leader keeps as much for a member that is catching up.
    pub max_backlog_bytes: u64,
    /// The settings with which `quorate-sim` runs the node.
    #[doc(hidden)]
    pub laboratory: Option<Laboratory>,
    /// The bug to inject into this node, for mutation tests.
    #[cfg(feature = "mutants")]
    pub injected_bug: Option<Bug>,
    /// Sees every step of Raft, for `quorate-simtest`.
    #[cfg(feature = "mutants")]
    #[doc(hidden)]
    pub observer: Option<Arc<dyn Observer>>,
}

/// What a node does once a majority of the voters agrees on another result or snapshot than its own.
///
/// A node that has stopped for this reason runs again only if a replay of its log gives the majority's result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum OnDivergence {
    /// It stops if its results differ. Equal states can have different snapshots, so those are only reported.
    #[default]
    StopOnResults,
    /// It also stops if its snapshot differs. `quorate-node` compares no snapshots.
    Stop,
    /// It reports the difference, and keeps answering from its own state.
    Warn,
}

/// The settings of a node in `quorate-sim`. Such a node has no roster and proposes no checkpoints. It has a link to
/// every peer, with the ID of that peer.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub struct Laboratory {
    /// The number of applied entries after which the node takes a snapshot, or 0 for never.
    pub snapshot_after: u64,
    /// The number of entries before the snapshot that stay in memory.
    pub keep_entries: u64,
}

impl Options {
    /// Creates the default settings for node `id`, with an election timeout of half a second.
    ///
    /// Draw `seed` from the operating system's random number generator.
    pub fn new(id: NodeId, seed: u64) -> Self {
        let mut raft = Config::new(id);
        // Every append restarts the follower's election timer, so one append must not take long on a slow link.
        raft.max_append_bytes = 64 << 10;
        raft.max_inflight_bytes = 4 << 20;
        raft.seed = Random::new(!seed).next_u64();
        let options = Self {
            raft,
            seed,
            framing: Framing::Binary,
            snapshot_bytes: 16 << 20,
            max_command_bytes: 16 << 20,
            max_requests: 1 << 16,
            max_queued_bytes: 64 << 20,
            audits: true,
            divergence: OnDivergence::default(),
            version: 0,
            resets_time: false,
            max_log_bytes: u64::MAX,
            piece_bytes: 8 << 10,
            max_backlog_bytes: 64 << 20,
            laboratory: None,
            #[cfg(feature = "mutants")]
            injected_bug: None,
            #[cfg(feature = "mutants")]
            observer: None,
        };
        options.with_election_timeout(Micros::from_millis(500))
    }

    /// Sets the election timeout, and sets the heartbeat interval to a fifth of it.
    #[must_use]
    pub fn with_election_timeout(mut self, timeout: Micros) -> Self {
        self.raft.election_timeout = timeout;
        self.raft.heartbeat_interval = Micros(timeout.0.div_ceil(5));
        self
    }

    /// Returns whether the node stops if it is outvoted on a digest of this kind.
    pub(crate) fn stops_on(&self, kind: AuditKind) -> bool {
        self.audits
            && match self.divergence {
                OnDivergence::StopOnResults => kind == AuditKind::Result,
                OnDivergence::Stop => true,
                OnDivergence::Warn => false,
            }
    }
}
