//! Packets on an authenticated connection.
//!
//! A packet is a type byte, the length of its contents in 4 big-endian bytes, the contents, and a tag. The tag is the
//! first half of an HMAC-SHA256 over the packet's number and all of that, so a packet cannot be forged, changed,
//! dropped or replayed. Only TLS encrypts them.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt, AsyncWrite, AsyncWriteExt};

pub(crate) const TAG_BYTES: usize = 16;
/// A large packet is hashed in parts of this size, so that other tasks can run in between.
pub(crate) const BUFFER_BYTES: usize = 128 << 10;
/// Twice the largest command.
const MAX_CONTENTS_BYTES: usize = 32 << 20;

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Packet {
    pub(crate) kind: u8,
    pub(crate) contents: Vec<u8>,
}

impl Packet {
    pub(crate) async fn write(
        &self,
        output: &mut (impl AsyncWrite + Unpin),
        key: &mut Key,
    ) -> io::Result<()> {
        let length = u32::try_from(self.contents.len()).map_err(invalid)?;
        let mut header = [self.kind; 5];
        header[1..].copy_from_slice(&length.to_be_bytes());
        let mut tag = key.next();
        for part in std::iter::once(&header[..]).chain(self.contents.chunks(BUFFER_BYTES)) {
            tag.0.update(part);
            output.write_all(part).await?;
        }
        output.write_all(&tag.finish()).await
    }

    /// Reads a packet, and sets `has_heard` whenever a part of it arrives.
    pub(crate) async fn read(
        input: &mut (impl AsyncBufRead + Unpin),
        key: &mut Key,
        has_heard: &AtomicBool,
    ) -> io::Result<Self> {
        let (mut header, mut tag) = ([0; 5], key.next());
        input.read_exact(&mut header).await?;
        has_heard.store(true, Ordering::Relaxed);
        tag.0.update(&header);
        let [kind, length @ ..] = header;
        let length = u32::from_be_bytes(length) as usize;
        if length > MAX_CONTENTS_BYTES {
            return Err(invalid(format!("a packet of {length} bytes is too large")));
        }
        let mut contents = Vec::with_capacity(length.min(BUFFER_BYTES));
        while contents.len() < length {
            let buffer = input.fill_buf().await?;
            let count = buffer.len().min(length - contents.len());
            if count == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            has_heard.store(true, Ordering::Relaxed);
            tag.0.update(&buffer[..count]);
            contents.extend_from_slice(&buffer[..count]);
            input.consume(count);
        }
        let mut received = [0; TAG_BYTES];
        input.read_exact(&mut received).await?;
        tag.verify(&received)?;
        Ok(Self { kind, contents })
    }
}

/// The key of one direction of a connection, with the number of tags that it has made.
#[derive(Debug)]
pub(crate) struct Key {
    mac: Hmac<Sha256>,
    count: u64,
}

impl Key {
    pub(crate) fn new(bytes: &[u8]) -> Self {
        let mac = keyed(bytes);
        Self { mac, count: 0 }
    }

    /// Starts the tag of the next packet.
    pub(crate) fn next(&mut self) -> Tag {
        self.count += 1;
        Tag(self.mac.clone().chain_update(self.count.to_be_bytes()))
    }
}

pub(crate) struct Tag(Hmac<Sha256>);

impl Tag {
    pub(crate) fn finish(self) -> [u8; TAG_BYTES] {
        let hash = self.0.finalize().into_bytes();
        std::array::from_fn(|at| hash[at])
    }

    /// Compares in constant time.
    pub(crate) fn verify(self, received: &[u8; TAG_BYTES]) -> io::Result<()> {
        self.0
            .verify_truncated_left(received)
            .map_err(|_| invalid("authentication failed; check that all nodes use the same secret"))
    }
}

pub(crate) fn keyed(key: &[u8]) -> Hmac<Sha256> {
    Hmac::new_from_slice(key).expect("HMAC accepts keys of any length")
}

/// Returns the error for a peer that breaks the protocol.
pub(crate) fn invalid(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn packet() -> Packet {
        let (kind, contents) = (7, b"contents".to_vec());
        Packet { kind, contents }
    }

    async fn written() -> Vec<u8> {
        let (mut bytes, mut key) = (Vec::new(), Key::new(b"key"));
        packet().write(&mut bytes, &mut key).await.unwrap();
        bytes
    }

    async fn read(mut bytes: &[u8], key: &mut Key) -> io::Result<Packet> {
        Packet::read(&mut bytes, key, &AtomicBool::default()).await
    }

    #[tokio::test]
    async fn a_packet_is_accepted_once() {
        let (bytes, mut key) = (written().await, Key::new(b"key"));
        assert_eq!(read(&bytes, &mut key).await.unwrap(), packet());
        assert!(read(&bytes, &mut key).await.is_err());
    }

    #[tokio::test]
    async fn every_byte_is_authenticated() {
        for at in 0..written().await.len() {
            let mut bytes = written().await;
            bytes[at] ^= 1;
            assert!(read(&bytes, &mut Key::new(b"key")).await.is_err(), "{at}");
        }
    }

    #[tokio::test]
    async fn an_oversized_packet_is_rejected_by_its_header() {
        let error = read(&[0, 2, 0, 0, 1], &mut Key::new(b"key")).await;
        assert_eq!(error.unwrap_err().kind(), io::ErrorKind::InvalidData);
    }
}
