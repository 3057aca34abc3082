//! Turns the caller's time into the kernel's.
//!
//! The default clock is `performance.now()`, which stands still while the computer sleeps. The other members do not
//! sleep, so a leader would wake with a lease that has run out, and serve stale reads. The system clock does count that
//! time. So a leader with leases adds to its time whatever the system clock has gained.

use quorate_base::Micros;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;

/// `Date.now()` counts whole milliseconds, so its lead over the monotonic clock varies by less than this.
const JITTER_MS: f64 = 2.0;
/// A first time this close to `Date.now()` is taken for milliseconds. A wider window would hit monotonic clocks.
const MILLISECOND_WINDOW: u64 = 60_000;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = performance, js_name = now)]
    fn monotonic_ms() -> f64;
    #[wasm_bindgen(js_namespace = Date, js_name = now)]
    fn system_ms() -> f64;
}

/// The clock of one member.
#[derive(Debug, Default)]
pub(super) struct Clock {
    /// The lead of the system clock over the monotonic one, once both have been read.
    lead_ms: Option<f64>,
    /// How far the kernel's time is ahead of the caller's.
    slept: Micros,
    has_checked_unit: bool,
}

impl Clock {
    /// Returns the kernel's time for the argument `now`, which defaults to the present.
    ///
    /// `relies_on_lease` must be false on a follower. If its system clock were set forward, it would vote before the
    /// lease that it has granted ends.
    pub(super) fn read(
        &mut self,
        now: &JsValue,
        relies_on_lease: bool,
    ) -> Result<Micros, QuorateError> {
        let now = match argument::optional_whole(now, "now")? {
            Some(now) => self.check_unit(now)?,
            None => self.present(relies_on_lease),
        };
        Ok(now + self.slept)
    }

    /// Returns a time of the kernel on the caller's clock, by which the caller sets its timer.
    pub(super) fn to_callers(&self, time: Micros) -> Micros {
        time.since(self.slept)
    }

    fn present(&mut self, relies_on_lease: bool) -> Micros {
        let now_ms = monotonic_ms();
        if !relies_on_lease {
            self.lead_ms = None;
            return micros(now_ms);
        }
        let lead_ms = system_ms() - now_ms;
        let gained_ms = lead_ms - *self.lead_ms.get_or_insert(lead_ms);
        // Following the jitter downwards would count each of its rises again. A larger drop means that the system
        // clock was set back, which must not hide a later sleep.
        if !(-JITTER_MS..=0.0).contains(&gained_ms) {
            self.lead_ms = Some(lead_ms);
            self.slept = self.slept + micros(gained_ms);
        }
        micros(now_ms)
    }

    fn check_unit(&mut self, now: u64) -> Result<Micros, QuorateError> {
        if !self.has_checked_unit
            && now.abs_diff(micros(system_ms()).as_millis()) <= MILLISECOND_WINDOW
        {
            return Err(QuorateError::bad_argument(format!(
                "now is in microseconds, but {now} is the present in milliseconds: leave it out, or pass a \
                 monotonic time such as Math.floor(performance.now() * 1000)"
            )));
        }
        self.has_checked_unit = true;
        Ok(Micros(now))
    }
}

/// Converts milliseconds. A negative value gives zero.
#[allow(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the cast saturates, and the value is far below 2^64"
)]
fn micros(millis: f64) -> Micros {
    Micros((millis * 1000.0) as u64)
}
