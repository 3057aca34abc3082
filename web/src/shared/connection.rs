//! The connection to the engine's worker.
//!
//! `start.js` starts the worker beside the page, so that both load at once.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use js_sys::{Promise, Reflect, Uint8Array};
use quorate_sim::wire::{Wire, from_bytes, to_bytes};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{File, MessageEvent, Worker};

use crate::shared::work::now_ms;

/// The global names of the worker, and of the promise that it is ready.
const ENGINE: &str = "quorateEngine";
const READY: &str = "quorateEngineReady";

/// A message of so many bytes has much of a history. It is read in one task and drawn in the next.
const LARGE: u32 = 100_000;

/// The engine, as the page knows it.
#[derive(Clone, Debug)]
pub struct Connection {
    worker: Worker,
}

impl Connection {
    /// Waits for the engine. Nothing if this page has none.
    pub async fn open() -> Option<Self> {
        let property = |name| Reflect::get(&js_sys::global(), &JsValue::from_str(name)).ok();
        let worker = property(ENGINE)?.dyn_into().ok()?;
        let ready: Promise = property(READY)?.dyn_into().ok()?;
        js_sys::futures::JsFuture::from(ready).await.ok()?;
        Some(Self { worker })
    }

    /// Gives every message of the engine to `take`, with the milliseconds that it took to read, as long as the page
    /// lives. The order is kept.
    pub fn listen<M: Wire + 'static>(&self, take: impl Fn(M, f64) + 'static) {
        let (take, waiting) = (Rc::new(take), Rc::new(Cell::new(0_u32)));
        let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            // Anything but bytes reports a panic, which `start.js` shows.
            let Ok(bytes) = event.data().dyn_into::<Uint8Array>() else {
                return;
            };
            let began_ms = now_ms();
            let message = from_bytes(&bytes.to_vec()).unwrap_or_else(|error| {
                panic!("the page and its engine have different versions: {error}")
            });
            let read_ms = now_ms() - began_ms;
            if bytes.length() < LARGE && waiting.get() == 0 {
                return take(message, read_ms);
            }
            waiting.update(|count| count + 1);
            let (take, waiting) = (Rc::clone(&take), Rc::clone(&waiting));
            let later = move || {
                waiting.update(|count| count - 1);
                take(message, read_ms);
            };
            Timeout::new(0, later).forget();
        });
        self.worker
            .set_onmessage(Some(heard.as_ref().unchecked_ref()));
        heard.forget();
    }

    /// Asks for something.
    pub fn send(&self, request: &impl Wire) {
        self.post(&Uint8Array::from(to_bytes(request).as_slice()));
    }

    /// Gives a file to the engine, which reads it there.
    pub fn send_file(&self, file: &File) {
        self.post(file);
    }

    fn post(&self, message: &JsValue) {
        // Bytes and files can always be sent.
        let _ = self.worker.post_message(message);
    }
}
