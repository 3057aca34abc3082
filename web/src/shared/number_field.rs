//! Reads a text field that holds a number.
//!
//! A field of the type `number` follows the browser's language, and silently turns `100,5` into 1005.

use quorate_sim::measure::read_number;
use web_sys::HtmlInputElement;

/// Returns the field's number, from zero to `max`. Otherwise gives the field a message, for `report_validity`.
pub fn read(field: &HtmlInputElement, max: f64) -> Option<f64> {
    let number = read_number(&field.value(), max);
    field.set_custom_validity(number.as_ref().err().map_or("", String::as_str));
    number.ok()
}
