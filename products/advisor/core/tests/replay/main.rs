//! The replay: the model, studies and advice, and pinned scores on public traces.
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot be set up has failed"
)]

mod advice;
mod bounds;
mod contenders;
mod events;
mod flash_day;
mod harm;
mod model;
mod pods;
#[cfg(feature = "traces")]
mod published_slow;
mod quorate_scaler;
mod rounds_slow;
mod sensors;
mod study;
mod timing;
#[cfg(feature = "traces")]
mod traces;
