//! Learns what serde does not tell about a type, such as its aliases, by deserializing small made-up values.
//!
//! A type that validates its contents can reject such a value for reasons of its own. So each question starts from a
//! version of the struct that the type accepts, and changes one thing in it.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;
use core::ptr;

use serde::Serialize;
use serde::de::{DeserializeOwned, Error as _};

use super::diff::{Pairing, array, object};
use super::rejection::{Rejection, parse};
use super::value::Value;
use crate::doc::containers::survey::{Form, Kind, Role};

/// The fingerprint of what some JSON is read as, or the error.
pub(super) type Outcome = Result<String, Rejection>;

const NO_VARIANT: &str = "\"\u{10ffff}\"";

/// Two types are taken for the same if they accept the same of these values, and reject the others in the same way.
const TYPE_TESTS: [&str; 9] = [
    "null",
    "true",
    r#""""#,
    NO_VARIANT,
    "[]",
    "[true]",
    "[[true]]",
    r#"{"0":true}"#,
    r#"{"0":[true]}"#,
];

/// An empty sequence is for numbers if it accepts one of these. A sequence of bytes accepts none.
const NUMBER_TESTS: [&str; 3] = ["[256]", "[-1]", "[true]"];

/// A key and the JSON of its value.
type Member = (String, String);

/// The type of a whole struct, and the answers so far.
#[derive(Debug)]
pub(super) struct Schema {
    read: fn(&str) -> Outcome,
    pairing: Pairing,
    sets: RefCell<BTreeMap<String, bool>>,
    numbers: RefCell<BTreeMap<String, bool>>,
    aliases: RefCell<BTreeMap<String, bool>>,
    ignored: RefCell<BTreeMap<String, bool>>,
    enums: RefCell<BTreeMap<String, Option<Rc<Tagged>>>>,
}

/// A variant of an enum with `#[serde(tag)]`.
#[derive(Clone, Debug)]
pub(super) struct Tagged {
    pub(super) index: usize,
    /// Its fields, and whether another variant would misread each.
    pub(super) fields: BTreeMap<String, bool>,
    /// The JSON of every variant's tag, or nothing if the enum does not list them.
    variants: Vec<String>,
}

/// Which variants of an enum have a field, given that all of those give it the same type.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SharedBy {
    Some,
    All,
}

/// How much of the struct a question includes. Each level costs more than the one before.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Detail {
    /// Every collection is cut to one element.
    Samples,
    /// Only the collections around the value are cut.
    Fields,
    Whole,
}

/// A value, and its place in the struct.
#[derive(Clone, Copy)]
pub(super) struct Site<'a> {
    pub(super) value: &'a Value,
    /// The part of `outer` that it is a version of.
    slot: &'a Value,
    outer: Option<&'a Self>,
    schema: &'a Schema,
    detail: Detail,
}

pub(super) fn read<T: Serialize + DeserializeOwned>(json: &str) -> Outcome {
    let value = Value::of(&parse::<T>(json)?).map_err(Rejection::custom)?;
    Ok(value.fingerprint())
}

impl Schema {
    pub(super) fn new(read: fn(&str) -> Outcome, pairing: Pairing) -> Self {
        Self {
            read,
            pairing,
            sets: RefCell::default(),
            numbers: RefCell::default(),
            aliases: RefCell::default(),
            ignored: RefCell::default(),
            enums: RefCell::default(),
        }
    }

    pub(super) fn root<'a>(&'a self, value: &'a Value) -> Site<'a> {
        Site {
            value,
            slot: value,
            outer: None,
            schema: self,
            detail: Detail::Whole,
        }
    }
}

impl<'a> Site<'a> {
    /// How the items of a sequence are matched with their earlier versions.
    pub(super) fn pairing(self) -> Pairing {
        self.schema.pairing
    }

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
        if self.value.parts.is_empty() {
            return false;
        }
        let mut sets = self.schema.sets.borrow_mut();
        *sets.entry(self.path()).or_insert_with(|| {
            let (site, once) = self.shortest();
            let count = if site.detail == Detail::Samples {
                1
            } else {
                self.value.parts.len()
            };
            let items = self.value.parts[..1]
                .iter()
                .chain(&self.value.parts[..count]);
            once.is_ok() && once == site.read(&array(items.map(|item| site.json_of(item))))
        })
    }

    /// Whether this is a sequence of numbers or booleans, and not a set. It is one plain value, because no comparison
    /// can tell whether its elements are coordinates, cells or IDs.
    pub(super) fn is_numbers(self) -> bool {
        let Value {
            kind, json, parts, ..
        } = self.value;
        if *kind != Kind::Sequence || parts.iter().any(|it| it.json.starts_with(['"', '[', '{'])) {
            return false;
        }
        let has_number = parts.iter().any(|it| it.json != "null");
        let question = format!("{}{has_number}", self.path());
        let mut numbers = self.schema.numbers.borrow_mut();
        *numbers.entry(question).or_insert_with(|| {
            let (site, _) = self.shortest();
            let accepts = |json: &&str| site.read(json).is_ok();
            let sample = has_number
                .then_some(&**json)
                .or_else(|| NUMBER_TESTS.into_iter().find(accepts));
            // A type that also takes strings, such as a JSON value, may hold any items later.
            !accepts(&r#"[""]"#)
                && sample
                    .is_some_and(|json| !self.with(&Value::new(json, Form::default())).is_set())
        })
    }

    /// Whether this object reads a key as that field.
    pub(super) fn is_alias(self, key: &str, field: &Value) -> bool {
        let question = format!("{}{key}", self.part(field).path());
        let mut aliases = self.schema.aliases.borrow_mut();
        *aliases.entry(question).or_insert_with(|| {
            let (site, original) = self.shortest();
            let read_under = |keys: &[&str]| {
                let own = keys
                    .iter()
                    .map(|&key| (String::from(key), site.json_of(field)));
                site.read(&object(own.chain(site.members_without(&field.key))))
            };
            match read_under(&[key, &field.key]) {
                Ok(_) => false,
                Err(Rejection::DuplicateField(name)) => name == field.key,
                // Some types, such as an untagged enum, replace the errors of their contents.
                Err(_) => original.is_ok() && original == read_under(&[key]),
            }
        })
    }

    /// Whether this object reads the same with this entry as without it.
    pub(super) fn ignores(self, key: &str, json: &str) -> bool {
        let outline: Vec<_> = self.value.outline().collect();
        let question = format!("{}{:?}", self.path(), (outline, key, json));
        let mut ignored = self.schema.ignored.borrow_mut();
        *ignored.entry(question).or_insert_with(|| {
            let (site, _) = self.shortest();
            let mut entries: BTreeMap<_, _> = site.members_without(key).into_iter().collect();
            let without = site.read(&object(entries.clone()));
            entries.insert(key.into(), json.into());
            without.is_ok() && without == site.read(&object(entries))
        })
    }

    /// Whether the struct can be read with other JSON in this place.
    pub(super) fn accepts(self, json: &str) -> bool {
        [Detail::Samples, Detail::Fields, Detail::Whole]
            .into_iter()
            .any(|detail| Self { detail, ..self }.read(json).is_ok())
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
            .or_insert_with(|| self.shortest().0.find_variant(tag).map(Rc::new))
            .clone()
    }

    /// Returns `None` unless each variant of an enum either ignores this field or gives it the same type.
    pub(super) fn shared_by(self, tag: &Value, field: &Value) -> Option<SharedBy> {
        let tagged = self.tagged(tag).filter(|it| !it.variants.is_empty())?;
        let (site, _) = self.shortest();
        let mut others = site.members_without(&tag.key);
        others.retain(|(key, _)| !tagged.fields.contains_key(key));
        let tags = |variant: &str| [(tag.key.clone(), String::from(variant))];
        let read =
            |variant: &str, json: &str| site.read_twice(&tags(variant), &field.key, json, &others);
        let mut shared_by = SharedBy::All;
        for variant in tagged.variants.iter().filter(|&it| *it != tag.json) {
            let mut tests = TYPE_TESTS.into_iter().chain([&*field.json]);
            if !site.knows(&tags(variant), &field.key, &others) {
                shared_by = SharedBy::Some;
            } else if tests.any(|json| read(variant, json) != read(&tag.json, json)) {
                return None;
            }
        }
        Some(shared_by)
    }

    /// Whether a variant has a field, or an enum in that variant has it.
    fn knows(self, tags: &[Member], key: &str, others: &[Member]) -> bool {
        let Err(rejection) = self.read_twice(tags, key, "0", others) else {
            return false;
        };
        let without = |tags: &[Member]| self.read(&object([tags, others].concat()));
        let Rejection::MissingField(inner) = rejection else {
            // An error that also occurs without the field says nothing about it.
            return without(tags) != Err(rejection);
        };
        let with = |variant: String| [tags, &[(inner.into(), variant)]].concat();
        tags.len() == 1
            && variants_in(&without(&with(NO_VARIANT.into())))
                .into_iter()
                .any(|variant| self.knows(&with(variant), key, others))
    }

    /// A field that occurs twice causes an error wherever it is known, before any missing field does.
    fn read_twice(self, tags: &[Member], key: &str, json: &str, others: &[Member]) -> Outcome {
        let twice = [(); 2].map(|()| (key.into(), json.into()));
        self.read(&object([tags, &twice, others].concat()))
    }

    fn find_variant(self, tag: &Value) -> Option<Tagged> {
        let knows = |variant: &str, key: &str, others: &[_]| {
            self.knows(&[(tag.key.clone(), variant.into())], key, others)
        };
        let unknown = self.part(tag).read(NO_VARIANT);
        let variants = variants_in(&unknown);
        let is_no_tag = match &unknown {
            // It is an ordinary string or a constant.
            Ok(read) => read.contains(NO_VARIANT) || unknown == self.part(tag).read(&tag.json),
            // It is a string that its type validates.
            Err(_) => variants.is_empty() && tag.is_copied,
        };
        if is_no_tag {
            return None;
        }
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
        let mut others = self.members_without(&tag.key);
        others.retain(|(key, _)| !keys.contains(&key));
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
            variants,
        })
    }

    /// This site with the least detail that the type accepts, and what the struct then reads as.
    fn shortest(self) -> (Self, Outcome) {
        let attempt = |detail| {
            let site = Self { detail, ..self };
            (site, site.read(&site.json_of(self.value)))
        };
        [Detail::Samples, Detail::Fields]
            .into_iter()
            .map(attempt)
            .find(|(_, outcome)| outcome.is_ok())
            .unwrap_or_else(|| attempt(Detail::Whole))
    }

    /// Reads a version of the struct that has other JSON in this place.
    fn read(self, json: &str) -> Outcome {
        let Some(&outer) = self.outer else {
            return (self.schema.read)(json);
        };
        let outer = Self {
            detail: self.detail,
            ..outer
        };
        let own = (self.slot.key.clone(), String::from(json));
        let mut members = Vec::new();
        if outer.value.is_object() {
            members = outer.members_without(&self.slot.key);
            members.push(own);
        } else if outer.value.kind == Kind::Tuple || self.detail == Detail::Whole {
            for part in &outer.value.parts {
                let is_own = ptr::eq(part, self.slot);
                members.push(if is_own {
                    own.clone()
                } else {
                    (String::new(), self.json_of(part))
                });
            }
        } else {
            members.push(own);
        }
        outer.read(&outer.value.join(members))
    }

    fn json_of(self, value: &Value) -> String {
        match self.detail {
            Detail::Samples => value.sample(),
            Detail::Fields | Detail::Whole => value.json.clone(),
        }
    }

    fn members_without(self, key: &str) -> Vec<Member> {
        let member =
            |part: &Value| (part.key != key).then(|| (part.key.clone(), self.json_of(part)));
        match self.detail {
            Detail::Samples | Detail::Fields => self.value.fields().filter_map(member).collect(),
            Detail::Whole => self.value.parts.iter().filter_map(member).collect(),
        }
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

/// The JSON of the variants of the enum that has rejected [`NO_VARIANT`].
fn variants_in(outcome: &Outcome) -> Vec<String> {
    let quoted = |name: &str| serde_json::to_string(name).unwrap_or_default();
    match outcome {
        Err(Rejection::UnknownVariant(found, names)) if quoted(found) == NO_VARIANT => {
            names.iter().copied().map(quoted).collect()
        }
        _ => Vec::new(),
    }
}
