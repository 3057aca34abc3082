//! The kinds of message, which are the steps of a transfer, read as the format's documentation describes them.

use quorate::codec::Reader;
use quorate::crdt::SyncMessage;

/// The last six are in the order of their numbers.
pub(super) const UNNAMED: [&str; 10] = [
    "delta", "state", "digest", "ack", "ping", "pong", "offer", "accept", "done", "hello",
];
/// The parts of an envelope, in the order of their numbers.
pub(super) const NAMED: [&str; 10] = [
    "heartbeat",
    "report",
    "named digest",
    "named delta",
    "named ping",
    "named pong",
    "named offer",
    "want",
    "fragment",
    "ended",
];

pub(super) type Part = (usize, Vec<u8>);

pub(super) fn kinds_of(bytes: &[u8]) -> Vec<&'static str> {
    let kind = match SyncMessage::decode(bytes) {
        Err(_) => {
            return split(bytes)
                .1
                .iter()
                .map(|(kind, _)| NAMED[*kind])
                .collect();
        }
        Ok(SyncMessage::Delta(_)) => 0,
        Ok(SyncMessage::Full(_)) => 1,
        Ok(SyncMessage::Digest(digest)) => {
            match digest.context.to_le_bytes().strip_prefix(b"QRsignl") {
                Some(&[number]) => 4 + usize::from(number - b'0'),
                _ => 2,
            }
        }
        Ok(_) => 3,
    };
    vec![UNNAMED[kind]]
}

/// Returns an envelope with other parts.
pub(super) fn edit(envelope: &[u8], change: impl FnOnce(&mut Vec<Part>)) -> Vec<u8> {
    let (header, mut parts) = split(envelope);
    change(&mut parts);
    let mut bytes = header.to_vec();
    for (kind, fields) in parts {
        quorate::codec::put_varint(&mut bytes, kind as u64);
        quorate::codec::put_bytes(&mut bytes, &fields);
    }
    bytes.extend(&xxhash_rust::xxh3::xxh3_64(&bytes).to_le_bytes()[..4]);
    bytes
}

fn split(envelope: &[u8]) -> (&[u8], Vec<Part>) {
    let (header, body) = envelope[..envelope.len() - 4].split_at(9 + usize::from(envelope[4]));
    let (mut reader, mut parts) = (Reader::new(body), Vec::new());
    while let Ok(kind) = reader.byte() {
        parts.push((kind.into(), reader.bytes().unwrap().into()));
    }
    (header, parts)
}
