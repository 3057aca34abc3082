//! Reading and editing text.

mod cursor;
#[cfg(feature = "serde")]
pub(in crate::doc) mod handle;
pub(in crate::doc) mod marks;
pub(in crate::doc) mod text_diff;
mod utf8;

pub use cursor::{Cursor, Stick};

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::Path;
use quorate_crdt::text::{Gap, Parts, Piece, Placement, Run, Sequence, Writer};

use crate::doc::notes::{Filter, text_listener};
use crate::doc::{Doc, DocBug, DocError, Json, Place, Shape};

impl Doc {
    /// Inserts a string into a text at a UTF-16 index, as editors on the web count.
    ///
    /// For an offset into a Rust string, use [`insert_text_utf8`](Self::insert_text_utf8), which has an example.
    /// The string inherits the [expanding](Self::configure_mark) attributes on its left, and the others that both
    /// neighbours share.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, if the index is beyond the end or inside a surrogate pair, or if the container
    /// [is not writable](Self#write-errors).
    pub fn insert_text_utf16(
        &mut self,
        now: Micros,
        text: &Place,
        index: usize,
        string: &str,
    ) -> Result<(), DocError> {
        if self.marks.is_empty() {
            return self.insert_characters(now, text, index, string, Placement::Anywhere);
        }
        self.insert_characters(now, text, index, string, Placement::Anywhere)?;
        self.inherit_marks(now, &text.path, index, string)
    }

    /// Deletes `length` UTF-16 code units of a text, starting at an index. For bytes, use
    /// [`delete_text_utf8`](Self::delete_text_utf8).
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, if the range extends beyond the end or splits a surrogate pair, or if the replica
    /// ID is in use elsewhere or exhausted.
    pub fn delete_text_utf16(
        &mut self,
        now: Micros,
        text: &Place,
        index: usize,
        length: usize,
    ) -> Result<(), DocError> {
        self.confirm(text);
        let (from, to) = (
            self.gap(text, index)?,
            self.gap(text, index.saturating_add(length))?,
        );
        if length == 0 {
            return Ok(());
        }
        self.keep(text)?;
        let mut writer = self.take_writer(now);
        let sequence = self.store.texts.visible(&text.path);
        let pieces = sequence.range(from, to);
        // Typing after the deletion of whole blocks does not replace them. It belongs to the next block.
        if !self.starts_block(&text.path, index) || !self.starts_block(&text.path, index + length) {
            writer.note_deletion(&text.path, &pieces, sequence.after(to));
        }
        self.writer = Some(writer);
        self.delete_characters(now, &text.path, &pieces)
    }

    /// Returns the contents of a text. [`text_len_utf8`](Self::text_len_utf8) returns its length in bytes, and
    /// [`text_len_utf16`](Self::text_len_utf16) in UTF-16 code units.
    pub fn read_text(&self, text: &Place) -> String {
        self.characters(text).text()
    }

    /// Returns a cursor at a UTF-16 index of a text. For bytes, use [`cursor_utf8`](Self::cursor_utf8).
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, or if the index is beyond the end or inside a surrogate pair.
    pub fn cursor_utf16(
        &self,
        text: &Place,
        index: usize,
        stick: Stick,
    ) -> Result<Cursor, DocError> {
        Ok(Cursor::at(
            self.characters(text),
            self.gap(text, index)?,
            stick,
        ))
    }

    /// Returns the current UTF-16 index of a cursor in the text that it was made for. For bytes, use
    /// [`cursor_index_utf8`](Self::cursor_index_utf8).
    pub fn cursor_index_utf16(&self, text: &Place, cursor: &Cursor) -> usize {
        cursor.index(self.characters(text))
    }

    /// The characters of a text; none if its container does not exist.
    pub(crate) fn characters(&self, text: &Place) -> &Sequence {
        if self.exists(text) {
            self.store.texts.visible(&text.path)
        } else {
            Sequence::EMPTY
        }
    }

    pub(super) fn put_text(&self, json: &mut Json, text: &Place) {
        let stored = self.store.texts.visible(&text.path).text();
        json.push_text(self.previewed(&text.path).unwrap_or(&stored));
    }

    /// Deletes adjacent characters for a user, with the marks that only they needed.
    pub(in crate::doc) fn delete_characters(
        &mut self,
        now: Micros,
        path: &Path,
        pieces: &[Piece],
    ) -> Result<(), DocError> {
        self.erase_text(now, path, pieces)?;
        self.collect_marks(now, path, pieces)
    }

    /// Deletes the characters at the positions of these pieces, whatever their dots are now.
    pub(in crate::doc) fn erase_text(
        &mut self,
        at: Micros,
        path: &Path,
        pieces: &[Piece],
    ) -> Result<(), DocError> {
        let listener = &mut text_listener(&mut self.notes, true);
        self.revision += u64::from(self.store.delete_text(at, path, pieces, listener)?);
        Ok(())
    }

    /// Deletes the selected texts at and under a path.
    pub(in crate::doc) fn erase_texts(
        &mut self,
        at: Micros,
        under: &Path,
        selects: Filter<'_>,
    ) -> Result<(), DocError> {
        let texts = self
            .store
            .texts
            .placeholders(under)
            .filter(|text| selects(*text));
        let paths: Vec<Path> = texts.map(|text| text.path.to_path()).collect();
        for path in &paths {
            self.erase_text(at, path, &self.store.texts.visible(path).pieces())?;
        }
        Ok(())
    }

    /// Gives a text the characters that it has in `saved`.
    pub(super) fn restore_characters(
        &mut self,
        now: Micros,
        saved: &Self,
        text: &Place,
    ) -> Result<(), DocError> {
        let wanted = saved.characters(text);
        let mut unwanted = Vec::new();
        for (run, bytes) in self.characters(text).iter() {
            let mut parts = Parts::of(run, bytes);
            while let Some(part) = parts.next_in(wanted) {
                // An unrelated document can have other characters at the same positions.
                if part.present.is_none_or(|present| present.text != part.text) {
                    unwanted.push((part.run, part.text).into());
                }
            }
        }
        if !unwanted.is_empty() {
            self.keep(text)?;
            self.erase_text(now, &text.path, &unwanted)?;
        }
        for (run, bytes) in wanted.iter() {
            self.restore_text(&text.path, run, bytes)?;
        }
        Ok(())
    }

    /// Puts characters back at their positions under new dots, unless they are there.
    pub(in crate::doc) fn restore_text(
        &mut self,
        path: &Path,
        run: &Run,
        text: &[u8],
    ) -> Result<(), DocError> {
        let mut parts = Parts::of(run, text);
        while let Some(part) = parts.next_in(self.store.texts.visible(path)) {
            match part.present {
                Some(present) if present.text == part.text => {}
                None if !self.injects(DocBug::RestoresTextAtNewPosition) => {
                    let run = part.run.renumbered(self.store.next_text_dot(text.len())?);
                    self.put_run(path, part.gap, &run, part.text);
                }
                // Two copies of one session gave these positions to different characters.
                _ => {
                    self.type_text(Micros::ZERO, path, part.gap, part.text, Placement::Anywhere)?;
                }
            }
        }
        Ok(())
    }

    fn insert_characters(
        &mut self,
        now: Micros,
        text: &Place,
        index: usize,
        string: &str,
        placement: Placement,
    ) -> Result<(), DocError> {
        self.confirm(text);
        let gap = self.gap(text, index)?;
        self.store.next_text_dot(string.len())?;
        // A text with characters exists.
        if index == 0 {
            self.ensure(now, text)?;
        }
        self.type_text(now, &text.path, gap, string.as_bytes(), placement)
    }

    fn type_text(
        &mut self,
        now: Micros,
        path: &Path,
        mut gap: Gap,
        mut rest: &[u8],
        mut placement: Placement,
    ) -> Result<(), DocError> {
        let mut writer = self.take_writer(now);
        while !rest.is_empty() {
            let (dot, sequence) = (
                self.store.next_text_dot(rest.len())?,
                self.store.texts.visible(path),
            );
            let (run, text) = writer.write(
                path,
                (sequence.before(gap), sequence.after(gap)),
                core::mem::replace(&mut placement, Placement::Anywhere),
                dot,
                &mut rest,
            );
            self.put_run(path, gap, &run, text);
            if !rest.is_empty() {
                let sequence = self.store.texts.visible(path);
                gap = sequence.skip(sequence.find(run.last()), 1);
            }
        }
        self.writer = Some(writer);
        Ok(())
    }

    fn put_run(&mut self, path: &Path, gap: Gap, run: &Run, text: &[u8]) {
        debug_assert_eq!(Ok(run.span().start()), self.store.next_text_dot(0));
        let listener = &mut text_listener(&mut self.notes, true);
        self.store.insert_text(path, gap, run, text, listener);
        self.revision += 1;
    }

    /// The writer of the current replica ID. The caller puts it back.
    fn take_writer(&mut self, now: Micros) -> Writer {
        let replica = self.store.replica();
        let current = self
            .writer
            .take()
            .filter(|writer| writer.replica == replica);
        current.unwrap_or_else(|| {
            Writer::new(
                replica,
                self.store.texts.newest_writer(),
                self.session_number(now),
            )
        })
    }

    fn gap(&self, text: &Place, index: usize) -> Result<Gap, DocError> {
        text.expect(Shape::Text)?;
        let sequence = self.characters(text);
        sequence
            .seek(index)
            .ok_or(DocError::bad_index(index, sequence.len()))
    }
}
