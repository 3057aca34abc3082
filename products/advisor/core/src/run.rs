//! The replay itself, one tick after the other.

use quorate_base::Micros;
use quorate_traces::arithmetic::{product, scaled};

use super::feed::{Feed, Skew};
use super::fleet::Fleet;
use super::oracle::Oracle;
use super::tally::{Sizes, Tally};
use super::{Model, ModelError, Scaler, Score, Tick, Timing};

/// A replay of a load against a simulated, autoscaled fleet, which you advance one time step at a time.
///
/// Its memory usage does not depend on how long it runs.
///
/// # Examples
///
/// ```
/// use quorate::Micros;
/// use quorate::autoscale::Policy;
/// use quorate_advisor::{Model, PolicyScaler, Replay};
///
/// let mut replay = Replay::new(Model::default(), 600_000, Micros::from_secs(60))?;
/// let mut scaler = PolicyScaler::new(&Policy::default(), Micros::from_secs(60))?;
/// for count_milli in [60_000, 600_000, 300_000] {
///     replay.step(count_milli, &mut scaler);
/// }
/// assert_eq!(replay.score().duration, Micros::from_secs(180));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Replay {
    /// Checked.
    model: Model,
    /// Not zero.
    interval: Micros,
    /// What one node does in a tick; at least one.
    capacity: u64,
    /// What one node does in a tick at its CPU limit.
    limit: u64,
    pub(crate) skew: Skew,
    smallest_first_fleet: u32,
    largest_first_fleet: u32,
    /// When the next tick begins.
    at: Micros,
    /// Work that waits.
    queue: u64,
    tally: Tally,
    /// `None` before the first tick, which says how large they begin.
    running: Option<Running>,
}

/// What begins with the first tick.
#[derive(Clone, Debug)]
struct Running {
    fleet: Fleet,
    oracle: Oracle,
}

impl Replay {
    /// Creates a simulated fleet to replay a load against, with time steps of length `interval` and a peak load of
    /// `peak_milli` thousandths of a request per step.
    ///
    /// The peak determines a node's capacity. To replay part of a recording, you can pass the peak of the whole.
    ///
    /// # Errors
    ///
    /// Fails if a setting of `model` is out of range, or if `interval` is zero.
    pub fn new(model: Model, peak_milli: u64, interval: Micros) -> Result<Self, ModelError> {
        model.check()?;
        if interval == Micros::ZERO {
            return Err(ModelError::NoInterval);
        }
        Ok(Self {
            model,
            interval,
            capacity: peak_milli.max(1),
            limit: peak_milli.max(1),
            skew: Skew(None),
            smallest_first_fleet: 0,
            largest_first_fleet: u32::MAX,
            at: Micros::ZERO,
            queue: 0,
            tally: Tally::default(),
            running: None,
        })
    }

    /// Gives the nodes the limit and the shares of `feed`, and starts with at most `max_nodes`.
    pub(crate) fn within(self, feed: &Feed, max_nodes: u32) -> Self {
        Self {
            limit: scaled(self.capacity, feed.ceiling.into(), 1_000),
            skew: feed.skew.clone(),
            smallest_first_fleet: feed.first_fleet[0],
            largest_first_fleet: self.model.bounds.clamp(max_nodes.min(feed.first_fleet[1])),
            ..self
        }
    }

    /// Simulates one time step in which `count_milli` thousandths of a request arrive, and lets `scaler` resize the
    /// fleet.
    pub fn step(&mut self, count_milli: u64, scaler: &mut (impl Scaler + ?Sized)) {
        let model = &self.model;
        let load = product(count_milli, model.peak_nodes);
        let demanded = model.demanded(self.skew.apply(load, self.at), self.capacity);
        let Running { fleet, oracle } = self.running.get_or_insert_with(|| Running {
            // Kubernetes does not scale a workload that starts without replicas.
            fleet: Fleet::ready_with(
                model
                    .first_fleet(load, self.capacity)
                    .max(self.smallest_first_fleet)
                    .min(self.largest_first_fleet)
                    .max(1),
            ),
            oracle: Oracle::starting_with(demanded, model.start_up),
        });
        fleet.advance(self.at);
        oracle.follow(demanded, self.at, self.interval);
        let next = self.at + self.interval;
        let sizes = |fleet: &Fleet| Sizes {
            demanded,
            ready: fleet.ready(),
            nodes: fleet.nodes(),
        };
        let work = load.saturating_add(self.queue);
        if model.timing == Timing::Exact && fleet.next_due().is_some_and(|due| due < next) {
            // The load arrives evenly, and each part of the tick serves it with the nodes that are ready then.
            let share =
                |total, until: Micros| scaled(total, until.since(self.at).0, self.interval.0);
            let mut from = self.at;
            while from < next {
                fleet.advance(from);
                let until = fleet.next_due().map_or(next, |due| due.min(next));
                let within = |total| share(total, until) - share(total, from);
                let capacity = within(product(self.limit, fleet.ready()));
                self.queue = self
                    .queue
                    .saturating_add(within(load))
                    .saturating_sub(capacity);
                self.tally
                    .count_part(sizes(fleet), until.since(from), self.interval);
                from = until;
            }
            self.tally.end_tick(sizes(fleet));
        } else {
            self.tally.count(sizes(fleet), self.interval);
            self.queue = work.saturating_sub(product(self.limit, fleet.ready()));
        }
        let (ready, nodes) = (fleet.ready(), fleet.nodes());
        let served = work.saturating_sub(self.queue);
        let decided_at = match model.timing {
            Timing::Prompt => self.at,
            Timing::Strict | Timing::Exact => next,
        };
        let tick = Tick {
            at: decided_at,
            interval: self.interval,
            nodes,
            ready,
            load,
            served,
            queue: self.queue,
            node_capacity: self.capacity,
            work_per_request: u64::from(model.peak_nodes),
            newest_age: next - fleet.grown_at(),
            start_up: model.start_up,
            sensors: model.sensors,
        };
        let wanted = model.bounds.clamp(scaler.decide(&tick));
        self.tally.act(nodes, wanted, decided_at, model.flip_window);
        fleet.resize(wanted, decided_at + model.start_up);
        self.at = next;
    }

    /// The nodes that are ready when the next tick begins, which are its fewest. `None` before the first tick.
    pub(crate) fn ready_at_start(&mut self) -> Option<u32> {
        let fleet = &mut self.running.as_mut()?.fleet;
        fleet.advance(self.at);
        Some(fleet.ready())
    }

    /// The load of the next tick if every node had as much as the busiest.
    pub(crate) fn skewed(&self, count_milli: u64) -> u64 {
        self.skew
            .apply(product(count_milli, self.model.peak_nodes), self.at)
    }

    pub(crate) const fn overload(&self) -> Micros {
        self.tally.under
    }

    /// Returns how well the autoscaler has done in the ticks replayed so far, such as its under-provisioned time and
    /// cost.
    pub fn score(&self) -> Score {
        let (ideal, billed_ideal) = self.running.as_ref().map_or((0, 0), |running| {
            (running.oracle.node_time, running.oracle.billed_time)
        });
        Score::of(&self.tally, self.interval, ideal, billed_ideal)
    }
}

/// Replays `counts`, the load in each time step, against a simulated fleet that the autoscaler `scaler` resizes, and
/// returns how well it did. `peak_milli` is the largest of the counts.
///
/// # Errors
///
/// Fails if a setting of `model` is out of range, or if `interval` is zero.
pub fn replay(
    model: Model,
    peak_milli: u64,
    interval: Micros,
    counts: impl IntoIterator<Item = u64>,
    scaler: &mut (impl Scaler + ?Sized),
) -> Result<Score, ModelError> {
    let mut replay = Replay::new(model, peak_milli, interval)?;
    for count in counts {
        replay.step(count, scaler);
    }
    Ok(replay.score())
}
