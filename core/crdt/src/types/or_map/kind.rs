//! The field types of a map, and their paths in the store.
//!
//! A value's *kind* is its CRDT type. Two replicas can concurrently create the same key with different kinds. If a key
//! had only one kind, one replica's writes would be lost. As in Riak's maps, a value is therefore identified by its key
//! and its kind, which together are called a *field*. The two replicas create two fields, and removing the key removes
//! both.
//!
//! A field's path is one segment for the key and one for the kind, followed by:
//!
//! - for a set, one segment for the element;
//! - for a map, the path of a nested field;
//! - for a counter, a register or a flag, nothing, because the payload holds the value.

use alloc::vec::Vec;
use core::fmt;

use crate::types::counter;
use crate::types::element::AsElement;
use crate::types::hybrid_clock::Stamp;
use crate::{Path, PathRef};

/// The CRDT type of a field in an `OrMap`. The discriminant is the field's path segment: a mnemonic letter, so that
/// paths are readable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
#[repr(u8)]
pub enum Kind {
    /// A counter that can be reset.
    Counter = b'C',
    /// An enable-wins flag.
    Flag = b'F',
    /// A nested map.
    Map = b'M',
    /// A last-writer-wins register.
    Register = b'R',
    /// An add-wins set.
    Set = b'S',
    /// A multi-value register, which keeps all concurrent writes.
    MultiRegister = b'V',
}

impl Kind {
    /// All CRDT types that a field of an `OrMap` can have, in the order of their discriminants.
    pub const ALL: [Self; 6] = [
        Self::Counter,
        Self::Flag,
        Self::Map,
        Self::Register,
        Self::Set,
        Self::MultiRegister,
    ];

    /// Returns the kind of the field that an event at this store path belongs to. With nested maps, that is the
    /// innermost field. Returns `None` if no map writes such a path.
    pub fn of_path(path: PathRef<'_>) -> Option<Self> {
        let mut segments = path.segments();
        loop {
            segments.next()?;
            let kind = Self::of_segment(&segments.next()?)?;
            if kind == Self::Map {
                continue;
            }
            if kind == Self::Set {
                segments.next()?;
            }
            return segments.next().is_none().then_some(kind);
        }
    }

    /// Returns whether a removal can target this path: the whole map, or a key, field or set element at any depth.
    pub(super) fn is_removable_path(path: PathRef<'_>) -> bool {
        let mut segments = path.segments();
        while segments.next().is_some() {
            match segments.next().map(|kind| Self::of_segment(&kind)) {
                // The path ends at a key.
                None => return true,
                // The segment after the key is not a kind.
                Some(None) => return false,
                Some(Some(Self::Map)) => {}
                // At most one segment, the element, may follow.
                Some(Some(Self::Set)) => return segments.nth(1).is_none(),
                Some(Some(_)) => return segments.next().is_none(),
            }
        }
        true
    }

    /// Parses the path segment that holds a field's kind.
    #[doc(hidden)]
    pub fn of_segment(segment: &[u8]) -> Option<Self> {
        let [byte] = *segment else {
            return None;
        };
        Self::ALL.into_iter().find(|&kind| kind as u8 == byte)
    }

    /// Returns the path of the field with this kind and `key`, in the map at `map`.
    #[doc(hidden)]
    pub fn field<K>(self, map: &Path, key: &(impl AsElement<K> + ?Sized)) -> Path {
        map.child(&key.element_bytes()).child(&[self as u8])
    }

    /// Returns whether the payload is valid for a live event in a field of this kind.
    pub(super) fn fits(self, payload: &[u8]) -> bool {
        match self {
            Self::Set | Self::Flag => payload.is_empty(),
            Self::Counter => counter::parse(payload).is_some(),
            Self::Register => Stamp::split(payload).is_some(),
            Self::MultiRegister => true,
            // A map has no events of its own. Only its fields do.
            Self::Map => false,
        }
    }
}

/// Returns the key and kind of the field that contains `path`, in the map whose path is `map`. For a path inside a
/// nested map, that is the field that holds the nested map.
pub(super) fn field_of(path: PathRef<'_>, map: &Path) -> Option<(Vec<u8>, Kind)> {
    Kind::of_path(path.relative_to(map.as_ref())?)?;
    let mut segments = path.relative_to(map.as_ref())?.segments();
    let key = segments.next()?;
    let kind = Kind::of_segment(&segments.next()?)?;
    Some((key.into_owned(), kind))
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Counter => "counter",
            Self::Flag => "flag",
            Self::Map => "map",
            Self::Register => "register",
            Self::Set => "set",
            Self::MultiRegister => "multi-value register",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kind_of(segments: &[&str]) -> Option<Kind> {
        Kind::of_path(Path::of(segments).as_ref())
    }

    #[test]
    fn a_path_has_the_kind_of_its_innermost_field() {
        assert_eq!(kind_of(&["cart", "S", "milk"]), Some(Kind::Set));
        assert_eq!(kind_of(&["likes", "C"]), Some(Kind::Counter));
        assert_eq!(kind_of(&["user", "M", "name", "R"]), Some(Kind::Register));
        assert_eq!(kind_of(&["a", "M", "b", "M", "c", "F"]), Some(Kind::Flag));
    }

    #[test]
    fn a_path_that_no_map_writes_has_no_kind() {
        for path in [
            &[][..],
            &["cart"],
            &["cart", "S"],
            &["cart", "S", "milk", "more"],
            &["likes", "C", "more"],
            &["likes", "X"],
            &["likes", "CC"],
            &["user", "M"],
            &["user", "M", "name"],
        ] {
            assert_eq!(kind_of(path), None, "{path:?}");
        }
    }

    #[test]
    fn the_list_of_all_kinds_is_in_the_order_of_their_bytes() {
        assert!(Kind::ALL.is_sorted_by_key(|&kind| kind as u8));
    }
}
