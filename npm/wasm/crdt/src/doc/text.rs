//! Reading and editing text.

use quorate_crdt::doc::{Cursor, Stick};
use wasm_bindgen::prelude::wasm_bindgen;

use super::DocState;
use super::address::{id, read_id, read_place};
use quorate_wasm::error::QuorateError;

#[wasm_bindgen]
impl DocState {
    /// The contents of a text.
    pub fn text(&self, text: &[u8]) -> Result<String, QuorateError> {
        Ok(self.doc().read_text(&read_place(text)?))
    }

    /// Replaces a range of a text by a string. Without either, it only creates a nested text.
    pub fn splice(
        &mut self,
        text: &[u8],
        index: usize,
        length: usize,
        string: &str,
    ) -> Result<(), QuorateError> {
        let (doc, now, text) = self.edit(text)?;
        if length > 0 {
            doc.delete_text(now, &text, index, length)?;
        }
        if length == 0 || !string.is_empty() {
            doc.insert_text(now, &text, index, string)?;
        }
        Ok(())
    }

    /// A cursor at an index of a text.
    pub fn cursor(
        &self,
        text: &[u8],
        index: usize,
        sticks_left: bool,
    ) -> Result<String, QuorateError> {
        let stick = if sticks_left {
            Stick::Left
        } else {
            Stick::Right
        };
        Ok(id(&self
            .doc()
            .cursor(&read_place(text)?, index, stick)?
            .encode()))
    }

    /// The index of a cursor.
    #[wasm_bindgen(js_name = cursorIndex)]
    pub fn cursor_index(&self, text: &[u8], cursor: &str) -> Result<usize, QuorateError> {
        let cursor = read_id(cursor)
            .ok()
            .and_then(|bytes| Cursor::decode(&bytes));
        let cursor = cursor.ok_or_else(|| {
            QuorateError::bad_argument("the cursor is invalid; pass a result of text.cursor()")
        })?;
        Ok(self.doc().cursor_index(&read_place(text)?, &cursor))
    }
}
