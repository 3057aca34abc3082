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
    let [first, second] = [known[0], known[1]].map(|name| fields.get(name));
    let is_empty = !first.is_some_and(has_data) && !second.is_some_and(has_data);
    for (name, value) in fields {
        if known.contains(&name.as_str()) || !has_data(value) {
            continue;
        }
        let letters: String = name.chars().filter(char::is_ascii_alphabetic).collect();
        let is_one_of = |names: &[&str]| names.iter().any(|it| it.eq_ignore_ascii_case(&letters));
        let is_other_type =
            first.is_none() && second.is_none() && !is_one_of(&["meta", "metadata", "version"]);
        let may_be_contents =
            is_empty && is_one_of(&["elements", "items", "values", "val", "data"]);
        if is_other_type || is_one_of(known) || may_be_contents || has_tags(value, first) {
            return Err(Error::unknown_field(name, known));
        }
    }
    Ok(())
}

/// Whether a value lists tags for an element of the `added` ones, or in place of them.
fn has_tags(value: &Value, added: Option<&Value>) -> bool {
    value
        .as_object()
        .into_iter()
        .flatten()
        .any(|(element, tags)| {
            tags.is_array() && added.is_none_or(|added| added.get(element).is_some())
        })
}

fn has_data(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Array(items) => items.iter().any(has_data),
        Value::Object(fields) => fields.values().any(has_data),
        _ => true,
    }
}
