//! The transport between the nodes of a group.

/// The form in which messages reach their receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wire {
    /// The receiver gets the sender's value, and shares its payloads.
    Direct,
    /// The sender encodes each message with a checksum. The receiver verifies and decodes it.
    Encoded,
}

/// Appends a CRC-32, for the libraries whose format has no checksum.
#[cfg(feature = "peers")]
pub(super) fn seal(frame: &mut Vec<u8>) {
    let checksum = crc32fast::hash(frame);
    frame.extend_from_slice(&checksum.to_le_bytes());
}

/// Returns the message in a frame that [`seal`] finished, or `None` if the frame is damaged.
#[cfg(feature = "peers")]
pub(super) fn verified(frame: &[u8]) -> Option<&[u8]> {
    let (message, checksum) = std::hint::black_box(frame).split_last_chunk()?;
    (crc32fast::hash(message) == u32::from_le_bytes(*checksum)).then_some(message)
}
