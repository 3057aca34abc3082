//! Rare situations that a run can reach.
//!
//! A clean fuzz campaign says nothing about code that none of its runs executed. Every run therefore counts
//! the situations in which replicated systems tend to fail, and a campaign reports those it never reached.

/// Declares each situation once: its variant, its machine-readable name and its description.
macro_rules! situations {
    ($($variant:ident $name:literal $description:literal,)*) => {
        /// A rare situation that a run can reach, counted to measure fuzzing coverage.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum Situation {
            $(#[doc = $description] $variant,)*
        }

        impl Situation {
            /// All rare situations that the fuzzer counts to measure its coverage. Later releases may add more.
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// Returns the situation's name in JSON.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)*
                }
            }

            /// Returns a human-readable description of the situation.
            pub const fn description(self) -> &'static str {
                match self {
                    $(Self::$variant => $description,)*
                }
            }
        }
    };
}

situations! {
    LogTruncated "log_truncated" "a leader overwrote a follower's uncommitted entries",
    SnapshotInstalled "snapshot_installed" "a snapshot was installed",
    RestartFromSnapshot "restart_from_snapshot" "a node restarted from a snapshot",
    TornWrite "torn_write" "a crash tore a write to the log",
    AllNodesDown "all_nodes_down" "every node was down at once",
    TombstonesPruned "tombstones_pruned" "tombstones were pruned",
    SilentReplicaFenced "silent_replica_fenced" "a silent replica was fenced",
    ReplicaReadmitted "replica_readmitted" "a replica was readmitted",
    ReplicaReopened "replica_reopened" "a closed replica returned with events that no other replica had",
    WorkerLed "worker_led" "a worker became the leader",
    WorkerStopped "worker_stopped" "a worker was scaled in",
    LeaderScaledIn "leader_scaled_in" "the leader removed itself from the Raft group",
    WorkerRejoined "worker_rejoined" "a node that had been scaled in rejoined the Raft group",
    ThirdCycle "third_cycle" "a worker was scaled in for the third time",
    CrashWhileDraining "crash_while_draining" "a worker crashed while it was draining",
    LeaderChangedDuringOrder "leader_changed_during_order" "the leader changed while a scaling order was open",
    OrderAbandoned "order_abandoned" "a scaling order was abandoned",
}

impl Situation {
    /// Returns the bit that stands for this situation in [`Situations`].
    const fn bit(self) -> u64 {
        1 << (self as u32)
    }
}

/// The set of rare situations that one simulation run has reached, used to measure fuzzing coverage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Situations(u64);

impl Situations {
    /// Returns whether the run has reached a situation.
    pub const fn contains(self, situation: Situation) -> bool {
        self.0 & situation.bit() != 0
    }

    /// Returns the situations reached, in the order of [`Situation::ALL`].
    pub fn iter(self) -> impl Iterator<Item = Situation> {
        let all = Situation::ALL.iter().copied();
        all.filter(move |situation| self.contains(*situation))
    }

    /// Records that the run has reached a situation.
    pub(crate) const fn insert(&mut self, situation: Situation) {
        self.0 |= situation.bit();
    }
}
