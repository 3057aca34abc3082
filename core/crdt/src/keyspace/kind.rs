//! The types that a key can hold.

use core::fmt;

use crate::Kind;

/// What a key holds. The number is its segment in the path; those of a map's kinds are the same.
///
/// Whatever it holds, it can have tags beside it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
#[repr(u8)]
pub enum KeyKind {
    /// A counter with an event live per increment, which can be cleared and deleted.
    ResettableCounter = Kind::Counter as u8,
    /// A flag that an enabling wins.
    Flag = Kind::Flag as u8,
    /// A map of fields.
    Map = Kind::Map as u8,
    /// A counter with a row per replica, however often it counts. It cannot be cleared or deleted: a
    /// row that was taken away would come back with all it ever counted.
    Counter = b'P',
    /// A register that the last writer wins.
    #[default]
    Register = Kind::Register as u8,
    /// An add-wins set.
    Set = Kind::Set as u8,
    /// Tags and nothing else.
    Tags = b'T',
    /// A register that keeps what was written concurrently.
    MultiRegister = Kind::MultiRegister as u8,
}

impl KeyKind {
    /// All of them, in the order of their bytes.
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
