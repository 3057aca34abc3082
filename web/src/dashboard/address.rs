//! The functions of `dashboard.js` that keep the dashboard's value in the address and in the tab's storage.

use wasm_bindgen::prelude::*;

#[wasm_bindgen(js_namespace = quorateDashboard)]
extern "C" {
    #[wasm_bindgen(js_name = attach)]
    fn attach_function(open: &JsValue);

    /// Stores the value of what the page shows. The address follows only a value that `is_notable`, and stays empty
    /// unless the run `is_taken_over`.
    pub(super) fn keep(value: &str, is_taken_over: bool, is_notable: bool);

    /// Starts a new entry of the browser's history, so that Back returns to the visitor's cluster.
    pub(super) fn leave();
}

/// Calls `open` with the value that the page starts with, and again whenever the visitor goes to another address.
pub(super) fn attach(open: impl Fn(String) + 'static) {
    attach_function(&Closure::<dyn Fn(String)>::new(open).into_js_value());
}
