//! The error for a damaged journal.

use js_sys::Reflect;
use quorate_raft::JournalError;
use quorate_wasm::error::{Code, QuorateError};
use wasm_bindgen::JsValue;

/// A journal that is refused. The error has the byte, as only this module needs it.
pub(super) fn of_journal(error: JournalError) -> JsValue {
    let refused = JsValue::from(QuorateError::new(Code::BadBytes, error.to_string()));
    let is_set = Reflect::set(&refused, &"byte".into(), &JsValue::from(error.byte));
    debug_assert!(is_set.is_ok(), "an error is an object");
    refused
}
