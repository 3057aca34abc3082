//! The message that a session carries most of the time: the next event of one replica, and nothing else.
//!
//! It says the same in the same bytes as any other message. But where so little is new, the lists for what might be
//! take longer than the event.

use alloc::vec::Vec;

use super::single::{is_single, put_single};
use super::times::Clock;
use crate::Live;
use crate::codec::{DecodeError, Reader, Sink as _, put_varint};

/// No flags, and one replica of which there is news.
const ONE_REPLICA: [u8; 2] = [0, 1];
/// So many of its events are new.
const ONE_EVENT: u8 = 1;

/// Writes all behind the number of the message. `name` is the number of the event's replica.
pub(super) fn put_follow_up(out: &mut Vec<u8>, name: u64, live: &Live<'_>, clock: &mut Clock) {
    out.put(&ONE_REPLICA);
    put_varint(out, name);
    out.put(&[ONE_EVENT]);
    put_single(out, None, 0, live, clock);
}

/// Reads up to the event, and returns the number of its replica. `None`, and nothing is read, of another message.
#[inline]
pub(super) fn read_follow_up(reader: &mut Reader<'_>) -> Result<Option<u64>, DecodeError> {
    if !reader.ahead().starts_with(&ONE_REPLICA) {
        return Ok(None);
    }
    let mut ahead = reader.clone();
    ahead.take(ONE_REPLICA.len())?;
    let name = ahead.varint()?;
    if ahead.byte()? != ONE_EVENT || !is_single(&ahead) {
        return Ok(None);
    }
    *reader = ahead;
    Ok(Some(name))
}
