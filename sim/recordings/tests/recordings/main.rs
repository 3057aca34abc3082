//! Load traces: reading them, and the curves made from them.
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot be set up has failed"
)]

mod answers;
mod columns;
mod csv;
mod curves;
mod encodings;
mod files;
mod headers;
mod libre_office;
mod logs;
mod plausibility;
mod prometheus;
mod separators;
mod support;
mod ticks;
#[cfg(feature = "traces")]
mod traces;
