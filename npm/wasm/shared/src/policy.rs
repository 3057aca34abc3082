//! Reads an autoscaling policy from an object, or from the name of a strategy.

use quorate_autoscale::{Guards, Policy, Strategy};
use quorate_json as json;
use serde_json::Value;
use wasm_bindgen::JsValue;

use crate::argument::{field, optional_whole, shown};
use crate::error::{Code, QuorateError};
use crate::json::stringify;
use crate::rule::ScriptRule;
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
    read(value, name, false)
}

/// Reads a policy whose `strategy` may be a rule.
pub fn policy_and_rule(
    value: &JsValue,
    name: &str,
) -> Result<(Policy, Option<ScriptRule>), QuorateError> {
    let strategy = value
        .is_object()
        .then(|| field(value, name, "strategy").ok());
    Ok(match strategy.flatten().as_ref().and_then(ScriptRule::of) {
        Some(rule) => (read(value, name, true)?.for_rule(), Some(rule)),
        None => (policy(value, name)?, None),
    })
}

fn read(value: &JsValue, name: &str, has_rule: bool) -> Result<Policy, QuorateError> {
    let refuse = |what: String| QuorateError::new(Code::BadPolicy, what);
    let text = stringify(value, name).map_err(refuse)?;
    let read = |mut fields: Value| {
        if let (true, Value::Object(fields)) = (has_rule, &mut fields) {
            // JSON has dropped the function. The default strategy has a rule's interval, and can scale from zero too.
            fields.insert("strategy".into(), tree(r#"{"kind":"quorate"}"#)?);
        }
        json::check_units(&fields)?;
        json::policy(fields)
    };
    tree(&text)
        .and_then(read)
        .map_err(|error| refuse(error.within(name).to_string()))
}

/// Reads a whole number among the options of scaling. If `path` ends in `_micros`, it may be text with a unit.
pub fn optional_setting(value: &JsValue, path: &str) -> Result<Option<u64>, QuorateError> {
    if value.is_string() && path.ends_with("_micros") {
        return optional_duration(value, path);
    }
    let number = optional_whole(value, path)?;
    json::check_unit(path, number.unwrap_or(0))
        .map_err(|error| QuorateError::bad_argument(error.within(path).to_string()))?;
    Ok(number)
}

/// Reads a duration for which a fraction of a second is usual: any number of microseconds, or text with a unit.
pub fn optional_duration(value: &JsValue, path: &str) -> Result<Option<u64>, QuorateError> {
    let Some(text) = value.as_string() else {
        return optional_whole(value, path);
    };
    json::read_duration(&text)
        .map(Some)
        .map_err(|error| QuorateError::bad_argument(error.within(path).to_string()))
}
