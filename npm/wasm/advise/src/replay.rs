//! Recorded load against policies.

use js_sys::Array;
use quorate_advisor::comparison::{Figures, Recording};
use quorate_advisor::{Model, Sensors, unmeasured};
use quorate_autoscale::{Bounds, Policy, RuleInput};
use quorate_json as json;
use quorate_traces::Refinement;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

use quorate_wasm::argument::{Fields, shown};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::json::stringify;
use quorate_wasm::plain::plain;
use quorate_wasm::policy::policy_and_rule;
use quorate_wasm::record::set;
use quorate_wasm::rule::ScriptRule;
use quorate_wasm::trace;
use quorate_wasm::tree::tree;

/// A policy with its name and its rule.
type Contender = (String, Policy, Option<ScriptRule>);

/// What may be said of the fleet.
const FLEET: [&str; 7] = [
    "peak_nodes",
    "slo_utilization",
    "start_up_micros",
    "bounds",
    "timing",
    "flip_window_micros",
    "sensors",
];

/// Replays a recorded load against each policy on a simulated fleet. Reports the cost and the time spent
/// under-provisioned, as `quorate scale --json` does.
#[wasm_bindgen]
pub fn replay(file: &JsValue, policies: &JsValue, fleet: &JsValue) -> Result<JsValue, JsValue> {
    let (mut model, mut has_min_nodes) = (Model::default(), false);
    if !fleet.is_undefined() {
        let fields = Fields::of(fleet, "fleet", &FLEET)?;
        let text = stringify(fleet, "fleet").map_err(QuorateError::bad_argument)?;
        model = tree(&text)
            .inspect(|tree| has_min_nodes = tree["bounds"].get("min_nodes").is_some())
            .and_then(|mut tree| {
                json::check_units(&tree)?;
                json::read_durations(&mut tree)?;
                json::read(&tree)
            })
            .map_err(|error| QuorateError::bad_argument(error.within("fleet").to_string()))?;
        // In JSON, a model without sensors is a stored one, whose metrics were perfect.
        if fields.get("sensors")?.is_undefined() {
            model.sensors = Sensors::default();
        }
    }
    let contenders = contenders(policies, model.with_room_for_peak())?;
    model.bounds = fleet_bounds(model, has_min_nodes, &contenders);
    let trace = trace::trace(&Fields::of(file, "trace", &trace::FIELDS)?)?;
    let recording = Recording::new(&trace, Refinement::default())
        .map_err(|error| QuorateError::new(Code::BadTrace, error.to_string()))?;
    let reports = Array::new();
    for (name, policy, mut rule) in contenders {
        let mut ask = |input: &RuleInput<'_>| rule.as_mut()?.ask(input);
        let figures = Figures::with_rule(
            &recording,
            model,
            &name,
            &policy,
            policy.needs_rule().then_some(&mut ask),
        )
        .map_err(|error| QuorateError::bad_argument(error.to_string()))?;
        if let Some(rule) = &mut rule {
            rule.take_error()?;
        }
        let report = plain(&figures)?;
        set(report.unchecked_ref(), "sensors", &plain(&model.sensors)?);
        reports.push(&report);
    }
    Ok(reports.into())
}

/// The bounds of the fleet. One that the caller has not given restricts neither a policy nor the demand.
fn fleet_bounds(model: Model, has_min_nodes: bool, contenders: &[Contender]) -> Bounds {
    let room = model.with_room_for_peak().bounds;
    let (mut min_nodes, mut max_nodes) = (room.min_nodes(), room.max_nodes());
    for (_, policy, _) in contenders {
        if !has_min_nodes {
            min_nodes = min_nodes.min(policy.bounds().min_nodes());
        }
        if !model.bounds.has_max_nodes() {
            max_nodes = max_nodes.max(policy.bounds().max_nodes().min(Model::MAX_NODES));
        }
    }
    Bounds::new(min_nodes, max_nodes).unwrap_or(room)
}

/// The policies, named after their strategies: `hpa`, and `hpa 2` for a second one.
fn contenders(policies: &JsValue, model: Model) -> Result<Vec<Contender>, QuorateError> {
    if !Array::is_array(policies) {
        let what = format!("policies must be an array, not {}", shown(policies));
        return Err(QuorateError::bad_argument(what));
    }
    let mut contenders: Vec<Contender> = Vec::new();
    for (at, value) in Array::from(policies).iter().enumerate() {
        let (mut policy, rule) = policy_and_rule(&value, &format!("policies[{at}]"))?;
        policy = model.with_room(&policy);
        if value.is_string() {
            policy = model.configured(&policy);
        }
        // Without its metric, a policy keeps its first size, and that would look like a score.
        if let Some(metric) = unmeasured(&policy).first() {
            let what = format!(
                "policies[{at}] scales on `{metric}`, which a replay does not measure; leave that policy out, or \
                 give the metric a source with `quorate scale --metric`"
            );
            return Err(QuorateError::new(Code::BadPolicy, what));
        }
        let kind = policy.strategy().kind();
        let is_alike = |other: &&Contender| other.1.strategy().kind() == kind;
        let name = match contenders.iter().filter(is_alike).count() {
            0 => kind.to_owned(),
            others => format!("{kind} {}", others + 1),
        };
        contenders.push((name, policy, rule));
    }
    Ok(contenders)
}
