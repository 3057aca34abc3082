//! The classic OR-Set's JSON, and its conversion to and from a saved `OrSet`.

use quorate_base::NodeId;
use quorate_crdt::seed::{Timestamp, TombstoneOrSet};
use quorate_crdt::{OrSet, ReplicaId, Replicated};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::convert::{parse, text};
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::clock::clock;
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::{number, record, texts};

/// Parses a set, and returns its elements and the number of its tombstones.
#[wasm_bindgen(js_name = readSet)]
pub fn read_set(json: &JsValue) -> Result<JsValue, QuorateError> {
    let set = parse(json, "json", TombstoneOrSet::from_json)?;
    Ok(record(&[
        ("values", texts(set.iter().map(String::from))),
        ("tombstoneCount", number(set.tombstones() as u64)?),
    ]))
}

/// Merges two sets. It does not prune, because a later merge could then bring removed elements back.
#[wasm_bindgen(js_name = mergeSets)]
pub fn merge_sets(first: &JsValue, second: &JsValue) -> Result<String, QuorateError> {
    let mut set = parse(first, "first", TombstoneOrSet::from_json)?;
    set.join(&parse(second, "second", TombstoneOrSet::from_json)?);
    Ok(text(set.to_json()))
}

/// Converts a set to a saved `OrSet`, whose incarnation comes from `random`.
#[wasm_bindgen(js_name = importSet)]
pub fn import_set(json: &JsValue, options: &JsValue, random: u64) -> Result<Vec<u8>, QuorateError> {
    let options = Fields::of(options, "options", &["node"])?;
    let node = NodeId(argument::whole(&options.get("node")?, "options.node")?);
    let classic = parse(json, "json", TombstoneOrSet::from_json)?;
    let replica = ReplicaId::fresh(node, random.to_le_bytes());
    Ok(OrSet::from_seed(clock(), replica, &classic)?.encode())
}

/// Converts a saved `OrSet` to a set in the legacy format.
#[wasm_bindgen(js_name = exportSet)]
pub fn export_set(saved: &JsValue) -> Result<JsValue, QuorateError> {
    let mut set = OrSet::<String>::load_as_saved(&argument::bytes(saved, "saved")?)?;
    // The export has every name that the saved state has.
    set.set_auto_prune(None);
    let export = set.to_seed(Timestamp::UNIX_EPOCH);
    Ok(record(&[
        ("json", text(export.set.to_json()).into()),
        ("unnamed", number(export.unnamed as u64)?),
    ]))
}
