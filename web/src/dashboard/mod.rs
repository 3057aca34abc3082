//! The dashboard: the first screen of `index.html`, where one cluster shows all four subjects.
//!
//! The engine produces all text and data, and these views only draw it. `index.html` has the static parts, and a
//! placeholder in each slot that a view fills.

mod address;
mod caption;
mod chart;
mod cursor;
mod member;
mod parts;
mod ring;
mod session;
mod tiles;

use std::cell::Cell;

use leptos::prelude::*;
use quorate_engine::dashboard::protocol::{Frame, Purpose};
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::shared::connection::Connection;
use crate::subject::Subject;
use session::Session;

/// The dashboard's element, if this page has one.
pub(crate) fn root() -> Option<Element> {
    document().get_element_by_id("dashboard")
}

/// Starts the dashboard. The views replace the placeholders when the engine's first frame arrives.
pub(crate) fn start(engine: &Connection, root: &Element) {
    let session = Session::new(engine.clone());
    let is_mounted = Cell::new(false);
    engine.listen(move |frame: Frame, _| {
        session.apply_frame(frame);
        if !is_mounted.replace(true) {
            mount(session);
        }
    });
    session.pause_while_hidden(root);
    address::attach(move |value| session.open(value));
}

fn mount(session: Session) {
    fill("caption", Box::new(move || caption::sentence(session)));
    fill("ring", Box::new(move || ring::view(session)));
    fill("journal", Box::new(move || caption::log(session)));
    fill(
        "buttons",
        Box::new(move || parts::buttons(session, &Purpose::ALL)),
    );
    for subject in Subject::ALL {
        let id = format!("tile-{}", subject.slug());
        fill(&id, Box::new(move || tiles::view(session, subject)));
    }
}

/// Replaces the content of the element `id` with `view`.
fn fill(id: &str, view: Box<dyn FnOnce() -> AnyView>) {
    let slot = document().get_element_by_id(id);
    let slot = slot.expect("index.html has every slot");
    slot.set_text_content(None);
    leptos::mount::mount_to(slot.unchecked_into(), view).forget();
}
