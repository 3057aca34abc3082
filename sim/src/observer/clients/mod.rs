//! Checks the responses that clients receive against the log.
//!
//! Deciding linearizability is hard in general, because the order in which operations took effect is unknown. Here the
//! log index gives that order, so three comparisons suffice for each operation:
//!
//! - Its index is not below any index that a client had received before its invocation.
//! - Its index was applied before its response.
//! - Its response matches the log at that index.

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
