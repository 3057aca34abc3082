//! How long a recording takes under five policies:
//! `cargo run --profile bench -p quorate-advisor --example replay_speed [-- RECORDING.csv]`.
//! Without one it is a made load of 87 days.
//!
//! Prints the fastest of some runs, since whatever else the machine does only adds to it.

use std::error::Error;
use std::fmt::Write;
use std::time::{Duration, Instant};

use quorate::Random;
use quorate::autoscale::{Guards, Policy, Strategy};
use quorate_advisor::{Model, PolicyScaler, replay};
use quorate_traces::Trace;

const KINDS: [&str; 5] = ["threshold", "hpa", "kpa", "nomad", "quorate"];
const RUNS: usize = 9;
/// Ticks of the load that is made: minutes, as many as the public recording WorldCup98 has.
const TICKS: u64 = 125_300;

fn main() -> Result<(), Box<dyn Error>> {
    let trace = match std::env::args().nth(1) {
        Some(path) => quorate_recordings::parse(&path, &std::fs::read_to_string(&path)?)?,
        None => quorate_recordings::parse("made.csv", &made())?,
    };
    let ticks = u128::try_from(trace.rows().len())?;
    let mut total = Duration::ZERO;
    for kind in KINDS {
        let mut fastest = Duration::MAX;
        for _ in 0..RUNS {
            let started = Instant::now();
            play(&trace, kind)?;
            fastest = fastest.min(started.elapsed());
        }
        print_row(kind, fastest, ticks);
        total += fastest;
    }
    print_row("together", total, ticks);
    Ok(())
}

fn print_row(what: &str, time: Duration, ticks: u128) {
    let each = time.as_nanos() / ticks.max(1);
    println!(
        "{what}: {} ms for {ticks} ticks, {each} ns each",
        time.as_millis()
    );
}

/// A load with days, and noise on them.
fn made() -> String {
    let mut random = Random::new(1);
    let mut text = "seconds,requests\n".to_owned();
    for minute in 0..TICKS {
        let day = 1_000 * (minute % 1_440).abs_diff(720);
        let count = 200_000 + day + random.below(100_000);
        writeln!(text, "{},{count}", 60 * minute).expect("a string has room");
    }
    text
}

fn play(trace: &Trace, kind: &str) -> Result<(), Box<dyn Error>> {
    let strategy = Strategy::of_kind(kind).ok_or("a kind is missing")?;
    let policy = Policy::new(strategy, Guards::default())?;
    let mut scaler = PolicyScaler::new(&policy, trace.step())?;
    let counts = trace.rows().iter().map(|row| row.count_milli);
    let score = replay(
        Model::default(),
        trace.peak_milli(),
        trace.step(),
        counts,
        &mut scaler,
    )?;
    std::hint::black_box(score);
    Ok(())
}
