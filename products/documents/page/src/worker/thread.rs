//! Runs the [`Worker`] in a web worker. A message from the page is an array of a request and its files.

use js_sys::{Array, ArrayBuffer, Date, Math, Uint8Array};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::{Environment, Worker};
use crate::protocol::{self, Request};

#[wasm_bindgen]
extern "C" {
    type FileReaderSync;
    #[wasm_bindgen(constructor)]
    fn new() -> FileReaderSync;
    #[wasm_bindgen(method, catch, js_name = readAsArrayBuffer)]
    fn read(this: &FileReaderSync, file: &JsValue) -> Result<ArrayBuffer, JsValue>;
}

/// Two copies of this size, on three devices, still fit into a module's memory.
const LARGEST_FILE: u32 = 64 << 20;

pub(crate) fn start() {
    std::panic::set_hook(Box::new(|info| post(&info.to_string().into())));
    let mut worker = Worker::new(0);
    let listener = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let files: Array = event.data().unchecked_into();
        let request: Request = protocol::decode(&files.shift());
        let reply = worker.handle(request, &environment(&files));
        post(&protocol::encode(&reply));
    });
    scope().set_onmessage(Some(listener.as_ref().unchecked_ref()));
    listener.forget();
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the time is a positive number of milliseconds"
)]
fn environment(files: &Array) -> Environment {
    Environment {
        now_ms: Date::now() as u64,
        seed: Math::random().to_bits(),
        files: files.iter().map(|file| read(&file)).collect(),
    }
}

fn read(file: &JsValue) -> Result<Vec<u8>, &'static str> {
    if file.unchecked_ref::<web_sys::Blob>().size() > f64::from(LARGEST_FILE) {
        return Err("it is larger than 64 MiB; use the command `quorate inspect`");
    }
    match FileReaderSync::new().read(file) {
        Ok(buffer) => Ok(Uint8Array::new(&buffer).to_vec()),
        Err(_) => Err(
            "the browser cannot read it; if it is a document's directory, drop the file `journal` in it",
        ),
    }
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}

fn post(message: &JsValue) {
    // Strings and bytes can always be sent.
    let _ = scope().post_message(message);
}
