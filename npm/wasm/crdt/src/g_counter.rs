//! The grow-only counter, for JavaScript.

use quorate_crdt as crdt;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::document::{Document, sync_methods};
use super::prune;
use super::replica::IDENTITY;
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::{number, record};

/// A grow-only counter. This is a low-level type; most programs should use `Doc`.
#[wasm_bindgen]
#[derive(Debug)]
pub struct GCounter {
    document: Document<crdt::GCounter>,
}

sync_methods!(GCounter);

#[wasm_bindgen]
impl GCounter {
    /// Creates a counter with the value zero.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "ReplicaOptions")] options: &JsValue,
    ) -> Result<GCounter, QuorateError> {
        let document = Document::new(options, &IDENTITY, crdt::GCounter::new)?;
        Ok(Self { document })
    }

    /// Adds `by`, which defaults to 1. Returns the event ID, or `undefined` if `by` is zero. `now` is in
    /// microseconds and defaults to the system clock.
    #[wasm_bindgen(unchecked_return_type = "string | undefined")]
    pub fn increment(
        &mut self,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] by: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<Option<String>, QuorateError> {
        let by = argument::optional_whole(by, "by")?.unwrap_or(1);
        self.document
            .write(now, |counter, now| counter.increment(now, by))
    }

    /// The sum of all known increments. It is a `bigint`, because it can exceed 2^53.
    #[wasm_bindgen(getter)]
    pub fn value(&self) -> u128 {
        self.document.value().value()
    }

    /// Merges an update from `answer` or `deltaSince`.
    ///
    /// Throws `gap` if the update depends on events that this replica lacks: send a new `greeting`. Throws
    /// `replica-reused` if two programs used one replica ID: see `reconcile`.
    #[wasm_bindgen(unchecked_return_type = "CounterMergeReport")]
    pub fn apply(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        let report = self.document.apply(bytes)?;
        Ok(record(&[
            ("newEvents", number(report.new_events)?),
            ("recordsPruned", number(report.records_pruned as u64)?),
        ]))
    }

    /// Recovers from `replica-reused` under a new replica ID. Pass the other replica's full state, from
    /// `deltaSince()`.
    ///
    /// The increments made since this counter was loaded, or since a sync request last showed an equal
    /// replica, are added to the other side's. If they cannot be identified, the call throws, and the message
    /// gives both values.
    pub fn reconcile(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
    ) -> Result<(), QuorateError> {
        self.document.reconcile(bytes)
    }

    /// Prunes the records of superseded increments. The value does not change.
    #[wasm_bindgen(unchecked_return_type = "PruneReport")]
    pub fn prune(
        &mut self,
        #[wasm_bindgen(unchecked_optional_param_type = "PruneOptions")] options: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        prune::show(&self.document.prune(options)?)
    }

    /// Serializes the counter and its replica ID for `decode`.
    #[wasm_bindgen(unchecked_return_type = "Bytes")]
    pub fn encode(&self) -> Vec<u8> {
        self.document.encode()
    }

    /// Loads a saved counter. It continues under a new replica ID, so you can load the same bytes any number
    /// of times. The new ID is saved with the first change.
    ///
    /// With `{ exclusive: true }`, the counter keeps its saved ID.
    pub fn decode(
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "DecodeOptions")] options: &JsValue,
    ) -> Result<GCounter, QuorateError> {
        let document = Document::decode(bytes, options, &["exclusive"], crdt::GCounter::decode)?;
        Ok(Self { document })
    }
}
