//! The few messages of etcd's gRPC API that the benchmarks use. The field numbers are those of its `rpc.proto`.

use bytes::{Buf, BufMut, Bytes};
use h2::RecvStream;

use crate::Result;

pub(crate) const PUT: &str = "/etcdserverpb.KV/Put";
pub(crate) const RANGE: &str = "/etcdserverpb.KV/Range";
pub(crate) const STATUS: &str = "/etcdserverpb.Maintenance/Status";

/// Fields of `PutRequest` and `RangeRequest`.
pub(crate) const KEY: u64 = 1;
pub(crate) const VALUE: u64 = 2;
/// The first field of every response, and two of its own fields.
pub(crate) const HEADER: u64 = 1;
pub(crate) const MEMBER_ID: u64 = 2;
pub(crate) const REVISION: u64 = 3;
/// A field of `StatusResponse`.
pub(crate) const LEADER: u64 = 4;

/// The HTTP/2 flow-control windows, which are large enough never to limit a benchmark.
pub(crate) const WINDOW_BYTES: u32 = 16 << 20;

const VARINT: u64 = 0;
const LENGTH_DELIMITED: u64 = 2;
/// The compression flag and the length before each message.
const PREFIX_BYTES: usize = 5;

/// An encoded Protocol Buffers message.
#[derive(Debug, Default)]
pub(crate) struct Message(pub(crate) Vec<u8>);

impl Message {
    pub(crate) fn with_number(mut self, field: u64, number: u64) -> Self {
        self.put_varint(field << 3 | VARINT);
        self.put_varint(number);
        self
    }

    pub(crate) fn with_bytes(mut self, field: u64, bytes: &[u8]) -> Self {
        self.put_varint(field << 3 | LENGTH_DELIMITED);
        self.put_varint(bytes.len() as u64);
        self.0.extend_from_slice(bytes);
        self
    }

    /// Returns a numeric field, which is 0 if it is absent.
    pub(crate) fn number(&self, field: u64) -> u64 {
        self.find(field).map_or(0, |(number, _)| number)
    }

    pub(crate) fn bytes(&self, field: u64) -> &[u8] {
        self.find(field).map_or(&[], |(_, bytes)| bytes)
    }

    pub(crate) fn header(&self) -> Self {
        Self(self.bytes(HEADER).to_vec())
    }

    pub(crate) fn to_body(&self) -> Result<Bytes> {
        let mut body = Vec::with_capacity(PREFIX_BYTES + self.0.len());
        body.put_u8(0);
        body.put_u32(self.0.len().try_into()?);
        body.put_slice(&self.0);
        Ok(body.into())
    }

    pub(crate) async fn from_body(stream: &mut RecvStream) -> Result<Self> {
        let mut body = Vec::new();
        while let Some(data) = stream.data().await.transpose()? {
            stream.flow_control().release_capacity(data.len())?;
            body.extend_from_slice(&data);
        }
        body.drain(..PREFIX_BYTES.min(body.len()));
        Ok(Self(body))
    }

    fn put_varint(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number.to_le_bytes()[0] | 0x80);
            number >>= 7;
        }
        self.0.push(number.to_le_bytes()[0]);
    }

    fn find(&self, field: u64) -> Option<(u64, &[u8])> {
        let mut rest = &self.0[..];
        loop {
            let (tag, number) = (take_varint(&mut rest)?, take_varint(&mut rest)?);
            let bytes = match tag & 7 {
                VARINT => &[],
                LENGTH_DELIMITED => rest.split_off(..usize::try_from(number).ok()?)?,
                _ => return None,
            };
            if tag >> 3 == field {
                return Some((number, bytes));
            }
        }
    }
}

fn take_varint(bytes: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for shift in (0..64).step_by(7) {
        let byte = bytes.try_get_u8().ok()?;
        number |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}
