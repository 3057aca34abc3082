//! A fast path for the most common session message, the *follow-up*, which holds only the next event of one replica.
//!
//! It produces the same bytes as the general encoder, whose tables and lists take longer to set up than one event takes
//! to write.

use alloc::vec::Vec;

use super::single::{is_at_single_event, put_single_event};
use super::times::TimeBase;
use crate::Live;
use crate::codec::{DecodeError, Reader, Sink as _, put_varint};

/// The start of the message: no flags, and a table of one replica.
const ONE_REPLICA: [u8; 2] = [0, 1];
/// The difference between `upto` and `since` for that replica.
const ONE_EVENT: u8 = 1;

/// Writes everything after the message number. `number` is the session's number for the event's replica.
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
