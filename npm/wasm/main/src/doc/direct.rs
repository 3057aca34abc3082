//! The most frequent calls, with their arguments and results in one buffer. `documents/doc/direct.js` is the other
//! side.
//!
//! Generated calls allocate for each argument, and return an array. These take and return only numbers.

use std::cell::Cell;

use quorate_doc::doc::Held;
use quorate_doc::sync::LinkId;
use quorate_wasm::error::QuorateError;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::address::shape_of;
use super::{DocState, to_js};

/// `SIZE` in the script. Longer arguments take the generated calls.
const SIZE: usize = 16 << 10;

/// There is no result, or the call has failed.
pub(super) const NOTHING: isize = -1;
/// The result is not in the buffer. `takeResult` returns it.
const ASIDE: isize = -2;

thread_local! {
    /// A call takes it out instead of borrowing it. After a trap, a borrow would block every other document.
    static BUFFER: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

#[wasm_bindgen]
impl DocState {
    /// The offset of the buffer in the memory. It changes only after a trap.
    pub fn buffer() -> usize {
        let mut buffer = BUFFER.take();
        buffer.resize(SIZE, 0);
        let offset = buffer.as_mut_ptr().expose_provenance();
        BUFFER.set(buffer);
        offset
    }

    /// The memory of the module.
    pub fn memory() -> JsValue {
        wasm_bindgen::memory()
    }

    /// Calls a method with the bytes, the key and the value in the buffer, and two numbers. The script names the
    /// methods. Returns a number or the length of a result, or `NOTHING` if `takeResult` has an error.
    pub fn direct(
        &mut self,
        method: u8,
        key: usize,
        value: usize,
        end: usize,
        x: u32,
        y: u32,
    ) -> isize {
        let buffer = BUFFER.take();
        let text = |from, to| str::from_utf8(&buffer[from..to]).unwrap_or_default();
        let mut bytes = Vec::new();
        let strings = [text(key, value), text(value, end)];
        let result = self.dispatch(method, &buffer[..key], strings, [x, y], &mut bytes);
        BUFFER.set(buffer);
        match result {
            Ok(number) if bytes.is_empty() => number.cast_signed(),
            Ok(_) => self.send_bytes(&bytes),
            Err(error) => {
                self.set_aside(error.into());
                NOTHING
            }
        }
    }

    /// The length of the next message that a link has to send.
    #[wasm_bindgen(js_name = nextMessage)]
    pub fn next_message(&mut self, link: u32) -> isize {
        let message = self.synced.next_message(LinkId(link));
        message.map_or(NOTHING, |message| self.send_bytes(&message))
    }

    /// The result or the error that the last call has set aside.
    #[wasm_bindgen(js_name = takeResult)]
    pub fn take_result(&mut self) -> JsValue {
        std::mem::take(&mut self.result)
    }
}

impl DocState {
    pub(super) fn send_bytes(&mut self, bytes: &[u8]) -> isize {
        send(bytes).unwrap_or_else(|| self.set_aside(to_js(bytes)))
    }

    pub(super) fn set_aside(&mut self, result: JsValue) -> isize {
        self.result = result;
        ASIDE
    }

    fn dispatch(
        &mut self,
        method: u8,
        bytes: &[u8],
        [key, value]: [&str; 2],
        [x, y]: [u32; 2],
        result: &mut Vec<u8>,
    ) -> Result<usize, QuorateError> {
        let [letter, ..] = x.to_le_bytes();
        match method {
            0 => self.receive(x, bytes)?,
            1 => return self.apply(bytes, x).map(usize::from),
            2 => return self.length(bytes),
            3 => *result = Self::within(bytes, key, letter)?,
            4 => self.put_held(bytes, key, Held::Json(value))?,
            5 => self.put_held(bytes, key, Held::Container(shape_of(letter)?))?,
            6 => *result = self.insert_map(bytes, x as usize, value)?.into(),
            _ => self.splice(bytes, x as usize, y as usize, value)?,
        }
        Ok(0)
    }
}

/// Puts a result into the buffer if it fits, and returns its length.
pub(super) fn send(bytes: &[u8]) -> Option<isize> {
    let mut buffer = BUFFER.take();
    let copied = buffer
        .get_mut(..bytes.len())
        .map(|room| room.copy_from_slice(bytes));
    BUFFER.set(buffer);
    copied.map(|()| bytes.len().cast_signed())
}
