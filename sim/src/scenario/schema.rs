//! Generates the JSON Schema of scenarios from the types that read them.
//!
//! This module adds what the types and their attributes do not express: the ranges of integer types, and the policy
//! defaults that are specific to scenarios.

use schemars::transform::transform_subschemas;
use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

use super::limits::NODES;
use super::{Scenario, migrations};

/// Returns the JSON Schema of scenarios, as published in `docs/scenario.schema.json`.
pub fn scenario_schema() -> Value {
    let mut schema = SchemaGenerator::default().into_root_schema_for::<Scenario>();
    finish_schema(&mut schema);
    schema.insert("title".into(), "Quorate scenario".into());
    let mut schema = schema.to_value();
    if let Some(Value::Object(definitions)) = schema.get_mut("$defs") {
        name_strategies(definitions);
    }
    schema
}

/// Moves each strategy into a named definition, such as `HpaStrategy`, so that other documents can refer to it.
fn name_strategies(definitions: &mut Map<String, Value>) {
    let Some(Value::Array(strategies)) = definitions["Strategy"].get_mut("oneOf") else {
        panic!("a strategy is one of several");
    };
    let mut named = Vec::new();
    for strategy in strategies {
        let kind = strategy["properties"]["kind"]["const"].clone();
        note_scenario_defaults(&kind, &mut strategy["properties"]);
        let words = kind.as_str().unwrap_or_default().split('_');
        let pascal_case: String = words
            .map(|word| word[..1].to_uppercase() + &word[1..])
            .collect();
        let name = pascal_case + "Strategy";
        let reference = json!({ "$ref": format!("#/$defs/{name}") });
        named.push((name, std::mem::replace(strategy, reference)));
    }
    definitions.extend(named);
}

/// Documents the settings of a strategy whose default in a scenario differs from that in a standalone policy.
fn note_scenario_defaults(kind: &Value, settings: &mut Value) {
    let mut policy = json!({ "strategy": { "kind": kind } });
    migrations::insert_legacy_defaults(&mut policy);
    let spelled_out = policy["strategy"].as_object().into_iter().flatten();
    for (name, default) in spelled_out.filter(|(name, _)| *name != "kind") {
        let Some(setting) = settings[name].as_object_mut() else {
            panic!("{name} is no setting of {kind}");
        };
        setting.shift_remove("default");
        if let Some(Value::String(text)) = setting.get_mut("description") {
            *text = format!("{text} In a scenario, the default is `{default}`.");
        }
    }
}

/// Recursively adds the range of each integer type, and removes Rust-specific formats and markup.
fn finish_schema(schema: &mut Schema) {
    if schema.as_bool().is_some() {
        return;
    }
    transform_subschemas(&mut finish_schema, schema);
    let format = schema.get("format").and_then(Value::as_str);
    let (minimum, maximum) = match format.unwrap_or_default() {
        "uint32" => (json!(u32::MIN), json!(u32::MAX)),
        "uint64" | "micros" => (json!(u64::MIN), json!(u64::MAX)),
        "int32" => (json!(i32::MIN), json!(i32::MAX)),
        "int64" => (json!(i64::MIN), json!(i64::MAX)),
        "node" => (json!(NODES.start()), json!(NODES.end())),
        _ => (Value::Null, Value::Null),
    };
    let keeps_format = format == Some("micros");
    let fields = schema.ensure_object();
    if !minimum.is_null() {
        if !keeps_format {
            fields.shift_remove("format");
        }
        fields.entry("minimum").or_insert(minimum);
        fields.entry("maximum").or_insert(maximum);
    }
    // A section needs no default of its own, because each of its fields has one.
    if fields.get("default").is_some_and(Value::is_object) {
        fields.shift_remove("default");
    }
    if let Some(Value::String(text)) = fields.get_mut("description") {
        *text = to_description(text);
    }
}

/// Converts a doc comment to a description: joins wrapped lines, and removes Rust paths and links.
fn to_description(comment: &str) -> String {
    let mut text = String::new();
    for (index, part) in comment.split('`').enumerate() {
        let is_code = index % 2 == 1;
        text.push_str(if index > 0 { "`" } else { "" });
        if is_code {
            text.push_str(part.rsplit("::").next().unwrap_or(part));
        } else {
            let paragraphs: Vec<String> = part
                .split("\n\n")
                .map(|paragraph| paragraph.replace('\n', " "))
                .collect();
            text.push_str(&paragraphs.join("\n\n"));
        }
    }
    text.replace("[`", "`")
        .replace("`]", "`")
        .replace("`None`", "`null`")
}
