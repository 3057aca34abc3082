//! Measures how long the page works on each animation frame.
//!
//! A sample is the wall time from the arrival of a snapshot to the end of the drawing that it causes. It covers
//! decoding, the canvases and the text. It excludes the simulation, which runs in another thread, and the browser's
//! layout and painting, which come later.
//!
//! The last [`CAPACITY`] samples are `window.quorateFrames`, a plain array of milliseconds in no
//! particular order once it is full. The 95th percentile is read like this:
//!
//! ```js
//! quorateFrames.length = 0;                       // discard earlier samples
//! // … let it run …
//! [...quorateFrames].sort((a, b) => a - b)[Math.floor(quorateFrames.length * 0.95)]
//! ```

use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::window;
use leptos::task::{spawn_local, tick};
use wasm_bindgen::JsValue;

/// The number of samples kept: ten seconds at sixty frames per second.
pub const CAPACITY: u32 = 600;

/// A ring buffer of samples.
#[derive(Debug)]
pub struct FrameWork {
    samples: js_sys::Array,
    /// The index to overwrite next once the buffer is full, modulo [`CAPACITY`].
    next: Cell<u32>,
}

impl FrameWork {
    /// Creates an empty buffer and exposes it as `window.quorateFrames`.
    pub fn exposed() -> Self {
        let samples = js_sys::Array::new();
        // Setting a property of the global object fails only if a page froze it.
        let _ = js_sys::Reflect::set(
            &js_sys::global(),
            &JsValue::from_str("quorateFrames"),
            &samples,
        );
        Self {
            samples,
            next: Cell::new(0),
        }
    }

    /// Calls `work` with the current time, and records how long it and the effects that it triggers take. `spent_ms` is
    /// the time already spent on this frame, and is added to the sample.
    pub fn measure(self: &Rc<Self>, spent_ms: f64, work: impl FnOnce(f64)) {
        let (this, start_ms) = (Rc::clone(self), now_ms());
        work(start_ms);
        spawn_local(async move {
            // Effects run in microtasks. The first tick waits for those that `work` triggered, and the second for those
            // that they triggered.
            tick().await;
            tick().await;
            this.record(spent_ms + now_ms() - start_ms);
        });
    }

    /// Adds a sample in milliseconds.
    pub fn record(&self, ms: f64) {
        let length = self.samples.length();
        let at = if length < CAPACITY {
            length
        } else {
            self.next.get() % CAPACITY
        };
        self.samples.set(at, JsValue::from_f64(ms));
        self.next.set(at + 1);
    }
}

/// The wall clock since the page was opened, in milliseconds.
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |clock| clock.now())
}
