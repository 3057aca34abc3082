//! Caches the user's files in the browser, so that a link or a reload can find a traffic trace again.
//!
//! A trace may be too large for a link, so the link only names its file. The cache holds the latest files by name. The
//! engine checks by its hash whether a cached file is the right one.

use js_sys::futures::JsFuture;
use js_sys::{Array, Promise};
use leptos::prelude::window;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, Cache, File, Request, Response};

/// The name of the cache in the browser's Cache API.
const CACHE_NAME: &str = "quorate-loads";

/// The number of files that the cache holds.
const MAX_FILES: u32 = 3;

async fn open_cache() -> Result<Cache, JsValue> {
    resolve(window().caches()?.open(CACHE_NAME))
        .await?
        .dyn_into()
}

async fn resolve(promise: impl Into<Promise>) -> Result<JsValue, JsValue> {
    JsFuture::from(promise.into()).await
}

/// Returns the cache key of a file. The Cache API requires a URL, but this one is never fetched.
fn cache_key(name: &str) -> String {
    format!("load/{}", String::from(js_sys::encode_uri_component(name)))
}

/// Stores a file under its name, and evicts the oldest files to stay within [`MAX_FILES`].
pub async fn store(file: File) -> Result<(), JsValue> {
    let cache = open_cache().await?;
    let response = Response::new_with_opt_blob(Some(&file))?;
    resolve(cache.put_with_str(&cache_key(&file.name()), &response)).await?;
    // Count only now, because the file may have replaced one of the same name. The newest key is the last.
    let keys: Array = resolve(cache.keys()).await?.dyn_into()?;
    for index in 0..keys.length().saturating_sub(MAX_FILES) {
        let request: Request = keys.get(index).dyn_into()?;
        resolve(cache.delete_with_request(&request)).await?;
    }
    Ok(())
}

/// Returns the cached file with this name, or an error if there is none.
pub async fn find(name: &str) -> Result<File, JsValue> {
    let cache = open_cache().await?;
    let response: Response = resolve(cache.match_with_str(&cache_key(name)))
        .await?
        .dyn_into()?;
    let blob: Blob = resolve(response.blob()?).await?.dyn_into()?;
    File::new_with_blob_sequence(&Array::of1(&blob), name)
}
