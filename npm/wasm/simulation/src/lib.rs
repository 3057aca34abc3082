//! A whole simulated cluster, for JavaScript.
//!
//! What is also a file format (scenarios, actions) or is made of one (snapshots) keeps its names
//! here, so that a scenario of the page, of the command line and of a script are the same text.

mod input;
mod measure;

use quorate_base::Micros;
use quorate_sim::{Lab, Scenario, presets};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use quorate_wasm::plain::plain;

/// The types of the data are written by hand and travel with the package.
#[wasm_bindgen(typescript_custom_section)]
const IMPORTED_TYPES: &str = r#"
import type {
  Action, Focus, MeasureOptions, Measurements, Preset, Progress, Scenario, Snapshot, TraceFile,
} from "./simulation-types.js";
"#;

/// A deterministic simulation of a cluster: the production code runs over a simulated network, disks and
/// load.
///
/// A scenario produces the same events and the same digest in Node, in browsers and natively.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Simulation {
    lab: Lab,
}

#[wasm_bindgen]
impl Simulation {
    /// Creates a simulation from a scenario object, its JSON, or the name of a preset.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "Scenario | string")] scenario: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "TraceFile")] trace: &JsValue,
    ) -> Result<Simulation, QuorateError> {
        let mut scenario = input::scenario(scenario)?;
        let trace = (!trace.is_undefined())
            .then(|| input::trace(trace, &mut scenario))
            .transpose()?;
        let lab = Lab::new(scenario, trace.as_ref())?;
        Ok(Self { lab })
    }

    /// Runs until the simulated time `until`, in microseconds. Pass `maxEvents` to return earlier and keep a
    /// page responsive.
    #[wasm_bindgen(unchecked_return_type = "Progress")]
    pub fn run(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "number")] until: &JsValue,
        #[wasm_bindgen(js_name = maxEvents, unchecked_optional_param_type = "number")]
        max_events: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        let until = Micros(argument::whole(until, "until")?);
        let max_events = argument::optional_whole(max_events, "maxEvents")?.unwrap_or(u64::MAX);
        let status = self.lab.advance(until, max_events).into();
        plain(&Progress {
            status,
            now: self.lab.now(),
            events: self.lab.events(),
        })
    }

    /// Performs an action now, and records it in the scenario.
    pub fn act(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Action")] action: &JsValue,
    ) -> Result<(), QuorateError> {
        Ok(self.lab.act_on(input::action(action)?)?)
    }

    /// Returns a snapshot of the cluster's current state.
    #[wasm_bindgen(unchecked_return_type = "Snapshot")]
    pub fn snapshot(
        &self,
        #[wasm_bindgen(unchecked_optional_param_type = "Focus")] focus: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        plain(&self.lab.snapshot(&input::focus(focus)?))
    }

    /// Simulated time, in microseconds.
    #[wasm_bindgen(getter, unchecked_return_type = "number")]
    pub fn now(&self) -> Result<JsValue, QuorateError> {
        plain(&self.lab.now())
    }

    /// Events processed so far.
    #[wasm_bindgen(getter, unchecked_return_type = "number")]
    pub fn events(&self) -> Result<JsValue, QuorateError> {
        plain(&self.lab.events())
    }

    /// A hash of all events so far, as 16 hexadecimal digits. Equal runs have equal digests.
    #[wasm_bindgen(getter)]
    pub fn digest(&self) -> String {
        format!("{:016x}", self.lab.digest())
    }

    /// Returns the scenario, including the actions performed so far. It reproduces this run.
    #[wasm_bindgen(unchecked_return_type = "Scenario")]
    pub fn scenario(&self) -> Result<JsValue, QuorateError> {
        plain(self.lab.scenario())
    }

    /// Returns the built-in scenarios.
    #[wasm_bindgen(unchecked_return_type = "Preset[]")]
    pub fn presets() -> Result<JsValue, QuorateError> {
        let presets = presets::all().into_iter().chain(presets::questions());
        plain(&presets.map(Preset::from).collect::<Vec<_>>())
    }

    /// Runs a scenario with many seeds, and measures a failover, a spike, an absence or the time to agree.
    #[wasm_bindgen(unchecked_return_type = "Measurements")]
    pub fn measure(
        #[wasm_bindgen(unchecked_param_type = "Scenario | string")] scenario: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "MeasureOptions")] options: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        measure::measure(scenario, options)
    }
}

/// How far a run came.
#[derive(Serialize)]
struct Progress {
    status: Status,
    now: Micros,
    events: u64,
}

#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum Status {
    Reached,
    Paused,
    Violated,
    Finished,
}

impl From<quorate_sim::Progress> for Status {
    fn from(progress: quorate_sim::Progress) -> Self {
        match progress {
            quorate_sim::Progress::Reached => Self::Reached,
            quorate_sim::Progress::Paused => Self::Paused,
            quorate_sim::Progress::Violated => Self::Violated,
            quorate_sim::Progress::Finished => Self::Finished,
        }
    }
}

#[derive(Serialize)]
struct Preset {
    slug: &'static str,
    title: &'static str,
    about: &'static str,
    scenario: Scenario,
}

impl From<presets::Preset> for Preset {
    fn from(preset: presets::Preset) -> Self {
        let presets::Preset {
            slug,
            title,
            about,
            scenario,
        } = preset;
        Self {
            slug,
            title,
            about,
            scenario,
        }
    }
}
