//! The controller beside its model, on an unreliable platform, with steps of the clock and with restarts from the last
//! save that it asked for.

use std::collections::BTreeMap;

use quorate_autoscale::controller::{
    Controller, ControllerSettings, ControllerState, Effect, Event, Input, OrderId,
};
use quorate_autoscale::{Decision, Metric, NodeSample, NodeState, Observation};
use quorate_base::{Micros, NodeId, Random};
use quorate_testing::scaled;
use serde_json::json;

use super::bench::{HIGH, LOW, MIDDLE, SETTINGS, policy, secs};
use super::model::{AssumedSize, Expected, Model, Step};
use crate::fleet::nodes;

const STEPS: usize = 300;
const SITUATIONS: [&str; 9] = [
    "a cancellation is repeated",
    "a drain is overtaken",
    "a drain times out",
    "a draining node is gone",
    "a request is repeated",
    "an order is fenced",
    "an order is repeated after a restart",
    "an overdue scale-in is overtaken",
    "one of several nodes has drained",
];

/// The fleet. It carries out most effects, and also changes by itself.
struct Platform {
    nodes: BTreeMap<NodeId, NodeState>,
    requested: u32,
    shows_requested: bool,
    cpu: i64,
}

impl Platform {
    fn observe(&self) -> Observation {
        let sample = |(id, state): (&NodeId, &NodeState)| NodeSample {
            memory: Metric::Fresh(0),
            queue: Metric::Fresh(0),
            ..nodes(id.0, 1, *state, Metric::Fresh(self.cpu))
        };
        let observation = Observation::new(self.nodes.iter().map(sample).collect()).unwrap();
        if self.shows_requested {
            observation.with_ordered(self.requested).unwrap()
        } else {
            observation
        }
    }

    fn grow_to(&mut self, size: u32) {
        self.requested = size;
        let stays = |state: &&NodeState| !matches!(state, NodeState::Draining | NodeState::Gone);
        while self.nodes.values().filter(stays).count() < size as usize {
            let last = self.nodes.keys().next_back().map_or(0, |id| id.0);
            self.nodes.insert(NodeId(last + 1), NodeState::Ready);
        }
    }

    fn perform(&mut self, effect: &Effect) {
        let (ids, state) = match effect {
            Effect::Drain { nodes, .. } => (nodes, NodeState::Draining),
            Effect::CancelDrain { nodes, .. } => (nodes, NodeState::Ready),
            Effect::ScaleTo { to, remove, .. } => {
                self.nodes.retain(|id, _| !remove.contains(id));
                return self.grow_to(*to);
            }
        };
        for id in ids {
            self.nodes.entry(*id).and_modify(|own| *own = state);
        }
    }

    fn change(&mut self, random: &mut Random) {
        let id = self.nodes.keys().nth(random.index(self.nodes.len().max(1)));
        let id = id.copied().unwrap_or(NodeId(1));
        match random.below(40) {
            0..=3 => self.cpu = [HIGH, LOW, LOW, MIDDLE][random.index(4)],
            // This exceeds the maximum, so the next scale-in removes several nodes.
            4 => self.grow_to(12),
            5 => _ = self.nodes.insert(id, NodeState::Starting),
            6 => _ = self.nodes.insert(id, NodeState::Unready),
            7 => _ = self.nodes.remove(&id),
            8 | 9 => {
                let mut draining =
                    (self.nodes.values_mut()).filter(|it| **it == NodeState::Draining);
                if let Some(state) = draining.next() {
                    *state = NodeState::Gone;
                }
            }
            10..=16 => {
                self.nodes.retain(|_, state| *state != NodeState::Gone);
                for state in self.nodes.values_mut() {
                    if *state != NodeState::Draining {
                        *state = NodeState::Ready;
                    }
                }
            }
            _ => {}
        }
    }
}

struct History<'a> {
    random: Random,
    platform: Platform,
    settings: ControllerSettings,
    controller: Controller,
    model: Model,
    leads: Option<u64>,
    /// The state as JSON, and the model, at the last step that asked for a save.
    saved: (String, Model),
    now: Micros,
    situations: &'a mut BTreeMap<&'static str, u64>,
}

impl<'a> History<'a> {
    fn new(seed: u64, situations: &'a mut BTreeMap<&'static str, u64>) -> Self {
        let mut random = Random::new(seed);
        let settings = ControllerSettings {
            drain_timeout: SETTINGS.drain_timeout.filter(|_| random.chance(850)),
            ..SETTINGS
        };
        let mut platform = Platform {
            nodes: BTreeMap::new(),
            requested: 0,
            shows_requested: random.chance(500),
            cpu: LOW,
        };
        platform.grow_to(6);
        Self {
            random,
            platform,
            settings,
            controller: Controller::new(policy(2, 9), settings).unwrap(),
            model: Model::default(),
            leads: None,
            saved: ("{}".into(), Model::default()),
            now: secs(100_000),
            situations,
        }
    }

    fn restart(&mut self) {
        let state: ControllerState = serde_json::from_str(&self.saved.0).unwrap();
        self.controller = Controller::restore(policy(2, 9), self.settings, state).unwrap();
        (self.model, self.leads) = (self.saved.1.clone(), None);
    }

    /// Most steps are multiples of five seconds, and so meet the deadlines exactly.
    fn pass_time(&mut self) {
        self.now = match self.random.below(60) {
            0 => self.now - secs(60 + 5 * self.random.below(3)),
            1 => self.now - secs(1_000),
            2..=9 => (self.controller.next_deadline()).map_or(self.now, |due| due.max(self.now)),
            _ => self.now + secs(5 * self.random.below(5)),
        };
    }

    fn draw_input(&mut self) -> Input {
        let (random, progress) = (&mut self.random, &self.model.progress);
        let term = progress.first_possible_term.max(1);
        let open = progress.open.as_ref();
        let mut order = open.map_or(OrderId { term, number: 1 }, |order| order.id);
        order.number = order.number.saturating_sub(u64::from(random.chance(80)));
        order.term = order.term.saturating_sub(u64::from(random.chance(80)));
        let draining = open.and_then(|it| it.draining.get(random.index(it.draining.len() + 1)));
        match random.below(100) {
            0..=59 if self.leads.is_none() => Input::Lead { term },
            0..=54 => Input::Observed(self.platform.observe()),
            55..=69 => Input::Drained {
                order,
                node: draining.copied().unwrap_or(NodeId(1)),
            },
            70..=81 => Input::Executed { order },
            82..=86 => Input::Failed {
                order,
                error: "no capacity".into(),
            },
            87..=89 => Input::Lead {
                term: term + random.below(3) - 1,
            },
            90..=92 => Input::Deposed {
                term: term - random.below(2),
            },
            93..=94 => Input::Unobserved,
            _ => Input::Tick,
        }
    }

    fn next_evaluation(&self) -> Micros {
        let interval = self.controller.policy().evaluation_interval();
        let due = match self.controller.state().last_evaluation() {
            Some(last) if last.since(self.model.clock) > secs(60) => self.model.clock,
            last => last.map_or(Micros::ZERO, |last| last + interval),
        };
        due.max(self.model.skip_until)
    }

    fn step(&mut self, input: &Input) {
        if matches!(input, Input::Lead { term } if *term < self.model.progress.first_possible_term)
        {
            let before = self.controller.save().clone();
            assert!(self.controller.step(self.now, input.clone()).is_err());
            return assert_eq!(self.controller.save(), &before);
        }
        let is_set_back = self.model.clock.since(self.now) > secs(60);
        let has_passed = self.now.max(self.model.clock) >= self.next_evaluation();
        let is_wanted = self.leads.is_some() && (is_set_back || has_passed);
        assert_eq!(self.controller.observation_due(self.now), is_wanted);
        self.model.follow_clock(self.now);
        let is_due = self.leads.is_some() && self.model.clock >= self.next_evaluation();

        let effects = self
            .controller
            .step(self.now, input.clone())
            .unwrap()
            .clone();
        let decision = effects.events.iter().find_map(|event| match event {
            Event::Evaluated { decision } => Some(decision),
            _ => None,
        });
        let is_observation = matches!(input, Input::Observed(_));
        assert_eq!(decision.is_some(), is_due && is_observation);
        if let Some(decision) = decision {
            self.check_decision(decision);
        }

        let interval = self.controller.policy().evaluation_interval();
        let mut step = Step::new(
            &mut self.model,
            self.settings,
            &mut self.leads,
            self.situations,
        );
        step.take(input, decision, interval);
        let expected = step.expected;
        assert_eq!(effects.orders, expected.effects, "{input:?}");
        assert_eq!(effects.events, expected.events, "{input:?}");
        assert_eq!(effects.must_save, expected.must_save, "{input:?}");
        self.check_state(&expected);

        if effects.must_save {
            let text = serde_json::to_string(self.controller.save()).unwrap();
            self.saved = (text, self.model.clone());
        }
        for effect in &effects.orders {
            if self.random.chance(700) {
                self.platform.perform(effect);
            }
        }
    }

    /// The policy must take the target of a drain for the requested size, although the platform does not know it yet.
    fn check_decision(&self, decision: &Decision) {
        assert_eq!(decision.at, self.model.clock);
        assert_eq!(self.controller.history().latest(), Some(decision));
        let is_alive = |id: &NodeId| self.platform.nodes.get(id) != Some(&NodeState::Gone);
        let open = self.model.progress.open.as_ref();
        let drain = open.filter(|order| order.draining.iter().any(is_alive));
        if self.platform.shows_requested {
            let requested = drain.map_or(self.platform.requested, |order| order.to);
            assert_eq!(decision.current, requested);
        }
    }

    fn check_state(&self, expected: &Expected) {
        let (controller, open) = (&self.controller, self.model.progress.open.as_ref());
        assert_eq!(controller.leads(), self.leads);
        assert_eq!(controller.open_order(), open.map(|order| order.id));
        assert_eq!(
            controller.draining(),
            open.map_or(&[][..], |it| &it.draining)
        );
        let deadline = open.map_or(Micros::MAX, |order| order.deadline);
        let deadline = self.leads.map(|_| deadline.min(self.next_evaluation()));
        assert_eq!(controller.next_deadline(), deadline);
        let last = controller.state().last_action();
        let last = last.map(|change| (change.from, change.to));
        assert_eq!(last, self.model.progress.last_change);
        if let Some(AssumedSize(size)) = expected.assumed_size {
            assert_eq!(json!(controller.state())["ordered"]["nodes"], json!(size));
        }
    }
}

#[test]
fn the_controller_does_what_its_model_does_and_a_restart_loses_no_progress() {
    let mut situations = BTreeMap::new();
    // In seed 284, the clock steps back between someone else's resize and the end of an order.
    for seed in (0..scaled(2_000)).chain([284]) {
        println!("seed {seed}");
        let mut history = History::new(seed, &mut situations);
        for _ in 0..STEPS {
            if history.random.chance(30) {
                history.restart();
            }
            history.pass_time();
            history.platform.change(&mut history.random);
            let input = history.draw_input();
            history.step(&input);
        }
    }
    situations.retain(|_, count| *count >= 20);
    assert!(situations.keys().eq(&SITUATIONS), "{situations:?}");
}
