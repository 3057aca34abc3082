//! Describes one merge for display: the local state, the received updates, the result, and the rule for each element.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, VersionVector};

use super::label;

/// A record, for display, of a merge in which a simulated replica of the replicated set received at least one add or
/// removal. Of a large set it lists only a few elements, contested ones first.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Merge {
    /// The simulated time of the merge.
    pub at: Micros,
    /// The number of the event in which the merge happened.
    pub event: u64,
    /// The node that merged.
    pub node: NodeId,
    /// The node that sent the message.
    pub from: NodeId,
    /// Whether the message was a full state instead of a delta.
    pub is_full_state: bool,
    /// Whether a live element or one of its dots changed.
    pub changes_elements: bool,
    /// The replica before the merge.
    pub local: Operand,
    /// The message, with any buffered deltas that it unblocked.
    pub received: Operand,
    /// The replica after the merge.
    pub result: Operand,
    /// The merge's effect on each affected element, most informative first. Never empty.
    pub outcomes: Vec<Outcome>,
    /// How many elements were affected, including those that `outcomes` omits.
    pub affected: usize,
}

/// The elements and tombstones of the replicated set in one input or in the result of a merge, for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Operand {
    /// Live elements and tombstones, sorted by name.
    pub items: Vec<Item>,
    /// How many elements `items` omits.
    pub omitted: usize,
    /// The version vector of the events that the operand covers.
    pub version: VersionVector,
}

/// A live element or a tombstone of the replicated set, as listed in the display of a merge.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Item {
    /// The element.
    pub element: String,
    /// The dots of the adds that keep the element live, or the dot of its removal.
    pub dots: Vec<Dot>,
    /// Whether the item is a tombstone.
    pub is_tombstone: bool,
    /// For a tombstone, the first of the adds that it removes.
    pub removed: Option<Dot>,
}

/// The effect of a merge on one element of the replicated set, with the add-wins rule that decided it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outcome {
    /// The element.
    pub element: String,
    /// The rule that applied.
    pub rule: Rule,
    /// The dot of the add that the rule concerns: the live add, or else the removed one.
    pub add: Dot,
}

/// The rule that decided whether an element is in an add-wins set after a merge, such as an add winning over a
/// concurrent removal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// The add was concurrent with a removal, so the element is in the set.
    AddWins {
        /// The removal.
        removal: Dot,
        /// An earlier add, which the removal had seen.
        removed: Dot,
    },
    /// The message lists the add as live, but the replica had already removed it.
    StaysRemoved,
    /// Two adds were concurrent, and the element keeps both dots.
    BothAdded {
        /// The other add.
        other: Dot,
    },
    /// A removal had seen every add of the element.
    Removed {
        /// The removal, unless the sender had already pruned its tombstone.
        removal: Option<Dot>,
    },
    /// The add is new to the replica, and so is the element.
    Added,
    /// The element was present and remains so, but its dots changed.
    Renewed,
    /// A removal arrived for an element that the replica did not hold.
    AlreadyAbsent {
        /// The removal.
        removal: Dot,
    },
}

impl Rule {
    /// Returns whether the replicas had made conflicting edits.
    pub(crate) const fn is_conflict(self) -> bool {
        matches!(self, Self::AddWins { .. })
    }

    /// Ranks the rule by how informative it is to show. Higher is more informative.
    pub(super) const fn weight(self) -> u8 {
        match self {
            Self::AddWins { .. } => 5,
            Self::StaysRemoved => 4,
            Self::BothAdded { .. } => 3,
            Self::Removed { .. } => 2,
            Self::Added => 1,
            Self::Renewed | Self::AlreadyAbsent { .. } => 0,
        }
    }
}

impl Merge {
    /// Returns an element that one replica removed while another added it, if the merge resolved such a conflict.
    pub fn conflict(&self) -> Option<&str> {
        let first = self.outcomes.first();
        let conflict = first.filter(|outcome| outcome.rule.is_conflict())?;
        Some(&conflict.element)
    }

    /// Returns a short description of the merge, such as `+milk −bread from n3` or `the full state of n3 (+milk)`.
    pub fn summary(&self) -> String {
        let is_added = |element: &str| {
            let mut items = self.received.items.iter();
            items.any(|item| item.element == element && !item.is_tombstone)
        };
        let changes = self
            .outcomes
            .iter()
            .map(|Outcome { element, .. }| (element.clone(), is_added(element)));
        let (changes, from) = (label::of_changes(changes, self.affected), self.from);
        if self.is_full_state {
            format!("the full state of {from} ({changes})")
        } else {
            format!("{changes} from {from}")
        }
    }

    /// Returns a key that ranks merges by their most informative rule, and then by the number of affected elements.
    pub(super) fn weight(&self) -> (Option<u8>, usize) {
        let first = self.outcomes.first();
        (first.map(|outcome| outcome.rule.weight()), self.affected)
    }
}
