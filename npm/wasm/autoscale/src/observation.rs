//! Reads the observation of a fleet.
//!
//! Everything that `quorate decide` reads is read here, and four things may be shorter: a node without a
//! number gets the next one, a node without a state is ready, a value may be a plain number, and a duration may be text
//! with a unit.

use quorate_autoscale::Observation;
use quorate_json::{self as json, FieldError};
use serde_json::{Map, Value, json};
use wasm_bindgen::JsValue;

use quorate_wasm::error::QuorateError;
use quorate_wasm::json::stringify;

/// The fields of a node that are values.
const VALUES: [&str; 3] = ["cpu", "memory", "queue"];

/// Reads an observation of a fleet.
pub(super) fn observation(seen: &JsValue) -> Result<Observation, QuorateError> {
    let text = stringify(seen, "seen").map_err(QuorateError::bad_argument)?;
    parse(&text).map_err(|error| QuorateError::bad_argument(error.within("seen").to_string()))
}

fn parse(text: &str) -> Result<Observation, FieldError> {
    let mut tree = quorate_wasm::tree::tree(text)?;
    if let Some(Value::Array(nodes)) = tree.get_mut("nodes") {
        let mut next = 0;
        for (at, node) in nodes.iter_mut().enumerate() {
            if let Value::Object(node) = node {
                spell_out(node, &mut next)
                    .map_err(|error| error.within(&format!("nodes[{at}]")))?;
            }
        }
    }
    if let Some(Value::Object(metrics)) = tree.get_mut("metrics") {
        spell_out_all(metrics).map_err(|error| error.within("metrics"))?;
    }
    json::read(&tree)
}

/// Writes down what a node leaves out. `next` is the number after the last node.
fn spell_out(node: &mut Map<String, Value>, next: &mut u64) -> Result<(), FieldError> {
    let number = node.entry("node").or_insert_with(|| json!(*next)).as_u64();
    let count = node.get("count").map_or(Some(1), Value::as_u64);
    // What is no number is refused by the reader.
    if let (Some(number), Some(count)) = (number, count) {
        *next = number.saturating_add(count);
    }
    node.entry("state").or_insert_with(|| json!("ready"));
    if let Some(window) = node.get_mut("window_micros") {
        spell_out_duration(window).map_err(|error| error.within("window_micros"))?;
    }
    for name in VALUES {
        if let Some(value) = node.get_mut(name) {
            spell_out_value(value).map_err(|error| error.within(name))?;
        }
    }
    match node.get_mut("custom") {
        Some(Value::Object(custom)) => {
            spell_out_all(custom).map_err(|error| error.within("custom"))
        }
        _ => Ok(()),
    }
}

fn spell_out_all(values: &mut Map<String, Value>) -> Result<(), FieldError> {
    for (name, value) in values {
        spell_out_value(value).map_err(|error| error.within(name))?;
    }
    Ok(())
}

/// A number is a fresh reading. `null` is none, and so is `NaN`, whose JSON is `null`.
fn spell_out_value(value: &mut Value) -> Result<(), FieldError> {
    match value {
        Value::Null => *value = json!("absent"),
        Value::Number(number) if number.is_f64() => {
            let what = format!(
                "{number} is not a whole number; values are thousandths, so write 85% as 850 and 2.5 jobs as 2500. \
                 Round a measurement, as in `Math.round(usage * 1000)`"
            );
            return Err(FieldError::at("", &what));
        }
        Value::String(text) if text != "absent" => {
            return Err(FieldError::at("", &"expected a number, not a string"));
        }
        Value::Number(_) => *value = json!({ "fresh": value }),
        Value::Object(fields) => {
            if let Some(age) = fields.get_mut("stale").and_then(|it| it.get_mut("age")) {
                spell_out_duration(age).map_err(|error| error.within("stale.age"))?;
            }
        }
        _ => {}
    }
    Ok(())
}

fn spell_out_duration(value: &mut Value) -> Result<(), FieldError> {
    if let Some(text) = value.as_str() {
        *value = json::read_duration(text)?.into();
    }
    Ok(())
}
