//! The fault model: decides whether an invariant violation is a bug or an expected loss.
//!
//! Quorate's guarantees depend on assumptions: a disk keeps what it reported as synced, a node restarts with its data,
//! and clock drift is bounded. A fault *inside* the model (message loss, delay, partition, crash, pause) breaks no
//! assumption, so any violation that it causes is a bug. A fault *outside* the model may cause a violation, which is
//! then an expected loss.
//!
//! So that expected losses hide no bugs, a violation counts as one only if an assumption was really broken before it,
//! and the violated invariant depends on that assumption.

use std::collections::BTreeSet;
use std::fmt;

use quorate_base::{Micros, NodeId};
use serde::{Deserialize, Serialize};

use crate::observer::{Invariant, InvariantGroup};
use crate::scenario::action::{Action, DiskChange, Target};
use crate::scenario::{ClockSpec, Scenario};

/// An assumption of the fault model, on which Quorate's guarantees depend.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Assumption {
    /// Data that a disk reports as synced survives a crash.
    SyncedIsDurable,
    /// A node that restarts with its old ID still has the contents of its disks.
    IdentityKeepsItsDisk,
    /// Clock drift stays within the configured bound, and clocks do not jump.
    DriftIsBounded,
    /// A quorum of the voters never loses its disks.
    QuorumKeepsItsDisks,
}

impl Assumption {
    /// Returns advice on how an operator avoids breaking this assumption, or `None` if there is no such advice.
    pub const fn remedy(self) -> Option<&'static str> {
        match self {
            Self::IdentityKeepsItsDisk => Some(
                "do not restart a node that has lost its disk: remove it from the group, then add it \
                 again as a new member",
            ),
            _ => None,
        }
    }
}

/// The kind of state that was lost when an assumption of the fault model was broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Loss {
    /// A voter's votes, acknowledgements and log.
    Log,
    /// A replica's state.
    Replica,
    /// The accuracy of the clock that measures leases.
    Time,
}

/// A record of a broken assumption of the fault model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Breach {
    /// The assumption about disks or clocks that Quorate's guarantees rely on, and that the simulated fault broke.
    pub assumption: Assumption,
    /// The node at which the assumption was broken.
    pub node: NodeId,
    /// The kind of state that was lost.
    pub loss: Loss,
    /// The simulated time at which the assumption was broken.
    pub at: Micros,
    /// The number of the event in which the assumption was broken.
    pub event: u64,
}

/// The result of a run: clean, a bug, or a loss caused by a fault outside the fault model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// No invariant broke.
    Clean,
    /// An invariant was violated although all its assumptions held, which indicates a bug.
    Violated {
        /// The violated invariant.
        invariant: Invariant,
        /// A description of how the invariant was violated.
        witness: String,
    },
    /// An invariant was violated after an assumption that it depends on had been broken.
    ExpectedLoss {
        /// The broken assumption, with the node and the time.
        breach: Breach,
        /// The violated invariant.
        invariant: Invariant,
        /// A description of how the invariant was violated.
        witness: String,
    },
}

/// The assumptions and invariants that were broken in a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct FaultLog {
    /// In order of time; one per assumption, node and kind of loss.
    breaches: Vec<Breach>,
    /// In order of time; the first of each invariant.
    violations: Vec<Violation>,
    /// Voters that have lost a disk.
    without_disk: BTreeSet<NodeId>,
}

#[derive(Clone, Debug)]
struct Violation {
    invariant: Invariant,
    witness: String,
    event: u64,
}

/// The invariants that depend on clocks: those about lease reads, and about how soon and how long there is a leader.
/// All others hold regardless of the clocks (§5.6 of the Raft paper).
const CLOCK_DEPENDENT: [Invariant; 4] = [
    Invariant::LeaseSafety,
    Invariant::Linearizability,
    Invariant::BoundedChurn,
    Invariant::Liveness,
];

impl FaultLog {
    /// Records a broken assumption, unless the same breach is already known.
    pub(crate) fn broke(&mut self, breach: Breach) {
        let key = |breach: &Breach| (breach.assumption, breach.node, breach.loss);
        if !self.breaches.iter().any(|known| key(known) == key(&breach)) {
            self.breaches.push(breach);
        }
    }

    /// Records that a voter lost its disk. Returns whether a majority of the `voters` have now lost theirs.
    pub(crate) fn lost_disk(&mut self, node: NodeId, voters: u32) -> bool {
        self.without_disk.insert(node);
        self.without_disk.len() > voters as usize / 2
    }

    /// Records the violation of an invariant in `event`, unless that invariant was violated before.
    pub(crate) fn violated(&mut self, invariant: Invariant, witness: &str, event: u64) {
        let is_known = self
            .violations
            .iter()
            .any(|known| known.invariant == invariant);
        if !is_known {
            self.violations.push(Violation {
                invariant,
                witness: witness.to_owned(),
                event,
            });
        }
    }

    /// Returns the broken assumptions in chronological order.
    pub(crate) fn breaches(&self) -> &[Breach] {
        &self.breaches
    }

    /// Classifies the run. The first violation that no breach explains is a bug. If breaches explain all violations,
    /// the first one is reported as an expected loss.
    pub(crate) fn verdict(&self) -> Verdict {
        let mut expected = None;
        for violation in &self.violations {
            let (invariant, witness) = (violation.invariant, violation.witness.clone());
            let explains =
                |breach: &&Breach| breach.event <= violation.event && breach.explains(invariant);
            let Some(breach) = self.breaches.iter().find(explains).cloned() else {
                return Verdict::Violated { invariant, witness };
            };
            expected.get_or_insert(Verdict::ExpectedLoss {
                breach,
                invariant,
                witness,
            });
        }
        expected.unwrap_or(Verdict::Clean)
    }
}

impl Breach {
    /// Returns whether this breach can cause a violation of `invariant`.
    fn explains(&self, invariant: Invariant) -> bool {
        match self.loss {
            // Leadership, membership and scaling orders all depend on the log.
            Loss::Log => true,
            // A replica that lost its own events can violate the invariants of the sets, and of draining.
            Loss::Replica => {
                invariant.group() == InvariantGroup::Sets || invariant == Invariant::SafeDrain
            }
            Loss::Time => CLOCK_DEPENDENT.contains(&invariant),
        }
    }
}

impl<N> Action<N> {
    /// Returns the assumption of the fault model that injecting this fault may break, or `None` if Quorate is designed
    /// to tolerate it.
    pub fn may_break(&self, clocks: &ClockSpec) -> Option<Assumption> {
        match self {
            Self::RestartEmpty { .. } | Self::LoseDisk { .. } => {
                Some(Assumption::IdentityKeepsItsDisk)
            }
            Self::Disk(DiskChange { lying_permille, .. }) => {
                let skips_syncs = lying_permille.is_some_and(|permille| permille > 0);
                skips_syncs.then_some(Assumption::SyncedIsDurable)
            }
            Self::Drift { ppm, .. } => {
                let exceeds_bound = ppm.unsigned_abs() > clocks.bound_ppm;
                exceeds_bound.then_some(Assumption::DriftIsBounded)
            }
            Self::Jump { by, .. } => (*by != 0).then_some(Assumption::DriftIsBounded),
            _ => None,
        }
    }
}

impl Scenario {
    /// Returns the assumptions that the scenario's settings and actions may break. The set is empty if every fault is
    /// within the fault model.
    pub fn may_break(&self) -> BTreeSet<Assumption> {
        let mut broken: BTreeSet<Assumption> = self
            .actions
            .iter()
            .filter_map(|timed| timed.action.may_break(&self.clocks))
            .collect();
        let (clocks, faults) = (&self.clocks, &self.faults);
        let jumps = faults.jump_interval > Micros::ZERO && faults.jump_max > Micros::ZERO;
        if jumps || clocks.max_drift_ppm > clocks.bound_ppm {
            broken.insert(Assumption::DriftIsBounded);
        }
        if self.disk.lying_permille > 0 {
            broken.insert(Assumption::SyncedIsDurable);
        }
        if self.may_erase_quorum() {
            broken.insert(Assumption::QuorumKeepsItsDisks);
        }
        broken
    }

    /// Returns whether the actions may erase the disks of a majority of the voters.
    fn may_erase_quorum(&self) -> bool {
        let emptied = self.actions.iter().filter_map(|timed| match timed.action {
            Action::LoseDisk { node } | Action::RestartEmpty { node } => Some(node),
            _ => None,
        });
        let ids = emptied.clone().filter_map(Target::id);
        let voters: BTreeSet<NodeId> = ids.filter(|id| id.0 <= u64::from(self.voters)).collect();
        // Each mention of the leader may be another voter.
        let roles = emptied.filter(|node| node.id().is_none()).count();
        voters.len() + roles > self.voters as usize / 2
    }
}

impl fmt::Display for Assumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::SyncedIsDurable => "synced writes survive a crash",
            Self::IdentityKeepsItsDisk => "a node that restarts with its old ID keeps its data",
            Self::DriftIsBounded => "clocks drift within the stated bound and do not jump",
            Self::QuorumKeepsItsDisks => "a quorum of the voters keeps its disks",
        })
    }
}

impl fmt::Display for Breach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            assumption,
            node,
            at,
            ..
        } = self;
        write!(
            f,
            "at {at} s, {node} broke the assumption that {assumption}"
        )
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Clean => f.write_str("every invariant held"),
            Self::Violated { invariant, witness } => {
                write!(f, "violated: {invariant}: {witness}")
            }
            Self::ExpectedLoss {
                breach,
                invariant,
                witness,
            } => {
                write!(f, "expected loss: {invariant}: {witness}; cause: {breach}")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    fn breach(assumption: Assumption, loss: Loss, event: u64) -> Breach {
        Breach {
            assumption,
            node: NodeId(3),
            loss,
            at: Micros::from_secs(2),
            event,
        }
    }

    #[test]
    fn a_loss_is_expected_only_after_the_assumption_broke() {
        let mut log = FaultLog::default();
        assert_eq!(log.verdict(), Verdict::Clean);
        log.broke(breach(Assumption::SyncedIsDurable, Loss::Log, 10));
        assert_eq!(log.verdict(), Verdict::Clean);
        log.violated(Invariant::ElectionSafety, "two leaders", 10);
        assert_eq!(
            log.verdict().to_string(),
            "expected loss: Election Safety: two leaders; cause: at 2.000 s, n3 broke the \
             assumption that synced writes survive a crash"
        );
        let mut log = FaultLog::default();
        log.violated(Invariant::ElectionSafety, "two leaders", 9);
        log.broke(breach(Assumption::SyncedIsDurable, Loss::Log, 10));
        assert_matches!(log.verdict(), Verdict::Violated { .. });
    }

    #[test]
    fn an_assumption_explains_only_what_rests_on_it() {
        let verdict = |loss, invariant| {
            let mut log = FaultLog::default();
            log.broke(breach(Assumption::IdentityKeepsItsDisk, loss, 1));
            log.violated(invariant, "", 2);
            matches!(log.verdict(), Verdict::ExpectedLoss { .. })
        };
        assert!(verdict(Loss::Replica, Invariant::Convergence));
        assert!(!verdict(Loss::Replica, Invariant::LogMatching));
        assert!(verdict(Loss::Log, Invariant::LogMatching));
        for invariant in Invariant::ALL {
            assert_eq!(
                verdict(Loss::Time, invariant),
                CLOCK_DEPENDENT.contains(&invariant)
            );
        }
    }

    #[test]
    fn one_violation_that_nothing_explains_is_a_bug() {
        let mut log = FaultLog::default();
        log.broke(breach(Assumption::IdentityKeepsItsDisk, Loss::Replica, 1));
        log.violated(Invariant::Convergence, "", 2);
        log.violated(Invariant::StateMachineSafety, "bad", 3);
        let invariant = Invariant::StateMachineSafety;
        let witness = "bad".into();
        assert_eq!(log.verdict(), Verdict::Violated { invariant, witness });
    }

    #[test]
    fn a_quorum_is_lost_with_its_last_disk_and_a_disk_is_lost_once() {
        let mut log = FaultLog::default();
        let lost = [1, 1, 2, 2, 3].map(|node| log.lost_disk(NodeId(node), 5));
        assert_eq!(lost, [false, false, false, false, true]);
    }
}
