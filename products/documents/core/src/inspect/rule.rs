//! The rules that decide conflicts, each with a name and a sentence.

use core::fmt;

/// A rule that decides between two concurrent edits of a document. `Display` states the rule in one sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum ConflictRule {
    /// Of two writes to one key or list item, the later one wins.
    LaterWriteWins,
    /// Of two writes or moves with the same time, the one with the higher replica ID wins.
    ReplicaIdBreaksTie,
    /// A write to a key or list item wins over its deletion.
    WriteWinsOverDeletion,
    /// Deleting a container discards edits inside it.
    DeletedContainerDiscardsEdit,
    /// Overwriting a container discards edits inside it.
    OverwrittenContainerDiscardsEdit,
    /// If one key gets two kinds of container, or a container and a plain value, one hides the other.
    KindsDiffer,
    /// Containers of the same kind that are created under one key become one.
    ContainersMerge,
    /// An edit inside a removed container is kept if the container comes back.
    ContainerReturns,
    /// Clearing a container spares the writes that its replica has not seen.
    WriteSurvivesClear,
    /// Adding to a set wins over a removal.
    AddWins,
    /// Setting a flag to `true` wins over `false`.
    TrueWins,
    /// Additions to a counter add up.
    AdditionsAddUp,
    /// Clearing a counter spares a concurrent addition.
    SumSurvivesClear,
    /// Of two moves of one list item, the later one wins.
    LaterMoveWins,
    /// A move does not save a list item from its deletion.
    DeletionWinsOverMove,
    /// Insertions at one place in a list or a text all survive.
    InsertionsBothSurvive,
    /// Text that is typed inside a deleted range survives.
    TypedTextSurvivesDeletion,
}

impl ConflictRule {
    /// Returns a stable name for programs, such as `later-write-wins`.
    pub fn name(self) -> &'static str {
        match self {
            Self::LaterWriteWins => "later-write-wins",
            Self::ReplicaIdBreaksTie => "replica-id-breaks-tie",
            Self::WriteWinsOverDeletion => "write-wins-over-deletion",
            Self::DeletedContainerDiscardsEdit => "deleted-container-discards-edit",
            Self::OverwrittenContainerDiscardsEdit => "overwritten-container-discards-edit",
            Self::KindsDiffer => "kinds-differ",
            Self::ContainersMerge => "containers-merge",
            Self::ContainerReturns => "container-returns",
            Self::WriteSurvivesClear => "write-survives-clear",
            Self::AddWins => "add-wins",
            Self::TrueWins => "true-wins",
            Self::AdditionsAddUp => "additions-add-up",
            Self::SumSurvivesClear => "sum-survives-clear",
            Self::LaterMoveWins => "later-move-wins",
            Self::DeletionWinsOverMove => "deletion-wins-over-move",
            Self::InsertionsBothSurvive => "insertions-both-survive",
            Self::TypedTextSurvivesDeletion => "typed-text-survives-deletion",
        }
    }

    /// Returns the rule as one sentence.
    pub fn sentence(self) -> &'static str {
        match self {
            Self::LaterWriteWins => "Of two concurrent writes, the later one wins.",
            Self::ReplicaIdBreaksTie => {
                "If two concurrent edits have the same time, the higher replica ID wins."
            }
            Self::WriteWinsOverDeletion => "A write wins over a concurrent deletion.",
            Self::DeletedContainerDiscardsEdit => {
                "Deleting an item or a container discards concurrent edits inside it."
            }
            Self::OverwrittenContainerDiscardsEdit => {
                "Overwriting a container discards concurrent edits inside it."
            }
            Self::KindsDiffer => {
                "If concurrent writes to one key differ in kind, the later one hides the other with its contents."
            }
            Self::ContainersMerge => {
                "Containers of one kind that are created concurrently under one key hold the edits of both."
            }
            Self::ContainerReturns => {
                "An edit inside a removed container survives if the container is created again, or if undo removed it."
            }
            Self::WriteSurvivesClear => {
                "Clearing a container deletes only what its replica has seen, so a concurrent write survives."
            }
            Self::AddWins => "Adding an element wins over a concurrent removal.",
            Self::TrueWins => "Setting a flag to true wins over a concurrent false.",
            Self::AdditionsAddUp => "Concurrent additions to a counter add up.",
            Self::SumSurvivesClear => {
                "Clearing a counter removes only the amounts that its replica has seen, so a concurrent addition survives."
            }
            Self::LaterMoveWins => "Of two concurrent moves of an item, the later one wins.",
            Self::DeletionWinsOverMove => {
                "Moving an item does not save it from a concurrent deletion."
            }
            Self::InsertionsBothSurvive => {
                "Concurrent insertions at one place both survive, in the same order on every replica."
            }
            Self::TypedTextSurvivesDeletion => {
                "A deletion removes only the characters that its replica has seen, so text typed among them survives."
            }
        }
    }
}

impl fmt::Display for ConflictRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.sentence())
    }
}
