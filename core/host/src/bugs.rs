//! The bugs that mutation tests can inject into a node, one at a time.
//!
//! Without the feature `mutants`, they compile away.

use crate::options::Options;

/// A bug of a Raft host that a mutation test can inject, with the feature `mutants`, to check that the simulator
/// detects it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Bug {
    /// A write is reported as durable without a sync of the journal. A crash can lose acknowledged entries.
    SkipsJournalSync,
    /// The directory is not synced after a rename. A crash can bring the old file back.
    SkipsDirectorySync,
    /// A failed write or sync counts as successful. The node acknowledges data that it has not stored.
    IgnoresStorageFailure,
    /// A node that returns with another disk is admitted to the group, although it has lost its votes and entries.
    AdmitsLostDisks,
    /// A snapshot from the leader is not loaded into the state machine. The node's state diverges.
    SkipsSnapshotRestore,
    /// Read IDs start at the same number after every restart. A late reply to an old read can allow a stale read.
    ReusesReadIds,
    /// A command whose outcome is unknown is retried without its original session and sequence number. It can be
    /// applied twice.
    RetriesAsNewCommand,
    /// Every peer counts as a member, so a node outside the group can stop or exclude a member.
    TrustsStrangers,
    /// A group gets no random ID. Its session IDs can equal those of another group.
    OmitsGroupId,
    /// A learner becomes a voter before its state machine has caught up. If it cannot load the state, it stops, and the
    /// group can lose its majority.
    PromotesBeforeLoading,
    /// A command is still proposed again after all of its callers have left. It can take effect long after they gave
    /// up.
    RetriesAbandonedCommands,
    /// A node uses data of a newer application version instead of stopping. Its state can diverge.
    AcceptsNewerVersions,
    /// A leader raises the application version without checking that all members have it. Members with the older
    /// version stop.
    RaisesVersionAlone,
    /// A leader stamps its own time, even if no majority of the voters has reached it. One fast clock moves the group's
    /// time ahead.
    StampsOwnTime,
    /// A restored group uses the log indexes of the old one again. One index can then refer to two different commands.
    RestoreReusesIndexes,
    /// A snapshot leaves no free space for the journal. The next journal write can fail and stop the node.
    ReservesNoDiskSpace,
    /// A local read does not wait until the node is a member and has replayed its log. It can see an empty or outdated
    /// state.
    ReadsBeforeLoading,
    /// A durable state is cleared before the journal names the snapshot that replaces it. A crash leaves the node with
    /// neither.
    ClearsBeforeJournal,
    /// A node that a majority has outvoted does not record that. After a restart, it answers from its wrong state.
    ForgetsDivergence,
    /// A new group starts without one of its founders, which may have formed a group of its own.
    StartsWithoutFounder,
    /// A restart does not load the stored first state. The log is applied to whatever the program supplies.
    IgnoresFirstState,
    /// A new member gets the whole log instead of a snapshot, and applies it to its own initial state.
    JoinsWithOwnState,
    /// Founders with different initial states form a group. Their states differ from the start.
    AcceptsOtherFirstState,
}

impl Bug {
    /// All bugs, in declaration order.
    pub const ALL: &[Self] = &[
        Self::SkipsJournalSync,
        Self::SkipsDirectorySync,
        Self::IgnoresStorageFailure,
        Self::AdmitsLostDisks,
        Self::SkipsSnapshotRestore,
        Self::ReusesReadIds,
        Self::RetriesAsNewCommand,
        Self::TrustsStrangers,
        Self::OmitsGroupId,
        Self::PromotesBeforeLoading,
        Self::RetriesAbandonedCommands,
        Self::AcceptsNewerVersions,
        Self::RaisesVersionAlone,
        Self::StampsOwnTime,
        Self::RestoreReusesIndexes,
        Self::ReservesNoDiskSpace,
        Self::ReadsBeforeLoading,
        Self::ClearsBeforeJournal,
        Self::ForgetsDivergence,
        Self::StartsWithoutFounder,
        Self::IgnoresFirstState,
        Self::JoinsWithOwnState,
        Self::AcceptsOtherFirstState,
    ];
}

impl Options {
    /// Returns whether `bug` is injected into this node.
    #[cfg(feature = "mutants")]
    pub(crate) fn injects(&self, bug: Bug) -> bool {
        self.injected_bug == Some(bug)
    }

    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the options"
    )]
    pub(crate) const fn injects(&self, _: Bug) -> bool {
        false
    }
}
