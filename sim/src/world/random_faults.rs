//! Draws random faults at the rates that the scenario sets.
//!
//! A search needs many unplanned faults, whereas a failing run is later reduced to an exact list of actions. Random
//! faults use their own generator, and are applied as the same actions that a scenario can list.

use quorate_base::{Micros, NodeId, Random};

use super::nodes::Nodes;
use crate::delay::exponential;
use crate::environment::Environment;
use crate::queue::{Event, NodeEvent, RandomFault};
use crate::scenario::action::Action;
use crate::scenario::{FaultSpec, Scenario};

/// The generator of random faults, with their start and end times.
#[derive(Clone, Debug)]
pub(super) struct RandomFaults {
    random: Random,
    /// The number of partitions so far. It identifies the current one, so that the end of a replaced partition is
    /// ignored.
    partitions: u32,
}

impl RandomFaults {
    /// Creates a generator from a seed.
    pub(super) fn new(seed: u64) -> Self {
        Self {
            random: Random::new(seed),
            partitions: 0,
        }
    }

    /// Schedules the next fault of a kind, if the scenario has any.
    pub(super) fn schedule(&mut self, env: &mut Environment, kind: RandomFault) {
        let faults = &env.scenario.faults;
        let (mean, until) = (kind.interval(faults), faults.until);
        if mean == Micros::ZERO {
            return;
        }
        let at = self.draw_time(env.now, mean);
        let never_stops = until == Micros::ZERO;
        if never_stops || at < until {
            env.queue.schedule(at, Event::RandomFault(kind));
        }
    }

    /// Draws the action for a fault of this kind. Returns `None` if the fault needs a running node and there is none.
    pub(super) fn draw(
        &mut self,
        scenario: &Scenario,
        nodes: &Nodes,
        kind: RandomFault,
    ) -> Option<Action> {
        Some(match kind {
            RandomFault::Partition => self.draw_partition(scenario),
            RandomFault::Crash => self.draw_node(nodes).map(|node| Action::Crash { node })?,
            RandomFault::Pause => self.draw_node(nodes).map(|node| Action::Pause { node })?,
            RandomFault::Drift => {
                let node = self.draw_node(nodes)?;
                let ppm = draw_drift(&mut self.random, scenario.clocks.max_drift_ppm);
                Action::Drift { node, ppm }
            }
            RandomFault::Jump => {
                let node = self.draw_node(nodes)?;
                let by = draw_signed(&mut self.random, scenario.faults.jump_max.0);
                Action::Jump { node, by }
            }
        })
    }

    /// Picks a node that is running and not paused.
    fn draw_node(&mut self, nodes: &Nodes) -> Option<NodeId> {
        let running: Vec<NodeId> = nodes
            .iter()
            .filter(|node| node.can_step())
            .map(|node| node.id)
            .collect();
        running.get(self.random.index(running.len())).copied()
    }

    /// Schedules the end of a crash, pause or partition. `generation` is the affected node's
    /// [`generation`](crate::node::Node::generation) after the fault.
    pub(super) fn schedule_end(&mut self, env: &mut Environment, action: &Action, generation: u32) {
        let faults = &env.scenario.faults;
        let at_node = |node, what| Event::Node {
            node,
            generation,
            what,
        };
        let (mean, end) = match *action {
            Action::Crash { node } => (faults.crash_time, at_node(node, NodeEvent::Restart)),
            Action::Pause { node } => (faults.pause_time, at_node(node, NodeEvent::Resume)),
            Action::Drift { .. } | Action::Jump { .. } => return,
            _ => {
                self.partitions += 1;
                let count = self.partitions;
                (faults.partition_time, Event::EndRandomPartition { count })
            }
        };
        let until = faults.until;
        let mut at = self.draw_time(env.now, mean);
        if until > Micros::ZERO {
            at = at.min(until).max(env.now);
        }
        env.queue.schedule(at, end);
    }

    /// Returns whether a later random partition has replaced partition number `count`.
    pub(super) fn is_replaced(&self, count: u32) -> bool {
        count != self.partitions
    }

    /// Draws a time after an exponentially distributed delay. The extra microsecond keeps it later than `now`.
    fn draw_time(&mut self, now: Micros, mean: Micros) -> Micros {
        now + exponential(&mut self.random, mean) + Micros(1)
    }

    /// Splits the nodes into two sides. The cut is one-way in a quarter of the cases, and has a bridge node on both
    /// sides in another quarter.
    fn draw_partition(&mut self, scenario: &Scenario) -> Action {
        const ONE_WAY: u64 = 0;
        const BRIDGED: u64 = 1;
        let mut sides = [Vec::new(), Vec::new()];
        for node in scenario.node_ids() {
            sides[self.random.index(2)].push(node);
        }
        let form = self.random.below(4);
        let [mut one, mut other] = sides;
        if form == ONE_WAY {
            let (from, to) = (one, other);
            return Action::CutOneWay { from, to };
        }
        if form == BRIDGED
            && let Some(&bridge) = one.first().or(other.first())
        {
            one.push(bridge);
            other.push(bridge);
        }
        let groups = vec![one, other];
        Action::Partition { groups }
    }
}

impl RandomFault {
    /// Returns the mean time between two faults of this kind.
    pub(crate) fn interval(self, faults: &FaultSpec) -> Micros {
        match self {
            Self::Crash => faults.crash_interval,
            Self::Pause => faults.pause_interval,
            Self::Partition => faults.partition_interval,
            Self::Drift => faults.drift_interval,
            Self::Jump => faults.jump_interval,
        }
    }
}

/// Draws a clock drift in `-max_ppm..=max_ppm`.
pub(super) fn draw_drift(random: &mut Random, max_ppm: u32) -> i32 {
    let drift = draw_signed(random, u64::from(max_ppm));
    i32::try_from(drift).expect("a checked drift is below half a million")
}

/// Draws a number in `-max..=max`.
fn draw_signed(random: &mut Random, max: u64) -> i64 {
    let drawn = random.below(2 * max + 1);
    i64::try_from(drawn).expect("checked spans are short") - i64::try_from(max).expect("as above")
}
