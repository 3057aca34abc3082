//! The bugs that mutation tests can inject into a document, to check that the simulation detects them.
//!
//! Without the feature `mutants`, the bugs compile away.

use super::Doc;

/// A bug that a mutation test can inject into a replicated document, with the feature `mutants`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DocBug {
    /// A merge that removes a move does not update the order of the list. Replicas show different orders.
    MergeLeavesStaleOrder,
    /// A server sends updates that it has not stored yet. A crash can lose edits that clients consider saved.
    SendsBeforeStoring,
    /// After a failed storage write, the next write appends instead of replacing the store's contents. The edits of the
    /// failed write are lost.
    AppendsAfterFailure,
    /// Any damage in a log file counts as a torn last write. The rest of the log is dropped without an error.
    TreatsDamageAsTornWrite,
    /// A write is stamped with the latest time that its replica has seen. An earlier write can then win over a later
    /// concurrent one.
    WriteInheritsLatestTime,
    /// Undo also reverts the updates that were received during a step, so other users lose their edits.
    UndoRevertsRemoteEdits,
    /// Undo removes a container even if it holds other users' edits. Those edits are lost.
    UndoRemovesSharedContainer,
    /// A container that undo removed does not come back for a concurrent edit. That edit stays hidden.
    UndoneContainerStaysHidden,
    /// The index of a list change ignores the items whose moves are reported later. Applying the changes in order gives
    /// the wrong list.
    IndicesIgnorePendingMoves,
    /// A link that can lose messages neither compares versions nor repeats unanswered requests. A lost update may never
    /// arrive.
    LinkNeverRetries,
    /// A server merges the updates of a read-only client, so that client can edit the document.
    AcceptsReadOnlyUpdates,
    /// An append to a shared log that conflicted or failed counts as stored. Acknowledged edits can be lost.
    FailedAppendCountsAsStored,
    /// A process skips the rows of a shared log that other processes appended before its own row. It misses their
    /// edits.
    SkipsUnreadRows,
    /// An append to a shared log does not list its authors. Two processes can append one replica's events concurrently,
    /// which hides a reused replica ID.
    AppendsWithoutAuthorCheck,
    /// A process does not append again what a shared log has lost in a failover. Those edits stay missing from the log.
    IgnoresLostRows,
    /// A full state does not delete the characters that its sender has seen and does not list. Deleted text stays.
    FullStateKeepsDeletedText,
    /// Undo and reconciliation restore a character at a new position. If two replicas restore it, it shows twice.
    RestoresTextAtNewPosition,
    /// Undo also reverts the characters that were received during a step, so other users lose their text.
    UndoRevertsRemoteText,
    /// Reconciling after a reused replica ID does not restore the characters of both sides. Text is lost.
    ReconciliationDropsText,
    /// An update that refers to a character that the receiver lacks is merged without its text. The text is never
    /// requested again.
    MergesUnresolvedText,
    /// A log that was not closed counts as stored without being replaced first. A crash can lose its unsynced end.
    TrustsUnclosedLog,
    /// A merge that removes a mark does not update the formatting of its text. The removed formatting still shows.
    MergeLeavesStaleMarks,
    /// A mark that undo restores gets the current time. It wins over formatting that is later than the original.
    RestoredMarkGetsNewTime,
}

impl DocBug {
    /// All bugs, in declaration order.
    pub const ALL: &[Self] = &[
        Self::MergeLeavesStaleOrder,
        Self::SendsBeforeStoring,
        Self::AppendsAfterFailure,
        Self::TreatsDamageAsTornWrite,
        Self::WriteInheritsLatestTime,
        Self::UndoRevertsRemoteEdits,
        Self::UndoRemovesSharedContainer,
        Self::UndoneContainerStaysHidden,
        Self::IndicesIgnorePendingMoves,
        Self::LinkNeverRetries,
        Self::AcceptsReadOnlyUpdates,
        Self::FailedAppendCountsAsStored,
        Self::SkipsUnreadRows,
        Self::AppendsWithoutAuthorCheck,
        Self::IgnoresLostRows,
        Self::FullStateKeepsDeletedText,
        Self::RestoresTextAtNewPosition,
        Self::UndoRevertsRemoteText,
        Self::ReconciliationDropsText,
        Self::MergesUnresolvedText,
        Self::TrustsUnclosedLog,
        Self::MergeLeavesStaleMarks,
        Self::RestoredMarkGetsNewTime,
    ];
}

impl Doc {
    /// Injects a bug into this document, for mutation tests.
    #[cfg(feature = "mutants")]
    pub fn inject_bug(&mut self, bug: DocBug) {
        self.injected_bug = Some(bug);
    }

    /// Returns whether `bug` is injected into this document.
    #[cfg(feature = "mutants")]
    pub(crate) fn injects(&self, bug: DocBug) -> bool {
        self.injected_bug == Some(bug)
    }

    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the document"
    )]
    pub(crate) const fn injects(&self, _: DocBug) -> bool {
        false
    }
}
