//! The encoding of a [`Piece`]: one part of a store's snapshot, which is sent in parts of a bounded size.
//!
//! A piece has no checksum, because the enclosing log or message has one.

use alloc::vec::Vec;

use super::error::EncodingError;
use super::replicas::{put_replica, put_vector, read_replica, read_vector};
use crate::Delta;
use crate::codec::{DecodeError, Reader, put_varint};
use crate::store::Piece;
use crate::text::Span;

const BEGIN: u8 = 0;
const GAPS: u8 = 1;
const EVENTS: u8 = 2;
const END: u8 = 3;

impl Piece {
    pub fn is_begin(bytes: &[u8]) -> bool {
        bytes.first() == Some(&BEGIN)
    }

    pub fn is_end(bytes: &[u8]) -> bool {
        bytes == [END]
    }

    pub fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        match self {
            Self::Begin {
                since,
                upto,
                horizon,
                events,
            } => {
                out.push(BEGIN);
                for vector in [since, upto, horizon] {
                    put_vector(&mut out, vector);
                }
                put_varint(&mut out, *events);
            }
            Self::Gaps(gaps) => {
                out.push(GAPS);
                put_gaps(&mut out, gaps);
            }
            Self::Events(delta) => {
                out.push(EVENTS);
                out.extend(delta.encode());
            }
            Self::End => out.push(END),
        }
        out
    }

    #[doc(hidden)]
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        let mut reader = Reader::new(bytes);
        let piece = match reader.byte()? {
            BEGIN => Self::Begin {
                since: read_vector(&mut reader)?,
                upto: read_vector(&mut reader)?,
                horizon: read_vector(&mut reader)?,
                events: reader.varint()?,
            },
            GAPS => Self::Gaps(read_gaps(&mut reader)?),
            EVENTS => Self::Events(Delta::decode(reader.take(reader.rest())?)?),
            END => Self::End,
            _ => return Err(Reader::bad_value(0, "a kind of piece").into()),
        };
        reader.finish()?;
        Ok(piece)
    }
}

/// Writes gaps: sorted ranges of dots whose events are not live. The ranges are grouped by replica. Each is written as
/// the number of counters since the previous range, and its length minus one.
fn put_gaps(out: &mut Vec<u8>, gaps: &[Span]) {
    for run in gaps.chunk_by(|a, b| a.replica == b.replica) {
        put_replica(out, run[0].replica);
        put_varint(out, run.len() as u64);
        let mut previous = 0;
        for gap in run {
            put_varint(out, gap.first - previous - 1);
            put_varint(out, gap.last - gap.first);
            previous = gap.last;
        }
    }
}

fn read_gaps(reader: &mut Reader<'_>) -> Result<Vec<Span>, DecodeError> {
    let mut gaps = Vec::new();
    while reader.rest() > 0 {
        let replica = read_replica(reader)?;
        let mut last = 0_u64;
        for _ in 0..reader.count(2)? {
            let overflow = Reader::bad_value(reader.offset(), "a 64-bit counter");
            let first = last
                .checked_add(reader.varint()?)
                .and_then(|it| it.checked_add(1))
                .ok_or(overflow)?;
            last = first.checked_add(reader.varint()?).ok_or(overflow)?;
            gaps.push(Span {
                replica,
                first,
                last,
            });
        }
    }
    Ok(gaps)
}
