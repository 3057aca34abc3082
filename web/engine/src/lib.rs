//! The engine of the laboratory: it runs the simulation in a worker and answers the page's requests.
//!
//! This crate does not depend on Leptos, so an edit to the page does not recompile it.
//!
//! - [`run`]: the simulation and the worker around it.
//! - [`protocol`], [`notice`], [`speed`], [`subject`], [`tab`]: the messages between the page and the worker.
//! - [`format`](mod@format), [`link`](mod@link), [`story`], [`tombstone`]: text formatting for the page and the worker.
//! - [`builder`]: the settings form.
//! - [`measure`]: the comparisons of `measure.html`.
//! - [`failure`]: panic reports.
//! - [`partition`]: the choice of sides for a network partition.

#[cfg(all(test, target_family = "wasm"))]
#[macro_use(test)]
extern crate quorate_testing;

pub mod builder;
pub mod failure;
pub mod format;
pub mod link;
pub mod measure;
pub mod notice;
pub mod partition;
pub mod protocol;
pub mod run;
pub mod speed;
pub mod story;
pub mod subject;
pub mod tab;
pub mod tombstone;
