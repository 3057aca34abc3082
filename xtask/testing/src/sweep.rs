//! Runs the seeds of a simulation.

use std::io::{self, Write as _};
use std::num::NonZero;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::{env, thread};

/// Returns the seeds to run: those of `QUORATE_SEEDS`, or the tier's share of `0..full`.
pub fn seeds(full: u64) -> Range<u64> {
    chosen().unwrap_or_else(|| 0..crate::scaled(full))
}

/// Calls `run` with each of the [`seeds`], and returns the results in their order. A seed fails by panicking.
///
/// Seeds from `QUORATE_SEEDS` run on all cores. Each failure is then printed at once, and the others still run.
pub fn sweep<T: Send>(full: u64, run: impl Fn(u64) -> T + Sync) -> Vec<T> {
    let Some(seeds) = chosen() else {
        // The harness runs other tests on the other cores, and shows what a failed test has printed.
        let announce = |seed: &u64| println!("seed {seed}");
        return seeds(full).inspect(announce).map(run).collect();
    };
    // The harness would hold back the output of `println!` until the test ends.
    let report = |line: &str| _ = writeln!(io::stdout(), "\n{line}");
    let (results, failed) = on_all_cores(seeds, run, report);
    assert!(failed.is_empty(), "these seeds failed: {failed:?}");
    results
}

/// Returns the results, and the seeds that failed.
fn on_all_cores<T: Send>(
    seeds: Range<u64>,
    run: impl Fn(u64) -> T + Sync,
    report: impl Fn(&str) + Sync,
) -> (Vec<T>, Vec<u64>) {
    let count = seeds.end - seeds.start;
    let (queue, outcomes) = (Mutex::new(seeds), Mutex::new(Vec::new()));
    let next = || queue.lock().expect("it is not held in a run").next();
    let work = || {
        while let Some(seed) = next() {
            let outcome = catch_unwind(AssertUnwindSafe(|| run(seed))).map_err(|panic| {
                let text = panic.downcast_ref::<String>().map(String::as_str);
                let text = text.or(panic.downcast_ref().copied()).unwrap_or_default();
                report(&format!("Seed {seed} FAILED: {text:.2000}"));
            });
            let mut outcomes = outcomes.lock().expect("it is not held in a run");
            outcomes.push((seed, outcome));
            if count >= 1_000 && (outcomes.len() as u64).is_multiple_of(count / 10) {
                report(&format!("{} of {count} seeds have run.", outcomes.len()));
            }
        }
    };
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, NonZero::get) {
            scope.spawn(work);
        }
    });
    let mut outcomes = outcomes.into_inner().expect("it is not held in a run");
    outcomes.sort_by_key(|(seed, _)| *seed);
    let failed = outcomes.iter().filter(|it| it.1.is_err()).map(|it| it.0);
    let failed = failed.collect();
    (outcomes.into_iter().flat_map(|it| it.1).collect(), failed)
}

fn chosen() -> Option<Range<u64>> {
    let text = env::var("QUORATE_SEEDS").ok()?;
    let bounds = text.split_once("..");
    let range = bounds.and_then(|(start, end)| Some(start.parse().ok()?..end.parse().ok()?));
    let range = range.filter(|range| !range.is_empty());
    assert!(
        range.is_some(),
        "QUORATE_SEEDS is `{text}`. Set it to a range, such as 0..2000."
    );
    range
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    #[test]
    fn every_seed_runs_and_each_failure_is_reported() {
        let lines = Mutex::new(Vec::new());
        let run = |seed| {
            assert!(seed % 4 != 1, "odd {seed}");
            seed
        };
        let outcome = super::on_all_cores(3..10, run, |line| {
            lines.lock().unwrap().push(line.to_owned());
        });
        assert_eq!(outcome, (vec![3, 4, 6, 7, 8], vec![5, 9]));
        let mut lines = lines.into_inner().unwrap();
        lines.sort();
        assert_eq!(lines, ["Seed 5 FAILED: odd 5", "Seed 9 FAILED: odd 9"]);
    }
}
