//! `quorate-bench`: runs the set workloads under the system allocator and prints the results.

use std::fs;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Subcommand;
use quorate_bench::plot;
use quorate_bench::workload::{Plan, add, begin, churn, growth, memory, merge, prune};
use quorate_bench_measure::cli;
use quorate_bench_measure::report::Report;

#[derive(Debug, Subcommand)]
enum Workload {
    /// Eight replicas add and remove at random and sync every 1,000 operations
    Churn {
        /// Total number of operations
        #[arg(long, default_value_t = 100_000)]
        operations: usize,
    },
    /// Add one element to a large set, send it and apply it
    Add {
        /// Set size
        #[arg(long, default_value_t = 100_000)]
        elements: usize,
    },
    /// Merge the full states of two sets
    Merge {
        /// Size of each set
        #[arg(long, default_value_t = 100_000)]
        elements: usize,
    },
    /// Load a full state into an empty replica and read every element
    Begin {
        /// Set size
        #[arg(long, default_value_t = 100_000)]
        elements: usize,
    },
    /// Prune tombstones
    Prune {
        /// Number of tombstones
        #[arg(long, default_value_t = 1_000_000)]
        removals: usize,
    },
    /// Memory overhead per element
    Memory {
        /// Set sizes
        #[arg(long, value_delimiter = ',', default_values_t = [100_000, 1_000_000])]
        elements: Vec<usize>,
    },
    /// Size and time of Quorate's set at each power of ten from 10^3 elements
    Growth {
        /// Exponent of the largest size
        #[arg(long, default_value_t = 7, value_parser = clap::value_parser!(u32).range(3..=9))]
        up_to: u32,
        /// Write the plot to this SVG file
        #[arg(long, value_parser = output_file)]
        svg: Option<PathBuf>,
        /// Write the measurements to this JSON file
        #[arg(long, value_parser = output_file)]
        points: Option<PathBuf>,
    },
}

/// Rejects a missing folder before the measurement, which takes minutes.
fn output_file(path: &str) -> Result<PathBuf, &'static str> {
    match PathBuf::from(".").join(path).parent() {
        Some(folder) if folder.is_dir() => Ok(path.into()),
        _ => Err("its folder does not exist"),
    }
}

fn main() -> ExitCode {
    let all = ["churn", "add", "merge", "begin", "prune", "memory"];
    cli::main(&all, measure)
}

fn measure(workload: &Workload, plan: &Plan, report: &mut Report) -> Result<(), String> {
    let figures = &mut report.figures;
    match workload {
        Workload::Churn { operations } => churn::run(plan, *operations, figures),
        Workload::Add { elements } => add::run(plan, *elements, figures),
        Workload::Merge { elements } => merge::run(plan, *elements, figures),
        Workload::Begin { elements } => begin::run(plan, *elements, figures),
        Workload::Prune { removals } => prune::run(plan, *removals, figures),
        Workload::Memory { elements } => memory::run(plan, elements, figures)?,
        Workload::Growth { up_to, svg, points } => {
            let measured = growth::run(plan.effort, *up_to)?;
            let json = |point| serde_json::to_value(point).expect("a point has only numbers");
            report.growth = measured.iter().map(json).collect();
            report.growth_table = Some(growth::table(&measured));
            if let Some(path) = svg {
                fs::write(path, plot::svg(&measured)?).map_err(|error| error.to_string())?;
            }
            if let Some(path) = points {
                let text = format!("{:#}\n", serde_json::json!(report.growth));
                fs::write(path, text).map_err(|error| error.to_string())?;
            }
        }
    }
    Ok(())
}
