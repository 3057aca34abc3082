//! The parts of `docs/benchmarks.md` that are written by measuring.
//!
//! Sets and Raft have programs of their own beside their peers. The rest is measured by the examples of the
//! simulator and of the replay, and by `bench/documents` in Node.

use std::path::PathBuf;

use super::subject::{Subject, build, require_valgrind};
use super::table::{Form, Table};
use super::{document, instructions, kernels, slopes};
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
    /// The Raft kernel beside raft-rs.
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

/// The simulator is measured so often, natively and in Node by turns: the best of them counts.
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
                let fixed = ["all", "--summary", "--repetitions", "5", "--patience", "3"];
                // One churn alone would take Automerge a quarter of an hour.
                let subjects = "quorate,quorate-in-session,crdts,crdts-operations,yrs,loro";
                measured(
                    Subject::Sets,
                    &[&fixed[..], &["--subjects", subjects]].concat(),
                )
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
                    "docs/scale.svg",
                ],
            ),
            Self::Raft => {
                require_valgrind(workspace)?;
                let times = measured(Subject::Raft, &["all", "--summary"])?;
                Ok(times + &instructions::of_raft(&build(workspace, Subject::Raft)?)?)
            }
            Self::Documents => {
                let folder = workspace.path("bench/documents");
                let tools = Toolbox::complete(workspace, &[Tool::Node])?;
                tools.install_locked(&folder)?;
                let mut node = tools.command("node");
                let form = match form {
                    Form::Markdown => "--summary",
                    Form::Json => "--json",
                };
                process::capture(node.args(["main.js", form]).current_dir(folder))
            }
            Self::Simulator => simulator(workspace, form),
            Self::Slopes => Ok(slopes::table(&kernels::program(workspace)?)?.to(form)),
            Self::Policies => Ok(policies(workspace)?.to(form)),
        }
    }
}

/// Measures parts one after the other; each is written into the document as soon as it is there.
pub(super) fn write(workspace: &Workspace, parts: &[Part]) -> Result<(), Error> {
    let page = workspace.path("docs/benchmarks.md");
    for part in parts {
        document::check(&page, part.name())?;
    }
    prepare(workspace, parts)?;
    for part in parts {
        document::replace(
            &page,
            part.name(),
            part.tables(workspace, Form::Markdown)?.trim(),
        )?;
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

/// How long each policy takes.
fn policies(workspace: &Workspace) -> Result<Table, Error> {
    let program = example(workspace, "quorate-replay", "replay_speed")?;
    let text = process::capture(&mut process::command(program))?;
    let row = |line: &str| {
        let name = line.split(':').next().unwrap_or_default().to_owned();
        Ok((
            name,
            vec![Some(figure(line, " ms")?), Some(figure(line, " ns")?)],
        ))
    };
    Ok(Table {
        title: "policy",
        columns: &["all ticks, ms", "a tick, ns"],
        rows: text.lines().map(row).collect::<Result<_, Error>>()?,
    })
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
    let row = |name: &str, each: u64, share| {
        (
            name.to_owned(),
            vec![Some(each), Some(1_000_000 / each), share],
        )
    };
    let table = Table {
        title: "an event, all invariants checked",
        columns: &["ns", "thousands a second", "% of the native time"],
        rows: vec![
            row("native", run, None),
            row(
                "native, with a timeline and copies to go back to",
                lab,
                None,
            ),
            row(
                "the same in the npm package, in Node",
                shipped,
                Some(shipped * 100 / lab),
            ),
        ],
    };
    if form == Form::Json {
        return Ok(table.to(form));
    }
    let seeks = process::capture(process::command(&program).arg("seeks"))?;
    // What its copies take follows.
    let seeks = seeks.split(';').next().unwrap_or_default();
    Ok(format!("{}\n\n{seeks}", table.to(form)))
}

/// The last number that a program has printed with this unit.
fn figure(text: &str, unit: &str) -> Result<u64, Error> {
    let before = text.rsplit_once(unit).map(|(before, _)| before);
    let figure = before.and_then(|before| before.rsplit(' ').next()?.parse().ok());
    figure.ok_or_else(|| Error::Other(format!("no number before `{unit}` in: {text}")))
}

/// Builds an example of the product as it is released.
fn example(workspace: &Workspace, package: &str, name: &str) -> Result<PathBuf, Error> {
    let mut cargo = process::command("cargo");
    cargo.args([
        "build",
        "--locked",
        "--release",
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
