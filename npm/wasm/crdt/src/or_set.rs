//! The add-wins set of strings, for JavaScript.

use quorate_base::Micros;
use quorate_crdt::{self as crdt, Dot, MergeReport, Path, PruneOptions, Replicated};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::document::{Document, sync_methods};
use super::prune;
use quorate_wasm::argument;
use quorate_wasm::clock::moment;
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::{number, record, texts};

/// An observed-remove set of strings: an addition wins over a concurrent removal. This is a low-level type;
/// most programs should use `Doc`.
///
/// Updates may arrive late, twice or in any order. Replicas that have seen the same events have the same
/// elements. A removal leaves a tombstone that keeps updates small, and `prune` may discard it at any time.
#[wasm_bindgen]
#[derive(Debug)]
pub struct OrSet {
    document: Document<crdt::OrSet<String>>,
    /// The limits of automatic pruning, if it is on.
    auto_prune: Option<PruneOptions>,
}

sync_methods!(OrSet);

#[wasm_bindgen]
impl OrSet {
    /// Creates an empty set.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "SetOptions")] options: &JsValue,
    ) -> Result<OrSet, QuorateError> {
        let known = ["node", "incarnation", "autoPrune"];
        Ok(Self {
            document: Document::new(options, &known, crdt::OrSet::new)?,
            auto_prune: prune::automatic(options)?,
        })
    }

    /// Adds an element and returns the event ID (dot), such as `n1·5`.
    ///
    /// Adding an element again protects it from concurrent removals. `now` is in microseconds and defaults to
    /// the system clock.
    pub fn add(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "string")] element: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<String, QuorateError> {
        let element = argument::text(element, "element")?;
        let add = |set: &mut crdt::OrSet<String>, now| set.add(now, &element).map(Some);
        let dot = self.document.write(now, add)?;
        self.prune_after_edit(now)?;
        Ok(dot.expect("an add is an event"))
    }

    /// Removes an element. Returns the event ID, or `undefined` if the element was absent.
    #[wasm_bindgen(unchecked_return_type = "string | undefined")]
    pub fn remove(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "string")] element: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<Option<String>, QuorateError> {
        let element = argument::text(element, "element")?;
        let dot = self
            .document
            .write(now, |set, now| set.remove(now, &element))?;
        self.prune_after_edit(now)?;
        Ok(dot)
    }

    /// Removes all elements in one event. Returns the event ID, or `undefined` if the set was empty.
    #[wasm_bindgen(unchecked_return_type = "string | undefined")]
    pub fn clear(
        &mut self,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<Option<String>, QuorateError> {
        let dot = self.document.write(now, crdt::OrSet::clear)?;
        self.prune_after_edit(now)?;
        Ok(dot)
    }

    fn prune_after_edit(&mut self, now: &JsValue) -> Result<(), QuorateError> {
        if let Some(options) = &self.auto_prune {
            self.document
                .auto_prune(moment(now, Micros::ZERO)?, options);
        }
        Ok(())
    }

    /// Returns whether the set contains the element.
    pub fn has(
        &self,
        #[wasm_bindgen(unchecked_param_type = "string")] element: &JsValue,
    ) -> Result<bool, QuorateError> {
        Ok(self
            .document
            .value()
            .contains(&argument::text(element, "element")?))
    }

    /// The elements, in the order of their UTF-8 bytes.
    pub fn values(&self) -> Vec<String> {
        self.document.value().iter().collect()
    }

    /// The number of elements.
    #[wasm_bindgen(getter)]
    pub fn size(&self) -> usize {
        self.document.value().len()
    }

    /// The number of tombstones. Removing an element leaves one, and so does adding it again.
    #[wasm_bindgen(getter, js_name = tombstoneCount)]
    pub fn tombstone_count(&self) -> usize {
        self.document.value().store().journal_len()
    }

    /// Returns the IDs of the events that added the element. There are several after concurrent additions.
    pub fn dots(
        &self,
        #[wasm_bindgen(unchecked_param_type = "string")] element: &JsValue,
    ) -> Result<Vec<String>, QuorateError> {
        let element = argument::text(element, "element")?;
        Ok(self
            .document
            .value()
            .dots(&element)
            .map(|dot| dot.to_string())
            .collect())
    }

    /// Merges an update from `answer` or `deltaSince`.
    ///
    /// Throws `gap` if the update depends on events that this replica lacks: send a new `greeting`. Throws
    /// `replica-reused` if two programs used one replica ID: see `reconcile`.
    ///
    /// With `autoPrune`, the set then prunes. `now` is the time for that, and defaults to the system clock.
    #[wasm_bindgen(unchecked_return_type = "MergeReport")]
    pub fn apply(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        let pruning = match &self.auto_prune {
            Some(options) => Some((moment(now, Micros::ZERO)?, options)),
            None => None,
        };
        let report = self.document.apply(bytes)?;
        if let Some((now, options)) = pruning.filter(|_| !report.is_empty()) {
            self.document.auto_prune(now, options);
        }
        show(&report)
    }

    /// Recovers from `replica-reused` under a new replica ID. Pass the other replica's full state, from
    /// `deltaSince()`.
    ///
    /// The result has every element of either side, including those that only one side removed. The other
    /// replica receives them with the next update.
    pub fn reconcile(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
    ) -> Result<(), QuorateError> {
        self.document.reconcile(bytes)
    }

    /// Prunes tombstones. This never changes the elements of any replica.
    #[wasm_bindgen(unchecked_return_type = "PruneReport")]
    pub fn prune(
        &mut self,
        #[wasm_bindgen(unchecked_optional_param_type = "PruneOptions")] options: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        prune::show(&self.document.prune(options)?)
    }

    /// Serializes the set and its replica ID for `decode`.
    #[wasm_bindgen(unchecked_return_type = "Bytes")]
    pub fn encode(&self) -> Vec<u8> {
        self.document.encode()
    }

    /// Like `encode`, but smaller. Releases without this method cannot read the result.
    #[wasm_bindgen(js_name = encodeCompact, unchecked_return_type = "Bytes")]
    pub fn encode_compact(&self) -> Vec<u8> {
        self.document.encode_compact()
    }

    /// Loads a saved set. It continues under a new replica ID, so you can load the same bytes any number of
    /// times. The new ID is saved with the first change.
    ///
    /// With `{ exclusive: true }`, the set keeps its saved ID.
    pub fn decode(
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "SetDecodeOptions")] options: &JsValue,
    ) -> Result<OrSet, QuorateError> {
        let known = ["exclusive", "autoPrune"];
        Ok(Self {
            document: Document::decode(bytes, options, &known, crdt::OrSet::decode)?,
            auto_prune: prune::automatic(options)?,
        })
    }
}

/// What a merge did to a set.
fn show(report: &MergeReport) -> Result<JsValue, QuorateError> {
    Ok(record(&[
        ("added", texts(elements(&report.added))),
        ("removed", texts(elements(&report.removed))),
        ("inserted", texts(dots(&report.inserted))),
        ("killed", texts(dots(&report.killed))),
        ("newEvents", number(report.new_events)?),
        ("recordsPruned", number(report.records_pruned as u64)?),
    ]))
}

/// Dots as text: `n3·17`.
fn dots<'a>(dots: impl IntoIterator<Item = &'a Dot>) -> Vec<String> {
    dots.into_iter().map(Dot::to_string).collect()
}

/// The elements at these paths, sorted. The door has let in no path that is not one element.
fn elements(paths: &[Path]) -> Vec<String> {
    let element = |path: &Path| String::from_utf8(path.last()?).ok();
    Path::in_order(paths).filter_map(element).collect()
}
