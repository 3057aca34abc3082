//! The JSON of values, objects, changes and queries, which the server and the commands share.

mod object;
mod query;
mod value;

pub(crate) use object::{Change, Key, LABELS, Label, Name, Object};
pub(crate) use query::Condition;
pub(crate) use value::Value;

/// Parses JSON. An error names the field.
pub(crate) fn parse<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    // Serde would read an array as the fields of a struct in their order.
    if !bytes.trim_ascii_start().starts_with(b"{") {
        return Err("expected a JSON object".into());
    }
    serde_json::from_slice(bytes).map_err(|error| {
        // Tracking the path would slow down every valid request.
        match serde_path_to_error::deserialize::<_, T>(&mut serde_json::Deserializer::from_slice(
            bytes,
        )) {
            Err(tracked) if error.is_data() => tracked.to_string(),
            _ => format!("invalid JSON: {error}"),
        }
    })
}

pub(crate) fn write(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("every map has texts as its keys")
}
