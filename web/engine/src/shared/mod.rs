//! The code that the engines of the pages and the workbench share. It knows none of them.
//!
//! - [`format`](mod@format) writes numbers and times, and [`failure`] reports a panic.
//! - [`link`](mod@link), [`linked_load`], [`speed`], [`subject`] and [`tab`] are the parts of a link to the laboratory.
//! - [`file`](mod@file) reads a file that the user gave to a page, and [`thread`] passes messages.
//! - [`ballots`] records the elections of a run, and `offline` finds the nodes that are cut off.

pub mod ballots;
pub mod failure;
pub mod file;
pub mod format;
pub mod link;
pub mod linked_load;
pub(crate) mod offline;
pub mod speed;
pub mod subject;
pub mod tab;
pub mod thread;

/// The name of a scenario that was edited in the laboratory's builder.
pub(crate) const BUILT_CLUSTER: &str = "Your cluster";
