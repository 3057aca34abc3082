//! An event of a Raft node or a tag replica.

use serde_json::Value;

use super::json;

/// Microseconds: a duration, or a time since 1970.
pub(super) type Time = i64;

pub(super) const SECOND: Time = 1_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    Raft,
    Tags,
}

/// A node of one protocol. A process may run one of each, with the same ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Member {
    pub(super) node: u64,
    pub(super) source: Source,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Event {
    pub(super) at: Time,
    pub(super) member: Member,
    pub(super) kind: String,
    pub(super) term: Option<u64>,
    pub(super) leader: Option<u64>,
    pub(super) peer: Option<u64>,
    pub(super) reason: Option<String>,
    pub(super) duration: Option<Time>,
    pub(super) ago: Option<Time>,
    pub(super) count: Option<u64>,
    pub(super) tombstones: Option<u64>,
    pub(super) members: Vec<u64>,
    pub(super) message: String,
}

impl Source {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Raft => "Raft",
            Self::Tags => "tags",
        }
    }
}

impl Event {
    /// Returns `None` if a field that every event has is missing or invalid.
    pub(super) fn read(fields: &Value) -> Option<Self> {
        let source = match fields["source"].as_str()? {
            "raft" => Source::Raft,
            "tags" => Source::Tags,
            _ => return None,
        };
        let node = json::number(&fields["node"])?;
        let kind = fields["event"].as_str()?;
        let message = fields["message"].as_str();
        Some(Self {
            at: json::micros(&fields["at_micros"])?,
            member: Member { node, source },
            kind: kind.into(),
            term: json::number(&fields["term"]),
            leader: json::number(&fields["leader"]),
            peer: json::number(&fields["peer"]),
            reason: fields["reason"].as_str().map(String::from),
            duration: json::micros(&fields["duration_micros"]),
            ago: json::micros(&fields["ago_micros"]),
            count: json::number(&fields["count"]),
            tombstones: json::number(&fields["tombstones"]),
            members: json::numbers(&fields["members"]),
            message: message.map_or_else(|| format!("n{node} reports `{kind}`."), String::from),
        })
    }

    /// Returns the term and its leader, if the event announces them.
    pub(super) fn election(&self) -> Option<(u64, u64)> {
        self.term.zip(self.leader).filter(|_| self.kind == "leader")
    }

    pub(super) fn has_reason(&self, reason: &str) -> bool {
        self.reason.as_deref() == Some(reason)
    }
}
