//! The packed image: the smallest encoding of a document.
//!
//! ```text
//! body = is in order, number of lists, list…, rest, padding
//! ```
//!
//! `rest` is the compact image without the packed items, entropy-coded. The first item of each list stays in it.

use alloc::vec::Vec;

use quorate_base::codec::entropy::{Coded, put_coded};
use quorate_base::codec::{self, DecodeError, Reader, put_varint};
use quorate_crdt::internal::event::LiveBuffer;
use quorate_crdt::internal::version_vector::position;
use quorate_crdt::text::{Span, Spans};
use quorate_crdt::{EncodingError, Live, Path, PathRef, ReplicaId, Store, VersionVector};

use super::packed_list::{Allowance, PackedList, PlainItem, put_list};
use crate::doc::Doc;
use crate::doc::paths::layout::{Held, ITEM};
use crate::doc::paths::register::REGISTER;

/// Shorter lists do not repay the tables of their columns.
pub(in crate::doc) const FEWEST_ITEMS: usize = 64;
/// An image is padded so that it unpacks to at most this many times its size.
pub(in crate::doc) const EXPANSION: usize = 32;

/// The parts of a packed image.
pub(in crate::doc) struct Packed<'a> {
    /// Whether each list consists of its first item, followed by the packed ones.
    pub(in crate::doc) is_in_order: bool,
    pub(in crate::doc) lists: Vec<PackedList<'a>>,
    pub(in crate::doc) rest: Vec<u8>,
    allowance: Allowance,
}

impl Doc {
    /// Encodes the document in its smallest format.
    ///
    /// Long lists of plain values take less than half the space that they take with
    /// [`encode_compact`](quorate_crdt::Replicated::encode_compact). [`load`](Self::load) reads the result, and
    /// releases without this method reject it. Like [`encode`](quorate_crdt::Replicated::encode), it leaves out the
    /// tombstones that would reveal deleted keys.
    pub fn encode_packed(&self) -> Vec<u8> {
        self.encode_packed_above(&self.horizon_for_copy())
    }

    /// The packed image without the tombstones within `horizon`.
    pub(crate) fn encode_packed_above(&self, horizon: &VersionVector) -> Vec<u8> {
        let image = self.pack(horizon, FEWEST_ITEMS);
        // Columns suit short values. Long ones that repeat each other compress better in the rest.
        if self
            .lists
            .under(&Path::root())
            .any(|(_, items)| items.len() > FEWEST_ITEMS)
            && image.len() > codec::compact(self.store.encode_above(horizon)).len()
        {
            return self.pack(horizon, usize::MAX);
        }
        image
    }

    fn pack(&self, horizon: &VersionVector, fewest_items: usize) -> Vec<u8> {
        let replicas = replicas_of(self.store.context());
        let (mut lists, mut count, mut spent, mut is_in_order, mut dots) =
            (Vec::new(), 0, 0, true, Vec::new());
        for (path, sequence) in self.lists.under(&Path::root()) {
            let (mut items, mut events) = (Vec::new(), 0);
            for event in self.store.live_under(path) {
                let item = plain_item(path.as_ref(), event, &replicas).filter(|_| events > 0);
                events += 1;
                if let Some(item) = item {
                    items.push(item);
                }
            }
            if items.len() >= fewest_items {
                is_in_order &= events == sequence.len() && events == items.len() + 1;
                (count, spent) = (
                    count + 1,
                    spent + put_list(&mut lists, path.as_ref(), &items),
                );
                for item in &items {
                    dots.push(Span::of(item.dot));
                }
            }
        }
        let dots = Spans::new(&dots);
        let rest = codec::compact(self.store.encode_without(&|dot| dots.has(dot), horizon));
        let mut body = Vec::from([u8::from(is_in_order)]);
        put_varint(&mut body, count);
        body.extend_from_slice(&lists);
        put_coded(&mut body, &rest);
        let padded = (spent + rest.len()).div_ceil(EXPANSION);
        if padded > body.len() {
            let compact = codec::compact(self.store.encode_above(horizon));
            if compact.len() < padded {
                return compact;
            }
            body.resize(padded, 0);
        }
        codec::frame_packed(&body)
    }
}

pub(in crate::doc) const MALFORMED: DecodeError = DecodeError::BadValue {
    offset: 4,
    expected: "a packed document",
};

/// Decodes the store of a document from any kind of image.
pub(crate) fn decode_store(bytes: &[u8]) -> Result<Store, EncodingError> {
    let Some(packed) = Packed::open(bytes)? else {
        return Store::decode_with(
            bytes,
            &mut |_| Ok(LiveBuffer::default()),
            Store::extract_text,
        );
    };
    let mut unpack = |context: &VersionVector| packed.unpack(context).ok_or(MALFORMED);
    Store::decode_with(&packed.rest, &mut unpack, Store::extract_text)
}

impl<'a> Packed<'a> {
    pub(in crate::doc) fn open(bytes: &'a [u8]) -> Result<Option<Self>, DecodeError> {
        codec::unframe_packed(bytes)?
            .map(|reader| Self::read(reader).ok_or(MALFORMED))
            .transpose()
    }

    /// The packed items as events, given the version vector of the rest.
    pub(in crate::doc) fn unpack(&self, context: &VersionVector) -> Option<LiveBuffer> {
        let (replicas, mut events) = (replicas_of(context), LiveBuffer::default());
        let mut allowance = Allowance(self.allowance.0);
        for list in &self.lists {
            list.unpack(&replicas, &mut allowance, &mut events)?;
        }
        Some(events)
    }

    fn read(mut reader: Reader<'a>) -> Option<Self> {
        let (mut allowance, mut lists) = (
            Allowance(reader.rest().saturating_mul(EXPANSION)),
            Vec::new(),
        );
        let is_in_order = reader.byte().ok()? == 1;
        for _ in 0..reader.varint().ok()? {
            lists.push(PackedList::read(&mut reader, &mut allowance)?);
        }
        let rest = Coded::read(&mut reader)?;
        allowance.spend(rest.len)?;
        // Image 1 has no place for further events.
        let rest = codec::expand(&rest.decode()?)
            .ok()
            .filter(|image| image.get(3) != Some(&1))?
            .into_owned();
        Some(Self {
            is_in_order,
            lists,
            rest,
            allowance,
        })
    }
}

pub(in crate::doc) fn replicas_of(context: &VersionVector) -> Vec<ReplicaId> {
    context.iter().map(|(replica, _)| replica).collect()
}

/// The item that an event under a list is, if it holds JSON.
pub(in crate::doc) fn plain_item<'a>(
    list: PathRef<'_>,
    event: Live<'a>,
    replicas: &[ReplicaId],
) -> Option<PlainItem<'a>> {
    let (id, rest) = event.path.relative_to(list)?.split_escaped()?;
    let json = event.payload.strip_prefix(&[0, 0])?;
    let is_plain = id.first() == Some(&ITEM)
        && rest.as_bytes() == REGISTER
        && matches!(Held::trusted(json)?, Held::Json(_));
    let author = position(replicas, event.dot.replica, |&replica| replica).ok()?;
    is_plain.then_some(PlainItem {
        id,
        json,
        dot: event.dot,
        author,
        at: event.at,
    })
}
