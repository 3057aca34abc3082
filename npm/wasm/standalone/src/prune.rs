//! The options and the report of pruning.

use quorate_base::Micros;
use quorate_crdt::{PruneOptions, PruneReport, VersionVector};
use wasm_bindgen::JsValue;

use quorate_wasm::argument::{Fields, field, one_of, optional_flag, optional_whole};
use quorate_wasm::clock::{duration, moment};
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::{number, record};

/// A shorter age of tombstones was meant as milliseconds.
const SHORTEST_AGE: Micros = Micros::from_secs(1);
/// An earlier time, in January 1970, comes from a program's own clock. That may count in any unit.
const EARLIEST_DATE: Micros = Micros::from_secs(1_000_000);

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
    let known = [
        "stabilityThreshold",
        "maxTombstones",
        "frontier",
        "only",
        "now",
    ];
    let fields = Fields::of(value, "options", &known)?;
    let threshold = fields.get("stabilityThreshold")?;
    let now = moment(&fields.get("now")?, Micros::ZERO)?;
    let least = if now < EARLIEST_DATE {
        Micros::ZERO
    } else {
        SHORTEST_AGE
    };
    if let Some(age) = duration(&threshold, "options.stabilityThreshold", least)? {
        options.stability_threshold = age;
    }
    let tombstones = fields.get("maxTombstones")?;
    if let Some(number) = optional_whole(&tombstones, "options.maxTombstones")? {
        options.max_tombstones = usize::try_from(number).unwrap_or(usize::MAX);
    }
    let frontier = fields.get("frontier")?;
    if !frontier.is_undefined() {
        options.frontier = Some(read_version(&frontier, "options.frontier")?);
    }
    let only = fields.get("only")?;
    if !only.is_undefined() {
        let has_other_criteria = !threshold.is_undefined() || !tombstones.is_undefined();
        options = only_stable(&only, options.frontier, has_other_criteria)?;
    }
    Ok((now, options))
}

/// Reads the option `only`, which selects tombstones by the frontier alone.
fn only_stable(
    only: &JsValue,
    frontier: Option<VersionVector>,
    has_other_criteria: bool,
) -> Result<PruneOptions, QuorateError> {
    let problem = match frontier {
        _ if one_of(only, &["stable"]).is_none() => "options.only must be \"stable\"",
        _ if has_other_criteria => "options.only excludes `stabilityThreshold` and `maxTombstones`",
        None => "options.only needs `frontier`: a version that every replica has reached",
        Some(frontier) => return Ok(PruneOptions::only_stable(frontier)),
    };
    Err(QuorateError::bad_argument(problem))
}

/// The value of the option `autoPrune`.
pub(crate) enum AutoPrune {
    /// The option is absent, so the type's own limit applies.
    Default,
    Off,
    Limits(PruneOptions),
}

/// Reads the option `autoPrune`: a flag, or limits that replace the kernel's defaults.
pub(crate) fn automatic(all_options: &JsValue) -> Result<AutoPrune, QuorateError> {
    const NAME: &str = "options.autoPrune";
    if all_options.is_undefined() {
        return Ok(AutoPrune::Default);
    }
    let value = field(all_options, "options", "autoPrune")?;
    let mut options = PruneOptions::default();
    if value.is_undefined() {
        return Ok(AutoPrune::Default);
    }
    if !value.is_object() {
        let limits = optional_flag(&value, NAME)?.then_some(options);
        return Ok(limits.map_or(AutoPrune::Off, AutoPrune::Limits));
    }
    let fields = Fields::of(&value, NAME, &["maxTombstones", "retention"])?;
    let tombstones = fields.get("maxTombstones")?;
    if let Some(number) = optional_whole(&tombstones, "options.autoPrune.maxTombstones")? {
        options.max_tombstones = usize::try_from(number).unwrap_or(usize::MAX);
    }
    let retention = fields.get("retention")?;
    if let Some(age) = duration(&retention, "options.autoPrune.retention", SHORTEST_AGE)? {
        options.retention = age;
    }
    Ok(AutoPrune::Limits(options))
}
