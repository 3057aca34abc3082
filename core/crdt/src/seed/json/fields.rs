//! Tells an extra field, which the legacy system skips, from contents under the wrong name.

use alloc::string::String;

use serde::de::Error as _;
use serde_json::{Error, Value};

/// Rejects an object, or an array of objects, if reading only the `known` fields would drop its contents.
///
/// The first two of `known` hold the contents, and the others metadata.
pub(super) fn check(document: &[u8], known: &'static [&'static str]) -> Result<(), Error> {
    match serde_json::from_slice(document)? {
        Value::Array(items) => items.iter().try_for_each(|item| check_object(item, known)),
        value => check_object(&value, known),
    }
}

fn check_object(value: &Value, known: &'static [&'static str]) -> Result<(), Error> {
    let Value::Object(fields) = value else {
        return Ok(());
    };
    let contents = [known[0], known[1]].map(|name| fields.get(name));
    let is_other_type = contents[0].is_none();
    let is_complete = !contents.contains(&None) && contents.into_iter().flatten().any(has_data);
    for (name, value) in fields {
        if known.contains(&name.as_str()) || !has_data(value) {
            continue;
        }
        let letters: String = name.chars().filter(char::is_ascii_alphabetic).collect();
        let is_misspelled = known.iter().any(|it| it.eq_ignore_ascii_case(&letters));
        let is_collection = value.is_array() || value.is_object();
        let has_tags = value
            .as_object()
            .is_some_and(|map| map.values().all(Value::is_array));
        if is_other_type || has_tags || is_misspelled || (is_collection && !is_complete) {
            return Err(Error::unknown_field(name, known));
        }
    }
    Ok(())
}

fn has_data(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Array(items) => items.iter().any(has_data),
        Value::Object(fields) => fields.values().any(has_data),
        _ => true,
    }
}
