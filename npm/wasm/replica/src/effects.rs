//! Passes the effects of a step to `replica/effects.js`, which makes the plain objects.

use quorate_replica::{TagEffects, TagReplica};
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::exact;
use quorate_wasm::strings::Strings;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(raw_module = "./replica/effects.js")]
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
        let (mut texts, mut is_present) = (Strings::default(), Vec::new());
        for change in &effects.changed {
            texts.push(&change.object);
            texts.push(&change.tag);
            is_present.push(change.is_present.into());
        }
        set_changed(&result, &texts.finish(), &is_present);
    }
    Ok(result)
}
