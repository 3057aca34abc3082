//! The heartbeat of the page: one turn of the engine per animation frame.
//!
//! Browsers stop animation frames while a tab is hidden, and a run that stops because the user
//! looked elsewhere is a surprise. A timer takes over then, at a low rate; nothing is drawn.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Interval;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use crate::lab::state::LabState;
use crate::protocol::Cadence;
use crate::shared::url::Entry;
use crate::shared::work::now_ms;

/// Time between two turns of a hidden tab. Browsers may stretch it to a second.
const BACKGROUND_INTERVAL_MS: u32 = 500;

/// How often the moment in the address follows the run: browsers refuse a page that does it all the time.
const ADDRESS_INTERVAL_MS: u32 = 1_000;

/// A callback that asks for its own next call.
type FrameCallback = Rc<RefCell<Option<Closure<dyn FnMut(f64)>>>>;

/// Starts the heartbeat. It goes on as long as the page.
pub fn start(state: LabState) {
    run_frames(state);
    run_in_background(state);
    // A page that is reloaded comes back to where it was.
    Interval::new(ADDRESS_INTERVAL_MS, move || state.write_url(Entry::Same)).forget();
    window_event_listener_untyped("pagehide", move |_| state.write_url(Entry::Same));
}

fn run_frames(state: LabState) {
    let callback: FrameCallback = Rc::default();
    let again = Rc::clone(&callback);
    *callback.borrow_mut() = Some(Closure::new(move |timestamp: f64| {
        state.turn(Cadence::Frame, timestamp);
        request_frame(&again);
    }));
    request_frame(&callback);
}

fn request_frame(callback: &FrameCallback) {
    if let Some(closure) = callback.borrow().as_ref() {
        // It fails only while the page is being torn down.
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
