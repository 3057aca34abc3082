//! Announcements: the status that nodes exchange outside the log.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::codec::{DecodeError, Reader, put_varint};
use quorate_base::{Micros, NodeId};
use serde_json::Value;

/// A node's current condition. It is the first frame on a link, and is sent again when it changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Announcement {
    /// The random ID of its group, once it knows it.
    pub(crate) group: Option<u64>,
    /// Its applied index if the receiver is its leader, and otherwise 0.
    pub(crate) applied: u64,
    pub(crate) is_saving_snapshot: bool,
    /// Whether its state machine or its disk is so far behind that it wants no more entries.
    pub(crate) is_backlogged: bool,
    /// Whether it has seen the group's version lowered, and has not been restarted since.
    pub(crate) awaits_rollback: bool,
    /// Its application version.
    pub(crate) version: u32,
    /// Its system clock, once its driver has set that.
    pub(crate) clock: Option<Micros>,
    /// The digest of its first state, while its group has not started.
    pub(crate) first_state: Option<u64>,
}

impl Announcement {
    pub(crate) fn encode_into(&self, out: &mut Vec<u8>) {
        let flags = [
            self.group.is_some(),
            // This flag is unused.
            false,
            self.is_saving_snapshot,
            self.is_backlogged,
            self.awaits_rollback,
            // The version follows.
            true,
            self.clock.is_some(),
            self.first_state.is_some(),
        ];
        out.push(
            flags
                .iter()
                .rfold(0, |byte, flag| byte << 1 | u8::from(*flag)),
        );
        put_varint(out, self.group.unwrap_or(0));
        put_varint(out, self.applied);
        put_varint(out, self.version.into());
        if let Some(clock) = self.clock {
            put_varint(out, clock.0);
        }
        if let Some(digest) = self.first_state {
            put_varint(out, digest);
        }
    }

    /// Ignores the flags and fields of later releases.
    pub(crate) fn decode(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let flags = reader.byte()?;
        Ok(Self {
            group: (flags & 1 != 0).then_some(reader.varint()?),
            applied: reader.varint()?,
            is_saving_snapshot: flags & 4 != 0,
            is_backlogged: flags & 8 != 0,
            awaits_rollback: flags & 16 != 0,
            version: match flags & 32 {
                0 => 0,
                _ => reader.varint()?.try_into().unwrap_or(0),
            },
            clock: match flags & 64 {
                0 => None,
                _ => Some(Micros(reader.varint()?)),
            },
            first_state: match flags & 128 {
                0 => None,
                _ => Some(reader.varint()?),
            },
        })
    }
}

/// The address and the application version of a node. Members store these, and pass them on.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Profile {
    /// The ID of the node.
    pub id: NodeId,
    /// Where its peers can dial it, in the notation of the driver. It is empty if they cannot.
    pub address: String,
    /// Its [application version](crate::Options::version).
    pub version: u32,
    /// The node raises this with every change, so that an old copy never replaces a newer one.
    pub(crate) revision: u64,
}

impl Profile {
    pub(crate) fn list_to_json(profiles: &[Self]) -> String {
        let item = |it: &Self| {
            let address = serde_json::to_string(&it.address).expect("a string is valid JSON");
            format!("[{},{},{},{address}]", it.id.0, it.revision, it.version)
        };
        format!(
            "[{}]",
            profiles.iter().map(item).collect::<Vec<_>>().join(",")
        )
    }

    pub(crate) fn list_from_json(json: &Value) -> Option<Vec<Self>> {
        let profile = |item: &Value| {
            Some(Self {
                id: NodeId(item[0].as_u64()?),
                revision: item[1].as_u64()?,
                version: item[2].as_u64()?.try_into().ok()?,
                address: item[3].as_str()?.into(),
            })
        };
        json.as_array()?.iter().map(profile).collect()
    }
}
