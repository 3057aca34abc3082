//! The events of a [`SyncedDoc`](super::SyncedDoc), and the IDs of its links, stores and histories.

use alloc::vec::Vec;

use crate::doc::{Patch, Place, TextOp};

/// A number of your choice that says who caused a step. It is passed on with events and selects steps for undo.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Origin(pub u32);

impl Origin {
    /// A local edit without a particular origin.
    pub const NONE: Self = Self(0);
    /// The default origin of what arrives on a link.
    pub const REMOTE: Self = Self(u32::MAX);
}

/// Names a connection of a document. Calls with the ID of a closed link have no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LinkId(pub u32);

/// Names a store of a document. Calls with the ID of a detached store have no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StoreId(pub u32);

/// Names an undo history of a document. Calls with the ID of a dropped history have no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HistoryId(pub u32);

/// Something that happened to a document.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event {
    /// A step added something. Another replica can [`apply`](super::SyncedDoc::apply) the bytes.
    Update {
        /// The update.
        bytes: Vec<u8>,
        /// The origin of the step.
        origin: Origin,
    },
    /// A step changed the contents.
    Changes {
        /// The changes, in the order in which they apply to a plain copy.
        patches: Vec<Patch>,
        /// The origin of the step.
        origin: Origin,
    },
    /// A step changed what a text reads as. See [`subscribe_text`](super::SyncedDoc::subscribe_text).
    Text {
        /// The text.
        place: Place,
        /// The operations that bring a copy up to date.
        ops: Vec<TextOp>,
        /// The origin of the step.
        origin: Origin,
    },
    /// Participants came, left, changed their state, or repeated it.
    Presence {
        /// What is passed on to the links.
        bytes: Vec<u8>,
        /// Whether [`participants`](super::SyncedDoc::participants) is different now.
        has_changed: bool,
        /// Where it came from.
        origin: Origin,
    },
    /// Whether a history can undo or redo has changed.
    History(HistoryId),
    /// The version of the other side of a link arrived and was answered.
    Heard(LinkId),
    /// The other side of a link has everything up to a revision. See [`confirm`](super::SyncedDoc::confirm).
    Confirmed {
        /// The link.
        link: LinkId,
        /// The revision of this document.
        revision: u64,
        /// Whether it is on the other side's disk. Peers and servers of version 0.1.0 do not say so.
        is_stored: bool,
    },
    /// Takes the place of [`Confirmed`](Self::Confirmed) if the other side lacks edits, and ignores them because the
    /// link is [read-only](super::LinkOptions::is_read_only). This side has everything that the other side has.
    Declined {
        /// The link.
        link: LinkId,
        /// The revision of this document.
        revision: u64,
    },
}

/// Where an update or a participant came from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Source {
    pub(super) origin: Origin,
    pub(super) link: Option<LinkId>,
}

impl From<Origin> for Source {
    fn from(origin: Origin) -> Self {
        Self { origin, link: None }
    }
}
