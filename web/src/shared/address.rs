//! The functions of `address.js`, which keeps a page's value in its address and in the tab's storage.
//!
//! The value is the fragment of the address, so a copied link, a reload and the Back button all restore the same view.
//! Browsers never send the fragment to a server.

use wasm_bindgen::prelude::*;

#[wasm_bindgen(js_namespace = quorateAddress)]
extern "C" {
    /// The value with which the page starts. If `resumes`, an address without one continues the tab's last visit.
    pub fn read(resumes: bool) -> String;

    #[wasm_bindgen(js_name = follow)]
    fn follow_function(open: &JsValue);

    #[wasm_bindgen(js_name = write)]
    fn replace(value: &str);

    fn push(value: &str);
}

/// How a value enters the browser's history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    /// Adds an entry, which the Back button can leave again. Used when another run opens.
    New,
    /// Replaces the current entry. Used within a run, so that actions and pauses do not fill the history.
    Same,
}

/// Keeps the value. The address can lag behind it, so build a link with [`link`].
pub fn write(value: &str, entry: Entry) {
    match entry {
        Entry::New => push(value),
        Entry::Same => replace(value),
    }
}

/// Calls `open` with the new value whenever the visitor goes to another address.
pub fn follow(open: impl Fn(String) + 'static) {
    follow_function(&Closure::<dyn Fn(String)>::new(open).into_js_value());
}

/// The link that opens the full page with this value.
pub fn link(value: &str) -> String {
    format!("{}#{value}", super::url::page())
}
