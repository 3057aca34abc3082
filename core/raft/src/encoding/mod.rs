//! The binary encoding of messages and of journal records ([`Record`]).
//!
//! An append does not encode the hash and the term of every entry. The decoder recomputes the hashes, and terms are
//! run-length encoded. The `entries` module has the details.
//!
//! Decoding rejects only values that no node could accept: terms and indexes that could overflow, and impossible
//! memberships. The `validation` module checks a message against the state of the receiving node.

mod entries;
mod fields;
mod journal;
mod record;
mod replay;
mod rewrite;

use alloc::sync::Arc;
use alloc::vec::Vec;

pub use journal::OutOfPlace;
pub use record::Record;
pub use replay::{JournalError, JournalProblem};

use self::entries::{read_entries, read_kind, write_entries};
use self::fields::{put_varints, read_boundary, read_term_or_index, write_snapshot};
use super::limits::MAX_BATCH;
use super::membership::Membership;
use super::message::{Body, Cause, Message, Verdict};
use super::snapshot::{Snapshot, SnapshotContent};
use crate::codec::{
    DecodeError, Kind, Reader, Sink, frame, frame_into, put_bytes, put_varint, unframe,
};
use crate::{Micros, NodeId};

impl Message {
    /// Encodes this message as a checksummed frame.
    pub fn encode(&self) -> Vec<u8> {
        frame(Kind::Raft, |out| self.write(out))
    }

    /// Appends this message to `out` as a checksummed frame. Does not allocate if the buffer has enough capacity.
    pub fn encode_into(&self, out: &mut Vec<u8>) {
        frame_into(out, Kind::Raft, |out| self.write(out));
    }

    /// Decodes a message that [`Message::encode`] produced.
    ///
    /// # Errors
    ///
    /// If `bytes` is not exactly one valid encoded message.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = unframe(Kind::Raft, bytes)?;
        let message = Self {
            from: NodeId(reader.varint()?),
            to: NodeId(reader.varint()?),
            term: read_term_or_index(&mut reader)?,
            body: read_body(&mut reader)?,
        };
        reader.finish()?;
        Ok(message)
    }

    fn write(&self, out: &mut Vec<u8>) {
        put_varints(out, &[self.from.0, self.to.0, self.term]);
        write_body(&self.body, out);
    }
}

/// Generates `write_body` and `read_body` from one table, so that they cannot disagree.
///
/// Each row has a tag byte, a variant of `Body`, and its fields in wire order. A field is given as
/// `name: write_expression, read_expression;`.
macro_rules! bodies {
    ($out:ident, $reader:ident;
        $($tag:literal $body:ident { $($field:ident: $write:expr, $read:expr;)* })*
    ) => {
        fn write_body(body: &Body, $out: &mut Vec<u8>) {
            match body {
                $(Body::$body { $($field,)* } => {
                    $out.put(&[$tag]);
                    $($write;)*
                })*
            }
        }

        fn read_body($reader: &mut Reader<'_>) -> Result<Body, DecodeError> {
            let offset = $reader.offset();
            Ok(match $reader.byte()? {
                $($tag => Body::$body { $($field: $read?,)* },)*
                _ => return Err(Reader::bad_value(offset, "a message type")),
            })
        }
    };
}

bodies! { out, reader;
    0 PreVote {
        last_index: put_varint(out, *last_index), read_term_or_index(reader);
        last_term: put_varint(out, *last_term), read_term_or_index(reader);
    }
    1 PreVoteReply {
        verdict: put_varint(out, *verdict as u64), read_verdict(reader);
        proposed_term: put_varint(out, *proposed_term), read_term_or_index(reader);
    }
    2 Vote {
        last_index: put_varint(out, *last_index), read_term_or_index(reader);
        last_term: put_varint(out, *last_term), read_term_or_index(reader);
        cause: put_varint(out, *cause as u64), read_choice(reader, [Cause::Election, Cause::Transfer]);
    }
    3 VoteReply {
        verdict: put_varint(out, *verdict as u64), read_verdict(reader);
    }
    4 Append {
        previous_index: put_varint(out, *previous_index), read_term_or_index(reader);
        previous_term: put_varint(out, *previous_term), read_term_or_index(reader);
        entries: write_entries(entries, out), read_entries(reader, MAX_BATCH);
        commit_index: put_varint(out, *commit_index), read_term_or_index(reader);
    }
    5 AppendAccepted {
        match_index: put_varint(out, *match_index), read_term_or_index(reader);
    }
    6 AppendRejected {
        rejected_index: put_varint(out, *rejected_index), read_term_or_index(reader);
        hint_index: put_varint(out, *hint_index), read_term_or_index(reader);
        hint_term: put_varint(out, *hint_term), read_term_or_index(reader);
    }
    7 Commit {
        commit_index: put_varint(out, *commit_index), read_term_or_index(reader);
    }
    8 Heartbeat {
        commit_index: put_varint(out, *commit_index), read_term_or_index(reader);
        round: put_varint(out, *round), reader.varint();
        sent_at: put_varint(out, sent_at.0), reader.varint().map(Micros);
    }
    9 HeartbeatReply {
        round: put_varint(out, *round), reader.varint();
        sent_at: put_varint(out, sent_at.0), reader.varint().map(Micros);
    }
    10 Snapshot {
        snapshot: write_snapshot(snapshot, out), read_leader_snapshot(reader).map(Arc::new);
        content: put_varint(out, *content as u64), read_content(reader);
    }
    11 Propose {
        kind: put_varint(out, u64::from(kind.tag())), read_kind(reader);
        payload: put_bytes(out, payload), reader.bytes().map(Arc::from);
    }
    12 Read {
        id: put_varint(out, *id), reader.varint();
    }
    13 ReadReply {
        id: put_varint(out, *id), reader.varint();
        index: put_varint(out, *index), read_term_or_index(reader);
    }
    14 TransferLeadership {
        to: put_varint(out, to.0), reader.varint().map(NodeId);
    }
    15 TimeoutNow {}
    16 Quiesce {
        commit_index: put_varint(out, *commit_index), read_term_or_index(reader);
    }
}

fn read_verdict(reader: &mut Reader<'_>) -> Result<Verdict, DecodeError> {
    read_choice(reader, [Verdict::Granted, Verdict::Refused])
}

fn read_content(reader: &mut Reader<'_>) -> Result<SnapshotContent, DecodeError> {
    read_choice(
        reader,
        [SnapshotContent::State, SnapshotContent::PositionOnly],
    )
}

/// Reads a value of an enum with two variants. `choices` must list them in declaration order.
fn read_choice<T: Copy>(reader: &mut Reader<'_>, choices: [T; 2]) -> Result<T, DecodeError> {
    let offset = reader.offset();
    match reader.varint()? {
        0 => Ok(choices[0]),
        1 => Ok(choices[1]),
        _ => Err(Reader::bad_value(offset, "zero or one")),
    }
}

/// Reads the snapshot metadata in a leader's message. Its membership must have voters.
fn read_leader_snapshot(reader: &mut Reader<'_>) -> Result<Snapshot, DecodeError> {
    let offset = reader.offset();
    let snapshot = Snapshot {
        position: read_boundary(reader)?,
        membership: Membership::read(reader)?,
    };
    if snapshot.membership.incoming().is_empty() {
        return Err(Reader::bad_value(offset, "a valid snapshot"));
    }
    Ok(snapshot)
}
