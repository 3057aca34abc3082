//! The parts of `docs/benchmarks.md` that are written by measuring.
//!
//! Sets and Raft have programs of their own beside their peers. The rest is measured by the examples of the
//! simulator and of the replay, and by `bench/documents` in Node.

use std::path::PathBuf;
use std::process::Command;

use super::subject::{Subject, build, require_valgrind};
use super::{document, instructions, kernels, slopes};
use crate::error::Error;
use crate::pack;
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

    /// Measures it; tables in Markdown. The npm package is built.
    fn tables(self, workspace: &Workspace) -> Result<String, Error> {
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
                process::capture(node.args(["main.js", "--summary"]).current_dir(folder))
            }
            Self::Simulator => simulator(workspace),
            Self::Slopes => slopes::table(&kernels::program(workspace)?),
            Self::Policies => {
                let program = example(workspace, "quorate-replay", "replay_speed")?;
                process::capture(&mut process::command(program))
            }
        }
    }
}

/// Measures parts one after the other; each is written or printed as soon as it is there.
pub(super) fn measure(
    workspace: &Workspace,
    parts: &[Part],
    is_written: bool,
) -> Result<(), Error> {
    let page = workspace.path("docs/benchmarks.md");
    if is_written {
        for part in parts {
            document::check(&page, part.name())?;
        }
    }
    if parts.iter().any(|part| part.needs_package()) {
        pack::pack_alone(workspace, &pack::PackOptions::default())?;
    }
    for &part in parts {
        let tables = part.tables(workspace)?;
        if is_written {
            document::replace(&page, part.name(), tables.trim())?;
        } else {
            println!("{}", tables.trim());
        }
    }
    Ok(())
}

/// How long an event takes: alone, with what the page keeps of a run, and the same in the npm package.
fn simulator(workspace: &Workspace) -> Result<String, Error> {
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
        .map(nanoseconds);
        for (best, now) in best.iter_mut().zip(commands) {
            *best = now?.min(*best);
        }
    }
    let [run, lab, shipped] = best;
    let seeks = process::capture(process::command(&program).arg("seeks"))?;
    // What its copies take follows.
    let seeks = seeks.split(';').next().unwrap_or_default();
    Ok(format!(
        "| an event, all invariants checked | | events a second |\n\
         |---|---:|---:|\n\
         | native | {run} ns | {} |\n\
         | native, with a timeline and copies to go back to | {lab} ns | {} |\n\
         | the same in the npm package, in Node | {shipped} ns, {}.{:02} times as long | {} |\n\n\
         {}",
        each_second(run),
        each_second(lab),
        shipped / lab,
        shipped % lab * 100 / lab,
        each_second(shipped),
        seeks.trim()
    ))
}

/// `2.9 M`
fn each_second(nanoseconds: u64) -> String {
    let tenths = 10_000 / nanoseconds.max(1);
    format!("{}.{} M", tenths / 10, tenths % 10)
}

/// What the last line of a program says: `together: … 347 ns per event`.
fn nanoseconds(command: &mut Command) -> Result<u64, Error> {
    let text = process::capture(command)?;
    let each = text.trim().strip_suffix(" ns per event");
    let each = each.and_then(|text| text.rsplit(' ').next()?.parse().ok());
    each.ok_or_else(|| Error::Other(format!("no time of an event in: {text}")))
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
    use super::{Part, each_second};

    #[test]
    fn every_part_has_a_name_of_its_own() {
        for part in Part::ALL {
            assert_eq!(Part::named(part.name()), Some(part));
        }
        assert_eq!(Part::named("churn"), None);
    }

    #[test]
    fn events_a_second_have_a_decimal() {
        assert_eq!(
            [347, 1_000, 90].map(each_second),
            ["2.8 M", "1.0 M", "11.1 M"]
        );
    }
}
