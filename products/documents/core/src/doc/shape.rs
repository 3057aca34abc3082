//! The types of containers.

use core::fmt;

use quorate_crdt::{Kind, text};

/// The type of a container in a document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Shape {
    /// A map from string keys to values.
    Map,
    /// An ordered list of values.
    List,
    /// A set of strings.
    Set,
    /// An integer counter that supports increments and decrements.
    Counter,
    /// A boolean flag, in which enabling wins over a concurrent disabling.
    Flag,
    /// Text with optional formatting, in which concurrent edits merge.
    Text,
}

impl Shape {
    pub(super) const ALL: [Self; 6] = [
        Self::Map,
        Self::List,
        Self::Set,
        Self::Counter,
        Self::Flag,
        Self::Text,
    ];

    /// What stands for it where a container is named.
    pub(super) fn letter(self) -> u8 {
        match self {
            Self::Map => b'M',
            Self::List => b'L',
            Self::Set => b'S',
            Self::Counter => b'C',
            Self::Flag => b'F',
            Self::Text => b'T',
        }
    }

    /// The type that a letter such as `M` stands for.
    #[doc(hidden)]
    pub fn of_letter(letter: u8) -> Option<Self> {
        Self::ALL.into_iter().find(|shape| shape.letter() == letter)
    }

    /// What it is called in a message.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Map => "map",
            Self::List => "list",
            Self::Set => "set",
            Self::Counter => "counter",
            Self::Flag => "flag",
            Self::Text => "text",
        }
    }

    /// The path segment that its contents lie under.
    pub(super) fn segment(self) -> &'static [u8] {
        match self {
            Self::Map | Self::List | Self::Counter => &[Kind::Map as u8],
            Self::Set => &[Kind::Set as u8],
            Self::Flag => &[Kind::Flag as u8],
            Self::Text => &text::SEGMENT,
        }
    }
}

impl fmt::Display for Shape {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
