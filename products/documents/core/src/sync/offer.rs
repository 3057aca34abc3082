//! The *offer*, which precedes each version on a link and says whether its sender accepts the [stream](super::stream).
//!
//! An offer is sent as a presence message, because 0.9.0 closes a link that carries an unknown kind. The plain form,
//! a message of the kind [`OFFER`](super::message::OFFER), is read already, so that the next release can send it.

use quorate_base::codec::{DecodeError, Reader};

/// An empty presence list, followed by a space or a tab.
const WITH_STREAM: &[u8] = b"[] ";
const WITHOUT_STREAM: &[u8] = b"[]\t";

/// The flag of a plain offer whose sender accepts the stream.
const ACCEPTS_STREAM: u64 = 1;

/// Returns the content of the presence message that makes an offer.
pub(super) fn encode(accepts_stream: bool) -> &'static [u8] {
    if accepts_stream {
        WITH_STREAM
    } else {
        WITHOUT_STREAM
    }
}

/// Returns whether the sender of a presence message accepts the stream, or `None` if the message is not an offer.
pub(super) fn decode(content: &[u8]) -> Option<bool> {
    match content {
        WITH_STREAM => Some(true),
        WITHOUT_STREAM => Some(false),
        _ => None,
    }
}

/// Returns whether the sender of a plain offer accepts the stream. Unknown flags are ignored.
pub(super) fn decode_plain(content: &[u8]) -> Result<bool, DecodeError> {
    let mut reader = Reader::new(content);
    let flags = reader.varint()?;
    reader.finish()?;
    Ok(flags & ACCEPTS_STREAM != 0)
}
