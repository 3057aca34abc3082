//! Reads the options of a replica.

use js_sys::Array;
use quorate_base::{Micros, NodeId};
use quorate_replica::{ReplicaConfig, TagMember, TagReplica};
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::clock::duration;
use quorate_wasm::error::QuorateError;
use quorate_wasm::random::random_bytes;
use wasm_bindgen::{JsCast, JsValue};

const KNOWN: [&str; 6] = [
    "group",
    "node",
    "members",
    "saved",
    "syncInterval",
    "maxTombstones",
];
/// A shorter interval was probably meant as milliseconds.
const SHORTEST_INTERVAL: Micros = Micros::from_millis(10);

pub(crate) fn open(options: &JsValue, now: Micros) -> Result<TagReplica, QuorateError> {
    let fields = Fields::of(options, "options", &KNOWN)?;
    let node = NodeId(argument::whole(&fields.get("node")?, "options.node")?);
    let members = members(&fields.get("members")?, "options.members")?;
    let group = group(&fields.get("group")?)?;
    let saved = fields.get("saved")?;
    let file = (!saved.is_undefined()).then(|| argument::bytes(&saved, "options.saved"));
    let file = file.transpose()?.unwrap_or_default();
    let member = TagMember {
        group: &group,
        node,
        members: &members,
    };
    let opened = TagReplica::open(member, config(fields)?, &file, now, random_bytes());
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

fn group(value: &JsValue) -> Result<String, QuorateError> {
    if value.is_undefined() {
        let message =
            "options.group is required: give all members the same name, such as \"photos\"";
        return Err(QuorateError::bad_argument(message));
    }
    argument::text(value, "options.group")
}

pub(crate) fn members(value: &JsValue, name: &str) -> Result<Vec<NodeId>, QuorateError> {
    let Some(array) = value.dyn_ref::<Array>() else {
        let message =
            format!("{name} must be an array with the IDs of all members, such as [1, 2, 3]");
        return Err(QuorateError::bad_argument(message));
    };
    let mut members = Vec::new();
    // One more than the limit is enough for the replica to refuse the list.
    for member in array.iter().take(TagReplica::MOST_MEMBERS + 1) {
        let member = NodeId(argument::whole(&member, format_args!("each of {name}"))?);
        if members.contains(&member) {
            let message = format!("{name} lists {} twice", member.0);
            return Err(QuorateError::bad_argument(message));
        }
        members.push(member);
    }
    Ok(members)
}
