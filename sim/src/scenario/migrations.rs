//! Migrates scenarios from older versions of the format.
//!
//! Files and links omit default settings, so changing a default would silently change their runs. Such a change needs a
//! higher [`VERSION`], and [`update`] must write out the old default for earlier versions. A changed default of a
//! policy needs a line in [`insert_legacy_defaults`]. `sim/tests/stored` fails if either was forgotten.
//!
//! Every scenario has the current version once it is read. It keeps its settings and actions, but the simulator runs
//! today's code, so the run may differ from the one in the release that wrote it.

use quorate_json::FieldError;
use serde_json::{Map, Value};

use super::ScenarioError;
use super::format::{OLDEST, VERSION};

/// Returns whether a scenario, as it is stored, has an earlier version.
pub(super) fn is_older(tree: &Value) -> bool {
    let version = tree.get("version").and_then(Value::as_u64);
    version.is_some_and(|found| found < VERSION.into())
}

/// Checks the version, writes out the defaults that have changed since, and sets the current version.
pub(super) fn update(fields: &mut Map<String, Value>) -> Result<(), ScenarioError> {
    let version = match fields.get("version").map(Value::as_u64) {
        Some(Some(found)) if (OLDEST.into()..=VERSION.into()).contains(&found) => found,
        Some(Some(found)) => return Err(ScenarioError::Version { found }),
        Some(None) => return Err(FieldError::at("version", &"expected a whole number").into()),
        None => return Err(FieldError::here("missing field `version`").into()),
    };
    if let Some(policy) = fields.get_mut("autoscale") {
        insert_legacy_defaults(policy);
        if version < 6 {
            insert_earlier_headroom(policy);
        }
    }
    fields.insert("version".into(), VERSION.into());
    Ok(())
}

/// Fills in the headroom that the strategy `quorate` had by default up to version 5.
fn insert_earlier_headroom(policy: &mut Value) {
    let Some(Value::Object(strategy)) = policy.get_mut("strategy") else {
        return;
    };
    if strategy.get("kind").is_some_and(|kind| kind == "quorate") {
        for (name, default) in [
            ("base_headroom", 100),
            ("relative_headroom", 100),
            ("error_headroom", 1_000),
        ] {
            strategy.entry(name).or_insert(default.into());
        }
    }
}

/// Fills in the omitted settings of a scenario's policy whose default differs from that of a standalone policy.
///
/// A policy has no version, and its defaults are corrected when they differ from the system that it models. A stored
/// scenario must keep its meaning, so it keeps the old defaults.
pub(super) fn insert_legacy_defaults(policy: &mut Value) {
    // Find `guards.bounds`, and create the objects on the way if they are missing.
    let bounds = ["guards", "bounds"]
        .into_iter()
        .try_fold(&mut *policy, |outer, name| {
            let fields = outer.as_object_mut()?;
            Some(fields.entry(name).or_insert_with(|| Map::new().into()))
        });
    if let Some(Value::Object(bounds)) = bounds {
        bounds.entry("max_nodes").or_insert_with(|| 100.into());
    }
    let Some(Value::Object(strategy)) = policy.get_mut("strategy") else {
        return;
    };
    if strategy.get("kind").is_some_and(|kind| kind == "nomad") {
        for (name, default) in [
            ("cooldown_on_scale_up_micros", Value::from(300_000_000)),
            ("on_check_error", Value::from("ignore")),
        ] {
            strategy.entry(name).or_insert(default);
        }
    }
}
