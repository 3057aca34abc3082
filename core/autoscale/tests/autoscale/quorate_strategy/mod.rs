//! The policy of this project: its stages by hand, laws, extremes, and the upgrade from version 0.7.0.
mod band;
mod demand;
mod empty_fleet;
mod hostile;
mod laws;
mod model;
mod patterns;
mod scale_in;
mod settings;
#[cfg(feature = "serde")]
mod upgrade;
mod words;

use quorate_autoscale::quorate::{Quorate, QuorateRecord, QuorateSettings, QuorateState, Tick};
use quorate_base::Micros;

const MINUTE: Micros = Micros::from_secs(60);

/// A minute in which `nodes` ready nodes served `served_milli` milli-nodes.
fn tick(served_milli: i64, queue_milli: Option<i64>, nodes: u32) -> Tick {
    Tick {
        served_milli,
        queue_milli,
        ready: nodes,
        current: nodes,
        interval: MINUTE,
    }
}

/// A policy that is asked once a minute and whose answers are carried out.
struct Asked {
    policy: Quorate,
    state: QuorateState,
    minute: u64,
}

impl Asked {
    fn with(settings: QuorateSettings) -> Self {
        Self {
            policy: Quorate::new(settings).unwrap(),
            state: QuorateState::default(),
            minute: 0,
        }
    }

    fn new() -> Self {
        Self::with(QuorateSettings::default())
    }

    /// One minute in which `served` milli-nodes were served by `nodes` ready nodes.
    fn tick(&mut self, served: i64, queue: i64, nodes: u32) -> QuorateRecord {
        let tick = tick(served, Some(queue), nodes);
        let now = Micros::from_secs(60 * self.minute);
        self.minute += 1;
        self.policy.tick(&mut self.state, &tick, now)
    }

    /// The last of `minutes` equal minutes without a queue.
    fn steady(&mut self, minutes: u64, served: i64, nodes: u32) -> QuorateRecord {
        (0..minutes)
            .map(|_| self.tick(served, 0, nodes))
            .last()
            .unwrap()
    }
}
