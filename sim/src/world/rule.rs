//! Evaluates a policy whose proposals come from a user's rule, or from that rule's recorded answers.

use std::collections::BTreeMap;

use quorate_autoscale::controller::Input;
use quorate_autoscale::quorate::{BACKLOG, SERVED};
use quorate_autoscale::{Metric, MetricName, Rule, RuleInput};
use quorate_base::NodeId;

use super::World;
use crate::scenario::answers::{answer_at, record_answer};

impl World {
    /// Passes an observation to a leader's autoscaler. Without a `rule`, the recorded answer takes its place.
    pub(super) fn evaluate_rule(
        &mut self,
        leader: NodeId,
        observed: Input,
        mut rule: Option<&mut Rule<'_>>,
    ) {
        // A deposed leader can still evaluate, but commits nothing. It gets no answer, so that a rule with state sees
        // one fleet, and one time has one answer.
        if Some(leader) != self.leader() {
            return;
        }
        let (now, node) = (self.env.now, &mut self.nodes[leader]);
        let (open, answers) = (node.open_order(), &mut self.actions.answers);
        let mut ask = |input: &RuleInput<'_>| {
            if let Some(rule) = &mut rule {
                record_answer(answers, now, rule(input));
            }
            answer_at(answers, now)
        };
        if let Some(effects) = node.step_controller(&mut self.env, observed, Some(&mut ask)) {
            self.carry_out(leader, open, &effects);
        }
    }

    /// The load balancer's metrics, with the names and the units that a replay gives them. They are as late and as
    /// averaged as those of the nodes.
    pub(super) fn metrics_for_rule(&self) -> BTreeMap<MetricName, Metric> {
        if self.platform.points.is_empty() {
            return BTreeMap::new();
        }
        let scenario = &self.env.scenario;
        let (sensors, spec) = (&self.platform.sensors, &scenario.service);
        // The capacity is in requests a second and the interval in microseconds, and the result is in milli-nodes.
        let capacity = u128::from(scenario.service.capacity_per_node)
            * u128::from(scenario.autoscale.evaluation_interval().0);
        let backlog = u128::from(sensors.waiting.latest(spec)) * 1_000_000_000 / capacity;
        let metrics = [
            ("rps", sensors.rate_milli.mean(spec).into()),
            (SERVED, sensors.served_milli.mean(spec).into()),
            (BACKLOG, backlog),
        ];
        let named = |(name, value): (&str, u128)| {
            let name = MetricName::new(name).expect("the name is valid");
            (
                name,
                Metric::Fresh(i64::try_from(value).unwrap_or(i64::MAX)),
            )
        };
        metrics.map(named).into()
    }
}
