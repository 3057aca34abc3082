//! The types of change events.

use alloc::string::String;
use alloc::vec::Vec;

use crate::doc::{FormattedOp, Json, TextOp};

/// A change to one value of a document, with the value before and after the step (transaction).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The path to the changed value: the name of the top-level container, then the keys within it. The last part is a
    /// map key, a list item or a set element.
    pub path: Vec<Step>,
    /// The value before the change, or `None` if there was none or the change edits a text.
    pub old: Option<Json>,
    /// The value after the change, or `None` if it was deleted or the change edits a text. For a moved list item, it
    /// equals `old`.
    pub new: Option<Json>,
}

/// One part of the path of a [`Change`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A top-level container name, a map key or a set element.
    Name(String),
    /// An item of a list.
    Item {
        /// The item's ID, which stays the same when the item moves.
        name: Vec<u8>,
        /// The item's index after the change, or `None` if it was deleted.
        index: Option<usize>,
    },
}

/// A [`Change`] to a document, with the list indices and text edits needed to repeat it on your own non-CRDT copy of
/// the data, such as a UI model.
///
/// Apply the patches of a step in order. For a list item, take it out at `from`, then put it in at `to`: an
/// insertion has only `to`, a deletion only `from`, and a move has both. For a text, apply the operations in
/// `text`. Any other patch sets or deletes the value at its path.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Patch {
    /// The path of the changed value, with its old and new contents.
    pub change: Change,
    /// How many steps of the previous patch's path come before `change.path`. Zero, except in the npm binding.
    #[doc(hidden)]
    pub shared: usize,
    /// Whether the old and new value were left empty. False, except in the npm binding.
    #[doc(hidden)]
    pub omits_values: bool,
    /// The index of a deleted or moved item, after the patches before this one.
    pub from: Option<usize>,
    /// The index that an inserted or moved item gets, after the patches before this one.
    pub to: Option<usize>,
    /// The edits within a text. If there are any, the change has neither an old nor a new value.
    pub text: Vec<TextOp>,
    /// The same edits with their attributes, or nothing if they involve none. If only the formatting has changed,
    /// `text` retains the whole text.
    pub formatted: Vec<FormattedOp>,
}

impl Patch {
    pub(super) const EMPTY: Self = Self {
        change: Change {
            path: Vec::new(),
            old: None,
            new: None,
        },
        shared: 0,
        omits_values: false,
        from: None,
        to: None,
        text: Vec::new(),
        formatted: Vec::new(),
    };
}
