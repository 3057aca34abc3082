//! What a path of a keyspace leads to.

use alloc::vec::Vec;

use super::kind::KeyKind;
use super::paths::SCHEMA;
use super::tags::{Fact, TagName};
use crate::{Live, PathRef};

/// What an event of a keyspace is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// Everything there is.
    Everything,
    /// All of an object: a deletion.
    Object(Vec<u8>),
    /// All tags of an object.
    Tags(Vec<u8>),
    /// A tag.
    Tag(Vec<u8>, TagName),
    /// How the tags of a name are merged, or those of every name.
    Schema(Option<TagName>),
    /// Something without tags.
    Elsewhere,
}

impl Place {
    /// Where the path of an event leads.
    pub(super) fn of(path: PathRef<'_>) -> Self {
        let mut segments = path.segments();
        let Some(key) = segments.next() else {
            return Self::Everything;
        };
        let kind = segments.next();
        if *key == *SCHEMA {
            let scope = segments.next().unwrap_or_default();
            return Self::Schema(TagName::from_bytes(&scope));
        }
        match kind.map(|kind| KeyKind::of_segment(&kind)) {
            None => Self::Object(key.into_owned()),
            Some(Some(KeyKind::Tags)) => match segments.next() {
                None => Self::Tags(key.into_owned()),
                Some(name) => match TagName::from_bytes(&name) {
                    Some(name) if segments.next().is_none() => Self::Tag(key.into_owned(), name),
                    _ => Self::Elsewhere,
                },
            },
            Some(_) => Self::Elsewhere,
        }
    }
}

/// The name of the tag at a path, and its fact.
pub(super) fn fact_of(live: Live<'_>) -> Option<(TagName, Fact)> {
    match Place::of(live.path) {
        Place::Tag(_, name) => Some((name, Fact::of(live)?)),
        _ => None,
    }
}
