//! The paths of a keyspace, as `layout` draws them.

use alloc::vec::Vec;

use quorate_crdt::{Kind, Path};

use super::kind::KeyKind;
use super::tags::TagName;

/// The key of the schema of tags. Keys that start with a zero byte are the keyspace's own.
pub(super) const SCHEMA: &[u8] = b"\0schema";

/// How many maps may lie within each other. What walks over nested maps needs no more stack than
/// that, whatever a peer sends.
pub(super) const DEPTH_MAX: usize = 32;

/// Whether the key is one of the keyspace's own.
pub fn is_reserved(key: &[u8]) -> bool {
    key.first() == Some(&0)
}

/// Everything of an object.
pub(super) fn object_path(key: &[u8]) -> Path {
    Path::of([key])
}

/// Returns the path under which the store keeps the events of a key's value of type `kind`.
pub fn value_path(key: &[u8], kind: KeyKind) -> Path {
    Path::of([key, &[kind as u8]])
}

/// A tag of an object.
pub fn tag_path(key: &[u8], name: &TagName) -> Path {
    Path::of([key, &[KeyKind::Tags as u8], name.as_str().as_bytes()])
}

/// Right before the first path whose key comes after this one.
pub fn after_key(key: &[u8]) -> Path {
    let mut next = key.to_vec();
    next.push(0);
    Path::of([next])
}

/// Where the mode of the tags of a name lies; that of all others without one.
pub fn mode_path(name: Option<&TagName>) -> Path {
    let name = name.map_or_default(TagName::as_str);
    Kind::Register.field(&value_path(SCHEMA, KeyKind::Map), &Vec::from(name))
}
