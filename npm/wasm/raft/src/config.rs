//! The name of a member, its group at the start, and its settings.

use js_sys::Array;
use quorate_base::{Micros, NodeId};
use quorate_raft::{Config, Forwarding, Membership, ReadPolicy, RemovalPolicy};
use wasm_bindgen::{JsCast, JsValue};

use quorate_wasm::argument::{self, Fields, shown};
use quorate_wasm::error::QuorateError;

const FIELDS: [&str; 18] = [
    "id",
    "voters",
    "witnesses",
    "learners",
    "applied",
    "electionTimeout",
    "heartbeatInterval",
    "maxAppendEntries",
    "maxAppendBytes",
    "maxInflightAppends",
    "maxInflightBytes",
    "maxUncommittedBytes",
    "preVote",
    "checkQuorum",
    "leaseDrift",
    "forward",
    "keepLeading",
    "seed",
];

/// What a configuration says beside the settings of the kernel.
pub(super) struct Founding {
    /// The members when the group begins; none for a member that waits to be added.
    pub(super) group: Membership,
    /// Up to where a state machine with a disk of its own has applied.
    pub(super) applied: u64,
}

/// The settings, with the kernel's defaults for what is left out.
pub(super) fn read(config: &JsValue) -> Result<(Config, Founding), QuorateError> {
    let fields = Fields::of(config, "config", &FIELDS)?;
    let number =
        |key: &'static str| argument::optional_whole(&fields.get(key)?, &format!("config.{key}"));
    let flag = |key: &'static str| -> Result<Option<bool>, QuorateError> {
        let value = fields.get(key)?;
        let is_given = !value.is_undefined();
        let flag = argument::optional_flag(&value, &format!("config.{key}"))?;
        Ok(is_given.then_some(flag))
    };
    let list = |key: &'static str| nodes(&fields.get(key)?, &format!("config.{key}"));
    let size = |key: &'static str, default: usize| -> Result<usize, QuorateError> {
        let number = number(key)?;
        Ok(number.map_or(default, |it| usize::try_from(it).unwrap_or(usize::MAX)))
    };
    let id = NodeId(argument::whole(&fields.get("id")?, "config.id")?);
    let defaults = Config::new(id);
    let time = |key: &'static str, default: Micros, least: u64| {
        number(key)?.map_or(Ok(default), |given| duration(key, given, least))
    };
    let settings = Config {
        election_timeout: time("electionTimeout", defaults.election_timeout, 10_000)?,
        heartbeat_interval: time("heartbeatInterval", defaults.heartbeat_interval, 1_000)?,
        max_append_entries: size("maxAppendEntries", defaults.max_append_entries)?,
        max_append_bytes: number("maxAppendBytes")?.unwrap_or(defaults.max_append_bytes),
        max_inflight_appends: size("maxInflightAppends", defaults.max_inflight_appends)?,
        max_inflight_bytes: number("maxInflightBytes")?.unwrap_or(defaults.max_inflight_bytes),
        max_uncommitted_bytes: number("maxUncommittedBytes")?
            .unwrap_or(defaults.max_uncommitted_bytes),
        pre_vote: flag("preVote")?.unwrap_or(defaults.pre_vote),
        check_quorum: flag("checkQuorum")?.unwrap_or(defaults.check_quorum),
        reads: number("leaseDrift")?.map_or(defaults.reads, |drift| ReadPolicy::Lease {
            max_drift_ppm: u32::try_from(drift).unwrap_or(u32::MAX),
        }),
        forwarding: match flag("forward")? {
            Some(false) => Forwarding::Off,
            _ => Forwarding::ToLeader,
        },
        removal: match flag("keepLeading")? {
            Some(true) => RemovalPolicy::KeepLeading,
            _ => RemovalPolicy::StepDown,
        },
        seed: number("seed")?.unwrap_or(defaults.seed),
        ..defaults
    };
    let (voters, witnesses, learners) = (list("voters")?, list("witnesses")?, list("learners")?);
    let group = if voters.is_empty() && witnesses.is_empty() && learners.is_empty() {
        Membership::default()
    } else {
        let group = Membership::new(voters, witnesses, learners);
        group.map_err(|error| QuorateError::bad_argument(format!("config.voters: {error}")))?
    };
    let applied = number("applied")?.unwrap_or(0);
    Ok((settings, Founding { group, applied }))
}

/// Refuses a duration below `least`, which is too short for JavaScript's timers and so must mean milliseconds.
fn duration(key: &str, given: u64, least: u64) -> Result<Micros, QuorateError> {
    if (1..least).contains(&given) {
        let meant = given * 1_000;
        return Err(QuorateError::bad_argument(format!(
            "config.{key} is in microseconds, and must be at least {least}: for {given} ms, pass {meant}"
        )));
    }
    Ok(Micros(given))
}

/// A list of nodes, empty if it is left out.
pub(super) fn nodes(value: &JsValue, name: &str) -> Result<Vec<NodeId>, QuorateError> {
    if value.is_undefined() {
        return Ok(Vec::new());
    }
    let Some(list) = value.dyn_ref::<Array>().filter(|_| Array::is_array(value)) else {
        let what = format!("{name} must be an array of node IDs, not {}", shown(value));
        return Err(QuorateError::bad_argument(what));
    };
    let node = |value: JsValue| argument::whole(&value, format!("a node in {name}")).map(NodeId);
    list.iter().map(node).collect()
}
