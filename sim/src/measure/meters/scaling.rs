//! Measures how long the service is overloaded, and what its nodes cost, from the first change of the load.

use quorate_base::Micros;

use super::{Meter, Period, Reading, real};
use crate::environment::SERVE_INTERVAL;
use crate::measure::timing;
use crate::scenario::Scenario;
use crate::totals::Totals;
use crate::world::World;

pub(super) struct Scaling {
    /// When the load first changes. `None` if it changes all the time.
    start: Option<Micros>,
    /// The cost is counted up to this time, so that it compares between runs that go on and runs that do not.
    planned_end: Micros,
    /// The totals of the quiet start, which do not count.
    before: Totals,
    node_seconds: u64,
    overloaded_seconds: u64,
    /// The start of the first overloaded second, and the end of the last one.
    from: Option<Micros>,
    to: Micros,
    /// The end of the last second that was observed.
    observed: Micros,
    /// The capacity in that second, if the planned load exceeded it.
    short_capacity: Option<u64>,
    never_caught_up: bool,
}

impl Scaling {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            start: timing::first_change_of_load(scenario),
            planned_end: scenario.until,
            before: Totals::default(),
            node_seconds: 0,
            overloaded_seconds: 0,
            from: None,
            to: Micros::ZERO,
            observed: Micros::ZERO,
            short_capacity: None,
            never_caught_up: false,
        }
    }

    /// Notes an overload that ends although the fleet has not grown enough. It uses the planned load, because a dip of
    /// the noise ends no overload for good.
    fn observe_capacity(&mut self, world: &World) {
        let points = &world.platform.points;
        let Some(point) = points.back().filter(|point| point.at > self.observed) else {
            return;
        };
        self.observed = point.at;
        let load = world.planned_load();
        let per_node = u64::from(world.scenario().service.capacity_per_node) * 1_000;
        let capacity = u64::from(point.ready) * per_node;
        let has_fallen = self.short_capacity.is_some_and(|short| load <= short);
        self.never_caught_up |= has_fallen && self.from.is_some();
        self.short_capacity = (load > capacity).then_some(capacity);
    }
}

impl Meter for Scaling {
    fn observe(&mut self, world: &mut World) {
        self.observe_capacity(world);
        let (now, totals) = (world.now(), world.totals());
        if now <= self.planned_end {
            self.node_seconds = totals.node_seconds;
        }
        if self.start.is_some_and(|start| now < start) {
            self.before = totals;
        }
        if totals.overloaded_seconds == self.overloaded_seconds {
            return;
        }
        self.overloaded_seconds = totals.overloaded_seconds;
        self.to = now;
        // Only the voters run at first. An overload that has lasted since then is that cold start.
        if self.start.is_none() && totals.overloaded_seconds == now.as_secs() {
            self.before.overloaded_seconds = totals.overloaded_seconds;
        }
        if totals.overloaded_seconds > self.before.overloaded_seconds {
            self.from.get_or_insert(now.since(SERVE_INTERVAL));
        }
    }

    fn is_answered(&self, world: &World) -> bool {
        let latest = self.to.max(self.start.unwrap_or_default());
        latest + SERVE_INTERVAL <= world.scenario().until
    }

    fn never_caught_up(&self) -> bool {
        self.never_caught_up
    }

    fn read(&mut self, world: &mut World) -> Reading {
        let start = self.start.unwrap_or_default();
        let period = match self.from {
            _ if !self.is_answered(world) => Period::unfinished(self.from.unwrap_or(start)),
            Some(from) => Period::between(from, self.to),
            None => Period::between(start, world.scenario().until),
        };
        let overload = real(self.overloaded_seconds - self.before.overloaded_seconds);
        Reading {
            values: vec![
                period.to.map_or(f64::INFINITY, |_| overload),
                real(self.node_seconds - self.before.node_seconds) / 60.0,
            ],
            period: Some(period),
        }
    }
}
