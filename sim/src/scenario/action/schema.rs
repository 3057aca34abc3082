//! The JSON Schemas of action targets and of timed actions.

use std::borrow::Cow;

use quorate_base::Micros;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::Value;

use super::{Action, Target, TimedAction};

impl JsonSchema for Target {
    fn schema_name() -> Cow<'static, str> {
        "Target".into()
    }

    /// The schema is inlined because each field has its own range of IDs.
    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let roles = [Self::LEADER, Self::OLD_LEADER];
        json_schema!({ "format": "node", "oneOf": [{ "type": "integer" }, { "enum": roles }] })
    }
}

impl JsonSchema for TimedAction {
    fn schema_name() -> Cow<'static, str> {
        "TimedAction".into()
    }

    /// Adds the required field `at` to the schema of every kind of action.
    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let mut schema = Action::<Target>::json_schema(generator);
        let mut at = generator.subschema_for::<Micros>();
        at.insert(
            "description".into(),
            "When the action happens, in microseconds of simulated time.".into(),
        );
        let Some(Value::Array(actions)) = schema.get_mut("oneOf") else {
            panic!("an action is one of several");
        };
        for action in actions {
            action["properties"]["at"] = at.clone().to_value();
            if let Some(required) = action["required"].as_array_mut() {
                required.insert(0, "at".into());
            }
        }
        schema
    }
}
