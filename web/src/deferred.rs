//! Parts of the page that are made after the stage was painted.
//!
//! A browser compiles each function when it is first called, which is half the time that the page takes to be made.
//! Made all at once, the stage would wait for the panel and the timeline, and no click would be heard meanwhile.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

/// A signal that becomes true after the next picture, in a task of its own.
pub fn after_paint() -> ReadSignal<bool> {
    let (is_due, set_due) = signal(false);
    request_animation_frame(move || {
        Timeout::new(0, move || set_due.set(true)).forget();
    });
    is_due
}
