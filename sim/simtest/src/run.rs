//! The result of a simulated run: its steps, its coverage, or a violation.

use std::fmt;

use quorate_base::{Micros, NodeId};

/// A run in which the nodes kept all their guarantees.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Run {
    /// What the state machines did, ordered by the number of commands that they had executed.
    pub(crate) steps: Vec<Step>,
    /// How often notable situations occurred.
    pub coverage: Coverage,
}

/// The number of an instance of the state machine. Every start and every restore creates one.
pub(crate) type Instance = usize;

/// One step of the instances of a state machine, which advance together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Every live instance executes the command with this number.
    Command(usize),
    /// A node starts from the initial state.
    Start { instance: Instance, node: NodeId },
    /// A node loads the snapshot of another instance.
    Restore {
        instance: Instance,
        node: NodeId,
        from: Instance,
    },
    /// An instance executes no further command.
    End(Instance),
}

/// How often notable situations occurred in a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Coverage {
    /// Commands that were executed.
    pub commands: usize,
    /// Reads that were answered.
    pub reads: usize,
    /// Commands that were refused.
    pub refusals: usize,
    /// Commands whose outcome the client did not learn.
    pub unknown_outcomes: usize,
    /// Terms that had a leader.
    pub elections: usize,
    /// Restarts that found a torn write in the journal.
    pub torn_writes: usize,
    /// Renames that a power failure undid.
    pub lost_renames: usize,
    /// Nodes that stopped because a write or a sync failed.
    pub storage_failures: usize,
    /// Disks that were lost.
    pub lost_disks: usize,
    /// Snapshots that a running node loaded from a leader.
    pub installed_snapshots: usize,
    /// Membership changes that succeeded.
    pub membership_changes: usize,
    /// Snapshots that could not be written.
    pub failed_snapshots: usize,
    /// Nodes that stopped accepting entries because their state machine was behind.
    pub backlogs: usize,
    /// Groups that were restored from a backup.
    pub restores: usize,
    /// Nodes that refused the data of a newer application version.
    pub refused_rollbacks: usize,
    /// Clocks that were set wrong.
    pub wrong_clocks: usize,
    /// Snapshots that did not fit on their disk.
    pub oversized_snapshots: usize,
    /// Restarts that continued from a durable state.
    pub resumed_states: usize,
    /// Nodes that reported a disk that hangs.
    pub hung_disks: usize,
    /// Nodes that slowed commands down during a snapshot.
    pub throttles: usize,
    /// Snapshots for a member that had not caught up with the last one.
    pub repeated_transfers: usize,
    /// Links that closed although both nodes were running.
    pub broken_links: usize,
    /// Founders that were first given other voters or another initial state than the rest.
    pub stray_founders: usize,
    /// Nodes that stopped because a majority outvoted their results.
    pub divergences: usize,
    /// Those among them that ran again, after a replay with correct code.
    pub repaired_divergences: usize,
}

/// A guarantee that the simulated nodes have broken. It is a bug in Quorate, whatever the state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Violation {
    /// The simulated time at which it was detected.
    pub at: Micros,
    /// A description of the violation.
    pub description: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "after {} s, {}", self.at, self.description)
    }
}

impl std::error::Error for Violation {}
