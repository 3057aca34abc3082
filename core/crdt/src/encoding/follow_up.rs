//! A fast path for the most common session message, the *follow-up*, which holds only the next event of one replica.
//!
//! A [`Session`](super::Session) is a stream of deltas. The bytes are the same as from its general encoder, whose
//! tables and lists take longer to set up than one event takes to write.

use alloc::vec::Vec;

use super::single::{is_at_single_event, put_single_event};
use super::times::TimeBase;
use crate::Live;
use crate::codec::{DecodeError, Reader, Sink as _, put_varint};

/// The start of the message: a flags byte of zero, and the length of a replica table with one entry.
const ONE_REPLICA: [u8; 2] = [0, 1];
/// The number of that replica's events in the delta: its counter in `upto` minus its counter in `since`.
const ONE_EVENT: u8 = 1;

/// Writes a follow-up, except for the sequence number that starts every session message. `number` is the short number
/// that the session has assigned to the event's replica.
pub(super) fn put_follow_up(
    out: &mut Vec<u8>,
    number: u64,
    live: &Live<'_>,
    time_base: &mut TimeBase,
) {
    out.put(&ONE_REPLICA);
    put_varint(out, number);
    out.put(&[ONE_EVENT]);
    put_single_event(out, None, 0, live, time_base);
}

/// Reads a follow-up up to its event, and returns the number of the event's replica. For any other message, returns
/// `None` and consumes nothing.
#[inline]
pub(super) fn read_follow_up(reader: &mut Reader<'_>) -> Result<Option<u64>, DecodeError> {
    if !reader.ahead().starts_with(&ONE_REPLICA) {
        return Ok(None);
    }
    let mut ahead = reader.clone();
    ahead.take(ONE_REPLICA.len())?;
    let number = ahead.varint()?;
    if ahead.byte()? != ONE_EVENT || !is_at_single_event(&ahead) {
        return Ok(None);
    }
    *reader = ahead;
    Ok(Some(number))
}
