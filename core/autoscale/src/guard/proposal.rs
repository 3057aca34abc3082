//! What the guards look at, and what is left of a proposal after each of them.

use super::{Bounds, GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::rules::Rules;
use crate::{Action, Executed, Fleet, Observation, Rule};

/// The input to the guards, the safety limits on a scaling decision: the observed fleet, the size that the strategy
/// proposed, and the time.
#[derive(Clone, Copy, Debug)]
pub struct GuardInput<'a> {
    /// The snapshot of the fleet that is being evaluated.
    pub observation: &'a Observation,
    /// The node counts and resource usage, aggregated from `observation`.
    pub fleet: &'a Fleet,
    /// The current number of nodes, including those that are still starting.
    pub current: u32,
    /// The number of nodes that the strategy proposes.
    pub proposed: u32,
    /// The time of the evaluation.
    pub now: Micros,
}

/// The size of the fleet as it is, and as it shall be after the guards so far.
#[derive(Clone, Copy, Debug)]
pub(super) struct Proposal {
    pub(super) current: u32,
    pub(super) target: u32,
    pub(super) rules: Rules,
}

impl Proposal {
    /// The target, or the current size if that is larger: no node is removed.
    pub(super) fn without_removal(self) -> u32 {
        self.target.max(self.current)
    }

    /// The change that a mutant charges before it was made.
    pub(super) const fn as_if_executed(self, at: Micros) -> Executed {
        Executed {
            from: self.current,
            to: self.target,
            at,
        }
    }

    /// Goes on from what the verdict left.
    pub(super) const fn accept(&mut self, verdict: GuardVerdict) -> GuardVerdict {
        self.target = verdict.after;
        verdict
    }

    /// Brings the target inside the bounds.
    pub(super) fn clamp_to(self, bounds: Bounds) -> GuardVerdict {
        let before = self.target;
        let after = if self.rules.keep(Rule::BoundsHold) {
            bounds.clamp(before)
        } else {
            before
        };
        let reason = match Action::between(before, after) {
            Action::In => GuardReason::MaxNodes,
            Action::Out => GuardReason::MinNodes,
            Action::None => GuardReason::Passed,
        };
        GuardVerdict {
            reason,
            before,
            after,
            frees_at: None,
            numbers: GuardNumbers::Bounds(bounds),
        }
    }
}
