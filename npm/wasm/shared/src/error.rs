//! One error class for every entry point.
//!
//! A caller must be able to tell a damaged message from a gap without reading prose, so every
//! refusal has a code that stays, and a sentence that may change.

use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// Why a call was refused. Whatever was called is as it was before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuorateError(Box<Details>);

/// Boxed, because every binding has code to move an error.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Details {
    code: Code,
    message: String,
    /// Line and column in a text that was refused, both from 1.
    position: Option<(usize, usize)>,
}

/// The codes that come from this module. The scripts around it add those for loading it and for
/// objects that were freed.
///
/// Those of one module alone are left out of the others, which are counted in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Code {
    /// An argument has the wrong type or is out of range.
    BadArgument,
    /// Bytes are damaged, or are something else.
    BadBytes,
    /// A delta builds on events that were not seen here. Ask for one since `version()`.
    Gap,
    /// Others hold events of this replica id that were not made here. Take a new incarnation.
    ReplicaReused,
    /// A counter's row would not fit into 64 bits.
    Overflow,
    /// The item of a list that a container belongs to was deleted.
    Deleted,
    /// Something else is where a container should be made.
    Occupied,
    /// A scenario does not make sense.
    BadScenario,
    /// A CSV file is no load trace.
    BadTrace,
    /// An action is none that there is.
    BadAction,
    /// An action cannot be done now.
    ActionRefused,
    /// A policy does not make sense.
    BadPolicy,
    /// A user's scaling rule has failed.
    BadRule,
    /// What should be the memory of an autoscaler is none.
    BadMemory,
    /// A file of another system holds no policy.
    BadManifest,
    /// A number in the answer is beyond 2^53 − 1 and has no exact form in JavaScript.
    NumberTooLarge,
    /// A document would grow beyond its limit.
    TooLarge,
    /// A server cannot store a document at the moment.
    StorageFailed,
    /// Repeated sync requests did not make two documents equal.
    SyncStuck,
    /// No leader is known. Nothing was done; try again.
    NoLeader,
    /// Only the leader does that. The message names it.
    NotLeader,
    /// As much is under way as may be. Nothing was done; try again.
    Busy,
    /// A message says what no member that keeps the rules says to this one.
    BadMessage,
    /// The data of a group needs a higher application version.
    Outdated,
    /// A majority has outvoted the state machine of a node.
    Diverged,
}

impl QuorateError {
    /// A refusal.
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self(Box::new(Details {
            code,
            message: message.into(),
            position: None,
        }))
    }

    /// An argument that has the wrong type or is out of range.
    pub fn bad_argument(message: impl Into<String>) -> Self {
        Self::new(Code::BadArgument, message)
    }

    /// The same refusal, of a text at this place.
    #[must_use]
    pub fn at(mut self, line: usize, column: usize) -> Self {
        self.0.position = Some((line, column));
        self
    }

    /// Its code.
    pub fn code(&self) -> Code {
        self.0.code
    }

    /// What was wrong, as a sentence.
    pub fn message(&self) -> &str {
        &self.0.message
    }
}

impl Code {
    /// The text that a program compares.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::BadArgument => "bad-argument",
            Self::BadBytes => "bad-bytes",
            Self::Gap => "gap",
            Self::ReplicaReused => "replica-reused",
            Self::Overflow => "overflow",
            Self::Deleted => "deleted",
            Self::Occupied => "occupied",
            Self::BadScenario => "bad-scenario",
            Self::BadTrace => "bad-trace",
            Self::BadAction => "bad-action",
            Self::ActionRefused => "action-refused",
            Self::BadPolicy => "bad-policy",
            Self::BadRule => "bad-rule",
            Self::BadMemory => "bad-memory",
            Self::BadManifest => "bad-manifest",
            Self::NumberTooLarge => "number-too-large",
            Self::TooLarge => "too-large",
            Self::StorageFailed => "storage-failed",
            Self::SyncStuck => "sync-stuck",
            Self::NoLeader => "no-leader",
            Self::NotLeader => "not-leader",
            Self::Busy => "busy",
            Self::BadMessage => "bad-message",
            Self::Outdated => "outdated",
            Self::Diverged => "diverged",
        }
    }
}

#[wasm_bindgen(raw_module = "./shared/error.js")]
extern "C" {
    /// The class as scripts see it.
    #[wasm_bindgen(js_name = QuorateError)]
    type ThrownError;

    #[wasm_bindgen(constructor, js_class = "QuorateError")]
    fn new(code: &str, message: &str, line: Option<u32>, column: Option<u32>) -> ThrownError;
}

impl From<QuorateError> for JsValue {
    fn from(QuorateError(error): QuorateError) -> Self {
        let place = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
        let line = error.position.map(|(line, _)| place(line));
        let column = error.position.map(|(_, column)| place(column));
        ThrownError::new(error.code.as_str(), &error.message, line, column).into()
    }
}
