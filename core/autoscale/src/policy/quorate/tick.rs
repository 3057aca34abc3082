//! The input of one evaluation.

use crate::Micros;

/// The measured load and the node counts of one evaluation interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tick {
    /// The work served during the interval, in thousandths of what one node can do in that time. For example, four
    /// nodes at 90% utilization serve 3,600.
    pub served_milli: i64,
    /// The work queued at the end of the interval, in the unit of `served_milli`, or `None` if unknown.
    pub queue_milli: Option<i64>,
    /// The number of nodes that serve requests.
    pub ready: u32,
    /// The requested number of nodes, including those that are still starting.
    pub current: u32,
    /// The length of the evaluation interval. Zero is treated as one microsecond.
    pub interval: Micros,
}
