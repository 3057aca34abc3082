//! The benchmarks in `bench/`.
//!
//! The libraries that they compare take minutes to build, so `bench/` is a separate workspace. Its two
//! programs, for sets and for Raft, parse their own arguments.

mod build;
mod callgrind;
mod kernels;
mod simulator;
mod slopes;
#[expect(unreachable_pub, reason = "it is public in its own crate")]
#[path = "../../../bench/measure/src/table.rs"]
mod table;

pub(crate) use kernels::compare;

use clap::{Args, Subcommand};

use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// What to measure.
#[derive(Debug, Subcommand)]
pub(crate) enum Benchmark {
    /// Compare sets with crdts, Yrs and Loro
    Sets(Workload),
    /// Compare Raft with raft-rs and openraft
    Raft(Workload),
    /// Time the simulator, natively and in the npm package
    Simulator,
    /// Time the autoscaling policies over a long load
    Policies,
    /// Count the instructions of the same work at growing sizes
    Slopes,
    /// Record the baseline instruction counts for `cargo xtask test instructions`
    Base,
}

/// The arguments of a benchmark program.
#[derive(Debug, Args)]
pub(crate) struct Workload {
    /// A workload and its options; `help` lists them
    #[arg(
        trailing_var_arg = true,
        allow_hyphen_values = true,
        default_value = "all"
    )]
    arguments: Vec<String>,
}

/// Builds a benchmark and runs it. Standard output has only the results.
pub(crate) fn run(workspace: &Workspace, benchmark: &Benchmark) -> Result<(), Error> {
    let tables = match benchmark {
        Benchmark::Sets(workload) => return workload.run(workspace, "quorate-bench", "release"),
        Benchmark::Raft(workload) => return workload.run(workspace, "quorate-bench-raft", "raft"),
        Benchmark::Base => return kernels::write_base(workspace),
        Benchmark::Simulator => simulator::events(workspace)?,
        Benchmark::Policies => simulator::policies(workspace)?.markdown(),
        Benchmark::Slopes => slopes::table(&kernels::program(workspace)?)?.markdown(),
    };
    println!("{}", tables.trim());
    Ok(())
}

impl Workload {
    fn run(&self, workspace: &Workspace, package: &str, profile: &str) -> Result<(), Error> {
        eprintln!(
            "Building the benchmark and the other libraries. The first build takes several minutes."
        );
        let mut program = process::command(build::package(workspace, package, profile)?);
        process::run(program.args(&self.arguments).current_dir(workspace.root()))
    }
}
