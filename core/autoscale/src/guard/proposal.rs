//! The input to the guards, and the proposal that passes from one guard to the next.
//!
//! A strategy proposes a fleet size. Each guard then applies one limit, and returns the result as a verdict.

use super::{Bounds, GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::{Action, Bug, Executed, Fleet, Observation};

/// The input to the guards: the observed fleet, the size that the strategy proposed, and the time.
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

/// The current fleet size, and the target size after the guards that have been applied so far.
#[derive(Clone, Copy, Debug)]
pub(super) struct Proposal {
    pub(super) current: u32,
    pub(super) target: u32,
    /// The bug that a mutation test has injected, if any.
    pub(super) bugs: InjectedBugs,
}

impl Proposal {
    /// Returns the target with any scale-in blocked: the larger of the target and the current size.
    pub(super) fn without_removal(self) -> u32 {
        self.target.max(self.current)
    }

    /// Returns the proposal as if it had been executed. Only [`Bug::ChargesProposals`] uses this.
    pub(super) const fn as_if_executed(self, at: Micros) -> Executed {
        Executed {
            from: self.current,
            to: self.target,
            at,
        }
    }

    /// Makes the result of `verdict` the target for the next guard, and returns the verdict.
    pub(super) const fn accept(&mut self, verdict: GuardVerdict) -> GuardVerdict {
        self.target = verdict.after;
        verdict
    }

    /// Returns the verdict of the bounds guard, which clamps the target to `bounds`.
    pub(super) fn clamp_to(self, bounds: Bounds) -> GuardVerdict {
        let before = self.target;
        let after = if self.bugs.injects(Bug::IgnoresBounds) {
            before
        } else {
            bounds.clamp(before)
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
