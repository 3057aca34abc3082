//! Checks that the autoscaler orders what its strategy proposes, as soon as nothing stands in the way.
//!
//! An autoscaler that does nothing breaks no limit. The size of the fleet comes from the log, and not from the
//! controller, whose belief about that size is what a leader's crash can damage.

use quorate_autoscale::controller::{ControllerSettings, Effect};
use quorate_autoscale::guard::GuardNumbers;
use quorate_autoscale::{Action, Bounds, Decision, SizeDoubt, StrategyRecord};
use quorate_base::{Micros, NodeId};

use super::ObservedOrderId;
use crate::observer::{Finding, Invariant, Ledger};

/// The times before which no order is expected.
#[derive(Clone, Debug, Default)]
pub(crate) struct Stalls {
    scale_out: Micros,
    scale_in: Micros,
    /// The latest order of which a resize was requested, and the time until which it may hold up a scale-out.
    resize: Option<(ObservedOrderId, Micros)>,
}

/// A leader whose evaluation neither started nor ended an order.
#[derive(Clone, Copy, Debug)]
pub(crate) struct IdleLeader {
    pub(crate) id: NodeId,
    /// The order that stays open.
    pub(crate) open: Option<ObservedOrderId>,
    /// The nodes that serve or boot, according to the leader's log.
    pub(crate) size: u32,
    /// The workers that drain, according to that log.
    pub(crate) draining: u32,
}

impl Stalls {
    /// Notes a controller's request. A scale-out holds up the next one until it ends, and a removal only for the report
    /// timeout.
    pub(crate) fn requested(&mut self, now: Micros, effect: &Effect) {
        let Effect::ScaleTo {
            order, from, to, ..
        } = effect
        else {
            return;
        };
        let order = ObservedOrderId {
            term: order.term,
            number: order.number,
        };
        if self.resize.is_none_or(|(last, _)| last < order) {
            let until = if to > from {
                Micros::MAX
            } else {
                now + ControllerSettings::default().report_timeout
            };
            self.resize = Some((order, until));
        }
    }

    /// Expects no order in the direction of `action` before `until`.
    pub(crate) fn excuse(&mut self, action: Action, until: Micros) {
        let time = self.not_before(action);
        *time = until.max(*time);
    }

    /// Checks that `leader` had a reason to give no order for `decision`, and to cancel none.
    pub(crate) fn idle(
        &mut self,
        ledger: &mut Ledger,
        leader: IdleLeader,
        decision: &Decision,
        bounds: Bounds,
    ) {
        let fleet = &decision.chain.fleet;
        let is_measured =
            fleet.ready >= leader.size && fleet.samples.stale + fleet.samples.absent == 0;
        let proposed = bounds.clamp(match &decision.chain.strategy {
            // Nodes without a sample justify no change, so the leader need not follow a proposal that rests on them.
            StrategyRecord::Size(adjusted)
                if matches!(adjusted.doubt, SizeDoubt::Unmeasured | SizeDoubt::Unsampled)
                    && !is_measured =>
            {
                adjusted.nodes
            }
            StrategyRecord::Size(adjusted) => adjusted.proposed.nodes(),
            record => record.nodes(),
        });
        // `proposed` is already within the bounds, so only the other guards can explain a missing order.
        let mut verdicts = decision.chain.guards.verdicts();
        let is_guarded = verdicts
            .any(|verdict| verdict.binds() && !matches!(verdict.numbers, GuardNumbers::Bounds(_)));
        let (id, size) = (leader.id, leader.size);
        let is_due = ledger.now() >= *self.not_before(Action::between(size, proposed))
            && self.must_act(ledger.now(), leader, proposed);
        let broken = (is_due && !is_guarded).then(|| {
            let message = match leader.open {
                Some(_) => format!(
                    "{id} kept its scale-in to {size} nodes, although its strategy proposed {proposed}, and no \
                     backoff or guard was in the way"
                ),
                None => format!(
                    "{id} gave no order, although its strategy proposed {proposed} nodes instead of {size}, and no \
                     order, backoff or guard was in the way"
                ),
            };
            Finding::of(id, message)
        });
        ledger.check(Invariant::ScalingResumes, broken);
    }

    /// Returns whether the leader's orders and drains leave it free to act on a proposal of `proposed` nodes.
    fn must_act(&self, now: Micros, leader: IdleLeader, proposed: u32) -> bool {
        match leader.open {
            // A drain excuses only a further scale-in. The order of a deposed leader will never take effect.
            Some(open) => {
                let is_excused = |(order, until)| open < order || open == order && now < until;
                proposed > leader.size && !self.resize.is_some_and(is_excused)
            }
            // The drain has been cancelled, so its workers return without an order.
            None if leader.draining > 0 => proposed > leader.size + leader.draining,
            None => proposed != leader.size,
        }
    }

    const fn not_before(&mut self, action: Action) -> &mut Micros {
        match action {
            Action::In => &mut self.scale_in,
            Action::Out | Action::None => &mut self.scale_out,
        }
    }
}
