//! Reads an autoscaling policy from an object, or from the name of a strategy.

use quorate_autoscale::{Guards, Policy, Strategy};
use quorate_json as json;
use wasm_bindgen::JsValue;

use crate::argument::{optional_whole, shown};
use crate::error::{Code, QuorateError};
use crate::json::stringify;
use crate::tree::tree;

/// Reads a policy. Errors call the argument `name`.
pub fn policy(value: &JsValue, name: &str) -> Result<Policy, QuorateError> {
    let refuse = |what: String| QuorateError::new(Code::BadPolicy, what);
    if let Some(kind) = value.as_string() {
        let strategy = Strategy::of_kind(&kind).ok_or_else(|| {
            let (found, known) = (shown(value), Strategy::ALL_KINDS.join(", "));
            refuse(format!(
                "{name}: unknown strategy {found}; expected one of {known}"
            ))
        })?;
        return Policy::new(strategy, Guards::default())
            .map_err(|error| refuse(format!("{name}: {error}")));
    }
    let text = stringify(value, name).map_err(refuse)?;
    tree(&text)
        .and_then(|tree| json::check_units(&tree).and_then(|()| json::policy(tree)))
        .map_err(|error| refuse(error.within(name).to_string()))
}

/// Reads a whole number among the options of scaling, whose `path` tells whether it is in microseconds.
pub fn optional_setting(value: &JsValue, path: &str) -> Result<Option<u64>, QuorateError> {
    let number = optional_whole(value, path)?;
    json::check_unit(path, number.unwrap_or(0))
        .map_err(|error| QuorateError::bad_argument(error.within(path).to_string()))?;
    Ok(number)
}
