//! The fate of the values that [`Action::Write`](crate::Action::Write) appends to the log.

use quorate_base::{Micros, NodeId};

/// A write that a leader accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Write {
    /// The value. The first write has 1, the second 2, and so on.
    pub value: u64,
    /// The leader that accepted it.
    pub leader: NodeId,
    /// The index of its log entry.
    pub index: u64,
    /// The term of its log entry.
    pub term: u64,
    /// The nodes that have the entry, including those that are down.
    pub holders: Vec<NodeId>,
    /// Whether the entry is committed.
    pub is_committed: bool,
    /// Whether a later leader has committed an entry that rules this one out.
    pub is_superseded: bool,
    /// Whether its leader was connected to fewer than a majority of the voters when it accepted the write.
    pub is_from_minority: bool,
    /// The nodes on which the entries of a later leader have replaced it.
    pub overwritten_on: Vec<NodeId>,
    /// When any of this last changed.
    pub changed_at: Micros,
}

/// Returns the letter that stands for the [`Write`] with this value: A, B and so on, and A again after Z.
pub fn letter(value: u64) -> char {
    char::from(b'A' + (value.saturating_sub(1) % 26) as u8)
}

/// The number of writes that have a letter of their own.
pub(crate) const LETTERS: usize = 26;

/// Returns the position among the writes of a run of the first one with this [`letter`].
pub(crate) fn position(letter: &str) -> Option<usize> {
    match letter.as_bytes() {
        [letter @ b'A'..=b'Z'] => Some(usize::from(letter - b'A')),
        _ => None,
    }
}
