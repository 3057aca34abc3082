//! The randomness of the page or process. The kernel has none.

use js_sys::Uint8Array;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = crypto, js_name = getRandomValues)]
    fn fill_with_random(bytes: &Uint8Array);
}

/// Draws from `crypto.getRandomValues`.
pub fn random_bytes() -> [u8; 8] {
    let (array, mut bytes) = (Uint8Array::new_with_length(8), [0; 8]);
    fill_with_random(&array);
    array.copy_to(&mut bytes);
    bytes
}
