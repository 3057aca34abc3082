//! Sampling and reporting for all benchmark programs, so that their figures are comparable.

#[cfg(feature = "cli")]
pub mod cli;
pub mod figure;
pub mod machine;
pub mod report;
pub mod sample;
pub mod table;
