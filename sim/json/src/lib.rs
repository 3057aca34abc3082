//! JSON deserialization with errors that name the invalid field.
//!
//! Parse the text into a JSON tree first, then deserialize a typed value from the tree. All types share one
//! deserializer, which supports only what JSON has. In contrast, `serde_json` also generates code to read every struct
//! from an array and every field name from bytes, which would be a tenth of the browser modules' code.
//!
//! ```
//! let tree = quorate_json::tree(r#"{"strategy": {"kind": "threshold", "cpu_up": "high"}}"#)?;
//! let error = quorate_json::policy(tree).unwrap_err();
//! assert_eq!(error.path, "strategy.cpu_up");
//! # Ok::<(), quorate_json::FieldError>(())
//! ```
//!
//! [`policy`] reads autoscaling policies, [`tagged`] reads internally tagged enums, and [`read`] reads any other type
//! that implements `Deserialize`.
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod duration;
mod field_error;
mod policy;
mod reader;
pub mod sweep;
pub mod tagged;
mod units;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

pub use duration::{duration, scaled};
pub use field_error::{Fault, FieldError};
pub use policy::{policy, policy_text, policy_tree};
pub use reader::Reader;
pub use units::{check_unit, check_units, read_duration, read_durations};

/// Parses `text` into an untyped `serde_json::Value`.
///
/// # Errors
///
/// Fails if `text` is not valid JSON.
pub fn tree(text: &str) -> Result<Value, FieldError> {
    serde_json::from_str(text).map_err(|error| FieldError::at("", &error))
}

/// Returns the message of a `serde_json` error without its trailing line and column.
pub fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let end = text.rfind(" at line ").unwrap_or(text.len());
    text[..end].into()
}

/// Returns the message of an error in parsing `text`, without its position. It names a comment or a code fence.
pub fn syntax_error(text: &str, error: &serde_json::Error) -> String {
    let line = text.lines().nth(error.line().saturating_sub(1));
    let rest = line.and_then(|line| line.as_bytes().get(error.column().saturating_sub(1)..));
    match rest.filter(|_| error.is_syntax()) {
        Some([b'/', b'/' | b'*', ..] | [b'#', ..]) => {
            "JSON has no comments; remove this one".into()
        }
        Some([b'`', b'`', b'`', ..]) => "remove the code fence around the JSON".into(),
        _ => without_position(error),
    }
}

/// Deserializes a typed value from a JSON tree.
///
/// # Errors
///
/// Fails if `tree` is not a valid `T`. The error has the path of the invalid field.
pub fn read<T: DeserializeOwned>(tree: &Value) -> Result<T, FieldError> {
    T::deserialize(Reader::of(tree))
}

/// Returns the fields of a JSON object.
///
/// # Errors
///
/// Fails if `tree` is not an object.
pub fn object(tree: Value) -> Result<Map<String, Value>, FieldError> {
    match tree {
        Value::Object(fields) => Ok(fields),
        _ => Err(FieldError::here("expected an object")),
    }
}

#[cfg(test)]
mod tests;
