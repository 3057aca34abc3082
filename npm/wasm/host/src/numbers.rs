//! IDs, indices and times as JavaScript numbers.

use quorate_base::Micros;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = performance, js_name = now)]
    fn monotonic_millis() -> f64;
    #[wasm_bindgen(js_namespace = Date, js_name = now)]
    fn unix_millis() -> f64;
}

pub(crate) fn unix_time() -> Micros {
    Micros(whole(unix_millis() * 1000.0))
}

pub(crate) fn now() -> Micros {
    Micros(whole(monotonic_millis() * 1000.0))
}

#[expect(
    clippy::cast_precision_loss,
    reason = "`exact` keeps IDs and indices below 2^53"
)]
pub(crate) fn number(whole: u64) -> f64 {
    whole as f64
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the cast saturates, which suits negative and infinite timeouts"
)]
pub(crate) fn whole(number: f64) -> u64 {
    number as u64
}
