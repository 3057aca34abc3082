//! `quorate-bench-raft`: runs the Raft workloads under the system allocator and prints the results.

use std::process::ExitCode;

use clap::{Args, Subcommand};
use quorate_bench_measure::cli;
use quorate_bench_measure::report::Report;
use quorate_bench_raft::subject::{Name, Wire};
use quorate_bench_raft::workload::{Plan, allocations, length, replicate};

#[derive(Debug, Args)]
struct Throughput {
    /// Group sizes
    #[arg(long, value_delimiter = ',', default_values_t = [3, 5])]
    nodes: Vec<u64>,
    /// Batch sizes, in commands
    #[arg(long, value_delimiter = ',', default_values_t = [1, 16, 128, 1_024])]
    batch: Vec<u64>,
    /// Commands per sample
    #[arg(long, default_value_t = 131_072)]
    entries: u64,
}

#[derive(Debug, Subcommand)]
enum Workload {
    /// Throughput from proposal to the state machine of every node, with messages encoded, verified and decoded
    Encoded(Throughput),
    /// The same throughput, with messages passed as values
    Replicate(Throughput),
    /// Time per entry as the log grows, with 3 nodes and batches of 128
    Length {
        /// Log lengths before the measurement
        #[arg(long, value_delimiter = ',', default_values_t = [1_000, 10_000, 100_000, 1_000_000, 10_000_000])]
        entries: Vec<u64>,
    },
    /// Memory overhead per log entry on one node
    Memory {
        /// Log lengths
        #[arg(long, value_delimiter = ',', default_values_t = [100_000, 1_000_000])]
        entries: Vec<u64>,
    },
    /// Allocator calls per heartbeat round and per entry
    Allocations {
        /// Group size
        #[arg(long, default_value_t = 5)]
        nodes: u64,
    },
}

fn main() -> ExitCode {
    let all = ["encoded", "replicate", "length", "memory", "allocations"];
    cli::main(&all, &Name::ALL, measure)
}

fn measure(workload: &Workload, plan: &Plan, report: &mut Report) -> Result<(), String> {
    let figures = &mut report.figures;
    match workload {
        Workload::Encoded(it) => replicate::run(
            plan,
            Wire::Encoded,
            &it.nodes,
            &it.batch,
            it.entries,
            figures,
        ),
        Workload::Replicate(it) => replicate::run(
            plan,
            Wire::Direct,
            &it.nodes,
            &it.batch,
            it.entries,
            figures,
        ),
        Workload::Length { entries } => length::run(plan, entries, figures),
        Workload::Memory { entries } => allocations::memory(plan, entries, figures)?,
        Workload::Allocations { nodes } => allocations::requests(plan, *nodes, figures)?,
    }
    Ok(())
}
