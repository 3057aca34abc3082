//! Keeps the page's value in the address, and restores it from there.
//!
//! Browsers limit how often an address may change, so the address lags behind a drag. Session storage has the latest
//! value at once. It also gives a tab its value back when a plain link leads to the workbench.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use quorate_web::shared::url::{self, Entry};

use super::state::State;
use crate::link::{self, Saved};
use crate::protocol::Problem;

/// The key in session storage. Its value is the fragment in the address, a space, and the latest fragment.
const LATEST: &str = "quorate.workbench";

const DELAY_MS: u32 = 300;

/// Restores the value, and saves every later one. If `resumes`, a plain address continues this tab's last visit.
pub fn follow(state: State, resumes: bool) {
    let stored = storage().and_then(|storage| storage.get_item(LATEST).ok()?);
    let fragment = url::fragment();
    let latest = stored.as_deref().and_then(|stored| {
        let (address, latest) = stored.split_once(' ')?;
        let is_same_visit = fragment
            .as_ref()
            .map_or(resumes, |fragment| fragment == address);
        link::read(latest).filter(|_| is_same_visit)
    });
    match latest {
        Some(saved) => state.restore(saved),
        None => read(state),
    }
    window_event_listener(leptos::ev::hashchange, move |_| read(state));
    // Dropping the previous timer cancels it.
    Effect::new(move |_: Option<Timeout>| {
        let saved = state.saved();
        remember(&link::write(&saved));
        Timeout::new(DELAY_MS, move || {
            if url::fragment().is_some() || saved != Saved::default() {
                write(state, Entry::Same);
            }
        })
    });
}

pub fn write(state: State, entry: Entry) {
    let fragment = link::write(&untrack(|| state.saved()));
    url::write(&fragment, entry);
    remember(&fragment);
}

fn read(state: State) {
    match url::fragment().map(|fragment| link::read(&fragment)) {
        Some(Some(saved)) => state.restore(saved),
        Some(None) => state.problems.write().push(Problem::new(
            "This link cannot be opened.",
            "It is incomplete, or from a newer version. Ask for the whole link. Its settings were not applied.",
        )),
        None => state.restore(Saved::default()),
    }
}

fn remember(latest: &str) {
    let address = url::fragment().unwrap_or_default();
    // Without storage, a reload has only the address.
    let _ = storage().map(|storage| storage.set_item(LATEST, &format!("{address} {latest}")));
}

fn storage() -> Option<web_sys::Storage> {
    window().session_storage().ok().flatten()
}
