//! A node's settings: its ID, timeouts, size limits and policies.
//!
//! The membership is not a setting, because it is stored in the log and changes with it. Settings that would make the
//! protocol unsafe or stall it are rejected here, when the node is created. Other modules can therefore assume, for
//! example, that the heartbeat interval is below the election timeout.

#[cfg(feature = "mutants")]
use super::bugs::Bug;
use super::error::ConfigError;
use super::limits::MAX_BATCH;
use super::progress::InflightLimit;
use crate::{Micros, NodeId};

/// The settings of one Raft node, such as its ID, its election timeout and its heartbeat interval. The defaults of
/// [`Config::new`] suit a group in one data center.
///
/// The membership is not a setting. It is stored with the log: see [`Restored`](super::Restored).
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::raft::Config;
/// use quorate::{Micros, NodeId};
///
/// // Longer timeouts for nodes in different regions.
/// let mut config = Config::new(NodeId(1));
/// config.election_timeout = Micros::from_millis(1_000);
/// config.heartbeat_interval = Micros::from_millis(200);
/// assert!(config.pre_vote);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The ID of this node.
    pub id: NodeId,
    /// The minimum time that a follower waits for the leader before it starts an election.
    ///
    /// Each wait is drawn from `election_timeout..2 * election_timeout`, so that split votes do not repeat.
    ///
    /// The election timeout is also the longest that a read lease or a leadership transfer can last, and the longest
    /// that a leader continues without hearing from a quorum.
    pub election_timeout: Micros,
    /// The time between the leader's heartbeats. It must be below the election timeout.
    pub heartbeat_interval: Micros,
    /// The maximum number of entries in one append message, from 1 to [`MAX_BATCH`].
    pub max_append_entries: usize,
    /// The maximum payload bytes in one append message. An entry above this limit is sent in a message of its own.
    pub max_append_bytes: u64,
    /// The maximum number of unacknowledged appends per follower, at least 1.
    pub max_inflight_appends: usize,
    /// The maximum unacknowledged payload bytes per follower. The last append that is sent may take the total above
    /// this limit.
    pub max_inflight_bytes: u64,
    /// The maximum uncommitted payload bytes on a leader, including proposals that the leader defers during a
    /// leadership transfer. If nothing is uncommitted, a proposal of any size is accepted.
    pub max_uncommitted_bytes: u64,
    /// Whether a node checks that it could win before it starts an election (dissertation, 9.6). If two nodes check at
    /// the same time, one of them yields, which avoids most split votes.
    pub pre_vote: bool,
    /// Whether check-quorum is on (dissertation, 6.2). It has two effects:
    ///
    /// - A leader steps down after an election timeout without contact with a quorum.
    /// - A node ignores vote requests while it hears from a leader.
    pub check_quorum: bool,
    /// The method by which a leader confirms linearizable reads.
    pub reads: ReadPolicy,
    /// Whether a follower forwards proposals to the leader.
    pub forwarding: Forwarding,
    /// How a leader behaves after it stops being a voter.
    pub removal: RemovalPolicy,
    /// Whether membership changes are validated when they are proposed.
    pub validation: Validation,
    /// The seed for the random election timeouts. The same seed and inputs give the same run. Give each node of a group
    /// a different seed.
    pub seed: u64,
    /// The bug to inject into this node, for mutation tests.
    #[cfg(feature = "mutants")]
    pub injected_bug: Option<Bug>,
}

/// The method by which a leader confirms its leadership before it serves a read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ReadPolicy {
    /// The leader confirms its leadership with a quorum before it serves reads (dissertation, section 6.4).
    #[default]
    Quorum,
    /// The leader serves reads without a round trip while it holds a time-based lease (dissertation, section 6.4.1).
    /// This requires [`Config::check_quorum`].
    ///
    /// A follower that replies to a heartbeat promises not to vote for one election timeout. The lease starts when the
    /// heartbeat is *sent*, and is shortened to allow for the drift of both clocks.
    ///
    /// A restarted follower has forgotten its promise, so it does not vote for one election timeout after a restart.
    Lease {
        /// The maximum clock drift of any node, in parts per million. It must be below 500,000. If a clock drifts more
        /// than this setting allows, reads can be stale.
        max_drift_ppm: u32,
    },
}

/// Whether a follower forwards proposals to the leader or rejects them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Forwarding {
    /// A follower forwards proposals to the current leader.
    #[default]
    ToLeader,
    /// A follower rejects proposals.
    Off,
}

/// The behavior of a leader after a membership change removes it or demotes it to a learner.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RemovalPolicy {
    /// The leader rejects new proposals, and steps down as soon as a voter has its whole log. The voters then elect a
    /// new leader.
    #[default]
    StepDown,
    /// The leader continues until another node is elected, but does not count itself toward a quorum.
    KeepLeading,
}

/// Whether a leader validates membership changes when they are proposed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Validation {
    /// The leader accepts one change at a time, and only if it is valid for the current membership.
    #[default]
    Enforced,
    /// The leader appends any change without validation, for tests. Every node ignores an invalid change.
    Off,
}

impl Config {
    /// Creates the default settings for node `id`, suited to machines a few milliseconds apart.
    ///
    /// Heartbeats are sent every 50 ms, and elections start after 150 to 300 ms of silence. Pre-vote and check-quorum
    /// are on.
    pub fn new(id: NodeId) -> Self {
        Self {
            id,
            election_timeout: Micros::from_millis(150),
            heartbeat_interval: Micros::from_millis(50),
            max_append_entries: 1024,
            max_append_bytes: 1 << 20,
            max_inflight_appends: 256,
            max_inflight_bytes: 16 << 20,
            max_uncommitted_bytes: 64 << 20,
            pre_vote: true,
            check_quorum: true,
            reads: ReadPolicy::Quorum,
            forwarding: Forwarding::ToLeader,
            removal: RemovalPolicy::StepDown,
            validation: Validation::Enforced,
            seed: id.0,
            #[cfg(feature = "mutants")]
            injected_bug: None,
        }
    }

    /// Returns the settings unchanged if they are valid.
    pub(super) fn checked(self) -> Result<Self, ConfigError> {
        if self.heartbeat_interval == Micros::ZERO
            || self.heartbeat_interval >= self.election_timeout
        {
            return Err(ConfigError::HeartbeatInterval {
                heartbeat_interval: self.heartbeat_interval,
                election_timeout: self.election_timeout,
            });
        }
        if !(1..=MAX_BATCH).contains(&self.max_append_entries) {
            return Err(ConfigError::AppendEntries {
                max_append_entries: self.max_append_entries,
            });
        }
        if self.max_inflight_appends == 0 || self.max_inflight_bytes == 0 {
            return Err(ConfigError::NothingInFlight);
        }
        if let ReadPolicy::Lease { max_drift_ppm } = self.reads
            && (!self.check_quorum || max_drift_ppm >= 500_000)
        {
            return Err(ConfigError::Lease { max_drift_ppm });
        }
        Ok(self)
    }

    pub(super) fn inflight_limit(&self) -> InflightLimit {
        InflightLimit {
            appends: self.max_inflight_appends,
            bytes: self.max_inflight_bytes,
        }
    }

    /// Returns the duration of a lease by the leader's clock, counted from when the heartbeat was sent. Returns `None`
    /// if reads do not use leases.
    ///
    /// The lease is shorter than the election timeout, to allow for clock drift. In the worst case, the leader's clock
    /// runs slow and a follower's clock runs fast. The lease must still expire before that follower's election timeout
    /// does. Otherwise the old leader could serve stale reads after a new leader is elected.
    pub(super) fn lease(&self) -> Option<Micros> {
        let ReadPolicy::Lease { max_drift_ppm } = self.reads else {
            return None;
        };
        let (slow, fast) = (1_000_000 - max_drift_ppm, 1_000_000 + max_drift_ppm);
        let scaled = u128::from(self.election_timeout.0) * u128::from(slow) / u128::from(fast);
        Some(Micros(u64::try_from(scaled).unwrap_or(u64::MAX)))
    }
}
