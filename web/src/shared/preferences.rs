//! The visitor's preferences. Without browser storage, they last as long as the page.

use leptos::prelude::window;
use web_sys::Storage;

use crate::shared::url;
use crate::subject::Subject;

/// The workbench has the same switch.
const ADVANCED: &str = "quorate.advanced";

/// Reads a value that outlasts the visit.
pub(crate) fn read(key: &str) -> Option<String> {
    window().local_storage().ok()??.get_item(key).ok()?
}

/// Stores such a value, or removes it.
pub(crate) fn write(key: &str, value: Option<&str>) {
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = value.map_or_else(
            || storage.remove_item(key),
            |value| storage.set_item(key, value),
        );
    }
}

/// Whether the visitor has left Advanced open.
pub fn is_advanced() -> bool {
    read(ADVANCED).is_some()
}

/// Remembers whether Advanced is open.
pub fn set_advanced(is_on: bool) {
    write(ADVANCED, is_on.then_some("on"));
}

/// The link to the run that a subject last had in this tab.
pub(crate) fn last_run(subject: Subject) -> Option<String> {
    runs()?.get_item(&run_key(subject)).ok()?
}

/// Keeps that link while the visitor is on other pages.
pub(crate) fn keep_run(subject: Subject, fragment: &str) {
    if let Some(storage) = runs() {
        let _ = storage.set_item(&run_key(subject), fragment);
    }
}

/// An embed in the manual shares the tab's storage, and must neither show nor replace the visitor's own run.
fn runs() -> Option<Storage> {
    window()
        .session_storage()
        .ok()?
        .filter(|_| !url::is_embedded())
}

fn run_key(subject: Subject) -> String {
    format!("quorate.run.{}", subject.slug())
}
