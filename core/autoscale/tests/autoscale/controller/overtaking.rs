//! A scale-in that cannot finish never blocks a scale-out.

use std::collections::BTreeMap;

use quorate_autoscale::controller::{Controller, ControllerSettings, Effect, Input};
use quorate_autoscale::{Executed, Metric, NodeSample, NodeState, Observation};
use quorate_base::{NodeId, Random};

use crate::controller::bench::{Bench, HIGH, LOW, MIDDLE, SETTINGS, order, policy, ready, secs};

/// Three ready nodes with this CPU, and a fourth that drains.
fn one_draining(cpu: i64) -> Input {
    let (mut samples, _) = ready(3, cpu).into_parts();
    samples.push(NodeSample::unmeasured(NodeId(4), NodeState::Draining));
    Input::Observed(Observation::new(samples).unwrap())
}

/// A controller that asked its executor to remove n4 at second 0.
fn removing() -> Bench {
    let mut bench = Bench::new();
    bench.see(0, 4, LOW);
    assert_eq!(bench.drained(0, order(1, 1), 4), ["scale 1.1 4->3 n4"]);
    bench
}

#[test]
fn an_unreported_scale_in_gives_way_when_it_is_overdue_and_counts_as_executed() {
    let mut bench = removing();
    assert!(bench.step(15, one_draining(HIGH)).is_empty());
    assert_eq!(
        bench.step(30, one_draining(HIGH)),
        [
            "cancel 1.1 n4",
            "in failed 1.1: the scale-in was cancelled because more nodes are needed"
        ]
    );
    let (at, from, to) = (secs(30), 4, 3);
    assert_eq!(
        bench.0.state().last_action(),
        Some(Executed { at, from, to })
    );
    assert!(bench.executed(31, order(1, 1)).is_empty());
    assert_eq!(bench.see(45, 4, HIGH)[0], "scale 1.2 4->6");
}

#[test]
fn an_overdue_scale_in_stays_open_while_the_fleet_is_large_enough() {
    let mut bench = removing();
    assert_eq!(bench.step(30, one_draining(MIDDLE)), ["scale 1.1 4->3 n4"]);

    let settings = ControllerSettings {
        drain_timeout: None,
        ..SETTINGS
    };
    let mut bench = Bench::with(policy(1, 10), settings);
    bench.see(0, 4, LOW);
    assert_eq!(bench.see(30, 4, MIDDLE), ["scale 1.1 4->3 n4"]);
}

#[test]
fn an_overdue_scale_out_does_not_give_way() {
    let mut bench = Bench::new();
    bench.see(0, 4, HIGH);
    assert_eq!(bench.see(30, 6, HIGH), ["scale 1.1 4->6"]);
}

#[test]
fn only_a_scale_in_waits_for_the_last_scale_in_to_show() {
    let mut bench = removing();
    bench.executed(1, order(1, 1));
    let stale = |cpu| Input::Observed(ready(4, cpu).with_ordered(4).unwrap());
    assert!(bench.step(15, stale(LOW)).is_empty());
    assert_eq!(bench.step(30, stale(HIGH))[0], "scale 1.2 4->6");
}

/// The way in which a platform fails every scale-in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stuck {
    NeverDrains,
    NeverAnswers,
    RemovesWithoutAnswer,
    AnswersWithoutRemoving,
}

const MAX_NODES: u32 = 12;

/// A platform on which only scale-outs work.
#[derive(Debug)]
struct Platform {
    stuck: Stuck,
    /// The number of cancellations that it will still ignore.
    lost_cancellations: u64,
    reports_size: bool,
    nodes: BTreeMap<NodeId, NodeState>,
    has_grown: bool,
}

impl Platform {
    fn size(&self) -> u32 {
        self.nodes.len().try_into().unwrap()
    }

    fn grow(&mut self, to: u32) {
        while self.size() < to {
            let last = self.nodes.keys().last().map_or(0, |last| last.0);
            self.nodes.insert(NodeId(last + 1), NodeState::Ready);
        }
    }

    fn observe(&self, cpu: i64) -> Input {
        let sample = |(node, state): (&NodeId, &NodeState)| NodeSample {
            cpu: Metric::Fresh(cpu),
            memory: Metric::Fresh(0),
            queue: Metric::Fresh(0),
            ..NodeSample::unmeasured(*node, *state)
        };
        let mut observation = Observation::new(self.nodes.iter().map(sample).collect()).unwrap();
        let ordered = self.reports_size.then(|| self.size());
        observation.set_ordered(ordered).unwrap();
        Input::Observed(observation)
    }

    fn set(&mut self, nodes: &[NodeId], to: NodeState) {
        for node in nodes {
            self.nodes.entry(*node).and_modify(|state| *state = to);
        }
    }

    /// Performs an effect, and returns the reports on it.
    fn perform(&mut self, effect: Effect) -> Vec<Input> {
        match effect {
            Effect::Drain { order, nodes } => {
                self.set(&nodes, NodeState::Draining);
                if self.stuck != Stuck::NeverDrains {
                    let drained = |node| Input::Drained { order, node };
                    return nodes.into_iter().map(drained).collect();
                }
            }
            Effect::CancelDrain { .. } if self.lost_cancellations > 0 => {
                self.lost_cancellations -= 1;
            }
            Effect::CancelDrain { nodes, .. } => self.set(&nodes, NodeState::Ready),
            Effect::ScaleTo {
                order, from, to, ..
            } if to > from => {
                self.grow(to);
                self.has_grown = true;
                return vec![Input::Executed { order }];
            }
            Effect::ScaleTo { order, remove, .. } => match self.stuck {
                Stuck::RemovesWithoutAnswer => self.nodes.retain(|node, _| !remove.contains(node)),
                Stuck::AnswersWithoutRemoving => {
                    self.set(&remove, NodeState::Ready);
                    return vec![Input::Executed { order }];
                }
                Stuck::NeverDrains | Stuck::NeverAnswers => {}
            },
        }
        Vec::new()
    }

    fn step(&mut self, controller: &mut Controller, second: u64, input: Input) {
        let effects = controller.step(secs(second), input).unwrap().orders.clone();
        for effect in effects {
            for report in self.perform(effect) {
                self.step(controller, second, report);
            }
        }
    }
}

/// Runs a lull and then a burst. Returns the seconds from the first evaluation in the burst to the first scale-out.
fn wait_for_scale_out(seed: u64) -> u64 {
    use Stuck::{AnswersWithoutRemoving, NeverAnswers, NeverDrains, RemovesWithoutAnswer};
    let mut random = Random::new(seed);
    let kinds = [
        NeverDrains,
        NeverAnswers,
        RemovesWithoutAnswer,
        AnswersWithoutRemoving,
    ];
    let mut platform = Platform {
        stuck: kinds[random.index(kinds.len())],
        lost_cancellations: random.below(3),
        reports_size: random.chance(500),
        nodes: BTreeMap::new(),
        has_grown: false,
    };
    platform.grow([4, 5, 7, 9][random.index(4)]);
    let settings = ControllerSettings {
        drain_timeout: SETTINGS.drain_timeout.filter(|_| random.chance(800)),
        ..SETTINGS
    };
    let mut controller = Bench::with(policy(1, MAX_NODES), settings).0;
    let (burst, mut term, mut waited) = (15 * (1 + random.below(10)), 1, 0);
    for second in (0..burst + 180).step_by(15) {
        if random.chance(100) {
            term += random.below(2);
            let state = controller.save().clone();
            controller = Controller::restore(policy(1, MAX_NODES), settings, state).unwrap();
            platform.step(&mut controller, second, Input::Lead { term });
        }
        let observation = platform.observe(if second < burst { LOW } else { HIGH });
        platform.step(&mut controller, second, observation);
        waited += 15 * u64::from(second >= burst && !platform.has_grown);
    }
    let serving = platform.nodes.values();
    let serving = serving.filter(|state| **state == NodeState::Ready).count();
    assert_eq!(serving, MAX_NODES as usize, "seed {seed}: {platform:?}");
    waited
}

#[test]
fn a_burst_gets_its_nodes_however_a_scale_in_is_stuck() {
    // The scale-in began at least one evaluation before the burst, and the scale-out takes one more after it has ended.
    let limit = SETTINGS.report_timeout.as_secs();
    for seed in 0..300 {
        let waited = wait_for_scale_out(seed);
        assert!(waited <= limit, "seed {seed}: waited {waited} s");
    }
}
