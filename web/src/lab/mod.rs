//! The laboratory: one subject at a time, with chapters, faults and a timeline that rewinds.
//!
//! - `state` holds what all parts of the page share, and sends their requests to the engine.
//! - `animation` advances the engine once per animation frame.
//! - `files` and `file_cache` open runs from files. `share` and `embed` create links and embed codes.
//! - `app`, `lead`, `runbar`, `help` and `live` are the page's outer layout. `deferred`, `turns` and `paged` spread
//!   the building of views over several animation frames.
//! - `stage` and `timeline` draw the cluster and its history, and `why` explains a part of them.
//! - `exercise` limits the controls to those that a goal allows, and has the form that sets one.
//! - `panel` has the story and the cards beside the stage, and `builder` has the settings form.
//! - `keys`, `arrows` and `tip` handle the keyboard.

mod animation;
mod app;
mod arrows;
mod bug_badge;
mod builder;
mod costs;
mod course;
mod deferred;
mod embed;
mod exercise;
mod file_cache;
mod files;
mod first_pause;
mod help;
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
    let mounted = Rc::new(Cell::new(None::<LabState>));
    let has_handled_first = Rc::new(Cell::new(false));
    let connection = engine.clone();
    engine.listen(move |message: Message, decode_ms| {
        if let Some(state) = mounted.get().filter(|_| has_handled_first.get()) {
            return work.measure(decode_ms, |now_ms| state.handle_message(message, now_ms));
        }
        // Startup is slow, because the browser compiles each function at its first call. So it is split into three
        // tasks: this one has decoded the message, the next mounts the page, and the third handles the message.
        if let Message::Reply(reply) = &message
            && let Some(picture) = reply.picture.clone()
        {
            let (mounted, connection) = (Rc::clone(&mounted), connection.clone());
            let mount_once =
                move || mounted.set(mounted.get().or_else(|| mount(connection, picture)));
            Timeout::new(0, mount_once).forget();
        }
        let (mounted, has_handled_first) = (Rc::clone(&mounted), Rc::clone(&has_handled_first));
        let handle = move || {
            if let Some(state) = mounted.get() {
                has_handled_first.set(true);
                state.handle_message(message, work::now_ms());
            }
        };
        Timeout::new(0, handle).forget();
    });
    let (source, _) = app::requested_run();
    engine.send(&Request::Open(source));
}

/// Mounts the page with the engine's first frame, and returns its state.
fn mount(engine: Connection, picture: Picture) -> Option<LabState> {
    let state = Rc::new(Cell::new(None));
    let created = Rc::clone(&state);
    leptos::mount::mount_to_body(move || {
        let state = LabState::new(engine, &picture);
        created.set(Some(state));
        leptos::prelude::provide_context(state);
        app::App()
    });
    state.get()
}
