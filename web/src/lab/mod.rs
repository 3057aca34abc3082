//! The laboratory: one subject at a time, with chapters, faults and a timeline that rewinds.
//!
//! - `state` holds what all parts of the page share, and sends their requests to the engine.
//! - `animation` advances the engine once per animation frame.
//! - `files` and `keep` open runs from files. `share` and `embed` pass runs on.
//! - `app`, `lead`, `runbar`, `help` and `live` are the frame of the page. `deferred`, `turns` and `paged` spread
//!   the building of views over several animation frames.
//! - `stage` and `timeline` draw the cluster and its history, and `why` explains a part of them.
//! - `panel` has the story and the cards beside the stage, and `builder` has the settings form.
//! - `keys`, `arrows` and `tip` handle the keyboard.

mod animation;
mod app;
mod arrows;
mod builder;
mod costs;
mod course;
mod deferred;
mod embed;
mod files;
mod first_pause;
mod help;
mod keep;
mod keys;
mod lead;
mod live;
mod merge_table;
mod notice_bar;
mod paged;
mod panel;
mod place;
mod play_button;
mod repaint;
mod runbar;
mod share;
mod stage;
mod state;
mod timeline;
mod tip;
mod turns;
mod why;

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;

use crate::protocol::{Message, Picture, Request};
use crate::shared::connection::Connection;
use crate::shared::work::{self, FrameWork};
use state::LabState;

/// Opens the run that the address names, and mounts the page when the engine's first frame arrives.
pub(crate) fn start(engine: &Connection) {
    let work = Rc::new(FrameWork::exposed());
    let state = Rc::new(Cell::new(None::<LabState>));
    let (way, is_shown) = (engine.clone(), Rc::new(Cell::new(false)));
    engine.listen(move |message: Message, read_ms| {
        if let Some(state) = state.get().filter(|_| is_shown.get()) {
            return work.measure(read_ms, |now_ms| state.take(message, now_ms));
        }
        // The browser compiles each function at its first call. So reading the first message, making the page and
        // giving the one to the other are a task each.
        if let Message::Reply(reply) = &message
            && let Some(picture) = reply.picture.clone()
        {
            let (state, way) = (Rc::clone(&state), way.clone());
            let make = move || state.set(state.get().or_else(|| mount(way, picture)));
            Timeout::new(0, make).forget();
        }
        let (state, is_shown) = (Rc::clone(&state), Rc::clone(&is_shown));
        let give = move || {
            if let Some(state) = state.get() {
                is_shown.set(true);
                state.take(message, work::now_ms());
            }
        };
        Timeout::new(0, give).forget();
    });
    let (source, _) = app::asked_for();
    engine.send(&Request::Open(source));
}

/// Puts the page into the document, with its first picture.
fn mount(engine: Connection, picture: Picture) -> Option<LabState> {
    let state = Rc::new(Cell::new(None));
    let made = Rc::clone(&state);
    leptos::mount::mount_to_body(move || {
        let state = LabState::new(engine, &picture);
        made.set(Some(state));
        leptos::prelude::provide_context(state);
        app::App()
    });
    state.get()
}
