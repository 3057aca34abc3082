//! Raft's correctness rules, which mutation tests can disable one at a time.
//!
//! A mutation test injects a bug into a node, to prove that the invariant checkers of the test suite detect that bug.
//! Each rule that a real Raft system once got wrong has a name here. With the feature `mutants`, a node can be
//! configured to break one rule. Without the feature, every rule is enforced and the calls to `enforces` compile away.

use super::Raft;

/// A correctness rule of the Raft algorithm, such as "a vote is durable before it is sent". With the feature `mutants`,
/// a mutation test can make a node break one rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Rule {
    /// A leader commits by counting replicas only for entries of its own term (Figure 8 of the paper).
    CommitsOwnTermOnly,
    /// A node that steps down within a term keeps its vote.
    VoteOutlivesRole,
    /// A vote is durable before it is sent or counted.
    VoteIsDurable,
    /// An entry is durable before it is acknowledged or counted.
    AckIsDurable,
    /// A commit needs a quorum, and in a joint configuration a quorum of both voter sets.
    CommitNeedsQuorum,
    /// A leader makes one membership change at a time, and only after it has committed an entry of its term. Breaking
    /// this rule causes the single-server membership bug that Ongaro reported in 2015.
    ChangeAfterOwnCommit,
    /// A candidate counts votes by the newest membership in its log. A node that breaks this rule uses the applied
    /// membership instead, and does not campaign while a committed change is unapplied.
    CampaignAfterChange,
    /// If entries are replaced while their disk write is in flight, that write does not mark the new entries as durable
    /// (the ABA race of asynchronous storage).
    StaleWriteProvesNothing,
    /// An append truncates the log only at a conflicting entry.
    CutOnlyConflicts,
    /// A follower commits only entries that are known to match the leader's log.
    CommitWithinMatch,
    /// Entries become durable before the stored commit index covers them.
    EntriesBeforeHardState,
    /// A pre-vote is granted only to a candidate whose log is up to date.
    PreVoteChecksLog,
    /// A leader that loses its quorum steps down. Otherwise its heartbeats could block every election, because nodes
    /// ignore vote requests while they hear from a leader.
    LeaderChecksQuorum,
    /// A node accepts a snapshot that was taken before it joined.
    SnapshotFromBeforeJoining,
    /// A leadership transfer skips the pre-vote.
    TransferSkipsPreVote,
    /// A lease starts when the heartbeat is sent and is shortened to allow for clock drift.
    LeaseAllowsForDrift,
    /// A retried command is applied only once.
    SessionsApplyOnce,
}

impl Rule {
    /// All correctness rules of Raft that a mutation test can break, in declaration order.
    pub const ALL: [Self; 17] = [
        Self::CommitsOwnTermOnly,
        Self::VoteOutlivesRole,
        Self::VoteIsDurable,
        Self::AckIsDurable,
        Self::CommitNeedsQuorum,
        Self::ChangeAfterOwnCommit,
        Self::CampaignAfterChange,
        Self::StaleWriteProvesNothing,
        Self::CutOnlyConflicts,
        Self::CommitWithinMatch,
        Self::EntriesBeforeHardState,
        Self::PreVoteChecksLog,
        Self::LeaderChecksQuorum,
        Self::SnapshotFromBeforeJoining,
        Self::TransferSkipsPreVote,
        Self::LeaseAllowsForDrift,
        Self::SessionsApplyOnce,
    ];
}

impl Raft {
    /// Returns whether this node enforces `rule`. That is true for every rule except
    /// [`Config::broken_rule`](crate::Config::broken_rule).
    #[cfg(feature = "mutants")]
    pub(super) fn enforces(&self, rule: Rule) -> bool {
        self.config.broken_rule != Some(rule)
    }

    /// Returns `true`: without the feature `mutants`, every rule is enforced.
    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the node"
    )]
    pub(super) const fn enforces(&self, _: Rule) -> bool {
        true
    }
}
