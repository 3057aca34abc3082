//! Measures how long a contributor waits, and guards the CPU time of the first build.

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

/// The CPU time of the page's first build, divided by that of the reference build.
const FIRST_BUILD_RATIO: f64 = 3.3;
/// How far the ratio may rise.
const TOLERANCE: f64 = 1.12;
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
    /// `.ci/run`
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

/// The suite `build-time`: builds the page and the reference from nothing, and compares their CPU times.
pub(crate) fn check_first_build(workspace: &Workspace) -> Result<Counts, Error> {
    let clone = FreshClone::of(workspace, "HEAD")?;
    let page = clone.cpu_seconds(&format!(
        "build --locked {} {}",
        cargo::page(Profile::Development).join(" "),
        cargo::LABORATORY.join(" ")
    ))?;
    let ratio = page / clone.cpu_seconds(REFERENCE)?;
    let is_over = ratio > FIRST_BUILD_RATIO * TOLERANCE;
    println!(
        "The first build takes {page:.0} s of CPU time, {ratio:.2} times the reference. The base is {FIRST_BUILD_RATIO}."
    );
    if is_over {
        println!("That is OVER THE LIMIT. To see what has grown, run: cargo build --timings");
    }
    Ok(Counts::one(!is_over))
}

impl Row {
    fn measure(self, clone: &FreshClone) -> Result<Duration, Error> {
        let script = match self {
            Self::Page | Self::PageFromSource => return clone.serve(self == Self::Page),
            Self::Run => "cargo run -p quorate-cli -- run five-nodes",
            Self::Ci => "bash .ci/run",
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
        shell.env_remove("CARGO_TARGET_DIR");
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
        let failure = || Error::Other("the page was not served; see the output above".to_owned());
        time.filter(|_| !has_failed).ok_or_else(failure)
    }

    /// The CPU time of a Cargo command, with all that it starts.
    fn cpu_seconds(&self, arguments: &str) -> Result<f64, Error> {
        let output = process::capture(&mut self.shell(&format!("cargo {arguments} >&2 && times")))?;
        children_seconds(&output)
            .ok_or_else(|| Error::Other(format!("cannot read the times in {output:?}")))
    }
}

impl Drop for FreshClone {
    fn drop(&mut self) {
        // Only disk space is at stake.
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Adds up the user and system time of a shell's children, from the output of `times`.
fn children_seconds(output: &str) -> Option<f64> {
    let seconds = |time: &str| {
        let (minutes, seconds) = time.strip_suffix('s')?.split_once('m')?;
        Some(60.0 * minutes.parse::<f64>().ok()? + seconds.replace(',', ".").parse::<f64>().ok()?)
    };
    output.lines().nth(1)?.split(' ').map(seconds).sum()
}

#[cfg(test)]
mod tests {
    use super::children_seconds;

    #[test]
    fn the_times_of_the_children_are_added_up() {
        assert_eq!(
            children_seconds("0m0.01s 0m0.00s\n2m3.500000s 0m1,25s\n"),
            Some(124.75)
        );
        assert_eq!(children_seconds("0m0.01s 0m0.00s\n"), None);
    }
}
