//! `cargo xtask`: every command of the project in one program, written in the project's language.
//!
//! Shell scripts grow a dialect per machine and cannot be tested. These commands are ordinary Rust:
//! they install what a bare machine lacks into a cache of their own, run the same steps on a
//! laptop and in continuous integration, and check what a program can check of the architecture.
//! One file per command; what they share is [`process`], [`workspace`] and [`tools`].

mod api;
mod background;
mod bench;
mod cargo;
mod check;
mod counts;
mod documentation;
mod error;
mod home;
mod lints;
mod mutants;
mod notices;
mod other_pages;
mod pack;
mod page;
mod process;
mod record;
mod release;
mod report;
mod rustc_wrapper;
mod schema;
mod site;
mod size;
mod sweep;
mod test;
mod tidy;
mod times;
mod tools;
mod workspace;

use std::env;
use std::process::ExitCode;

use clap::{Parser, Subcommand};

use crate::error::Error;
use crate::workspace::Workspace;

/// The project's commands.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask", max_term_width = 100)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Install what is missing, build the page and serve it on <http://127.0.0.1:8080>
    Serve(page::ServeOptions),
    /// Test the kernel and the simulator, or the named parts, or everything with --full
    Test(test::Options),
    /// Check format, lints, tidy, documentation and the listings of the Rust API
    Check,
    /// `test`, then the lints and further tests: what must pass before a change lands
    Ci(test::CiOptions),
    /// `test --full`, then what only a release needs: optimized builds, bundlers, platforms, budgets
    ReleaseCheck(test::ReleaseOptions),
    /// Build the npm tarball, the command line, the site and their checksums into target/release-files/
    ReleaseFiles(release::Options),
    /// Update the listings of the public API in xtask/api/
    Api(api::Options),
    /// Check the rules of ARCHITECTURE.md that a program can check
    Tidy,
    /// Build the site, with the npm tarball, into dist/
    Build(page::BuildOptions),
    /// Build the npm package into npm/dist/ and pack it into a tarball
    Pack(pack::PackOptions),
    /// Generate the scenario schema and the tables of its reference page from the Rust types
    Schema,
    /// Find and record new seeds for injected bugs, and new digests, after a change to simulated runs
    Record,
    /// Measure what a browser downloads and compare it with the budgets
    Size,
    /// Run a benchmark
    #[command(subcommand)]
    Bench(bench::Benchmark),
    /// Compare the CPU times of a cold CI run with their budgets
    Times(times::Options),
    /// Run many seeds of a simulation on all cores
    Sweep(sweep::Options),
    /// Inject bugs into documents, replicas and the Raft host, and list those that no test catches
    Mutants(mutants::Options),
    /// Install the tools that trunk needs; trunk runs this
    #[command(hide = true)]
    TrunkTools,
    /// Build the pages behind the home page; trunk runs this
    #[command(hide = true)]
    Site(site::Options),
    /// Install every tool and print the line that puts them on PATH
    Tools(tools::Options),
}

fn main() -> ExitCode {
    let outcome = if let Some(mut rustc) = rustc_wrapper::compiler(env::args_os().skip(1)) {
        process::exec(&mut rustc)
    } else {
        let arguments = Arguments::parse();
        Workspace::locate().and_then(|workspace| run(&arguments.command, &workspace))
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(Error::Reported) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run(command: &Command, workspace: &Workspace) -> Result<(), Error> {
    match command {
        Command::Serve(options) => page::serve(workspace, options),
        Command::Test(options) => test::run(workspace, options),
        Command::Check => check::run(workspace),
        Command::Ci(options) => test::ci(workspace, options),
        Command::ReleaseCheck(options) => test::release_check(workspace, options),
        Command::ReleaseFiles(options) => release::build(workspace, options),
        Command::Api(options) => api::update(workspace, options),
        Command::Tidy => tidy::run(workspace),
        Command::Build(options) => page::build_alone(workspace, options),
        Command::Pack(options) => pack::pack_alone(workspace, options),
        Command::Schema => schema::write(workspace),
        Command::Record => record::run(workspace),
        Command::Size => size::run(workspace),
        Command::Bench(benchmark) => bench::run(workspace, benchmark),
        Command::Times(options) => times::run(options),
        Command::Sweep(options) => sweep::run(workspace, options),
        Command::Mutants(options) => mutants::run(workspace, options),
        Command::TrunkTools => tools::prepare_for_trunk(workspace),
        Command::Site(options) => site::run(workspace, options),
        Command::Tools(options) => tools::print_path(workspace, options),
    }
}

#[cfg(test)]
mod tests {
    use super::Arguments;
    use crate::process;
    use crate::workspace::Workspace;
    use clap::error::ErrorKind;
    use clap::{CommandFactory, Parser};

    #[test]
    fn the_commands_in_the_markdown_files_and_workflows_are_valid() {
        let workspace = Workspace::locate().unwrap();
        let mut git = process::command("git");
        git.args(["grep", "-hoE", "cargo xtask [^`#)]+", "--", "*.md", "*.yml"]);
        let commands = process::capture(git.current_dir(workspace.root())).unwrap();
        assert!(commands.contains("cargo xtask serve"));
        for command in commands.lines() {
            if let Err(error) = Arguments::try_parse_from(command.split_whitespace().skip(1)) {
                assert_eq!(error.kind(), ErrorKind::DisplayHelp, "{command}: {error}");
            }
        }
    }

    #[test]
    fn the_command_line_is_consistent() {
        Arguments::command().debug_assert();
    }
}
