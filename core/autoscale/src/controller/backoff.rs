//! Exponential backoff with jitter after a failed order (a request to resize the fleet).
//!
//! After a failure, the next order waits for a delay that doubles with each failure, up to a cap. Random jitter keeps
//! the clients of a cloud API from all retrying at the same moment. The jitter is derived from the configured seed, the
//! order ID and the failure count, so no random generator has to be saved across restarts.

use super::{ControllerSettings, OrderId};
use crate::{Micros, Random};

/// The backoff for one scaling direction: scale-out or scale-in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Backoff {
    /// The number of consecutive failures.
    pub(super) failures: u32,
    /// The earliest time of the next order in this direction.
    #[cfg_attr(feature = "serde", serde(rename = "until_micros"))]
    pub(super) until: Micros,
}

impl Backoff {
    /// Records that `order` failed, and sets the time of the next attempt.
    pub(super) fn fail(&mut self, settings: &ControllerSettings, order: OrderId, now: Micros) {
        let longest = settings.exponential_delay(settings.backoff, self.failures);
        self.failures = self.failures.saturating_add(1);
        let jitter = u128::from(longest.0) * u128::from(settings.jitter_permille) / 1_000;
        let shortest = longest - Micros(u64::try_from(jitter).unwrap_or(u64::MAX));
        let jitter_seed = settings.seed ^ order.term.rotate_left(40) ^ order.number.rotate_left(20);
        let mut random = Random::new(jitter_seed ^ u64::from(self.failures));
        self.until = now + random.span(shortest, longest);
    }

    /// Clears the backoff after a successful order.
    pub(super) fn reset(&mut self) {
        *self = Self::default();
    }
}
