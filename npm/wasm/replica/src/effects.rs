//! Passes the effects of a step to `sets/replica/effects.js`, which makes the plain objects.

use quorate_replica::{TagEffects, TagReplica};
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::exact;
use quorate_wasm::strings::array_of_few;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(raw_module = "./sets/replica/effects.js")]
extern "C" {
    #[wasm_bindgen(js_name = newEffects)]
    fn new_effects(alarm: Option<String>) -> JsValue;
    #[wasm_bindgen(js_name = addMessage)]
    fn add_message(effects: &JsValue, to: f64, bytes: &[u8], is_state: bool);
    #[wasm_bindgen(js_name = setWrite)]
    fn set_write(effects: &JsValue, io: f64, replaces: bool, bytes: &[u8]);
    #[wasm_bindgen(js_name = setChanged)]
    fn set_changed(effects: &JsValue, texts: &JsValue, is_present: &[u8]);
}

pub(crate) fn show(effects: &TagEffects) -> Result<JsValue, QuorateError> {
    let result = new_effects(effects.alarm.as_ref().map(ToString::to_string));
    for (to, bytes) in &effects.send {
        add_message(&result, exact(to.0)?, bytes, TagReplica::is_state(bytes));
    }
    if let Some(write) = &effects.write {
        set_write(&result, exact(write.io)?, write.replaces, &write.bytes);
    }
    if !effects.changed.is_empty() {
        let changes = effects.changed.iter();
        let texts = changes.clone().flat_map(|it| [&it.object[..], &it.tag]);
        let is_present: Vec<u8> = changes.map(|it| it.is_present.into()).collect();
        set_changed(&result, &array_of_few(texts), &is_present);
    }
    Ok(result)
}
