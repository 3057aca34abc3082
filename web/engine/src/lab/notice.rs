//! Notices that the page shows to the user, for example about an invalid file or a copied link.

use quorate_sim::{wire_enum, wire_struct};

/// A message shown until it is dismissed or replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// How serious it is.
    pub kind: NoticeKind,
    /// A short summary, such as `The file was not read`.
    pub title: String,
    /// What was wrong and where, or what to do next.
    pub detail: String,
    /// The buttons that the notice has, besides the one that dismisses it.
    pub offers: Vec<Offer>,
    /// The rows of a table below the text, starting with the header. Most notices have none.
    pub table: Vec<Vec<String>>,
}

/// How serious a notice is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeKind {
    /// An operation succeeded. The notice disappears by itself.
    Info,
    /// An operation is in progress.
    Busy,
    /// The user has to do something before what they asked for can happen.
    Wanted,
    /// A request was refused, and nothing changed.
    Error,
}

/// A button on a notice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offer {
    /// Opens the file dialog.
    ChooseFile,
    /// Opens the panel of invariants.
    ShowInvariants,
    /// Reads an ambiguous file again in one of the possible ways. Holds the index and the label of that answer.
    Answer((usize, String)),
}

wire_struct!(Notice {
    kind,
    title,
    detail,
    offers,
    table
});
wire_enum!(NoticeKind {
    0 Info,
    1 Busy,
    2 Wanted,
    3 Error,
});
wire_enum!(Offer {
    0 ChooseFile,
    1 ShowInvariants,
    2 Answer(answer),
});

impl Notice {
    /// Creates a notice that reports a success.
    pub fn info(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Info,
            title: title.into(),
            detail: detail.into(),
            offers: Vec::new(),
            table: Vec::new(),
        }
    }

    /// Creates a longer notice, which stays until the user dismisses it.
    pub fn told(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Wanted,
            ..Self::info(title, detail)
        }
    }

    /// Creates a notice about an operation in progress.
    pub fn busy(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Busy,
            ..Self::info(title, detail)
        }
    }

    /// Creates a notice that a request was refused.
    pub fn error(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Error,
            ..Self::info(title, detail)
        }
    }

    /// Creates a notice that asks the user to act, with a button for that.
    pub fn wanted(title: impl Into<String>, detail: impl Into<String>, offer: Offer) -> Self {
        Self::told(title, detail).offering(offer)
    }

    /// Whether the notice is about an operation in progress.
    pub fn is_busy(&self) -> bool {
        self.kind == NoticeKind::Busy
    }

    /// Whether the notice is an error without any button.
    pub fn is_refusal(&self) -> bool {
        self.kind == NoticeKind::Error && self.offers.is_empty()
    }

    /// Adds a button to the notice.
    #[must_use]
    pub fn offering(mut self, offer: Offer) -> Self {
        self.offers.push(offer);
        self
    }
}
