//! The engine as a worker of the browser: messages in, messages out.

use js_sys::{Array, Uint8Array};
use quorate_sim::wire::{self, Wire, from_bytes};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, File, MessageEvent};

use super::Engine;
use super::dashboard::Dashboard;
use super::file::text_file;
use crate::failure;
use crate::notice::Notice;
use crate::protocol::{Message, Reply, dashboard};

/// What the page waits for before it asks for anything.
const READY: &str = "ready";

/// A file of fewer bytes is read before its user could look at the progress.
const LONG: u64 = 32 << 20;

/// Takes over the worker, whose name says which page it serves.
pub fn start() {
    failure::install_hook(|title, detail| {
        let words = Array::of2(&title.into(), &detail.into());
        // Nothing is left to do if even this fails: the console has the message.
        let _ = scope().post_message(&words);
    });
    let answer = if scope().name() == dashboard::WORKER {
        serve_dashboard()
    } else {
        serve_laboratory()
    };
    scope().set_onmessage(Some(answer.as_ref().unchecked_ref()));
    answer.forget();
    // It fails only where there is no page to hear it.
    let _ = scope().post_message(&JsValue::from_str(READY));
}

fn serve_dashboard() -> Closure<dyn FnMut(MessageEvent)> {
    let mut dashboard = Dashboard::default();
    Closure::new(move |event: MessageEvent| send(&dashboard.answer(decode(&event.data()))))
}

fn serve_laboratory() -> Closure<dyn FnMut(MessageEvent)> {
    let mut engine = Engine::default();
    Closure::new(move |event: MessageEvent| {
        let data = event.data();
        let reply = match data.dyn_ref::<File>() {
            Some(file) => read(&mut engine, file),
            None => engine.answer(decode(&data), &now_ms),
        };
        send(&Message::Reply(Box::new(reply)));
    })
}

fn decode<T: Wire>(data: &JsValue) -> T {
    from_bytes(&Uint8Array::new(data).to_vec())
        .unwrap_or_else(|error| panic!("the page and its engine have different versions: {error}"))
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}

fn now_ms() -> f64 {
    scope().performance().map_or(0.0, |clock| clock.now())
}

/// Sends a message, whose bytes the page owns then.
fn send(message: &impl Wire) {
    let bytes = Uint8Array::from(wire::to_bytes(message).as_slice());
    let owned = Array::of1(&bytes.buffer());
    // It fails only where there is no page to hear it.
    let _ = scope().post_message_with_transfer(&bytes, &owned);
}

/// Opens a file, and tells how far it has come if that takes long.
fn read(engine: &mut Engine, file: &File) -> Reply {
    let name = file.name();
    match text_file(file.clone().unchecked_into()) {
        Ok(given) => {
            let length = given.length();
            let mut told = 0;
            let mut progress = |bytes: u64| {
                let percent = bytes.saturating_mul(100) / length.max(1);
                if length >= LONG && percent > told {
                    told = percent;
                    send(&Message::Reading((name.clone(), percent)));
                }
            };
            engine.open_file(&name, given, &mut progress);
        }
        Err(error) => {
            engine.notify(Notice::error(
                format!("{name} was not loaded."),
                error.to_string(),
            ));
        }
    }
    engine.reply()
}
