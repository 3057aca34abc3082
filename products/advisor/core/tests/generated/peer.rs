//! Compares the default strategy with a tuned HPA on the same load and platform.

use quorate::Micros;
use quorate::autoscale::hpa::{Hpa, HpaMetric, HpaSettings, ResourceName};
use quorate::autoscale::quorate::{Quorate, QuorateSettings};
use quorate::autoscale::{Bounds, Guards, Policy, Strategy};

use super::load::{DAY, Load};
use super::platform::{Genes, Platform, TICK};
use super::world::{Outcome, SERVICE_LEVEL, run};

const DAYS: u32 = 4;
/// The overload that a peer may have beyond that of the strategy, in minutes.
const SLACK: f64 = DAYS as f64;
/// The minutes that are added to two overloads before they are divided, so that 2 against 1 is no large ratio.
const PADDING: f64 = 10.0 * DAYS as f64;
/// The CPU targets of the HPAs.
const TARGETS: [i32; 11] = [40, 44, 48, 52, 56, 60, 64, 68, 72, 76, 80];
/// The position of 68% among them.
const USUAL_TARGET: usize = 7;

/// A load on a platform.
#[derive(Clone, Debug)]
pub(crate) struct Case {
    pub(crate) load: Load,
    pub(crate) platform: Platform,
}

/// The result of the strategy, as ratios.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Ratios {
    /// The cost, to that of the peer.
    pub(crate) cost: f64,
    /// The largest fleet, to the fleet that the peak needs.
    pub(crate) fleet: f64,
    /// The overload, to that of the HPA at 68%.
    pub(crate) usual_overload: f64,
    /// The overload, to that of the peer.
    pub(crate) overload: f64,
}

impl Case {
    pub(crate) fn draw(load_seed: u64, genes: Genes) -> Self {
        Self {
            load: Load::sized(load_seed, DAYS, 300.0),
            platform: Platform::draw(genes),
        }
    }

    pub(crate) fn own(&self) -> Outcome {
        run(&self.load, &self.platform, &own_policy(&self.platform))
    }

    pub(crate) fn hpas(&self) -> [Outcome; TARGETS.len()] {
        TARGETS.map(|target| run(&self.load, &self.platform, &hpa(target)))
    }

    /// The peer is the cheapest of `hpas` that has at most [`SLACK`] more overload than `own`, or else the safest.
    pub(crate) fn ratios(&self, own: Outcome, hpas: &[Outcome]) -> Ratios {
        assert_eq!(self.load.rows.len(), (DAYS * DAY) as usize);
        let as_safe = hpas.iter().filter(|it| it.overload <= own.overload + SLACK);
        let cheapest = as_safe.min_by(|a, b| a.node_hours.total_cmp(&b.node_hours));
        let safest = hpas.iter().min_by(|a, b| a.overload.total_cmp(&b.overload));
        let peer = cheapest.or(safest).unwrap();
        let overload_to = |other: &Outcome| (own.overload + PADDING) / (other.overload + PADDING);
        Ratios {
            cost: own.node_hours / peer.node_hours,
            fleet: f64::from(own.largest_fleet) * SERVICE_LEVEL / self.load.peak(),
            usual_overload: overload_to(&hpas[USUAL_TARGET]),
            overload: overload_to(peer),
        }
    }
}

/// Returns the default strategy, as a user of `platform` configures it.
pub(crate) fn own_policy(platform: &Platform) -> Policy {
    let mut settings = QuorateSettings::default();
    if platform.sets_start_up {
        settings.start_up = Micros::from_secs((platform.boot * TICK).into());
    }
    unbounded(Strategy::Quorate(Quorate::new(settings).unwrap()))
}

pub(crate) fn hpa(target_percent: i32) -> Policy {
    let settings = HpaSettings {
        metrics: vec![HpaMetric::Utilization {
            resource: ResourceName::Cpu,
            target_percent,
        }],
        ..HpaSettings::default()
    };
    unbounded(Strategy::Hpa(Hpa::new(settings).unwrap()))
}

fn unbounded(strategy: Strategy) -> Policy {
    let bounds = Bounds::new(1, 10_000_000).unwrap();
    Policy::new(strategy, Guards::within(bounds)).unwrap()
}
