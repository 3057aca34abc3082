//! Pruning: its options come in, its report goes out.

use quorate_base::Micros;
use quorate_crdt::{PruneOptions, PruneReport};
use wasm_bindgen::JsValue;

use super::record::{number, record};
use super::version;
use quorate_wasm::argument::{Fields, optional_whole};
use quorate_wasm::clock::moment;
use quorate_wasm::error::QuorateError;

/// What a pruning did.
pub(super) fn show(report: &PruneReport) -> Result<JsValue, QuorateError> {
    Ok(record(&[
        ("tagsRemoved", number(report.tags_removed as u64)?),
        ("bytesBefore", number(report.bytes_before as u64)?),
        ("bytesAfter", number(report.bytes_after as u64)?),
        ("prunedAt", number(report.pruned_at.0)?),
    ]))
}

/// When to prune and what may go; the kernel's defaults for what is left out.
pub(super) fn options(value: &JsValue) -> Result<(Micros, PruneOptions), QuorateError> {
    let mut options = PruneOptions::default();
    if value.is_undefined() {
        return Ok((moment(value, Micros::ZERO)?, options));
    }
    let known = ["stabilityThreshold", "maxTombstones", "frontier", "now"];
    let fields = Fields::of(value, "options", &known)?;
    let threshold = fields.get("stabilityThreshold")?;
    if let Some(age) = optional_whole(&threshold, "options.stabilityThreshold")? {
        options.stability_threshold = Micros(age);
    }
    let tombstones = fields.get("maxTombstones")?;
    if let Some(number) = optional_whole(&tombstones, "options.maxTombstones")? {
        options.max_tombstones = usize::try_from(number).unwrap_or(usize::MAX);
    }
    let frontier = fields.get("frontier")?;
    if !frontier.is_undefined() {
        options.frontier = Some(version::parse(&frontier, "options.frontier")?);
    }
    Ok((moment(&fields.get("now")?, Micros::ZERO)?, options))
}
