//! Measures one run step by step, so that a page can judge a goal between its frames.

use std::fmt;

use quorate_base::Micros;

use super::meters::{self, Meter};
use super::{EXTENSION, Measure, Subject};
use crate::world::World;

/// A run with the meter of one subject.
pub(crate) struct Gauge {
    subject: Subject,
    world: World,
    meter: Box<dyn Meter>,
    limit: Micros,
}

impl Gauge {
    /// Starts to measure a world that has not started. Like [`run`](super::run), it waits for a recovery.
    ///
    /// With `waits_for_all`, the time to agree also counts the replicas that are cut off, paused or down.
    pub(crate) fn new(subject: Subject, mut world: World, waits_for_all: bool) -> Self {
        let mut meter = meters::attach(subject, &mut world);
        if waits_for_all {
            meter.wait_for_all_replicas();
        }
        meter.observe(&mut world);
        let limit = world.scenario().until + subject.patience(world.scenario());
        Self {
            subject,
            world,
            meter,
            limit,
        }
    }

    pub(crate) fn now(&self) -> Micros {
        self.world.now()
    }

    /// Processes one event. Returns false at the end of the run.
    pub(crate) fn step(&mut self) -> bool {
        let world = &mut self.world;
        if world.is_violated() {
            return false;
        }
        while !world.step() {
            let until = world.scenario().until;
            if until >= self.limit || self.meter.is_answered(world) {
                return false;
            }
            world.end_at(self.limit.min(until + EXTENSION));
        }
        self.meter.observe(world);
        true
    }

    /// Returns the subject's measures at the end of the run. One has no value if nothing that it is about happened.
    pub(crate) fn read(mut self) -> Vec<(Measure, Option<f64>)> {
        let reading = self.meter.read(&mut self.world);
        let value = |(&measure, value): (&Measure, f64)| {
            // These are the worst of some events. Their meters report zero without one, which would keep any limit.
            let needs_event = matches!(
                measure,
                Measure::Agreement | Measure::Failover | Measure::ReturnBytes
            );
            let value = if self.world.is_violated() {
                Some(f64::INFINITY)
            } else {
                (!needs_event || reading.period.is_some()).then_some(value)
            };
            (measure, value)
        };
        let measures = self.subject.measures().iter();
        let values = reading.values.iter().copied();
        measures.zip(values).map(value).collect()
    }
}

impl fmt::Debug for Gauge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Gauge({:?} at {} s)", self.subject, self.now())
    }
}
