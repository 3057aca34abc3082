//! What the page has to say to its user outside the simulation: a bad file, a copied link.

use quorate_sim::{wire_enum, wire_struct};

/// A message shown until it is dismissed or replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// How serious it is.
    pub kind: NoticeKind,
    /// A few words: `The file was not read`.
    pub title: String,
    /// What was wrong and where, or what to do next.
    pub detail: String,
    /// What the user can do about it besides dismissing.
    pub offers: Vec<Offer>,
    /// A table below it, its head first; mostly none.
    pub table: Vec<Vec<String>>,
}

/// How serious a notice is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeKind {
    /// Something worked; it goes away by itself.
    Info,
    /// Something is being done.
    Busy,
    /// The user has to do something before what they asked for can happen.
    Wanted,
    /// Something was refused; nothing changed.
    Error,
}

/// A button on a notice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offer {
    /// Opens the file dialog.
    ChooseFile,
    /// Opens the panel of invariants.
    ShowInvariants,
    /// Reads the file again, with an answer to what it left open: its number, and the answer in words.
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
    /// Something worked.
    pub fn info(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Info,
            title: title.into(),
            detail: detail.into(),
            offers: Vec::new(),
            table: Vec::new(),
        }
    }

    /// Something that takes a while to read: it stays until it is dismissed.
    pub fn told(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Wanted,
            ..Self::info(title, detail)
        }
    }

    /// Something is being done.
    pub fn busy(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Busy,
            ..Self::info(title, detail)
        }
    }

    /// Something was refused; nothing changed.
    pub fn error(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            kind: NoticeKind::Error,
            ..Self::info(title, detail)
        }
    }

    /// The user has to do something first.
    pub fn wanted(title: impl Into<String>, detail: impl Into<String>, offer: Offer) -> Self {
        Self::told(title, detail).offering(offer)
    }

    /// Whether it tells of something that is being done.
    pub fn is_busy(&self) -> bool {
        self.kind == NoticeKind::Busy
    }

    /// Whether it only says that something was refused.
    pub fn is_refusal(&self) -> bool {
        self.kind == NoticeKind::Error && self.offers.is_empty()
    }

    /// The same notice with a button.
    #[must_use]
    pub fn offering(mut self, offer: Offer) -> Self {
        self.offers.push(offer);
        self
    }
}
