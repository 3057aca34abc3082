//! The error for an input that a controller rejects.

/// An input that the controller rejected, leaving its state unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ControllerError {
    /// The controller cannot lead in this term, because the term has ended or a later term has begun.
    #[error("cannot lead in term {term}, which has ended; use term {first_possible} or later")]
    TermIsOver {
        /// The rejected leadership term.
        term: u64,
        /// The lowest term in which the controller can still lead.
        first_possible: u64,
    },
}
