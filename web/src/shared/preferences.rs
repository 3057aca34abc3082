//! The visitor's preferences. Without browser storage, they last as long as the page.

use leptos::prelude::window;
use web_sys::Storage;

use crate::shared::url;
use crate::subject::Subject;

/// The storage key of the Advanced switch, which the laboratory and the workbench share.
const ADVANCED: &str = "quorate.advanced";

/// The storage key of the laboratory's last scenario, of whichever subject.
const LAST_SCENARIO: &str = "quorate.scenario";

/// Reads a value from local storage.
pub(crate) fn read(key: &str) -> Option<String> {
    window().local_storage().ok()??.get_item(key).ok()?
}

/// Writes a value to local storage. `None` removes it.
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

/// Returns the URL fragment of the last run of `subject` in this browser tab.
pub(crate) fn last_run(subject: Subject) -> Option<String> {
    run_storage()?.get_item(&run_key(subject)).ok()?
}

/// Stores the URL fragment of a subject's run, so that the run can be resumed after a visit to another page.
pub(crate) fn keep_run(subject: Subject, fragment: &str) {
    if let Some(storage) = run_storage() {
        let _ = storage.set_item(&run_key(subject), fragment);
    }
}

/// Stores the scenario that the laboratory shows, as a URL fragment, so that Measure can offer it.
pub(crate) fn keep_scenario(fragment: &str) {
    if let Some(storage) = run_storage() {
        let _ = storage.set_item(LAST_SCENARIO, fragment);
    }
}

/// Returns the scenario of the laboratory's last run in this browser tab, as a URL fragment.
pub(crate) fn last_scenario() -> Option<String> {
    run_storage()?.get_item(LAST_SCENARIO).ok()?
}

/// Returns the session storage, or `None` in an embedded page. An embed in the manual shares the tab's storage, and
/// must neither show nor replace the visitor's own run.
fn run_storage() -> Option<Storage> {
    window()
        .session_storage()
        .ok()?
        .filter(|_| !url::is_embedded())
}

fn run_key(subject: Subject) -> String {
    format!("quorate.run.{}", subject.slug())
}
