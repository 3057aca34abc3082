//! The headline of the subject Scaling: what the fleet is doing now, and why it is or is not changing.

use quorate_autoscale::hpa::HpaRule;
use quorate_autoscale::kpa::KpaRule;
use quorate_autoscale::quorate::QuorateRule;
use quorate_autoscale::{BindingRule, GuardReason, StrategyRule};
use quorate_base::Micros;
use quorate_sim::{Action, DecisionView, Lab, MarkKind, ProcessState, ScalingView, Snapshot};

use super::{describe_fault, elections, past_marks};
use crate::lab::protocol::scaling::{DecisionMark, DecisionText, Status};
use crate::lab::protocol::stage::policy_name;
use crate::lab::views::{decisions, waits};
use crate::shared::format::{self, count};

/// How long a fault or a failed decision remains the headline.
const READING_TIME: Micros = Micros::from_secs(20);

/// The autoscaler at this moment.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Autoscaler<'a> {
    /// The latest decision to resize the fleet.
    pub(crate) decision: Option<&'a DecisionText>,
    /// The latest evaluation, whether or not it changed the size.
    pub(crate) evaluation: Option<&'a DecisionView>,
    pub(crate) cooldown_until: Option<Micros>,
}

/// The headline for this moment: a fault, or else a resize in progress, or else the current load.
pub(super) fn caption(lab: &Lab, snapshot: &Snapshot, autoscaler: Autoscaler<'_>) -> String {
    if let Some(text) = elections::lost_quorum(snapshot).or_else(|| fault(lab, snapshot)) {
        return text;
    }
    let policy = policy_name(lab.scenario().autoscale.strategy().kind());
    if let Some(text) = autoscaler
        .decision
        .and_then(|decision| resizing(policy, snapshot, decision))
    {
        return text;
    }
    let state = load_served(lab, snapshot);
    // An earlier order may still be in progress after a later one has failed.
    let why = match boot_time_left(snapshot) {
        Some(left) => format!(
            "{}. New nodes are ready in {left}.",
            utilization(&snapshot.scaling)
        ),
        None => why_unchanged(lab, &snapshot.scaling, autoscaler),
    };
    format!("{policy}'s {state}\n{why}")
}

/// Says how much of the load the ready nodes serve.
fn load_served(lab: &Lab, snapshot: &Snapshot) -> String {
    // Both the capacity and the load are in thousandths of a request per second.
    let capacity = u64::from(snapshot.scaling.ready)
        * u64::from(lab.scenario().service.capacity_per_node)
        * 1_000;
    let (load, ready) = (snapshot.scaling.rate_milli, snapshot.scaling.ready as usize);
    if load > capacity {
        let (nodes, capacity) = (count(ready, "node", "nodes"), format::exact_rate(capacity));
        format!(
            "{nodes} serve {capacity} of {} requests a second.",
            format::exact_rate(load)
        )
    } else {
        let nodes = count(ready, "node serves", "nodes serve");
        format!("{nodes} {} requests a second.", format::exact_rate(load))
    }
}

/// Describes a recent fault or violation and its effect on scaling, unless a scaling decision has followed it.
fn fault(lab: &Lab, snapshot: &Snapshot) -> Option<String> {
    let recent = || past_marks(lab).take_while(|mark| lab.now().since(mark.at) < READING_TIME);
    let latest = recent().find(|mark| {
        matches!(
            mark.kind,
            MarkKind::Action | MarkKind::Violation | MarkKind::ScaleOut | MarkKind::ScaleIn
        )
    })?;
    let mut past = lab.world().past_actions().iter();
    let is_harmless = past.any(|(at, action)| {
        *at == latest.at
            && (action.changes_load() || matches!(action, Action::PruneAll | Action::Write { .. }))
    });
    let is_scaling_decision = matches!(latest.kind, MarkKind::ScaleOut | MarkKind::ScaleIn);
    if is_harmless || is_scaling_decision {
        return None;
    }
    let has_elected = recent().any(|mark| mark.kind == MarkKind::Election && mark.at > latest.at);
    let consequence = match snapshot.leader {
        None => "No node leads, so nothing is scaled until the election ends".into(),
        Some(leader) if has_elected => {
            format!("{leader} now leads, and has taken over the scaling orders")
        }
        Some(_) => {
            count(
                snapshot.scaling.ready as usize,
                "node serves",
                "nodes serve",
            ) + " the load"
        }
    };
    Some(format!(
        "{}.\n{consequence}.",
        format::sentence(&describe_fault(lab, latest))
    ))
}

/// Describes an order that is being carried out, or has just failed.
fn resizing(policy: &str, snapshot: &Snapshot, decision: &DecisionText) -> Option<String> {
    let DecisionMark {
        at,
        current,
        target,
        ..
    } = decision.mark;
    let verb = if target > current { "grow" } else { "shrink" };
    let change = format!(
        "from {current} to {}",
        count(target as usize, "node", "nodes")
    );
    let why = match decision.status {
        Status::NoChange | Status::Completed => return None,
        Status::NotCarriedOut => {
            let text = format!(
                "{policy}'s fleet did not {verb} {change}.\n{}",
                decision.outcome
            );
            return (snapshot.now.since(at) < READING_TIME).then_some(text);
        }
        Status::Proposed => decision.cause.clone(),
        Status::InProgress => {
            let progress = match boot_time_left(snapshot) {
                Some(left) => format!("Ready in {left}"),
                None if target > current => "It waits for a free machine".into(),
                None => "Draining comes first".into(),
            };
            format!("{} {progress}.", decision.cause)
        }
    };
    Some(format!("{policy}'s fleet {verb}s {change}.\n{why}"))
}

/// How long it takes until the nodes that are booting are ready, if there are any.
fn boot_time_left(snapshot: &Snapshot) -> Option<String> {
    let boots = snapshot.nodes.iter().filter_map(|node| match node.process {
        ProcessState::Starting { until } => Some(until.since(snapshot.now)),
        _ => None,
    });
    boots.max().map(seconds)
}

/// Explains why the fleet keeps its size.
fn why_unchanged(lab: &Lab, fleet: &ScalingView, autoscaler: Autoscaler<'_>) -> String {
    let (level, now) = (utilization(fleet), lab.now());
    let next = seconds(waits::next_check(lab, now + Micros(1)).since(now));
    let checks_again = format!("{level}. The next check is in {next}.");
    let Some(point) = fleet.points.last() else {
        return "Their CPU usage has not been measured yet.".into();
    };
    let at_limit = |limit, size| format!("{level}, but {size} nodes is the {limit}.");
    let (Some((cpu_up, cpu_down)), Some((queue_up, queue_down))) =
        (fleet.cpu_thresholds, fleet.queue_thresholds)
    else {
        // This policy has no thresholds, so its latest evaluation must explain the size.
        let Some(view) = autoscaler.evaluation else {
            return checks_again;
        };
        // The cause names the time of the evaluation, because the fleet and the load may have changed since.
        let limit = overriding_rule(view.decision.binding, fleet.bounds)
            .unwrap_or_else(|| format!("The next check is in {next}"));
        return format!("{} {limit}.", decisions::cause(view, lab.end()));
    };
    let is_high = point.cpu_permille >= cpu_up || point.queue_per_node >= queue_up;
    let is_low = point.cpu_permille <= cpu_down && point.queue_per_node <= queue_down;
    let size = autoscaler
        .evaluation
        .map_or(fleet.ready, |view| view.decision.target);
    let (minimum, maximum) = fleet.bounds;
    if is_high && size >= maximum {
        at_limit("maximum", maximum)
    } else if is_low && size <= minimum {
        at_limit("minimum", minimum)
    } else if !is_high && !is_low {
        format!("{level}. The fleet grows at {}.", format::percent(cpu_up))
    } else if let Some(end) = autoscaler.cooldown_until {
        format!(
            "{level}. First check after the cooldown: in {}.",
            seconds(end.since(now))
        )
    } else {
        checks_again
    }
}

/// The rule that overrode the measurements, if one did.
fn overriding_rule(rule: BindingRule, (least, most): (u32, u32)) -> Option<String> {
    use BindingRule::{Guard, Strategy};
    use StrategyRule::{Hpa, Kpa, Quorate};
    Some(match rule {
        Guard(GuardReason::MaxNodes) | Strategy(Hpa(HpaRule::Maximum)) => {
            format!("The maximum is {most} nodes")
        }
        Guard(GuardReason::MinNodes) | Strategy(Hpa(HpaRule::Minimum)) => {
            format!("The minimum is {least} nodes")
        }
        Strategy(
            Hpa(HpaRule::ScaleDownWindow)
            | Kpa(KpaRule::ScaleDownDelay | KpaRule::Panic)
            | Quorate(QuorateRule::Hold | QuorateRule::TooEarly | QuorateRule::Wait),
        ) => "It still keeps spare nodes".into(),
        _ => return None,
    })
}

/// Describes the fleet's mean CPU usage, as in `CPU is at 100%`, or its mean queue if only that has reached its limit.
fn utilization(fleet: &ScalingView) -> String {
    let Some(point) = fleet.points.last() else {
        return "CPU has not been measured yet".into();
    };
    let (cpu, queue) = (point.cpu_permille, point.queue_per_node);
    let (name, value) = match fleet.cpu_thresholds.zip(fleet.queue_thresholds) {
        Some(((cpu_up, _), (queue_up, _))) if cpu < cpu_up && queue >= queue_up => {
            ("The queue", format::thousands(queue))
        }
        _ => ("CPU", format::percent(cpu)),
    };
    // The headline's first line has the current load and size. A sample from before they changed needs the past tense.
    let is_load_within_2_percent =
        point.rate_milli.abs_diff(fleet.rate_milli) <= fleet.rate_milli / 50;
    if point.ready == fleet.ready && is_load_within_2_percent {
        format!("{name} is at {value}")
    } else {
        format!("{name} was just at {value}")
    }
}

/// Formats a span in seconds, rounded up.
fn seconds(span: Micros) -> String {
    format!("{}\u{a0}s", span.0.div_ceil(1_000_000))
}
