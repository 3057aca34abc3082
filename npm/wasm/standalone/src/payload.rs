//! Recognizes intact bytes that were passed to the wrong method, so that the error can name the right one.

use quorate_base::codec::Kind;
use quorate_crdt::{Answer, Greeting};

use quorate_wasm::error::{Code, QuorateError};

/// The kinds of bytes that a standalone CRDT writes and reads.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Payload {
    SavedState,
    SyncRequest,
    Incoming,
}

impl Payload {
    /// Returns the error for `bytes` that could not be read as this kind. Keeps `error`, unless they are another kind.
    pub(crate) fn explain(self, error: QuorateError, bytes: &[u8], class: &str) -> QuorateError {
        let Some(found) = Self::of(bytes).filter(|&found| found != self) else {
            return error;
        };
        let remedy = match found {
            Self::SavedState => {
                format!("open them with `{class}.decode`, and pass the result to `merge`")
            }
            Self::SyncRequest => "pass them to `answer`".into(),
            Self::Incoming => "pass them to `apply`".into(),
        };
        let (found, expected) = (found.name(), self.name());
        let message = format!("these bytes are {found}, not {expected}: {remedy}");
        QuorateError::new(Code::BadBytes, message)
    }

    fn of(bytes: &[u8]) -> Option<Self> {
        let &[b'Q', b'R', kind, ..] = bytes else {
            return None;
        };
        if kind == Kind::Image as u8 {
            Some(Self::SavedState)
        } else if kind == Kind::Delta as u8
            || kind == Kind::FullState as u8
            || Answer::is_answer(bytes)
        {
            Some(Self::Incoming)
        } else {
            Greeting::decode(bytes).ok().map(|_| Self::SyncRequest)
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::SavedState => "a saved state",
            Self::SyncRequest => "a sync request",
            Self::Incoming => "an update",
        }
    }
}
