//! The reasons why a fleet waits, from the autoscaler's decisions and their orders.

use quorate_autoscale::StrategyRecord;
use quorate_base::Micros;
use quorate_sim::{DecisionOutcome, DecisionView, Lab};

/// The key of the [wait](crate::protocol::stage::WAITS) in the second from `at`, or an empty one.
pub(super) fn wait_at(lab: &Lab, at: Micros, ready: u64, rate_milli: u64) -> &'static str {
    let service = &lab.scenario().service;
    // Orders follow a check within milliseconds, so the middle of the second is typical of it.
    let at = at + Micros::from_millis(500);
    let decisions = || lab.world().orders().decisions();
    let latest = decisions().rfind(|it| it.committed_at.is_some_and(|since| since <= at));
    if let Some((order, committed_at)) = latest.and_then(|it| Some((it, it.committed_at?))) {
        let decision = &order.view.decision;
        let grows = decision.target > decision.current;
        let executed_at = match order.outcome {
            _ if grows && at < committed_at + service.startup => return "boot",
            _ if grows => Some(committed_at),
            DecisionOutcome::Completed if order.since <= at => Some(order.since),
            DecisionOutcome::Abandoned(_) if order.since <= at => None,
            _ => return "drain",
        };
        if let StrategyRecord::Threshold(record) = &decision.chain.strategy
            && let Some(end) = executed_at.map(|it| it + record.cooldown.length)
            && at < next_check(lab, end)
        {
            return if at < end { "cooldown" } else { "check" };
        }
    }
    let is_overloaded = rate_milli > ready * u64::from(service.capacity_per_node) * 1_000;
    if !is_overloaded && value_at(lab.world().fleet_samples(), at).is_some_and(|it| it.is_holding) {
        return "hold";
    }
    // The simulator keeps only the latest decisions.
    let first_change = lab.history().fleet_sizes().get(1).zip(decisions().next());
    let is_forgotten = first_change.is_some_and(|(size, kept)| size.at.max(at) < kept.view.at);
    let check = next_check(lab, at);
    if is_forgotten || !is_overloaded {
        ""
    } else if ready >= lab.scenario().fleet_bounds().1.into() {
        "limit"
    } else if check > lab.now() || decisions().any(|it| it.view.at == check) {
        "check"
    } else {
        "unordered"
    }
}

/// The first evaluation after the cooldown of a threshold policy, if that is still to come.
pub(super) fn cooldown_until(lab: &Lab, evaluations: &[DecisionView]) -> Option<Micros> {
    let latest = evaluations.last()?;
    let StrategyRecord::Threshold(record) = &latest.decision.chain.strategy else {
        return None;
    };
    // The cooldown starts when an order is executed. A scale-out is executed once it is committed. A scale-in first
    // drains its nodes, so only the next evaluation knows of its cooldown.
    let mut changes = lab.world().orders().decisions();
    let growth = changes
        .find(|it| it.view.at == latest.at && latest.decision.target > latest.decision.current);
    let end = match growth.and_then(|it| it.committed_at) {
        Some(at) => at + record.cooldown.length,
        None => latest.at + record.cooldown.remaining(),
    };
    Some(next_check(lab, end)).filter(|end| *end > lab.now())
}

/// The time of the first evaluation from `at` on.
pub(super) fn next_check(lab: &Lab, at: Micros) -> Micros {
    let interval = lab.scenario().autoscale.evaluation_interval();
    Micros(at.0.next_multiple_of(interval.max(Micros::from_secs(1)).0))
}

/// The latest of a series of changes at this time.
pub(super) fn value_at<T: Copy>(changes: &[(Micros, T)], at: Micros) -> Option<T> {
    let past = &changes[..changes.partition_point(|(from, _)| *from <= at)];
    past.last().map(|(_, value)| *value)
}
