//! A strategy on a fleet of nodes, in a few words: what the tests of each strategy ask alike.
//!
//! What holds for all strategies (words, JSON there and back, hostile fleets and clocks) is in `every`.
#![allow(dead_code, reason = "without some features, some of it is not needed")]

use quorate_autoscale::{
    Bounds, Decision, Executed, Guards, Metric, NodeSample, NodeState, Observation, Policy, State,
    Strategy, StrategyRule, decide,
};
use quorate_base::{Micros, NodeId};

pub(crate) const fn at(seconds: u64) -> Micros {
    Micros::from_secs(seconds)
}

/// `count` nodes in `state` from `first` on, with this CPU.
pub(crate) fn nodes(first: u64, count: u32, state: NodeState, cpu: Metric) -> NodeSample {
    NodeSample {
        count,
        cpu,
        ..NodeSample::unmeasured(NodeId(first), state)
    }
}

/// `count` ready nodes that all report this CPU.
pub(crate) fn busy(count: u32, cpu: i64) -> Observation {
    Observation::new(vec![nodes(1, count, NodeState::Ready, Metric::Fresh(cpu))]).unwrap()
}

/// `count` ready nodes without a word.
pub(crate) fn silent(count: u32) -> Observation {
    Observation::new(vec![nodes(1, count, NodeState::Ready, Metric::Absent)]).unwrap()
}

/// A strategy within bounds, and what it remembers.
pub(crate) struct Asked {
    pub(crate) policy: Policy,
    pub(crate) state: State,
}

impl Asked {
    pub(crate) fn new(strategy: Strategy, min_nodes: u32, max_nodes: u32) -> Self {
        let guards = Guards::within(Bounds::new(min_nodes, max_nodes).unwrap());
        Self {
            policy: Policy::new(strategy, guards).unwrap(),
            state: State::new(),
        }
    }

    pub(crate) fn decide(&mut self, observation: &Observation, second: u64) -> Decision {
        decide(&self.policy, &mut self.state, observation, at(second))
    }

    /// What a strategy with a fresh state decides.
    pub(crate) fn first(&self, observation: &Observation) -> Decision {
        decide(&self.policy, &mut State::new(), observation, at(100))
    }

    pub(crate) fn executed(&mut self, from: u32, to: u32, second: u64) {
        let at = at(second);
        self.state.executed(&self.policy, Executed { from, to, at });
    }
}

#[track_caller]
pub(crate) fn assert_decided(decision: &Decision, target: u32, by: StrategyRule) {
    let decided = (decision.target, decision.chain.strategy.rule());
    assert_eq!(decided, (target, by), "{decision}");
}
