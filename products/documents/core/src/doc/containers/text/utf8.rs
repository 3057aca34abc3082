//! Text offsets in UTF-8 bytes, as Rust strings count them.
//!
//! Each method converts its offsets and calls its UTF-16 counterpart, so both make the same events.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use quorate_base::Micros;

use crate::doc::{Cursor, Doc, DocError, Place, Shape, Stick, TextOp};

impl Doc {
    /// Inserts a string into a text at a UTF-8 offset, such as a result of [`str::find`].
    ///
    /// ```
    /// use quorate::crdt::doc::{Doc, Place, Shape, Stick};
    /// use quorate::crdt::{ReplicaId, Replicated};
    /// use quorate::{Micros, NodeId};
    ///
    /// let [mut phone, mut laptop] = [1, 2].map(|node| Doc::new(ReplicaId::first(NodeId(node))));
    /// let note = Place::new("note", Shape::Text).expect("a valid name");
    /// phone.insert_text_utf8(Micros(1), &note, 0, "Café: milk")?;
    /// laptop.merge(&phone)?;
    /// let milk = phone.read_text(&note).find("milk").expect("it is in the text");
    /// let before_milk = phone.cursor_utf8(&note, milk, Stick::Right)?;
    ///
    /// phone.delete_text_utf8(Micros(2), &note, 0, "Café: ".len())?;
    /// laptop.insert_text_utf8(Micros(2), &note, milk, "fresh ")?;
    /// phone.merge(&laptop)?;
    /// assert_eq!(phone.read_text(&note), "fresh milk");
    /// assert_eq!(phone.cursor_index_utf8(&note, &before_milk), "fresh ".len());
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, if the offset is beyond the end or inside a character, or if the container
    /// [is not writable](Self#write-errors).
    pub fn insert_text_utf8(
        &mut self,
        now: Micros,
        text: &Place,
        offset: usize,
        string: &str,
    ) -> Result<(), DocError> {
        self.insert_text_utf16(now, text, self.utf8_to_utf16(text, offset)?, string)
    }

    /// Deletes `length` UTF-8 bytes of a text, starting at an offset.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, if either end of the range is beyond the end of the text or inside a character,
    /// or if the replica ID is in use elsewhere or exhausted.
    pub fn delete_text_utf8(
        &mut self,
        now: Micros,
        text: &Place,
        offset: usize,
        length: usize,
    ) -> Result<(), DocError> {
        let start = self.utf8_to_utf16(text, offset)?;
        let end = self.utf8_to_utf16(text, offset.saturating_add(length))?;
        self.delete_text_utf16(now, text, start, end - start)
    }

    /// Returns the length of a text in UTF-8 bytes.
    pub fn text_len_utf8(&self, text: &Place) -> usize {
        self.characters(text).totals().content
    }

    /// Returns the length of a text in UTF-16 code units.
    pub fn text_len_utf16(&self, text: &Place) -> usize {
        self.characters(text).len()
    }

    /// Returns a cursor at a UTF-8 offset of a text. A cursor has no unit, so JavaScript replicas can resolve it.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, or if the offset is beyond the end or inside a character.
    pub fn cursor_utf8(
        &self,
        text: &Place,
        offset: usize,
        stick: Stick,
    ) -> Result<Cursor, DocError> {
        self.cursor_utf16(text, self.utf8_to_utf16(text, offset)?, stick)
    }

    /// Returns the current UTF-8 offset of a cursor in the text that it was made for.
    pub fn cursor_index_utf8(&self, text: &Place, cursor: &Cursor) -> usize {
        // A cursor always resolves to a character boundary.
        let index = self.cursor_index_utf16(text, cursor);
        self.characters(text).offset_of(index).unwrap_or_default()
    }

    /// Converts a UTF-8 offset in a text to a UTF-16 index.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, or if the offset is [beyond the end](DocError::OutOfText) or
    /// [inside a character](DocError::InsideCharacter).
    pub fn utf8_to_utf16(&self, text: &Place, offset: usize) -> Result<usize, DocError> {
        text.expect(Shape::Text)?;
        let characters = self.characters(text);
        let error = match characters.totals().content {
            len if len < offset => DocError::OutOfText { index: offset, len },
            _ => DocError::InsideCharacter { offset },
        };
        characters.index_of(offset).ok_or(error)
    }

    /// Converts a UTF-16 index in a text to a UTF-8 offset.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, or if the index is [beyond the end](DocError::OutOfText) or
    /// [inside a surrogate pair](DocError::InsidePair).
    pub fn utf16_to_utf8(&self, text: &Place, index: usize) -> Result<usize, DocError> {
        text.expect(Shape::Text)?;
        let characters = self.characters(text);
        characters
            .offset_of(index)
            .ok_or(DocError::bad_index(index, characters.len()))
    }
}

impl TextOp {
    /// Applies the retain, insert and delete operations of one text change to your own `String` copy of a document's
    /// text.
    ///
    /// ```
    /// use quorate::crdt::doc::TextOp;
    ///
    /// let ops = [TextOp::RetainUtf16(2), TextOp::DeleteUtf16(1), TextOp::Insert("ine".into())];
    /// let mut copy = String::from("thé!");
    /// assert_eq!(TextOp::to_utf8(&ops, &copy)?, [(2..4, ""), (2..2, "ine")]);
    ///
    /// TextOp::apply(&ops, &mut copy)?;
    /// assert_eq!(copy, "thine!");
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if an operation extends beyond the end of `copy` or splits a surrogate pair. The copy is then unchanged.
    pub fn apply(ops: &[Self], copy: &mut String) -> Result<(), DocError> {
        let (mut after, mut rest) = (String::with_capacity(copy.len()), copy.as_str());
        for (range, inserted) in Self::to_utf8(ops, copy)? {
            let (retained, changed) = rest.split_at(range.start - after.len());
            after.extend([retained, inserted]);
            rest = &changed[range.len()..];
        }
        after.push_str(rest);
        *copy = after;
        Ok(())
    }

    /// Converts the operations of one change to UTF-8 ranges and their replacements, given the text before the change.
    ///
    /// Apply them in order, as with [`String::replace_range`]: each range refers to the text after the earlier
    /// replacements.
    ///
    /// # Errors
    ///
    /// Fails if an operation extends beyond the end of `before` or splits a surrogate pair.
    pub fn to_utf8<'a>(
        ops: &'a [Self],
        before: &str,
    ) -> Result<Vec<(Range<usize>, &'a str)>, DocError> {
        let (mut replacements, mut offset) = (Vec::new(), 0);
        let (mut characters, mut index) = (before.chars(), 0_usize);
        // Passes some code units of `before`, and returns their length in bytes.
        let mut pass = |units: usize| {
            let (end, mut bytes) = (index.saturating_add(units), 0);
            while index < end
                && let Some(character) = characters.next()
            {
                index += character.len_utf16();
                bytes += character.len_utf8();
            }
            (index == end)
                .then_some(bytes)
                .ok_or(DocError::bad_index(end, index))
        };
        for op in ops {
            match op {
                Self::RetainUtf16(units) => offset += pass(*units)?,
                Self::DeleteUtf16(units) => replacements.push((offset..offset + pass(*units)?, "")),
                Self::Insert(string) => {
                    replacements.push((offset..offset, string.as_str()));
                    offset += string.len();
                }
            }
        }
        Ok(replacements)
    }
}
