//! Reading a saved document without loading it.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::text::{Sequence, is_text_path, visible_text};
use quorate_crdt::{Path, Store};

use super::packed::Packed;
use crate::doc::{Doc, Json, Place, Shape, is_mark};

/// A preview pays off only if texts and packed lists take this many bytes, and this many for each other value.
const FEWEST_BYTES: usize = 1_024;
const BYTES_PER_EVENT: usize = 32;
/// So many values take no noticeable time to decode.
const FEW_EVENTS: usize = 512;

/// A read-only view of a saved document, which opens faster than a [`Doc`].
///
/// It skips tombstones and marks, and does not index texts and lists of plain values. Only editing and merging
/// need that work, which takes most of the time of [`Doc::load`].
#[derive(Clone, Debug)]
pub struct Preview(Doc);

impl Preview {
    /// Opens a saved document for reading only.
    ///
    /// Returns `None` if the document is damaged, or has too little to skip. Use [`Doc::load`] then.
    ///
    /// The checksum covers all bytes, but what is skipped is not validated further.
    pub fn open(bytes: &[u8]) -> Option<Self> {
        let packed = Packed::open(bytes).ok()?;
        let (store, previewed) = skim(bytes, packed.as_ref())?;
        let mut doc = Doc::checked(Ok(store)).ok()?;
        doc.previewed = previewed;
        Some(Self(doc))
    }

    /// Returns the contents of a container as JSON, like [`Doc::json`], or `None` if the container does not exist.
    pub fn json(&self, place: &Place) -> Option<Json> {
        self.0.exists(place).then(|| self.0.json(place))
    }

    /// Returns the contents of a text, like [`Doc::read_text`], or `None` unless `text` is a text with characters.
    pub fn text(&self, text: &Place) -> Option<&str> {
        self.0
            .previewed(&text.path)
            .filter(|_| text.shape == Shape::Text && self.0.exists(text))
    }

    /// Returns the whole document as JSON, like [`Doc::to_json`].
    pub fn to_json(&self) -> Json {
        self.0.to_json()
    }
}

impl Doc {
    /// In a preview: a text, or the JSON of a list's items after the first.
    pub(in crate::doc) fn previewed(&self, path: &Path) -> Option<&str> {
        Some(&self.previewed[find(&self.previewed, path).ok()?].1)
    }
}

/// Returns a store without the texts, their marks and the packed items, and their contents by path.
fn skim(bytes: &[u8], packed: Option<&Packed<'_>>) -> Option<(Store, Vec<(Path, String)>)> {
    let mut previewed = Vec::new();
    if let Some(packed) = packed {
        packed.is_in_order.then_some(())?;
        for list in &packed.lists {
            previewed.push((list.path.clone(), list.json()?));
        }
    }
    let image = packed.map_or(bytes, |packed| &packed.rest);
    // Whatever a preview decodes is decoded again by the first edit.
    let most_events = FEW_EVENTS.max(bytes.len() / FEWEST_BYTES);
    let mut store = Store::skim(image, previewed.is_empty(), most_events, &mut |live| {
        let mut others = Vec::new();
        for &event in live {
            if event.is_text() {
                let (path, text) = (event.path.to_path(), visible_text(event.payload)?);
                previewed.insert(find(&previewed, &path).err()?, (path, text.into()));
            } else if !is_mark(event) {
                others.push(event);
            }
        }
        let skipped: usize = previewed.iter().map(|(_, contents)| contents.len()).sum();
        (skipped >= FEWEST_BYTES && skipped / BYTES_PER_EVENT >= live.len())
            .then(|| Store::read_only_view(&others))
    })?;
    for (path, _) in previewed
        .iter()
        .filter(|(path, _)| is_text_path(path.as_ref()))
    {
        store.texts.show(path, Sequence::default());
    }
    Some((store, previewed))
}

fn find(previewed: &[(Path, String)], path: &Path) -> Result<usize, usize> {
    previewed.binary_search_by(|(other, _)| other.cmp(path))
}
