//! A fleet that applies every decision of an imported policy.

use quorate::Micros;
use quorate::autoscale::{Executed, Observation, Policy, State, decide};
use quorate_manifests::hpa::NodeSize;
use quorate_manifests::{CloudError, Found};
use serde_json::{Value, json};

pub(crate) fn read(text: &str) -> Result<Found, CloudError> {
    quorate_manifests::read(text, None, NodeSize::default())
}

/// The paths of the settings that are not modelled.
pub(crate) fn unmodelled(text: &str) -> Vec<String> {
    let notes = read(text).unwrap().notes.into_iter();
    notes
        .filter(quorate_manifests::Note::is_unmodelled)
        .map(|note| note.path)
        .collect()
}

pub(crate) struct Fleet {
    pub(crate) policy: Policy,
    pub(crate) nodes: u32,
    /// The explanation of the last decision.
    pub(crate) said: String,
    state: State,
}

impl Fleet {
    pub(crate) fn new(manifest: &str, nodes: u32) -> Self {
        Self {
            policy: read(manifest).unwrap().policy,
            nodes,
            said: String::new(),
            state: State::new(),
        }
    }

    /// Decides at `seconds`, and returns the new size. `value` is both the CPU percentage and the metric `jobs`.
    pub(crate) fn see(&mut self, seconds: u64, value: impl Into<Option<i64>>) -> u32 {
        let value = value.into();
        let metric =
            |unit: i64| value.map_or(json!("absent"), |value| json!({"fresh": value * unit}));
        let ready = json!({"node": 1, "count": self.nodes, "state": "ready",
            "cpu": metric(10), "memory": {"fresh": 500}});
        let nodes: Vec<Value> = (self.nodes > 0).then_some(ready).into_iter().collect();
        let seen =
            json!({"nodes": nodes, "ordered": self.nodes, "metrics": {"jobs": metric(1_000)}});
        let observation: Observation = serde_json::from_value(seen).unwrap();
        let at = Micros::from_secs(seconds);
        let decision = decide(&self.policy, &mut self.state, &observation, at);
        self.said = decision.to_string();
        assert_eq!(
            decision.steps().iter().filter(|step| step.binding).count(),
            1
        );
        self.resize(seconds, decision.target);
        self.nodes
    }

    pub(crate) fn resize(&mut self, seconds: u64, to: u32) {
        if to != self.nodes {
            let change = Executed {
                from: self.nodes,
                to,
                at: Micros::from_secs(seconds),
            };
            self.state.executed(&self.policy, change);
            self.nodes = to;
        }
    }

    /// The sizes after decisions at each time and value.
    pub(crate) fn sizes<const N: usize>(&mut self, steps: [(u64, i64); N]) -> [u32; N] {
        steps.map(|(seconds, value)| self.see(seconds, value))
    }
}
