//! The JSON Schema of scenarios, out of the types that read them.
//!
//! What the types and the attributes beside their fields do not say is here: which numbers fit into a type, and
//! what a policy that stands in a scenario takes for granted.

use schemars::transform::transform_subschemas;
use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

use super::limits::NODES;
use super::{Scenario, migrations};

/// Returns the JSON Schema of scenarios, as published in `docs/scenario.schema.json`.
pub fn scenario_schema() -> Value {
    let mut schema = SchemaGenerator::default().into_root_schema_for::<Scenario>();
    complete(&mut schema);
    schema.insert("title".into(), "Quorate scenario".into());
    let mut schema = schema.to_value();
    if let Some(Value::Object(definitions)) = schema.get_mut("$defs") {
        name_strategies(definitions);
    }
    schema
}

/// Gives every strategy a definition of its own, `HpaStrategy`, for those who refer to it.
fn name_strategies(definitions: &mut Map<String, Value>) {
    let Some(Value::Array(strategies)) = definitions["Strategy"].get_mut("oneOf") else {
        panic!("a strategy is one of several");
    };
    let mut named = Vec::new();
    for strategy in strategies {
        let kind = strategy["properties"]["kind"]["const"].clone();
        as_in_a_scenario(&kind, &mut strategy["properties"]);
        let words = kind.as_str().unwrap_or_default().split('_');
        let name: String = words
            .map(|word| word[..1].to_uppercase() + &word[1..])
            .collect();
        let name = name + "Strategy";
        let reference = json!({ "$ref": format!("#/$defs/{name}") });
        named.push((name, std::mem::replace(strategy, reference)));
    }
    definitions.extend(named);
}

/// Says which settings of a strategy have another default in a scenario than in a policy by itself.
fn as_in_a_scenario(kind: &Value, settings: &mut Value) {
    let mut policy = json!({ "strategy": { "kind": kind } });
    migrations::spell_out(&mut policy);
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

/// Says what numbers fit, and takes out what only readers of the Rust types understand.
fn complete(schema: &mut Schema) {
    if schema.as_bool().is_some() {
        return;
    }
    transform_subschemas(&mut complete, schema);
    let format = schema.get("format").and_then(Value::as_str);
    let (least, most) = match format.unwrap_or_default() {
        "uint32" => (json!(u32::MIN), json!(u32::MAX)),
        "uint64" | "micros" => (json!(u64::MIN), json!(u64::MAX)),
        "int32" => (json!(i32::MIN), json!(i32::MAX)),
        "int64" => (json!(i64::MIN), json!(i64::MAX)),
        "node" => (json!(NODES.start()), json!(NODES.end())),
        _ => (Value::Null, Value::Null),
    };
    let is_other = format != Some("micros");
    let fields = schema.ensure_object();
    if !least.is_null() {
        if is_other {
            fields.shift_remove("format");
        }
        fields.entry("minimum").or_insert(least);
        fields.entry("maximum").or_insert(most);
    }
    // The defaults of a section are those of its fields.
    if fields.get("default").is_some_and(Value::is_object) {
        fields.shift_remove("default");
    }
    if let Some(Value::String(text)) = fields.get_mut("description") {
        *text = plain(text);
    }
}

/// A comment without line breaks and links into the Rust documentation.
fn plain(comment: &str) -> String {
    let mut text = String::new();
    for (at, part) in comment.split('`').enumerate() {
        let is_code = at % 2 == 1;
        text.push_str(if at > 0 { "`" } else { "" });
        if is_code {
            text.push_str(part.rsplit("::").next().unwrap_or(part));
        } else {
            text.push_str(
                &part
                    .replace("\n\n", "\u{0}")
                    .replace('\n', " ")
                    .replace('\u{0}', "\n\n"),
            );
        }
    }
    text.replace("[`", "`")
        .replace("`]", "`")
        .replace("`None`", "`null`")
}
