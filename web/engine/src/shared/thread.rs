//! Passes encoded messages between a page and its worker.

use js_sys::{Array, Uint8Array};
use quorate_sim::wire::{self, Wire};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::DedicatedWorkerGlobalScope;

/// Encodes a message for the other thread.
pub fn encode(message: &impl Wire) -> Uint8Array {
    wire::to_bytes(message).as_slice().into()
}

/// Decodes a message from the other thread.
pub fn decode<T: Wire>(data: &JsValue) -> T {
    wire::from_bytes(&Uint8Array::new(data).to_vec())
        .unwrap_or_else(|error| panic!("the page and its engine have different versions: {error}"))
}

/// Sends a message from a worker to its page. Its buffer is transferred instead of copied.
pub fn send(message: &impl Wire) {
    let bytes = encode(message);
    // Posting fails only if the page is gone.
    let _ = scope().post_message_with_transfer(&bytes, &Array::of1(&bytes.buffer()));
}

/// Returns the global object of a worker.
pub fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}
