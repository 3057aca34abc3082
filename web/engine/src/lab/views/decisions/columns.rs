//! Arranges the recorded numbers of a decision in the four columns of its card.

use quorate_autoscale::guard::GuardNumbers;
use quorate_autoscale::hpa::{Basis, Course, HpaRecord, HpaRule, Outcome};
use quorate_autoscale::kpa::{KpaRecord, KpaSettings, Mode, Tick};
use quorate_autoscale::quorate::QuorateRecord;
use quorate_autoscale::threshold::{ThresholdRecord, ThresholdRule};
use quorate_autoscale::{
    Action, Change, Decision, Resource, Signal, StepName, Strategy, StrategyRecord, StrategyRule,
};
use quorate_base::Micros;
use quorate_sim::{DecisionOutcome, ScalingDecision, Scenario};

use super::nodes;
use super::reading::Reading;
use crate::lab::protocol::scaling::{Columns, Gauge};
use crate::shared::format::{self, names, sentence};

/// The columns of a decision. `change` is what became of it, if it resizes the fleet.
pub(super) fn of(
    decision: &Decision,
    change: Option<&ScalingDecision>,
    scenario: &Scenario,
) -> Columns {
    let strategy = &decision.chain.strategy;
    let strategy_columns = match (strategy, scenario.autoscale.strategy()) {
        (StrategyRecord::Threshold(record), _) => threshold(record, decision.current),
        (StrategyRecord::Hpa(record), _) => hpa(record),
        (StrategyRecord::Kpa(record), Strategy::Kpa(kpa)) => {
            knative(record, kpa.settings(), scenario)
        }
        (StrategyRecord::Quorate(record), _) => forecast(record, decision),
        (StrategyRecord::Custom(record), _) => Some(recorded_answer(record.nodes, decision)),
        _ => None,
    };
    let mut columns = strategy_columns.unwrap_or_else(|| from_steps(strategy));
    add_limits(&mut columns, decision);

    let step = decision.target.abs_diff(decision.current);
    let outcome = change.map(|change| &change.outcome);
    if let Some(DecisionOutcome::Dropped(reason)) = outcome {
        columns.limits.push(binding_limit(sentence(reason)));
    }
    columns.order = match (decision.action, outcome) {
        (Action::None, _) | (_, Some(DecisionOutcome::Dropped(_))) => "None".into(),
        (Action::Out, _) => format!("Add {step}"),
        (Action::In, _) => format!("Remove {step}"),
    };
    columns.effect = effect(decision, outcome, scenario.service.startup);
    columns
}

/// The columns of a user's rule. Which metrics it has read is unknown, so they show the usual ones.
fn recorded_answer(wanted: u32, decision: &Decision) -> Columns {
    let fleet = &decision.chain.fleet;
    let ready = format::count(fleet.ready as usize, "ready node", "ready nodes");
    let measured = match fleet.cpu.value().and_then(|cpu| cpu.try_into().ok()) {
        Some(cpu) => format!("CPU at {} on {ready}", format::percent(cpu)),
        None => format!("No CPU usage from {ready}"),
    };
    Columns {
        measured,
        wanted,
        rule: "The rule's recorded answer".into(),
        ..Columns::default()
    }
}

/// An entry of [`Columns::limits`] for a limit that changed the size.
fn binding_limit(text: String) -> (String, bool) {
    (text, true)
}

/// Adds the limits that the strategy and the guards applied, each with whether it changed the size.
fn add_limits(columns: &mut Columns, decision: &Decision) {
    let strategy = &decision.chain.strategy;
    // The HPA applies the bounds itself, so the guard finds nothing to change.
    let is_bounded = matches!(
        strategy.rule(),
        StrategyRule::Hpa(HpaRule::Maximum | HpaRule::Minimum)
    );
    let is_held_by_strategy = columns.wanted != strategy.nodes() && !is_bounded;
    if is_held_by_strategy && columns.limits.is_empty() {
        let text = format!("Held at {} by {}", strategy.nodes(), strategy.rule());
        let left = match decision
            .counterfactual
            .map(|counterfactual| counterfactual.change)
        {
            Some(Change::Later { after }) => format!(": {} left", seconds(after)),
            _ => String::new(),
        };
        columns.limits.push(binding_limit(text + &left));
    }
    for verdict in decision.chain.guards.verdicts() {
        if let GuardNumbers::Bounds(bounds) = verdict.numbers {
            let is_outside = !(bounds.min_nodes()..=bounds.max_nodes()).contains(&columns.wanted);
            // Only one bound is named: the minimum if the policy pushes towards it, and otherwise the maximum.
            let is_low = columns.wanted < decision.current.max(bounds.min_nodes());
            let text = if is_low && verdict.after >= verdict.before {
                format!("At least {}", nodes(bounds.min_nodes()))
            } else {
                format!("At most {}", nodes(bounds.max_nodes()))
            };
            let has_changed_size = verdict.binds() || is_bounded || is_outside;
            columns.limits.push((text, has_changed_size));
        } else if verdict.binds() {
            columns.limits.push(binding_limit(format!(
                "Held at {} by {}",
                verdict.after, verdict.reason
            )));
        }
    }
}

/// Describes what the order is doing to the fleet. `startup` is the boot time of a node.
fn effect(decision: &Decision, outcome: Option<&DecisionOutcome>, startup: Micros) -> String {
    match outcome {
        None | Some(DecisionOutcome::Dropped(_)) => {
            format!("The size stays at {}", decision.current)
        }
        Some(DecisionOutcome::Waiting(old)) => format!("Waiting for {} to stop", names(old)),
        Some(DecisionOutcome::Booting(new)) => {
            format!("Booting {} takes {}", names(new), seconds(startup))
        }
        Some(DecisionOutcome::Draining(old) | DecisionOutcome::Leaving(old)) => {
            format!("Draining {}, then stopping", names(old))
        }
        Some(DecisionOutcome::Completed) => {
            format!("Done: {} to {}", decision.current, nodes(decision.target))
        }
        Some(DecisionOutcome::Abandoned(reason)) => format!("Abandoned: {reason}"),
        Some(_) => "Waiting for the Raft log".into(),
    }
}

fn threshold(record: &ThresholdRecord, current: u32) -> Option<Columns> {
    let reading = Reading::of_threshold(record)?;
    let (rule, limit) = match record.winner.rule {
        ThresholdRule::UpThreshold(_) => (format!("{current} plus 50%, rounded up"), "limit"),
        ThresholdRule::DownThresholds => (format!("One fewer than {current}"), "lower limit"),
        _ => ("Neither busy nor idle".into(), "limit"),
    };
    let measured = format!(
        "{} the {limit} of {}",
        reading.side(),
        reading.amount(reading.limit)
    );
    let cooldown = if record.cooldown.is_active() {
        format!(
            "Cooldown: {} of {} left",
            seconds(record.cooldown.remaining()),
            seconds(record.cooldown.length)
        )
    } else {
        "No cooldown running".into()
    };
    Some(Columns {
        gauge: Some(gauge(reading)),
        measured: sentence(&measured),
        wanted: record.winner.nodes,
        rule,
        limits: vec![(cooldown, record.nodes != record.winner.nodes)],
        ..Columns::default()
    })
}

fn hpa(record: &HpaRecord) -> Option<Columns> {
    let Course::ByMetrics {
        metric, desired, ..
    } = record.course
    else {
        return None;
    };
    let winner = record.metrics.get(metric as usize)?;
    let Outcome::Proposed { basis, .. } = winner.outcome else {
        return None;
    };
    let reading = Reading::of_hpa(record)?;
    let [level, target] = [reading.level, reading.limit].map(|value| reading.amount(value));
    Some(Columns {
        gauge: Some(gauge(reading)),
        measured: format!("The target is {target}"),
        wanted: desired.try_into().ok()?,
        rule: match basis {
            Basis::Tolerated => "Close enough to the target".into(),
            Basis::FilledIn | Basis::FilledInHolds => {
                "Allowing for nodes that do not report yet".into()
            }
            _ => format!("{} × {level} ÷ {target}, rounded up", winner.pods.ready),
        },
        ..Columns::default()
    })
}

/// The number of nodes that Knative asks for. Its short panic window counts only in panic mode.
pub(super) fn needed_by_knative(tick: &Tick) -> u32 {
    match tick.mode {
        Mode::Panic => tick.stable_needed.max(tick.panic_needed),
        Mode::Stable => tick.stable_needed,
    }
}

fn knative(record: &KpaRecord, settings: &KpaSettings, scenario: &Scenario) -> Option<Columns> {
    if settings.signal != Signal::Work {
        return None;
    }
    let reading = record.reading?;
    let tick = reading.tick;
    let wanted = needed_by_knative(&tick);
    let (load, measured) = if wanted > tick.stable_needed {
        let window =
            Micros(settings.stable_window.0 / 100 * u64::from(settings.panic_window_percentage));
        (
            reading.panic,
            format!("Panic: mean of only {}", seconds(window)),
        )
    } else {
        (
            reading.stable,
            format!("Mean of {}", seconds(settings.stable_window)),
        )
    };
    let rate = load
        .unsigned_abs()
        .saturating_mul(scenario.service.capacity_per_node.into());
    let target = i64::from(settings.target_percentage);
    let target_load = settings
        .capacity_per_node
        .saturating_mul(i64::from(record.current) * target)
        / 100;
    Some(Columns {
        gauge: Some(unbounded_gauge(
            "Requests",
            format!("{}/s", format::exact_rate(rate)),
            load,
            target_load,
        )),
        measured,
        wanted,
        rule: format!("Enough to keep each {target}% busy"),
        ..Columns::default()
    })
}

/// The columns of Quorate's own policy, which forecasts a band of acceptable fleet sizes.
fn forecast(record: &QuorateRecord, decision: &Decision) -> Option<Columns> {
    let cpu = decision.chain.fleet.cpu.value()?;
    let band = record.measured_band()?;
    // Millionths of a node, as nodes with one decimal.
    let work =
        |micro_nodes: i64| format!("{}.{}", micro_nodes / 1_000_000, micro_nodes / 100_000 % 10);
    Some(Columns {
        gauge: Some(usage_gauge("CPU", cpu, record.slo_utilization.into())),
        measured: format!("Taken as work for {} nodes", work(record.demand)),
        wanted: record.current.clamp(band.lower, band.upper),
        rule: format!(
            "Its band is {} to {}, by {}",
            band.lower, band.upper, band.cause
        ),
        ..Columns::default()
    })
}

/// The columns of any other strategy, built from the steps with which the kernel explains a decision.
fn from_steps(strategy: &StrategyRecord) -> Columns {
    use StepName::{Bounded, Cooldown, RateLimited, Stabilized};
    let steps = strategy.steps();
    // The last step before any limit has the size that the strategy wanted.
    let proposal = steps
        .iter()
        .take_while(|step| !matches!(step.name, Bounded | Cooldown | RateLimited | Stabilized))
        .last();
    Columns {
        measured: sentence(&strategy.evidence()),
        wanted: proposal
            .and_then(|step| step.value.parse().ok())
            .unwrap_or_else(|| strategy.nodes()),
        rule: proposal.map_or_else(String::new, |step| sentence(&step.detail)),
        ..Columns::default()
    }
}

fn gauge(reading: Reading) -> Gauge {
    let Reading { level, limit, .. } = reading;
    match reading.resource {
        Resource::Queue => unbounded_gauge(reading.name(), reading.amount(level), level, limit),
        _ => usage_gauge(reading.name(), level, limit),
    }
}

/// A gauge from 0 to 100%. `level` and `limit` are in thousandths of a node's capacity.
fn usage_gauge(name: &str, level: i64, limit: i64) -> Gauge {
    Gauge {
        name: name.into(),
        value: format::percent(level.try_into().unwrap_or(0)),
        fill: (level / 10).min(100),
        mark: (limit / 10).min(100),
    }
}

/// A gauge for a quantity without a maximum. The scale ends at twice the limit, or at the level if that is higher.
fn unbounded_gauge(name: &str, value: String, level: i64, limit: i64) -> Gauge {
    let scale = level.max(limit.saturating_mul(2)).max(1);
    let [fill, mark] = [level, limit].map(|value| value.saturating_mul(100) / scale);
    Gauge {
        name: name.into(),
        value,
        fill,
        mark,
    }
}

/// Formats a span in whole seconds, but never as zero: a cooldown with a millisecond left still blocks an order.
fn seconds(span: Micros) -> String {
    match (span.as_millis() + 500) / 1_000 {
        0 => "under 1\u{a0}s".into(),
        seconds => format!("{seconds}\u{a0}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::protocol::stage::Gesture;
    use crate::lab::protocol::{Request, RunSource};
    use crate::lab::visits::Visit;
    use crate::shared::subject::Subject;

    #[test]
    fn under_every_policy_a_limit_is_named_if_the_order_differs_from_what_was_wanted() {
        for kind in Strategy::KINDS {
            let mut visit = Visit::of(Subject::Scaling);
            visit.open(RunSource::Policy((*kind).into()));
            visit.ask(Request::Gesture(Gesture::Spike));
            let mut refusals = 0;
            for _ in 0..20 {
                let Some(words) = visit.skip(15_000).decision else {
                    continue;
                };
                let (mark, columns) = (words.mark, words.columns);
                let is_refused = columns.limits.iter().any(|it| it.1);
                assert!(
                    is_refused || columns.wanted == mark.target,
                    "{kind}: {columns:?}"
                );
                assert!(
                    !is_refused || columns.wanted != mark.target || mark.is_dropped,
                    "{kind}: {columns:?}"
                );
                assert!(
                    !columns.measured.is_empty() && !columns.rule.is_empty(),
                    "{kind}: {columns:?}"
                );
                refusals += u32::from(is_refused);
            }
            let is_in_the_race = crate::lab::protocol::stage::POLICIES
                .iter()
                .any(|it| it.0 == kind);
            assert!(refusals > 0 || !is_in_the_race, "{kind}");
        }
    }
}
