//! Reading and editing text.

use js_sys::Array;
use quorate_doc::doc::{Attributes, Cursor, Expand, FormattedOp, Json, Place, Stick, TextOp};
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::prelude::wasm_bindgen;

use super::DocState;
use super::address::{id, read_id, read_place};
use super::json::put_delta;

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
            doc.delete_text_utf16(now, &text, index, length)?;
        }
        if length == 0 || !string.is_empty() {
            doc.insert_text_utf16(now, &text, index, string)?;
        }
        Ok(())
    }

    /// A range of a text with its attributes, as JSON.
    #[wasm_bindgen(js_name = toDelta)]
    pub fn to_delta(
        &self,
        text: &[u8],
        index: usize,
        length: usize,
    ) -> Result<String, QuorateError> {
        let ops = self
            .doc()
            .text_delta_utf16(&read_place(text)?, index, length)?;
        let mut json = Json::default();
        put_delta(&mut json, &[], &ops);
        Ok(json.text)
    }

    /// Applies a result of `packDelta` in `documents/doc/delta.js`.
    #[wasm_bindgen(js_name = applyDelta)]
    pub fn apply_delta(&mut self, text: &[u8], parts: &Array) -> Result<(), QuorateError> {
        let mut ops = Vec::new();
        for index in 0..parts.length() {
            ops.push(read_op(parts.get(index).unchecked_ref())?);
        }
        let (doc, now, text) = self.edit(text)?;
        Ok(doc.apply_text_delta_utf16(now, &text, &ops)?)
    }

    /// Sets whether typing continues an attribute, within the open step.
    #[wasm_bindgen(js_name = configureMark)]
    pub fn configure_mark(&mut self, name: &str, expands: bool) {
        let expand = if expands { Expand::After } else { Expand::None };
        self.synced.begin().configure_mark(name, expand);
    }

    /// Treats the lines of a text as blocks, within the open step.
    #[wasm_bindgen(js_name = configureBlocks)]
    pub fn configure_blocks(&mut self, text: &[u8]) {
        if let Some(text) = Place::from_address(text) {
            self.synced.begin().configure_blocks(&text);
        }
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
            .cursor_utf16(&read_place(text)?, index, stick)?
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
        Ok(self.doc().cursor_index_utf16(&read_place(text)?, &cursor))
    }
}

/// Reads the kind of an operation, its string or length, and then a name and a value for each attribute.
fn read_op(part: &Array) -> Result<FormattedOp, QuorateError> {
    let string = |index| part.get(index).as_string().unwrap_or_default();
    let length = || {
        argument::whole(&part.get(1), "length")
            .map(|length| length.try_into().unwrap_or(usize::MAX))
    };
    let op = match &*string(0) {
        "insert" => TextOp::Insert(string(1)),
        "retain" => TextOp::RetainUtf16(length()?),
        _ => TextOp::DeleteUtf16(length()?),
    };
    let mut attributes = Attributes::new();
    for pair in 1..part.length() / 2 {
        attributes = attributes.with(&string(2 * pair), &string(2 * pair + 1))?;
    }
    Ok(FormattedOp::new(op, attributes))
}
