//! Measures how long the service is overloaded, and what its nodes cost.

use quorate_base::Micros;

use super::{Meter, Period, Reading, real};
use crate::environment::SERVE_INTERVAL;
use crate::world::World;

#[derive(Default)]
pub(super) struct Scaling {
    overloaded_seconds: u64,
    /// The start of the first overloaded second, and the end of the last one.
    from: Option<Micros>,
    to: Micros,
}

impl Meter for Scaling {
    fn observe(&mut self, world: &mut World) {
        let overloaded_seconds = world.totals().overloaded_seconds;
        if overloaded_seconds > self.overloaded_seconds {
            self.overloaded_seconds = overloaded_seconds;
            self.to = world.now();
            self.from.get_or_insert(self.to.since(SERVE_INTERVAL));
        }
    }

    fn read(&mut self, world: &mut World) -> Reading {
        let scenario = world.scenario();
        let period = if let Some(from) = self.from {
            let has_recovered = self.to + SERVE_INTERVAL <= scenario.until;
            let to = has_recovered.then_some(self.to);
            Period { from, to }
        } else {
            let spike = (scenario.actions.iter()).find(|timed| timed.action.changes_load());
            Period::between(spike.map_or(Micros::ZERO, |timed| timed.at), scenario.until)
        };
        Reading {
            values: vec![
                period
                    .to
                    .map_or(f64::INFINITY, |_| real(self.overloaded_seconds)),
                real(world.totals().node_seconds) / 60.0,
            ],
            period: Some(period),
        }
    }
}
