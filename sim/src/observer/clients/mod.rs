//! What clients are told, held against the log.
//!
//! Deciding whether a history is linearizable is hard in general, because it is not known in which
//! order the operations took effect. Here it is: the index of the log is the order. So it
//! is enough that every operation's index lies between the highest index that any client had been
//! told of when it was called and the time of its answer, and that the answer is what the log says
//! at that index. Each of these is a comparison.

mod linearizability;
mod sessions;

use linearizability::Registers;
pub(crate) use linearizability::{Answer, OperationId};
use sessions::Executions;

/// The simulator's checkers of what clients observe: that responses are linearizable, and that session commands are
/// executed correctly.
#[derive(Clone, Debug, Default)]
pub(crate) struct Clients {
    /// The linearizability checker for the key-value registers.
    pub(crate) registers: Registers,
    /// The checker for the execution of session commands.
    pub(crate) executions: Executions,
}
