//! The laboratory: a page that runs a simulated cluster of the Quorate kernel, shows what it
//! does, and lets its user break it on purpose.
//!
//! # Layout
//!
//! This crate is the page. The simulation runs in a worker, and is in [`quorate_engine`].
//!
//! - `dashboard`: the first screen of `index.html`. All else is `lab.html`.
//! - [`connection`], [`state`], [`selection`]: what is asked, and what all parts of the page share.
//! - [`animation`], [`work`]: one turn of the engine per animation frame, and how long the page works for it.
//! - [`moment`], [`url`], [`files`], [`keep`]: links and files, by which runs come in; [`share`],
//!   [`embed`], [`download`]: how they go out.
//! - [`app`], [`masthead`], [`lead`], [`runbar`], [`help`], [`live`]: the shell; [`deferred`], [`turns`],
//!   [`paged`]: when its views are made, and how much of them.
//! - [`panel`]: the story, the cards and the disclosures beside the stage.
//! - [`builder`]: the settings form.
//! - [`stage`], [`timeline`], [`canvas`]: what is drawn; [`why`]: what it means.
//! - [`keys`], [`arrows`], [`tip`]: the keyboard.
//! - [`preferences`], [`theme`], [`icon`], [`width`]: the rest.

#![allow(
    unreachable_pub,
    reason = "`#[component]` generates public types beside private functions"
)]

#[cfg(all(test, target_family = "wasm"))]
#[macro_use(test)]
extern crate quorate_testing;

pub mod animation;
pub mod app;
pub mod arrows;
pub mod builder;
pub mod canvas;
pub mod connection;
mod costs;
mod course;
mod dashboard;
pub mod deferred;
pub mod download;
pub mod embed;
pub mod files;
pub mod first_pause;
pub mod help;
pub mod icon;
pub mod keep;
pub mod keys;
pub mod lead;
pub mod live;
pub mod masthead;
mod merge_table;
pub mod moment;
pub mod notice_bar;
pub mod paged;
pub mod panel;
mod place;
pub mod play_button;
pub mod preferences;
pub mod runbar;
pub mod selection;
pub mod share;
pub mod stage;
pub mod state;
pub mod theme;
pub mod timeline;
pub mod tip;
pub mod turns;
pub mod url;
pub mod why;
pub mod width;
pub mod work;

use std::cell::Cell;
use std::rc::Rc;

use connection::Connection;
use gloo_timers::callback::Timeout;
use protocol::{Message, Picture, Request};
pub use quorate_engine::tombstone;
use quorate_engine::{failure, format, notice, partition, protocol, speed, story, subject, tab};
use state::LabState;
use work::FrameWork;

/// Takes over the page, as soon as the engine has a picture for it.
pub fn start() {
    failure::install_hook(failure::show);
    // Leptos has no tasks before it has a page.
    js_sys::futures::spawn_local(async {
        // Without an engine, the page's script has said why.
        let Some(engine) = Connection::open().await else {
            return;
        };
        if let Some(root) = dashboard::root() {
            return dashboard::start(&engine, &root);
        }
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
    });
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
