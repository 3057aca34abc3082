//! The settings of a simulated run.

/// The kinds of faults that a run may inject. Each seed uses a random subset of them. All are on by default.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the switches are independent"
)]
pub struct Faults {
    /// Processes are killed or drained, and restarted, also for upgrades and rollbacks. Their unsynced writes survive.
    pub crashes: bool,
    /// One machine or all lose power. Unsynced writes are torn or lost, and so are unsynced renames. No link closes.
    pub power_failures: bool,
    /// Links are reset, also all at once or again and again. They are cut, or stalled or congested in one direction.
    pub partitions: bool,
    /// Processes, their disks or their state machines stand still for a while. Snapshots may be slow, and one clock
    /// may jump.
    pub pauses: bool,
    /// Disks fill up, and syncs and reads fail. The data of a failed sync stays readable, but never becomes durable.
    pub disk_errors: bool,
    /// A node of a group of three or more restarts with an empty disk, or diverges, and is then replaced. At the end,
    /// the group may be restored from a backup.
    pub lost_disks: bool,
    /// Members are replaced or demoted, leadership is transferred, and nodes and clients of an earlier group return.
    /// A founder is given other voters, and a second process uses a member's ID.
    pub membership_changes: bool,
}

impl Faults {
    /// Allows every kind of fault.
    pub const fn all() -> Self {
        Self::each(true)
    }

    /// Allows no fault. Nodes still take snapshots.
    pub const fn none() -> Self {
        Self::each(false)
    }

    const fn each(is_on: bool) -> Self {
        Self {
            crashes: is_on,
            power_failures: is_on,
            partitions: is_on,
            pauses: is_on,
            disk_errors: is_on,
            lost_disks: is_on,
            membership_changes: is_on,
        }
    }
}

impl Default for Faults {
    fn default() -> Self {
        Self::all()
    }
}

/// The group that a run simulates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Setup {
    /// The number of voters, from 1 to [`Setup::MAX_NODES`].
    pub nodes: usize,
    /// The faults to inject.
    pub faults: Faults,
    /// The bug to inject into every node, for mutation tests.
    #[cfg(feature = "mutants")]
    pub injected_bug: Option<quorate_host::Bug>,
    /// Whether replies can overtake each other, and leftover nodes ask joining nodes for votes.
    #[cfg(feature = "mutants")]
    #[doc(hidden)]
    pub has_stragglers: bool,
}

impl Setup {
    /// The size of the largest group.
    pub const MAX_NODES: usize = 9;

    /// Creates a group of `nodes` voters with all faults.
    pub const fn new(nodes: usize) -> Self {
        Self {
            nodes,
            faults: Faults::all(),
            #[cfg(feature = "mutants")]
            injected_bug: None,
            #[cfg(feature = "mutants")]
            has_stragglers: false,
        }
    }
}
