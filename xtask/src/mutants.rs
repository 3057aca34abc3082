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

/// The arguments of `cargo test` in each round, its filter, and the CPU seconds that mean an endless loop.
///
/// A round tests only the survivors of the one before, because an optimized build takes five times as long. `doc::cost`
/// is left out: it notices a slow algorithm only by running long.
const ROUNDS: [(&str, &str, u32); 3] = [
    (
        "--profile=dev --test=crdt",
        "doc:: --skip simulation --skip doc::cost --skip text_model --skip damage --skip _small --skip _stable",
        70,
    ),
    (
        "--profile=dev --package=quorate --lib --test=stored",
        "",
        70,
    ),
    (
        "--test=crdt",
        "doc:: hostile::documents --skip doc::cost",
        300,
    ),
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
    seconds: u32,
    program: PathBuf,
    #[arg(allow_hyphen_values = true)]
    arguments: Vec<String>,
}

/// Tests a sample, and prints the mutants that no test caught.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let tools = Toolbox::complete(workspace, &[Tool::Mutants])?;
    let all = process::capture(cargo_mutants(workspace, &tools).arg("--list"))?;
    let sample = sample(&all, &options.only, options.seed, options.count);
    let output = workspace.target().join(format!("mutants-{}", options.seed));
    leave_out(all.lines().filter(|name| !sample.contains(name)), &output)?;
    let xtask = env::current_exe().map_err(Error::file(workspace.root()))?;

    let read = |list: &str| {
        fs::read_to_string(output.join(format!("mutants.out/{list}.txt"))).unwrap_or_default()
    };
    let mut viable = sample.len();
    for (build, filter, seconds) in ROUNDS {
        let runner = format!(
            "--config=target.'cfg(unix)'.runner=['{}','run-mutant','{seconds}']",
            xtask.display()
        );
        let mut test = cargo_mutants(workspace, &tools);
        test.args([
            "--iterate",
            "--features=serde,mutants",
            "--gitignore=true",
            "--timeout=3000",
            "--caught",
        ])
        .args(
            build
                .split(' ')
                .chain([&*runner])
                .map(|argument| format!("--cargo-arg={argument}")),
        )
        .arg(format!("--jobs={}", options.jobs))
        .arg("--output")
        .arg(&output)
        .args(["--", "--", "--test-threads=1"])
        .args(filter.split_whitespace())
        .env("QUORATE_EFFORT", "100")
        .env("CARGO_PROFILE_DEV_DEBUG", "none");
        let status = test.status().map_err(Error::file(workspace.root()))?;
        // 2 and 3 say that a mutant survived or timed out.
        if !matches!(status.code(), Some(0 | 2 | 3)) {
            return Err(Error::Other(format!(
                "cargo-mutants ended with {status}; see {}",
                output.display()
            )));
        }
        viable -= read("unviable").lines().count();
        if status.success() {
            break;
        }
    }
    let missed = read("missed") + &read("timeout");
    println!("\nNot caught:\n{missed}");
    println!(
        "Caught {} of the {viable} mutants that compile.",
        viable - missed.lines().count()
    );
    Ok(())
}

/// Runs the tests of one mutant, and stops at the first failure.
pub(crate) fn run_tests(runner: &Runner) -> Result<(), Error> {
    let Runner {
        seconds,
        program,
        arguments,
    } = runner;
    let script = format!("ulimit -t {seconds}; ulimit -v 6000000; exec \"$0\" \"$@\"");
    let mut shell = process::command("sh");
    shell.args(["-c", &script]).arg(program).args(arguments);
    let mut tests = shell
        .stdout(Stdio::piped())
        .spawn()
        .map_err(Error::file(Path::new("sh")))?;
    let lines = BufReader::new(tests.stdout.take().expect("it is piped")).lines();
    let failure = lines
        .map_while(Result::ok)
        .find(|line| line.ends_with("... FAILED"));
    if failure.is_some() {
        let _ = tests.kill();
    }
    let status = tests.wait().map_err(Error::file(program))?;
    match failure {
        None if status.success() => Ok(()),
        _ => {
            Err(Error::Other(failure.unwrap_or_else(|| {
                format!("the tests ended with {status}")
            })))
        }
    }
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
