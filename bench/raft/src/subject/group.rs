//! What is asked of everybody who is measured.

use std::fmt::Debug;
use std::ops::Range;

use crate::command::Machine;

/// A group whose first node leads, with nothing under way.
pub trait Group: Debug {
    /// Proposes the commands of these numbers to the leader, together, and delivers messages until
    /// none is on its way.
    fn replicate(&mut self, numbers: Range<u64>);

    /// The state machine of each node.
    fn machines(&self) -> Vec<Machine>;

    /// The commands in the log of each node.
    fn logs(&self) -> Vec<Vec<Vec<u8>>>;
}
