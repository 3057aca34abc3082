//! Schema transforms that add the limits of settings to the JSON Schema. The `schemars` attributes of fields use them.

use std::ops::RangeInclusive;

use quorate_base::Micros;
use schemars::transform::Transform;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::Serialize;
use serde_json::{Value, json};

use super::format::{OLDEST, VERSION};
use super::limits::{CLIENT_IDS, ELEMENT_BYTES, MIN_INTERVAL, NODES, VOTERS};

/// Restricts a number to `range`.
pub(crate) fn within<T: Serialize>(range: RangeInclusive<T>) -> impl Transform {
    let ends = [json!(range.start()), json!(range.end())];
    move |schema: &mut Schema| {
        for (end, value) in ["minimum", "maximum"].into_iter().zip(&ends) {
            schema.insert(end.into(), value.clone());
        }
    }
}

/// Restricts a signed number to a magnitude of at most the end of `range`.
pub(crate) fn plus_or_minus<T: Copy + TryInto<i64>>(range: RangeInclusive<T>) -> impl Transform {
    let end = (*range.end()).try_into().unwrap_or(i64::MAX);
    within(-end..=end)
}

/// Restricts a duration to zero, or at least `least`.
pub(crate) fn zero_or_at_least(least: Micros) -> impl Transform {
    move |schema: &mut Schema| {
        schema.insert(
            "anyOf".into(),
            json!([{ "const": 0 }, { "minimum": least }]),
        );
    }
}

/// Restricts a number to zero, or to `range`.
pub(crate) fn zero_or_within(range: RangeInclusive<u32>) -> impl Transform {
    move |schema: &mut Schema| {
        let choices = json!([{ "const": 0 }, { "minimum": range.start() }]);
        schema.insert("anyOf".into(), choices);
        schema.insert("maximum".into(), json!(range.end()));
    }
}

/// Restricts the format version to those that can be read.
pub(crate) fn known_versions(schema: &mut Schema) {
    let known: Vec<u32> = (OLDEST..=VERSION).collect();
    *schema = json_schema!({ "description": schema.get("description"), "enum": known });
}

/// Restricts a node ID to those that an initial voter can have.
pub(crate) fn voter(schema: &mut Schema) {
    within(*NODES.start()..=*VOTERS.end()).transform(schema);
}

/// Restricts an ID to those of nodes and clients.
pub(crate) fn link_end(schema: &mut Schema) {
    let ends = json!([
        { "minimum": NODES.start(), "maximum": NODES.end() },
        { "minimum": CLIENT_IDS.start(), "maximum": CLIENT_IDS.end() },
    ]);
    within(u64::from(*NODES.start())..=*CLIENT_IDS.end()).transform(schema);
    schema.insert("anyOf".into(), ends);
}

/// Restricts the length of a set element. JSON Schema counts characters instead of bytes, so it accepts every valid
/// element, but also some that are too long.
pub(crate) fn element(schema: &mut Schema) {
    schema.insert("minLength".into(), json!(ELEMENT_BYTES.start()));
    schema.insert("maxLength".into(), json!(ELEMENT_BYTES.end()));
}

/// Requires a policy to have fleet bounds with room for the voters, and limits how often it is evaluated.
pub(crate) fn fleet_bounds(schema: &mut Schema) {
    let within = json!({ "minimum": VOTERS.start(), "maximum": NODES.end() });
    let bounds = json!({
        "properties": { "min_nodes": within, "max_nodes": within },
        "required": ["min_nodes"],
    });
    let guards = json!({ "properties": { "bounds": bounds }, "required": ["bounds"] });
    let interval = json!({ "minimum": MIN_INTERVAL });
    let properties = json!({ "guards": guards, "evaluation_interval_micros": interval });
    schema.insert("properties".into(), properties);
    schema.insert("required".into(), json!(["guards"]));
}

/// Copies the fields of the settings `T` into the schema of their partial update. Each field becomes nullable and loses
/// its default, because an omitted or `null` field leaves the setting unchanged.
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

/// Adds the fields that the laboratory and Measure write beside those of the scenario.
pub(super) fn allow_laboratory(schema: &mut Schema) {
    if let Some(properties) = schema.get_mut("properties") {
        properties[super::document::LABORATORY] = json!({
            "type": "string",
            "default": "",
            "description": "The moment, the view and the injected bug with which the laboratory saved the file. \
                            Other programs ignore it.",
        });
        properties[super::document::CLUSTER] = json!({
            "type": "string",
            "default": "",
            "description": "The description of the cluster from which Measure built the file. No run depends on it.",
        });
        properties[super::document::MEASURE] = json!({
            "type": "object",
            "description": "The comparison with which Measure saved the file. Measure and `quorate run` repeat it, and \
                            other programs ignore it.",
        });
    }
}
