//! One merge in detail: what each replica knew of each add.

use quorate_base::NodeId;
use quorate_sim::{wire_enum, wire_struct};

/// A merge, ready for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MergeView {
    /// Who merged, and when.
    pub title: String,
    /// The replica that merged.
    pub node: NodeId,
    /// The replica that sent the delta or the full state.
    pub from: NodeId,
    /// The ID of each add that has a column.
    pub adds: Vec<String>,
    /// The index in `adds` of the add that [`MergeTable::rule`] explains.
    pub deciding: usize,
    /// How many elements the merge affected beyond those in the columns.
    pub omitted: usize,
    /// The merge in Quorate's set.
    pub ours: MergeTable,
    /// The same merge in the classic set, if a story compares the two.
    pub classic: Option<MergeTable>,
}

/// A merge in one kind of set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MergeTable {
    /// A cell for each add: on the replica before the merge, in the message, and on the replica afterwards.
    pub rows: Vec<Vec<Cell>>,
    /// The fact that decided the merge.
    pub rule: String,
    /// What follows from it.
    pub consequence: String,
}

/// What a replica knows of one add.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The kind of knowledge.
    pub knowledge: Knowledge,
    /// The cell's text: the element, or a label for the kind of knowledge.
    pub text: String,
    /// A second line, which may be empty.
    pub note: String,
}

/// The kinds of cells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Knowledge {
    /// It holds the add.
    Held,
    /// It has a tombstone for the add.
    Tombstone,
    /// It has seen the add, and does not hold it.
    Seen,
    /// It knows nothing of the add.
    Unknown,
    /// This merge has removed the add, without a tombstone.
    Removed,
    /// It holds an add that was removed.
    Resurrected,
}

wire_struct!(MergeView {
    title,
    node,
    from,
    adds,
    deciding,
    omitted,
    ours,
    classic,
});
wire_struct!(MergeTable {
    rows,
    rule,
    consequence
});
wire_struct!(Cell {
    knowledge,
    text,
    note
});
wire_enum!(Knowledge {
    0 Held,
    1 Tombstone,
    2 Seen,
    3 Unknown,
    4 Removed,
    5 Resurrected,
});
