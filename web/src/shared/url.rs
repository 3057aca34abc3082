//! The address of a run: the fragment of the page's URL is the scenario, hand-made actions included, and the
//! moment that is shown. So a copied link, a reload and the browser's way back lead to exactly what was there.
//! Nothing is sent anywhere: browsers keep the fragment to themselves.

use leptos::prelude::window;
use wasm_bindgen::JsValue;

/// The fragment the page was opened with, without `#`; `None` if there is none.
pub fn fragment() -> Option<String> {
    let hash = window().location().hash().ok()?;
    let fragment = hash.strip_prefix('#').unwrap_or(&hash);
    (!fragment.is_empty()).then(|| fragment.to_owned())
}

/// Whether the page is shown within another one, by `?embed`: a play button, the stage and the timeline.
pub fn is_embedded() -> bool {
    let query = window().location().search().unwrap_or_default();
    query
        .trim_start_matches('?')
        .split('&')
        .any(|part| part == "embed" || part.starts_with("embed="))
}

/// Whether an address is a new entry of the browser's history, to which it can go back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    /// It is: another run.
    New,
    /// It takes the place of the present one: every action and every pause would be one.
    Same,
}

/// Puts a run into the address bar.
pub fn write(fragment: &str, entry: Entry) {
    if self::fragment().as_deref() == Some(fragment) {
        return;
    }
    let address = format!("#{fragment}");
    if let Ok(history) = window().history() {
        let write = match entry {
            Entry::New => history.push_state_with_url(&JsValue::NULL, "", Some(&address)),
            Entry::Same => history.replace_state_with_url(&JsValue::NULL, "", Some(&address)),
        };
        // Browsers refuse when a page changes its address too often; the next change repairs it.
        let _ = write;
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

/// The whole link.
pub fn link() -> String {
    window().location().href().unwrap_or_default()
}

/// Copies text to the clipboard. False where the browser offers none or refuses.
pub async fn copy(text: &str) -> bool {
    let navigator = window().navigator();
    // Outside secure contexts the property is missing, whatever the bindings say.
    let offered = js_sys::Reflect::get(&navigator, &JsValue::from_str("clipboard"));
    if !offered.is_ok_and(|clipboard| clipboard.is_object()) {
        return false;
    }
    js_sys::futures::JsFuture::from(navigator.clipboard().write_text(text))
        .await
        .is_ok()
}
