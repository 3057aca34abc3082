//! The legacy JSON formats, for JavaScript. `sets/legacy/formats.js` has the types and the documentation of these
//! functions.

mod convert;
mod set;

use js_sys::Array;
use quorate_crdt::seed::json::{
    SeedGCounter, SeedLwwRegister, SeedPnCounter, SeedSyncBatch, SeedSyncItem,
};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use convert::{counts, parse, show_bytes, show_counts, show_time, text, time};
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::record;

pub use set::{export_set, import_set, merge_sets, read_set};

/// Parses a grow-only counter.
#[wasm_bindgen(js_name = readGCounter)]
pub fn read_g_counter(json: &JsValue) -> Result<JsValue, QuorateError> {
    let counter = parse(json, "json", SeedGCounter::from_json)?;
    Ok(record(&[
        ("counts", show_counts(&counter.counts)),
        ("value", counter.value().into()),
    ]))
}

/// Serializes a grow-only counter.
#[wasm_bindgen(js_name = writeGCounter)]
pub fn write_g_counter(counter: &JsValue) -> Result<String, QuorateError> {
    let fields = Fields::of(counter, "counter", &["counts", "value"])?;
    let counts = counts(&fields.get("counts")?, "counter.counts")?;
    Ok(text(SeedGCounter { counts }.to_json()))
}

/// Merges two grow-only counters.
#[wasm_bindgen(js_name = mergeGCounters)]
pub fn merge_g_counters(first: &JsValue, second: &JsValue) -> Result<String, QuorateError> {
    let mut counter = parse(first, "first", SeedGCounter::from_json)?;
    counter.merge(&parse(second, "second", SeedGCounter::from_json)?);
    Ok(text(counter.to_json()))
}

/// Parses a counter with increments and decrements.
#[wasm_bindgen(js_name = readPnCounter)]
pub fn read_pn_counter(json: &JsValue) -> Result<JsValue, QuorateError> {
    let counter = parse(json, "json", SeedPnCounter::from_json)?;
    Ok(record(&[
        ("positive", show_counts(&counter.positive.counts)),
        ("negative", show_counts(&counter.negative.counts)),
        ("value", counter.value().into()),
    ]))
}

/// Serializes a counter with increments and decrements.
#[wasm_bindgen(js_name = writePnCounter)]
pub fn write_pn_counter(counter: &JsValue) -> Result<String, QuorateError> {
    let fields = Fields::of(counter, "counter", &["positive", "negative", "value"])?;
    let half = |name: &'static str| {
        let counts = counts(&fields.get(name)?, &format!("counter.{name}"));
        counts.map(|counts| SeedGCounter { counts })
    };
    let (positive, negative) = (half("positive")?, half("negative")?);
    Ok(text(SeedPnCounter { positive, negative }.to_json()))
}

/// Merges two counters with increments and decrements.
#[wasm_bindgen(js_name = mergePnCounters)]
pub fn merge_pn_counters(first: &JsValue, second: &JsValue) -> Result<String, QuorateError> {
    let mut counter = parse(first, "first", SeedPnCounter::from_json)?;
    counter.merge(&parse(second, "second", SeedPnCounter::from_json)?);
    Ok(text(counter.to_json()))
}

/// Parses a register.
#[wasm_bindgen(js_name = readRegister)]
pub fn read_register(json: &JsValue) -> Result<JsValue, QuorateError> {
    let register = parse(json, "json", SeedLwwRegister::from_json)?;
    Ok(record(&[
        ("value", show_bytes(&register.value)),
        ("timestamp", show_time(register.timestamp)),
        ("nodeId", register.node_id.into()),
    ]))
}

/// Serializes a register.
#[wasm_bindgen(js_name = writeRegister)]
pub fn write_register(register: &JsValue) -> Result<String, QuorateError> {
    let fields = Fields::of(register, "register", &["value", "timestamp", "nodeId"])?;
    let register = SeedLwwRegister {
        value: convert::bytes(&fields.get("value")?, "register.value")?,
        timestamp: time(&fields.get("timestamp")?, "register.timestamp")?,
        node_id: argument::text(&fields.get("nodeId")?, "register.nodeId")?,
    };
    Ok(text(register.to_json()))
}

/// Parses a sync batch.
#[wasm_bindgen(js_name = readBatch)]
pub fn read_batch(json: &JsValue) -> Result<JsValue, QuorateError> {
    let batch = parse(json, "json", SeedSyncBatch::from_json)?;
    let items = batch.items.into_iter().map(|item| {
        record(&[
            ("key", item.key.into()),
            ("value", show_bytes(&item.value)),
            ("clock", show_counts(&item.clock)),
            ("lastModified", show_time(item.last_modified)),
        ])
    });
    Ok(items.collect::<Array>().into())
}

/// Serializes a sync batch.
#[wasm_bindgen(js_name = writeBatch)]
pub fn write_batch(items: &JsValue) -> Result<String, QuorateError> {
    if !Array::is_array(items) {
        let what = format!("items must be an array, not {}", argument::shown(items));
        return Err(QuorateError::bad_argument(what));
    }
    let mut batch = SeedSyncBatch::default();
    for (at, value) in Array::from(items).iter().enumerate() {
        batch.items.push(item(&value).map_err(|error| {
            QuorateError::bad_argument(format!("items[{at}]: {}", error.message()))
        })?);
    }
    Ok(text(batch.to_json()))
}

fn item(value: &JsValue) -> Result<SeedSyncItem, QuorateError> {
    let known = ["key", "value", "clock", "lastModified"];
    let fields = Fields::of(value, "the item", &known)?;
    Ok(SeedSyncItem {
        key: argument::text(&fields.get("key")?, "key")?,
        value: convert::bytes(&fields.get("value")?, "value")?,
        clock: counts(&fields.get("clock")?, "clock")?,
        last_modified: time(&fields.get("lastModified")?, "lastModified")?,
    })
}
