//! A policy with its state.

use js_sys::{Array, WeakMap};
use quorate_autoscale::{Decision, Executed, Policy, Saved, State, decide, decide_with};
use quorate_base::Micros;
use quorate_json as json;
use serde_json::Value;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

use super::observation::observation;
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::clock::{self, moment};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::json::stringify;
use quorate_wasm::plain::plain;
use quorate_wasm::policy::policy_and_rule;
use quorate_wasm::rule::ScriptRule;
use quorate_wasm::tree::tree;

/// Decides how many nodes a fleet needs, and explains why. You collect the metrics and resize the fleet.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Autoscaler {
    policy: Policy,
    rule: Option<ScriptRule>,
    saved: Saved<State>,
    /// What each decision says, as long as the caller has it. To read a decision back from JavaScript takes
    /// as much code as all strategies together.
    words: WeakMap,
}

#[wasm_bindgen]
impl Autoscaler {
    /// Creates an autoscaler, optionally with the state that `save` returned.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "Policy | StrategyName | RulePolicy | Rule")] policy: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "string | object")] saved: &JsValue,
    ) -> Result<Autoscaler, QuorateError> {
        let (policy, rule) = policy_and_rule(policy, "policy")?;
        Ok(Self {
            policy,
            rule,
            saved: read_saved(saved)?,
            words: WeakMap::new(),
        })
    }

    /// Returns a scaling decision. `now` is in microseconds and defaults to the system clock.
    ///
    /// Call `executed` after you have resized the fleet. Cooldowns start only then.
    #[wasm_bindgen(unchecked_return_type = "Decision")]
    pub fn decide(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Seen")] seen: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<JsValue, JsValue> {
        let now = moment(now, Micros::ZERO)?;
        let seen = observation(seen)?;
        let mut state = self.saved.memory.clone();
        let decision = match &mut self.rule {
            Some(rule) => {
                let decision = decide_with(&self.policy, &mut state, &seen, now, &mut |input| {
                    rule.ask_and_declare(input)
                });
                rule.take_error()?;
                decision.expect("a rule answers or throws")
            }
            None => decide(&self.policy, &mut state, &seen, now),
        };
        let answer = plain(&decision)?;
        let lines = explanation(&decision);
        // A decision that cannot be shown was not made.
        self.saved.memory = state;
        self.words.set(answer.unchecked_ref(), &lines);
        Ok(answer)
    }

    /// Records that the fleet was resized, whether by your program or by something else.
    ///
    /// `at_micros` defaults to the time of the last decision, or to the system clock before the first.
    pub fn executed(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "Executed | Omit<Executed, 'at_micros'>")]
        change: &JsValue,
    ) -> Result<(), QuorateError> {
        let fields = Fields::of(change, "change", &["from", "to", "at_micros"])?;
        let nodes = |name: &'static str| {
            let path = format!("change.{name}");
            let nodes = argument::whole(&fields.get(name)?, &path)?;
            u32::try_from(nodes).map_err(|_| {
                let most = u32::MAX;
                QuorateError::bad_argument(format!("{path} must be at most {most}, not {nodes}"))
            })
        };
        let time = fields.get("at_micros")?;
        let at = match self.saved.memory.last_evaluation() {
            _ if !time.is_undefined() => clock::time(&time, "change.at_micros")?,
            Some(last) => last,
            None => moment(&time, Micros::ZERO)?,
        };
        let change = Executed {
            from: nodes("from")?,
            to: nodes("to")?,
            at,
        };
        self.saved.memory.executed(&self.policy, change);
        Ok(())
    }

    /// Explains a decision in lines of text: the result with its deciding rule, each step, and what would
    /// change the result. Pass the object that `decide` returned, before you copy it or store it in reactive state.
    pub fn explain(
        &self,
        #[wasm_bindgen(unchecked_param_type = "Decision")] decision: &JsValue,
    ) -> Result<Vec<String>, QuorateError> {
        let words = decision.dyn_ref().map(|object| self.words.get(object));
        match words.as_ref().and_then(JsCast::dyn_ref::<Array>) {
            Some(words) => Ok(words.iter().filter_map(|line| line.as_string()).collect()),
            None => Err(QuorateError::bad_argument(
                "decision must be an object returned by this autoscaler's `decide`, and not a copy or a proxy of it. \
                 Call `explain` before you store the decision in reactive state or send it",
            )),
        }
    }

    /// Returns the autoscaler's state as JSON text. Every version of this package can load it, and so can
    /// `quorate decide --state`. Unknown fields are preserved.
    pub fn save(&self) -> String {
        self.saved.write()
    }
}

/// Explains a decision in lines of text.
pub(super) fn explanation(decision: &Decision) -> Array {
    let steps = decision.steps().into_iter();
    let steps = steps.map(|step| format!("{}: {}", step.name, step.detail));
    std::iter::once(decision.to_string())
        .chain(steps)
        .chain([decision.what_would_change_it()])
        .map(JsValue::from)
        .collect()
}

/// The state in `value`: the text, or the object that it is the JSON of.
fn read_saved(value: &JsValue) -> Result<Saved<State>, QuorateError> {
    if value.is_undefined() {
        return Ok(Saved::default());
    }
    // `Saved::read` would bring a second reader of JSON for every type.
    let tree = saved_tree(value)?;
    let state = json::read(&tree)
        .map_err(|error| QuorateError::new(Code::BadMemory, error.within("saved").to_string()))?;
    Ok(Saved::beside(state, tree))
}

/// Parses saved state, which is JSON text or an object.
pub(super) fn saved_tree(value: &JsValue) -> Result<Value, QuorateError> {
    let refuse = |what: String| QuorateError::new(Code::BadMemory, what);
    let text = match value.as_string() {
        Some(text) => text,
        None => stringify(value, "saved").map_err(refuse)?,
    };
    tree(&text).map_err(|error| refuse(format!("saved: {error}")))
}
