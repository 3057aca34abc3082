//! The types that a key can hold.

use core::fmt;

use quorate_crdt::Kind;

/// The CRDT type of the value under a key.
///
/// A key of any type can also have tags. The discriminant is the type's segment in event paths, and matches the
/// corresponding [`Kind`] of a map field.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
#[repr(u8)]
pub enum KeyKind {
    /// A counter that can be cleared and deleted, and stores one event per increment.
    ResettableCounter = Kind::Counter as u8,
    /// An enable-wins boolean flag.
    Flag = Kind::Flag as u8,
    /// A map whose fields are nested CRDTs.
    Map = Kind::Map as u8,
    /// A counter that stores one entry per replica, and cannot be cleared or deleted.
    ///
    /// A removed entry would return with its whole total at that replica's next increment.
    Counter = b'P',
    /// A last-writer-wins register.
    #[default]
    Register = Kind::Register as u8,
    /// An add-wins set.
    Set = Kind::Set as u8,
    /// An object that has only tags and no value.
    Tags = b'T',
    /// A multi-value register, which keeps all concurrently written values.
    MultiRegister = Kind::MultiRegister as u8,
}

impl KeyKind {
    /// All key types, sorted by discriminant.
    pub const ALL: [Self; 8] = [
        Self::ResettableCounter,
        Self::Flag,
        Self::Map,
        Self::Counter,
        Self::Register,
        Self::Set,
        Self::Tags,
        Self::MultiRegister,
    ];

    /// The kind that a segment stands for.
    pub(super) fn of_segment(segment: &[u8]) -> Option<Self> {
        let [byte] = *segment else {
            return None;
        };
        Self::ALL.into_iter().find(|&kind| kind as u8 == byte)
    }
}

impl From<Kind> for KeyKind {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::Counter => Self::ResettableCounter,
            Kind::Flag => Self::Flag,
            Kind::Map => Self::Map,
            Kind::Register => Self::Register,
            Kind::Set => Self::Set,
            Kind::MultiRegister => Self::MultiRegister,
        }
    }
}

impl fmt::Display for KeyKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::ResettableCounter => "resettable counter",
            Self::Flag => "flag",
            Self::Map => "map",
            Self::Counter => "counter",
            Self::Register => "register",
            Self::Set => "set",
            Self::Tags => "tags-only object",
            Self::MultiRegister => "multi-value register",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_are_in_the_order_of_their_bytes_and_a_maps_kinds_keep_theirs() {
        assert!(KeyKind::ALL.is_sorted_by(|a, b| (*a as u8) < (*b as u8) && a < b));
        for kind in KeyKind::ALL {
            assert_eq!(KeyKind::of_segment(&[kind as u8]), Some(kind));
        }
        for kind in Kind::ALL {
            assert_eq!(KeyKind::from(kind) as u8, kind as u8);
        }
        assert_eq!(KeyKind::of_segment(b"X"), None);
        assert_eq!(KeyKind::of_segment(b"SS"), None);
    }
}
