//! `quorate-bench-raft`: runs a Raft workload under the system allocator and prints the results.

use std::process::ExitCode;

use clap::{Args, Subcommand};
use quorate_bench_measure::cli;
use quorate_bench_raft::{failover, workload};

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
    /// Simulated time from the leader's crash until the next commit
    Failover {
        /// Failovers for each setting
        #[arg(long, default_value_t = 4_000)]
        seeds: u64,
    },
}

fn main() -> ExitCode {
    cli::main(&["encoded", "failover"], |chosen, plan, report| {
        let figures = &mut report.figures;
        match chosen {
            Workload::Encoded(sizes) => {
                workload::run(plan, &sizes.nodes, &sizes.batch, sizes.entries, figures);
            }
            Workload::Failover { seeds } => failover::run(&plan.subjects, *seeds, figures),
        }
        Ok(())
    })
}
