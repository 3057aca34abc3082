//! The add-wins set of strings, for JavaScript.

use quorate::crdt::{self, Dot, MergeReport, Path};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::document::Document;
use super::prune;
use super::record::{number, record, texts};
use crate::argument;
use crate::error::QuorateError;

/// A set of strings in which an add wins over a concurrent removal.
///
/// Replicas exchange updates in any order, late, twice or not at all; those that have seen the
/// same events have the same elements. A removed element leaves no trace but a record that makes
/// updates small, and `prune` may forget it at any time.
#[wasm_bindgen]
#[derive(Debug)]
pub struct OrSet {
    document: Document<crdt::OrSet<String>>,
}

#[wasm_bindgen]
impl OrSet {
    /// An empty set at which the given replica adds and removes.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "ReplicaOptions")] options: &JsValue,
    ) -> Result<OrSet, QuorateError> {
        let document = Document::new(options, crdt::OrSet::new)?;
        Ok(Self { document })
    }

    /// Adds an element and returns the dot of the event, such as `n1·5`.
    ///
    /// Adding what is there renews it: a removal elsewhere that has not seen this add will not
    /// take it away. `now` is the time in microseconds, by default that of `Date.now()`.
    pub fn add(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "string")] element: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<String, QuorateError> {
        let element = argument::text(element, "element")?;
        let add = |set: &mut crdt::OrSet<String>, now| set.add(now, &element).map(Some);
        let dot = self.document.write(now, add)?;
        Ok(dot.expect("an add is an event"))
    }

    /// Removes an element and returns the dot of the event; `undefined` if it was not there.
    #[wasm_bindgen(unchecked_return_type = "string | undefined")]
    pub fn remove(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "string")] element: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<Option<String>, QuorateError> {
        let element = argument::text(element, "element")?;
        self.document
            .write(now, |set, now| set.remove(now, &element))
    }

    /// Removes every element that is here, in one event, and returns its dot; `undefined` if there
    /// was none.
    #[wasm_bindgen(unchecked_return_type = "string | undefined")]
    pub fn clear(
        &mut self,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<Option<String>, QuorateError> {
        self.document.write(now, crdt::OrSet::clear)
    }

    /// Whether the element is here.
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

    /// How many elements there are.
    #[wasm_bindgen(getter)]
    pub fn size(&self) -> usize {
        self.document.value().len()
    }

    /// The replica that adds and removes here, such as `n1` or `n1~2`.
    #[wasm_bindgen(getter)]
    pub fn replica(&self) -> String {
        self.document.replica()
    }

    /// The dots that keep the element alive: one, unless it was added concurrently.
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

    /// Everything seen so far, as plain JSON: what to ask others with.
    ///
    /// It says how many events were seen, not which: two events of one name it cannot show.
    /// `greeting` can.
    #[wasm_bindgen(unchecked_return_type = "Version")]
    pub fn version(&self) -> Result<JsValue, QuorateError> {
        self.document.version()
    }

    /// What a replica whose version is `since` lacks; everything if `since` is left out.
    ///
    /// If a replica id was used by two programs, this may miss what only one of them made, without an
    /// error; `answer` does not.
    #[wasm_bindgen(js_name = deltaSince, unchecked_return_type = "Update")]
    pub fn delta_since(
        &self,
        #[wasm_bindgen(unchecked_optional_param_type = "Version")] since: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        self.document.delta_since(since)
    }

    /// What to greet another replica with: everything seen so far, and a hash of what that left.
    #[wasm_bindgen(unchecked_return_type = "Bytes")]
    pub fn greeting(&self) -> Vec<u8> {
        self.document.greeting()
    }

    /// What the replica lacks that greets with this.
    #[wasm_bindgen(unchecked_return_type = "Update")]
    pub fn answer(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] greeting: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        self.document.answer(greeting)
    }

    /// Joins what `answer` or `deltaSince` of another replica returned.
    ///
    /// An update that builds on events that were not seen here is refused with the code `gap`: greet
    /// again. Where a replica id was used by two programs, the code is `replica-reused`: see
    /// `reconcile`.
    #[wasm_bindgen(unchecked_return_type = "MergeReport")]
    pub fn apply(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        show(&self.document.apply(bytes)?)
    }

    /// Goes on after `replica-reused`, under another replica id. `bytes` are everything that the other
    /// side has: its `deltaSince()` without a version.
    ///
    /// Afterwards every element is here that either side had, also one that was removed on one side only.
    /// The other side gets them with the next update.
    pub fn reconcile(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
    ) -> Result<(), QuorateError> {
        self.document.reconcile(bytes)
    }

    /// Forgets removals. The elements do not change, here or anywhere.
    #[wasm_bindgen(unchecked_return_type = "PruneReport")]
    pub fn prune(
        &mut self,
        #[wasm_bindgen(unchecked_optional_param_type = "PruneOptions")] options: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        prune::show(&self.document.prune(options)?)
    }

    /// The whole set with its replica id, to be stored and read again with `decode`.
    #[wasm_bindgen(unchecked_return_type = "Bytes")]
    pub fn encode(&self) -> Vec<u8> {
        self.document.encode()
    }

    /// The same in fewer bytes, which versions without this method cannot read.
    #[wasm_bindgen(js_name = encodeCompact, unchecked_return_type = "Bytes")]
    pub fn encode_compact(&self) -> Vec<u8> {
        self.document.encode_compact()
    }

    /// Reads what `encode` returned. The set goes on under a replica id of its own, so the same bytes
    /// may be read in as many places as you like; the id enters them with the first change.
    ///
    /// With `{ exclusive: true }` it keeps its id.
    pub fn decode(
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "DecodeOptions")] options: &JsValue,
    ) -> Result<OrSet, QuorateError> {
        let document = Document::decode(bytes, options, crdt::OrSet::decode)?;
        Ok(Self { document })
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
