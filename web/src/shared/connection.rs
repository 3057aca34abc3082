//! The connection to the engine's worker.
//!
//! `start.js` starts the worker while the page loads, so that both load in parallel.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use js_sys::{Promise, Reflect, Uint8Array};
use quorate_engine::shared::thread::{decode, encode};
use quorate_sim::wire::Wire;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Worker};

use crate::shared::work::now_ms;

/// The global names of the worker, and of the promise that it is ready.
const ENGINE: &str = "quorateEngine";
const READY: &str = "quorateEngineReady";

/// The size in bytes from which a message is decoded in one task and handled in the next. Such a message carries a
/// large part of the history.
const LARGE_MESSAGE_BYTES: u32 = 100_000;

/// The page's handle to the engine.
#[derive(Clone, Debug)]
pub struct Connection {
    worker: Worker,
}

impl Connection {
    /// Connects to a worker that is ready.
    pub const fn new(worker: Worker) -> Self {
        Self { worker }
    }

    /// Waits until the engine is ready. Returns `None` if this page has no engine.
    pub async fn open() -> Option<Self> {
        let property = |name| Reflect::get(&js_sys::global(), &JsValue::from_str(name)).ok();
        let worker = property(ENGINE)?.dyn_into().ok()?;
        let ready: Promise = property(READY)?.dyn_into().ok()?;
        js_sys::futures::JsFuture::from(ready).await.ok()?;
        Some(Self { worker })
    }

    /// Calls `handle` with every message from the engine, in order, for the lifetime of the page. The second argument
    /// is the time that decoding the message took, in milliseconds.
    pub fn listen<M: Wire + 'static>(&self, handle: impl Fn(M, f64) + 'static) {
        let (handle, deferred_count) = (Rc::new(handle), Rc::new(Cell::new(0_u32)));
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            // Anything but bytes reports a panic, which `start.js` shows.
            let Ok(bytes) = event.data().dyn_into::<Uint8Array>() else {
                return;
            };
            let began_ms = now_ms();
            let message = decode(&bytes);
            let decode_ms = now_ms() - began_ms;
            let is_small = bytes.length() < LARGE_MESSAGE_BYTES;
            // A small message must not overtake a deferred one.
            if is_small && deferred_count.get() == 0 {
                return handle(message, decode_ms);
            }
            deferred_count.update(|count| count + 1);
            let (handle, deferred_count) = (Rc::clone(&handle), Rc::clone(&deferred_count));
            let handle_later = move || {
                deferred_count.update(|count| count - 1);
                handle(message, decode_ms);
            };
            Timeout::new(0, handle_later).forget();
        });
        self.worker
            .set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        on_message.forget();
    }

    /// Sends a request to the engine.
    pub fn send(&self, request: &impl Wire) {
        self.post(&encode(request));
    }

    /// Sends a value as it is, such as a file, which the worker then reads.
    pub fn post(&self, message: &JsValue) {
        // Bytes and files can always be sent.
        let _ = self.worker.post_message(message);
    }
}
