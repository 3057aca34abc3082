//! Mutation testing of documents: `cargo-mutants` on a seeded sample of `sync`, `doc` and `text`.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use clap::Args;

use crate::error::Error;
use crate::process;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;

/// The code to mutate. What only tests call is left out.
const SELECTION: [&str; 4] = [
    "--package=quorate-crdt",
    "--file=core/crdt/src/{sync,doc,text}/**",
    "--exclude={check,rules}.rs",
    "--exclude-re=check_invariants|is_sent_valid|measures",
];

/// The tests of documents in the order of their cost, each with a limit in CPU seconds that ends an endless loop.
/// `doc::cost` is left out, because it notices a slow algorithm only by running for a long time.
const STAGES: [(&str, u32); 3] = [
    (
        "doc:: hostile::documents --skip simulation --skip doc::cost",
        60,
    ),
    ("with_one_server", 180),
    ("simulation --skip with_one_server", 90),
];

/// Which mutants to test.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// The seed of the sample
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// The size of the sample. About one mutant in seven does not compile
    #[arg(long, default_value_t = 120)]
    count: usize,
    /// Draw only from the mutants whose names contain this text, such as `sync/link.rs`
    #[arg(long, value_name = "TEXT", default_value = "")]
    only: String,
    /// How many mutants to test at once
    #[arg(long, default_value_t = 2)]
    jobs: usize,
}

/// The test program that Cargo asks its runner to run.
#[derive(Debug, Args)]
pub(crate) struct Runner {
    program: PathBuf,
}

/// Tests a sample, and prints the mutants that no test caught.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let tools = Toolbox::complete(workspace, &[Tool::Mutants])?;
    let all = process::capture(cargo_mutants(workspace, &tools).arg("--list"))?;
    let sample = sample(&all, &options.only, options.seed, options.count);
    let output = workspace.target().join(format!("mutants-{}", options.seed));
    leave_out(all.lines().filter(|name| !sample.contains(name)), &output)?;
    let xtask = env::current_exe().map_err(Error::file(workspace.root()))?;

    let test = |arguments: &[&str]| {
        let mut test = cargo_mutants(workspace, &tools);
        test.args([
            "--iterate",
            "--features=serde,mutants",
            "--gitignore=true",
            "--caught",
            "--output",
        ])
        .arg(&output)
        .args(arguments)
        .env("CARGO_PROFILE_DEV_DEBUG", "none");
        let status = test.status().map_err(Error::file(workspace.root()))?;
        // 2 and 3 say that a mutant survived or timed out.
        matches!(status.code(), Some(0 | 2 | 3))
            .then_some(())
            .ok_or_else(|| {
                Error::Other(format!(
                    "cargo-mutants ended with {status}; see {}",
                    output.display()
                ))
            })
    };
    let read = |list: &str| {
        fs::read_to_string(output.join(format!("mutants.out/{list}.txt"))).unwrap_or_default()
    };
    let runner = format!(
        "--cargo-arg=--config=target.'cfg(unix)'.runner=['{}','run-mutant']",
        xtask.display()
    );
    test(&[
        "--cargo-arg=--test=crdt",
        &runner,
        "--timeout=1500",
        &format!("--jobs={}", options.jobs),
    ])?;
    let viable = sample.len() - read("unviable").lines().count();
    if !read("missed").is_empty() {
        // The unit tests and the stored data need builds of their own, so only the survivors get them.
        test(&[
            "--test-package=quorate-crdt,quorate",
            "--cargo-arg=--lib",
            "--cargo-arg=--test=stored",
            "--cargo-arg=--profile=dev",
            "--timeout=200",
        ])?;
    }
    let missed = read("missed");
    println!("\nNot caught:\n{missed}");
    println!(
        "Caught {} of the {viable} mutants that compile. The logs are in {}.",
        viable - missed.lines().count(),
        output.display()
    );
    Ok(())
}

/// Runs the tests of one mutant, and stops at the first failure.
pub(crate) fn run_tests(Runner { program }: &Runner) -> Result<(), Error> {
    for (filter, seconds) in STAGES {
        let script = format!(
            "ulimit -t {seconds}; ulimit -v 6000000; exec \"$0\" --test-threads=1 {filter}"
        );
        let mut shell = process::command("sh");
        shell
            .arg("-c")
            .arg(script)
            .arg(program)
            .stdout(Stdio::piped());
        let mut tests = shell.spawn().map_err(Error::file(Path::new("sh")))?;
        let lines = BufReader::new(tests.stdout.take().expect("it is piped")).lines();
        let failure = lines
            .map_while(Result::ok)
            .find(|line| line.ends_with("... FAILED"));
        if failure.is_some() {
            let _ = tests.kill();
        }
        let status = tests.wait().map_err(Error::file(program))?;
        if failure.is_some() || !status.success() {
            return Err(Error::Other(
                failure.unwrap_or_else(|| format!("`{filter}` ended with {status}")),
            ));
        }
    }
    Ok(())
}

fn cargo_mutants(workspace: &Workspace, tools: &Toolbox) -> Command {
    let mut command = tools.command("cargo-mutants");
    command
        .arg("mutants")
        .args(SELECTION)
        .current_dir(workspace.root());
    command
}

/// The same seed draws the same lines from the same list.
fn sample<'a>(list: &'a str, only: &str, seed: u64, count: usize) -> Vec<&'a str> {
    let mut names: Vec<&str> = list.lines().filter(|name| name.contains(only)).collect();
    names.sort_by_cached_key(|name| {
        let mut hasher = DefaultHasher::new();
        (seed, name).hash(&mut hasher);
        hasher.finish()
    });
    names.truncate(count);
    names
}

/// Lists mutants as already caught, which makes `--iterate` skip them. `--re` would let all deleted fields through.
fn leave_out<'a>(names: impl Iterator<Item = &'a str>, output: &Path) -> Result<(), Error> {
    let lists = output.join("mutants.out");
    let _ = fs::remove_dir_all(&lists);
    fs::create_dir_all(&lists).map_err(Error::file(&lists))?;
    let file = lists.join("previously_caught.txt");
    fs::write(
        &file,
        names.flat_map(|name| [name, "\n"]).collect::<String>(),
    )
    .map_err(Error::file(&file))
}

#[cfg(test)]
mod tests {
    use super::sample;

    #[test]
    fn a_seed_fixes_the_sample() {
        let list = ('a'..='z')
            .flat_map(|name| [name, '\n'])
            .collect::<String>();
        assert_eq!(sample(&list, "", 1, 5), sample(&list, "", 1, 9)[..5]);
        assert_ne!(sample(&list, "", 1, 5), sample(&list, "", 2, 5));
        assert_eq!(sample(&list, "q", 1, 5), ["q"]);
    }
}
