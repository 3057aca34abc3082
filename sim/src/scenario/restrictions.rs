//! The limits of settings in the words of a JSON Schema, for the attributes beside the fields.

use std::ops::RangeInclusive;

use quorate_base::Micros;
use schemars::transform::Transform;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::Serialize;
use serde_json::{Value, json};

use super::format::{OLDEST, VERSION};
use super::limits::{CLIENT_IDS, ELEMENT_BYTES, NODES, VOTERS};

/// The ends of a range.
pub(crate) fn within<T: Serialize>(range: RangeInclusive<T>) -> impl Transform {
    let ends = [json!(range.start()), json!(range.end())];
    move |schema: &mut Schema| {
        for (end, value) in ["minimum", "maximum"].into_iter().zip(&ends) {
            schema.insert(end.into(), value.clone());
        }
    }
}

/// As far below zero as above it.
pub(crate) fn either_way<T: Copy + TryInto<i64>>(range: RangeInclusive<T>) -> impl Transform {
    let end = (*range.end()).try_into().unwrap_or(i64::MAX);
    within(-end..=end)
}

/// Zero, or at least so long.
pub(crate) fn never_or(least: Micros) -> impl Transform {
    move |schema: &mut Schema| {
        schema.insert(
            "anyOf".into(),
            json!([{ "const": 0 }, { "minimum": least }]),
        );
    }
}

/// The versions that are read.
pub(crate) fn known_versions(schema: &mut Schema) {
    let known: Vec<u32> = (OLDEST..=VERSION).collect();
    *schema = json_schema!({ "description": schema.get("description"), "enum": known });
}

/// A node that votes.
pub(crate) fn voter(schema: &mut Schema) {
    within(*NODES.start()..=*VOTERS.end()).transform(schema);
}

/// A node or a client.
pub(crate) fn link_end(schema: &mut Schema) {
    let ends = json!([
        { "minimum": NODES.start(), "maximum": NODES.end() },
        { "minimum": CLIENT_IDS.start(), "maximum": CLIENT_IDS.end() },
    ]);
    within(u64::from(*NODES.start())..=*CLIENT_IDS.end()).transform(schema);
    schema.insert("anyOf".into(), ends);
}

/// An element of a set. Characters are counted, and no text has more of them than bytes.
pub(crate) fn element(schema: &mut Schema) {
    schema.insert("minLength".into(), json!(ELEMENT_BYTES.start()));
    schema.insert("maxLength".into(), json!(ELEMENT_BYTES.end()));
}

/// Bounds of a fleet in which all voters have a place.
pub(crate) fn fleet_of_a_scenario(schema: &mut Schema) {
    let within = json!({ "minimum": VOTERS.start(), "maximum": NODES.end() });
    let bounds = json!({
        "properties": { "min_nodes": within, "max_nodes": within },
        "required": ["min_nodes"],
    });
    let guards = json!({ "properties": { "bounds": bounds }, "required": ["bounds"] });
    schema.insert("properties".into(), json!({ "guards": guards }));
    schema.insert("required".into(), json!(["guards"]));
}

/// The fields of a change are those of the settings, without defaults: what is left out, or `null`, stays.
pub(crate) fn settings_of<T: JsonSchema>(change: &mut Schema) {
    let settings = T::json_schema(&mut SchemaGenerator::default());
    let (Some(Value::Object(settings)), Some(Value::Object(fields))) =
        (settings.get("properties"), change.get_mut("properties"))
    else {
        panic!("settings and their changes have fields");
    };
    for (name, setting) in settings {
        let mut setting = setting.clone();
        setting["type"] = json!([setting["type"], "null"]);
        if let Value::Object(setting) = &mut setting {
            setting.shift_remove("default");
        }
        fields[name] = setting;
    }
}
