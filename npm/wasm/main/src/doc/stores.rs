//! Logs and records.

use js_sys::{Array, Reflect};
use quorate_doc::sync::{Origin, StoreId, StoreLayout, SyncError, log, records};
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use quorate_wasm_standalone::replica::Draw;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::{DocState, number, to_js};

#[wasm_bindgen]
impl DocState {
    /// Adds a store, and returns its ID.
    #[wasm_bindgen(js_name = attachStore)]
    pub fn attach_store(&mut self, is_log: bool) -> u32 {
        let layout = if is_log {
            StoreLayout::Log
        } else {
            StoreLayout::Records
        };
        self.synced.attach_store(layout).0
    }

    /// Removes a store.
    #[wasm_bindgen(js_name = detachStore)]
    pub fn detach_store(&mut self, store: u32) {
        self.synced.detach_store(StoreId(store));
    }

    /// Merges a log, and returns how many of its bytes are intact.
    #[wasm_bindgen(js_name = loadLog)]
    pub fn load_log(
        &mut self,
        store: u32,
        bytes: &[u8],
        was_closed: bool,
        origin: u32,
    ) -> Result<usize, JsValue> {
        let loaded = if was_closed {
            self.synced
                .load_closed_log(self.now(), StoreId(store), bytes, Origin(origin))
        } else {
            self.synced
                .load_log(self.now(), StoreId(store), bytes, Origin(origin))
        };
        loaded.map_err(|error| {
            let thrown = JsValue::from(QuorateError::from(error.clone()));
            if let SyncError::Log { offset, .. } = error {
                let _ = Reflect::set(&thrown, &"byte".into(), &offset.into());
            }
            thrown
        })
    }

    /// Merges records.
    #[wasm_bindgen(js_name = loadRecords)]
    pub fn load_records(
        &mut self,
        store: u32,
        records: &Array,
        origin: u32,
    ) -> Result<(), QuorateError> {
        let records = copies(records)?;
        let records: Vec<&[u8]> = records.iter().map(Vec::as_slice).collect();
        Ok(self
            .synced
            .load_records(self.now(), StoreId(store), &records, Origin(origin))?)
    }

    /// Whether there is something to write.
    #[wasm_bindgen(js_name = hasWrite)]
    pub fn has_write(&self, store: u32) -> bool {
        self.synced.has_write(StoreId(store))
    }

    /// The next write as `[bytes, replaces]`, or `undefined`.
    #[wasm_bindgen(js_name = nextWrite)]
    pub fn next_write(&mut self, store: u32) -> JsValue {
        let write = self.synced.next_write(StoreId(store));
        write.map_or(JsValue::UNDEFINED, |write| {
            Array::of2(&to_js(&write.bytes), &write.replaces.into()).into()
        })
    }

    /// Reports the outcome of the oldest write. Returns whether the store works.
    #[wasm_bindgen(js_name = finishWrite)]
    pub fn finish_write(&mut self, store: u32, is_durable: bool) -> bool {
        self.synced.finish_write(StoreId(store), is_durable)
    }

    /// Makes the next write replace everything.
    #[wasm_bindgen(js_name = invalidateStore)]
    pub fn invalidate_store(&mut self, store: u32) {
        self.synced.invalidate_store(StoreId(store));
    }

    /// The revision up to which the document is durable.
    #[wasm_bindgen(js_name = storedRevision)]
    pub fn stored_revision(&self, store: u32) -> f64 {
        number(self.synced.stored_revision(StoreId(store)))
    }

    /// Whether every store has every edit.
    #[wasm_bindgen(js_name = isStored)]
    pub fn is_stored(&self) -> bool {
        self.synced.is_stored()
    }

    /// Merges records into as few as possible.
    #[wasm_bindgen(js_name = compactRecords)]
    pub fn compact_records(records: &Array) -> Result<Array, QuorateError> {
        let records = copies(records)?;
        let records: Vec<&[u8]> = records.iter().map(Vec::as_slice).collect();
        Ok(records::compact(&records)?
            .iter()
            .map(|record| to_js(record))
            .collect())
    }

    /// A new log from a damaged one, as `[log, records, dependent, unreadableBytes]`.
    #[wasm_bindgen(js_name = recoverLog)]
    pub fn recover_log(bytes: &[u8], reapply: bool) -> Array {
        let found = log::recover(bytes, reapply, Draw::new().seed());
        let [records, dependent, unreadable] =
            [found.records, found.dependent, found.unreadable_bytes].map(JsValue::from);
        Array::of4(&to_js(&found.log), &records, &dependent, &unreadable)
    }
}

fn copies(records: &Array) -> Result<Vec<Vec<u8>>, QuorateError> {
    let mut copies = Vec::new();
    for record in records.iter() {
        copies.push(argument::bytes(&record, "a stored record")?);
    }
    Ok(copies)
}
