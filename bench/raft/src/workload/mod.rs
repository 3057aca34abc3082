//! What is measured: one file for each workload, the same for every subject.

pub mod allocations;
pub mod length;
pub mod replicate;

use std::ops::Range;

use quorate_bench_measure::cli;

use crate::subject::{Group, Name};

/// The input of every workload.
pub type Plan = cli::Plan<Name>;

/// Replicates the commands of these numbers, so many at a time.
pub fn replicate_all(group: &mut dyn Group, numbers: Range<u64>, batch: u64) {
    let mut start = numbers.start;
    while start < numbers.end {
        let end = numbers.end.min(start + batch);
        group.replicate(start..end);
        start = end;
    }
}
