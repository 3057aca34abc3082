//! Actions as JSON: `{"at": 6000000, "do": "crash", "node": 3}`.

use quorate_json::tagged::{self, Tagged};
use quorate_json::{self as json, FieldError};
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::{Action, TimedAction};

// `Action` derives serde with `remote`, which generates inherent `serialize` and `deserialize` functions.
// The two methods here call those. The trait implementations below wrap them, so this is no recursion.
impl<N: Serialize + DeserializeOwned> Tagged for Action<N> {
    const TAG: &'static str = "do";
    const WITHOUT_FIELDS: &'static [&'static str] = &["heal", "prune_all"];

    fn deserialize_variant<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::deserialize(deserializer)
    }

    fn serialize_variant<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Self::serialize(self, serializer)
    }
}

impl<N: Serialize + DeserializeOwned> Serialize for Action<N> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        tagged::serialize(None, self, serializer)
    }
}

impl<'de, N: Serialize + DeserializeOwned> Deserialize<'de> for Action<N> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        tagged::read(Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

impl TimedAction {
    /// Reads a timed action from a JSON object. An error names the invalid field.
    pub(crate) fn read(value: Value) -> Result<Self, FieldError> {
        let mut fields = json::object(value)?;
        let at = fields
            .remove("at")
            .ok_or_else(|| FieldError::here("missing field `at`"))?;
        let at = json::read(&at).map_err(|error| error.within("at"))?;
        let action = tagged::read(Value::Object(fields))?;
        Ok(Self { at, action })
    }
}

impl Serialize for TimedAction {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        tagged::serialize(Some(("at", self.at.0)), &self.action, serializer)
    }
}

impl<'de> Deserialize<'de> for TimedAction {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::read(Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}
