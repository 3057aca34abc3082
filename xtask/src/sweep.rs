//! Runs many seeds of the simulations, on all cores. It uses the build of the native tests, which is incremental.

use std::process::Command;

use clap::{Args, ValueEnum};

use crate::error::Error;
use crate::workspace::Workspace;
use crate::{cargo, process};

/// A seeded simulation. Its tests call `quorate_testing::sweep`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Simulation {
    /// `TagStore` under crashes, restores and wrong clocks
    Tags,
    /// `TagReplica` under crashes, torn writes and lost messages
    Replicas,
    /// `Replica` with members that come and go
    Members,
    /// `SyncedDoc` with one server and with several
    Documents,
    /// Undo, counters, marks and pruning in documents, against models
    Histories,
    /// The Raft host
    Host,
    /// The cluster of `quorate fuzz`
    Cluster,
}

impl Simulation {
    /// Its package, its test program and the filters for its tests.
    pub(crate) const fn tests(self) -> [&'static str; 3] {
        match self {
            Self::Tags => ["quorate-tag-store", "store_simulation", "tags::no_seed"],
            Self::Replicas => ["quorate-replica", "tag_simulation", "tag_replicas::no_seed"],
            Self::Members => ["quorate-replica", "replica", "hosts::histories::no_seed"],
            Self::Documents => ["quorate-doc", "doc_simulation", "documents::no_seed"],
            Self::Histories => [
                "quorate-doc",
                "documents",
                "doc::pruning:: doc::redo:: doc::counter_histories:: doc::marks::histories::",
            ],
            Self::Host => ["quorate-simtest", "simtest", "no_seed"],
            Self::Cluster => ["quorate-sim", "fuzz", "no_seed"],
        }
    }

    /// The seeds that CI runs, in about a CPU minute.
    pub(crate) const fn ci_seeds(self) -> &'static str {
        match self {
            Self::Tags | Self::Replicas => "0..500",
            Self::Members => "0..1200",
            Self::Documents => "0..240",
            Self::Histories => "0..200",
            Self::Host => "0..900",
            Self::Cluster => "0..600",
        }
    }

    /// Completes a `cargo test` command.
    pub(crate) fn select(self, workspace: &Workspace, cargo: &mut Command, seeds: &str) {
        let [package, program, filters] = self.tests();
        cargo::native_tests(workspace, cargo, &[package]);
        // Each test uses all cores.
        cargo.args(["--test", program, "--", "--test-threads=1"]);
        cargo.args(filters.split(' '));
        cargo.env(SEEDS, seeds);
    }
}

/// The variable that selects the seeds.
pub(crate) const SEEDS: &str = "QUORATE_SEEDS";

/// What to run.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// [default: all]
    #[arg(value_enum)]
    simulations: Vec<Simulation>,
    /// A range of seeds, or one seed, whose failure is then shown in detail
    #[arg(long, default_value = "0..2000", value_parser = parse_seeds, allow_hyphen_values = true)]
    seeds: String,
}

/// Runs each simulation, also after another has failed.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let mut outcome = Ok(());
    let simulations = match &options.simulations[..] {
        [] => Simulation::value_variants(),
        chosen => chosen,
    };
    for simulation in simulations {
        let mut cargo = cargo::command(workspace);
        simulation.select(workspace, cargo.arg("test"), &options.seeds);
        outcome = outcome.and(process::run(cargo.arg("--show-output")));
    }
    outcome
}

/// Checks the seeds before anything is compiled.
fn parse_seeds(text: &str) -> Result<String, &'static str> {
    let number = |text: &str| text.parse::<u64>().ok();
    let range = match text.split_once("..") {
        Some((start, end)) => number(start).zip(number(end)),
        None => number(text).map(|seed| (seed, seed.saturating_add(1))),
    };
    match range {
        Some((start, end)) if start < end => Ok(format!("{start}..{end}")),
        _ => Err("pass one seed, or a range that is not empty, such as 0..2000"),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn seeds_are_one_number_or_a_range_that_is_not_empty() {
        let parsed = ["17", "3..5", "5..5", "..5", "0..=5"].map(super::parse_seeds);
        assert_eq!(parsed[..2], [Ok("17..18".into()), Ok("3..5".into())]);
        assert!(parsed[2..].iter().all(Result::is_err));
    }
}
