//! A linearizability checker for histories of concurrent operations.
//!
//! A history is linearizable (Herlihy and Wing 1990) if every operation can take effect at one instant between its
//! invocation and its response, such that all responses match those of a sequential machine. Trying every order is
//! infeasible: ten concurrent operations have 3.6 million orders. Three observations reduce the search:
//!
//! - Keys are independent, so each is checked separately (Horn and Kroening 2015, P-compositionality).
//! - Only operations that overlap can be swapped. If two orders of the same operations reach the same state, the
//!   search continues from only one of them (Wing and Gong 1993, Lowe 2017).
//! - An operation with an unknown outcome may be left out. The search first tries the orders that use fewer such
//!   operations, and uses more only to reach a new state. It never uses such a write if another write would
//!   replace the value before any operation depends on it.
//!
//! The checker is independent of Quorate's kernel, logs and leaders. You give it a [`History`], a sequential
//! [`Specification`] and a search budget.
//!
//! ```
//! use quorate_lincheck::{Answer, Call, DEFAULT_STEPS, Recorder, Register, Value, Verdict, check};
//!
//! // One client writes, and is answered. Another one reads after that, and finds nothing.
//! let mut recorder = Recorder::default();
//! recorder.call(0, 1, "key".into(), Call::Write(Some(Value::Integer(7))))?;
//! recorder.answer(10, 1, Answer::Done)?;
//! recorder.call(20, 2, "key".into(), Call::Read)?;
//! recorder.answer(30, 2, Answer::Found(None))?;
//!
//! let report = check(&Register::default(), &recorder.finish(), DEFAULT_STEPS);
//! assert!(matches!(report.verdict, Verdict::NotLinearizable(_)));
//! # Ok::<(), quorate_lincheck::HistoryError>(())
//! ```
//!
//! # Layout
//!
//! - [`History`], [`Recorder`]: the invocations and responses of clients.
//! - [`Specification`]: a sequential model, such as [`Register`] or [`Versioned`].
//! - [`check`]: the verdict, with a readable [`Witness`] for a violation.
//! - [`mod@format`]: history files in JSON Lines, and Jepsen's EDN, JSON and logs.
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

pub mod format;

mod explored;
mod furthest;
mod history;
mod lookahead;
mod machine;
mod partition;
mod placed;
mod register;
mod search;
mod specification;
mod trail;
mod verdict;
mod versioned;
mod witness;

pub use history::{History, HistoryError, Numbering, Operation, Outcome, Recorder};
pub use register::{Answer, Call, Register, Value};
pub use specification::Specification;
pub use verdict::{DEFAULT_STEPS, Report, Verdict, check};
pub use versioned::{Versioned, VersionedAnswer, VersionedCall};
pub use witness::{Ordered, Participant, Witness};
