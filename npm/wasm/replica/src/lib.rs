//! The module of the entry point `quorate/replica`: [`quorate_replica::TagReplica`] with its values converted.

mod effects;
pub mod hosts;
mod options;

use quorate_base::{Micros, NodeId};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use quorate_wasm::argument::{self, Fields, shown};
use quorate_wasm::clock::{clock, moment};
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::{exact, number, record};
use quorate_wasm::strings::{array_of, array_of_few};

/// The types of the data are written by hand and travel with the package.
#[wasm_bindgen(typescript_custom_section)]
const IMPORTED_TYPES: &str = r#"
import type { Stability, TagEffects, TagInput, TagReplicaOptions } from "./sets/replica/types.js";
"#;

/// Tags on objects, replicated between the members of a group, without I/O.
#[wasm_bindgen]
#[derive(Debug)]
pub struct TagReplica {
    inner: quorate_replica::TagReplica,
    /// The time of the last step, if the caller gave one. Edits then use it in place of the system clock.
    given_time: Option<Micros>,
}

#[wasm_bindgen]
impl TagReplica {
    /// Starts a member from `options.saved`, or without any tags.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "TagReplicaOptions")] options: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<TagReplica, QuorateError> {
        let time = moment(now, Micros::ZERO)?;
        let given_time = (!now.is_undefined()).then_some(time);
        let inner = options::open(options, time)?;
        Ok(Self { inner, given_time })
    }

    /// Adds a tag to an object, and returns whether it is new. The next `step` returns the write. An addition wins over
    /// a concurrent removal.
    pub fn add(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "string")] object: &JsValue,
        #[wasm_bindgen(unchecked_param_type = "string")] tag: &JsValue,
    ) -> Result<bool, QuorateError> {
        let (object, tag) = object_and_tag(object, tag)?;
        Ok(self.inner.add(self.now(), object, tag)?)
    }

    /// Removes a tag from an object, and returns whether the object had it. The next `step` returns the write.
    pub fn remove(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "string")] object: &JsValue,
        #[wasm_bindgen(unchecked_param_type = "string")] tag: &JsValue,
    ) -> Result<bool, QuorateError> {
        let (object, tag) = object_and_tag(object, tag)?;
        Ok(self.inner.remove(self.now(), object, tag)?)
    }

    /// Returns the tags of an object, in the order of their UTF-8 bytes.
    #[wasm_bindgen(unchecked_return_type = "string[]")]
    pub fn of(
        &self,
        #[wasm_bindgen(unchecked_param_type = "string")] object: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        let tags = self.inner.of(&argument::text(object, "object")?);
        Ok(array_of_few(tags.iter().map(String::as_str)))
    }

    /// Returns the objects that have a tag, in the order of their UTF-8 bytes. With `prefix`, it returns only those
    /// whose names start with it.
    #[wasm_bindgen(unchecked_return_type = "string[]")]
    pub fn objects(
        &self,
        #[wasm_bindgen(unchecked_optional_param_type = "string")] prefix: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        let prefix = (!prefix.is_undefined()).then(|| argument::text(prefix, "prefix"));
        let prefix = prefix.transpose()?.unwrap_or_default();
        Ok(array_of(self.inner.objects(&prefix)))
    }

    /// Processes one input. Returns its effects, and those of the edits since the last step.
    ///
    /// `now` is in microseconds since 1970, and defaults to the system clock.
    #[wasm_bindgen(unchecked_return_type = "TagEffects")]
    pub fn step(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "TagInput")] input: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "number")] now: &JsValue,
    ) -> Result<JsValue, QuorateError> {
        let (time, fields) = (
            moment(now, Micros::ZERO)?,
            Fields::unchecked(input, "input")?,
        );
        self.given_time = (!now.is_undefined()).then_some(time);
        let kind = fields.get("do")?;
        match argument::one_of(&kind, &["receive", "persisted", "tick"]) {
            Some("receive") => {
                let fields = fields.only(&["do", "from", "bytes"])?;
                let from = argument::whole(&fields.get("from")?, "input.from")?;
                let bytes = argument::bytes(&fields.get("bytes")?, "input.bytes")?;
                self.inner.receive(time, NodeId(from), &bytes)?;
            }
            Some("persisted") => {
                let io = argument::whole(&fields.only(&["do", "io"])?.get("io")?, "input.io")?;
                self.inner.persisted(time, io)?;
            }
            Some(_) => {
                fields.only(&["do"])?;
                self.inner.tick(time);
            }
            None => {
                let found = shown(&kind);
                let message = format!("input.do must be tick, receive or persisted, not {found}");
                return Err(QuorateError::bad_argument(message));
            }
        }
        effects::show(&self.inner.take_effects())
    }

    /// Returns how many tombstones the replica has, how many of them are stable, and who holds back the others.
    #[wasm_bindgen(unchecked_return_type = "Stability")]
    pub fn stability(&self) -> Result<JsValue, QuorateError> {
        let stability = self.inner.stability();
        Ok(record(&[
            ("tombstones", number(stability.tombstones as u64)?),
            ("stable", number(stability.stable as u64)?),
            ("waitingFor", ids(&stability.waiting_for)?),
            ("bytes", number(stability.bytes as u64)?),
        ]))
    }

    /// Returns the other members whose latest report lacks something that this one holds. A report can be out of date,
    /// so await `whenReplicated` before you remove this member.
    #[wasm_bindgen(unchecked_return_type = "number[]")]
    pub fn lacking(&self) -> Result<JsValue, QuorateError> {
        ids(&self.inner.lacking())
    }

    /// Replaces the list of members, which must include this one. The file does not store it.
    #[wasm_bindgen(js_name = setMembers)]
    pub fn set_members(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "readonly number[]")] members: &JsValue,
    ) -> Result<(), QuorateError> {
        let members = options::members(members, "members")?;
        Ok(self.inner.set_members(&members)?)
    }

    /// The time of the next `{ do: "tick" }`, in microseconds since 1970. It is 0 while an edit waits for a step.
    #[wasm_bindgen(getter, js_name = nextDeadline)]
    pub fn next_deadline(&self) -> Result<f64, QuorateError> {
        exact(self.inner.next_deadline().0)
    }

    /// The number of the latest change. All changes so far are durable once you have stored a write whose `io` is at
    /// least this number.
    #[wasm_bindgen(getter, js_name = lastIo)]
    pub fn last_io(&self) -> Result<f64, QuorateError> {
        exact(self.inner.last_io())
    }

    /// The length of the torn write that was dropped from the end of `options.saved`. The first write overwrites it.
    #[wasm_bindgen(getter, js_name = tornBytes)]
    pub fn torn_bytes(&self) -> usize {
        self.inner.torn_bytes()
    }
}

impl TagReplica {
    fn now(&self) -> Micros {
        self.given_time.unwrap_or_else(clock)
    }
}

fn ids(nodes: &[NodeId]) -> Result<JsValue, QuorateError> {
    let numbers = nodes.iter().map(|node| number(node.0));
    Ok(numbers.collect::<Result<js_sys::Array, _>>()?.into())
}

fn object_and_tag(object: &JsValue, tag: &JsValue) -> Result<(String, String), QuorateError> {
    Ok((
        argument::text(object, "object")?,
        argument::text(tag, "tag")?,
    ))
}
