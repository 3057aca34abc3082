//! The calls that only the package's own classes make. No entry point exports them.

use quorate_base::monitoring::Metric;
use quorate_replica::{Call, TagChange};
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::exact;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::{TagReplica, object_and_tag};

/// Adds or removes a tag, unless the replica has had this call before. Returns whether the tags changed.
#[wasm_bindgen(js_name = editOnce)]
pub fn edit_once(
    replica: &mut TagReplica,
    caller: &JsValue,
    number: &JsValue,
    object: &JsValue,
    tag: &JsValue,
    is_present: bool,
) -> Result<bool, QuorateError> {
    let call = Call {
        caller: argument::whole(caller, "caller")?,
        number: argument::whole(number, "number")?,
    };
    let (object, tag) = object_and_tag(object, tag)?;
    let (now, change) = (replica.now(), TagChange::new(object, tag, is_present));
    Ok(replica.inner.edit(now, change, Some(call))?)
}

/// Forgets the calls of all other callers.
#[wasm_bindgen(js_name = keepCallers)]
pub fn keep_callers(replica: &mut TagReplica, callers: &js_sys::Array) -> Result<(), QuorateError> {
    let callers = callers.iter().map(|it| argument::whole(&it, "caller"));
    let callers = callers.collect::<Result<Vec<_>, _>>()?;
    replica.inner.keep_callers(&callers);
    Ok(())
}

/// Begins to wait until every member has stored what the replica holds now, and returns the number of the wait.
#[wasm_bindgen(js_name = beginWait)]
pub fn begin_wait(replica: &mut TagReplica) -> Result<f64, QuorateError> {
    exact(replica.inner.begin_wait(replica.now())?)
}

/// Returns the number of the last wait that has ended. Waits end in order.
#[wasm_bindgen(js_name = lastEndedWait)]
pub fn last_ended_wait(replica: &TagReplica) -> Result<f64, QuorateError> {
    exact(replica.inner.last_ended_wait())
}

/// Returns the next event for the operator, as JSON.
#[wasm_bindgen(js_name = takeEvent)]
pub fn take_event(replica: &mut TagReplica) -> Option<String> {
    let event = replica.inner.take_event()?;
    Some(event.to_json(replica.now()))
}

/// Returns the replica's metrics, as JSON.
#[wasm_bindgen(js_name = metricsOf)]
pub fn metrics_of(replica: &TagReplica) -> String {
    Metric::to_json(&replica.inner.metrics(replica.now()))
}

/// Requests a last write, after which the loss of the last edit cannot pass for a torn write.
#[wasm_bindgen]
pub fn seal(replica: &mut TagReplica) {
    replica.inner.seal(replica.now());
}

/// Returns the start and the end of the damaged record in a file. They are equal if there is none.
#[wasm_bindgen(js_name = damagedRecord)]
pub fn damaged_record(saved: &JsValue) -> Result<Vec<usize>, QuorateError> {
    let record = quorate_replica::TagReplica::damaged_record(&argument::bytes(saved, "saved")?)?;
    Ok(vec![record.start, record.end])
}
