//! Raft's correctness rules, which mutation tests can disable one at a time.
//!
//! A checker that has never reported a violation may be checking nothing. So each rule that a real system once got
//! wrong has a name here, and with the feature `mutants` a node can be configured to break one. Without the feature,
//! every rule is enforced and the calls to `enforces` compile away.

use super::Raft;

/// A correctness rule of the Raft algorithm, such as that a vote is durable before it is sent. With the feature
/// `mutants`, a node can violate one, to test the checkers.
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
    /// A leader changes the membership only once an entry of its term is committed, and one
    /// change at a time (the single-server bug of 2015).
    ChangeAfterOwnCommit,
    /// A candidate counts votes by the newest membership in its log. The mutant uses the applied membership, and does
    /// not campaign while a committed change is unapplied.
    CampaignAfterChange,
    /// A superseded write does not mark entries as durable (the ABA race of asynchronous storage).
    StaleWriteProvesNothing,
    /// An append truncates the log only at a conflicting entry.
    CutOnlyConflicts,
    /// A follower commits only entries that are known to match the leader's log.
    CommitWithinMatch,
    /// Entries become durable before the hard state that commits them.
    EntriesBeforeHardState,
    /// A pre-vote is granted only to a log that is up to date.
    PreVoteChecksLog,
    /// A leader that loses its quorum steps down, because nodes refuse to vote while they hear from it.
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
    /// Returns whether this node enforces `rule`. Only the rule of an injected bug is not enforced.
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
