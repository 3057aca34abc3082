//! Reads the options of a replica.

use js_sys::Array;
use quorate_base::{Micros, NodeId};
use quorate_replica::{ReplicaConfig, TagReplica};
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::clock::duration;
use quorate_wasm::error::QuorateError;
use quorate_wasm::random::random_bytes;
use wasm_bindgen::{JsCast, JsValue};

const KNOWN: [&str; 5] = ["node", "members", "saved", "syncInterval", "maxTombstones"];
/// A shorter interval was probably meant as milliseconds.
const SHORTEST_INTERVAL: Micros = Micros::from_millis(10);

pub(crate) fn open(options: &JsValue, now: Micros) -> Result<TagReplica, QuorateError> {
    let fields = Fields::of(options, "options", &KNOWN)?;
    let node = NodeId(argument::whole(&fields.get("node")?, "options.node")?);
    let members = members(&fields.get("members")?)?;
    let saved = fields.get("saved")?;
    let file = (!saved.is_undefined()).then(|| argument::bytes(&saved, "options.saved"));
    let file = file.transpose()?.unwrap_or_default();
    let opened = TagReplica::open(node, &members, config(fields)?, &file, now, random_bytes());
    Ok(opened?)
}

fn config(fields: Fields<'_>) -> Result<ReplicaConfig, QuorateError> {
    let mut config = ReplicaConfig::default();
    let interval = duration(
        &fields.get("syncInterval")?,
        "options.syncInterval",
        SHORTEST_INTERVAL,
    )?;
    if interval == Some(Micros::ZERO) {
        let message = "options.syncInterval is in microseconds, and must be at least 10000";
        return Err(QuorateError::bad_argument(message));
    }
    config.sync_interval = interval.unwrap_or(config.sync_interval);
    let limit = argument::optional_whole(&fields.get("maxTombstones")?, "options.maxTombstones")?;
    if let Some(limit) = limit {
        config.prune.max_tombstones = usize::try_from(limit).unwrap_or(usize::MAX);
    }
    Ok(config)
}

fn members(value: &JsValue) -> Result<Vec<NodeId>, QuorateError> {
    let Some(array) = value.dyn_ref::<Array>() else {
        let message =
            "options.members must be an array with the IDs of all members, such as [1, 2, 3]";
        return Err(QuorateError::bad_argument(message));
    };
    let mut members = Vec::new();
    // One more than the limit is enough for the replica to refuse the list.
    for member in array.iter().take(TagReplica::MOST_MEMBERS + 1) {
        let member = NodeId(argument::whole(&member, "each of options.members")?);
        if members.contains(&member) {
            let message = format!("options.members lists {} twice", member.0);
            return Err(QuorateError::bad_argument(message));
        }
        members.push(member);
    }
    Ok(members)
}
