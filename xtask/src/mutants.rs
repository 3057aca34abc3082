//! Mutation testing: injects a seeded sample of the bugs that `cargo-mutants` lists, and runs their tests from CI.
//!
//! It works in a copy of the checkout, which keeps its build. One mutant is compiled while the previous one is tested.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Mutex;
use std::{fs, thread};

use clap::Args;

use crate::error::Error;
use crate::sweep::{SEEDS, Simulation};
use crate::tools::{Tool, Toolbox};
use crate::workspace::{Workspace, empty_directory};
use crate::{cargo, process};

/// The code to mutate. What only tests and the cluster simulator call is left out.
const SELECTION: [&str; 12] = [
    "--package=quorate-crdt",
    "--package=quorate-doc",
    "--package=quorate-host",
    "--package=quorate-replica",
    "--package=quorate-tag-store",
    "--file=core/crdt/src/{text,store}/**",
    "--file=core/replica/src/replica/**",
    "--file=products/tag-store/src/store/**",
    "--file=products/documents/core/src/{sync,doc}/**",
    "--file=core/host/src/**",
    "--exclude={check,text_checks,bugs,broken,replay,laboratory}.rs",
    "--exclude-re=check_invariants|is_sent_valid|measures",
];

/// A test program that needs more CPU seconds than this is in an endless loop.
const CPU_SECONDS: u32 = 200;

/// Which mutants to test.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// The seed of the sample
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// How many mutants to test. Those that do not compile are not counted
    #[arg(long, default_value_t = 40)]
    count: usize,
    /// Draw only from the mutants whose names contain one of these texts, such as `sync/link.rs`
    #[arg(long, value_name = "TEXT", num_args = 1..)]
    only: Vec<String>,
    /// How many mutants to test at once
    #[arg(long, default_value_t = 2)]
    jobs: usize,
}

/// A test program's package and name, and the arguments that select its tests.
type Program = (&'static str, &'static str, &'static str);

/// The tests of one part of the code.
struct Tests {
    /// Likely failures come first.
    programs: &'static [Program],
    simulations: &'static [Simulation],
}

impl Tests {
    fn of(mutant: &str) -> Self {
        use Simulation::{Documents, Histories, Host, Members, Replicas, Tags};
        const SETS: Program = ("quorate-crdt", "crdt", "");
        const REPLICA: Program = ("quorate-replica", "replica", "");
        const COSTS: Program = ("quorate-replica", "tag_simulation", "");
        const TAGS: Program = ("quorate-tag-store", "store_simulation", "");
        const INDEX: Program = ("quorate-tag-store", "index", "");
        const DOCS: Program = ("quorate-doc", "documents", "");
        const SYNC: Program = ("quorate-doc", "doc_simulation", "");
        let (programs, simulations): (&[_], &[_]) = if mutant.starts_with("core/host/") {
            let programs = &[
                ("quorate-host", "host", ""),
                ("quorate-simtest", "simtest", ""),
            ];
            (programs, &[Host])
        } else if mutant.starts_with("tags/") {
            (&[TAGS, INDEX], &[Tags])
        } else if mutant.contains("/replica/") {
            (&[REPLICA, COSTS, TAGS], &[Tags, Replicas, Members])
        } else if mutant.contains("/store/") {
            let programs = &[SYNC, TAGS, SETS, DOCS, REPLICA, COSTS];
            (programs, &[Tags, Members, Documents, Histories])
        } else {
            (&[DOCS, SYNC], &[Histories, Documents])
        };
        Self {
            programs,
            simulations,
        }
    }

    /// Returns the first test that fails in the programs of the directory `mutated`.
    fn run(&self, checkout: &Path, mutated: &Path, intact: &Path) -> Result<Option<String>, Error> {
        let quick = self
            .programs
            .iter()
            .map(|&(_, name, filter)| (name, filter, None));
        let sweeps = self.simulations.iter().map(|simulation| {
            let [_, name, filter] = simulation.tests();
            (name, filter, Some(simulation.ci_seeds()))
        });
        for (name, filter, seeds) in quick.chain(sweeps) {
            let run = |directory: &Path, filter: &str| {
                first_failure(checkout, &directory.join(name), filter, seeds)
            };
            let Some(test) = run(mutated, filter)? else {
                continue;
            };
            // A broken test, or one that exceeds the limits on this machine, would seem to catch every mutant.
            if run(intact, &format!("--exact {test}"))?.is_some() {
                let advice = format!("`{test}` also fails without a mutant; fix it first");
                return Err(Error::Other(advice));
            }
            return Ok(Some(test));
        }
        Ok(None)
    }
}

/// Tests a sample, and prints the mutants that no test caught.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let tools = Toolbox::complete(workspace, &[Tool::Mutants])?;
    let cache = workspace.target().join("mutants");
    let mut copy = process::command("bash");
    copy.args([".ci/cached", "true"])
        .env("QUORATE_CI_CACHE", &cache);
    process::capture(copy.current_dir(workspace.root()))?;
    let checkout = &cache.join("quorate-ci/checkout");
    let list = |arguments: &[&str]| {
        let mut command = tools.command("cargo-mutants");
        command
            .args(["mutants", "--list", "--colors=never"])
            .args(arguments);
        process::capture(command.current_dir(checkout))
    };
    let all = list(&SELECTION)?;
    let mut candidates = shuffled(&all, options);
    if candidates.is_empty() {
        let text = "no mutant matches --only; pass a part of a path, such as sync/link.rs";
        return Err(Error::Other(text.into()));
    }
    // Up to half of them may not compile.
    candidates.truncate(2 * options.count + 20);
    let positions = candidates.iter().filter_map(|name| name.split(' ').next());
    let pattern = format!("--re={}", positions.collect::<Vec<_>>().join("|"));
    let diffs = list(&[&SELECTION[..], &["--diff", &pattern]].concat())?;
    println!("Building the tests. The first build takes about five minutes on two cores.");
    let intact = &cache.join("intact");
    let programs = candidates.iter().flat_map(|name| Tests::of(name).programs);
    let programs = Vec::from_iter(programs.copied().collect::<BTreeSet<_>>());
    compile(workspace, checkout, &programs, intact)?;
    // The lock also keeps a second mutant out of the copy.
    let queue = Mutex::new((candidates.into_iter(), options.count));
    let work = |directory: PathBuf| {
        let mut verdicts = Vec::new();
        loop {
            let mut queue = queue.lock().expect("no job panics");
            let Some(name) = queue.0.next().filter(|_| queue.1 > 0) else {
                return Ok::<_, Error>(verdicts);
            };
            let tests = Tests::of(name);
            let build = || compile(workspace, checkout, tests.programs, &directory);
            if with_patch(checkout, &patch_of(&diffs, name), build)?.is_err() {
                println!("does not compile: {name}");
                continue;
            }
            queue.1 -= 1;
            drop(queue);
            let failure = tests.run(checkout, &directory, intact)?;
            match &failure {
                Some(test) => println!("caught: {name}\n    by {test}"),
                None => println!("NOT CAUGHT: {name}"),
            }
            verdicts.push((name, failure.is_some()));
        }
    };
    let verdicts = thread::scope(|scope| {
        let start = |job| {
            let directory = cache.join(format!("job-{job}"));
            scope.spawn(move || work(directory))
        };
        let jobs: Vec<_> = (0..options.jobs.max(1)).map(start).collect();
        let ended = jobs
            .into_iter()
            .map(|job| job.join().expect("no job panics"));
        ended.collect::<Result<Vec<_>, _>>()
    })?;
    let (caught, missed): (Vec<_>, Vec<_>) = verdicts.concat().into_iter().partition(|it| it.1);
    println!(
        "\nCaught {} of {} mutants.",
        caught.len(),
        caught.len() + missed.len()
    );
    for (name, _) in missed {
        println!("Not caught: {name}");
    }
    Ok(())
}

/// Calls `work` while a patch is applied.
fn with_patch<T>(checkout: &Path, patch: &str, work: impl FnOnce() -> T) -> Result<T, Error> {
    let file = checkout.join("mutant.patch");
    fs::write(&file, patch).map_err(Error::file(&file))?;
    let mut git = process::command("git");
    process::capture(git.arg("apply").arg(&file).current_dir(checkout))?;
    let result = work();
    process::capture(git.arg("--reverse"))?;
    Ok(result)
}

/// Builds test programs, and copies them into `directory`.
fn compile(
    workspace: &Workspace,
    checkout: &Path,
    programs: &[Program],
    directory: &Path,
) -> Result<(), Error> {
    empty_directory(directory)?;
    let mut cargo = process::command("cargo");
    cargo.args(["test", "--no-run", "--color=never"]);
    cargo.current_dir(checkout).env_remove("CARGO_TARGET_DIR");
    let packages: Vec<&str> = programs.iter().map(|it| it.0).collect();
    cargo::native_tests(workspace, &mut cargo, &packages);
    cargo.args(programs.iter().flat_map(|it| ["--test", it.1]));
    let output = cargo.output().map_err(Error::file(checkout))?;
    let log = String::from_utf8_lossy(&output.stderr);
    if !output.status.success() {
        return Err(Error::Other(format!("the tests do not compile:\n{log}")));
    }
    // Each line is `Executable tests/NAME/main.rs (PATH)`.
    for line in log
        .lines()
        .filter(|line| line.contains("Executable tests/"))
    {
        let name = line.split('/').nth(1).unwrap_or_default();
        let program = checkout.join(line.split(['(', ')']).nth(1).unwrap_or_default());
        fs::copy(&program, directory.join(name)).map_err(Error::file(&program))?;
    }
    Ok(())
}

/// Runs tests until one fails or exceeds a limit, and returns its name.
fn first_failure(
    checkout: &Path,
    program: &Path,
    filter: &str,
    seeds: Option<&str>,
) -> Result<Option<String>, Error> {
    let limits = format!("ulimit -t {CPU_SECONDS}; ulimit -v 6000000; exec \"$@\"");
    let mut shell = process::command("sh");
    shell.args(["-c", &limits, "sh"]).arg(program);
    // With one thread, the harness prints the name of a test before it runs it.
    shell.arg("--test-threads=1");
    shell.args(filter.split_whitespace()).current_dir(checkout);
    shell.envs(seeds.map(|seeds| (SEEDS, seeds)));
    let started = shell.stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
    let mut tests = started.map_err(Error::file(program))?;
    let lines = BufReader::new(tests.stdout.take().expect("it is piped")).lines();
    let mut running = String::new();
    for line in lines.map_while(Result::ok) {
        if let Some((name, _)) = line.strip_prefix("test ").and_then(|it| it.split_once(' ')) {
            name.clone_into(&mut running);
        }
        if line.contains("FAILED") {
            let _ = tests.kill();
            break;
        }
    }
    let status = tests.wait().map_err(Error::file(program))?;
    Ok((!status.success()).then_some(running))
}

/// Cuts the diff of one mutant out of a listing, in which each follows its name.
fn patch_of(diffs: &str, name: &str) -> String {
    let file = name.split(':').next().unwrap_or_default();
    let lines = diffs.lines().skip_while(|line| *line != name);
    let hunks = lines.skip_while(|line| !line.starts_with("@@"));
    let hunks = hunks.take_while(|line| line.starts_with([' ', '+', '-', '@']));
    let hunks: String = hunks.flat_map(|line| [line, "\n"]).collect();
    format!("--- a/{file}\n+++ b/{file}\n{hunks}")
}

/// The same seed gives the same order.
fn shuffled<'a>(list: &'a str, options: &Options) -> Vec<&'a str> {
    let is_wanted = |name: &&str| options.only.iter().any(|text| name.contains(text));
    let mut names: Vec<&str> = list.lines().collect();
    names.retain(|name| options.only.is_empty() || is_wanted(name));
    names.sort_by_cached_key(|name| {
        let mut hasher = DefaultHasher::new();
        (options.seed, name).hash(&mut hasher);
        hasher.finish()
    });
    names
}

#[cfg(test)]
mod tests {
    use super::{Options, patch_of, shuffled};

    #[test]
    fn a_seed_fixes_the_sample() {
        let sample = |seed, only: &[&str]| {
            let only = only.iter().map(ToString::to_string).collect();
            let options = Options {
                seed,
                count: 1,
                only,
                jobs: 1,
            };
            shuffled("a\nb\nc\nd\ne\nf", &options)
        };
        assert_eq!(sample(1, &[]), sample(1, &[]));
        assert_ne!(sample(1, &[]), sample(2, &[]));
        assert_eq!(sample(1, &["e", "x"]), ["e"]);
    }

    #[test]
    fn a_patch_has_the_lines_of_one_mutant() {
        let diffs =
            "f:1\n--- f\n+++ one\n@@ 1\n-a\n\nf:2\n--- f\n+++ two\n@@ 2\n b\n+c\n\nf:3\n@@ 3\n";
        assert_eq!(patch_of(diffs, "f:2"), "--- a/f\n+++ b/f\n@@ 2\n b\n+c\n");
    }
}
