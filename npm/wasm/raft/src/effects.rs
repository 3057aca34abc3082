//! What a host has to do after a step, as plain data.

use quorate_raft::{
    Body, EntryKind, Message, Persist, Raft, Record, Role, Snapshot, SnapshotContent,
};
use serde::Serialize;

use quorate_wasm::plain::{as_bytes, as_optional_bytes};

/// The effects of a step.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Effects {
    send: Vec<Outgoing>,
    #[serde(skip_serializing_if = "Option::is_none")]
    persist: Option<Write>,
    committed: Vec<Committed>,
    reads: Vec<u64>,
    abandoned_reads: Vec<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<Role>,
}

/// A message, and the snapshot whose state goes with it.
#[derive(Serialize)]
struct Outgoing {
    to: u64,
    #[serde(serialize_with = "as_bytes")]
    bytes: Vec<u8>,
    #[serde(skip_serializing_if = "Option::is_none")]
    snapshot: Option<u64>,
}

/// A write, and the snapshot that the state machine starts over from once it is durable.
#[derive(Serialize)]
struct Write {
    io: u64,
    #[serde(serialize_with = "as_bytes")]
    record: Vec<u8>,
    #[serde(skip_serializing_if = "Option::is_none")]
    snapshot: Option<u64>,
}

/// A committed entry. Those of the kernel itself have nothing to apply, and their index counts all the same.
#[derive(Serialize)]
struct Committed {
    index: u64,
    #[serde(
        skip_serializing_if = "Option::is_none",
        serialize_with = "as_optional_bytes"
    )]
    payload: Option<Vec<u8>>,
}

/// Takes what the last step asked for. The first write of a new member begins with the members of its group.
pub(super) fn take(raft: &mut Raft, founding: &mut Option<Snapshot>) -> Effects {
    let effects = raft.effects_mut();
    let send = std::mem::take(&mut effects.send);
    let persist = effects.persist.take();
    let (reads, abandoned_reads) = (
        std::mem::take(&mut effects.reads),
        std::mem::take(&mut effects.abandoned_reads),
    );
    let role = effects.role.map(|change| change.to);
    let committed = effects.committed.clone();
    let committed = raft.log().range(committed).map(|(index, entry)| Committed {
        index,
        payload: (entry.kind() == EntryKind::Command).then(|| entry.payload().to_vec()),
    });
    Effects {
        send: send.iter().map(Outgoing::of).collect(),
        persist: persist.map(|persist| Write::of(&persist, founding.take())),
        committed: committed.collect(),
        reads: reads.iter().map(|read| read.id).collect(),
        abandoned_reads,
        role,
    }
}

impl Outgoing {
    fn of(message: &Message) -> Self {
        let snapshot = match &message.body {
            Body::Snapshot {
                snapshot,
                content: SnapshotContent::State,
            } => Some(snapshot.position.index),
            _ => None,
        };
        Self {
            to: message.to.0,
            bytes: message.encode(),
            snapshot,
        }
    }
}

impl Write {
    fn of(persist: &Persist, founding: Option<Snapshot>) -> Self {
        let mut record = Vec::new();
        for part in founding
            .map(Record::Snapshot)
            .into_iter()
            .chain(persist.records())
        {
            part.encode_into(&mut record);
        }
        let snapshot = persist.snapshot.as_ref();
        Self {
            io: persist.io,
            record,
            snapshot: snapshot.map(|snapshot| snapshot.position.index),
        }
    }
}
