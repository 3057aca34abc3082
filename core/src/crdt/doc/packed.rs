//! The packed image: the smallest encoding of a document, whose long lists can be read without indexing them.
//!
//! ```text
//! body = is in order, number of lists, list…, rest, padding
//! ```
//!
//! `rest` is the compact image without the packed items, entropy-coded. The first item of each list stays in it.

use alloc::vec::Vec;

use super::layout::{Held, ITEM};
use super::packed_list::{Allowance, PackedList, PlainItem, put_list};
use super::register::REGISTER;
use super::{Doc, Json, Place};
use crate::codec::entropy::{Coded, put_coded};
use crate::codec::{self, DecodeError, Reader, put_varint};
use crate::crdt::text::{Span, Spans};
use crate::crdt::version_vector::position;
use crate::crdt::{EncodingError, Live, LoadError, Path, ReplicaId, Store, VersionVector};

/// Shorter lists do not repay the tables of their columns.
const FEWEST_ITEMS: usize = 64;
/// An image is padded so that it unpacks to at most this many times its size.
const EXPANSION: usize = 32;

/// The contents of a [packed](Doc::encode_packed) document, for reading only. It opens several times faster than the
/// document, so you can show it first.
#[derive(Clone, Debug)]
pub struct Preview(Doc);

/// The parts of a packed image.
struct Packed<'a> {
    /// Whether each list consists of its first item, followed by the packed ones.
    is_in_order: bool,
    lists: Vec<PackedList<'a>>,
    rest: Vec<u8>,
    allowance: Allowance,
}

impl Doc {
    /// Encodes the document in the fewest bytes: long lists of plain values take less than half of what they take with
    /// [`encode_compact`](crate::crdt::Replicated::encode_compact). [`load`](Self::load) reads the result, and
    /// releases without this method refuse it.
    pub fn encode_packed(&self) -> Vec<u8> {
        let replicas = replicas_of(self.store.context());
        let (mut lists, mut count, mut spent, mut is_in_order, mut dots) =
            (Vec::new(), 0, 0, true, Vec::new());
        for (path, sequence) in self.lists.under(&Path::root()) {
            let (mut items, mut events) = (Vec::new(), 0);
            for event in self.store.live_under(path) {
                let item = plain_item(path, event, &replicas).filter(|_| events > 0);
                events += 1;
                if let Some(item) = item {
                    items.push(item);
                }
            }
            if items.len() >= FEWEST_ITEMS {
                is_in_order &= events == sequence.len() && events == items.len() + 1;
                (count, spent) = (count + 1, spent + put_list(&mut lists, path, &items));
                for item in &items {
                    dots.push(Span::of(item.dot));
                }
            }
        }
        let dots = Spans::new(&dots);
        let rest = codec::compact(self.store.encode_without(&|dot| dots.has(dot)));
        let mut body = Vec::from([u8::from(is_in_order)]);
        put_varint(&mut body, count);
        body.extend_from_slice(&lists);
        put_coded(&mut body, &rest);
        body.resize(body.len().max((spent + rest.len()).div_ceil(EXPANSION)), 0);
        codec::frame_packed(&body)
    }
}

impl Preview {
    /// Returns `None` if the bytes are not packed, or if a preview would not be faster than [`Doc::load`].
    ///
    /// Damage is detected by a checksum, but the items of lists are not validated until you load the document.
    pub fn open(bytes: &[u8]) -> Result<Option<Self>, LoadError> {
        let refused = |error: DecodeError| LoadError::Encoding(error.into());
        let packed = Packed::open(bytes).map_err(refused)?;
        let Some(packed) = packed.filter(|packed| packed.is_in_order && !packed.lists.is_empty())
        else {
            return Ok(None);
        };
        let mut doc = Doc::checked(Store::decode_with(
            &packed.rest,
            &mut |_| Ok(Vec::new()),
            Store::extract_text,
        ))?;
        for list in &packed.lists {
            doc.previewed
                .push((list.path.clone(), list.json().ok_or(refused(MALFORMED))?));
        }
        Ok(Some(Self(doc)))
    }

    /// See [`Doc::json`]. Returns `None` if the container does not exist.
    pub fn json(&self, place: &Place) -> Option<Json> {
        self.0.exists(place).then(|| self.0.json(place))
    }

    /// See [`Doc::to_json`].
    pub fn to_json(&self) -> Json {
        self.0.to_json()
    }
}

const MALFORMED: DecodeError = DecodeError::BadValue {
    offset: 4,
    expected: "a packed document",
};

/// Decodes the store of a document from any kind of image.
pub(super) fn decode_store(bytes: &[u8]) -> Result<Store, EncodingError> {
    let Some(mut packed) = Packed::open(bytes)? else {
        return Store::decode_with(bytes, &mut |_| Ok(Vec::new()), Store::extract_text);
    };
    let mut unpack = |context: &VersionVector| {
        let (replicas, mut events) = (replicas_of(context), Vec::new());
        for list in &packed.lists {
            list.unpack(&replicas, &mut packed.allowance, &mut events)
                .ok_or(MALFORMED)?;
        }
        Ok(events)
    };
    Store::decode_with(&packed.rest, &mut unpack, Store::extract_text)
}

impl<'a> Packed<'a> {
    fn open(bytes: &'a [u8]) -> Result<Option<Self>, DecodeError> {
        codec::unframe_packed(bytes)?
            .map(|reader| Self::read(reader).ok_or(MALFORMED))
            .transpose()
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

fn replicas_of(context: &VersionVector) -> Vec<ReplicaId> {
    context.iter().map(|(replica, _)| replica).collect()
}

/// The item that an event under a list is, if it holds JSON.
fn plain_item<'a>(list: &Path, event: Live<'a>, replicas: &[ReplicaId]) -> Option<PlainItem<'a>> {
    let (id, rest) = event.path.relative_to(list.as_ref())?.split_escaped()?;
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
