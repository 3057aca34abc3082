//! The message between two nodes: an envelope with any number of parts.
//!
//! Each part has a kind and a length. A reader skips the kinds that it does not know, and any fields after those that
//! it does. A heartbeat lists the kinds that its sender reads. So a later release can add both.

use alloc::vec::Vec;

use quorate_base::codec::{self, DecodeError, Kind, Reader, put_bytes, put_varint};
use quorate_crdt::internal::encoding::{put_vector, read_hash, read_vector};
use quorate_crdt::{Delta, EncodingError, Epoch, VersionVector};
use quorate_replica::Digest;
use quorate_replica::internal::change_log::checksum;

/// The size of a frame's header and checksum.
const FRAME_BYTES: usize = 8;

const HEARTBEAT: u64 = 0;
const REPORT: u64 = 1;
const DIGEST: u64 = 2;
const DELTA: u64 = 3;
const PING: u64 = 4;
const PONG: u64 = 5;
const OFFER: u64 = 6;
const WANT: u64 = 7;
const FRAGMENT: u64 = 8;
const ENDED: u64 = 9;
/// One bit for each kind that this release reads.
const KINDS: u64 = (2 << ENDED) - 1;

/// Identifies a sending and a receiving process.
pub(super) type ConnectionId = [u8; 4];

/// The contents of a received envelope.
#[derive(Debug)]
pub(super) struct Unpacked<'a> {
    pub(super) cluster: &'a [u8],
    /// Only a heartbeat counts without the right one.
    pub(super) connection: ConnectionId,
    pub(super) parts: Vec<Part<'a>>,
}

#[derive(Debug)]
pub(super) enum Part<'a> {
    Heartbeat(Heartbeat),
    Report(Report),
    Digest(Digest),
    Delta(Delta),
    Ping {
        round: u64,
    },
    Pong {
        round: u64,
    },
    /// The receiver lacks more than fits into a delta.
    Offer,
    Want(Want),
    Fragment(Fragment<'a>),
    /// The sender has ended the transfers up to these numbers: those that it fetched, and those that it served.
    Ended {
        fetched: u64,
        served: u64,
    },
}

#[derive(Debug)]
pub(super) struct Heartbeat {
    pub(super) session: u64,
    /// Counts the session's heartbeats to this peer.
    pub(super) serial: u64,
    /// The session and the serial of each process with the receiver's ID that was heard since the last heartbeat.
    pub(super) echoes: Vec<(u64, u64)>,
}

/// An acknowledgement of the sender's durable version.
#[derive(Debug)]
pub(super) struct Report {
    /// The number of events in that version.
    pub(super) total: u64,
    /// Its counters that have changed recently, or all.
    pub(super) counters: VersionVector,
    pub(super) is_ready: bool,
    /// Whether the sender has missed a report, and needs all counters.
    pub(super) wants_all: bool,
}

/// Requests a transfer, or more of it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Want {
    /// The number that the fetching process has given it.
    pub(super) transfer: u64,
    /// The first fragment that has not been read.
    pub(super) next: u64,
    /// One bit for each fragment from there on that has arrived.
    pub(super) held: u128,
    /// The serial of the last heartbeat that has arrived.
    pub(super) heard: u64,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Fragment<'a> {
    pub(super) transfer: u64,
    /// The number that the serving process has given its snapshot.
    pub(super) snapshot: u64,
    pub(super) index: u64,
    pub(super) bytes: &'a [u8],
}

/// Puts parts into as few envelopes as their size allows.
pub(super) struct Packer {
    /// The cluster's name and the connection ID.
    header: Vec<u8>,
    open: Vec<u8>,
    usual_bytes: usize,
    closed: Vec<Vec<u8>>,
}

impl<'a> Unpacked<'a> {
    pub(super) fn decode(bytes: &'a [u8]) -> Result<Self, EncodingError> {
        let mut reader = codec::unframe(Kind::TagEnvelope, bytes)?;
        let mut envelope = Self {
            cluster: reader.bytes()?,
            connection: [0; 4],
            parts: Vec::new(),
        };
        envelope
            .connection
            .copy_from_slice(reader.take(size_of::<ConnectionId>())?);
        while reader.rest() > 0 {
            envelope.parts.extend(Part::decode(
                reader.varint()?,
                Reader::new(reader.bytes()?),
            )?);
        }
        Ok(envelope)
    }
}

impl<'a> Part<'a> {
    fn decode(kind: u64, mut reader: Reader<'a>) -> Result<Option<Self>, EncodingError> {
        Ok(Some(match kind {
            HEARTBEAT => {
                let [_kinds, session, serial] = read_numbers(&mut reader)?;
                let echoes =
                    (0..reader.count(2)?).map(|_| read_numbers(&mut reader).map(Into::into));
                Self::Heartbeat(Heartbeat {
                    session,
                    serial,
                    echoes: echoes.collect::<Result<_, _>>()?,
                })
            }
            REPORT => {
                let [flags, total] = read_numbers(&mut reader)?;
                let counters = read_vector(&mut reader)?;
                Self::Report(Report {
                    total,
                    counters,
                    is_ready: flags & 1 != 0,
                    wants_all: flags & 2 != 0,
                })
            }
            DIGEST => Self::Digest(Digest {
                epoch: Epoch(0),
                context: read_hash(&mut reader)?,
                live: read_hash(&mut reader)?,
            }),
            DELTA => Self::Delta(Delta::decode(reader.bytes()?)?),
            PING => Self::Ping {
                round: reader.varint()?,
            },
            PONG => Self::Pong {
                round: reader.varint()?,
            },
            OFFER => Self::Offer,
            WANT => {
                let [transfer, next, heard] = read_numbers(&mut reader)?;
                let held =
                    u128::from(read_hash(&mut reader)?) | u128::from(read_hash(&mut reader)?) << 64;
                Self::Want(Want {
                    transfer,
                    next,
                    held,
                    heard,
                })
            }
            FRAGMENT => {
                let [transfer, snapshot, index] = read_numbers(&mut reader)?;
                Self::Fragment(Fragment {
                    transfer,
                    snapshot,
                    index,
                    bytes: reader.bytes()?,
                })
            }
            ENDED => Self::Ended {
                fetched: reader.varint()?,
                served: reader.varint()?,
            },
            _ => return Ok(None),
        }))
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let mut fields = Vec::with_capacity(64);
        let kind = self.put_fields(&mut fields);
        let mut part = Vec::with_capacity(fields.len() + 8);
        put_varint(&mut part, kind);
        put_bytes(&mut part, &fields);
        part
    }

    /// Returns the kind.
    fn put_fields(&self, out: &mut Vec<u8>) -> u64 {
        match self {
            Self::Heartbeat(beat) => {
                put_numbers(
                    out,
                    [KINDS, beat.session, beat.serial, beat.echoes.len() as u64],
                );
                put_numbers(
                    out,
                    beat.echoes
                        .iter()
                        .flat_map(|&(session, serial)| [session, serial]),
                );
                HEARTBEAT
            }
            Self::Report(report) => {
                put_numbers(
                    out,
                    [
                        u64::from(report.is_ready) | u64::from(report.wants_all) << 1,
                        report.total,
                    ],
                );
                put_vector(out, &report.counters);
                REPORT
            }
            Self::Digest(digest) => {
                out.extend(
                    [digest.context, digest.live]
                        .map(u64::to_le_bytes)
                        .as_flattened(),
                );
                DIGEST
            }
            Self::Delta(delta) => {
                put_bytes(out, &delta.encode());
                DELTA
            }
            Self::Ping { round } => {
                put_varint(out, *round);
                PING
            }
            Self::Pong { round } => {
                put_varint(out, *round);
                PONG
            }
            Self::Offer => OFFER,
            Self::Want(want) => {
                put_numbers(out, [want.transfer, want.next, want.heard]);
                out.extend(want.held.to_le_bytes());
                WANT
            }
            Self::Fragment(fragment) => {
                put_numbers(out, [fragment.transfer, fragment.snapshot, fragment.index]);
                put_bytes(out, fragment.bytes);
                FRAGMENT
            }
            Self::Ended { fetched, served } => {
                put_numbers(out, [*fetched, *served]);
                ENDED
            }
        }
    }
}

impl Packer {
    pub(super) fn new(cluster: &str, connection: ConnectionId, usual_bytes: usize) -> Self {
        let mut header = Vec::with_capacity(cluster.len() + 16);
        put_bytes(&mut header, cluster.as_bytes());
        header.extend(connection);
        Self {
            header,
            open: Vec::new(),
            usual_bytes,
            closed: Vec::new(),
        }
    }

    /// The size of an envelope without its parts.
    pub(super) fn overhead(&self) -> usize {
        FRAME_BYTES + self.header.len()
    }

    /// Adds encoded parts, which stay together.
    pub(super) fn add(&mut self, parts: &[u8]) {
        if self.open.len() + parts.len() > self.usual_bytes {
            self.close();
        }
        self.open.extend_from_slice(parts);
    }

    pub(super) fn close(&mut self) {
        if !self.open.is_empty() {
            let mut envelope = Vec::with_capacity(self.overhead() + self.open.len());
            codec::frame_into(&mut envelope, Kind::TagEnvelope, |out| {
                out.extend_from_slice(&self.header);
                out.append(&mut self.open);
            });
            self.closed.push(envelope);
        }
    }

    pub(super) fn finish(mut self) -> Vec<Vec<u8>> {
        self.close();
        self.closed
    }
}

pub(super) fn connection_id(sender: u64, receiver: u64) -> ConnectionId {
    checksum([sender, receiver].map(u64::to_le_bytes).as_flattened())
}

fn put_numbers(out: &mut Vec<u8>, numbers: impl IntoIterator<Item = u64>) {
    for number in numbers {
        put_varint(out, number);
    }
}

fn read_numbers<const N: usize>(reader: &mut Reader<'_>) -> Result<[u64; N], DecodeError> {
    let mut numbers = [0; N];
    for number in &mut numbers {
        *number = reader.varint()?;
    }
    Ok(numbers)
}
