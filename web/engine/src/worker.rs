//! Runs the engine of a page in a web worker, and exchanges encoded messages with the page.

use js_sys::Array;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{File, MessageEvent};

use crate::dashboard::{self, Dashboard};
use crate::lab::Engine;
use crate::lab::notice::Notice;
use crate::lab::protocol::{Message, Reply};
use crate::measure::{self, Session, runner};
use crate::shared::failure;
use crate::shared::file::text_file;
use crate::shared::thread::{decode, scope, send};

/// The worker's first message. The page sends no request until it has received it.
const READY: &str = "ready";

/// A smaller file is read so quickly that progress reports would be useless.
const MIN_BYTES_FOR_PROGRESS: u64 = 32 << 20;

/// Installs the worker's message handler. The worker's name says what it serves.
pub fn start() {
    failure::install_hook(|title, detail| {
        let report = Array::of2(&title.into(), &detail.into());
        // If posting fails, the message is still in the console.
        let _ = scope().post_message(&report);
    });
    let answer = match scope().name().as_str() {
        dashboard::protocol::WORKER => serve_dashboard(),
        measure::protocol::WORKER => serve_measure(),
        measure::protocol::RUNNER => serve_runner(),
        _ => serve_laboratory(),
    };
    scope().set_onmessage(Some(answer.as_ref().unchecked_ref()));
    answer.forget();
    // Posting fails only if the page is gone.
    let _ = scope().post_message(&JsValue::from_str(READY));
}

fn serve_dashboard() -> Closure<dyn FnMut(MessageEvent)> {
    let mut dashboard = Dashboard::default();
    Closure::new(move |event: MessageEvent| send(&dashboard.answer(decode(&event.data()))))
}

fn serve_measure() -> Closure<dyn FnMut(MessageEvent)> {
    let mut session = Session::default();
    Closure::new(move |event: MessageEvent| send(&session.answer(decode(&event.data()))))
}

fn serve_runner() -> Closure<dyn FnMut(MessageEvent)> {
    Closure::new(|event: MessageEvent| send(&runner::run(&decode(&event.data()), &now_ms)))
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

fn now_ms() -> f64 {
    scope().performance().map_or(0.0, |clock| clock.now())
}

/// Opens a file in the engine, and reports progress to the page if the file is large.
fn read(engine: &mut Engine, file: &File) -> Reply {
    let name = file.name();
    match text_file(file.clone().unchecked_into()) {
        Ok(text) => {
            let length = text.length();
            let mut reported_percent = 0;
            let mut progress = |bytes: u64| {
                let percent = bytes.saturating_mul(100) / length.max(1);
                if length >= MIN_BYTES_FOR_PROGRESS && percent > reported_percent {
                    reported_percent = percent;
                    send(&Message::Reading((name.clone(), percent)));
                }
            };
            engine.open_file(&name, text, &mut progress);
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
