//! Builds the Scaling tile: the leader's latest decision with its reason, and the samples of the chart.

use quorate_autoscale::threshold::{Proposal, ThresholdRecord, ThresholdRule, Verdict};
use quorate_autoscale::{BindingRule, Decision, GuardReason, Resource, StrategyRecord};
use quorate_base::{Micros, NodeId};
use quorate_sim::watch::Cluster;
use quorate_sim::{DecisionOutcome, DecisionView, Lab, LoadPoint, ScalingDecision};

use super::facts::{Facts, Leader, per_second};
use super::protocol::{CHART_SPAN, Sample, Scaling};
use crate::shared::format::{count, names, sentence, thousands};

/// The least time for which an order stays in the tile.
const ORDER_STAYS: Micros = Micros::from_secs(10);

/// Details of the autoscaler's checks that its records lack, so they must be captured when a check happens.
#[derive(Clone, Debug, Default)]
pub(super) struct Checks {
    /// The time of the latest check.
    checked_at: Option<Micros>,
    /// The nodes that had not reported their metrics at that check.
    silent: Vec<NodeId>,
    /// The time of the latest sample of the load.
    sampled_at: Micros,
    /// The number of all nodes at that time.
    fleet_size: u32,
}

/// The two lines of text in the tile.
struct Summary {
    text: String,
    reason: String,
}

/// How a measurement names its limits.
#[derive(Clone, Copy)]
enum Wording {
    Full,
    /// Leaves room for an obstacle in the same line.
    Short,
}

impl Checks {
    /// Captures the details of a new check or sample. Both fall on whole seconds, so each coincides with a reading.
    pub(super) fn follow(&mut self, lab: &Lab, facts: &Facts) {
        if let Some(check) = &facts.latest_check
            && self.checked_at.replace(check.at) != Some(check.at)
        {
            let has_reported = |id| Cluster(lab.world()).has_fresh_report(check.by, id);
            self.silent = facts.ids(|node| !node.is_booting() && !has_reported(node.id));
        }
        if let Some(point) = facts
            .points
            .last()
            .filter(|point| point.at != self.sampled_at)
        {
            self.sampled_at = point.at;
            self.fleet_size = facts.nodes.iter().map(|_| 1).sum();
        }
    }

    pub(super) fn tile(&self, facts: &Facts) -> Scaling {
        let Summary { text, reason } = self.decision(facts);
        let is_visible =
            |point: &&LoadPoint| point.at + CHART_SPAN + Micros::from_secs(1) > facts.now;
        let sample = |point: &LoadPoint| Sample {
            at: point.at,
            load: per_second(point.rate_milli),
            capacity: point.ready * facts.settings.capacity,
        };
        Scaling {
            text,
            reason,
            samples: facts.points.iter().filter(is_visible).map(sample).collect(),
            serving: facts.points.last().map_or(0, |point| point.ready),
            fleet: self.fleet_size,
        }
    }

    /// What the present leader has decided, and why.
    fn decision(&self, facts: &Facts) -> Summary {
        let Some(Leader { node: leader, term }) = facts.leader else {
            let reason = "Only the leader runs the autoscaler";
            return Summary {
                text: "No leader: no decision".into(),
                reason: reason.into(),
            };
        };
        if let Some(summary) = waiting_order(facts).or_else(|| failed_order(facts)) {
            return summary;
        }
        if let Some(order) = facts.order.as_ref().filter(|order| order.view.term == term)
            && (order.outcome != DecisionOutcome::Completed
                || facts.now.since(order.view.at) < ORDER_STAYS)
        {
            return Summary {
                text: describe_order(&order.view, facts.now),
                reason: measurement(&order.view.decision, Wording::Full),
            };
        }
        let Some(check) = facts
            .latest_check
            .as_ref()
            .filter(|check| check.term == term)
        else {
            let reason = "It has just become the leader";
            return Summary {
                text: format!("{leader} has not decided yet"),
                reason: reason.into(),
            };
        };
        if let Some(failure) = facts
            .failures
            .iter()
            .find(|failure| *failure.view == *check)
        {
            return not_carried_out(failure, "was put off");
        }
        let decision = &check.decision;
        let text = format!(
            "{leader} kept {} nodes at its last check",
            decision.chain.fleet.size()
        );
        let reason = match self.obstacle(decision, facts.settings.min_nodes) {
            Some(obstacle) => format!("{}, but {obstacle}", measurement(decision, Wording::Short)),
            None => measurement(decision, Wording::Full),
        };
        Summary { text, reason }
    }

    /// Explains why a check kept the fleet size although its measurement called for a change.
    fn obstacle(&self, decision: &Decision, min_nodes: usize) -> Option<String> {
        let (size, rule) = (decision.current, threshold(&decision.chain.strategy).rule);
        Some(match (decision.binding, rule) {
            (BindingRule::Guard(GuardReason::MaxNodes), _) => format!("{size} is the maximum"),
            (BindingRule::Guard(GuardReason::MinNodes), _) => format!("{size} is the minimum"),
            // The missing report would have changed nothing.
            (_, ThresholdRule::MissingData) if size as usize <= min_nodes => {
                format!("{size} is the minimum")
            }
            (BindingRule::Guard(GuardReason::StaleMetrics), _)
            | (_, ThresholdRule::MissingData) => self.silence(),
            // The nodes that report justify no more than the fleet already has.
            (_, ThresholdRule::UpThreshold(_)) if !self.silent.is_empty() => self.silence(),
            (_, ThresholdRule::WithinRange) => return None,
            (_, ThresholdRule::Cooldown) if !wants_a_change(decision) => return None,
            (_, ThresholdRule::Cooldown) => "a cooldown applied".into(),
            _ => "it had to wait".into(),
        })
    }

    fn silence(&self) -> String {
        match self.silent[..] {
            [node] => format!("{node} did not report"),
            _ => "some did not report".into(),
        }
    }
}

/// Describes an order that waits for a machine. The platform carries it out, whichever leader gave it.
fn waiting_order(facts: &Facts) -> Option<Summary> {
    let order = facts.order.as_ref()?;
    let DecisionOutcome::Waiting(leavers) = &order.outcome else {
        return None;
    };
    let (verb, machines) = match leavers.len() {
        1 => ("has", "a free machine"),
        _ => ("have", "free machines"),
    };
    Some(Summary {
        text: format!("{} waits for {machines}", order_name(order)),
        reason: format!("It goes ahead once {} {verb} stopped", names(leavers)),
    })
}

/// Describes an order that was announced, and has recently come to nothing.
fn failed_order(facts: &Facts) -> Option<Summary> {
    // A decision for which the controller gives no order fails at the moment when it is made.
    let was_announced = |failure: &&ScalingDecision| failure.since > failure.view.at;
    let failure = facts.failures.iter().find(was_announced)?;
    let is_recent = facts.now.since(failure.since) < ORDER_STAYS;
    is_recent.then(|| not_carried_out(failure, "was given up"))
}

fn not_carried_out(failure: &ScalingDecision, fate: &str) -> Summary {
    Summary {
        text: format!("{} {fate}", order_name(failure)),
        reason: failure.outcome.failure().map_or_default(sentence),
    }
}

/// Names an order by its sizes, as in `The order (7 to 8)`.
fn order_name(order: &ScalingDecision) -> String {
    let decision = &order.view.decision;
    format!("The order ({} to {})", decision.current, decision.target)
}

fn describe_order(order: &DecisionView, now: Micros) -> String {
    let (from, to) = (order.decision.current, order.decision.target);
    let change = if to > from {
        count((to - from) as usize, "more node", "more nodes")
    } else {
        count((from - to) as usize, "node fewer", "nodes fewer")
    };
    let when = match now.since(order.at).as_secs() {
        0 => "just now".into(),
        seconds => format!("{seconds} s ago"),
    };
    format!("{} ordered {change} ({from} to {to}), {when}", order.by)
}

/// Returns the threshold strategy's record, which may be wrapped in a size adjustment.
fn threshold(record: &StrategyRecord) -> &ThresholdRecord {
    match record {
        StrategyRecord::Threshold(record) => record,
        StrategyRecord::Size(adjusted) => threshold(&adjusted.proposed),
        _ => unreachable!("the tour's strategy is `threshold`"),
    }
}

fn wants_a_change(decision: &Decision) -> bool {
    threshold(&decision.chain.strategy).winner.nodes != decision.current
}

/// Describes the deciding measurement: the first that is high, or else the first that is not low, or else the first.
fn measurement(decision: &Decision, wording: Wording) -> String {
    let proposals = &threshold(&decision.chain.strategy).proposals;
    let first = |verdict| {
        proposals
            .iter()
            .find(|proposal| proposal.verdict == verdict)
    };
    let decisive = first(Verdict::High).or_else(|| first(Verdict::Between));
    against_limits(decisive.unwrap_or(&proposals[0]), wording)
}

/// Describes a measurement relative to its limits, such as `CPU averaged 90%, above the 80% limit`.
fn against_limits(proposal: &Proposal, wording: Wording) -> String {
    let Some(level) = proposal.level.value() else {
        return "It had no metrics".into();
    };
    let amount = |value: i64| match (proposal.resource, value % 10) {
        (Resource::Queue, _) => thousands(value.unsigned_abs()),
        (_, 0) => format!("{}%", value / 10),
        (_, tenths) => format!("{}.{tenths}%", value / 10),
    };
    let limit = |value| match wording {
        Wording::Full => format!("the {} limit", amount(value)),
        Wording::Short => amount(value),
    };
    let (up, down) = (proposal.up, proposal.down);
    let position = match wording {
        _ if level > up => format!("above {}", limit(up)),
        _ if level == up => format!("at {}", limit(up)),
        _ if level == down => format!("at {}", limit(down)),
        _ if level < down => format!("below {}", limit(down)),
        Wording::Full => format!("between the limits of {} and {}", amount(down), amount(up)),
        Wording::Short => "within the limits".into(),
    };
    let name = match proposal.resource {
        Resource::Cpu => "CPU",
        Resource::Memory => "Memory",
        _ => "Queues",
    };
    format!("{name} averaged {}, {position}", amount(level))
}
