//! The format of `node.json`.
//!
//! `peers` maps each node to its disk, or to `null` if it was removed. A file of Quorate 0.1.0 has only `id`, `disk`
//! and `peers`, so every other field may be missing.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::NodeId;
use quorate_raft::roster::{Disk, DiskId};
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::announcement::Profile;
use crate::outvoted::Outvoted;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RosterFile {
    pub(crate) id: NodeId,
    pub(crate) disk: DiskId,
    /// The hash of the initial voters.
    pub(crate) group: Option<u64>,
    pub(crate) random_id: Option<u64>,
    pub(crate) profiles: Vec<Profile>,
    pub(crate) disks: Vec<(NodeId, Disk)>,
    pub(crate) removed: Vec<NodeId>,
    /// Whether the journal has ever held a record.
    pub(crate) has_log: bool,
    /// Whether only the log decides the application version. Otherwise it is derived from the profiles.
    pub(crate) commits_version: bool,
    /// Whether the last start had a durable state, so that the snapshot may have no file.
    pub(crate) has_durable_state: bool,
    pub(crate) first_state: Option<FirstStateRecord>,
    pub(crate) outvoted: Option<Outvoted>,
}

/// Says that the node has stored its first state, as the snapshot at index 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FirstStateRecord {
    /// The hash that the founders compare, if the state machine gives one.
    pub(crate) digest: Option<u64>,
}

impl FirstStateRecord {
    /// Returns the record for a directory without a roster, such as a backup, which only its files describe.
    pub(crate) fn of_files(has_file: bool) -> Option<Self> {
        has_file.then_some(Self { digest: None })
    }
}

impl RosterFile {
    /// Returns the application version at which the node last ran.
    pub(crate) fn version(&self) -> u32 {
        let own = self.profiles.iter().find(|it| it.id == self.id);
        own.map_or(0, |it| it.version)
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let (id, disk, has_log) = (self.id.0, self.disk.0, self.has_log);
        let active = self.disks.iter();
        let active = active.filter(|(node, _)| !self.removed.contains(node));
        let active = active.map(|(node, disk)| format!(r#""{}":"{}""#, node.0, disk_name(*disk)));
        let removed = self.removed.iter();
        let removed = removed.map(|node| format!(r#""{}":null"#, node.0));
        let peers = active.chain(removed).collect::<Vec<_>>().join(",");
        let disks = disks_to_json(&self.disks);
        let checksum = checksum(self.id, self.disk, &disks, Some(has_log));
        let group = self
            .group
            .map(|group| format!(r#","group":"{group:016x}""#));
        let mut group = group.unwrap_or_default();
        group.extend(
            self.random_id
                .map(|id| format!(r#","groupId":"{id:016x}""#)),
        );
        if !self.profiles.is_empty() {
            group.extend([r#","profiles":"#, &Profile::list_to_json(&self.profiles)]);
        }
        if self.commits_version {
            group.push_str(r#","commitsVersion":true"#);
        }
        if self.has_durable_state {
            group.push_str(r#","durableState":true"#);
        }
        match self.first_state.map(|it| it.digest) {
            Some(Some(digest)) => group.extend([format!(r#","firstState":"{digest:016x}""#)]),
            Some(None) => group.push_str(r#","firstState":true"#),
            None => {}
        }
        if let Some(outvoted) = self.outvoted {
            group.extend([r#","outvoted":"#, &outvoted.to_json()]);
        }
        let identity = format!(r#""id":{id},"disk":"{disk:016x}"{group}"#);
        format!(
            r#"{{{identity},"peers":{{{peers}}},"disks":{disks},"hasLog":{has_log},"checksum":"{checksum:016x}"}}"#
        )
        .into_bytes()
    }

    pub(crate) fn decode(bytes: &[u8]) -> Result<Self, &'static str> {
        let json: Value = serde_json::from_slice(bytes).map_err(|_| "it is not JSON")?;
        let peers = json["peers"].as_object().ok_or("the peers are missing")?;
        let id = NodeId(json["id"].as_u64().ok_or("the node ID is invalid")?);
        let disk = DiskId(hex(&json["disk"]).ok_or("the disk ID is invalid")?);
        let has_log = json["hasLog"].as_bool();
        let mut disks = Vec::new();
        if json.get("disks").is_some() || json.get("checksum").is_some() {
            let listed = disks_from_json(&json["disks"]);
            let text = listed.as_deref().map_or("null".into(), disks_to_json);
            // A damaged disk ID would spread to the peers, and exclude a healthy node.
            if hex(&json["checksum"]) != Some(checksum(id, disk, &text, has_log)) {
                return Err("the checksum does not match");
            }
            disks = listed.unwrap_or_default();
        }
        let mut removed = Vec::new();
        for (node, disk) in peers {
            let node = NodeId(node.parse().map_err(|_| "the ID of a peer is invalid")?);
            if disk.is_null() {
                removed.push(node);
            } else if disks.iter().all(|(known, _)| *known != node) {
                let disk = parse_disk(disk).ok_or("the disk ID of a peer is invalid")?;
                disks.push((node, disk));
            }
        }
        let [group, random_id] = ["group", "groupId"].map(|name| {
            json.get(name)
                .map(|id| hex(id).ok_or("the group ID is invalid"))
        });
        let outvoted = json
            .get("outvoted")
            .map(|it| Outvoted::from_json(it).ok_or("the record of a divergence is invalid"));
        Ok(Self {
            id,
            disk,
            group: group.transpose()?,
            random_id: random_id.transpose()?,
            // The peers send them again.
            profiles: Profile::list_from_json(&json["profiles"]).unwrap_or_default(),
            disks,
            removed,
            has_log: has_log == Some(true),
            commits_version: json["commitsVersion"].as_bool() == Some(true),
            has_durable_state: json["durableState"].as_bool() == Some(true),
            first_state: json
                .get("firstState")
                .map(|it| FirstStateRecord { digest: hex(it) }),
            outvoted: outvoted.transpose()?,
        })
    }
}

/// Encodes disks as `[[node, disk], ...]`, where a disk is 16 hexadecimal digits or `lost`.
pub(crate) fn disks_to_json(disks: &[(NodeId, Disk)]) -> String {
    let pairs = disks.iter();
    let pairs = pairs.map(|(node, disk)| format!(r#"[{},"{}"]"#, node.0, disk_name(*disk)));
    format!("[{}]", pairs.collect::<Vec<_>>().join(","))
}

pub(crate) fn disks_from_json(json: &Value) -> Option<Vec<(NodeId, Disk)>> {
    let pair = |pair: &Value| Some((NodeId(pair[0].as_u64()?), parse_disk(&pair[1])?));
    json.as_array()?.iter().map(pair).collect()
}

/// Returns the first 8 bytes of the SHA-256 of `text`.
pub(crate) fn short_hash(text: &str) -> u64 {
    let hash = Sha256::digest(text);
    hash[..8]
        .iter()
        .fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}

fn checksum(id: NodeId, disk: DiskId, disks: &str, has_log: Option<bool>) -> u64 {
    let has_log = has_log.map_or("null", |has_log| if has_log { "true" } else { "false" });
    short_hash(&format!(
        r#"[{},"{:016x}",{disks},{has_log}]"#,
        id.0, disk.0
    ))
}

fn disk_name(disk: Disk) -> String {
    match disk {
        Disk::Known(DiskId(id)) => format!("{id:016x}"),
        Disk::Lost => "lost".into(),
    }
}

fn parse_disk(json: &Value) -> Option<Disk> {
    if json == "lost" {
        return Some(Disk::Lost);
    }
    hex(json).map(|id| Disk::Known(DiskId(id)))
}

pub(crate) fn hex(json: &Value) -> Option<u64> {
    let digits = json.as_str().filter(|digits| digits.len() == 16)?;
    u64::from_str_radix(digits, 16).ok()
}
