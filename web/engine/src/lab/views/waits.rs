//! Works out why a fleet's capacity lags behind its load, from the autoscaler's decisions and their orders.

use quorate_autoscale::StrategyRecord;
use quorate_base::Micros;
use quorate_sim::{DecisionOutcome, DecisionView, Lab};

/// Returns why the fleet waits in the second that starts at `at`: a key of
/// [`WAITS`](crate::lab::protocol::stage::WAITS), or an empty string if it does not wait or the reason is unknown.
pub(crate) fn wait_at(lab: &Lab, at: Micros, ready: u64, rate_milli: u64) -> &'static str {
    let service = &lab.scenario().service;
    // Orders follow a check within milliseconds, so the middle of the second is typical of it.
    let at = at + Micros::from_millis(500);
    let decisions = || lab.world().orders().decisions();
    if let Some(wait) = wait_after_order(lab, at) {
        return wait;
    }
    let is_overloaded = rate_milli > ready * u64::from(service.capacity_per_node) * 1_000;
    if !is_overloaded
        && value_at(lab.world().fleet_samples(), at).is_some_and(|sample| sample.is_holding)
    {
        return "hold";
    }
    // The simulator keeps only the latest decisions. If both `at` and the first resize precede the oldest of them, the
    // order that would explain this second may have been discarded.
    let first_resize = lab.history().fleet_sizes().get(1);
    let is_forgotten = first_resize
        .zip(decisions().next())
        .is_some_and(|(resize, oldest_kept)| resize.at.max(at) < oldest_kept.view.at);
    let (_, max_nodes) = lab.scenario().fleet_bounds();
    let check = next_check(lab, at);
    if is_forgotten || !is_overloaded {
        ""
    } else if ready >= max_nodes.into() {
        "limit"
    } else if check > lab.now() || decisions().any(|order| order.view.at == check) {
        "check"
    } else {
        "unordered"
    }
}

/// Returns the wait that the latest committed order causes at the time `at`: a boot, a drain, the cooldown, or the time
/// from the cooldown's end to the next check.
fn wait_after_order(lab: &Lab, at: Micros) -> Option<&'static str> {
    let mut orders = lab.world().orders().decisions();
    let order = orders.rfind(|order| order.committed_at.is_some_and(|since| since <= at))?;
    let committed_at = order.committed_at?;
    let decision = &order.view.decision;
    let grows = decision.target > decision.current;
    if grows && at < committed_at + lab.scenario().service.startup {
        return Some("boot");
    }
    // The cooldown starts when a scale-out is committed, or when a scale-in is completed.
    let cooldown_start = if grows {
        committed_at
    } else {
        match order.outcome {
            DecisionOutcome::Completed if order.since <= at => order.since,
            DecisionOutcome::Abandoned(_) if order.since <= at => return None,
            _ => return Some("drain"),
        }
    };
    let StrategyRecord::Threshold(record) = super::decisions::own_record(&order.view) else {
        return None;
    };
    let cooldown_end = cooldown_start + record.cooldown.length;
    if at < cooldown_end {
        Some("cooldown")
    } else if at < next_check(lab, cooldown_end) {
        Some("check")
    } else {
        None
    }
}

/// The first evaluation after the cooldown of a threshold policy, if that is still to come.
pub(crate) fn cooldown_until(lab: &Lab, evaluations: &[DecisionView]) -> Option<Micros> {
    let latest = evaluations.last()?;
    let StrategyRecord::Threshold(record) = super::decisions::own_record(latest) else {
        return None;
    };
    // The cooldown starts when an order is executed. A scale-out is executed once it is committed. A scale-in first
    // drains its nodes, so only the next evaluation knows of its cooldown.
    let mut changes = lab.world().orders().decisions();
    let growth = changes.find(|order| {
        order.view.at == latest.at && latest.decision.target > latest.decision.current
    });
    let end = match growth.and_then(|order| order.committed_at) {
        Some(at) => at + record.cooldown.length,
        None => latest.at + record.cooldown.remaining(),
    };
    Some(next_check(lab, end)).filter(|end| *end > lab.now())
}

/// The time of the first evaluation from `at` on.
pub(crate) fn next_check(lab: &Lab, at: Micros) -> Micros {
    let interval = lab.scenario().autoscale.evaluation_interval();
    Micros(at.0.next_multiple_of(interval.max(Micros::from_secs(1)).0))
}

/// Returns the value in effect at the time `at`, from a list of changes that is sorted by time.
pub(crate) fn value_at<T: Copy>(changes: &[(Micros, T)], at: Micros) -> Option<T> {
    let past = &changes[..changes.partition_point(|(from, _)| *from <= at)];
    past.last().map(|(_, value)| *value)
}
