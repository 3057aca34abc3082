//! The types that all parts of Quorate share: time, node IDs, seeded randomness and the binary encoding.
//!
//! The crate `quorate` re-exports all of them.
#![no_std]
#![forbid(unsafe_code)]
#![deny(clippy::float_arithmetic)]
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

extern crate alloc;

pub mod codec;
#[doc(hidden)]
pub mod json;
#[doc(hidden)]
pub mod monitoring;
#[doc(hidden)]
pub mod number;

mod node;
mod random;
mod time;

pub use node::NodeId;
pub use random::Random;
pub use time::Micros;
