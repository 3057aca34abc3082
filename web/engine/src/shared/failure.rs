//! Reports a panic to the user.
//!
//! After a panic, the wasm instance is unusable: the page keeps its contents but no longer responds. So the message
//! goes to a small script in `lab.html`, which needs no wasm. It shows a card with the error, a link that reproduces
//! it, and a button that reloads the page.

use std::panic::{self, PanicHookInfo};

use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// The name of the script's function `quorateFailed(title, detail)`.
const HANDLER: &str = "quorateFailed";

/// Installs a panic hook that logs the panic to the console and calls `show` with a title and a description.
pub fn install_hook(show: fn(&str, &str)) {
    panic::set_hook(Box::new(move |info| {
        console_error_panic_hook::hook(info);
        show("The laboratory crashed", &describe(info));
    }));
}

/// Calls the page's script to display an error.
pub fn show(title: &str, detail: &str) {
    let global = js_sys::global();
    let handler = Reflect::get(&global, &JsValue::from_str(HANDLER));
    if let Some(handler) = handler.ok().as_ref().and_then(JsCast::dyn_ref::<Function>) {
        // If the call fails, the message is still in the console.
        let _ = handler.call2(&global, &title.into(), &detail.into());
    }
}

/// Formats a panic with its location: `core/raft/src/log.rs:81: an entry after the end`.
fn describe(info: &PanicHookInfo<'_>) -> String {
    let payload = info.payload();
    let message = payload
        .downcast_ref::<&str>()
        .copied()
        .or_else(|| payload.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("unknown error");
    match info.location() {
        Some(location) => format!("{}:{}: {message}", location.file(), location.line()),
        None => message.to_owned(),
    }
}
