//! The measurements of `quorate_sim::seeds`, compared with the runs that they describe.

use quorate_base::Micros;
use quorate_sim::seeds::{Measurement, Period, Summary, measure};
use quorate_sim::{Lab, Mutant, Recording, Scenario, World, presets};

const DURATION: Micros = Micros::from_secs(20);

/// A partition, and random crashes at this mean interval unless it is zero.
fn scenario(seed: u64, crash_interval_s: u64) -> Scenario {
    let mut scenario = presets::find("leader-cut-off").unwrap().scenario;
    scenario.seed = seed;
    scenario.until = DURATION;
    scenario.faults.crash_interval = Micros::from_secs(crash_interval_s);
    scenario.faults.crash_time = Micros::from_millis(500 * crash_interval_s.max(1));
    scenario.faults.until = scenario.until;
    scenario
}

fn measured(scenario: &Scenario) -> Measurement {
    measure(scenario.clone(), None, Mutant::NONE).unwrap()
}

fn visit(scenario: &Scenario, at: Micros) -> Lab {
    let mut lab = Lab::new(scenario.clone(), None).unwrap();
    lab.seek(at);
    lab.continue_seek(u64::MAX);
    lab
}

#[test]
fn time_without_a_leader_agrees_with_the_history() {
    for seed in 1..=6 {
        let scenario = scenario(seed, 2);
        let lab = visit(&scenario, DURATION);
        let (mut gaps, mut covered) = (Vec::new(), Micros::ZERO);
        for term in lab.history().leaders() {
            if term.from <= DURATION {
                gaps.push(term.from.since(covered).0);
                covered = covered.max(term.to.unwrap_or(DURATION));
            }
        }
        gaps.push(DURATION.since(covered).0);
        let measured = measured(&scenario);
        let longest = measured.longest_without_leader;
        assert_eq!(measured.time_without_leader.0, gaps.iter().sum::<u64>());
        assert_eq!(Some(longest.length().0), gaps.into_iter().max());
        assert_eq!(visit(&scenario, longest.last_event).world().leader(), None);
    }
}

#[test]
fn the_sets_converge_soon_after_the_partition_heals() {
    for seed in 1..=6 {
        let scenario = scenario(seed, 0);
        let period = measured(&scenario).longest_divergence;
        let Period { from, to, .. } = period;
        // The script partitions the cluster from 6 s to 18 s.
        assert!(from < Micros::from_secs(12) && to > Micros::from_secs(18));
        let differ = |until| {
            let scenario = Scenario {
                until,
                ..scenario.clone()
            };
            let mut world = World::new(scenario, None, Recording::Off).unwrap();
            while world.step() {}
            world.agreement().distinct_sets > 1
        };
        assert!(differ(from) && differ(period.last_event));
        assert!(!differ(from.since(Micros(1))));
        assert_eq!(differ(to), period.is_unfinished);
    }
}

#[test]
fn a_summary_does_not_depend_on_the_order_of_the_seeds() {
    let runs = [1, 2, 3, 4, 5].map(|seed| measured(&scenario(seed, 3)));
    let (mut forward, mut backward) = (Summary::default(), Summary::default());
    assert_eq!(forward.time_to_converge(), None);
    for (first, last) in runs.iter().zip(runs.iter().rev()) {
        forward.add(first.clone());
        backward.add(last.clone());
    }
    assert_eq!(forward, backward);
    let mut times = runs.map(|run| (run.time_without_leader, run.seed));
    times.sort_unstable();
    let time = forward.time_without_leader().unwrap();
    assert_eq!(
        (time.median, (time.worst, time.seed)),
        (times[2].0, times[4])
    );
}

#[test]
fn skipped_fsyncs_cause_expected_losses_that_the_seed_reproduces() {
    let mut summary = Summary::default();
    for seed in 1..=3 {
        let mut scenario = scenario(seed, 1);
        scenario.disk.lying_permille = 1_000;
        let measurement = measured(&scenario);
        let at = measurement.finding.as_ref().unwrap().at;
        assert!(visit(&scenario, at).world().is_violated());
        summary.add(measurement);
    }
    assert_eq!(summary.violations(), []);
    let losses = summary.expected_losses();
    assert_eq!(losses.iter().map(|it| it.count).sum::<usize>(), 3);
}

#[cfg(feature = "mutants")]
#[test]
fn an_injected_bug_is_a_violation() {
    let bug = Mutant::find("commit_needs_quorum").unwrap();
    let mut summary = Summary::default();
    summary.add(measure(scenario(1, 0), None, bug).unwrap());
    assert_eq!(summary.violations().len(), 1);
    assert_eq!(summary.expected_losses(), []);
}
