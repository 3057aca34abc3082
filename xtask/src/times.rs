//! Measures how long a contributor waits, and guards the CPU time of the first build and the test tiers.

use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs};

use clap::{Args, ValueEnum};

use crate::cargo::{self, Profile};
use crate::counts::Counts;
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// The most CPU time that the laboratory's first build may take, in reference builds.
const FIRST_BUILD_BUDGET: f64 = 3.7;
/// The same for `cargo xtask test` in a fresh clone.
const QUICK_BUDGET: f64 = 14.8;
/// The same for all of `.ci/run`, without its cache.
const CI_BUDGET: f64 = 26.1;
/// Its own lock file fixes all that it compiles.
const REFERENCE: &str =
    "install wasm-pack --version 0.15.1 --locked --debug --no-default-features --root reference";

/// What to measure.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// Only these rows [default: all]
    #[arg(value_enum)]
    rows: Vec<Row>,
    /// The commit to measure
    #[arg(long, default_value = "HEAD")]
    revision: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Row {
    /// `cargo xtask serve` with an empty tool cache, until the page is served
    Page,
    /// The same, with every tool built from source
    PageFromSource,
    /// The README's first `quorate run`
    Run,
    /// Raft's tests after a one-line change in Raft
    Raft,
    /// `cargo xtask test`
    Test,
    /// `.ci/run`, without its cache
    Ci,
}

/// Measures each row in a fresh clone, and prints the table.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let is_wanted = |row: &&Row| options.rows.is_empty() || options.rows.contains(row);
    let mut table = vec!["| step | time |\n|---|---:|".to_owned()];
    for row in Row::value_variants().iter().filter(is_wanted) {
        let seconds = row
            .measure(&FreshClone::of(workspace, &options.revision)?)?
            .as_secs();
        let value = row.to_possible_value().expect("no row is skipped");
        let title = value
            .get_help()
            .map(ToString::to_string)
            .unwrap_or_default();
        table.push(format!(
            "| {title} | {}:{:02} |",
            seconds / 60,
            seconds % 60
        ));
    }
    println!("{}", table.join("\n"));
    Ok(())
}

/// The suite `build-time`: compares the CPU times of cold runs with that of the reference build.
pub(crate) fn check_budgets(workspace: &Workspace) -> Result<Counts, Error> {
    let clone = FreshClone::of(workspace, "HEAD")?;
    // Tools are installed once per machine, so no budget includes them.
    clone.cargo("xtask tools --minimal")?;
    let reference = clone.cargo(REFERENCE)?;
    let page = clone.cargo(&format!(
        "build --locked {} {}",
        cargo::page(Profile::Development).join(" "),
        cargo::LABORATORY.join(" ")
    ))?;
    // Each command would have to do the work of the previous one first.
    let quick = page + clone.cargo("xtask test")?;
    let ci = quick + clone.cargo("xtask ci --after-test")?;
    let mut counts = Counts::default();
    for (name, time, budget) in [
        ("The laboratory's first build", page, FIRST_BUILD_BUDGET),
        ("`cargo xtask test`", quick, QUICK_BUDGET),
        ("`.ci/run`", ci, CI_BUDGET),
    ] {
        counts += compare(name, time, reference, budget);
    }
    Ok(counts)
}

fn compare(name: &str, time: Duration, reference: Duration, budget: f64) -> Counts {
    let ratio = time.div_duration_f64(reference);
    let line = format!(
        "{name} takes {} CPU seconds, or {ratio:.2} reference builds. Its budget is {budget}.",
        time.as_secs()
    );
    println!("{line}");
    let mut counts = Counts::one(ratio <= budget);
    if counts.failed > 0 {
        counts.failures.push(format!("{line} To see what has grown, compare the suites' CPU times, or run `cargo build --timings`."));
    }
    counts
}

impl Row {
    fn measure(self, clone: &FreshClone) -> Result<Duration, Error> {
        let script = match self {
            Self::Page | Self::PageFromSource => return clone.serve(self == Self::Page),
            Self::Run => "cargo run -p quorate-cli -- run five-nodes",
            Self::Test => "cargo xtask test",
            Self::Ci => "QUORATE_CI_CACHE=off bash .ci/run",
            Self::Raft => {
                process::run_aside(&mut clone.shell("cargo test -p quorate-raft --no-run"))?;
                "echo '#[doc(hidden)] pub fn edited() {}' >>core/raft/src/lib.rs && cargo test -p quorate-raft"
            }
        };
        let start = Instant::now();
        process::run_aside(&mut clone.shell(script))?;
        Ok(start.elapsed())
    }
}

/// A temporary directory with a clone in it. It is removed when this is dropped.
struct FreshClone(PathBuf);

impl FreshClone {
    fn of(workspace: &Workspace, revision: &str) -> Result<Self, Error> {
        let clone = Self(env::temp_dir().join(format!("quorate-times-{}", std::process::id())));
        let checkout = clone.0.join("checkout");
        fs::create_dir_all(&checkout).map_err(Error::file(&checkout))?;
        // The tests use `../shared` where it exists.
        let script = r#"git clone --quiet "$SOURCE" . && git checkout --quiet "$(git -C "$SOURCE" rev-parse "$REVISION")" &&
            ln -s "$SOURCE/../shared" ../shared"#;
        let mut shell = clone.shell(script);
        process::run_aside(
            shell
                .env("SOURCE", workspace.root())
                .env("REVISION", revision),
        )?;
        Ok(clone)
    }

    fn shell(&self, script: &str) -> Command {
        let mut shell = process::command("sh");
        shell
            .args(["-c", script])
            .current_dir(self.0.join("checkout"));
        shell
            .env_remove("CARGO_TARGET_DIR")
            .env_remove("QUORATE_EFFORT");
        shell
    }

    fn serve(&self, may_download: bool) -> Result<Duration, Error> {
        let mut serve = self.shell("exec cargo xtask serve --port 8097");
        serve.env("QUORATE_TOOLS", self.0.join("tools"));
        if !may_download {
            serve.env("QUORATE_TOOLS_FROM_SOURCE", "1");
        }
        let start = Instant::now();
        let mut server = serve
            .stdout(Stdio::piped())
            .spawn()
            .map_err(Error::file(Path::new("sh")))?;
        let output = BufReader::new(server.stdout.take().expect("it is piped"));
        let (mut time, mut has_failed) = (None, false);
        // The output ends when the workbench's build in the background has ended too.
        for line in output.lines().map_while(Result::ok) {
            eprintln!("{line}");
            has_failed |= line.contains("ERROR");
            if time.is_none() && line.contains("server listening") {
                time = Some(start.elapsed());
                let _ = server.kill();
            }
        }
        let _ = server.wait();
        eprintln!(
            "The whole site was built after {} s.",
            start.elapsed().as_secs()
        );
        let failure = || Error::Other("the page was not served; see the output above".to_owned());
        time.filter(|_| !has_failed).ok_or_else(failure)
    }

    /// The CPU time of a Cargo command, with all that it starts.
    fn cargo(&self, arguments: &str) -> Result<Duration, Error> {
        let before = process::cpu_time();
        process::run_aside(&mut self.shell(&format!("cargo {arguments}")))?;
        Ok(process::cpu_time().saturating_sub(before))
    }
}

impl Drop for FreshClone {
    fn drop(&mut self) {
        // Only disk space is at stake.
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[cfg(test)]
mod tests {
    use super::{Duration, compare};

    #[test]
    fn a_budget_scales_with_the_reference_build() {
        let time = Duration::from_secs(900);
        let failed =
            |reference| compare("A tier", time, Duration::from_secs(reference), 10.0).failed;
        assert_eq!([89, 90].map(failed), [1, 0]);
    }
}
