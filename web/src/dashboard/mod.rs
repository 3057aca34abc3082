//! The dashboard: the first screen of `index.html`, where one cluster shows all four subjects.
//!
//! The engine decides everything that is said, and these views only draw it. `index.html` has the parts that never
//! change, and a placeholder in each slot that a view fills.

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
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::protocol::dashboard::{Frame, Purpose, Request};
use crate::shared::connection::Connection;
use crate::subject::Subject;
use session::Session;

/// The dashboard's element, if this page has one.
pub(crate) fn root() -> Option<Element> {
    document().get_element_by_id("dashboard")
}

/// Replaces the placeholder once the engine has sent its first frame.
pub(crate) fn start(engine: &Connection, root: &Element) {
    let session = Session::new(engine.clone());
    let is_mounted = Cell::new(false);
    engine.listen(move |frame: Frame, _| {
        session.take(frame);
        if !is_mounted.replace(true) {
            mount(session);
        }
    });
    session.watch(root);
    engine.send(&Request::Look);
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

fn fill(id: &str, view: Box<dyn FnOnce() -> AnyView>) {
    let slot = document().get_element_by_id(id);
    let slot = slot.expect("index.html has every slot");
    slot.set_text_content(None);
    leptos::mount::mount_to(slot.unchecked_into(), view).forget();
}
