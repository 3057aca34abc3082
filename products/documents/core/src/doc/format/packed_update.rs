//! Packed updates: the encoding in which stores and connections carry large updates.
//!
//! ```text
//! body = unpacked size, number of lists, list…, rest, padding
//! ```
//!
//! `rest` is the update without the packed items, compressed and entropy-coded. The frame has the kind of that update.

use alloc::vec::Vec;

use quorate_base::codec::entropy::{Coded, put_coded};
use quorate_base::codec::{self, DecodeError, Reader, put_varint};
use quorate_crdt::internal::event::LiveBuffer;
use quorate_crdt::internal::path::order_of;
use quorate_crdt::text::{Span, Spans, sort_by_dot};
use quorate_crdt::{Answer, Delta, EncodingError, FullState, Live, Path, PathRef, Update};

use super::packed::{EXPANSION, FEWEST_ITEMS, MALFORMED, plain_item, replicas_of};
use super::packed_list::{Allowance, PackedList, PlainItem, put_list};
use crate::doc::Doc;

/// A shorter update does not repay the table of the entropy coder.
const FEWEST_BYTES: usize = 1_024;

/// A packed update whose checksum was verified.
pub(crate) struct PackedUpdate<'a> {
    /// The most bytes that unpacking produces.
    pub(crate) size: usize,
    body: Reader<'a>,
}

/// The lists of a packed update, which belong into the rest of it.
pub(crate) struct PackedItems<'a> {
    lists: Vec<PackedList<'a>>,
    allowance: Allowance,
}

impl Doc {
    /// Packs an encoded update or sync response of this document, if that saves a quarter of it.
    pub(crate) fn pack_update(&self, update: Vec<u8>) -> Vec<u8> {
        if update.len() < FEWEST_BYTES {
            return update;
        }
        let (mut lists, mut count, mut size) = (Vec::new(), 0, 0);
        let mut take = |update: &mut Update| {
            (count, size) = take_items(update, &mut lists);
        };
        let rest = match self.has_plain_list() {
            true if Answer::is_answer(&update) => Answer::decode(&update).ok().map(|mut answer| {
                take(&mut answer.update);
                answer.encode()
            }),
            true => Update::decode(&update).ok().map(|mut update| {
                take(&mut update);
                update.encode()
            }),
            false => None,
        };
        let without_lists = frame(update.clone(), 0, &[], 0);
        // Columns suit short values. Long ones that repeat each other compress better in the rest.
        let with_lists = rest
            .filter(|_| count > 0)
            .map(|rest| frame(rest, count, &lists, size));
        let packed = with_lists
            .filter(|packed| packed.len() <= without_lists.len())
            .unwrap_or(without_lists);
        // A smaller gain is not worth the time to unpack it.
        if packed.len() <= update.len() - update.len() / 4 {
            packed
        } else {
            update
        }
    }

    /// Whether an update may have items to pack. Finding them takes as long as encoding it, so this looks at a sample.
    fn has_plain_list(&self) -> bool {
        self.lists.under(&Path::root()).any(|(path, items)| {
            let mut sample = self.store.live_under(path).take(FEWEST_ITEMS / 8);
            items.len() >= FEWEST_ITEMS
                && sample
                    .any(|event| plain_item(path.as_ref(), event, &[event.dot.replica]).is_some())
        })
    }
}

impl<'a> PackedUpdate<'a> {
    /// Returns `None` for bytes in any other encoding.
    pub(crate) fn open(bytes: &'a [u8]) -> Result<Option<Self>, DecodeError> {
        let is_update = |kind: &&u8| **kind != codec::Kind::Image as u8;
        let kind = bytes.get(2).filter(is_update);
        let Some(mut body) =
            kind.map_or(Ok(None), |&kind| codec::unframe_packed_as(kind, bytes))?
        else {
            return Ok(None);
        };
        let most = body.rest().saturating_mul(EXPANSION);
        let size = usize::try_from(body.varint()?).ok();
        let size = size.filter(|&size| size <= most).ok_or(MALFORMED)?;
        Ok(Some(Self { size, body }))
    }

    /// Returns the encoded update without its packed items, and those.
    pub(crate) fn unpack(mut self) -> Result<(Vec<u8>, PackedItems<'a>), DecodeError> {
        let (mut allowance, mut lists) = (Allowance(self.size), Vec::new());
        for _ in 0..self.body.varint()? {
            lists.push(PackedList::read(&mut self.body, &mut allowance).ok_or(MALFORMED)?);
        }
        let rest = Coded::read(&mut self.body).filter(|rest| rest.len <= allowance.0);
        let rest = rest.and_then(Coded::decode).ok_or(MALFORMED)?;
        let rest = codec::expand_within(&rest, allowance.0)?.into_owned();
        allowance.spend(rest.len()).ok_or(MALFORMED)?;
        Ok((rest, PackedItems { lists, allowance }))
    }
}

impl PackedItems<'_> {
    /// Adds the items to the rest of their update, and validates the result.
    pub(crate) fn add_to(mut self, update: &mut Update) -> Result<(), EncodingError> {
        if self.lists.is_empty() {
            return Ok(());
        }
        let (replicas, mut items) = (replicas_of(update.context()), LiveBuffer::default());
        for list in &self.lists {
            list.unpack(&replicas, &mut self.allowance, &mut items)
                .ok_or(MALFORMED)?;
        }
        let (Update::Delta(Delta { live, .. }) | Update::Full(FullState { live, .. })) = update;
        let mut unpacked = Vec::new();
        items.append_to(&mut unpacked);
        for &event in &unpacked {
            live.push(event.into());
        }
        sort_by_dot(live);
        Ok(match update {
            Update::Delta(delta) => delta.validate_shape(),
            Update::Full(full) => full.validate_shape(),
        }?)
    }
}

/// A packed update of `count` lists, which unpack to `size` bytes, and the encoded rest.
fn frame(rest: Vec<u8>, count: u64, lists: &[u8], size: usize) -> Vec<u8> {
    let kind = rest[2];
    let size = size + rest.len();
    let mut body = Vec::new();
    put_varint(&mut body, size as u64);
    put_varint(&mut body, count);
    body.extend_from_slice(lists);
    put_coded(&mut body, &codec::compact(rest));
    body.resize(body.len().max(size.div_ceil(EXPANSION)), 0);
    codec::frame_packed_as(kind, &body)
}

/// Moves the plain items of long lists from an update to `out`. Returns the number of lists, and their unpacked size.
fn take_items(update: &mut Update, out: &mut Vec<u8>) -> (u64, usize) {
    let replicas = replicas_of(update.context());
    let (Update::Delta(Delta { live, .. }) | Update::Full(FullState { live, .. })) = update;
    let mut paths = Vec::new();
    for event in &*live {
        paths.push(event.path.as_bytes());
    }
    let (mut count, mut size, mut dots) = (0, 0, Vec::new());
    let (mut list, mut items) = (PathRef::trusted(&[]), Vec::<PlainItem<'_>>::new());
    let order = order_of(&paths);
    // The turn after the last event writes the last list.
    for turn in 0..=order.len() {
        let event = order.get(turn).map(|&index| Live::from(&live[index]));
        let next = event.map_or(list, |event| event.path.above(2));
        let item = event.and_then(|event| plain_item(next, event, &replicas));
        if event.is_none() || item.is_some() && next != list {
            if items.len() >= FEWEST_ITEMS {
                (count, size) = (count + 1, size + put_list(out, list, &items));
                for item in &items {
                    dots.push(Span::of(item.dot));
                }
            }
            items.clear();
            list = next;
        }
        if let Some(item) = item {
            items.push(item);
        }
    }
    let dots = Spans::new(&dots);
    live.retain(|event| !dots.has(event.dot));
    (count, size)
}
