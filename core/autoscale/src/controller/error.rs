//! Inputs that a controller refuses.

/// Why an input was refused. It has changed nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ControllerError {
    /// Another controller has led since, or this very term has ended.
    #[error("cannot lead in term {term}, which has ended; use term {first_possible} or later")]
    TermIsOver {
        /// The term in which it was to lead.
        term: u64,
        /// The lowest term in which it can.
        first_possible: u64,
    },
}
