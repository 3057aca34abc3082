//! Correctness rules of documents that a test can disable, to check that the simulation notices.

use super::Doc;

/// A correctness rule of replicated documents that a mutation test can disable, to check that the resulting bug is
/// detected. With the feature `mutants`, a test can disable one to inject a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DocRule {
    /// A merge that removes a move updates the order of the list.
    OrderFollowsMerges,
    /// A server sends nothing that is not yet stored.
    StoreBeforeSend,
    /// After a failed storage write, the next write replaces the store's whole contents.
    RewriteAfterFailure,
    /// Only a torn last write is cut from a log file. Any other damage is reported as an error.
    DamageIsReported,
    /// The later of two concurrent writes wins, whatever other clocks have shown.
    LaterWriteWins,
    /// Undo does not revert updates that were received during a step.
    UndoIsLocal,
    /// Undo keeps a container that holds other users' edits.
    UndoKeepsOthersEdits,
    /// A container that undo removed comes back for an edit made at the same time.
    UndoneContainerReturns,
    /// The indices of list changes are valid in the order in which the changes are reported.
    IndicesAreSequential,
    /// A link that can lose messages compares versions and repeats unanswered requests.
    LinksRetry,
    /// A server ignores the updates of a read-only client.
    ReadersCannotWrite,
    /// An append to a shared log that conflicted or failed does not count as stored.
    OnlyCommitsCount,
    /// A process reads the rows of a shared log that other processes appended before its own row.
    NoRowIsSkipped,
    /// Two processes cannot append one replica's events concurrently.
    AuthorsConflict,
    /// A process appends again what a shared log has lost in a failover.
    LostRowsAreAppendedAgain,
    /// A full state deletes the characters that its sender has seen and does not list.
    FullStateDeletesText,
    /// Undo and reconciliation restore a character at its old position, so that it never shows twice.
    TextReturnsToItsPosition,
    /// Undo does not revert characters that were received during a step.
    TextUndoIsLocal,
    /// Reconciling after a reused replica ID keeps the characters of both sides.
    ReconciliationKeepsText,
    /// An update that refers to a character that the receiver lacks is requested again, not merged without its text.
    UnresolvedTextIsRequested,
    /// A log that was not closed is replaced before its contents count as stored.
    LoadedLogIsRewritten,
    /// A merge that removes a mark updates the formatting of its text.
    MarksFollowMerges,
    /// A mark that undo restores does not win over formatting that is later than the original.
    RestoredMarksKeepTheirTime,
}

impl DocRule {
    /// All correctness rules of replicated documents that a mutation test can disable.
    pub const ALL: &[Self] = &[
        Self::OrderFollowsMerges,
        Self::StoreBeforeSend,
        Self::RewriteAfterFailure,
        Self::DamageIsReported,
        Self::LaterWriteWins,
        Self::UndoIsLocal,
        Self::UndoKeepsOthersEdits,
        Self::UndoneContainerReturns,
        Self::IndicesAreSequential,
        Self::LinksRetry,
        Self::ReadersCannotWrite,
        Self::OnlyCommitsCount,
        Self::NoRowIsSkipped,
        Self::AuthorsConflict,
        Self::LostRowsAreAppendedAgain,
        Self::FullStateDeletesText,
        Self::TextReturnsToItsPosition,
        Self::TextUndoIsLocal,
        Self::ReconciliationKeepsText,
        Self::UnresolvedTextIsRequested,
        Self::LoadedLogIsRewritten,
        Self::MarksFollowMerges,
        Self::RestoredMarksKeepTheirTime,
    ];
}

#[cfg(feature = "mutants")]
impl Doc {
    /// Disables a correctness rule in this document, to inject a bug in a test.
    pub fn break_rule(&mut self, rule: DocRule) {
        self.broken = Some(rule);
    }

    pub(crate) fn keeps(&self, rule: DocRule) -> bool {
        self.broken != Some(rule)
    }
}

#[cfg(not(feature = "mutants"))]
impl Doc {
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the document"
    )]
    pub(crate) const fn keeps(&self, _: DocRule) -> bool {
        true
    }
}
