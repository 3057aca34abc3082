//! What the user sees when the program itself breaks: never nothing.
//!
//! A panic in wasm leaves a dead instance behind; whatever the page showed stays there and no longer answers. So
//! the message goes to a few lines of script in `lab.html`, which need no wasm and show a card with what
//! happened, the link that reproduces it and a button that reloads.

use std::panic::{self, PanicHookInfo};

use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// The script's function: `quorateFailed(title, detail)`.
const HANDLER: &str = "quorateFailed";

/// Shows every panic from now on in the console, and gives it to `show` with a title.
pub fn install_hook(show: fn(&str, &str)) {
    panic::set_hook(Box::new(move |info| {
        console_error_panic_hook::hook(info);
        show("The laboratory crashed", &describe(info));
    }));
}

/// Has the script show what happened.
pub fn show(title: &str, detail: &str) {
    let global = js_sys::global();
    let handler = Reflect::get(&global, &JsValue::from_str(HANDLER));
    if let Some(handler) = handler.ok().as_ref().and_then(JsCast::dyn_ref::<Function>) {
        // Nothing is left to do if even this fails: the console has the message.
        let _ = handler.call2(&global, &title.into(), &detail.into());
    }
}

/// `core/raft/src/log.rs:81: an entry after the end`.
fn describe(info: &PanicHookInfo<'_>) -> String {
    let payload = info.payload();
    let message = payload
        .downcast_ref::<&str>()
        .copied()
        .or_else(|| payload.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("unknown error");
    match info.location() {
        Some(place) => format!("{}:{}: {message}", place.file(), place.line()),
        None => message.to_owned(),
    }
}
