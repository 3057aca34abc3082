//! The options and the report of pruning.

use quorate_base::Micros;
use quorate_crdt::{PruneOptions, PruneReport, VersionVector};
use wasm_bindgen::JsValue;

use quorate_wasm::argument::{Fields, field, optional_flag, optional_whole};
use quorate_wasm::clock::moment;
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::{number, record};

/// The report as a plain object.
pub(crate) fn show(report: &PruneReport) -> Result<JsValue, QuorateError> {
    Ok(record(&[
        ("tagsRemoved", number(report.tags_removed as u64)?),
        ("bytesBefore", number(report.bytes_before as u64)?),
        ("bytesAfter", number(report.bytes_after as u64)?),
        ("prunedAt", number(report.pruned_at.0)?),
    ]))
}

/// Reads the options of `prune`, and the time. An omitted option has the kernel's default.
pub fn options(
    value: &JsValue,
    read_version: fn(&JsValue, &'static str) -> Result<VersionVector, QuorateError>,
) -> Result<(Micros, PruneOptions), QuorateError> {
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
        options.frontier = Some(read_version(&frontier, "options.frontier")?);
    }
    Ok((moment(&fields.get("now")?, Micros::ZERO)?, options))
}

/// Reads the option `autoPrune` of a set: a flag, or limits that replace the kernel's defaults.
pub(crate) fn automatic(set_options: &JsValue) -> Result<Option<PruneOptions>, QuorateError> {
    const NAME: &str = "options.autoPrune";
    if set_options.is_undefined() {
        return Ok(None);
    }
    let value = field(set_options, "options", "autoPrune")?;
    let mut options = PruneOptions::default();
    if !value.is_object() {
        return Ok(optional_flag(&value, NAME)?.then_some(options));
    }
    let fields = Fields::of(&value, NAME, &["maxTombstones", "retention"])?;
    let tombstones = fields.get("maxTombstones")?;
    if let Some(number) = optional_whole(&tombstones, "options.autoPrune.maxTombstones")? {
        options.max_tombstones = usize::try_from(number).unwrap_or(usize::MAX);
    }
    if let Some(age) = optional_whole(&fields.get("retention")?, "options.autoPrune.retention")? {
        options.retention = Micros(age);
    }
    Ok(Some(options))
}
