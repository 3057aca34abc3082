//! Offers files for download.

use js_sys::Array;
use leptos::prelude::document;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, HtmlAnchorElement, Url};

/// Downloads `text` as a file called `name`.
pub fn text(name: &str, text: &str) {
    if let Ok(content) = Blob::new_with_str_sequence(&Array::of1(&JsValue::from_str(text))) {
        blob(name, &content);
    }
}

/// Downloads `content` as a file called `name`.
pub fn blob(name: &str, content: &Blob) {
    let link = document()
        .create_element("a")
        .ok()
        .and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok());
    if let (Some(link), Ok(object_url)) = (link, Url::create_object_url_with_blob(content)) {
        link.set_href(&object_url);
        link.set_download(name);
        link.click();
        // If revoking fails, the blob only stays in memory.
        let _ = Url::revoke_object_url(&object_url);
    }
}
