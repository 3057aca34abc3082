//! Objects that come in as their JSON.
//!
//! What is also a file (scenarios, policies, observations) takes the way of the files, so that there is one
//! reader with one set of rules, and an object that is taken here is a file that the command line takes.

use js_sys::{Array, JSON};
use wasm_bindgen::JsValue;

use crate::argument::shown;

/// An object as JSON, or why it has none.
pub fn stringify(value: &JsValue, name: &str) -> Result<String, String> {
    if !value.is_object() || Array::is_array(value) {
        return Err(format!("{name} must be an object, not {}", shown(value)));
    }
    // An object that refers to itself, or holds a `bigint`.
    let json = JSON::stringify(value)
        .map_err(|thrown| format!("{name} has no JSON form: {}", shown(&thrown)))?;
    json.as_string()
        .ok_or_else(|| format!("{name} has no JSON form"))
}
