//! Objects and changes to them. Whatever parses is valid, so a file can be checked without a server.

use std::collections::{BTreeMap, BTreeSet};

use quorate_replica::Mutation;
use quorate_replica::keyspace::{Keyspace, Operation, TagName, TagValue};
use serde::{Deserialize, Serialize, Serializer};

use super::Value;
use crate::limits::KEY_BYTES;

/// Each label is a tag in this namespace, so that it merges separately.
pub(crate) const LABELS: &str = "label";

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(try_from = "String")]
pub(crate) struct Key(pub(crate) String);

/// The name of a tag that is not a label.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Name(pub(crate) TagName);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Label(pub(crate) TagName);

#[derive(Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Object {
    pub(crate) key: Key,
    #[serde(default)]
    pub(crate) tags: BTreeMap<Name, Value>,
    #[serde(default)]
    pub(crate) labels: Vec<Label>,
}

#[derive(Debug, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub(crate) struct Change {
    pub(crate) key: Option<Key>,
    /// Applies before the other fields, so with them it replaces the object.
    pub(crate) delete: bool,
    pub(crate) tags: BTreeMap<Name, Option<Value>>,
    pub(crate) add_labels: BTreeSet<Label>,
    pub(crate) remove_labels: BTreeSet<Label>,
}

impl Object {
    /// Returns `None` if the key has no tags.
    pub(crate) fn read(keyspace: Keyspace<'_>, key: Key) -> Option<Self> {
        let (mut tags, mut labels) = (BTreeMap::new(), Vec::new());
        for (name, mut tag) in keyspace.tags(key.0.as_bytes()) {
            if name.namespace() == LABELS {
                labels.push(Label(name));
            } else {
                tags.insert(Name(name), Value(tag.values.swap_remove(0)));
            }
        }
        (tags.len() + labels.len() > 0).then_some(Self { key, tags, labels })
    }
}

impl Change {
    pub(crate) fn append_to(self, mutations: &mut Vec<Mutation>) -> Result<(), String> {
        let Key(key) = self.key.ok_or("each change needs a `key`")?;
        if let Some(Label(label)) = self.add_labels.intersection(&self.remove_labels).next() {
            return Err(format!(
                "the label {:?} is both added and removed",
                label.name()
            ));
        }
        let tags = self
            .tags
            .into_iter()
            .map(|(name, value)| (name.0, value.map(|it| it.0)));
        let added = self
            .add_labels
            .into_iter()
            .map(|label| (label.0, Some(TagValue::from(true))));
        let removed = self.remove_labels.into_iter().map(|label| (label.0, None));
        let operations = tags
            .chain(added)
            .chain(removed)
            .map(|(name, value)| match value {
                Some(value) => Operation::Tag {
                    name,
                    value,
                    source: String::new(),
                },
                None => Operation::Untag { name },
            });
        for operation in self
            .delete
            .then_some(Operation::Delete)
            .into_iter()
            .chain(operations)
        {
            mutations.push(Mutation::Apply {
                key: key.clone().into(),
                operation,
            });
        }
        Ok(())
    }
}

impl TryFrom<String> for Key {
    type Error = String;

    fn try_from(key: String) -> Result<Self, String> {
        if !(1..=KEY_BYTES).contains(&key.len()) || key.starts_with('\0') {
            return Err(format!(
                "a key must have 1 to {KEY_BYTES} bytes, and must not start with U+0000"
            ));
        }
        Ok(Self(key))
    }
}

impl TryFrom<String> for Name {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        match TagName::new(&name).map_err(|error| error.to_string())? {
            name if name.namespace() == LABELS => {
                Err("the namespace `label` is reserved; use the fields for labels".into())
            }
            name => Ok(Self(name)),
        }
    }
}

impl TryFrom<String> for Label {
    type Error = String;

    fn try_from(label: String) -> Result<Self, String> {
        let name = TagName::new(&format!("{LABELS}:{label}"));
        name.map(Self).map_err(|_| {
            format!(
                "a label must have 1 to {} bytes",
                TagName::LEN_MAX - LABELS.len() - 1
            )
        })
    }
}

impl Serialize for Name {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.as_str())
    }
}

impl Serialize for Label {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.name())
    }
}
