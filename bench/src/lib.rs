//! Benchmarks of sets. Every library is compiled into one program and runs the same operations.
//!
//! [`elements`] generates the operations, [`subject`] adapts each library, [`workload`] measures, and
//! [`plot`] draws the growth curves.

pub mod elements;
pub mod plot;
pub mod subject;
pub mod workload;

pub use quorate_bench_measure::{figure, machine, sample};
