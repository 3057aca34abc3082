//! Editing a text with Rust values.

use crate::doc::containers::handle::{Handle, existing};
use crate::doc::{Attributes, Doc, DocError, FormattedOp};

/// A handle for editing a text. The methods that end in `_utf8` count bytes, and those in `_utf16` code units.
///
/// ```
/// use quorate::crdt::ReplicaId;
/// use quorate::crdt::doc::Doc;
/// use quorate::{Micros, NodeId};
///
/// let mut doc = Doc::new(ReplicaId::first(NodeId(1)));
/// doc.edit(Micros(1)).text("menu").push_str("Café noir")?;
/// let noir = doc.text("menu").find("noir").expect("it is in the text");
///
/// let mut edit = doc.edit(Micros(2));
/// edit.text("menu").delete_utf8(noir, "noir".len())?;
/// edit.text("menu").insert_utf8(noir, "crème")?;
/// assert_eq!(doc.text("menu"), "Café crème");
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct TextMut<'a>(pub(in crate::doc) Handle<'a>);

impl TextMut<'_> {
    existing!();

    /// Inserts a string at a UTF-8 offset.
    ///
    /// # Errors
    ///
    /// Fails if the offset is beyond the end or inside a character, or if the text [is not
    /// writable](crate::doc::Edit#errors).
    pub fn insert_utf8(&mut self, offset: usize, string: &str) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.insert_text_utf8(now, text, offset, string))
    }

    /// Deletes `length` UTF-8 bytes, starting at an offset.
    ///
    /// # Errors
    ///
    /// Fails if the range extends beyond the end or splits a character, or if the text [is not
    /// writable](crate::doc::Edit#errors).
    pub fn delete_utf8(&mut self, offset: usize, length: usize) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.delete_text_utf8(now, text, offset, length))
    }

    /// Inserts a string at a UTF-16 index. For bytes, use [`insert_utf8`](Self::insert_utf8).
    ///
    /// # Errors
    ///
    /// Fails if the index is beyond the end or inside a surrogate pair, or if the text [is not
    /// writable](crate::doc::Edit#errors).
    pub fn insert_utf16(&mut self, index: usize, string: &str) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.insert_text_utf16(now, text, index, string))
    }

    /// Appends a string.
    ///
    /// # Errors
    ///
    /// Fails if the text [is not writable](crate::doc::Edit#errors).
    pub fn push_str(&mut self, string: &str) -> Result<(), DocError> {
        self.0.with(|doc, now, text| {
            doc.insert_text_utf16(now, text, doc.text_len_utf16(text), string)
        })
    }

    /// Deletes `length` UTF-16 code units, starting at an index. For bytes, use [`delete_utf8`](Self::delete_utf8).
    ///
    /// # Errors
    ///
    /// Fails if the range extends beyond the end or splits a surrogate pair, or if the text
    /// [is not writable](crate::doc::Edit#errors).
    pub fn delete_utf16(&mut self, index: usize, length: usize) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.delete_text_utf16(now, text, index, length))
    }

    /// Sets attributes on `length` UTF-8 bytes, starting at an offset. See [`Doc::format_text_utf16`].
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`delete_utf8`](Self::delete_utf8).
    pub fn format_utf8(
        &mut self,
        offset: usize,
        length: usize,
        attributes: &Attributes,
    ) -> Result<(), DocError> {
        self.0.with(|doc, now, text| {
            let start = doc.utf8_to_utf16(text, offset)?;
            let end = doc.utf8_to_utf16(text, offset.saturating_add(length))?;
            doc.format_text_utf16(now, text, start, end - start, attributes)
        })
    }

    /// Sets attributes on `length` UTF-16 code units, starting at an index. See [`Doc::format_text_utf16`].
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`delete_utf16`](Self::delete_utf16).
    pub fn format_utf16(
        &mut self,
        index: usize,
        length: usize,
        attributes: &Attributes,
    ) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.format_text_utf16(now, text, index, length, attributes))
    }

    /// Inserts, deletes and formats text. Insertions get exactly their attributes.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Doc::apply_text_delta_utf16`].
    pub fn apply_delta_utf16(&mut self, ops: &[FormattedOp]) -> Result<(), DocError> {
        self.0
            .with(|doc, now, text| doc.apply_text_delta_utf16(now, text, ops))
    }

    /// Deletes all characters and their formatting.
    ///
    /// # Errors
    ///
    /// Fails if the text [is not writable](crate::doc::Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }
}
