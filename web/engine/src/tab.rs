//! The panels of the inspector, by name.

use quorate_sim::wire_enum;

/// One of the panels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tab {
    /// The replicated log.
    Raft,
    /// The replicated sets.
    Sets,
    /// The tombstones of the sets, and pruning.
    Tombstones,
    /// Load and decisions.
    Scaling,
    /// What must always hold.
    Invariants,
    /// What happened.
    Events,
    /// What can be learned from it.
    Lessons,
    /// The gallery of famous bugs.
    Bugs,
}

wire_enum!(Tab {
    0 Raft,
    1 Sets,
    2 Scaling,
    3 Invariants,
    4 Events,
    5 Lessons,
    6 Tombstones,
    7 Bugs,
});

impl Tab {
    /// All of them, in order.
    pub const ALL: [Self; 8] = [
        Self::Raft,
        Self::Sets,
        Self::Tombstones,
        Self::Scaling,
        Self::Invariants,
        Self::Events,
        Self::Lessons,
        Self::Bugs,
    ];

    /// What the tab says.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Raft => "Raft",
            Self::Sets => "Sets",
            Self::Tombstones => "Tombstones",
            Self::Scaling => "Scaling",
            Self::Invariants => "Invariants",
            Self::Events => "Events",
            Self::Lessons => "Lessons",
            Self::Bugs => "Bugs",
        }
    }

    /// Its name in links.
    pub fn slug(self) -> &'static str {
        self.id().trim_start_matches("tab-")
    }

    /// The id of its button.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Raft => "tab-raft",
            Self::Sets => "tab-sets",
            Self::Tombstones => "tab-tombstones",
            Self::Scaling => "tab-scaling",
            Self::Invariants => "tab-invariants",
            Self::Events => "tab-events",
            Self::Lessons => "tab-lessons",
            Self::Bugs => "tab-bugs",
        }
    }

    /// The tab that a key of the tab list leads to; `None` if the key is not one of them.
    pub fn after_key(self, key: &str) -> Option<Self> {
        let last = Self::ALL.len() - 1;
        let here = Self::ALL.iter().position(|tab| *tab == self)?;
        let there = match key {
            "ArrowRight" if here == last => 0,
            "ArrowRight" => here + 1,
            "ArrowLeft" if here == 0 => last,
            "ArrowLeft" => here - 1,
            "Home" => 0,
            "End" => last,
            _ => return None,
        };
        Some(Self::ALL[there])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arrows_go_round_and_other_keys_go_nowhere() {
        assert_eq!(Tab::Raft.after_key("ArrowLeft"), Some(Tab::Bugs));
        assert_eq!(Tab::Bugs.after_key("ArrowRight"), Some(Tab::Raft));
        assert_eq!(Tab::Sets.after_key("ArrowRight"), Some(Tab::Tombstones));
        assert_eq!(Tab::Sets.after_key("End"), Some(Tab::Bugs));
        assert_eq!(Tab::Sets.after_key("Enter"), None);
    }
}
