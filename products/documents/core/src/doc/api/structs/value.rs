//! A serialized value as a tree, with the JSON and the Rust type of each part.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;

use super::diff::{array, object};
use crate::doc::DocError;
use crate::doc::containers::survey::{Form, Kind, Role, survey};
use crate::doc::json::{elements, is_json, members};

#[derive(Clone, Debug, Default)]
pub(super) struct Value {
    /// Empty in an array.
    pub(super) key: String,
    pub(super) json: String,
    pub(super) kind: Kind,
    pub(super) role: Role,
    is_some: bool,
    /// See [`Form::is_copied`].
    pub(super) is_copied: bool,
    /// See [`Form::type_name`].
    pub(super) type_name: &'static str,
    /// Whether any part is a field.
    has_fields: bool,
    pub(super) parts: Vec<Self>,
}

impl Value {
    pub(super) fn of(value: &impl Serialize) -> Result<Self, DocError> {
        let json = serde_json::to_string(value)
            .ok()
            .filter(|json| is_json(json));
        Ok(Self::new(&json.ok_or(DocError::NotJson)?, survey(value)?))
    }

    /// Where the form does not describe the JSON, as for raw JSON, the JSON decides.
    pub(super) fn new(json: &str, form: Form) -> Self {
        let (kind, parts) = match (json.bytes().next(), form.kind) {
            (_, Kind::Bytes) | (Some(b'"'), Kind::UnitVariant) => (form.kind, None),
            (Some(b'{'), Kind::Struct | Kind::Variant) => (form.kind, members(json)),
            (Some(b'{'), _) => (Kind::Map, members(json)),
            (Some(b'['), Kind::Tuple) => (Kind::Tuple, items(json)),
            (Some(b'['), _) => (Kind::Sequence, items(json)),
            _ => (Kind::Scalar, None),
        };
        let mut forms = form.parts.into_iter();
        let parts: Vec<_> = parts
            .into_iter()
            .flatten()
            .map(|(key, json)| Self {
                key,
                ..Self::new(json, forms.next().unwrap_or_default())
            })
            .collect();
        Self {
            key: String::new(),
            json: json.into(),
            kind,
            role: match form.role {
                Role::Tag if !json.starts_with('"') => Role::Field,
                role => role,
            },
            is_some: form.is_some,
            is_copied: form.is_copied,
            type_name: form.type_name,
            has_fields: parts.iter().any(Self::is_field),
            parts,
        }
    }

    pub(super) fn is_field(&self) -> bool {
        self.role != Role::Element
    }

    pub(super) fn is_object(&self) -> bool {
        self.json.starts_with('{')
    }

    pub(super) fn by_key(&self) -> BTreeMap<&str, &Self> {
        self.parts.iter().map(|part| (&*part.key, part)).collect()
    }

    pub(super) fn texts(&self) -> Vec<&str> {
        self.parts.iter().map(|part| &*part.json).collect()
    }

    /// The parts that the type declares. This does not visit the elements of a collection.
    pub(super) fn fields(&self) -> impl Iterator<Item = &Self> {
        self.parts
            .iter()
            .take_while(|_| self.has_fields)
            .filter(|part| part.is_field())
    }

    /// The names of the fields, and the values of the tags.
    pub(super) fn outline(&self) -> impl Iterator<Item = &str> {
        self.fields().map(|it| {
            if it.role == Role::Tag {
                &*it.json
            } else {
                &*it.key
            }
        })
    }

    /// Whether this is an edit inside `old`, and does not replace it by `None` or another variant.
    pub(super) fn continues(&self, old: &Self) -> bool {
        match self.kind {
            Kind::Variant => old.is_object() && old.by_key().contains_key(&*self.parts[0].key),
            Kind::Map | Kind::Struct => old.is_object(),
            Kind::Sequence | Kind::Tuple | Kind::Bytes => old.json.starts_with('['),
            _ => self.json != "null" && !old.is_object(),
        }
    }

    pub(super) fn with_parts(&self, parts: Vec<Self>) -> Self {
        Self {
            key: self.key.clone(),
            json: self.join(
                parts
                    .iter()
                    .map(|part| (part.key.clone(), part.json.clone())),
            ),
            parts,
            ..*self
        }
    }

    /// The same with further keys from other JSON, in which the items of arrays have the same indices.
    pub(super) fn extended(&self, json: &str) -> Self {
        let known = self.by_key();
        let parts = match self.kind {
            Kind::Map | Kind::Struct | Kind::Variant => members(json),
            Kind::Sequence => items(json),
            _ => None,
        };
        let Some(parts) = parts else {
            return Self {
                json: json.into(),
                ..self.clone()
            };
        };
        let parts = parts.into_iter().enumerate().map(|(index, (key, json))| {
            let own = if self.is_object() {
                known.get(&*key).copied()
            } else {
                self.parts.get(index)
            };
            Self {
                key,
                ..own.unwrap_or(&Self::default()).extended(json)
            }
        });
        self.with_parts(parts.collect())
    }

    /// What a derived `Default` would give.
    pub(super) fn zeroed(&self) -> Self {
        let json = match self.json.bytes().next() {
            _ if self.is_some => "null",
            _ if self.kind == Kind::UnitVariant || self.role == Role::Tag => &self.json,
            Some(b'{' | b'[') => return self.with_parts(self.fields().map(Self::zeroed).collect()),
            Some(b'"') => "\"\"",
            Some(b't' | b'f') => "false",
            Some(b'n') => "null",
            _ if self.json.contains(['.', 'e']) => "0.0",
            _ => "0",
        };
        Self {
            key: self.key.clone(),
            json: json.into(),
            role: self.role,
            ..Self::default()
        }
    }

    /// Short JSON of the same type: each collection keeps one element.
    pub(super) fn sample(&self) -> String {
        match self.parts.first() {
            None => self.json.clone(),
            Some(_) if self.has_fields => self.join(self.fields().map(Self::sample_entry)),
            Some(first) => self.join([first.sample_entry()]),
        }
    }

    fn sample_entry(&self) -> (String, String) {
        (self.key.clone(), self.sample())
    }

    /// A text that equal values share. It ignores order, which a `HashSet` does not keep.
    pub(super) fn fingerprint(&self) -> String {
        if self.parts.is_empty() {
            return format!("{}{}", if self.is_some { "Some " } else { "" }, self.json);
        }
        let mut parts: Vec<_> = self
            .parts
            .iter()
            .map(|part| (part.key.clone(), part.fingerprint()))
            .collect();
        parts.sort_unstable();
        self.join(parts)
    }

    /// The JSON of an object or array like this one, with other parts.
    pub(super) fn join(&self, parts: impl IntoIterator<Item = (String, String)>) -> String {
        if self.is_object() {
            object(parts)
        } else {
            array(parts.into_iter().map(|(_, json)| json))
        }
    }
}

fn items(json: &str) -> Option<Vec<(String, &str)>> {
    Some(
        elements(json)?
            .into_iter()
            .map(|item| (String::new(), item))
            .collect(),
    )
}
