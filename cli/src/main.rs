//! The `quorate` command: simulates and fuzzes clusters, replays recorded load against autoscaling
//! policies, makes scaling decisions, checks histories for linearizability, inspects documents, and explains
//! the logs of nodes.
//!
//! Exit codes: 0 success, 1 a check failed, 2 invalid input or no verdict.

// First: its macros are those of all modules below.
#[macro_use]
mod output;

mod atomic;
mod decide;
mod explain;
mod export;
mod failure;
mod fuzz;
mod grade;
mod input;
mod inspect;
mod interrupt;
mod lincheck;
mod load;
mod mutant;
mod mutants;
mod policy;
mod progress;
mod prometheus;
mod run;
mod scale;
mod seeds;
mod shrink;
mod summary;

use std::process::ExitCode;

use clap::{Parser, Subcommand};
use quorate_sim::presets;

use failure::Failure;

/// Simulate and fuzz Raft and CRDT clusters, evaluate autoscaling policies, check linearizability, inspect
/// documents, and explain the logs of nodes.
#[derive(Debug, Parser)]
#[command(name = "quorate", version)]
#[command(
    after_help = "Run `quorate help COMMAND` for options and examples.\n\n\
    Exit codes: 0 success, 1 a check failed, 2 invalid input or no verdict."
)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Simulate a scenario and check its invariants and its goal, or measure it over many seeds and settings.
    #[command(after_help = "Examples:\n  \
        quorate run leader-cut-off --until 30s\n  \
        quorate run bad-network --seeds 200\n  \
        quorate run failover --sweep /raft/election_timeout=400ms,1s --limit p99=3s\n  \
        quorate run failover --cluster paris:2,oslo:1/ping:30 --sweep /cluster/leader=paris,oslo\n  \
        quorate run answers --exercise exercise.json\n  \
        quorate run flash-crowd --load requests.csv --load-speed 60")]
    Run(run::RunArguments),
    /// Run random scenarios in parallel and shrink the ones that fail.
    #[command(after_help = "Example:\n  quorate fuzz --seeds 0..100 --out campaign")]
    Fuzz(fuzz::FuzzArguments),
    /// Merge the result folders of fuzz shards into one campaign.
    #[command(after_help = "Example:\n  \
        quorate fuzz --seeds 0..100 --shard 1/2 --out shards/1\n  \
        quorate fuzz --seeds 0..100 --shard 2/2 --out shards/2\n  \
        quorate fuzz-merge shards/1 shards/2 --out campaign")]
    FuzzMerge(fuzz::MergeArguments),
    /// Minimize a failing scenario and list the events that lead to the failure.
    #[command(after_help = "Example:\n  quorate shrink failure.json --out small.json")]
    Shrink(shrink::ShrinkArguments),
    /// Inject known bugs (mutants) and report which invariants detect each one.
    #[command(after_help = "Requires a build with `--features mutants`.\n\n\
        Example:\n  quorate mutants --mutant vote_outlives_role")]
    Mutants(mutants::MutantsArguments),
    /// List the built-in scenarios.
    #[command(after_help = "Example:\n  quorate scenarios")]
    Scenarios,
    /// Find better settings for your autoscalers, from their manifests and their recorded load.
    #[command(
        after_help = "With a recording, the advice is for the first --policy [default: hpa]. Further \
        policies are tuned alike for comparison.\n\n\
        Examples:\n  \
        kubectl get deploy,sts,hpa -o yaml | quorate advise --prometheus http://localhost:9090\n  \
        quorate advise cpu.csv --policy web.yaml --write-cheapest new.yaml\n  \
        quorate advise requests.csv --policy hpa.yaml --capacity 200"
    )]
    Advise(scale::AdviseArguments),
    /// Replay a load trace against autoscaling policies and compare them.
    #[command(
        after_help = "Without --policy, every built-in strategy but keda and application_scaling is replayed.\n\n\
        Examples:\n  \
        quorate scale requests.csv --policy hpa --policy quorate --html report.html\n  \
        quorate scale requests.csv --policy quorate --sweep /strategy/cover=500..2000/250"
    )]
    Scale(scale::ScaleArguments),
    /// Read fleet observations as JSON Lines from standard input and print scaling decisions.
    #[command(after_help = "Example:\n  \
        quorate decide --policy hpa --state state.json < observations.jsonl\n\n\
        An observation of four nodes at 91% CPU:\n  \
        {\"at_micros\": 0, \"nodes\": [{\"node\": 1, \"count\": 4, \"state\": \"ready\", \"cpu\": {\"fresh\": 910}}]}")]
    Decide(decide::DecideArguments),
    /// Convert a policy to a Kubernetes manifest, or to EC2 or Azure scaling settings.
    #[command(
        after_help = "Example:\n  quorate export --policy hpa --to hpa --name shop > hpa.yaml"
    )]
    Export(export::ExportArguments),
    /// Convert a Kubernetes, KEDA, Knative, Datadog, Nomad or AWS autoscaler to a policy.
    #[command(after_help = "Example:\n  quorate import hpa.yaml > policy.json")]
    Import(export::ImportArguments),
    /// Check whether a history of client operations is linearizable.
    #[command(after_help = "Example:\n  quorate lincheck history.edn")]
    Lincheck(lincheck::LincheckArguments),
    /// Show a saved document's size, writers and deleted or hidden edits, compare two copies, or show a Raft node's
    /// log.
    #[command(after_help = "Examples:\n  \
        quorate inspect trip.doc\n  \
        quorate inspect data/trip --path /todos\n  \
        quorate inspect phone.doc laptop.doc\n  \
        quorate inspect kv-data/1 --entry 42")]
    Inspect(inspect::InspectArguments),
    /// Merge the events in the logs of nodes and controllers into one timeline, with a summary.
    #[command(after_help = "Examples:\n  \
        quorate explain n1.jsonl n2.jsonl n3.jsonl\n  \
        docker compose logs | quorate explain -")]
    Explain(explain::ExplainArguments),
}

fn main() -> ExitCode {
    let outcome = match Arguments::parse().command {
        Command::Run(arguments) => run::run(&arguments),
        Command::Fuzz(arguments) => fuzz::run(&arguments),
        Command::FuzzMerge(arguments) => fuzz::merge(&arguments),
        Command::Shrink(arguments) => shrink::run(&arguments),
        Command::Mutants(arguments) => mutants::run(&arguments),
        Command::Advise(arguments) => scale::advise(&arguments),
        Command::Scale(arguments) => scale::run(&arguments),
        Command::Decide(arguments) => decide::run(&arguments),
        Command::Export(arguments) => export::export(&arguments),
        Command::Import(arguments) => export::import(&arguments),
        Command::Lincheck(arguments) => lincheck::run(&arguments),
        Command::Inspect(arguments) => inspect::run(&arguments),
        Command::Explain(arguments) => explain::run(&arguments),
        Command::Scenarios => {
            list_scenarios();
            Ok(ExitCode::SUCCESS)
        }
    };
    match outcome {
        Ok(code) => code,
        Err(Failure::Stream(error)) if output::is_closed(&error) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("error: {failure}");
            ExitCode::from(2)
        }
    }
}

fn list_scenarios() {
    for preset in presets::all().into_iter().chain(presets::questions()) {
        println!("{:<16} {}", preset.slug, preset.about);
    }
}
