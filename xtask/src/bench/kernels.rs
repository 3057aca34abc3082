//! Six pieces of work of the kernel, whose instructions are compared with a base in the repository.
//!
//! The counts depend on the compiler. With another one than the base's, differences are printed but do not fail.

use std::fmt::Write;
use std::fs;
use std::path::{Path, PathBuf};

use toml::Table;

use super::callgrind::{collected, valgrind};
use super::{build, slopes};
use crate::counts::Counts;
use crate::error::Error;
use crate::process;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;

/// The work, as `quorate-bench-kernels` calls it.
const KERNELS: [&str; 6] = [
    "raft",
    "set-add",
    "set-merge",
    "set-state",
    "autoscale",
    "simulator",
];

/// A count's budget, in thousandths above its base.
const ALLOWED: u64 = 50;

const BASE: &str = "bench/kernels/base.toml";

/// Counts everything, and writes it down as the base.
pub(super) fn write_base(workspace: &Workspace) -> Result<(), Error> {
    let counts = count(workspace)?;
    let mut text = format!(
        "# Instructions of `quorate-bench-kernels`, written by `cargo xtask bench base`.\n\
         # A commit that changes them must give the reason.\n\
         rustc = \"{}\"\n\n[instructions]\n",
        compiler()?
    );
    for (kernel, count) in KERNELS.iter().zip(counts) {
        writeln!(text, "{kernel} = {count}").expect("a string takes everything");
    }
    let path = workspace.path(BASE);
    fs::write(&path, text).map_err(Error::file(&path))
}

/// Counts everything, and prints how far it is from the base. Each count that is within it is a test that passed.
pub(crate) fn compare(workspace: &Workspace) -> Result<Counts, Error> {
    let base = Base::read(&workspace.path(BASE))?;
    let compiler = compiler()?;
    let judges = base.compiler == compiler;
    if !judges {
        println!(
            "The baseline was recorded with {}. With {compiler}, differences are shown but do not fail.",
            base.compiler
        );
    }
    let mut counts = Counts::default();
    for (kernel, (now, before)) in KERNELS
        .iter()
        .zip(count(workspace)?.into_iter().zip(base.counts))
    {
        let is_slower = judges && is_beyond(now, before);
        println!(
            "{now:>14} {:>7}  {kernel}{}",
            difference(now, before),
            if is_slower {
                ": OVER THE LIMIT. If that is intended, run: cargo xtask bench base"
            } else {
                ""
            }
        );
        counts += Counts::one(!is_slower);
    }
    counts += slopes::check(&program(workspace)?)?;
    Ok(counts)
}

/// What is in the file.
struct Base {
    compiler: String,
    counts: Vec<u64>,
}

impl Base {
    fn read(path: &Path) -> Result<Self, Error> {
        let text = fs::read_to_string(path).map_err(Error::file(path))?;
        let wrong = |what: &str| {
            Error::Other(format!(
                "{}: {what}; to regenerate it, run: cargo xtask bench base",
                path.display()
            ))
        };
        let table: Table = text
            .parse()
            .map_err(|error: toml::de::Error| wrong(&error.to_string()))?;
        let count = |kernel: &&str| {
            let count = table.get("instructions")?.get(*kernel)?.as_integer()?;
            u64::try_from(count).ok()
        };
        let counts: Option<Vec<u64>> = KERNELS.iter().map(count).collect();
        Ok(Self {
            compiler: table
                .get("rustc")
                .and_then(|name| name.as_str())
                .unwrap_or_default()
                .to_owned(),
            counts: counts.ok_or_else(|| wrong("a count is missing"))?,
        })
    }
}

fn count(workspace: &Workspace) -> Result<Vec<u64>, Error> {
    let program = program(workspace)?;
    KERNELS
        .iter()
        .map(|kernel| collected(valgrind(&program).arg(kernel)))
        .collect()
}

/// Builds the program that does the work.
pub(super) fn program(workspace: &Workspace) -> Result<PathBuf, Error> {
    Toolbox::complete(workspace, &[Tool::Valgrind])?;
    build::package(workspace, "quorate-bench-kernels", "release")
}

/// The compiler, as it calls itself.
fn compiler() -> Result<String, Error> {
    Ok(process::capture(process::command("rustc").arg("-V"))?
        .trim()
        .to_owned())
}

fn is_beyond(now: u64, before: u64) -> bool {
    now * 1_000 > before * (1_000 + ALLOWED)
}

/// `+1.2 %`
fn difference(now: u64, before: u64) -> String {
    let thousandths = now.abs_diff(before) * 1_000 / before.max(1);
    let sign = if now < before { '-' } else { '+' };
    format!("{sign}{}.{} %", thousandths / 10, thousandths % 10)
}

#[cfg(test)]
mod tests {
    use super::{difference, is_beyond};

    #[test]
    fn over_five_percent_more_is_too_much() {
        assert!(!is_beyond(1_050, 1_000));
        assert!(is_beyond(1_051, 1_000));
        assert!(!is_beyond(1, 1_000));
        assert_eq!(
            (difference(1_031, 1_000), difference(500, 1_000)),
            ("+3.1 %".into(), "-50.0 %".into())
        );
    }
}
