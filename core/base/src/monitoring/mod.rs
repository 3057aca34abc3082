//! The events and metrics of running nodes. Raft's host and the replicas of tags share this module.
//!
//! `trouble` and `disk` decide when a condition is worth an event, `reporter` words the events, and `event` and
//! `metric` are what drivers deliver.

mod disk;
mod event;
mod metric;
mod reporter;
mod trouble;

pub use disk::DiskWatch;
pub use event::Event;
pub use metric::{Histogram, Metric, Samples};
pub use reporter::{Reporter, Span, Subject};
pub use trouble::{Change, Timing, Trouble, Uptime};
