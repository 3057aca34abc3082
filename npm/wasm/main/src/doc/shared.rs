//! The shared log of a document, behind `documents/server/postgres/log.js`.

use js_sys::Array;
use quorate_doc::sync::Origin;
use quorate_doc::sync::shared::{Cursor, Reply, Request, Row, SharedLog};
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

use super::{DocState, number, to_js};

#[wasm_bindgen]
impl DocState {
    /// Adds a shared log, and returns its store ID.
    #[wasm_bindgen(js_name = attachShared)]
    pub fn attach_shared(&mut self) -> u32 {
        let log = SharedLog::attach(&mut self.synced);
        self.shared.insert(log).store().0
    }

    /// The stamp of the cursor if the log is current, and otherwise -1.
    #[wasm_bindgen(js_name = currentStamp)]
    pub fn current_stamp(&self) -> f64 {
        let log = self.shared.as_ref().filter(|log| log.is_current());
        log.map_or(-1.0, |log| number(log.cursor().stamp))
    }

    /// The next request. A read is `[number, stamp]`, and an append adds `stamp, authors, bytes, snapshot`.
    #[wasm_bindgen(js_name = nextRequest)]
    pub fn next_request(&mut self, refreshes: bool) -> Option<Array> {
        let log = self.shared.as_mut()?;
        if refreshes {
            log.refresh();
        }
        let (request, cursor) = (log.next_request(&mut self.synced)?, log.cursor());
        let fields = Array::of2(&number(cursor.number).into(), &number(cursor.stamp).into());
        if let Request::Append(append) = request {
            let authors = Array::new();
            for &author in &append.authors {
                authors.push(&author.into());
            }
            fields.push(&number(append.stamp).into());
            fields.push(&authors);
            fields.push(&to_js(&append.bytes));
            fields.push(&append.snapshot.as_deref().map_or(JsValue::NULL, to_js));
        }
        Some(fields)
    }

    /// Reports the rows that were read, each as `[number, stamp, bytes]`; or the number of the appended row; or
    /// `null` for a conflict or a failure.
    #[wasm_bindgen(js_name = finishRequest)]
    pub fn finish_request(
        &mut self,
        outcome: &JsValue,
        is_whole: bool,
        origin: u32,
    ) -> Result<(), QuorateError> {
        let reply = match outcome.dyn_ref().map(read_rows).transpose()? {
            Some(rows) if is_whole => Reply::Whole(rows),
            Some(rows) => Reply::Tail(rows),
            None => integer(outcome).map_or(Reply::Retry, Reply::Appended),
        };
        let now = self.now();
        if let Some(log) = &mut self.shared {
            log.finish(&mut self.synced, now, reply, Origin(origin))?;
        }
        Ok(())
    }
}

fn read_rows(array: &Array) -> Result<Vec<Row>, QuorateError> {
    let mut rows = Vec::new();
    for row in array.iter() {
        let row: Array = row.unchecked_into();
        let field = |index| integer(&row.get(index)).unwrap_or_default();
        rows.push(Row {
            cursor: Cursor {
                number: field(0),
                stamp: field(1),
            },
            bytes: argument::bytes(&row.get(2), "a row")?,
        });
    }
    Ok(rows)
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "cursors are whole numbers below 2^53"
)]
fn integer(value: &JsValue) -> Option<u64> {
    value.as_f64().map(|number| number as u64)
}
