//! YAML as a tree in which every value knows its place.
//!
//! Deserialising straight into structs is shorter, and then an error in a manifest of two hundred
//! lines says what was expected but not where, and a field that is not read vanishes without a
//! word. Here the parser's events become a small tree; a reader takes field by field, and
//! [`Fields::rest`] has what was not taken.
//!
//! Bounded: bytes, depth, and the values that aliases repeat, so that a short file cannot ask for
//! gigabytes.

mod fields;
mod patch;
mod scalars;
mod syntax;
mod tree;
mod writer;

pub(super) use fields::{Fields, as_text};
pub(super) use patch::{Change, Step, set};
pub(super) use syntax::{Kind, Syntax};
pub use tree::MAX_BYTES;
pub(super) use tree::{MAX_DEPTH, documents, split_mark};
pub(super) use writer::Writer;

use std::fmt;

/// A line and column in an autoscaler's configuration file, for error messages. Lines and columns count from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place {
    /// The line.
    pub line: usize,
    /// The column, in characters.
    pub column: usize,
}

impl Place {
    pub(super) const START: Self = Self { line: 1, column: 1 };
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}", self.line, self.column)
    }
}

/// A value of a document.
#[derive(Clone, Debug)]
pub(super) struct Node {
    /// Where it begins.
    pub(super) place: Place,
    /// What it is.
    pub(super) value: Value,
}

impl Node {
    /// A text at `place`.
    pub(super) fn text(place: Place, text: &str) -> Self {
        Self {
            place,
            value: Value::Scalar(text.to_owned()),
        }
    }

    /// A mapping without fields at `place`.
    pub(super) const fn mapping(place: Place) -> Self {
        Self {
            place,
            value: Value::Mapping(Vec::new()),
        }
    }

    /// The value of the field `name`, if this is a mapping that has it.
    pub(super) fn field(&self, name: &str) -> Option<&Self> {
        let Value::Mapping(fields) = &self.value else {
            return None;
        };
        let (_, node) = fields.iter().find(|(known, _)| known == name)?;
        Some(node)
    }

    /// The same, to be changed.
    pub(super) fn field_mut(&mut self, name: &str) -> Option<&mut Self> {
        let Value::Mapping(fields) = &mut self.value else {
            return None;
        };
        let (_, node) = fields.iter_mut().find(|(known, _)| known == name)?;
        Some(node)
    }

    /// The value that a path of field names leads to.
    pub(super) fn at(&self, path: &[&str]) -> Option<&Self> {
        path.iter().try_fold(self, |node, name| node.field(name))
    }

    /// The scalar at `path`.
    pub(super) fn text_at(&self, path: &[&str]) -> Option<&str> {
        match &self.at(path)?.value {
            Value::Scalar(text) => Some(text),
            _ => None,
        }
    }

    /// The items of the list at `path`, if there is one.
    pub(super) fn items_at(&self, path: &[&str]) -> &[Self] {
        match self.at(path).map(|node| &node.value) {
            Some(Value::Sequence(items)) => items,
            _ => &[],
        }
    }

    /// The fields of the mapping at `path`, if there is one.
    pub(super) fn entries_at(&self, path: &[&str]) -> &[(String, Self)] {
        match self.at(path).map(|node| &node.value) {
            Some(Value::Mapping(fields)) => fields,
            _ => &[],
        }
    }

    /// Replaces every value for which `resolve` returns a text.
    pub(super) fn substitute<'a>(&mut self, resolve: &dyn Fn(&Self) -> Option<&'a str>) {
        // No scaling setting is this long, and many copies of a long text could exhaust memory.
        if let Some(text) = resolve(self).filter(|text| text.len() <= 256) {
            *self = Self::text(self.place, text);
        } else if let Value::Mapping(fields) = &mut self.value {
            for (_, node) in fields {
                node.substitute(resolve);
            }
        } else {
            for node in self.items_mut() {
                node.substitute(resolve);
            }
        }
    }

    /// Takes the field `name` out of a mapping.
    pub(super) fn take(&mut self, name: &str) -> Option<Self> {
        let Value::Mapping(fields) = &mut self.value else {
            return None;
        };
        let index = fields.iter().position(|(known, _)| known == name)?;
        Some(fields.remove(index).1)
    }

    /// Adds a field to a mapping that does not have it.
    pub(super) fn put(&mut self, name: &str, node: Self) {
        if let Value::Mapping(fields) = &mut self.value {
            fields.push((name.to_owned(), node));
        }
    }

    /// The items of a list; none if it is something else.
    pub(super) fn items_mut(&mut self) -> &mut [Self] {
        match &mut self.value {
            Value::Sequence(items) => items,
            _ => &mut [],
        }
    }

    /// The same, all of it at `place`: for a text that is a document itself.
    #[must_use]
    pub(super) fn moved(mut self, place: Place) -> Self {
        self.place = place;
        self.value = match self.value {
            Value::Sequence(items) => {
                Value::Sequence(items.into_iter().map(|item| item.moved(place)).collect())
            }
            Value::Mapping(fields) => {
                let fields = fields.into_iter();
                Value::Mapping(
                    fields
                        .map(|(name, node)| (name, node.moved(place)))
                        .collect(),
                )
            }
            other => other,
        };
        self
    }
}

/// The kinds of values.
#[derive(Clone, Debug)]
pub(super) enum Value {
    /// Nothing, `~` or `null`.
    Null,
    /// Text; what it means is for its reader to say.
    Scalar(String),
    /// A list.
    Sequence(Vec<Node>),
    /// Names and values, in the order of the file. Only HCL repeats a name.
    Mapping(Vec<(String, Node)>),
}

impl Value {
    /// What it is, in words.
    pub(super) const fn kind(&self) -> &'static str {
        match self {
            Self::Null => "nothing",
            Self::Scalar(_) => "a scalar",
            Self::Sequence(_) => "a list",
            Self::Mapping(_) => "a mapping",
        }
    }
}

/// The reason why a YAML document was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum YamlFault {
    /// A syntax error, with the parser's message.
    #[error("{0}")]
    Syntax(String),
    /// The document is larger than 16 MiB.
    #[error("the file is larger than the limit of 16 MiB")]
    TooLong,
    /// Values are nested more than 64 levels deep.
    #[error("values are nested more than 64 levels deep")]
    TooDeep,
    /// Anchors and aliases repeat more than a million values.
    #[error("anchors and aliases repeat more than a million values")]
    TooMany,
    /// A mapping key is a list or a mapping.
    #[error("a field name must be a string")]
    NameNotText,
    /// A mapping has the same key twice.
    #[error("the field `{0}` appears twice")]
    Twice(String),
}
