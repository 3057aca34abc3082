//! Resolving concurrent writes to a tag when it is read.
//!
//! A merge that resolved them would have to be idempotent, associative and commutative in every mode. Here a merge only
//! joins the sets of facts, and the value that a reader sees is a function of that set.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::fmt;

use quorate_base::Micros;

use super::fact::Fact;
use super::scalar::Scalar;
use super::value::TagValue;

/// The rule that resolves concurrent writes to the same tag.
///
/// A single write is read unchanged in every mode. The discriminant is the value stored in the schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
#[repr(u8)]
pub enum MergeMode {
    /// The latest write wins, comparing timestamps, then replica IDs, then the values' bytes.
    #[default]
    LastWriterWins = 0,
    /// The tag has all concurrent values, sorted and without duplicates.
    MultiValue = 1,
    /// Concurrent lists are combined into one sorted list without duplicates.
    ///
    /// If any value is not a list, the latest write wins.
    Union = 2,
}

/// A named metadata attribute of a key, as read after resolving concurrent writes: its values, source and version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tag {
    /// The tag's values, sorted. There is exactly one, unless [`MergeMode::MultiValue`] keeps concurrent values.
    pub values: Vec<TagValue>,
    /// The origin label of the latest write, such as a user or a rule.
    pub source: String,
    /// The highest version among the tag's current writes. A write that replaces them gets a higher version.
    pub version: u64,
    /// The time at which the tag was first set, before any overwrites.
    pub created: Micros,
    /// The time of the latest write to the tag.
    pub modified: Micros,
    /// The number of current writes to the tag, which exceeds one if they were concurrent.
    pub facts: usize,
}

impl MergeMode {
    /// All modes of resolving concurrent writes to a metadata tag, sorted by discriminant.
    pub const ALL: [Self; 3] = [Self::LastWriterWins, Self::MultiValue, Self::Union];

    /// The mode that a byte stands for.
    pub(super) fn of_bytes(bytes: &[u8]) -> Option<Self> {
        let [byte] = *bytes else {
            return None;
        };
        Self::ALL.into_iter().find(|&mode| mode as u8 == byte)
    }
}

impl Tag {
    /// Returns the tag's only value, or `None` if it has several concurrent values.
    pub fn value(&self) -> Option<&TagValue> {
        match &self.values[..] {
            [value] => Some(value),
            _ => None,
        }
    }

    /// The tag of a write without concurrent ones.
    pub(in crate::keyspace) fn of_one(fact: Fact) -> Self {
        Self {
            values: vec![fact.value],
            source: fact.source,
            version: fact.version,
            created: fact.created,
            modified: fact.modified,
            facts: 1,
        }
    }

    /// What it can be found by: its values, and the items of those that are lists. Sorted, each once.
    #[doc(hidden)]
    pub fn terms(&self) -> Vec<TagValue> {
        let mut terms = self.values.clone();
        for value in &self.values {
            if let TagValue::List(items) = value {
                terms.extend(items.iter().cloned().map(TagValue::One));
            }
        }
        terms.sort_unstable();
        terms.dedup();
        terms
    }
}

/// What the facts amount to in a mode, whatever order they come in; `None` without any.
pub(in crate::keyspace) fn resolve(
    facts: impl IntoIterator<Item = Fact>,
    mode: MergeMode,
) -> Option<Tag> {
    let mut facts: Vec<Fact> = facts.into_iter().collect();
    facts.sort_by_cached_key(|fact| (fact.stamp, fact.dot.replica, fact.value.to_bytes()));
    let last = facts.last()?;
    let values = match mode {
        MergeMode::LastWriterWins => vec![last.value.clone()],
        MergeMode::MultiValue => sorted(facts.iter().map(|fact| fact.value.clone())),
        MergeMode::Union => match union(&facts) {
            Some(items) => vec![TagValue::List(items)],
            None => vec![last.value.clone()],
        },
    };
    Some(Tag {
        values,
        source: last.source.clone(),
        version: facts.iter().map(|fact| fact.version).max()?,
        created: facts.iter().map(|fact| fact.created).min()?,
        modified: facts.iter().map(|fact| fact.modified).max()?,
        facts: facts.len(),
    })
}

/// The items of all lists; `None` if one of the values is not a list, or if there is but one.
fn union(facts: &[Fact]) -> Option<Vec<Scalar>> {
    if facts.len() < 2 {
        return None;
    }
    let mut items = Vec::new();
    for fact in facts {
        match &fact.value {
            TagValue::List(list) => items.extend_from_slice(list),
            TagValue::One(_) => return None,
        }
    }
    Some(sorted(items))
}

fn sorted<T: Ord>(values: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut values: Vec<T> = values.into_iter().collect();
    values.sort_unstable();
    values.dedup();
    values
}

impl fmt::Display for MergeMode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::LastWriterWins => "last writer wins",
            Self::MultiValue => "multi-value",
            Self::Union => "union",
        })
    }
}
