//! Autoscaling policies out of a tree.
//!
//! `Policy` can be read by serde like any other type. But the strategy in it is an internally tagged enum,
//! and an error in one of its settings then ends at `strategy`. Here the strategy is read as the type
//! that its `kind` names.

use quorate_autoscale::{Policy, Strategy};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::{FieldError, object, read, read_durations};

/// The fields of a policy.
const FIELDS: [&str; 3] = ["strategy", "guards", "evaluation_interval_micros"];

/// Deserializes an autoscaling policy from a JSON tree. A duration may be text with a unit, such as `"30m"`.
///
/// # Errors
///
/// Fails if a field is missing, unknown or invalid, or if the settings conflict. The error names
/// the setting and its allowed values.
pub fn policy(mut tree: Value) -> Result<Policy, FieldError> {
    read_durations(&mut tree)?;
    let mut fields = object(tree)?;
    if let Some(name) = fields.keys().find(|name| !FIELDS.contains(&name.as_str())) {
        let known = FIELDS.map(|field| format!("`{field}`")).join(", ");
        let what = format!("unknown field `{name}`, expected one of {known}");
        return Err(FieldError::at(name, &what));
    }
    let Some(tree) = fields.get_mut("strategy") else {
        return Err(FieldError::here("missing field `strategy`"));
    };
    let strategy = strategy(tree.take()).map_err(|error| error.within("strategy"))?;
    let guards = field(&fields, "guards")?.unwrap_or_default();
    let interval = field(&fields, "evaluation_interval_micros")?;
    let interval = interval.unwrap_or_else(|| strategy.usual_interval());
    Policy::with_interval(strategy, guards, interval).map_err(|error| FieldError::at("", &error))
}

/// Serializes a policy as a tree with every setting, so that a tool can edit it. That includes a default maximum.
// The simulator and the advisor do not depend on each other. If this crate did not instantiate the serializers, each
// would compile its own copy, and the workbench would download both.
pub fn policy_tree(policy: &Policy) -> Value {
    let mut tree = serde_json::to_value(policy).expect("a policy has a JSON form");
    tree["guards"]["bounds"]["max_nodes"] = policy.bounds().max_nodes().into();
    tree
}

/// Serializes a policy as indented text. It is here for the same reason.
pub fn policy_text(policy: &Policy) -> String {
    serde_json::to_string_pretty(policy).expect("a policy has a JSON form")
}

/// The field as its type; `None` if it is `null` or left out.
fn field<T: DeserializeOwned>(
    fields: &Map<String, Value>,
    name: &str,
) -> Result<Option<T>, FieldError> {
    let tree = fields.get(name).unwrap_or(&Value::Null);
    read(tree).map_err(|error| error.within(name))
}

/// Reads a strategy: its `kind` says as what.
fn strategy(tree: Value) -> Result<Strategy, FieldError> {
    if tree.is_string() {
        let what = format!(r#"expected an object, such as {{"kind": {tree}}}"#);
        return Err(FieldError::at("", &what));
    }
    let mut kind = None;
    // To take a field out of a map would need the code that keeps the map in balance.
    let mut settings = Map::new();
    for (name, value) in object(tree)? {
        if name == "kind" {
            kind = Some(value);
        } else {
            settings.insert(name, value);
        }
    }
    let wrong = |what: &str| {
        let kinds = Strategy::ALL_KINDS.join(", ");
        FieldError::at("kind", &format!("{what}, expected one of {kinds}"))
    };
    let kind = kind.ok_or_else(|| wrong("missing"))?;
    let settings = Value::Object(settings);
    Ok(match kind.as_str().unwrap_or_default() {
        "quorate" => Strategy::Quorate(read(&settings)?),
        "threshold" => Strategy::Threshold(read(&settings)?),
        "hpa" => Strategy::Hpa(read(&settings)?),
        "kpa" => Strategy::Kpa(read(&settings)?),
        "nomad" => Strategy::Nomad(read(&settings)?),
        "wpa" => Strategy::Wpa(read(&settings)?),
        "step_scaling" => Strategy::StepScaling(read(&settings)?),
        "keda" => Strategy::Keda(read(&settings)?),
        "application_scaling" => Strategy::ApplicationScaling(read(&settings)?),
        "custom" => {
            let what = "a rule is a function, which a policy in JSON cannot hold; in JavaScript, pass it as `strategy`";
            return Err(FieldError::at("kind", &what));
        }
        _ => return Err(wrong(&format!("unknown strategy {kind}"))),
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn every_policy_is_read_as_serde_reads_it() {
        for kind in Strategy::ALL_KINDS {
            let short = json!({ "strategy": { "kind": kind } });
            let read = policy(short.clone()).unwrap();
            assert_eq!(read, serde_json::from_value(short).unwrap(), "{kind}");
            let whole = serde_json::to_value(&read).unwrap();
            assert_eq!(policy(whole), Ok(read), "{kind}");
        }
    }

    #[test]
    fn errors_name_the_setting_and_what_is_allowed() {
        let wrong = [
            (json!({}), "missing field `strategy`"),
            (
                json!({ "strategy": "hpa" }),
                r#"strategy: expected an object, such as {"kind": "hpa"}"#,
            ),
            (
                json!({ "strategy": {} }),
                "strategy.kind: missing, expected one of quorate, ",
            ),
            (
                json!({ "strategy": { "kind": "vpa" } }),
                "strategy.kind: unknown strategy \"vpa\", expected one of quorate, ",
            ),
            (
                json!({ "strategy": { "kind": "threshold", "cpu_upp": 1 } }),
                "strategy.cpu_upp: unknown field `cpu_upp`, expected one of `cpu_up`",
            ),
            (
                json!({ "strategy": { "kind": "kpa", "scale_to_zero": { "enabled": 1 } } }),
                "strategy.scale_to_zero.enabled: invalid type: integer `1`, expected a boolean",
            ),
            (
                json!({ "strategy": { "kind": "hpa" }, "guards": { "bounds": { "min_nodes": -1 } } }),
                "guards.bounds.min_nodes: invalid value: integer `-1`, expected u32",
            ),
            (
                json!({ "strategy": { "kind": "hpa" }, "guard": {} }),
                "guard: unknown field `guard`, expected one of `strategy`, `guards`, ",
            ),
            (
                json!({ "strategy": { "kind": "hpa" }, "evaluation_interval_micros": 0 }),
                "evaluation_interval_micros must not be 0",
            ),
        ];
        for (tree, sentence) in wrong {
            let error = policy(tree).unwrap_err().to_string();
            assert!(error.starts_with(sentence), "{error}");
        }
    }
}
