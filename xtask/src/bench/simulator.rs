//! Tables of the simulator and the autoscaling policies, from the output of their examples.

use std::path::PathBuf;

use super::table::Table;
use crate::error::Error;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{cargo, process};

/// How many times the native programs and the npm package take turns.
const TURNS: usize = 3;

/// How long each policy takes.
pub(super) fn policies(workspace: &Workspace) -> Result<Table, Error> {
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
pub(super) fn events(workspace: &Workspace) -> Result<String, Error> {
    // A process of its own, so that its output can be sent aside.
    process::run_aside(cargo::command(workspace).args(["xtask", "pack"]))?;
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
    let seeks = process::capture(process::command(&program).arg("seeks"))?;
    // What its copies take follows.
    let seeks = seeks.split(';').next().unwrap_or_default();
    Ok(format!("{}\n{seeks}", table.markdown()))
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
    use super::figure;

    #[test]
    fn the_last_figure_of_a_unit_counts() {
        let text = "hpa: 23 ms, 185 ns\ntogether: 122 ms, 979 ns\n";
        assert_eq!(
            [" ms", " ns", " B"].map(|unit| figure(text, unit).ok()),
            [Some(122), Some(979), None]
        );
    }
}
