//! The load of the service after the actions that change it.

use quorate_base::Micros;

use super::{Action, TimedAction};

/// How long a spike lasts.
const SPIKE: Micros = Micros::from_secs(120);

/// Returns the load at `now`, in thousandths of a request per second.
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
