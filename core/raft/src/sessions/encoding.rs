//! The binary encoding of the table of client sessions, for snapshots.
//!
//! A session's ID is the index of the log entry that opened it, and `last_used` is the index of the last entry that
//! used it. Each session stores the replies that its client has not acknowledged yet.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Limits, Session, Sessions};
use crate::codec::{DecodeError, Kind, Reader, frame, put_bytes, put_varint, unframe};

/// The minimum size of an encoded session: one byte each for its ID, `last_used`, its acknowledged sequence number and
/// its reply count.
const MIN_SESSION_BYTES: usize = 4;

impl Sessions {
    /// Encodes the session table for a snapshot. Equal tables produce equal bytes.
    pub fn encode(&self) -> Vec<u8> {
        frame(Kind::RaftSessions, |out| {
            let Limits {
                max_sessions,
                max_replies,
                max_reply_bytes,
            } = self.limits;
            put_varint(out, max_sessions);
            put_varint(out, max_replies);
            put_varint(out, max_reply_bytes);
            put_varint(out, self.last_index);
            put_varint(out, self.by_id.len() as u64);
            for (id, session) in &self.by_id {
                put_varint(out, *id);
                put_varint(out, session.last_used - id);
                put_varint(out, session.acknowledged());
                put_varint(out, session.replies.len() as u64);
                for reply in &session.replies {
                    put_bytes(out, reply);
                }
            }
        })
    }

    /// Decodes a session table that [`Sessions::encode`] produced.
    ///
    /// # Errors
    ///
    /// If `bytes` is not exactly one encoded session table, or describes a state that no log can produce.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = unframe(Kind::RaftSessions, bytes)?;
        let limits = read_limits(&mut reader)?;
        let last_index = reader.varint()?;
        let mut sessions = Self {
            last_index,
            ..Self::new(limits)
        };
        let offset = reader.offset();
        let count = reader.count(MIN_SESSION_BYTES)?;
        if count as u64 > limits.max_sessions {
            return Err(Reader::bad_value(offset, "a valid session count"));
        }
        for _ in 0..count {
            let offset = reader.offset();
            let (id, session) = read_session(&mut reader, limits)?;
            let ascends = sessions
                .by_id
                .last_key_value()
                .is_none_or(|(last, _)| *last < id);
            let has_valid_indexes =
                (1..=session.last_used).contains(&id) && session.last_used <= last_index;
            let is_last_use_unique = insert_new(&mut sessions.by_last_use, session.last_used, id);
            if !(ascends && has_valid_indexes && is_last_use_unique) {
                return Err(Reader::bad_value(offset, "a session in valid order"));
            }
            sessions.reply_bytes += session.reply_bytes;
            sessions.by_id.insert(id, session);
        }
        reader.finish()?;
        Ok(sessions)
    }
}

/// Inserts a pair, and returns whether the key was new.
fn insert_new(map: &mut BTreeMap<u64, u64>, key: u64, value: u64) -> bool {
    map.insert(key, value).is_none()
}

fn read_limits(reader: &mut Reader<'_>) -> Result<Limits, DecodeError> {
    let offset = reader.offset();
    let limits = Limits {
        max_sessions: reader.varint()?,
        max_replies: reader.varint()?,
        max_reply_bytes: reader.varint()?,
    };
    if [
        limits.max_sessions,
        limits.max_replies,
        limits.max_reply_bytes,
    ]
    .contains(&0)
    {
        return Err(Reader::bad_value(offset, "a positive limit"));
    }
    Ok(limits)
}

fn read_session(reader: &mut Reader<'_>, limits: Limits) -> Result<(u64, Session), DecodeError> {
    let start = reader.offset();
    let impossible = || Reader::bad_value(start, "a valid session");
    let id = reader.varint()?;
    let last_used = id.checked_add(reader.varint()?).ok_or_else(impossible)?;
    let acknowledged = reader.varint()?;
    let count = reader.count(1)?;
    let last_sequence = acknowledged
        .checked_add(count as u64)
        .ok_or_else(impossible)?;
    // Each executed command has its own log entry, with an index in `id + 1..=last_used`. So the session cannot have
    // executed more than `last_used - id` commands.
    if last_sequence > last_used - id {
        return Err(impossible());
    }
    let mut session = Session {
        last_used,
        last_sequence: acknowledged,
        replies: VecDeque::with_capacity(count),
        reply_bytes: 0,
    };
    for _ in 0..count {
        session
            .check_room_for_reply(limits)
            .map_err(|_| impossible())?;
        session.store_reply(&Arc::from(reader.bytes()?));
    }
    Ok((id, session))
}
