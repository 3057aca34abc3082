//! Replays a generated load in the product's replay.

use quorate::Micros;
use quorate::autoscale::quorate::{Quorate, QuorateRecord, QuorateState, Tick as QuorateTick};
use quorate::autoscale::{Bounds, Guards, Policy, Strategy};
use quorate_advisor::{Model, PolicyScaler, Replay, Scaler, Sensors, Tick};

use super::load::Load;
use super::world::Outcome;

/// The count of one tick that fully uses one node.
const NODE: u32 = 1_000_000;

pub(crate) const USUAL: Micros = Micros::from_secs(15);
pub(crate) const RARE: Micros = Micros::from_secs(300);

/// The default strategy, which passes each of its records to `watch`.
pub(crate) struct Watched<F> {
    state: QuorateState,
    sees_queue: bool,
    watch: F,
}

impl<F: FnMut(&QuorateRecord)> Watched<F> {
    pub(crate) fn new(sees_queue: bool, watch: F) -> Self {
        Self {
            state: QuorateState::default(),
            sees_queue,
            watch,
        }
    }
}

impl<F: FnMut(&QuorateRecord)> Scaler for Watched<F> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let seen = QuorateTick {
            served_milli: tick.served_milli().cast_signed(),
            queue_milli: self.sees_queue.then(|| tick.queue_milli().cast_signed()),
            ready: tick.ready,
            current: tick.nodes,
            interval: tick.interval,
        };
        let record = Quorate::default().tick(&mut self.state, &seen, tick.at);
        (self.watch)(&record);
        record.nodes
    }
}

pub(crate) fn scaler(strategy: Strategy, interval: Micros) -> PolicyScaler {
    let policy = Policy::new(strategy, Guards::within(bounds())).unwrap();
    PolicyScaler::new(&policy, interval).unwrap()
}

pub(crate) fn play(load: &Load, interval: Micros, scaler: &mut dyn Scaler) -> Outcome {
    play_through(Sensors::PERFECT, load, interval, scaler)
}

/// Replays `load` with a decision every `interval`. A shorter tick holds its row, and a longer one averages its rows.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_precision_loss,
    clippy::cast_sign_loss,
    reason = "loads and times are small and not negative"
)]
pub(crate) fn play_through(
    sensors: Sensors,
    load: &Load,
    interval: Micros,
    scaler: &mut dyn Scaler,
) -> Outcome {
    let model = Model {
        peak_nodes: 1,
        bounds: bounds(),
        sensors,
        ..Model::default()
    };
    let mut replay = Replay::new(model, NODE.into(), interval).unwrap();
    let mut watched = Largest { scaler, largest: 0 };
    let seconds = interval.as_secs() as usize;
    for rows in load.rows.chunks(seconds.div_ceil(60)) {
        let mean = rows.iter().sum::<f64>() / rows.len() as f64;
        for _ in 0..60_usize.div_ceil(seconds) {
            replay.step((mean * f64::from(NODE)) as u64, &mut watched);
        }
    }
    let score = replay.score();
    Outcome {
        node_hours: score.billed_time as f64 / 3.6e9,
        overload: score.under_provisioned.0 as f64 / 6e7,
        largest_fleet: watched.largest,
    }
}

fn bounds() -> Bounds {
    Bounds::new(1, 10_000).unwrap()
}

/// A scaler, and the largest size that it has asked for.
struct Largest<'a> {
    scaler: &'a mut dyn Scaler,
    largest: u32,
}

impl Scaler for Largest<'_> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let nodes = self.scaler.decide(tick);
        self.largest = self.largest.max(nodes);
        nodes
    }
}
