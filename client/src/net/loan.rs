//! The loan of a replica ID from the server. A client that continues under a lent ID adds none to the document.

use quorate_crdt::Dot;

/// A connection asks for one ID in its life, however often it reconnects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Request {
    #[default]
    NotSent,
    /// It was sent on this WebSocket, and no confirmation has arrived since.
    InFlight,
    Settled,
}

#[derive(Debug, Default)]
pub(super) struct Loan {
    /// Whether the server on this WebSocket lends IDs, and takes them back.
    is_offered: bool,
    request: Request,
    /// The last event of an ID that was lent before the document had everything written under it.
    lent: Option<Dot>,
}

impl Loan {
    /// Forgets what the previous WebSocket said. A lent ID stays valid.
    pub(super) fn reconnect(&mut self) {
        self.is_offered = false;
        self.settle();
    }

    /// Notes that the server lends IDs, and returns whether to ask for one.
    pub(super) fn note_offer(&mut self) -> bool {
        self.is_offered = true;
        let is_first = self.request == Request::NotSent;
        if is_first {
            self.request = Request::InFlight;
        }
        is_first
    }

    pub(super) fn is_offered(&self) -> bool {
        self.is_offered
    }

    pub(super) fn note_lent(&mut self, last_event: Dot) {
        self.lent = Some(last_event);
    }

    /// Notes a confirmation, and returns whether the ID may still be on its way.
    ///
    /// A confirmation can overtake the ID, and a server without one says nothing. So one more round trip decides.
    pub(super) fn note_confirmation(&mut self) -> bool {
        let may_follow = self.request == Request::InFlight && self.lent.is_none();
        self.settle();
        may_follow
    }

    /// Hands out the lent ID, to use it or to return it.
    pub(super) fn take(&mut self) -> Option<Dot> {
        self.lent.take()
    }

    fn settle(&mut self) {
        if self.request == Request::InFlight {
            self.request = Request::Settled;
        }
    }
}
