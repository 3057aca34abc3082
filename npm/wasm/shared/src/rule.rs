//! Calls a user's scaling rule. `rule.js` wraps that function first: it checks the answer, and words every error.

use js_sys::{Array, Function, Object, Reflect};
use quorate_autoscale::{Executed, Metric, MetricName, NodeSample, RuleInput};
use quorate_base::Micros;
use std::collections::BTreeMap;
use wasm_bindgen::{JsCast, JsValue};

use crate::argument;
use crate::plain::plain;
use crate::record::{record, set};

/// A rule in JavaScript, with the error of its last call.
#[derive(Debug)]
pub struct ScriptRule {
    function: Function,
    thrown: Option<JsValue>,
}

impl ScriptRule {
    /// Returns the rule, if `value` is a function.
    pub fn of(value: &JsValue) -> Option<Self> {
        Some(Self {
            function: value.dyn_ref::<Function>()?.clone(),
            thrown: None,
        })
    }

    /// Calls `factory` with a seed, and returns the rule that it makes.
    pub fn made_by(factory: &JsValue, seed: u64) -> Option<Self> {
        let factory = factory.dyn_ref::<Function>()?;
        Self::of(
            &factory
                .call1(&JsValue::UNDEFINED, &number(Some(seed)))
                .ok()?,
        )
    }

    /// Returns the rule's answer. Once the rule has thrown, it is not called again before [`Self::take_error`].
    pub fn ask(&mut self, input: &RuleInput<'_>) -> Option<u32> {
        self.call(&show(input))
    }

    /// Like [`Self::ask`], and tells the kernel which of the nodes' metrics the rule has read.
    ///
    /// A simulation must not use this. Its links record only the answers, so they would lead to another run.
    pub fn ask_and_declare(&mut self, input: &RuleInput<'_>) -> Option<u32> {
        let shown = show(input);
        let answer = self.call(&shown)?;
        let reads: Array = Reflect::get(&shown, &"reads".into())
            .ok()?
            .dyn_into()
            .ok()?;
        let names: Vec<_> = reads.iter().filter_map(|name| name.as_string()).collect();
        input.reads_only(names.iter().map(String::as_str));
        Some(answer)
    }

    fn call(&mut self, input: &JsValue) -> Option<u32> {
        if self.thrown.is_some() {
            return None;
        }
        let answer = self.function.call1(&JsValue::UNDEFINED, input);
        let answer = answer.map_err(|thrown| self.thrown = Some(thrown)).ok()?;
        argument::whole(&answer, "the answer").ok()?.try_into().ok()
    }

    /// Fails with what the rule has thrown, if it has.
    pub fn take_error(&mut self) -> Result<(), JsValue> {
        self.thrown.take().map_or(Ok(()), Err)
    }
}

fn show(input: &RuleInput<'_>) -> JsValue {
    let nodes = Array::new();
    for sample in input.observation.nodes() {
        nodes.push(&show_node(sample));
    }
    let change = |Executed { from, to, at }| {
        record(&[
            ("from", from.into()),
            ("to", to.into()),
            ("at_micros", time(Some(at))),
        ])
    };
    record(&[
        ("now", time(Some(input.now))),
        ("current", input.current.into()),
        ("ready", input.fleet.ready.into()),
        ("starting", input.fleet.starting.into()),
        ("unready", input.fleet.unready.into()),
        ("draining", input.fleet.draining.into()),
        ("cpu", reading(input.cpu())),
        ("memory", reading(input.memory())),
        ("queue", reading(input.queue())),
        ("metrics", show_metrics(input.observation.metrics())),
        ("min_nodes", input.bounds.min_nodes().into()),
        ("max_nodes", input.bounds.max_nodes().into()),
        ("interval_micros", time(Some(input.interval))),
        (
            "last_change",
            input.last_change.map_or(JsValue::UNDEFINED, change),
        ),
        ("nodes", nodes.into()),
    ])
}

fn show_node(sample: &NodeSample) -> JsValue {
    record(&[
        ("node", number(Some(sample.node.0))),
        ("count", sample.count.into()),
        ("state", plain(&sample.state).unwrap_or_default()),
        ("started_at_micros", time(sample.started_at)),
        ("state_since_micros", time(sample.state_since)),
        ("cpu", reading(sample.cpu.fresh())),
        ("memory", reading(sample.memory.fresh())),
        ("queue", reading(sample.queue.fresh())),
        ("custom", show_metrics(&sample.custom)),
    ])
}

fn show_metrics(metrics: &BTreeMap<MetricName, Metric>) -> JsValue {
    let object = Object::new();
    for (name, metric) in metrics {
        set(&object, name.as_str(), &reading(metric.fresh()));
    }
    object.into()
}

/// A missing value is `undefined`. In arithmetic, `null` would count as zero, and shrink a busy fleet.
#[expect(clippy::cast_precision_loss, reason = "a rule computes with doubles")]
fn reading(value: Option<i64>) -> JsValue {
    value.map_or(JsValue::UNDEFINED, |value| (value as f64).into())
}

fn number(value: Option<u64>) -> JsValue {
    reading(value.and_then(|value| value.try_into().ok()))
}

fn time(at: Option<Micros>) -> JsValue {
    number(at.map(|at| at.0))
}
