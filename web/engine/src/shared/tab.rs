//! The panels beside the stage. Each is behind a disclosure, and at most one is open.

use quorate_sim::wire_enum;

/// One of the panels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tab {
    /// The replicated log.
    Raft,
    /// The tombstones of the sets, and pruning.
    Tombstones,
    /// Load and decisions.
    Scaling,
    /// What must always hold.
    Invariants,
    /// What happened.
    Events,
    /// The list of famous bugs.
    Bugs,
    /// The scenario, its settings, and ways to save and share it.
    Scenario,
}

wire_enum!(Tab {
    0 Raft,
    2 Scaling,
    3 Invariants,
    4 Events,
    6 Tombstones,
    7 Bugs,
    8 Scenario,
});

impl Tab {
    /// All of them, in order.
    pub const ALL: [Self; 7] = [
        Self::Raft,
        Self::Tombstones,
        Self::Scaling,
        Self::Invariants,
        Self::Events,
        Self::Bugs,
        Self::Scenario,
    ];

    /// The label of its disclosure.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Raft => "Replication progress",
            Self::Tombstones => "Pruning and its cost",
            Self::Scaling => "Load and capacity",
            Self::Invariants => "Invariants",
            Self::Events => "Events",
            Self::Bugs => "Injected bugs",
            Self::Scenario => "Scenario",
        }
    }

    /// Its name in links.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Raft => "raft",
            Self::Tombstones => "tombstones",
            Self::Scaling => "scaling",
            Self::Invariants => "invariants",
            Self::Events => "events",
            Self::Bugs => "bugs",
            Self::Scenario => "scenario",
        }
    }
}
