//! The time of the page or process, and the times and durations that a caller gives. The kernel has no clock.
//!
//! They count microseconds, while JavaScript's own count milliseconds. A value that can only be milliseconds is
//! refused.

use core::sync::atomic::{AtomicBool, Ordering};

use quorate_base::Micros;
use wasm_bindgen::JsValue;

use crate::argument::{optional_whole, whole};
use crate::error::QuorateError;

/// The values that `Date.now()` has from 2001 to 2286. No other time needs a look at the system clock.
const DATES_IN_MILLIS: core::ops::Range<u64> = 1_000_000_000_000..10_000_000_000_000;
/// A time this close to `Date.now()` is taken for it.
const NEAR_DATE: u64 = 60_000;
const DAY: u64 = 86_400_000_000;

/// Whether a caller's clock has come within a day of the value of `Date.now()`. A clock that starts at zero passes that
/// value after about three weeks, and must not fail then.
static IS_APPROACHING_DATE: AtomicBool = AtomicBool::new(false);

/// Reads the argument `now`. If it is left out, returns the system clock plus `offset`.
pub fn moment(value: &JsValue, offset: Micros) -> Result<Micros, QuorateError> {
    if value.is_undefined() {
        return Ok(clock() + offset);
    }
    time(value, "now")
}

/// Reads a time in microseconds, and refuses the result of `Date.now()`.
pub fn time(value: &JsValue, name: &str) -> Result<Micros, QuorateError> {
    let given = whole(value, name)?;
    if DATES_IN_MILLIS.contains(&given) && !IS_APPROACHING_DATE.load(Ordering::Relaxed) {
        let date = clock().0 / 1_000;
        if given.abs_diff(date) <= NEAR_DATE {
            return Err(in_milliseconds(
                name,
                given,
                "`Date.now() * 1000`, which is ",
            ));
        }
        IS_APPROACHING_DATE.store(given < date && date - given <= DAY, Ordering::Relaxed);
    }
    Ok(Micros(given))
}

/// Reads an optional duration in microseconds, and refuses one between zero and `least`.
pub fn duration(
    value: &JsValue,
    name: &str,
    least: Micros,
) -> Result<Option<Micros>, QuorateError> {
    match optional_whole(value, name)? {
        Some(given) if 0 < given && given < least.0 => Err(in_milliseconds(name, given, "")),
        given => Ok(given.map(Micros)),
    }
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

fn in_milliseconds(name: &str, given: u64, formula: &str) -> QuorateError {
    QuorateError::bad_argument(format!(
        "{name} is in microseconds, but {given} looks like milliseconds: pass {formula}{given}000"
    ))
}
