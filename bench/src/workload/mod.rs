//! The workloads: one file each, the same for every subject.

pub mod add;
pub mod begin;
pub mod churn;
pub mod growth;
pub mod memory;
pub mod merge;
pub mod prune;

use indicatif::{ProgressBar, ProgressStyle};
use quorate_bench_measure::cli;

use crate::subject::Name;

/// The input of every workload.
pub type Plan = cli::Plan<Name>;

/// A bar that says what is being measured; silent where standard error is no terminal.
fn progress(workload: &'static str, steps: usize) -> ProgressBar {
    let style = ProgressStyle::with_template("{prefix:>8} [{bar:24}] {pos}/{len} {msg}")
        .expect("the template is a constant");
    ProgressBar::new(steps as u64)
        .with_style(style)
        .with_prefix(workload)
}
