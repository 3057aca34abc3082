//! Reduces the KEDA and Application Auto Scaling strategies to those that the exporters write directly.

use quorate_autoscale::application_scaling::{ApplicationScalingSettings, TargetTracking};
use quorate_autoscale::hpa::{Hpa, HpaMetric, HpaSettings, ResourceName, SelectPolicy};
use quorate_autoscale::keda::{KedaSettings, Pause};
use quorate_autoscale::step_scaling::{StepScaling, StepScalingSettings};
use quorate_autoscale::{Bounds, MetricName, Policy, Signal, Strategy};
use quorate_base::Micros;

use crate::Note;

const LOST: &str = "has no equivalent, and is not exported";

/// Returns the closest `hpa` or `step_scaling` policy with notes on what it lacks, or `None` if `policy` has neither of
/// the two strategies to reduce.
pub(crate) fn simplify(policy: &Policy) -> Option<(Policy, Vec<Note>)> {
    let mut notes = Vec::new();
    let (mut min, mut max) = (policy.bounds().min_nodes(), policy.bounds().max_nodes());
    let strategy = match policy.strategy() {
        Strategy::Keda(keda) => {
            let settings = keda.settings();
            min = min.max(settings.min_active_nodes).min(max);
            if let Some(Pause::Nodes(nodes @ 1..)) = settings.pause {
                (min, max) = (nodes, nodes);
            }
            Strategy::Hpa(Hpa::new(keda_as_hpa(settings, min, &mut notes)).ok()?)
        }
        Strategy::ApplicationScaling(scaling) => {
            application_scaling(scaling.settings(), &mut notes)?
        }
        _ => return None,
    };
    let bounds = Bounds::new(min.max(strategy.needs_a_node().into()), max).ok()?;
    let guards = policy.guards().with_bounds(bounds).ok()?;
    let policy = Policy::with_interval(strategy, guards, policy.evaluation_interval()).ok()?;
    Some((policy, notes))
}

fn keda_as_hpa(keda: &KedaSettings, min: u32, notes: &mut Vec<Note>) -> HpaSettings {
    for (field, is_lost) in [
        ("activation", !keda.activation.is_empty()),
        ("cron", !keda.cron.is_empty()),
        ("cooldown_micros", min == 0),
        ("fallback", keda.fallback.is_some()),
        ("force_activation", keda.force_activation),
        ("pause", keda.pause == Some(Pause::Nodes(0))),
    ] {
        if is_lost {
            notes.push(Note::new(format!("strategy.{field}"), LOST));
        }
    }
    if keda.min_active_nodes > 0 {
        notes.push(Note::new(
            "strategy.min_active_nodes",
            "exported as the minimum, which also applies when idle",
        ));
    }
    let mut hpa = HpaSettings {
        behavior: keda.behavior.clone(),
        ..HpaSettings::default()
    };
    if keda.metrics.is_empty() {
        notes.push(Note::new(
            "strategy.metrics",
            "the policy has only cron triggers; the export scales on 80% CPU",
        ));
    } else {
        hpa.metrics.clone_from(&keda.metrics);
    }
    disable(
        &mut hpa,
        matches!(keda.pause, Some(Pause::All | Pause::ScaleOut)),
        matches!(keda.pause, Some(Pause::All | Pause::ScaleIn)),
    );
    hpa
}

fn application_scaling(
    settings: &ApplicationScalingSettings,
    notes: &mut Vec<Note>,
) -> Option<Strategy> {
    if !settings.targets.is_empty() {
        let message = "became stabilization windows of 3 minutes up and 15 down; the cooldowns are not exported";
        notes.push(Note::new("strategy.targets", message));
        if !settings.steps.is_empty() {
            notes.push(Note::new(
                "strategy.steps",
                "cannot be combined with targets, and are not exported",
            ));
        }
        let mut hpa = tracking_as_hpa(&settings.targets);
        disable(
            &mut hpa,
            settings.suspend_scale_out,
            settings.suspend_scale_in,
        );
        return Hpa::new(hpa).ok().map(Strategy::Hpa);
    }
    notes.push(Note::new(
        "strategy.steps",
        "the shortest cooldown applies to all policies, in both directions",
    ));
    if settings.suspend_scale_out || settings.suspend_scale_in {
        notes.push(Note::new("strategy", format!("the suspension {LOST}")));
    }
    let steps = settings.steps.iter();
    let steps = StepScalingSettings {
        cooldown: steps.clone().map(|steps| steps.cooldown).min()?,
        policies: steps.flat_map(|steps| steps.alarms.clone()).collect(),
        instance_warmup: Micros::ZERO,
    };
    StepScaling::new(steps).ok().map(Strategy::StepScaling)
}

/// Approximates target tracking by an HPA, which also scales in proportion to its metrics.
pub(crate) fn tracking_as_hpa(targets: &[TargetTracking]) -> HpaSettings {
    let mut hpa = HpaSettings {
        metrics: targets.iter().map(metric).collect(),
        ..HpaSettings::default()
    };
    let behavior = hpa.behavior.get_or_insert_default();
    behavior.scale_up.stabilization_window = Some(Micros::from_secs(180));
    behavior.scale_down.stabilization_window = Some(Micros::from_secs(900));
    disable(
        &mut hpa,
        false,
        targets.iter().all(|policy| policy.disable_scale_in),
    );
    hpa
}

fn metric(policy: &TargetTracking) -> HpaMetric {
    let target = policy.target;
    let utilization = |resource| HpaMetric::Utilization {
        resource,
        target_percent: i32::try_from(target / 10)
            .unwrap_or(i32::MAX)
            .max((target > 0).into()),
    };
    match policy.signal.clone() {
        Signal::Memory => utilization(ResourceName::Memory),
        Signal::Fleet(name) => HpaMetric::FleetValue { name, target },
        Signal::Node(name) => HpaMetric::NodeAverage { name, target },
        Signal::Queue => HpaMetric::NodeAverage {
            name: MetricName::new("queue").expect("the name is valid"),
            target,
        },
        _ => utilization(ResourceName::Cpu),
    }
}

fn disable(hpa: &mut HpaSettings, up: bool, down: bool) {
    if up {
        hpa.behavior.get_or_insert_default().scale_up.select_policy = Some(SelectPolicy::Disabled);
    }
    if down {
        hpa.behavior
            .get_or_insert_default()
            .scale_down
            .select_policy = Some(SelectPolicy::Disabled);
    }
}
