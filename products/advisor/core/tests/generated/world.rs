//! Runs a policy in a closed loop on a generated platform. It shares no code with the replay.
#![expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "loads and counts are small and not negative"
)]

use std::collections::BTreeMap;

use quorate::autoscale::{
    Executed, Metric, MetricName, NodeSample, NodeState, Observation, Policy, State, target,
};
use quorate::{Micros, NodeId, Random};

use super::gauge::{Gauge, Reading};
use super::load::{Dice, Load};
use super::nodes::{Group, Nodes};
use super::platform::{Metrics, Platform, Reports, TICK, Trouble};

/// The highest utilization that meets the service level.
pub(crate) const SERVICE_LEVEL: f64 = 0.8;
/// The ticks before the first decision, in which the first nodes start and fill the pipeline.
const LEAD_IN: u32 = 240;
/// The ticks between two rolling updates or failures.
const TROUBLE_PERIOD: u32 = 2_833;

/// The result of one run.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Outcome {
    /// The hours of all nodes, including those that start.
    pub(crate) node_hours: f64,
    /// The minutes with too few nodes.
    pub(crate) overload: f64,
    pub(crate) largest_fleet: u32,
}

pub(crate) struct World {
    platform: Platform,
    dice: Dice,
    tick: u32,
    nodes: Nodes,
    ordered: u32,
    queue: f64,
    served: Gauge,
    backlog: Gauge,
    /// The tick in which the failed nodes are replaced.
    repair_at: u32,
    observation: Observation,
}

/// Runs `policy` on `load`. The fleet is stopped at 100 times the need of the peak.
pub(crate) fn run(load: &Load, platform: &Platform, policy: &Policy) -> Outcome {
    let mut state = State::new();
    run_with(load, platform, |observation, now| {
        let from = observation.ordered().unwrap();
        let to = target(policy, &mut state, observation, now);
        if to != from {
            state.executed(policy, Executed { from, to, at: now });
        }
        to
    })
}

/// Runs an autoscaler that returns the size for each observation.
pub(crate) fn run_with(
    load: &Load,
    platform: &Platform,
    mut decide: impl FnMut(&Observation, Micros) -> u32,
) -> Outcome {
    let most = (100.0 * load.peak() / SERVICE_LEVEL).ceil() as u32;
    let mut world = World::new(*platform, load.rows[0]);
    let mut outcome = Outcome::default();
    let ticks = (load.rows.iter()).flat_map(|row| [*row; (60 / TICK) as usize]);
    for work in ticks {
        let serving = world.nodes.count(|group| group.serves(world.tick));
        if work > SERVICE_LEVEL * f64::from(serving) {
            outcome.overload += f64::from(TICK) / 60.0;
        }
        outcome.node_hours += f64::from(world.nodes.count(|_| true) * TICK) / 3_600.0;
        world.advance(work);
        world.observe();
        world.ordered = decide(&world.observation, time(world.tick)).clamp(1, most);
        world.reconcile();
        outcome.largest_fleet = outcome.largest_fleet.max(world.ordered);
    }
    outcome
}

/// Returns the time at which `tick` starts.
fn time(tick: u32) -> Micros {
    Micros::from_secs((tick * TICK).into())
}

fn milli(value: f64) -> Metric {
    Metric::Fresh((1_000.0 * value).round() as i64)
}

impl World {
    fn new(platform: Platform, work: f64) -> Self {
        let names: &[&str] = match platform.metrics {
            Metrics::CpuAndWorkWaits | Metrics::CpuAndWorkIsLost => &[],
            Metrics::CpuAndBacklog => &["backlog"],
            Metrics::ServedAndBacklog => &["backlog", "served"],
        };
        let metrics = names.iter().map(|name| MetricName::new(*name).unwrap());
        let metrics: BTreeMap<_, _> = metrics.map(|name| (name, Metric::Absent)).collect();
        let mut world = Self {
            platform,
            dice: Dice(Random::new(platform.boot.into())),
            tick: 0,
            nodes: Nodes::default(),
            ordered: ((work / 0.7).ceil() as u32).max(1),
            queue: 0.0,
            served: Gauge::default(),
            backlog: Gauge::default(),
            repair_at: 0,
            observation: Observation::with_metrics(Vec::new(), metrics).unwrap(),
        };
        world.reconcile();
        for tick in 0..LEAD_IN {
            world.advance(if tick < LEAD_IN / 2 { 0.0 } else { work });
        }
        world
    }

    /// Serves the `work` of one tick, and measures it.
    fn advance(&mut self, work: f64) {
        let (platform, tick) = (self.platform, self.tick);
        let served = self.nodes.serve(work + self.queue, &platform, tick);
        if platform.metrics != Metrics::CpuAndWorkIsLost {
            self.queue = (work + self.queue - served).max(0.0);
        }
        self.served.record(served);
        if tick.is_multiple_of(platform.pipeline.scrape) {
            let window = platform.pipeline.window;
            let reading = |value| Reading {
                tick,
                value,
                lost: 0.0,
            };
            (self.served).send(reading(self.served.sum(window) / f64::from(window)));
            self.backlog.send(reading(self.queue));
        }
        self.served.deliver(platform.pipeline, tick);
        self.backlog.deliver(platform.pipeline, tick);
        for group in &mut self.nodes.groups {
            measure(group, &platform, tick, &mut self.dice);
        }
        self.tick += 1;
    }

    /// Starts and stops nodes as a Deployment does.
    fn reconcile(&mut self) {
        let (tick, ordered) = (self.tick, self.ordered);
        self.cause_trouble();
        let nodes = &mut self.nodes;
        let is_updating = nodes.groups.iter().any(|group| group.is_outdated);
        let (mut room, current) = (ordered, nodes.count(|group| !group.is_outdated));
        if is_updating {
            let surplus = nodes
                .count(|group| group.serves(tick))
                .saturating_sub(ordered);
            nodes.remove(surplus, tick, |group| group.is_outdated);
            let outdated = nodes.count(|group| group.is_outdated);
            room = (ordered + ordered.div_ceil(4)).saturating_sub(outdated);
        }
        nodes.start(
            room.min(ordered).saturating_sub(current),
            &self.platform,
            tick,
        );
        if current > ordered {
            nodes.remove(current - ordered, tick, |group| !group.is_outdated);
        }
        if tick.is_multiple_of(4) {
            nodes.join_old(tick);
        }
    }

    fn cause_trouble(&mut self) {
        let tick = self.tick;
        if tick == self.repair_at {
            self.nodes.groups.retain(|group| group.failed_at.is_none());
        }
        if tick == 0 || !tick.is_multiple_of(TROUBLE_PERIOD) {
            return;
        }
        match self.platform.trouble {
            Trouble::RollingUpdates => {
                for group in &mut self.nodes.groups {
                    group.is_outdated = true;
                }
            }
            Trouble::FailedNodes => {
                // Every policy must meet the same failures.
                let dice = &mut Dice(Random::new((tick + self.platform.boot).into()));
                self.nodes.fail(dice.whole(100, 600), tick);
                self.repair_at = tick + dice.whole(1, 40);
            }
            Trouble::None | Trouble::CpuAboveRequest => {}
        }
    }

    fn observe(&mut self) {
        let updated = self.observation.update(|samples, metrics| {
            samples.clear();
            for group in &self.nodes.groups {
                report(group, &self.platform, self.tick, samples);
            }
            for (metric, gauge) in metrics.values_mut().zip([&self.backlog, &self.served]) {
                *metric = gauge.visible.map_or_default(|it| milli(it.value));
            }
        });
        updated.unwrap();
        self.observation.set_ordered(Some(self.ordered)).unwrap();
    }
}

/// Records the CPU usage of `group` in `tick`, and scrapes it if that is due.
fn measure(group: &mut Group, platform: &Platform, tick: u32, dice: &mut Dice) {
    let (burn, pipeline) = (platform.burn, platform.pipeline);
    // The process starts, and has metrics, before it is ready.
    if tick + burn.before < group.ready_at {
        return;
    }
    let is_burning = tick < group.ready_at + burn.after;
    let cpu = group.work + burn.cpu * f64::from(is_burning);
    group.cpu.record(cpu.min(platform.ceiling()));
    let phase = u32::from(platform.has_phases) * group.kind * pipeline.scrape / 4;
    if (tick + phase).is_multiple_of(pipeline.scrape) && group.cpu.age() >= pipeline.first_sample {
        let span = if platform.averages_over_age {
            pipeline.window.min(group.cpu.age())
        } else {
            pipeline.window
        };
        group.cpu.send(Reading {
            tick,
            value: group.cpu.sum(pipeline.window) / f64::from(span),
            lost: lost_share(group.count, platform.missing, dice),
        });
    }
    group.cpu.deliver(pipeline, tick);
}

/// Returns the share of `count` samples that get lost, each with the probability `missing`.
fn lost_share(count: u32, missing: f64, dice: &mut Dice) -> f64 {
    if missing == 0.0 {
        return 0.0;
    }
    let (count, expected) = (f64::from(count), f64::from(count) * missing);
    let spread = if expected > 1.0 {
        expected.sqrt() * dice.normal()
    } else {
        0.0
    };
    (expected + spread + dice.between(0.0, 1.0))
        .floor()
        .clamp(0.0, count)
        / count
}

/// Adds what the host reports of `group` at the start of `tick`.
fn report(group: &Group, platform: &Platform, tick: u32, samples: &mut Vec<NodeSample>) {
    let (state, since) = match group.failed_at {
        _ if platform.reports == Reports::AllReady => (NodeState::Ready, 0),
        Some(failed_at) => (NodeState::Unready, failed_at),
        None if group.ready_at < tick => (NodeState::Ready, group.ready_at),
        None => (NodeState::Starting, group.ordered_at),
    };
    let has_start_times = platform.reports == Reports::StartTimes;
    let mut add = |count, reading: Option<Reading>| {
        let node = samples
            .last()
            .map_or(0, |it| it.node.0 + u64::from(it.count));
        let timed = reading.filter(|_| platform.has_sample_times);
        samples.push(NodeSample {
            count,
            started_at: has_start_times.then(|| time(group.ordered_at)),
            state_since: has_start_times.then(|| time(since)),
            sampled_at: timed.map(|it| time(it.tick + 1)),
            window: timed.map_or_default(|_| time(platform.pipeline.window)),
            cpu: reading.map_or_default(|it| milli(it.value)),
            ..NodeSample::unmeasured(NodeId(node), state)
        });
    };
    let lost = group.cpu.visible.map_or(1.0, |reading| reading.lost);
    let silent = (lost * f64::from(group.count)).round() as u32;
    if silent < group.count {
        add(group.count - silent, group.cpu.visible);
    }
    if silent > 0 {
        add(silent, None);
    }
}
