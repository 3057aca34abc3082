//! Reads and writes scenarios as JSON.
//!
//! A file is first parsed into a JSON tree, and then converted piece by piece. This way the version is checked before
//! anything else, and every error has the path of its field, even inside a load or an action, whose fields depend on
//! its kind.

use std::fmt;

use quorate_autoscale::Policy;
use quorate_json as json;
use quorate_json::{Fault, FieldError, tagged};
use quorate_traces::LoadSpec;
use serde::de::{DeserializeSeed, Error as _, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value, json};

use super::{MAX_BYTES, Scenario, ScenarioError, migrations};
use crate::scenario::action::TimedAction;

/// A scenario that was read from a file or a link, and whether it had an earlier format version.
#[derive(Clone, Debug, PartialEq)]
pub struct Opened {
    /// The scenario, in the current version.
    pub scenario: Scenario,
    /// Whether an earlier release wrote it. That release may have produced another run from it.
    pub is_migrated: bool,
    /// The moment at which the laboratory saved the file, as the parameters of a link.
    pub laboratory: Option<String>,
}

/// The field of [`Opened::laboratory`]. It is not a part of the scenario, so no run depends on it.
pub(super) const LABORATORY: &str = "laboratory";
/// The field with the description that Measure built the scenario from. No run depends on it either.
pub(crate) const CLUSTER: &str = "cluster";
/// The field with the comparison that Measure showed when it saved the file. It is not a part of the scenario.
pub(crate) const MEASURE: &str = "measure";

impl Opened {
    /// Reads JSON as [`Scenario::parse`] does.
    ///
    /// # Errors
    ///
    /// Fails if the text is too large, is not JSON, has an unsupported version, or has an invalid field.
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        if json.len() > MAX_BYTES {
            return Err(ScenarioError::TooLarge { bytes: json.len() });
        }
        let Document(tree) = serde_json::from_str(json).map_err(|error| {
            let (line, column) = (error.line(), error.column());
            let what = json::syntax_error(json, &error);
            ScenarioError::Json { line, column, what }
        })?;
        let is_migrated = migrations::is_older(&tree);
        let laboratory = tree[LABORATORY].as_str().map(String::from);
        let scenario = Scenario::read(tree)?;
        scenario.check()?;
        scenario.check_goal()?;
        Ok(Self {
            scenario,
            is_migrated,
            laboratory,
        })
    }
}

impl Scenario {
    /// The size limit of a scenario's JSON.
    pub const MAX_BYTES: usize = MAX_BYTES;

    /// Parses a scenario from JSON and validates every setting.
    ///
    /// # Errors
    ///
    /// Fails if the text is too large, is not JSON, has an unsupported version, or has an invalid field.
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        Opened::parse(json).map(|opened| opened.scenario)
    }

    /// Serializes the scenario as JSON, with every setting written out.
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("plain data has a JSON form")
    }

    /// Like [`to_json`](Self::to_json), with `moment` as the file's [`Opened::laboratory`].
    #[doc(hidden)]
    pub fn to_json_at(&self, moment: &str) -> String {
        self.to_json_with(&[(LABORATORY, moment.into())])
    }

    /// Like [`to_json`](Self::to_json), with further fields that are not a part of the scenario.
    pub(crate) fn to_json_with(&self, further: &[(&str, Value)]) -> String {
        let json = self.to_json();
        let mut lines = vec![json.trim_end_matches('}').trim_end().to_owned()];
        lines.extend(
            further
                .iter()
                .map(|(name, value)| format!("  \"{name}\": {value}")),
        );
        lines.join(",\n") + "\n}"
    }

    /// Serializes the scenario as compact JSON for a link, omitting the settings that have their default values.
    pub(crate) fn to_short_json(&self) -> String {
        let mut tree = serde_json::to_value(self).expect("plain data has a JSON form");
        let mut default_policy =
            json!({ "strategy": { "kind": tree["autoscale"]["strategy"]["kind"] } });
        migrations::insert_legacy_defaults(&mut default_policy);
        // A strategy with required settings has no default policy to compare with.
        let autoscale =
            json::read::<Policy>(&default_policy).unwrap_or_else(|_| self.autoscale.clone());
        let default_scenario = Self {
            autoscale,
            ..Self::quiet("", self.voters)
        };
        let default_tree =
            serde_json::to_value(default_scenario).expect("plain data has a JSON form");
        if let (Value::Object(fields), Value::Object(defaults)) = (&mut tree, &default_tree) {
            let is_optional = |name: &str| OPTIONAL.contains(&name);
            fields
                .retain(|name, field| !is_optional(name) || strip_defaults(name, field, defaults));
        }
        // Use the short form only if it reads back as the same scenario.
        let is_same = |short: &Value| Self::read(short.clone()).is_ok_and(|read| read == *self);
        if is_same(&tree) {
            return tree.to_string();
        }
        serde_json::to_string(self).expect("plain data has a JSON form")
    }

    /// Converts a JSON tree. The load and the actions are first read on their own, which gives more precise errors.
    fn read(tree: Value) -> Result<Self, ScenarioError> {
        let mut fields = json::object(tree)?;
        migrations::update(&mut fields)?;
        fields.retain(|name, value| match name.as_str() {
            LABORATORY | CLUSTER => !value.is_string(),
            MEASURE => !value.is_object(),
            _ => true,
        });
        if let Some(policy) = fields.get_mut("autoscale") {
            json::read_durations(policy).map_err(|error| error.within("autoscale"))?;
        }
        if let Some(load) = fields.get("load") {
            tagged::read::<LoadSpec>(load.clone()).map_err(|error| error.within("load"))?;
        }
        if let Some(Value::Array(actions)) = fields.get("actions") {
            for (at, action) in actions.iter().enumerate() {
                let path = format!("actions[{at}]");
                TimedAction::read(action.clone()).map_err(|error| error.within(&path))?;
            }
        }
        Ok(Self::deserialize(json::Reader::of(&Value::Object(fields)))?)
    }
}

impl Serialize for Scenario {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Self::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Scenario {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::read(Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

/// The sections that may be omitted, in whole or in part.
const OPTIONAL: [&str; 10] = [
    "raft",
    "network",
    "disk",
    "clocks",
    "faults",
    "sets",
    "workload",
    "service",
    "autoscale",
    "actions",
];
/// The fields that select a variant. They are always kept, because the other fields depend on them.
const TAGS: [&str; 2] = ["kind", "type"];

/// Recursively removes the default values from `field`. Returns whether the field must be kept.
fn strip_defaults(name: &str, field: &mut Value, defaults: &Map<String, Value>) -> bool {
    match (field, defaults.get(name)) {
        (Value::Object(fields), Some(Value::Object(defaults))) => {
            fields.retain(|name, field| strip_defaults(name, field, defaults));
            !fields.is_empty()
        }
        (field, Some(defaults)) => TAGS.contains(&name) || field != defaults,
        (_, None) => true,
    }
}

impl From<FieldError> for ScenarioError {
    fn from(error: FieldError) -> Self {
        let Fault { path, what } = error.into_fault();
        Self::Setting { path, what }
    }
}

/// A JSON tree without duplicate fields. `Value` alone would silently keep only one of the duplicates.
struct Document(Value);

impl<'de> Deserialize<'de> for Document {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TreeBuilder).map(Self)
    }
}

/// A visitor that builds a JSON tree and rejects duplicate fields.
#[derive(Clone, Copy)]
struct TreeBuilder;

impl<'de> DeserializeSeed<'de> for TreeBuilder {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for TreeBuilder {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element_seed(Self)? {
            list.push(item);
        }
        Ok(list.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some(name) = entries.next_key::<String>()? {
            if fields.contains_key(&name) {
                return Err(A::Error::custom(format_args!("duplicate field `{name}`")));
            }
            let value = entries.next_value_seed(Self)?;
            fields.insert(name, value);
        }
        Ok(fields.into())
    }
}
