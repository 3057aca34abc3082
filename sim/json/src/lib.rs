//! Plain data out of JSON, with errors that name the field.
//!
//! A text becomes a tree first. A typed value is read out of the tree then, and what is wrong with
//! it knows its path. One reader for all of them: each type is compiled once, and only for what JSON
//! has, while `serde_json` prepares every struct to come as a list too, and every field name to come
//! as bytes. In the modules that browsers download this was a tenth of the code.
//!
//! ```
//! let tree = quorate_json::tree(r#"{"strategy": {"kind": "threshold", "cpu_up": "high"}}"#)?;
//! let error = quorate_json::policy(tree).unwrap_err();
//! assert_eq!(error.path, "strategy.cpu_up");
//! # Ok::<(), quorate_json::FieldError>(())
//! ```
//!
//! [`policy`] reads autoscaling policies, [`tagged`] enums whose variant a field names, and [`read`] every
//! other type that serde knows.
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod field_error;
mod policy;
mod reader;
pub mod tagged;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

pub use field_error::{Fault, FieldError};
pub use policy::policy;
pub use reader::Reader;

/// The tree of a text.
pub fn tree(text: &str) -> Result<Value, FieldError> {
    serde_json::from_str(text).map_err(|error| FieldError::at("", &error))
}

/// What is wrong with a text, without the position that `serde_json` appends: callers know a better one, or
/// have a place of its own for it.
pub fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let end = text.rfind(" at line ").unwrap_or(text.len());
    text[..end].into()
}

/// Reads a value out of a tree.
pub fn read<T: DeserializeOwned>(tree: &Value) -> Result<T, FieldError> {
    T::deserialize(Reader::of(tree))
}

/// The fields of an object.
pub fn object(tree: Value) -> Result<Map<String, Value>, FieldError> {
    match tree {
        Value::Object(fields) => Ok(fields),
        _ => Err(FieldError::here("expected an object")),
    }
}

#[cfg(test)]
mod tests;
