//! The kernel's controller, one step at a time. `autoscaling/autoscale/controller.js` supplies the timers and awaits
//! the promises.

use js_sys::{Array, Object, Reflect};
use quorate_autoscale::controller::{
    Controller, ControllerSettings, ControllerSettingsError, ControllerState, Effect, Event, Input,
    OrderId,
};
use quorate_autoscale::{RuleInput, Saved};
use quorate_base::{Micros, NodeId};
use quorate_json as json;
use serde_json::{Map, Value};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::autoscaler::{explanation, saved_tree};
use super::observation::observation;
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::plain::plain;
use quorate_wasm::policy::{optional_setting, policy_and_rule};
use quorate_wasm::record::{record, set};
use quorate_wasm::rule::ScriptRule;

const SETTINGS: [&str; 7] = [
    "drain_timeout_micros",
    "report_timeout_micros",
    "settle_timeout_micros",
    "backoff_micros",
    "backoff_cap_micros",
    "jitter_permille",
    "seed",
];

/// A controller that leads in one term. Each input returns the `Step` that the caller must perform.
#[wasm_bindgen]
#[derive(Debug)]
pub struct ControllerCore {
    controller: Controller,
    rule: Option<ScriptRule>,
    /// Holds the fields of the loaded state that this version does not know.
    saved: Saved<ControllerState>,
    term: u64,
    report_timeout: Micros,
}

#[wasm_bindgen]
impl ControllerCore {
    /// Creates a controller. Unless `drains` is set, it removes nodes without draining them.
    #[wasm_bindgen(constructor)]
    pub fn new(
        policy_or_name: &JsValue,
        settings: &JsValue,
        saved: &JsValue,
        term: &JsValue,
        drains: bool,
    ) -> Result<ControllerCore, QuorateError> {
        let (policy, rule) = policy_and_rule(policy_or_name, "policy")?;
        let mut settings = read_settings(settings)?;
        settings.drain_timeout = settings.drain_timeout.filter(|_| drains);
        // Decisions reach JavaScript as events, so nothing reads the history.
        settings.history = 1;
        let saved = read_state(saved)?;
        let controller = Controller::restore(policy, settings, saved.memory.clone());
        Ok(Self {
            controller: controller.map_err(|error| match error {
                ControllerSettingsError::State(_) => {
                    QuorateError::new(Code::BadMemory, error.to_string())
                }
                _ => QuorateError::bad_argument(format!("options.settings: {error}")),
            })?,
            rule,
            saved,
            term: argument::optional_whole(term, "options.term")?.unwrap_or(1),
            report_timeout: settings.report_timeout,
        })
    }

    /// Starts leading, which repeats or abandons an order that was in flight when the state was saved.
    #[wasm_bindgen(unchecked_return_type = "Step")]
    pub fn lead(&mut self, now: &JsValue) -> Result<JsValue, JsValue> {
        self.step(now, Input::Lead { term: self.term })
    }

    /// Handles the timeouts that are due.
    #[wasm_bindgen(unchecked_return_type = "Step")]
    pub fn tick(&mut self, now: &JsValue) -> Result<JsValue, JsValue> {
        self.step(now, Input::Tick)
    }

    /// Evaluates the policy on an observation.
    #[wasm_bindgen(unchecked_return_type = "Step")]
    pub fn observed(&mut self, now: &JsValue, seen: &JsValue) -> Result<JsValue, JsValue> {
        self.step(now, Input::Observed(observation(seen)?))
    }

    /// Skips an evaluation.
    #[wasm_bindgen(unchecked_return_type = "Step")]
    pub fn unobserved(&mut self, now: &JsValue) -> Result<JsValue, JsValue> {
        self.step(now, Input::Unobserved)
    }

    /// Reports that `node` has drained for the order with the number `order`.
    #[wasm_bindgen(unchecked_return_type = "Step")]
    pub fn drained(
        &mut self,
        now: &JsValue,
        order: &JsValue,
        node: &JsValue,
    ) -> Result<JsValue, JsValue> {
        let (order, node) = (self.order(order)?, NodeId(argument::whole(node, "node")?));
        self.step(now, Input::Drained { order, node })
    }

    /// Reports that the order with the number `order` succeeded.
    #[wasm_bindgen(unchecked_return_type = "Step")]
    pub fn executed(&mut self, now: &JsValue, order: &JsValue) -> Result<JsValue, JsValue> {
        let order = self.order(order)?;
        self.step(now, Input::Executed { order })
    }

    /// Reports that the order with the number `order` failed. `thrown` can be any value.
    #[wasm_bindgen(unchecked_return_type = "Step")]
    pub fn failed(
        &mut self,
        now: &JsValue,
        order: &JsValue,
        thrown: &JsValue,
    ) -> Result<JsValue, JsValue> {
        let message = Reflect::get(thrown, &"message".into()).unwrap_or_default();
        let error = message.as_string().or_else(|| thrown.as_string());
        let error = error.unwrap_or_else(|| argument::shown(thrown));
        let order = self.order(order)?;
        self.step(now, Input::Failed { order, error })
    }

    /// Returns whether an evaluation is due.
    #[wasm_bindgen(js_name = observationDue)]
    pub fn observation_due(&self, now: &JsValue) -> Result<bool, QuorateError> {
        Ok(self.controller.observation_due(time(now)?))
    }

    /// Returns the time of the next evaluation or timeout.
    #[wasm_bindgen(js_name = nextDeadline)]
    pub fn next_deadline(&self) -> f64 {
        self.controller
            .next_deadline()
            .map_or(f64::INFINITY, number)
    }

    /// Returns how long the executor has to report on an order.
    #[wasm_bindgen(js_name = reportTimeout)]
    pub fn report_timeout(&self) -> f64 {
        number(self.report_timeout)
    }

    /// Returns the state as JSON text.
    pub fn save(&mut self) -> String {
        self.saved.memory = self.controller.save().clone();
        self.saved.write()
    }
}

impl ControllerCore {
    fn order(&self, number: &JsValue) -> Result<OrderId, QuorateError> {
        Ok(OrderId {
            term: self.term,
            number: argument::whole(number, "order")?,
        })
    }

    fn step(&mut self, now: &JsValue, input: Input) -> Result<JsValue, JsValue> {
        // A step whose numbers JavaScript cannot hold must change nothing.
        let mut next = self.controller.clone();
        let has_rule = self.rule.is_some();
        let mut ask = |input: &RuleInput<'_>| self.rule.as_mut()?.ask_and_declare(input);
        let effects = next
            .step_with(time(now)?, input, has_rule.then_some(&mut ask))
            .map_err(|error| QuorateError::bad_argument(format!("options.term: {error}")))?;
        if let Some(rule) = &mut self.rule {
            rule.take_error()?;
        }
        let events = Array::new();
        for event in &effects.events {
            events.push(&show_event(event)?.into());
        }
        // A restored order that is overdue is requested and then repeated or cancelled, all in one step.
        let orders = Array::new();
        for (at, effect) in effects.orders.iter().enumerate() {
            let later = &effects.orders[at + 1..];
            if !later.iter().any(|it| order_of(it) == order_of(effect)) {
                orders.push(&plain(effect)?);
            }
        }
        let step = record(&[
            ("events", events.into()),
            ("orders", orders.into()),
            ("mustSave", effects.must_save.into()),
            ("open", plain(&next.open_order())?),
            ("draining", plain(&next.draining())?),
        ]);
        self.controller = next;
        Ok(step)
    }
}

const fn order_of(effect: &Effect) -> OrderId {
    let (Effect::Drain { order, .. }
    | Effect::CancelDrain { order, .. }
    | Effect::ScaleTo { order, .. }) = effect;
    *order
}

/// Converts an event to a plain object, and adds a line of text for logs.
fn show_event(event: &Event) -> Result<Object, QuorateError> {
    let shown = Object::from(plain(event)?);
    let message = match event {
        Event::Evaluated { decision } => {
            set(&shown, "explanation", &explanation(decision));
            decision.to_string()
        }
        Event::ScaleOutStarted { order, decision } | Event::ScaleInStarted { order, decision } => {
            let (from, to) = (decision.current, decision.target);
            format!("{order}: scaling from {from} to {to} nodes")
        }
        Event::ScaleOutCompleted { order, from, to }
        | Event::ScaleInCompleted { order, from, to } => {
            format!("{order}: scaled from {from} to {to} nodes")
        }
        Event::ScaleOutFailed { order, failure, .. }
        | Event::ScaleInFailed { order, failure, .. } => format!("{order}: {failure}"),
    };
    set(&shown, "message", &message.into());
    Ok(shown)
}

fn read_settings(value: &JsValue) -> Result<ControllerSettings, QuorateError> {
    let mut settings = ControllerSettings::default();
    if value.is_undefined() {
        return Ok(settings);
    }
    let fields = Fields::of(value, "options.settings", &SETTINGS)?;
    let mut numbers = [None; SETTINGS.len()];
    for (number, name) in numbers.iter_mut().zip(SETTINGS) {
        let path = format!("options.settings.{name}");
        *number = optional_setting(&fields.get(name)?, &path)?;
    }
    let [drain, report, settle, backoff, cap, jitter, seed] = numbers;
    settings.drain_timeout = drain.map(Micros).or(settings.drain_timeout);
    settings.report_timeout = report.map_or(settings.report_timeout, Micros);
    settings.settle_timeout = settle.map_or(settings.settle_timeout, Micros);
    settings.backoff = backoff.map_or(settings.backoff, Micros);
    settings.backoff_cap = cap.map_or(settings.backoff_cap, Micros);
    if let Some(jitter) = jitter {
        settings.jitter_permille = u32::try_from(jitter).unwrap_or(u32::MAX);
    }
    settings.seed = seed.unwrap_or(settings.seed);
    Ok(settings)
}

/// Reads the saved state of a controller, or that of an `Autoscaler`, which is one of its fields.
fn read_state(value: &JsValue) -> Result<Saved<ControllerState>, QuorateError> {
    if value.is_undefined() {
        return Ok(Saved::default());
    }
    let mut tree = saved_tree(value)?;
    if tree.get("guards").is_some() {
        let mut fields = Map::new();
        fields.insert("autoscaler".into(), tree);
        tree = Value::Object(fields);
    }
    let state = json::read(&tree)
        .map_err(|error| QuorateError::new(Code::BadMemory, error.within("saved").to_string()))?;
    Ok(Saved::beside(state, tree))
}

fn time(now: &JsValue) -> Result<Micros, QuorateError> {
    quorate_wasm::clock::time(now, "the result of clock.now()")
}

#[expect(
    clippy::cast_precision_loss,
    reason = "a timer that is centuries away need not be exact"
)]
const fn number(time: Micros) -> f64 {
    time.0 as f64
}
