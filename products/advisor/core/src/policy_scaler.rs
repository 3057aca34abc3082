//! Runs a whole policy, with its guards, against a replayed fleet.
//!
//! The policy gets the observation that a real fleet would have reported through its sensors. A replay knows no single
//! nodes, so each sample stands for a group of them.

use std::collections::BTreeMap;

use quorate_autoscale::quorate::{BACKLOG, Band, SERVED};
use quorate_autoscale::{
    Decision, Executed, Metric, MetricName, Observation, Policy, PolicyError, Rule, Signal, State,
    Strategy, StrategyRecord, decide, decide_with, evaluate, target,
};
use quorate_base::Micros;
use quorate_manifests::unmeasured::{RPS, reads_metric, signals};

use super::feed::{Feed, Formula, Rows, utilization};
use super::pipeline::{Group, Pipeline, Scrape};
use super::reading::{FleetMetric, Reading};
use super::{MetricMapping, Scaler, Source, Tick};

/// A [`Scaler`] that evaluates an autoscaling [`Policy`] in every time step of a load replay and applies its decisions
/// immediately.
///
/// Every ready node reports its CPU usage and its share of the queue. The fleet reports `requests` in thousandths of a
/// request. A policy that reads `rps` or `concurrency` gets them too. The [`Sensors`](crate::Sensors) of the model say
/// how late all these are, and whether the fleet also reports `served` and `backlog`.
/// For `concurrency`, a request takes 100 ms. Use a [`Study`](crate::study::Study) to change that, or to supply other
/// metrics. The [crate documentation](crate) has an example.
#[derive(Clone, Debug)]
pub struct PolicyScaler {
    policy: Policy,
    state: State,
    /// The latest observation, which is updated in place.
    observation: Observation,
    /// One for each fleet metric of the observation, in the order of their names.
    fleet: Vec<FleetMetric>,
    /// The metrics that each ready node reports. Memory has no name.
    per_node: Vec<(Option<MetricName>, Formula)>,
    request_duration: Micros,
    ceiling: u32,
    millicores: Option<u64>,
    rows: Option<Rows>,
    pipeline: Pipeline,
    /// Whether the policy can do without the nodes' queues, so that it gets them only from a fleet that has `backlog`.
    is_queue_optional: bool,
    /// The time in the recording at which this replay began.
    origin: Micros,
    /// The time in the recording at which the next tick begins.
    played: Micros,
}

impl PolicyScaler {
    /// Creates an autoscaler for load replays that evaluates `policy` every `interval`, the length of one time step.
    /// This overrides the policy's own interval.
    ///
    /// # Errors
    ///
    /// Fails if `interval` is zero, or if the strategy needs at least one node and the bounds allow an empty fleet.
    pub fn new(policy: &Policy, interval: Micros) -> Result<Self, PolicyError> {
        Self::fed(policy, interval, &Feed::default())
    }

    /// Creates a scaler whose policy also gets the metrics of `feed`.
    pub(crate) fn fed(policy: &Policy, interval: Micros, feed: &Feed) -> Result<Self, PolicyError> {
        let (strategy, guards) = (policy.strategy().clone(), policy.guards().clone());
        let policy = Policy::with_interval(strategy, guards, interval)?;
        let (mut fleet, mut per_node) = (built_in(&policy), Vec::new());
        for signal in signals(policy.strategy()) {
            let name = signal.to_string();
            let mut formulas = feed.formulas.iter();
            let Some(formula) = formulas.find(|it| it.mapping.metric.eq_ignore_ascii_case(&name))
            else {
                continue;
            };
            let mut formula = formula.clone();
            match signal {
                Signal::Fleet(name) => drop(fleet.insert(name, FleetMetric::Mapped(formula))),
                Signal::Node(name) => {
                    let is_total =
                        !matches!(formula.mapping.source, Source::Cpu | Source::Constant);
                    formula.mapping.is_per_replica |= is_total;
                    per_node.push((Some(name), formula));
                }
                Signal::Memory => per_node.push((None, formula)),
                _ => {}
            }
        }
        let metrics = fleet.keys().map(|name| (name.clone(), Metric::Absent));
        let observation = Observation::with_metrics(Vec::new(), metrics.collect())
            .expect("an empty fleet has no node twice");
        let is_queue_optional = match policy.strategy() {
            Strategy::Quorate(quorate) => quorate.settings().node_throughput.is_none(),
            _ => false,
        };
        Ok(Self {
            is_queue_optional,
            pipeline: Pipeline::default(),
            policy,
            state: State::new(),
            observation,
            fleet: fleet.into_values().collect(),
            per_node,
            request_duration: feed.request_duration,
            ceiling: feed.ceiling,
            millicores: feed.millicores,
            rows: feed.rows.clone(),
            origin: Micros::ZERO,
            played: Micros::ZERO,
        })
    }

    /// Prepares the scaler for a replay that skips the first `skipped` of the recording.
    pub(crate) const fn skip(&mut self, skipped: Micros) {
        (self.origin, self.played) = (skipped, skipped);
    }

    /// Returns the autoscaling policy that this scaler evaluates in every tick of a replay.
    pub const fn policy(&self) -> &Policy {
        &self.policy
    }

    /// Returns the state that the autoscaling policy keeps between decisions, such as cooldowns and load history.
    pub const fn state(&self) -> &State {
        &self.state
    }

    /// Returns the metrics that the autoscaling policy observed in the latest time step of the load replay.
    pub const fn observation(&self) -> &Observation {
        &self.observation
    }

    /// Decides as [`Scaler::decide`] does, and returns the decision with its reasons.
    pub(crate) fn explain(&mut self, tick: &Tick) -> Decision {
        let mut before = self.state.clone();
        self.decide(tick);
        decide(&self.policy, &mut before, &self.observation, self.now(tick))
    }

    /// Decides as [`Scaler::decide`] does. Also returns the strategy's band, if it has one.
    pub(crate) fn decide_with_band(&mut self, tick: &Tick) -> (u32, Option<Band>) {
        // Building the record of a decision would slow down the other strategies for nothing.
        if !matches!(self.policy.strategy(), Strategy::Quorate(_)) {
            return (self.decide(tick), None);
        }
        self.observe(tick);
        let now = self.now(tick);
        let evaluation = evaluate(&self.policy, &mut self.state, &self.observation, now);
        self.execute(tick, evaluation.target, now);
        let band = match evaluation.chain.strategy {
            StrategyRecord::Quorate(record) => record.measured_band(),
            _ => None,
        };
        (evaluation.target, band)
    }

    /// Decides as [`Scaler::decide`] does, with the size that `rule` proposes. Without an answer, the size stays.
    pub(crate) fn decide_by_rule(&mut self, tick: &Tick, rule: &mut Rule<'_>) -> u32 {
        self.observe(tick);
        let now = self.now(tick);
        let decision = decide_with(&self.policy, &mut self.state, &self.observation, now, rule);
        let target = decision.map_or(tick.nodes, |decision| decision.target);
        self.execute(tick, target, now);
        target
    }

    fn execute(&mut self, tick: &Tick, target: u32, now: Micros) {
        if target != tick.nodes {
            let change = Executed {
                from: tick.nodes,
                to: target,
                at: now,
            };
            self.state.executed(&self.policy, change);
        }
    }

    /// The time of a decision on the policy's clock. Only a schedule needs the calendar.
    fn now(&self, tick: &Tick) -> Micros {
        match &self.rows {
            Some(rows) if self.policy.reads_clock() => rows.unix_time(self.origin + tick.at),
            _ => tick.at,
        }
    }

    fn observe(&mut self, tick: &Tick) {
        self.played = self.played + tick.interval;
        let last_moment = self.played.since(Micros(1));
        let row = self.rows.as_ref().map_or(0, |rows| rows.row(last_moment));
        let cpu = utilization(tick, self.ceiling);
        // Keeping no history makes a replay with exact sensors faster.
        let is_exact = tick.sensors.is_exact();
        let (scrape, age) = if is_exact {
            (Scrape { tick: *tick, cpu }, Micros::ZERO)
        } else {
            self.pipeline.record(tick, cpu)
        };
        let reading = Reading {
            seen: &scrape.tick,
            now: self.now(tick),
            age: (!is_exact).then_some(age),
            row,
            request_duration: self.request_duration,
            millicores: self.millicores,
            has_queue: tick.sensors.backlog || !self.is_queue_optional,
            per_node: &self.per_node,
        };
        let updated = self.observation.update(|nodes, metrics| {
            if is_exact {
                let all = Group {
                    count: tick.ready,
                    age: None,
                    cpu: Some(cpu),
                };
                reading.report_nodes(nodes, tick, (tick.ready > 0).then_some(all));
            } else {
                reading.report_nodes(nodes, tick, self.pipeline.groups(self.ceiling));
            }
            for (metric, source) in metrics.values_mut().zip(&self.fleet) {
                *metric = reading.of_fleet(source, scrape.cpu);
            }
        });
        updated
            .and_then(|()| self.observation.set_ordered(Some(tick.nodes)))
            .expect("the node IDs of a replayed fleet follow each other");
    }
}

impl Scaler for PolicyScaler {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.observe(tick);
        let now = self.now(tick);
        let target = target(&self.policy, &mut self.state, &self.observation, now);
        self.execute(tick, target, now);
        target
    }
}

/// The fleet metrics that need no mapping. Those that take a formula are computed only for a policy that reads them.
fn built_in(policy: &Policy) -> BTreeMap<MetricName, FleetMetric> {
    let mut metrics = vec![
        (
            BACKLOG,
            FleetMetric::Backlog {
                is_required: reads_metric(policy, BACKLOG),
            },
        ),
        ("requests", FleetMetric::Requests),
        (
            SERVED,
            FleetMetric::Served {
                is_required: reads_metric(policy, SERVED),
            },
        ),
    ];
    for (name, source) in [(RPS, Source::Rate), ("concurrency", Source::Concurrency)] {
        if policy.needs_rule() || reads_metric(policy, name) {
            let formula = Formula::new(MetricMapping::new(name, source));
            metrics.push((name, FleetMetric::Mapped(formula)));
        }
    }
    let named = |(name, metric)| (MetricName::new(name).expect("the name is valid"), metric);
    metrics.into_iter().map(named).collect()
}
