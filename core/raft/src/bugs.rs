//! The bugs that mutation tests can inject into Raft, one at a time.
//!
//! A mutation test injects a bug into a node, to prove that the invariant checkers of the test suite detect that bug.
//! Each bug here once occurred in a real Raft system. Without the feature `mutants`, the bugs compile away.

use super::Raft;

/// A bug that a mutation test can inject into a Raft node, with the feature `mutants`.
///
/// The serialized name of a bug is that of the rule that it breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Bug {
    /// A leader commits an entry of an earlier term by counting replicas. A later leader can overwrite the committed
    /// entry (Figure 8 of the paper).
    #[cfg_attr(feature = "serde", serde(rename = "commits_own_term_only"))]
    CommitsOlderTerm,
    /// A node that steps down within a term forgets its vote. It can vote twice, so the term can have two leaders.
    #[cfg_attr(feature = "serde", serde(rename = "vote_outlives_role"))]
    StepDownForgetsVote,
    /// A vote is sent or counted before it is durable. After a crash, the node can vote again in the same term.
    #[cfg_attr(feature = "serde", serde(rename = "vote_is_durable"))]
    VotesBeforeStoring,
    /// An entry is acknowledged or counted before it is durable. A crash can lose a committed entry.
    #[cfg_attr(feature = "serde", serde(rename = "ack_is_durable"))]
    AcksBeforeStoring,
    /// A leader commits an entry as soon as any one member has it. A later leader may lack the committed entry.
    #[cfg_attr(feature = "serde", serde(rename = "commit_needs_quorum"))]
    CommitsWithoutQuorum,
    /// A leader accepts a membership change while another is pending, or before it has committed an entry of its term.
    /// Two disjoint majorities can form. This is the single-server membership bug that Ongaro reported in 2015.
    #[cfg_attr(feature = "serde", serde(rename = "change_after_own_commit"))]
    AllowsOverlappingChanges,
    /// A candidate counts votes by the applied membership instead of the newest one in its log, and does not campaign
    /// while a committed change is unapplied. The group can become unable to elect a leader.
    #[cfg_attr(feature = "serde", serde(rename = "campaign_after_change"))]
    CampaignsWithAppliedMembership,
    /// A disk write whose entries were replaced while it was in flight marks the new entries as durable (the ABA race
    /// of asynchronous storage). The node acknowledges entries that a crash can lose.
    #[cfg_attr(feature = "serde", serde(rename = "stale_write_proves_nothing"))]
    TrustsStaleWrites,
    /// An append truncates the log after its last entry, even without a conflict. A delayed append removes entries that
    /// may be committed.
    #[cfg_attr(feature = "serde", serde(rename = "cut_only_conflicts"))]
    TruncatesWithoutConflict,
    /// A follower commits entries that are not known to match the leader's log. It can apply an entry that the leader
    /// then overwrites.
    #[cfg_attr(feature = "serde", serde(rename = "commit_within_match"))]
    CommitsBeyondMatch,
    /// The hard state is written before the entries. After a crash, the stored commit index can cover entries that are
    /// missing or outdated.
    #[cfg_attr(feature = "serde", serde(rename = "entries_before_hard_state"))]
    StoresHardStateFirst,
    /// A pre-vote is granted to a candidate whose log is out of date. That candidate disrupts the group with elections
    /// that it cannot win.
    #[cfg_attr(feature = "serde", serde(rename = "pre_vote_checks_log"))]
    PreVoteIgnoresLog,
    /// A leader that loses its quorum does not step down. Its heartbeats can block every election, because nodes ignore
    /// vote requests while they hear from a leader.
    #[cfg_attr(feature = "serde", serde(rename = "leader_checks_quorum"))]
    LeadsWithoutQuorum,
    /// A node rejects a snapshot that was taken before it joined. It cannot catch up until the leader takes a newer
    /// one.
    #[cfg_attr(feature = "serde", serde(rename = "snapshot_from_before_joining"))]
    RejectsSnapshotFromBeforeJoining,
    /// The target of a leadership transfer starts with a pre-vote. The transfer fails, because the other nodes still
    /// hear from the leader.
    #[cfg_attr(feature = "serde", serde(rename = "transfer_skips_pre_vote"))]
    TransferUsesPreVote,
    /// A lease starts when the heartbeat's reply arrives, and is not shortened to allow for clock drift. A deposed
    /// leader can serve a stale read.
    #[cfg_attr(feature = "serde", serde(rename = "lease_allows_for_drift"))]
    LeaseLastsTooLong,
    /// A session executes a retried command again, so the command takes effect twice.
    #[cfg_attr(feature = "serde", serde(rename = "sessions_apply_once"))]
    ExecutesDuplicates,
}

impl Bug {
    /// All bugs, in declaration order.
    pub const ALL: [Self; 17] = [
        Self::CommitsOlderTerm,
        Self::StepDownForgetsVote,
        Self::VotesBeforeStoring,
        Self::AcksBeforeStoring,
        Self::CommitsWithoutQuorum,
        Self::AllowsOverlappingChanges,
        Self::CampaignsWithAppliedMembership,
        Self::TrustsStaleWrites,
        Self::TruncatesWithoutConflict,
        Self::CommitsBeyondMatch,
        Self::StoresHardStateFirst,
        Self::PreVoteIgnoresLog,
        Self::LeadsWithoutQuorum,
        Self::RejectsSnapshotFromBeforeJoining,
        Self::TransferUsesPreVote,
        Self::LeaseLastsTooLong,
        Self::ExecutesDuplicates,
    ];
}

impl Raft {
    /// Returns whether `bug` is injected into this node.
    #[cfg(feature = "mutants")]
    pub(super) fn injects(&self, bug: Bug) -> bool {
        self.config.injected_bug == Some(bug)
    }

    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the node"
    )]
    pub(super) const fn injects(&self, _: Bug) -> bool {
        false
    }
}
