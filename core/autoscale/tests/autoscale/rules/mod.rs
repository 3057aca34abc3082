//! The rules that always hold, on generated fleets. Those that need days of load are tested with the advisor's replay.

mod clock;
mod incomplete;
mod queues;
mod samples;

use quorate_autoscale::{Decision, Executed, Observation, Policy, State, decide};
use quorate_base::Micros;
use serde_json::Value;

/// A time in 2027, at midnight.
const START: Micros = Micros::from_secs(20_833 * 86_400);

/// An autoscaler whose decisions are carried out at once.
#[derive(Clone)]
struct Scaled {
    policy: Policy,
    state: State,
    size: u32,
}

impl Scaled {
    fn new(policy: Value, size: u32) -> Self {
        Self {
            policy: serde_json::from_value(policy).unwrap(),
            state: State::new(),
            size,
        }
    }

    fn decide(&mut self, observation: Observation, now: Micros) -> Decision {
        let observation = observation.with_ordered(self.size).unwrap();
        let decision = decide(&self.policy, &mut self.state, &observation, now);
        self.resize(decision.target, now);
        decision
    }

    /// Decides without the search for a counterfactual, which takes most of the time.
    fn follow(&mut self, observation: Observation, now: Micros) -> u32 {
        let observation = observation.with_ordered(self.size).unwrap();
        let target = quorate_autoscale::target(&self.policy, &mut self.state, &observation, now);
        self.resize(target, now);
        target
    }

    fn resize(&mut self, to: u32, at: Micros) {
        let from = std::mem::replace(&mut self.size, to);
        if from != to {
            self.state.executed(&self.policy, Executed { from, to, at });
        }
    }
}
