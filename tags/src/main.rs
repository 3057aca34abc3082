//! The program `quorate-tags`: a replicated tag store with an HTTP API, and the commands that operate it.

mod commands;
mod http;
mod json;
mod limits;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

use commands::{backup, import, legacy, serve, status};

/// Loading and queries make many small allocations, which other threads often free.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// A replicated tag store with an HTTP API. Without a command, it serves one node.
#[derive(Parser)]
#[command(version, args_conflicts_with_subcommands = true)]
struct Arguments {
    #[command(subcommand)]
    command: Option<Command>,
    #[command(flatten)]
    serve: serve::Serve,
}

#[derive(Subcommand)]
enum Command {
    /// Run one node (the default)
    Serve(Box<serve::Serve>),
    /// Run three nodes on this machine, to try replication
    Cluster(serve::Cluster),
    /// Show a node and its peers. Fails unless it has caught up and all of them answer
    Status(status::Status),
    /// Add objects from JSON lines, as `export` writes them
    Import(import::Import),
    /// Add the elements of legacy JSON sets as labels
    ImportLegacy(legacy::Legacy),
    /// Write all objects as JSON lines
    Export(backup::Download),
    /// Save a copy of a node's log
    Backup(backup::Download),
    /// Create a node's folder from a backup
    Restore(backup::Restore),
    /// Drop the damaged last record of a stopped node's log
    Recover(backup::Recover),
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let result = match arguments
        .command
        .unwrap_or(Command::Serve(arguments.serve.into()))
    {
        Command::Serve(node) => serve::run(&[*node]),
        Command::Cluster(cluster) => serve::run(&cluster.nodes()),
        Command::Status(status) => status.run(),
        Command::Import(import) => import.run(),
        Command::ImportLegacy(legacy) => legacy.run(),
        Command::Export(download) => download.run("/export"),
        Command::Backup(download) => download.run("/backup"),
        Command::Restore(restore) => restore.run(),
        Command::Recover(recover) => recover.run(),
    };
    result
        .inspect_err(|error| eprintln!("error: {error}"))
        .map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}
