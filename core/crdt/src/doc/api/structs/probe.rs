//! Learns what serde does not tell about a type, such as its aliases, by deserializing small made-up values.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::cell::RefCell;
use core::ptr;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::diff::object;
use super::value::Value;
use crate::doc::containers::survey::{Kind, Role};

/// The fingerprint of what some JSON is read as, or the error.
pub(super) type Outcome = Result<String, String>;

const NO_VARIANT: &str = "\"\u{10ffff}\"";

/// The type of a whole struct, and the answers so far.
#[derive(Debug)]
pub(super) struct Schema {
    read: fn(&str) -> Outcome,
    sets: RefCell<BTreeMap<String, bool>>,
    enums: RefCell<BTreeMap<String, Option<Rc<Tagged>>>>,
}

/// A variant of an enum with `#[serde(tag)]`.
#[derive(Clone, Debug)]
pub(super) struct Tagged {
    pub(super) index: usize,
    /// Its fields, and whether another variant would misread each.
    pub(super) fields: BTreeMap<String, bool>,
}

/// A value, and its place in the struct.
#[derive(Clone, Copy)]
pub(super) struct Site<'a> {
    pub(super) value: &'a Value,
    /// The part of `outer` that it is a version of.
    slot: &'a Value,
    outer: Option<&'a Self>,
    schema: &'a Schema,
}

pub(super) fn read<T: Serialize + DeserializeOwned>(json: &str) -> Outcome {
    let value: T = serde_json::from_str(json).map_err(|error| error.to_string())?;
    Ok(Value::of(&value)
        .map_err(|error| error.to_string())?
        .fingerprint())
}

impl Schema {
    pub(super) fn new(read: fn(&str) -> Outcome) -> Self {
        Self {
            read,
            sets: RefCell::default(),
            enums: RefCell::default(),
        }
    }

    pub(super) fn root<'a>(&'a self, value: &'a Value) -> Site<'a> {
        Site {
            value,
            slot: value,
            outer: None,
            schema: self,
        }
    }
}

impl<'a> Site<'a> {
    pub(super) fn part(&'a self, value: &'a Value) -> Self {
        Self {
            value,
            slot: value,
            outer: Some(self),
            ..*self
        }
    }

    /// Another version of the value.
    pub(super) fn with(self, value: &'a Value) -> Self {
        Self { value, ..self }
    }

    /// Whether this sequence drops repeated items.
    pub(super) fn is_set(self) -> bool {
        let Some(item) = self.value.parts.first() else {
            return false;
        };
        *self
            .schema
            .sets
            .borrow_mut()
            .entry(self.path())
            .or_insert_with(|| {
                let item = item.sample();
                let once = self.read(&format!("[{item}]"));
                once.is_ok() && once == self.read(&format!("[{item},{item}]"))
            })
    }

    /// Whether this object reads a key as that field.
    pub(super) fn is_alias(self, key: &str, field: &Value) -> bool {
        let both = [(key.into(), field.sample()), field.sample_entry()];
        let outcome = self.read(&object(
            both.into_iter().chain(self.samples_without(&field.key)),
        ));
        outcome.is_err_and(|error| error.starts_with(&format!("duplicate field `{}`", field.key)))
    }

    /// Whether this object reads the same with this entry as without it.
    pub(super) fn ignores(self, key: &str, json: &str) -> bool {
        let mut entries: BTreeMap<_, _> = self.samples_without(key).collect();
        let without = self.read(&object(entries.clone()));
        entries.insert(key.into(), json.into());
        without.is_ok() && without == self.read(&object(entries))
    }

    /// What a field holds while `skip_serializing_if` leaves it out of this object, as far as that can be found.
    pub(super) fn skipped(self, field: &Value) -> Option<Value> {
        let is_default = |value: &Value| self.ignores(&field.key, &value.json);
        let zeroed = field.zeroed();
        if !field.is_field() || !zeroed.continues(field) {
            return None;
        }
        if is_default(&zeroed) {
            return Some(zeroed);
        }
        let mut parts: Vec<_> = field.fields().cloned().collect();
        parts.retain(|part| is_default(&field.with_parts(Vec::from([part.clone()]))));
        Some(field.with_parts(parts)).filter(|value| value.is_object() && is_default(value))
    }

    /// The variant that a field of this object names.
    pub(super) fn tagged(self, tag: &Value) -> Option<Rc<Tagged>> {
        if tag.role != Role::Tag {
            return None;
        }
        let keys: Vec<_> = self.value.fields().map(|field| &field.key).collect();
        let question = format!("{}{keys:?}", self.part(tag).path());
        let mut enums = self.schema.enums.borrow_mut();
        enums
            .entry(question)
            .or_insert_with(|| self.find_variant(tag).map(Rc::new))
            .clone()
    }

    /// Whether a variant has a field, or an enum in that variant has it.
    fn knows(self, tags: &[(String, String)], key: &str, others: &[(String, String)]) -> bool {
        // A field that occurs twice causes an error wherever it is known.
        let twice = [(); 2].map(|()| (key.into(), "0".into()));
        let error_with = |tags: &[_]| self.read(&object([tags, &twice, others].concat())).err();
        let Some(error) = error_with(tags) else {
            return false;
        };
        if !error.starts_with("missing field") {
            return !error.starts_with("unknown variant");
        }
        let inner = error.split('`').nth(1).unwrap_or_default();
        let with = |variant: String| [tags, &[(inner.into(), variant)]].concat();
        tags.len() == 1
            && variants_in(&error_with(&with(NO_VARIANT.into())).unwrap_or_default())
                .any(|variant| self.knows(&with(variant), key, others))
    }

    fn find_variant(self, tag: &Value) -> Option<Tagged> {
        let knows = |variant: &str, key: &str, others: &[_]| {
            self.knows(&[(tag.key.clone(), variant.into())], key, others)
        };
        let unknown = self.part(tag).read(NO_VARIANT);
        let variants: Vec<_> = match &unknown {
            // The tag is a constant or an ordinary string.
            Ok(read) if read.contains(NO_VARIANT) || unknown == self.part(tag).read(&tag.json) => {
                return None;
            }
            Err(error) => variants_in(error).collect(),
            Ok(_) => Vec::new(),
        };
        // With `flatten`, the fields of the struct around the enum can follow those of the variant.
        let keys: Vec<_> = self
            .value
            .fields()
            .skip_while(|field| field.key != tag.key)
            .skip(1)
            .take_while(|field| field.role != Role::Tag)
            .map(|field| &field.key)
            .filter(|key| self.value.kind == Kind::Struct || !knows(NO_VARIANT, key, &[]))
            .collect();
        let others: Vec<_> = self
            .samples_without(&tag.key)
            .filter(|(key, _)| !keys.contains(&key))
            .collect();
        let is_shared = |key| {
            variants.is_empty()
                || variants
                    .iter()
                    .any(|name| *name != tag.json && knows(name, key, &others))
        };
        Some(Tagged {
            index: variants
                .iter()
                .position(|name| *name == tag.json)
                .unwrap_or(0),
            fields: keys
                .iter()
                .map(|&key| (key.clone(), is_shared(key)))
                .collect(),
        })
    }

    /// Reads a short version of the struct that has other JSON in this place.
    pub(super) fn read(self, json: &str) -> Outcome {
        let Some(outer) = self.outer else {
            return (self.schema.read)(json);
        };
        let own = (self.slot.key.clone(), json.into());
        let parts: Vec<_> = if outer.value.kind == Kind::Tuple {
            let pick = |part: &Value| {
                if ptr::eq(part, self.slot) {
                    own.clone()
                } else {
                    part.sample_entry()
                }
            };
            outer.value.parts.iter().map(pick).collect()
        } else {
            outer.samples_without(&self.slot.key).chain([own]).collect()
        };
        outer.read(&outer.value.join(parts))
    }

    fn samples_without(self, key: &'a str) -> impl Iterator<Item = (String, String)> {
        self.value
            .fields()
            .filter(move |field| field.key != key)
            .map(Value::sample_entry)
    }

    /// Values with the same path have the same type.
    fn path(self) -> String {
        let Some(outer) = self.outer else {
            return String::new();
        };
        let tags: Vec<_> = outer
            .value
            .fields()
            .filter(|it| it.role == Role::Tag)
            .map(|it| &it.json)
            .collect();
        let index = outer.value.fields().position(|it| ptr::eq(it, self.slot));
        let key = self.slot.is_field().then_some(&self.slot.key);
        format!("{}{:?}", outer.path(), (tags, index, key))
    }
}

/// The JSON of the variants that an error about an unknown one lists.
fn variants_in(error: &str) -> impl Iterator<Item = String> {
    let list = error.strip_prefix("unknown variant").unwrap_or_default();
    list.split('`')
        .skip(3)
        .step_by(2)
        .map(|name| format!("\"{name}\""))
}
