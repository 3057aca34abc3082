//! Replays a generated load, and compares the result with that of a tuned HPA.

use quorate::Micros;
use quorate::autoscale::hpa::{Hpa, HpaMetric, HpaSettings, ResourceName};
use quorate::autoscale::{Bounds, Guards, Policy, Strategy};
use quorate_advisor::{Model, PolicyScaler, Replay, Scaler, Tick};

use super::load::Load;

/// The count of one tick that fully uses one node.
const NODE: u32 = 1_000_000;
/// The overload that a peer may have beyond that of the strategy, in minutes.
const SLACK: f64 = 10.0;

/// The result of one replay.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Outcome {
    pub(crate) node_hours: f64,
    /// The minutes with too few nodes.
    pub(crate) overload: f64,
    pub(crate) largest_fleet: u32,
}

/// The result of a strategy, as ratios to that of its peer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Ratios {
    pub(crate) cost: f64,
    /// The largest fleet, over the larger of the peer's and the fleet that the peak needs.
    pub(crate) fleet: f64,
    /// The largest fleet, over the fleet that the peak needs.
    pub(crate) need: f64,
}

impl Ratios {
    /// Compares `own` with the cheapest of `hpas` that has at most [`SLACK`] more overload, or else with the safest.
    pub(crate) fn of(load: &Load, own: Outcome, hpas: &[Outcome]) -> Self {
        let as_safe = hpas.iter().filter(|it| it.overload <= own.overload + SLACK);
        let cheapest = as_safe.min_by(|a, b| a.node_hours.total_cmp(&b.node_hours));
        let safest = hpas.iter().min_by(|a, b| a.overload.total_cmp(&b.overload));
        let peer = cheapest.or(safest).unwrap();
        let needed = 1.25 * load.peak();
        let justified = f64::from(peer.largest_fleet).max(needed);
        Self {
            cost: own.node_hours / peer.node_hours,
            fleet: f64::from(own.largest_fleet) / justified,
            need: f64::from(own.largest_fleet) / needed,
        }
    }
}

/// Replays `load` under HPAs with CPU targets from 40% to 80%.
pub(crate) fn hpas(load: &Load, interval: Micros) -> Vec<Outcome> {
    let with_target = |target_percent| {
        let settings = HpaSettings {
            metrics: vec![HpaMetric::Utilization {
                resource: ResourceName::Cpu,
                target_percent,
            }],
            ..HpaSettings::default()
        };
        let strategy = Strategy::Hpa(Hpa::new(settings).unwrap());
        play(load, interval, &mut scaler(strategy, interval))
    };
    (40..=80).step_by(4).map(with_target).collect()
}

pub(crate) fn scaler(strategy: Strategy, interval: Micros) -> PolicyScaler {
    let policy = Policy::new(strategy, Guards::within(bounds())).unwrap();
    PolicyScaler::new(&policy, interval).unwrap()
}

/// Replays `load` with a decision every `interval`. A shorter tick holds its row, and a longer one averages its rows.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_precision_loss,
    clippy::cast_sign_loss,
    reason = "loads and times are small and not negative"
)]
pub(crate) fn play(load: &Load, interval: Micros, scaler: &mut dyn Scaler) -> Outcome {
    let model = Model {
        peak_nodes: 1,
        bounds: bounds(),
        ..Model::default()
    };
    let mut replay = Replay::new(model, NODE.into(), interval).unwrap();
    let mut watched = Watched { scaler, largest: 0 };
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
struct Watched<'a> {
    scaler: &'a mut dyn Scaler,
    largest: u32,
}

impl Scaler for Watched<'_> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let nodes = self.scaler.decide(tick);
        self.largest = self.largest.max(nodes);
        nodes
    }
}
