//! Files for the user.

use js_sys::Array;
use leptos::prelude::document;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, HtmlAnchorElement, Url};

/// Gives a text to the user as a file.
pub fn text(name: &str, text: &str) {
    if let Ok(content) = Blob::new_with_str_sequence(&Array::of1(&JsValue::from_str(text))) {
        blob(name, &content);
    }
}

/// Gives bytes to the user as a file.
pub fn blob(name: &str, content: &Blob) {
    let link = document()
        .create_element("a")
        .ok()
        .and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok());
    if let (Some(link), Ok(address)) = (link, Url::create_object_url_with_blob(content)) {
        link.set_href(&address);
        link.set_download(name);
        link.click();
        // An address that is not given back costs memory, and nothing else.
        let _ = Url::revoke_object_url(&address);
    }
}
