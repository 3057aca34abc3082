//! Recorded load against scaling policies, for JavaScript.
//!
//! - `replay`: the scores of each policy.
//! - `advice`: the settings to change in a manifest.

mod advice;
mod replay;

pub use advice::advise;
pub use replay::replay;
