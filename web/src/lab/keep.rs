//! Recorded loads that the browser keeps, so that a link or a reload finds them again.
//!
//! A link names its file, which may be too large to travel in it. The browser keeps the last ones by their names;
//! whether one is the right one is for the engine to say, which knows the hash.

use js_sys::futures::JsFuture;
use js_sys::{Array, Promise};
use leptos::prelude::window;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, Cache, File, Request, Response};

/// Where they are.
const STORE: &str = "quorate-loads";

/// So many are kept.
const MOST: u32 = 3;

async fn open() -> Result<Cache, JsValue> {
    settled(window().caches()?.open(STORE)).await?.dyn_into()
}

async fn settled(promise: impl Into<Promise>) -> Result<JsValue, JsValue> {
    JsFuture::from(promise.into()).await
}

/// An address that only stands for the name.
fn address(name: &str) -> String {
    format!("load/{}", String::from(js_sys::encode_uri_component(name)))
}

/// Keeps a file. A browser that keeps nothing asks for it again.
pub async fn keep(file: File) -> Result<(), JsValue> {
    let store = open().await?;
    let kept: Array = settled(store.keys()).await?.dyn_into()?;
    for surplus in 0..(kept.length() + 1).saturating_sub(MOST) {
        let request: Request = kept.get(surplus).dyn_into()?;
        settled(store.delete_with_request(&request)).await?;
    }
    let response = Response::new_with_opt_blob(Some(&file))?;
    settled(store.put_with_str(&address(&file.name()), &response)).await?;
    Ok(())
}

/// The file that was kept under this name.
pub async fn find(name: &str) -> Result<File, JsValue> {
    let store = open().await?;
    let response: Response = settled(store.match_with_str(&address(name)))
        .await?
        .dyn_into()?;
    let blob: Blob = settled(response.blob()?).await?.dyn_into()?;
    File::new_with_blob_sequence(&Array::of1(&blob), name)
}
