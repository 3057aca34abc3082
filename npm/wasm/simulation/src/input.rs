//! What a simulation is given: scenarios, traces, actions.

use std::sync::Arc;

use quorate_sim::{Action, Focus, Scenario, ScenarioError, Target, presets};
use quorate_traces::{LoadSpec, Trace, TraceSpec};
use wasm_bindgen::JsValue;

use quorate_wasm::argument::{self, Fields, shown};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::json::stringify;
use quorate_wasm::trace;

/// A scenario: an object, its JSON, or the name of a preset.
pub(super) fn scenario(value: &JsValue) -> Result<Scenario, QuorateError> {
    if !value.is_string() {
        let json = stringify(value, "scenario")
            .map_err(|what| QuorateError::new(Code::BadScenario, what))?;
        return Scenario::parse(&json).map_err(|error| match error {
            // The text was not written by the program, so a place in it would not help.
            ScenarioError::Json { what, .. } => QuorateError::new(Code::BadScenario, what),
            error => error.into(),
        });
    }
    let text = argument::text(value, "scenario")?;
    if text.trim_start().starts_with('{') {
        return Ok(Scenario::parse(&text)?);
    }
    let presets = [presets::all(), presets::questions()].concat();
    let known: Vec<&str> = presets.iter().map(|preset| preset.slug).collect();
    let preset = presets.iter().find(|preset| preset.slug == text);
    preset.map(|preset| preset.scenario.clone()).ok_or_else(|| {
        let (text, known) = (shown(value), known.join(", "));
        let what = format!("{text} is neither JSON nor a preset; the presets are {known}");
        QuorateError::new(Code::BadScenario, what)
    })
}

/// Reads a trace and makes it the scenario's load.
pub(super) fn trace(value: &JsValue, scenario: &mut Scenario) -> Result<Arc<Trace>, QuorateError> {
    let known = [&trace::FIELDS[..], &["from", "speed"]].concat();
    let fields = Fields::of(value, "trace", &known)?;
    let from = fields.get("from")?;
    let speed = argument::optional_whole(&fields.get("speed")?, "trace.speed")?;
    let trace = trace::trace(&fields)?;
    let mut spec = match &scenario.load {
        LoadSpec::Trace(wanted) => wanted.clone(),
        _ => TraceSpec::of(&trace),
    };
    if !from.is_undefined() {
        spec.from = Some(argument::text(&from, "trace.from")?);
    }
    if let Some(speed) = speed {
        spec.speed = u32::try_from(speed)
            .map_err(|_| QuorateError::bad_argument("trace.speed must be at most 4294967295"))?;
    }
    scenario.load = LoadSpec::Trace(spec);
    Ok(Arc::new(trace))
}

/// What a snapshot should contain.
pub(super) fn focus(value: &JsValue) -> Result<Focus, QuorateError> {
    let mut focus = Focus::default();
    if value.is_undefined() {
        return Ok(focus);
    }
    let fields = Fields::of(value, "focus", &["selectedIndex", "logColumns"])?;
    let selected = fields.get("selectedIndex")?;
    focus.selected_index = argument::optional_whole(&selected, "focus.selectedIndex")?;
    let columns = fields.get("logColumns")?;
    if let Some(columns) = argument::optional_whole(&columns, "focus.logColumns")? {
        focus.log_columns = u32::try_from(columns).unwrap_or(u32::MAX);
    }
    Ok(focus)
}

/// Something to be done to the cluster.
pub(super) fn action(value: &JsValue) -> Result<Action<Target>, QuorateError> {
    let refuse = |what: String| QuorateError::new(Code::BadAction, what);
    let json = stringify(value, "action").map_err(refuse)?;
    serde_json::from_str(&json).map_err(|error| refuse(without_position(&error)))
}

/// The message without its position in a text that the program did not write.
fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let end = text.rfind(" at line ").unwrap_or(text.len());
    text[..end].into()
}
