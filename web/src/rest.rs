//! The other half of this program.
//!
//! A release build is cut in two (`split/`): the first picture waits for one half, and the rest comes when there is
//! time (`web/later.txt` says what that is). A call into it that comes earlier waits until it is there.

use std::cell::Cell;

use js_sys::futures::JsFuture;
use js_sys::{Array, Object, Promise, Reflect, Uint8Array, WebAssembly};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Response, XmlHttpRequest};

thread_local! {
    static ARRIVAL: Cell<Arrival> = const { Cell::new(Arrival::Unasked) };
}

/// Where the rest is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Arrival {
    Unasked,
    UnderWay,
    Failed,
    Here,
}

#[wasm_bindgen]
extern "C" {
    /// The page and its worker both have it.
    #[wasm_bindgen(js_name = fetch, catch)]
    fn fetch_address(address: &str) -> Result<Promise, JsValue>;
}

/// Gives `slot` back as soon as the rest is here. `split` puts a call of this before each that leads there.
#[wasm_bindgen]
#[must_use]
pub fn rest_slot(slot: u32) -> u32 {
    if !is_here() {
        // The user was faster than the network.
        let joined = address()
            .ok_or(JsValue::NULL)
            .and_then(|address| wait(&address));
        assert!(
            joined.is_ok(),
            "a part of the program did not arrive: reload the page, when there is a network"
        );
    }
    slot
}

/// Whether all of the program is here, so that what can wait for it may be done.
#[must_use]
pub fn is_here() -> bool {
    cfg!(not(target_arch = "wasm32")) || ARRIVAL.get() == Arrival::Here
}

/// Whether it is worth to wait for it.
#[must_use]
pub fn is_coming() -> bool {
    ARRIVAL.get() == Arrival::UnderWay
}

/// Fetches the rest, if there is one, without keeping anything waiting.
pub fn fetch() {
    if is_here() {
        return;
    }
    let Some(address) = address() else {
        ARRIVAL.set(Arrival::Here);
        return;
    };
    ARRIVAL.set(Arrival::UnderWay);
    js_sys::futures::spawn_local(async move {
        // What fails here is tried again when it is needed, and said then.
        match arrive(&address).await {
            Ok(()) => ARRIVAL.set(Arrival::Here),
            Err(_) if is_here() => {}
            Err(_) => ARRIVAL.set(Arrival::Failed),
        }
    });
}

/// Takes the rest at once if the browser has kept the page from an earlier visit. A call that waits for it goes past
/// the service worker, and would fail without a network.
pub async fn take_kept() {
    let keeper = ["navigator", "serviceWorker", "controller"]
        .into_iter()
        .try_fold(JsValue::from(js_sys::global()), |of, name| {
            Reflect::get(&of, &JsValue::from_str(name))
        });
    if keeper.is_ok_and(|keeper| keeper.is_object())
        && let Some(address) = address()
        && arrive(&address).await.is_ok()
    {
        ARRIVAL.set(Arrival::Here);
    }
}

async fn arrive(address: &str) -> Result<(), JsValue> {
    let response: Response = JsFuture::from(fetch_address(address)?).await?.dyn_into()?;
    let bytes = JsFuture::from(response.array_buffer()?).await?;
    let rest = JsFuture::from(WebAssembly::compile(&bytes))
        .await?
        .unchecked_into();
    JsFuture::from(WebAssembly::instantiate_module(&rest, &first_half(&rest)?)).await?;
    Ok(())
}

/// Fetches the rest and returns when it is here. A page may not ask for bytes in this way, but for text that has a
/// character for each.
fn wait(address: &str) -> Result<(), JsValue> {
    let request = XmlHttpRequest::new()?;
    request.open_with_async("GET", address, false)?;
    request.override_mime_type("text/plain; charset=x-user-defined")?;
    request.send()?;
    let text = request.response_text()?.unwrap_or_default();
    let bytes: Vec<u8> = text
        .chars()
        .map(|character| (u32::from(character) & 0xff) as u8)
        .collect();
    let rest = WebAssembly::Module::new(&Uint8Array::from(bytes.as_slice()))?;
    WebAssembly::Instance::new(&rest, &first_half(&rest)?)?;
    ARRIVAL.set(Arrival::Here);
    Ok(())
}

/// Where the rest is. Nothing if the program is whole.
fn address() -> Option<String> {
    address_in(wasm_bindgen::module().unchecked_ref())
}

/// Where the rest is, by one of its halves.
fn address_in(half: &WebAssembly::Module) -> Option<String> {
    let sections: Array = WebAssembly::Module::custom_sections(half, "rest");
    let address = Uint8Array::new(&sections.iter().next()?).to_vec();
    String::from_utf8(address).ok()
}

/// What the rest imports. It may be that of another version, if there is a new one since this was loaded.
fn first_half(rest: &WebAssembly::Module) -> Result<Object, JsValue> {
    if address_in(rest) != address() {
        return Err(JsValue::NULL);
    }
    let imports = Object::new();
    Reflect::set(&imports, &JsValue::from_str(""), &wasm_bindgen::exports())?;
    Ok(imports)
}
