//! The generated parts of the benchmark pages.
//!
//! Sets and Raft have programs of their own beside their peers. The rest is measured by the examples of the
//! simulator and of the replay, and by `bench/documents` in Node.

use std::path::PathBuf;

use super::subject::{Subject, build};
use super::table::Table;
use super::{document, kernels, slopes};
use crate::error::Error;
use crate::process;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;

/// A part of the document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// The sets beside those of other libraries.
    Sets,
    /// Our own set from a thousand elements to ten million.
    Growth,
    /// The Raft kernel beside raft-rs and openraft.
    Raft,
    /// Documents of the npm package beside those of other libraries.
    Documents,
    /// Events of the simulator, natively and in the npm package.
    Simulator,
    /// Autoscaling policies over a long load.
    Policies,
    /// Instructions of the same work at growing sizes.
    Slopes,
}

/// An output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form {
    Markdown,
    Json,
}

impl Form {
    fn of(self, table: &Table) -> String {
        match self {
            Self::Markdown => table.markdown(),
            Self::Json => table.json(json_key),
        }
    }
}

/// The JSON key of a row or column. Keys must not change when a label is reworded.
fn json_key(label: &str) -> &str {
    match label {
        "total, ms" => "all ticks, ms",
        "per tick, ns" => "a tick, ns",
        "thousand events/s" => "thousands a second",
        "native, with timeline and checkpoints" => {
            "native, with a timeline and copies to go back to"
        }
        "npm package in Node, with timeline and checkpoints" => {
            "the same in the npm package, in Node"
        }
        "Raft entry on three nodes, after n entries" => "an entry on three nodes after n others",
        "add to a set of n, sent and applied" => "an add into n elements, sent and applied",
        "delta merge of sets of n that differ by one" => {
            "a merge of n elements, one apart, by the journal"
        }
        "element of a set of n, encoded and decoded" => {
            "an element of a full state of n, written and read"
        }
        other => other,
    }
}

/// How many times the subjects that need separate processes take turns.
const TURNS: usize = 3;

impl Part {
    /// In the order of the document.
    pub(super) const ALL: [Self; 7] = [
        Self::Sets,
        Self::Growth,
        Self::Documents,
        Self::Raft,
        Self::Simulator,
        Self::Policies,
        Self::Slopes,
    ];

    /// What it is called on the command line.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Sets => Subject::Sets.name(),
            Self::Growth => "growth",
            Self::Raft => Subject::Raft.name(),
            Self::Documents => "documents",
            Self::Simulator => "simulator",
            Self::Policies => "policies",
            Self::Slopes => "slopes",
        }
    }

    /// The part of this name.
    pub(super) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|part| part.name() == name)
    }

    /// Whether it has no program that takes a workload and options.
    pub(super) const fn is_fixed(self) -> bool {
        matches!(
            self,
            Self::Documents | Self::Simulator | Self::Policies | Self::Slopes
        )
    }

    /// The page that holds its tables.
    fn page(self, workspace: &Workspace) -> PathBuf {
        match self {
            Self::Growth | Self::Slopes => workspace.path("bench/growth.md"),
            Self::Simulator | Self::Policies => workspace.path("bench/simulator.md"),
            other => workspace.path(&format!("docs/benchmarks/{}.md", other.name())),
        }
    }

    const fn needs_package(self) -> bool {
        matches!(self, Self::Documents | Self::Simulator)
    }

    /// Measures it. The npm package is built. What [is not fixed](Self::is_fixed) comes as Markdown.
    fn tables(self, workspace: &Workspace, form: Form) -> Result<String, Error> {
        let measured = |subject: Subject, arguments: &[&str]| {
            let mut measure = process::command(build(workspace, subject)?);
            process::capture(measure.args(arguments).current_dir(workspace.root()))
        };
        match self {
            Self::Sets => {
                // One churn alone would take Automerge a quarter of an hour.
                let subjects = "quorate,quorate-in-session,crdts,crdts-operations,yrs,loro";
                let effort = ["--repetitions", "5", "--patience", "3"];
                let arguments = [
                    &["all", "--summary"],
                    &effort[..],
                    &["--subjects", subjects],
                ];
                measured(Subject::Sets, &arguments.concat())
            }
            Self::Growth => measured(
                Subject::Sets,
                &[
                    "growth",
                    "--up-to",
                    "7",
                    "--repetitions",
                    "3",
                    "--patience",
                    "4",
                    "--svg",
                    "bench/scale.svg",
                ],
            ),
            Self::Raft => Ok(raft(workspace)?.markdown()),
            Self::Documents => {
                let form = match form {
                    Form::Markdown => "--summary",
                    Form::Json => "--json",
                };
                documents(workspace, &["main.js", form, "--repetitions", "3"])
            }
            Self::Simulator => simulator(workspace, form),
            Self::Slopes => Ok(form.of(&slopes::table(&kernels::program(workspace)?)?)),
            Self::Policies => Ok(form.of(&policies(workspace)?)),
        }
    }
}

/// Measures parts one after the other; each is written into the document as soon as it is there.
pub(super) fn write(workspace: &Workspace, parts: &[Part]) -> Result<(), Error> {
    for part in parts {
        document::check(&part.page(workspace), part.name())?;
    }
    prepare(workspace, parts)?;
    for part in parts {
        let tables = match part {
            // Its page shows whole applications, not the single operations that `print` measures.
            Part::Documents => documents(workspace, &["applications.js", "--seed", "4711"])?,
            _ => part.tables(workspace, Form::Markdown)?,
        };
        document::replace(&part.page(workspace), part.name(), tables.trim())?;
    }
    Ok(())
}

/// Measures a part. Standard output has nothing else.
pub(super) fn print(workspace: &Workspace, part: Part, form: Form) -> Result<(), Error> {
    prepare(workspace, &[part])?;
    println!("{}", part.tables(workspace, form)?.trim());
    Ok(())
}

/// Builds the npm package if it is needed, by a process whose output can be sent aside.
fn prepare(workspace: &Workspace, parts: &[Part]) -> Result<(), Error> {
    if !parts.iter().any(|part| part.needs_package()) {
        return Ok(());
    }
    let mut cargo = process::command("cargo");
    process::run_aside(cargo.args(["xtask", "pack"]).current_dir(workspace.root()))
}

/// The output of a program in `bench/documents`.
fn documents(workspace: &Workspace, arguments: &[&str]) -> Result<String, Error> {
    let folder = workspace.path("bench/documents");
    let tools = Toolbox::complete(workspace, &[Tool::Node])?;
    tools.install_locked(&folder)?;
    process::capture(tools.command("node").args(arguments).current_dir(folder))
}

/// The throughput of each Raft library, with its fastest way to propose a batch.
fn raft(workspace: &Workspace) -> Result<Table, Error> {
    const SUBJECTS: [&str; 3] = ["quorate", "raft-rs-one-proposal", "openraft-write-many"];
    const WORKLOAD: &str = "encoded --nodes 3 --batch 128 --repetitions 5 --json";
    let program = build(workspace, Subject::Raft)?;
    let mut rates = SUBJECTS.map(|_| Vec::new());
    for _ in 0..TURNS {
        for (subject, rates) in SUBJECTS.into_iter().zip(&mut rates) {
            // In a shared process, memory that another library has freed would save Quorate its page faults.
            let mut measure = process::command(&program);
            measure
                .args(WORKLOAD.split(' '))
                .args(["--subjects", subject]);
            rates.push(median(&process::capture(&mut measure)?)?);
        }
    }
    let cells = rates.map(|mut rates| {
        rates.sort_by(f64::total_cmp);
        format!("{:.0}", rates[TURNS / 2] / 1e3)
    });
    let mut table = Table::new("thousand entries per CPU second", SUBJECTS);
    table.row("3 nodes, batches of 128", cells);
    Ok(table)
}

/// The first median in a program's JSON report.
fn median(report: &str) -> Result<f64, Error> {
    report
        .split_once("\"median\": ")
        .and_then(|(_, rest)| rest.split([',', '\n']).next()?.parse().ok())
        .ok_or_else(|| Error::Other(format!("no median in: {report}")))
}

/// How long each policy takes.
fn policies(workspace: &Workspace) -> Result<Table, Error> {
    let program = example(workspace, "quorate-advisor", "replay_speed")?;
    let text = process::capture(&mut process::command(program))?;
    let mut table = Table::new("policy", ["total, ms", "per tick, ns"]);
    for line in text.lines() {
        let name = line.split(':').next().unwrap_or_default();
        table.row(name, [figure(line, " ms")?, figure(line, " ns")?]);
    }
    Ok(table)
}

/// How long an event takes: alone, with what the page keeps of a run, and the same in the npm package.
fn simulator(workspace: &Workspace, form: Form) -> Result<String, Error> {
    let program = example(workspace, "quorate-sim", "event_speed")?;
    let tools = Toolbox::complete(workspace, &[Tool::Node])?;
    let mut best = [u64::MAX; 3];
    for _ in 0..TURNS {
        let mut shipped = tools.command("node");
        shipped.arg(workspace.path("sim/examples/event_speed/shipped.mjs"));
        let commands = [
            process::command(&program).arg("runs"),
            process::command(&program).arg("labs"),
            &mut shipped,
        ]
        .map(|command| figure(&process::capture(command)?, " ns per event"));
        for (best, now) in best.iter_mut().zip(commands) {
            *best = now?.min(*best);
        }
    }
    let [run, lab, shipped] = best.map(|each| each.max(1));
    let columns = ["ns", "thousand events/s", "% of the native time"];
    let mut table = Table::new("time per event", columns);
    let mut row = |name, each: u64, share: String| {
        table.row(
            name,
            [each.to_string(), (1_000_000 / each).to_string(), share],
        );
    };
    row("native", run, String::new());
    row("native, with timeline and checkpoints", lab, String::new());
    let name = "npm package in Node, with timeline and checkpoints";
    row(name, shipped, (shipped * 100 / lab).to_string());
    if form == Form::Json {
        return Ok(form.of(&table));
    }
    let seeks = process::capture(process::command(&program).arg("seeks"))?;
    // What its copies take follows.
    let seeks = seeks.split(';').next().unwrap_or_default();
    Ok(format!("{}\n{seeks}", form.of(&table)))
}

/// The last number that a program has printed with this unit.
fn figure(text: &str, unit: &str) -> Result<u64, Error> {
    let before = text.rsplit_once(unit).map(|(before, _)| before);
    let figure = before.and_then(|before| before.rsplit(' ').next()?.parse().ok());
    figure.ok_or_else(|| Error::Other(format!("no number before `{unit}` in: {text}")))
}

/// Builds an example of a library, optimized for speed.
fn example(workspace: &Workspace, package: &str, name: &str) -> Result<PathBuf, Error> {
    let mut cargo = process::command("cargo");
    cargo.args([
        "build",
        "--locked",
        "--profile=bench",
        "--package",
        package,
        "--example",
        name,
    ]);
    process::run(cargo.current_dir(workspace.root()))?;
    let file = format!("{name}{}", std::env::consts::EXE_SUFFIX);
    Ok(workspace.target().join("release/examples").join(file))
}

#[cfg(test)]
mod tests {
    use super::{Part, figure};

    #[test]
    fn every_part_has_a_name_of_its_own() {
        for part in Part::ALL {
            assert_eq!(Part::named(part.name()), Some(part));
        }
        assert_eq!(Part::named("churn"), None);
    }

    #[test]
    fn the_last_figure_of_a_unit_counts() {
        let text = "hpa: 23 ms, 185 ns\ntogether: 122 ms, 979 ns\n";
        assert_eq!(
            [" ms", " ns", " B"].map(|unit| figure(text, unit).ok()),
            [Some(122), Some(979), None]
        );
    }
}
