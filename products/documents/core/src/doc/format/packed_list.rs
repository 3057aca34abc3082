//! The plain items of one list as entropy-coded columns, in the order of their IDs.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::entropy::{Coded, put_coded};
use quorate_base::codec::{Reader, put_bytes, put_varint, unzigzag, zigzag};
use quorate_crdt::internal::event::{BufferedEvent, LiveBuffer};
use quorate_crdt::internal::path::{END, check_segments, common_prefix};
use quorate_crdt::text::{Span, order_of};
use quorate_crdt::{Dot, Path, PathRef, ReplicaId};

use crate::doc::paths::register::REGISTER;

/// The JSON of each item, preceded by [`NEXT`].
const VALUES: usize = 0;
/// How many more bytes an ID shares with the previous one than that did, and how many follow.
const SHARED: usize = 1;
const LENGTHS: usize = 2;
/// Those bytes: the first less the previous ID's, the last, and the others.
const FIRST_BYTES: usize = 3;
const LAST_BYTES: usize = 4;
const OTHER_BYTES: usize = 5;
/// Differences from the previous dot: of the replica's index in the version vector, and of the counter, with its low
/// byte apart.
const AUTHORS: usize = 6;
const LOW_COUNTERS: usize = 7;
const HIGH_COUNTERS: usize = 8;
/// Differences between the times, in the order of the dots.
const MILLISECONDS: usize = 9;
const MICROSECONDS: usize = 10;
const COLUMNS: usize = 11;

/// Neither occurs in JSON. The second also stands for the quotation marks on both sides.
const NEXT: u8 = 0;
const NEXT_STRING: u8 = 1;

/// The rest of an item's path, and the stamp that starts its payload.
const AFTER_ID: [u8; 7] = [END[0], END[1], REGISTER[0], REGISTER[1], REGISTER[2], 0, 0];
const STAMP_LEN: usize = 2;

/// An item to pack.
pub(in crate::doc) struct PlainItem<'a> {
    /// Its escaped path segment.
    pub(in crate::doc) id: &'a [u8],
    pub(in crate::doc) json: &'a [u8],
    pub(in crate::doc) dot: Dot,
    pub(in crate::doc) author: usize,
    pub(in crate::doc) at: Micros,
}

/// A list that has not been unpacked yet.
pub(in crate::doc) struct PackedList<'a> {
    pub(in crate::doc) path: Path,
    columns: [Coded<'a>; COLUMNS],
}

/// How many more bytes unpacking may produce.
pub(in crate::doc) struct Allowance(pub(in crate::doc) usize);

impl Allowance {
    pub(in crate::doc) fn spend(&mut self, bytes: usize) -> Option<()> {
        self.0 = self.0.checked_sub(bytes)?;
        Some(())
    }
}

/// Writes the items of a list, and returns what unpacking them will spend of the [`Allowance`].
pub(in crate::doc) fn put_list(
    out: &mut Vec<u8>,
    list: PathRef<'_>,
    items: &[PlainItem<'_>],
) -> usize {
    let (mut columns, mut dots, mut spent) = ([const { Vec::new() }; COLUMNS], Vec::new(), 0);
    let (mut previous, mut numbers) = (&[][..], [0_u64; COLUMNS]);
    let mut difference = |column: usize, number: u64| {
        number.wrapping_sub(core::mem::replace(&mut numbers[column], number))
    };
    for item in items {
        let values: &mut Vec<u8> = &mut columns[VALUES];
        let is_joined = values
            .pop_if(|last| *last == b'"' && item.json[0] == b'"')
            .is_some();
        values.push(if is_joined { NEXT_STRING } else { NEXT });
        values.extend_from_slice(&item.json[is_joined.into()..]);
        let shared = common_prefix(previous, item.id);
        put_varint(
            &mut columns[SHARED],
            zigzag(difference(SHARED, shared as u64)),
        );
        put_varint(&mut columns[LENGTHS], (item.id.len() - shared) as u64);
        for index in shared..item.id.len() {
            let (column, base) = byte_of_id(previous, shared, index, item.id.len());
            columns[column].push(item.id[index].wrapping_sub(base));
        }
        previous = item.id;
        put_varint(
            &mut columns[AUTHORS],
            zigzag(difference(AUTHORS, item.author as u64)),
        );
        let counter = zigzag(difference(LOW_COUNTERS, item.dot.counter));
        columns[LOW_COUNTERS].push(counter.to_le_bytes()[0]);
        put_varint(&mut columns[HIGH_COUNTERS], counter >> 8);
        dots.push(Span::of(item.dot));
        spent += list.as_bytes().len() + item.id.len();
    }
    for index in order_of(&dots) {
        let elapsed = difference(MILLISECONDS, items[index].at.0).cast_signed();
        put_varint(
            &mut columns[MILLISECONDS],
            zigzag((elapsed / 1_000).cast_unsigned()),
        );
        put_varint(
            &mut columns[MICROSECONDS],
            zigzag((elapsed % 1_000).cast_unsigned()),
        );
    }
    put_bytes(out, list.as_bytes());
    for column in &columns {
        put_coded(out, column);
        spent += column.len();
    }
    spent
}

impl<'a> PackedList<'a> {
    pub(in crate::doc) fn read(reader: &mut Reader<'a>, allowance: &mut Allowance) -> Option<Self> {
        let (path, mut columns) = (
            Path::from_bytes(reader.bytes().ok()?).ok()?,
            [Coded::default(); COLUMNS],
        );
        for column in &mut columns {
            *column = Coded::read(reader)?;
            allowance.spend(column.len)?;
        }
        Some(Self { path, columns })
    }

    /// The values, each preceded by a comma.
    pub(in crate::doc) fn json(&self) -> Option<String> {
        String::from_utf8(self.values(b',')?).ok()
    }

    /// Appends the items as events. `replicas` are those of the version vector.
    pub(in crate::doc) fn unpack(
        &self,
        replicas: &[ReplicaId],
        allowance: &mut Allowance,
        LiveBuffer { bytes, events }: &mut LiveBuffer,
    ) -> Option<()> {
        let mut decoded = [const { Vec::new() }; COLUMNS];
        let mut columns = Vec::new();
        for (index, bytes) in decoded.iter_mut().enumerate() {
            *bytes = if index == VALUES {
                self.values(NEXT)?
            } else {
                self.columns[index].decode()?
            };
            columns.push(Reader::new(bytes));
        }
        let mut numbers = [0_u64; COLUMNS];
        let mut sum = |column: usize, difference: u64| {
            numbers[column] = numbers[column].wrapping_add(unzigzag(difference));
            numbers[column]
        };
        // The previous item's path and the start of its payload. The next ID overwrites it from where they differ.
        let mut head = self.path.as_bytes().to_vec();
        let (start, mut len, mut dots, first) = (head.len(), 0, Vec::new(), events.len());
        for json in columns[VALUES]
            .ahead()
            .get(1..)?
            .split(|&byte| byte == NEXT)
        {
            let shared = usize::try_from(sum(SHARED, number(&mut columns, SHARED)?))
                .ok()
                .filter(|&shared| shared <= len)?;
            head.truncate(start + len);
            len = shared.checked_add(usize::try_from(number(&mut columns, LENGTHS)?).ok()?)?;
            allowance.spend(start.saturating_add(len))?;
            head.resize(start + len + AFTER_ID.len(), 0);
            let (id, after_id) = head[start..].split_last_chunk_mut()?;
            *after_id = AFTER_ID;
            for index in shared..len {
                let (column, base) = byte_of_id(id, shared, index, len);
                id[index] = columns[column].byte().ok()?.wrapping_add(base);
            }
            let author = usize::try_from(sum(AUTHORS, number(&mut columns, AUTHORS)?)).ok()?;
            let counter = number(&mut columns, HIGH_COUNTERS)? << 8
                | u64::from(columns[LOW_COUNTERS].byte().ok()?);
            let dot = Dot::new(*replicas.get(author)?, sum(LOW_COUNTERS, counter));
            dots.push(Span::of(dot));
            check_segments(&head[start..start + len + END.len()]).ok()?;
            bytes.extend_from_slice(&head);
            bytes.extend_from_slice(json);
            events.push(BufferedEvent {
                dot,
                at: Micros::ZERO,
                path_len: head.len() - STAMP_LEN,
                payload_len: STAMP_LEN + json.len(),
            });
        }
        for index in order_of(&dots) {
            let millis = sum(MILLISECONDS, number(&mut columns, MILLISECONDS)?);
            let micros = sum(MICROSECONDS, number(&mut columns, MICROSECONDS)?);
            events[first + index].at = Micros(millis.wrapping_mul(1_000).wrapping_add(micros));
        }
        Some(())
    }

    fn values(&self, separator: u8) -> Option<Vec<u8>> {
        let coded = self.columns[VALUES].decode()?;
        let (mut values, mut len) = (alloc::vec![b'"'; 3 * coded.len()], 0);
        let slots = &mut values[..];
        for &byte in &coded {
            let quote = usize::from(byte == NEXT_STRING);
            slots[len + quote] = if byte <= NEXT_STRING { separator } else { byte };
            len += 1 + 2 * quote;
        }
        values.truncate(len);
        Some(values)
    }
}

fn number(columns: &mut [Reader<'_>], column: usize) -> Option<u64> {
    columns[column].varint().ok()
}

/// The column of a byte of an ID, and what is subtracted from the byte.
fn byte_of_id(previous: &[u8], shared: usize, index: usize, len: usize) -> (usize, u8) {
    if index == shared {
        (FIRST_BYTES, previous.get(index).copied().unwrap_or(0))
    } else if index + 1 == len {
        (LAST_BYTES, 0)
    } else {
        (OTHER_BYTES, 0)
    }
}
