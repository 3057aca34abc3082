//! The error for a damaged journal.

use js_sys::Reflect;
use quorate_raft::JournalError;
use wasm_bindgen::JsValue;

use crate::error::{Code, QuorateError};

/// Returns a `bad-bytes` error with the offset of the damage in its property `byte`.
pub fn damaged_journal(error: JournalError) -> JsValue {
    let refused = JsValue::from(QuorateError::new(Code::BadBytes, error.to_string()));
    let is_set = Reflect::set(&refused, &"byte".into(), &JsValue::from(error.byte));
    debug_assert!(is_set.is_ok(), "an error is an object");
    refused
}
