//! The events of a [`SyncedDoc`](super::SyncedDoc), and the IDs of its links, stores and histories.

use alloc::vec::Vec;

use crate::doc::{FormattedOp, Patch, Place, TextOp};

/// A tag of your choice that identifies the source of a step (transaction). Events carry it, and undo histories filter
/// by it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Origin(pub u32);

impl Origin {
    /// The tag for the source of a document transaction that marks local edits which need no particular tag.
    pub const NONE: Self = Self(0);
    /// The default tag for the source of a document change that marks updates and presence received from another
    /// replica.
    pub const REMOTE: Self = Self(u32::MAX);
}

/// The ID of a link: a connection from a document to another replica. Calls with the ID of a closed link have no
/// effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LinkId(pub u32);

/// The ID of a storage backend, such as a file or a database, that is attached to a document to save it. Calls with the
/// ID of a detached store have no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StoreId(pub u32);

/// The ID of an undo history of a document. Calls with the ID of a dropped history have no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HistoryId(pub u32);

/// A notification from a [`SyncedDoc`](super::SyncedDoc) to your application.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event {
    /// An edit or a merge produced an update, which another replica can [`apply`](super::SyncedDoc::apply).
    Update {
        /// The encoded update.
        bytes: Vec<u8>,
        /// The tag that identifies the source of the update.
        origin: Origin,
    },
    /// An edit or a merge changed the document's contents.
    Changes {
        /// The changes, in the order in which they apply to a plain copy.
        patches: Vec<Patch>,
        /// The tag that identifies the source of the changes.
        origin: Origin,
    },
    /// An edit or a merge changed a text. See [`subscribe_text`](super::SyncedDoc::subscribe_text).
    Text {
        /// The address of the text that changed.
        place: Place,
        /// The operations that bring a copy of the text up to date.
        ops: Vec<TextOp>,
        /// The tag that identifies the source of the change.
        origin: Origin,
    },
    /// Participants joined, left, or changed or repeated their presence state.
    Presence {
        /// The encoded presence update, as it is forwarded to other replicas.
        bytes: Vec<u8>,
        /// Whether [`participants`](super::SyncedDoc::participants) is different now.
        has_changed: bool,
        /// The tag that identifies the source of the presence update.
        origin: Origin,
    },
    /// Undo or redo became available or unavailable in this history.
    History(HistoryId),
    /// The other side of this link sent its version vector, and this side has queued any updates that it lacks.
    Heard(LinkId),
    /// The other side of a link confirmed that it has all edits up to a revision. See
    /// [`confirm`](super::SyncedDoc::confirm).
    Confirmed {
        /// The link on which the confirmation arrived.
        link: LinkId,
        /// The local revision up to which the other side has all edits.
        revision: u64,
        /// Whether the other side has stored the edits durably. Only a server with a store reports this.
        is_stored: bool,
    },
    /// The other side ignored this side's edits, because the link is [read-only](super::LinkOptions::is_read_only).
    ///
    /// This is reported instead of [`Confirmed`](Self::Confirmed). This side has everything that the other side has.
    Declined {
        /// The read-only link.
        link: LinkId,
        /// The local revision that the other side was asked to confirm.
        revision: u64,
    },
    /// An edit or a merge changed a text's formatting, or inserted formatted text. This is reported instead of
    /// [`Text`](Self::Text) after [`subscribe_formatting`](super::SyncedDoc::subscribe_formatting).
    #[non_exhaustive]
    FormattedText {
        /// The address of the text that changed.
        place: Place,
        /// The operations that bring a copy of the text and its attributes up to date.
        ops: Vec<FormattedOp>,
        /// The tag that identifies the source of the change.
        origin: Origin,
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
