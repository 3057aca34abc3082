//! Holds the CPU times of a cold CI run against their budgets.

use std::path::PathBuf;
use std::{env, fs};

use clap::Args;

use crate::error::Error;
use crate::process;

/// A step, its row in CI's tables, the number of tables to add up, and its most CPU time in reference builds.
const BUDGETS: [(&str, &str, usize, f64); 2] = [
    ("The quick tier", "total", 1, 3.11),
    ("CI", "total", 2, 22.43),
];

/// Its own lock file fixes all that it compiles.
const REFERENCE: &str = "install wasm-pack --version 0.15.1 --locked --debug --no-default-features";

/// What to check.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// The output of `.ci/run` in a fresh clone, without its cache
    log: PathBuf,
}

/// Compares the tables in the log with a reference build on this machine.
pub(crate) fn run(options: &Options) -> Result<(), Error> {
    let log = fs::read_to_string(&options.log).map_err(Error::file(&options.log))?;
    let root = env::temp_dir().join(format!("quorate-reference-{}", std::process::id()));
    let mut cargo = process::command("cargo");
    cargo.args(REFERENCE.split(' ')).arg("--root").arg(&root);
    // The log is checked first, because the build takes minutes.
    compare(&log, f64::INFINITY)?;
    process::run_aside(cargo.env_remove("CARGO_TARGET_DIR"))?;
    let _ = fs::remove_dir_all(root);
    println!("{}", compare(&log, process::cpu_time().as_secs_f64())?);
    Ok(())
}

fn compare(log: &str, reference: f64) -> Result<String, Error> {
    let (mut lines, mut is_within) = (Vec::new(), true);
    for (step, row, tables, budget) in BUDGETS {
        let rows = log
            .lines()
            .filter(|line| line.starts_with(&format!("{row}  ")));
        let times = rows.filter_map(|line| line.split_whitespace().last()?.parse().ok());
        let times: Vec<f64> = times.take(tables).collect();
        if times.len() < tables {
            let text = format!("the log lacks a row `{row}`; pass the whole output of .ci/run");
            return Err(Error::Other(text));
        }
        let seconds: f64 = times.iter().sum();
        let ratio = seconds / reference;
        is_within &= ratio <= budget;
        lines.push(format!(
            "{step} takes {seconds:.0} CPU seconds, or {ratio:.2} reference builds. Its budget is {budget}."
        ));
    }
    let table = lines.join("\n");
    if is_within {
        return Ok(table);
    }
    Err(Error::Other(format!(
        "a budget is exceeded; compare the suites' CPU times, or run `cargo build --timings`\n{table}"
    )))
}

#[cfg(test)]
mod tests {
    use super::{BUDGETS, compare};

    #[test]
    fn a_budget_scales_with_the_reference_build() {
        let log = "page  done 9.0 18.0\ntotal  20.0\npage  done 9.0 20.0\ntotal  30.0\n";
        let least = 20.0 / BUDGETS[0].3;
        assert!(compare(log, least * 1.01).is_ok());
        assert!(compare(log, least * 0.99).is_err());
        assert!(compare("page  18.0\ntotal  20.0\n", 99.0).is_err());
    }
}
