//! Finding the part of a keyspace that a store path belongs to.

use quorate_crdt::{Live, PathRef};

use super::kind::KeyKind;
use super::paths::is_reserved;
use super::tags::{Fact, TagName};

/// The path of the object in which a path lies, unless its key is reserved.
pub fn object_at(mut path: PathRef<'_>) -> Option<PathRef<'_>> {
    let (object, _) = path.split_first()?;
    (!is_reserved(&path.take_segment()?)).then_some(object)
}

/// What a tombstone reveals of a path: its object, without the tag, the element or the field.
///
/// A feed reports the object of each tombstone, and a keyspace refuses a tombstone at the root.
pub fn removal_path(path: PathRef<'_>) -> PathRef<'_> {
    object_at(path).unwrap_or(path)
}

/// The last segment of a path, if the path is that of a tag.
pub fn tag_at(mut path: PathRef<'_>) -> Option<PathRef<'_>> {
    let is_tag = !is_reserved(&path.take_segment()?)
        && KeyKind::of_segment(&path.take_segment()?) == Some(KeyKind::Tags)
        && TagName::check(core::str::from_utf8(&path.only()?).ok()?).is_ok();
    is_tag.then_some(path)
}

/// The name of the tag at a path.
pub fn name_at(path: PathRef<'_>) -> Option<TagName> {
    TagName::from_bytes(&tag_at(path)?.only()?)
}

/// The name of the tag at a path, and its fact.
pub(super) fn fact_of(live: Live<'_>) -> Option<(TagName, Fact)> {
    Some((name_at(live.path)?, Fact::of(live)?))
}
