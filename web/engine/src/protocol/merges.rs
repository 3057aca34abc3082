//! The data of the subject Merges: one merge in detail.

use quorate_sim::wire_struct;

/// A merge, ready for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MergeView {
    /// Who merged, and when.
    pub title: String,
    /// The local set, the received updates, and the result.
    pub operands: Vec<OperandView>,
    /// For the most informative elements: the outcome, and the reason for it.
    pub rules: Vec<(String, String)>,
}

/// An input or the result of a merge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OperandView {
    /// What it is, such as `n1 before`.
    pub title: String,
    /// Its elements and tombstones.
    pub items: Vec<ItemView>,
    /// How many elements `items` omits.
    pub omitted: usize,
    /// Its version vector, shortened if there are many replicas.
    pub version: String,
}

/// An element or a tombstone in a merge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ItemView {
    /// The element.
    pub element: String,
    /// The adds that keep it in the set, or the one that the tombstone removes.
    pub dots: String,
    /// Whether it is a tombstone.
    pub is_tombstone: bool,
    /// Whether one replica removed it while another added it.
    pub is_contested: bool,
}

wire_struct!(MergeView {
    title,
    operands,
    rules
});
wire_struct!(OperandView {
    title,
    items,
    omitted,
    version
});
wire_struct!(ItemView {
    element,
    dots,
    is_tombstone,
    is_contested
});
