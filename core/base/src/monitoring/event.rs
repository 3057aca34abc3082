//! An event, and its JSON.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write as _;

use crate::json::put_string;
use crate::{Micros, NodeId};

/// Something that a node reports to its operator. `docs/reference/events.md` lists the kinds and their fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Event {
    /// The kind, such as `leader` or `peer_down`.
    pub kind: &'static str,
    /// The part that reports it: `raft` or `tags`.
    pub source: &'static str,
    /// Whether it is the beginning or the end of a trouble, or an unplanned election.
    pub is_warning: bool,
    /// The ID of the node that reports it.
    pub node: u64,
    /// The node's term.
    pub term: Option<u64>,
    /// The new leader.
    pub leader: Option<NodeId>,
    /// The member that the event is about, or the previous leader.
    pub peer: Option<NodeId>,
    /// The cause, as a name.
    pub reason: Option<&'static str>,
    /// How long it has lasted.
    pub duration: Option<Micros>,
    /// How long ago a trouble ended.
    pub ago: Option<Micros>,
    /// How many times a trouble occurred.
    pub count: Option<u64>,
    /// The number of tombstones that wait for `peer`.
    pub tombstones: Option<u64>,
    /// The log index of a snapshot.
    pub index: Option<u64>,
    /// The IDs of all members.
    pub members: Option<Vec<u64>>,
    /// A description for a person.
    pub message: String,
}

impl Event {
    /// Returns the value of the field `severity`.
    pub fn severity(&self) -> &'static str {
        if self.is_warning { "warning" } else { "info" }
    }

    /// Returns the event as a JSON object. `at` is the time since the Unix epoch.
    pub fn to_json(&self, at: Micros) -> String {
        let mut json = String::from("{\"event\":");
        put_string(&mut json, self.kind);
        for (name, text) in [
            ("source", Some(self.source)),
            ("severity", Some(self.severity())),
            ("reason", self.reason),
        ] {
            if let Some(text) = text {
                _ = write!(json, ",\"{name}\":\"{text}\"");
            }
        }
        for (name, number) in [
            ("at_micros", Some(at.0)),
            ("node", Some(self.node)),
            ("term", self.term),
            ("leader", self.leader.map(|it| it.0)),
            ("peer", self.peer.map(|it| it.0)),
            ("duration_micros", self.duration.map(|it| it.0)),
            ("ago_micros", self.ago.map(|it| it.0)),
            ("count", self.count),
            ("tombstones", self.tombstones),
            ("index", self.index),
        ] {
            if let Some(number) = number {
                _ = write!(json, ",\"{name}\":{number}");
            }
        }
        if let Some(members) = &self.members {
            _ = write!(json, ",\"members\":{members:?}");
        }
        json.push_str(",\"message\":");
        put_string(&mut json, &self.message);
        json.push('}');
        json
    }
}
