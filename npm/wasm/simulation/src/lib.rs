//! A whole simulated cluster, for JavaScript.
//!
//! What is also a file format (scenarios, actions) or is made of one (snapshots) keeps its names
//! here, so that a scenario of the page, of the command line and of a script are the same text.

mod input;
mod measure;

use std::sync::Arc;

use quorate_base::Micros;
use quorate_sim::{Lab, Scenario, presets};
use quorate_traces::Trace;
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use quorate_wasm::argument;
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::plain::plain;
use quorate_wasm::rule::ScriptRule;

/// The types of the data are written by hand and travel with the package.
#[wasm_bindgen(typescript_custom_section)]
const IMPORTED_TYPES: &str = r#"
import type {
  Action, Focus, MeasureOptions, Measurements, Preset, Progress, Rule, Scenario, Snapshot, TraceFile,
} from "./simulation/simulation-types.js";
"#;

/// A deterministic simulation of a cluster: the production code runs over a simulated network, disks and
/// load.
///
/// A scenario produces the same events and the same digest in Node, in browsers and natively.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Simulation {
    lab: Lab,
    trace: Option<Arc<Trace>>,
    rule: Option<ScriptRule>,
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
        Ok(Self {
            lab,
            trace,
            rule: None,
        })
    }

    /// Scales the fleet with a rule of your own, within the scenario's guards.
    #[wasm_bindgen(js_name = scaleWith)]
    pub fn scale_with(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Rule")] rule: &JsValue,
    ) -> Result<(), QuorateError> {
        let (scenario, now) = (self.lab.scenario(), self.lab.now());
        let (fewest, most) = scenario.fleet_bounds();
        if fewest == most {
            let what = format!(
                "this scenario's fleet always has {most} nodes, so a rule cannot scale it; raise \
                 autoscale.guards.bounds.max_nodes, or use a preset such as \"spike\""
            );
            return Err(QuorateError::new(Code::ActionRefused, what));
        }
        if !scenario.autoscale.needs_rule() {
            // A scenario has one strategy, so it could not repeat a run in which two have decided.
            let first = scenario.autoscale.evaluation_interval();
            if now >= first {
                let what = format!(
                    "call scaleWith before the strategy's first decision, which is at {first} s"
                );
                return Err(QuorateError::new(Code::ActionRefused, what));
            }
            let mut lab = Lab::new(scenario.clone().for_rule(), self.trace.as_ref())?;
            if self.lab.events() > 0 || now > Micros::ZERO {
                lab.advance(now, u64::MAX);
            }
            self.lab = lab;
        }
        self.rule = ScriptRule::of(rule);
        Ok(())
    }

    /// Runs until the simulated time `until`, in microseconds. Pass `maxEvents` to return earlier and keep a
    /// page responsive.
    #[wasm_bindgen(unchecked_return_type = "Progress")]
    pub fn run(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "number")] until: &JsValue,
        #[wasm_bindgen(js_name = maxEvents, unchecked_optional_param_type = "number")]
        max_events: &JsValue,
    ) -> Result<JsValue, JsValue> {
        let until = Micros(argument::whole(until, "until")?);
        let max_events = argument::optional_whole(max_events, "maxEvents")?.unwrap_or(u64::MAX);
        let status = self.advance(until, max_events)?.into();
        let now = self.lab.now();
        let warning = match self.rule {
            Some(_) => None,
            None => self.lab.scenario().answers_warning(now),
        };
        Ok(plain(&Progress {
            status,
            now,
            events: self.lab.events(),
            warning,
        })?)
    }

    /// Performs an action now, and records it in the scenario.
    pub fn act(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Action")] action: &JsValue,
    ) -> Result<(), JsValue> {
        let action = input::action(action)?;
        // After a pause, an evaluation can still be due at this instant. It precedes the action, and needs the rule.
        if self.rule.is_some() && self.lab.events() > 0 {
            self.advance(self.lab.now(), u64::MAX)?;
        }
        Ok(self.lab.act_on(action).map_err(QuorateError::from)?)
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
        plain(&self.recorded())
    }

    /// Returns a link that opens this run in the laboratory, at the current time. It holds no code. `page` is the
    /// address of the laboratory, `lab.html` by default.
    pub fn link(
        &self,
        #[wasm_bindgen(unchecked_optional_param_type = "string")] page: &JsValue,
    ) -> Result<String, QuorateError> {
        let page = if page.is_undefined() {
            "lab.html".into()
        } else {
            argument::text(page, "page")?
        };
        let scenario = self.recorded();
        let bytes = serde_json::to_string(&scenario).map_or(0, |json| json.len());
        if bytes > Scenario::MAX_BYTES {
            let most = Scenario::MAX_BYTES;
            let what = format!(
                "the scenario has {bytes} bytes, and a link holds {most}; link to a shorter run"
            );
            return Err(QuorateError::new(Code::TooLarge, what));
        }
        let moment = match self.lab.now().0 {
            0 => String::new(),
            now => format!("&t={}.{:06}", now / 1_000_000, now % 1_000_000),
        };
        let view = if scenario.autoscale.needs_rule() {
            // All policies side by side, at ten times real time.
            "&speed=7&subject=scaling&race=1"
        } else {
            ""
        };
        Ok(format!("{page}#{}{moment}{view}", scenario.to_fragment()))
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
    ) -> Result<JsValue, JsValue> {
        measure::measure(scenario, options)
    }
}

impl Simulation {
    /// Advances the run, and stops just after an evaluation in which the rule has thrown.
    fn advance(
        &mut self,
        until: Micros,
        max_events: u64,
    ) -> Result<quorate_sim::Progress, JsValue> {
        let Some(rule) = &mut self.rule else {
            return Ok(self.lab.advance(until, max_events));
        };
        let progress = self
            .lab
            .advance_with(until, max_events, Some(&mut |input| rule.ask(input)));
        rule.take_error()?;
        Ok(progress)
    }

    /// The scenario so far. A rule's answers end at the current time.
    fn recorded(&self) -> Scenario {
        let scenario = self.lab.scenario().clone();
        match self.rule {
            Some(_) => scenario.with_answers_ended(self.lab.now()),
            None => scenario,
        }
    }
}

/// How far a run came.
#[derive(Serialize)]
struct Progress {
    status: Status,
    now: Micros,
    events: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<String>,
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
