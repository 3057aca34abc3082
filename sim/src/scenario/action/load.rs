//! The load of the service after the actions that change it, and its noise.

use quorate_base::{Micros, Random};

use super::{Action, TimedAction};
use crate::scenario::Scenario;

/// How long a spike lasts.
const SPIKE: Micros = Micros::from_secs(120);

/// How long the load keeps one deviation. Shorter ones would vanish in the average of a metric.
const NOISE_PERIOD: Micros = Micros::from_secs(10);

/// Returns the planned load at `now`, in thousandths of a request per second.
///
/// `base` is the rate of the scenario's `load` at that time. `actions` must be sorted by time.
pub fn load_at(actions: &[TimedAction], now: Micros, mut base: u64) -> u64 {
    let mut extra = 0;
    for timed in actions.iter().take_while(|timed| timed.at <= now) {
        match timed.action {
            Action::SetLoad {
                requests_per_second,
            } => (base, extra) = (u64::from(requests_per_second) * 1_000, 0),
            Action::Spike {
                requests_per_second,
            } if now < timed.at + SPIKE => {
                extra = u64::from(requests_per_second) * 1_000;
            }
            _ => {}
        }
    }
    base.saturating_add(extra)
}

/// Returns the load that arrives at `now`, given the `planned` one from [`load_at`].
pub fn with_noise(scenario: &Scenario, now: Micros, planned: u64) -> u64 {
    let noise = u64::from(scenario.service.load_noise_permille);
    if noise == 0 {
        return planned;
    }
    // Each period has a generator of its own, so that two policies get the same load from one seed.
    let first = Random::new(scenario.seed).next_u64();
    let mut random = Random::new(first.wrapping_add(now.0 / NOISE_PERIOD.0));
    let permille = (1_000 + random.below(2 * noise + 1)).saturating_sub(noise);
    planned.saturating_mul(permille) / 1_000
}
