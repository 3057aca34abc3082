//! Reads and writes the page's URL.
//!
//! The fragment encodes the scenario, including the visitor's actions, and the moment that is shown. So a copied link,
//! a reload and the Back button all restore the same view. Browsers never send the fragment to a server.

use leptos::prelude::window;
use wasm_bindgen::JsValue;

/// The fragment the page was opened with, without `#`; `None` if there is none.
pub fn fragment() -> Option<String> {
    let hash = window().location().hash().ok()?;
    let fragment = hash.strip_prefix('#').unwrap_or(&hash);
    (!fragment.is_empty()).then(|| fragment.to_owned())
}

/// Whether the URL has `?embed`. An embedded page shows only a play button, the stage and the timeline.
pub fn is_embedded() -> bool {
    let query = window().location().search().unwrap_or_default();
    query
        .trim_start_matches('?')
        .split('&')
        .any(|part| part == "embed" || part.starts_with("embed="))
}

/// How a new URL enters the browser's history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    /// Adds an entry, which the Back button can leave again. Used when another run opens.
    New,
    /// Replaces the current entry. Used within a run, so that actions and pauses do not fill the history.
    Same,
}

/// Sets the fragment in the address bar, if it has changed.
pub fn write(fragment: &str, entry: Entry) {
    if self::fragment().as_deref() == Some(fragment) {
        return;
    }
    let address = format!("#{fragment}");
    if let Ok(history) = window().history() {
        let result = match entry {
            Entry::New => history.push_state_with_url(&JsValue::NULL, "", Some(&address)),
            Entry::Same => history.replace_state_with_url(&JsValue::NULL, "", Some(&address)),
        };
        // Browsers reject URL changes that come too often. The next change then brings the URL up to date.
        let _ = result;
    }
}

/// The address of the full page, without a query or a fragment.
pub fn page() -> String {
    link()
        .split(['?', '#'])
        .next()
        .unwrap_or_default()
        .to_owned()
}

/// Returns the complete URL.
pub fn link() -> String {
    window().location().href().unwrap_or_default()
}

/// Copies text to the clipboard. Returns `false` if the browser has no clipboard or denies access.
pub async fn copy(text: &str) -> bool {
    let navigator = window().navigator();
    // Outside secure contexts, `navigator.clipboard` is undefined, although `web_sys` declares it as always present.
    let property = js_sys::Reflect::get(&navigator, &JsValue::from_str("clipboard"));
    if !property.is_ok_and(|clipboard| clipboard.is_object()) {
        return false;
    }
    js_sys::futures::JsFuture::from(navigator.clipboard().write_text(text))
        .await
        .is_ok()
}
