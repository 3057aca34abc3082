//! Taking a mapping apart, field by field, with the path to say.

use std::fmt::Display;

use quorate_autoscale::MetricName;

use super::{Node, Value};
use crate::Note;
use crate::error::{CloudError, CloudFault};

/// The fields of one mapping that were not taken yet.
pub(crate) struct Fields<'a> {
    /// The path of the mapping, such as `spec.metrics[0]`; empty at the top.
    path: String,
    node: &'a Node,
    left: Vec<(&'a str, &'a Node)>,
}

impl<'a> Fields<'a> {
    /// The fields of `node`, which must be a mapping.
    pub(crate) fn of(path: &str, node: &'a Node) -> Result<Self, CloudError> {
        let Value::Mapping(fields) = &node.value else {
            return Err(wrong_kind(path, node, "a mapping"));
        };
        Ok(Self {
            path: path.to_owned(),
            node,
            left: fields
                .iter()
                .map(|(name, node)| (name.as_str(), node))
                .collect(),
        })
    }

    /// The path of the field `name`.
    pub(crate) fn path(&self, name: &str) -> String {
        at(&self.path, name)
    }

    /// True if the field `name` is there, not null and not taken yet.
    pub(crate) fn has(&self, name: &str) -> bool {
        let is_it =
            |(known, node): &(&str, &Node)| *known == name && !matches!(node.value, Value::Null);
        self.left.iter().any(is_it)
    }

    /// The value of the field `name`, unless it is absent or null.
    pub(crate) fn take(&mut self, name: &str) -> Option<&'a Node> {
        let index = self.left.iter().position(|(known, _)| *known == name)?;
        let (_, node) = self.left.remove(index);
        (!matches!(node.value, Value::Null)).then_some(node)
    }

    /// Takes the field `name` only if it is the text `value`, and returns whether it was.
    pub(crate) fn take_if(&mut self, name: &str, value: &str) -> bool {
        self.node.text_at(&[name]) == Some(value) && self.take(name).is_some()
    }

    /// The value of the field `name`, which must be there.
    pub(crate) fn require(&mut self, name: &str) -> Result<&'a Node, CloudError> {
        let node = self.node;
        self.take(name)
            .ok_or_else(|| CloudError::new(&self.path(name), node, CloudFault::Missing))
    }

    /// A text that must be there.
    pub(crate) fn text(&mut self, name: &str) -> Result<String, CloudError> {
        let node = self.require(name)?;
        as_text(&self.path(name), node).map(str::to_owned)
    }

    /// A text that may be absent.
    pub(crate) fn optional_text(&mut self, name: &str) -> Result<Option<String>, CloudError> {
        let path = self.path(name);
        self.take(name)
            .map(|node| as_text(&path, node).map(str::to_owned))
            .transpose()
    }

    /// A whole number between `least` and `most` that may be absent.
    pub(crate) fn optional_integer(
        &mut self,
        name: &str,
        least: u32,
        most: u32,
    ) -> Result<Option<u32>, CloudError> {
        let path = self.path(name);
        let Some(node) = self.take(name) else {
            return Ok(None);
        };
        let text = as_text(&path, node)?;
        text.parse::<u32>()
            .ok()
            .filter(|number| (least..=most).contains(number))
            .map(Some)
            .ok_or_else(|| {
                let found = text.to_owned();
                CloudError::new(&path, node, CloudFault::NotWithin { found, least, most })
            })
    }

    /// A whole number between `least` and `most` that must be there.
    pub(crate) fn integer(&mut self, name: &str, least: u32, most: u32) -> Result<u32, CloudError> {
        self.required(name, |fields, name| {
            fields.optional_integer(name, least, most)
        })
    }

    /// Reads a field that must be there with a reader of optional fields.
    pub(crate) fn required<T>(
        &mut self,
        name: &str,
        read: impl FnOnce(&mut Self, &str) -> Result<Option<T>, CloudError>,
    ) -> Result<T, CloudError> {
        read(self, name)?.ok_or_else(|| self.error(name, self.node, CloudFault::Missing))
    }

    /// A mapping that must be there.
    pub(crate) fn mapping(&mut self, name: &str) -> Result<Self, CloudError> {
        let node = self.require(name)?;
        Self::of(&self.path(name), node)
    }

    /// A mapping that may be absent.
    pub(crate) fn optional_mapping(&mut self, name: &str) -> Result<Option<Self>, CloudError> {
        let path = self.path(name);
        self.take(name)
            .map(|node| Self::of(&path, node))
            .transpose()
    }

    /// The items of a list, with their paths; none if it is absent.
    pub(crate) fn list(&mut self, name: &str) -> Result<Vec<Self>, CloudError> {
        let path = self.path(name);
        let Some(node) = self.take(name) else {
            return Ok(Vec::new());
        };
        let Value::Sequence(items) = &node.value else {
            return Err(wrong_kind(&path, node, "a list"));
        };
        items
            .iter()
            .enumerate()
            .map(|(index, item)| Self::of(&format!("{path}[{index}]"), item))
            .collect()
    }

    /// An error about the field `name` at `node`.
    pub(crate) fn error(&self, name: &str, node: &Node, fault: CloudFault) -> CloudError {
        CloudError::new(&self.path(name), node, fault)
    }

    /// An error about the whole mapping.
    pub(crate) fn refuse(&self, message: &dyn Display) -> CloudError {
        CloudError::new(
            &self.path,
            self.node,
            CloudFault::Policy(message.to_string()),
        )
    }

    /// Validates a metric name that this mapping gives.
    pub(crate) fn metric_name(&self, name: &str) -> Result<MetricName, CloudError> {
        MetricName::new(name).map_err(|error| self.refuse(&error))
    }

    /// A note about the whole mapping.
    pub(crate) fn note(&self, message: &str) -> Note {
        Note::new(
            &self.path,
            format!("line {}: {message}", self.node.place.line),
        )
    }

    /// A note that the whole mapping changes decisions and is not modelled.
    pub(crate) fn unmodelled(&self, message: &str) -> Note {
        let Note { path, message, .. } = self.note(message);
        Note::unmodelled(path, message)
    }

    /// Notes every field that was not taken as one that changes decisions and is not modelled.
    pub(crate) fn leave_unmodelled(self, notes: &mut Vec<Note>, message: &str) {
        for (path, line) in self.rest() {
            notes.push(Note::unmodelled(path, format!("line {line}: {message}")));
        }
    }

    /// Notes every field that was not taken.
    pub(crate) fn leave(self, notes: &mut Vec<Note>, message: &str) {
        for (path, line) in self.rest() {
            notes.push(Note::new(path, format!("line {line}: {message}")));
        }
    }

    /// The paths of what was not taken, with the line of each.
    pub(crate) fn rest(self) -> impl Iterator<Item = (String, usize)> {
        let path = self.path;
        self.left
            .into_iter()
            .map(move |(name, node)| (at(&path, name), node.place.line))
    }
}

/// The path of the field `name` below `path`.
fn at(path: &str, name: &str) -> String {
    if path.is_empty() {
        name.to_owned()
    } else {
        format!("{path}.{name}")
    }
}

/// The text of `node`.
pub(crate) fn as_text<'a>(path: &str, node: &'a Node) -> Result<&'a str, CloudError> {
    match &node.value {
        Value::Scalar(text) => Ok(text),
        _ => Err(wrong_kind(path, node, "a scalar")),
    }
}

fn wrong_kind(path: &str, node: &Node, expected: &'static str) -> CloudError {
    let found = node.value.kind();
    CloudError::new(path, node, CloudFault::WrongKind { expected, found })
}
