//! The time of the page or process. The kernel has no clock.

use quorate_base::Micros;
use wasm_bindgen::JsValue;

use crate::argument::optional_whole;
use crate::error::QuorateError;

/// The time in microseconds that the caller gives; that of `Date.now()`, which counts milliseconds, and
/// `offset` if it is left out.
pub fn moment(value: &JsValue, offset: Micros) -> Result<Micros, QuorateError> {
    let given = optional_whole(value, "now")?;
    Ok(given.map_or_else(|| clock() + offset, Micros))
}

/// The time of `Date.now()`.
pub fn clock() -> Micros {
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "whole milliseconds since 1970"
    )]
    Micros::from_millis(js_sys::Date::now() as u64)
}
