//! Advances the engine once per animation frame, and keeps the URL up to date.
//!
//! Browsers stop animation frames while a tab is hidden, but the run should continue. So a slow timer advances the
//! engine then, and nothing is drawn.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Interval;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use crate::lab::state::LabState;
use crate::protocol::Cadence;
use crate::shared::address::Entry;
use crate::shared::work::now_ms;

/// The interval at which a hidden tab advances the engine. Browsers may stretch it to a second.
const BACKGROUND_INTERVAL_MS: u32 = 500;

/// The interval at which the current time is written to the URL.
const URL_INTERVAL_MS: u32 = 1_000;

/// An animation frame callback that holds a reference to itself, so that it can request the next frame.
type FrameCallback = Rc<RefCell<Option<Closure<dyn FnMut(f64)>>>>;

/// Starts the frame loop and the timers. They run for the lifetime of the page.
pub fn start(state: LabState) {
    run_frames(state);
    run_in_background(state);
    // Keep the URL current, so that a reload returns to the same moment.
    Interval::new(URL_INTERVAL_MS, move || state.write_url(Entry::Same)).forget();
    window_event_listener_untyped("pagehide", move |_| state.write_url(Entry::Same));
}

fn run_frames(state: LabState) {
    let callback: FrameCallback = Rc::default();
    let own_callback = Rc::clone(&callback);
    *callback.borrow_mut() = Some(Closure::new(move |timestamp: f64| {
        state.turn(Cadence::Frame, timestamp);
        request_frame(&own_callback);
    }));
    request_frame(&callback);
}

fn request_frame(callback: &FrameCallback) {
    if let Some(closure) = callback.borrow().as_ref() {
        // The request fails only while the page is being torn down.
        let _ = window().request_animation_frame(closure.as_ref().unchecked_ref());
    }
}

fn run_in_background(state: LabState) {
    // Dropping an interval cancels it.
    let timer: RefCell<Option<Interval>> = RefCell::default();
    window_event_listener_untyped("visibilitychange", move |_| {
        *timer.borrow_mut() = document().hidden().then(|| {
            Interval::new(BACKGROUND_INTERVAL_MS, move || {
                state.turn(Cadence::Background, now_ms());
            })
        });
    });
}
