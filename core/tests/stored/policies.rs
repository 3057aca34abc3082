//! Policies as users write them. What one leaves out is what it was in the version that it was written for:
//! the defaults of a strategy and of the guards are as lasting as the names of their fields.
//!
//! Unless one was wrong: then it is corrected, for stored policies too, and no longer in the `reads.json` of the
//! releases before. So far this is `on_check_error` of `nomad`. Scenarios keep even those.
//!
//! The saved states of autoscalers and controllers must keep every field.

use quorate::autoscale::controller::ControllerState;
use quorate::autoscale::{Policy, State, Strategy};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::files::{Reader, Sample};

pub(crate) const READERS: &[Reader] = &[
    ("policy", policy),
    ("state", read::<State>),
    ("controller", read::<ControllerState>),
];

/// Every strategy, and every guard, with little more than what has to be said.
const WRITTEN: [(&str, &str); 8] = [
    (
        "quorate.policy",
        r#"{"strategy": {"kind": "quorate", "season": {}}}"#,
    ),
    (
        "threshold.policy",
        r#"{"strategy": {"kind": "threshold", "cpu_up": 700}}"#,
    ),
    (
        "hpa.policy",
        r#"{"strategy": {"kind": "hpa",
 "metrics": [{"type": "node_average", "name": "sessions", "target": 20000}],
 "behavior": {"scale_down": {"select_policy": "min"}}}}"#,
    ),
    (
        "kpa.policy",
        r#"{"strategy": {"kind": "kpa", "signal": {"fleet": "served"}}}"#,
    ),
    (
        "nomad.policy",
        r#"{"strategy": {"kind": "nomad", "checks": [{"signal": "memory",
 "strategy": {"threshold": {"lower_bound": 0.9, "change": {"delta": 2}}}}]}}"#,
    ),
    (
        "wpa.policy",
        r#"{"strategy": {"kind": "wpa",
 "metrics": [{"signal": "cpu", "watermarks": {"low": 400, "high": 700}}]}}"#,
    ),
    (
        "step_scaling.policy",
        r#"{"strategy": {"kind": "step_scaling", "policies": [{"signal": "cpu",
 "alarm": {"threshold": 700, "comparison": "above"}, "adjustment_type": "ChangeInCapacity",
 "bands": [{"lower_bound": 0, "upper_bound": null, "adjustment": 2}]}]}}"#,
    ),
    (
        "guards.policy",
        r#"{"strategy": {"kind": "threshold"}, "guards": {"bounds": {"min_nodes": 3},
 "change_budget": [{"window_micros": 600000000, "added": {"nodes": 12}}], "cost": {"per_hour": 50000},
 "freeze": [{"schedule": {"daily": {"from_micros": 0, "to_micros": 3600000000}}, "direction": "removals"}],
 "ready_share": {"permille": 700}, "distrust": {}, "flaps": {}}}"#,
    ),
];

pub(crate) fn samples() -> Vec<Sample> {
    for kind in Strategy::KINDS {
        let file = format!("{kind}.policy");
        assert!(
            WRITTEN.iter().any(|(name, _)| *name == file),
            "there is no {file}"
        );
    }
    let sample = |(file, text): (&'static str, &str)| Sample {
        file,
        bytes: text.into(),
        says: policy(text.as_bytes()),
    };
    WRITTEN.map(sample).into()
}

/// Every setting, and the size to which a fleet may grow. A policy does not save that size if it is the default.
fn policy(bytes: &[u8]) -> Value {
    let policy: Policy = serde_json::from_slice(bytes).unwrap();
    let mut tree = serde_json::to_value(&policy).unwrap();
    tree["guards"]["bounds"]["max_nodes"] = policy.bounds().max_nodes().into();
    tree
}

/// Every field, also those that are left out.
fn read<T: DeserializeOwned + Serialize>(bytes: &[u8]) -> Value {
    serde_json::to_value(serde_json::from_slice::<T>(bytes).unwrap()).unwrap()
}
