//! Elections among unhealthy voters, with and without yielding. In the full tier, this is the benchmark of
//! `docs/benchmarks/raft.md`.

mod pattern;
mod run;

use quorate_base::Micros;
use quorate_testing::{is_full, scaled};

use self::pattern::{Pattern, TIMEOUT};
use self::run::{Yielding, time_to_commit};

/// The most that yielding may multiply the mean time of any pattern by.
const WORST_RATIO: f64 = 2.5;

fn mean_time(pattern: &Pattern, yielding: Yielding, seeds: u64) -> Micros {
    let times = (0..seeds).map(|seed| time_to_commit(pattern, yielding, seed).0);
    Micros(times.sum::<u64>() / seeds)
}

/// Returns the mean time with yielding, divided by that without.
fn ratio(pattern: &Pattern, seeds: u64) -> f64 {
    let mean = |yielding| f64::from(u32::try_from(mean_time(pattern, yielding, seeds).0).unwrap());
    mean(Yielding::On) / mean(Yielding::Off)
}

#[test]
fn yielding_shortens_elections_on_average_and_prolongs_none_by_much() {
    let (patterns, seeds) = (scaled(1_000_u32), if is_full() { 100 } else { 20 });
    let measure = |number: u32| (ratio(&Pattern::generate(number.into()), seeds), number);
    let mut ratios: Vec<_> = (0..patterns).map(measure).collect();
    ratios.sort_by(|one, other| other.0.total_cmp(&one.0));
    let logarithms = ratios.iter().map(|(ratio, _)| ratio.ln());
    let mean = (logarithms.sum::<f64>() / f64::from(patterns)).exp();
    let (worst, number) = ratios[0];
    println!("{patterns} patterns: geometric mean {mean:.3}, worst {worst:.2} (pattern {number})");
    assert!(
        worst <= WORST_RATIO,
        "{:?}",
        Pattern::generate(number.into())
    );
    // The mean of a few patterns depends on which they are.
    assert!(mean <= if is_full() { 0.9 } else { 0.95 }, "{mean}");
}

/// The rival wins its pre-vote, but cannot finish a vote or keep its quorum within the timeout.
#[test]
fn a_rival_that_is_too_slow_to_lead_delays_the_others_little() {
    let far = |size, near_ms, far_ms, down| {
        Pattern::new(size, move |from, to| {
            let has_end = |id| from == id || to == id;
            (!has_end(down)).then_some(if has_end(size) { far_ms } else { near_ms })
        })
    };
    let mut best_log_on_slow_disk = far(3, 20, 80, 0);
    for voter in &mut best_log_on_slow_disk.voters {
        voter.term = 1;
    }
    best_log_on_slow_disk.voters[1].log = vec![1];
    best_log_on_slow_disk.voters[1].write_ms = 250;
    for pattern in [far(3, 50, 80, 0), far(5, 60, 100, 4), best_log_on_slow_disk] {
        let ratio = ratio(&pattern, 200);
        println!("{ratio:.2}");
        assert!(ratio <= 1.5, "{ratio}: {pattern:?}");
    }
}

/// One node is down. A first commit takes at least three writes in sequence.
#[test]
fn disks_that_are_slower_than_the_timeout_elect_a_leader() {
    for size in [3, 5] {
        for write in [TIMEOUT, TIMEOUT.times(2), TIMEOUT.times(3)] {
            let mut pattern = Pattern::new(size, |from, to| (from != 1 && to != 1).then_some(1));
            for voter in &mut pattern.voters {
                voter.write_ms = write.as_millis();
            }
            let mean = mean_time(&pattern, Yielding::On, 50);
            println!("{size} voters, writes of {write} s: {mean} s");
            assert!(mean <= write.times(20), "{size} voters: {mean} s");
        }
    }
}
