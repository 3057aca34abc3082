//! The engine of `lab.html`: it holds one run, which the visitor plays, edits and rewinds.
//!
//! Each folder imports only those before it:
//!
//! - [`protocol`] has the messages between the page and the engine.
//! - `builder` turns the settings form into a scenario.
//! - `views` describes a moment of a run: its replicas, logs, ballots and scaling decisions.
//! - `scenarios` has the runs that the page offers, such as the chapters of the course.
//! - `driver` plays a run in step with the wall clock, and `status` writes its headline.
//! - `bugs`, `course`, `comparisons` and `exercise` each keep their own state beside the driver's run. So do `files`
//!   and `queue`.
//! - `engine` hands each request to them, and collects the reply.

#[cfg(feature = "mutants")]
mod bugs;
mod builder;
mod comparisons;
mod course;
mod driver;
mod engine;
mod exercise;
mod files;
mod gestures;
pub mod notice;
pub mod partition;
pub mod protocol;
mod queue;
mod scenarios;
mod status;
pub mod story;
pub mod tombstone;
mod views;
#[cfg(test)]
mod visits;

pub use engine::Engine;
