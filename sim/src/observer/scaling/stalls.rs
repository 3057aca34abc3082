//! Checks that the autoscaler orders what its strategy proposes, as soon as nothing stands in the way.
//!
//! An autoscaler that does nothing breaks no limit. The size of the fleet comes from the log, and not from the
//! controller, whose belief about that size is what a leader's crash can damage.

use quorate_autoscale::guard::GuardNumbers;
use quorate_autoscale::{Action, Bounds, Decision, StrategyRecord};
use quorate_base::{Micros, NodeId};

use crate::observer::{Finding, Invariant, Ledger};

/// The times before which no order is expected.
#[derive(Clone, Debug, Default)]
pub(crate) struct Stalls {
    scale_out: Micros,
    scale_in: Micros,
}

impl Stalls {
    /// Expects no order in the direction of `action` before `until`.
    pub(crate) fn excuse(&mut self, action: Action, until: Micros) {
        let time = self.not_before(action);
        *time = until.max(*time);
    }

    /// Checks that `leader` had a reason to give no order for `decision`. Call it only if no order was open before or
    /// after the decision, and no worker is draining. `size` is the fleet size according to the leader's log.
    pub(crate) fn idle(
        &mut self,
        ledger: &mut Ledger,
        (leader, size): (NodeId, u32),
        decision: &Decision,
        bounds: Bounds,
    ) {
        let proposed = bounds.clamp(match &decision.chain.strategy {
            StrategyRecord::Size(adjusted) => adjusted.proposed.nodes(),
            record => record.nodes(),
        });
        // `proposed` is already within the bounds, so only the other guards can explain a missing order.
        let mut verdicts = decision.chain.guards.verdicts();
        let is_guarded = verdicts
            .any(|verdict| verdict.binds() && !matches!(verdict.numbers, GuardNumbers::Bounds(_)));
        let is_due = ledger.now() >= *self.not_before(Action::between(size, proposed));
        let broken = (proposed != size && is_due && !is_guarded).then(|| {
            let message = format!(
                "{leader} gave no order, although its strategy proposed {proposed} nodes instead of {size}, and no \
                 order, backoff or guard was in the way"
            );
            Finding::of(leader, message)
        });
        ledger.check(Invariant::ScalingResumes, broken);
    }

    const fn not_before(&mut self, action: Action) -> &mut Micros {
        match action {
            Action::In => &mut self.scale_in,
            Action::Out | Action::None => &mut self.scale_out,
        }
    }
}
