//! Five relations that hold for the measures of any cluster.

use quorate_base::{Micros, NodeId, Random};
use quorate_sim::measure::{Measure, Outcome, Row, Subject, Verdict};
use quorate_sim::{Action, Scenario, TimedAction};
use quorate_testing::sweep;

use crate::generated::{Generated, lengthen_quiet_start, scale_delays, scale_time};
use crate::{calculation, measured};

/// The runs of a row, where a relation does not ask for the default number.
const RUNS: u64 = 40;

/// Returns the subject of a generated comparison. Most are about elections, whose runs are the shortest.
fn subject_of(seed: u64) -> Subject {
    match seed % 10 {
        5 => Subject::Merges,
        7 => Subject::Tombstones,
        9 => Subject::Scaling,
        _ => Subject::Elections,
    }
}

/// Measures a row with seeds that no other row has.
fn row(subject: Subject, scenario: &Scenario, block: u64, runs: u64) -> Row {
    let first = 1_000 * block;
    measured(subject, scenario, "/name=row", first..first + runs)
}

/// Returns the ratio of two rows' medians, and whether the second one's interval lies wholly below or above the other.
fn compare(measure: Measure, rows: &[Row; 2]) -> (f64, bool, bool) {
    let [first, second] = rows.each_ref().map(|row| row.interval(measure, 2).unwrap());
    let [before, after] = rows.each_ref().map(|row| row.median(measure).unwrap());
    let ratio = if before.total_cmp(&after).is_eq() {
        1.0
    } else {
        after / before
    };
    (ratio, second.high < first.low, second.low > first.high)
}

/// Prints the mean and the extremes of some ratios.
fn report(name: &str, ratios: &[f64]) {
    let lowest = ratios.iter().copied().fold(f64::INFINITY, f64::min);
    let highest = ratios.iter().copied().fold(0.0, f64::max);
    let count = u32::try_from(ratios.len()).unwrap();
    let mean = ratios.iter().sum::<f64>() / f64::from(count);
    println!("{name}: {count} cases, mean {mean:.3}, from {lowest:.3} to {highest:.3}");
}

#[test]
fn equal_settings_and_interchangeable_nodes_seldom_get_a_winner() {
    let has_winner = |seed: u64| {
        let (subject, mut cluster) = (subject_of(seed), Generated::new(seed));
        let rows: Vec<Row> = if seed.is_multiple_of(4) {
            // Any voter of a single region is as good a leader as another. The rows share their seeds, as in a sweep.
            (cluster.voters, cluster.pings) = (vec![5], vec![vec![1]]);
            (cluster.leader, cluster.fault) = (0, "leader");
            let led_by = |id| {
                let (mut scenario, node) = (cluster.scenario(subject, ""), NodeId(id));
                scenario.actions[1] =
                    TimedAction::new(scenario.actions[1].at, Action::Transfer { node });
                row(subject, &scenario, seed, RUNS)
            };
            (1..=2).map(led_by).collect()
        } else {
            let scenario = cluster.scenario(subject, "");
            let runs = if subject == Subject::Elections {
                RUNS
            } else {
                RUNS / 2
            };
            let blocks = 4 * seed..4 * seed + 2 + seed % 3 / 2;
            blocks
                .map(|block| row(subject, &scenario, block, runs))
                .collect()
        };
        matches!(Verdict::of(&rows).outcome, Outcome::Better(_))
    };
    let results = sweep(200, has_winner);
    let winners = results.iter().filter(|has| **has).count();
    println!("winners among equals: {winners} of {}", results.len());
    assert!(100 * winners <= 8 * results.len());
}

#[test]
fn a_difference_of_30_percent_is_found_with_the_default_seeds() {
    let is_found = |seed: u64| {
        let (subject, cluster) = (subject_of(seed), Generated::new(1_000 + seed));
        let scenario = cluster.scenario(subject, "");
        let mut slower = scenario.clone();
        let rows = |slower: &Scenario| {
            let rows = [(&scenario, 2 * seed), (slower, 2 * seed + 1)];
            rows.map(|(scenario, block)| row(subject, scenario, block, subject.seeds()))
        };
        let rows = if matches!(subject, Subject::Elections | Subject::Merges) {
            scale_time(&mut slower, 130);
            rows(&slower)
        } else {
            // No setting multiplies these measures exactly, so the values of other seeds are multiplied.
            let [first, second] = rows(&slower);
            let mut higher = Row::new(subject, second.changes().to_vec());
            for mut run in second.runs().iter().cloned() {
                run.values[0] *= 1.3;
                higher.add(run);
            }
            [first, higher]
        };
        let verdict = Verdict::of(&rows);
        assert_ne!(verdict.best(), Some(1), "{cluster:?}");
        if verdict.best().is_none() {
            println!("missed: {verdict:?} for {cluster:?}");
        }
        verdict.best() == Some(0)
    };
    let results = sweep(30, is_found);
    let found = results.iter().filter(|is| **is).count();
    println!("differences found: {found} of {}", results.len());
    assert!(100 * found >= 90 * results.len());
}

#[test]
fn failover_and_commit_latency_agree_with_a_calculation() {
    let ratios = |seed: u64| {
        let mut cluster = Generated::new(2_000 + seed);
        cluster.loss_percent = 0;
        let row = row(
            Subject::Elections,
            &cluster.scenario(Subject::Elections, ""),
            seed,
            100,
        );
        let ratio = |measure, millis: f64| 1e3 * row.median(measure).unwrap() / millis;
        let failover = ratio(Measure::Failover, calculation::failover(&cluster));
        let latency = ratio(
            Measure::CommitLatency,
            calculation::commit_latency(&cluster),
        );
        if (failover - 1.0).abs().max((latency - 1.0).abs()) > 0.15 {
            println!("failover {failover:.3} and latency {latency:.3} for {cluster:?}");
        }
        (failover, latency)
    };
    let (failovers, latencies): (Vec<f64>, Vec<f64>) = sweep(100, ratios).into_iter().unzip();
    report("failover, measured to calculated", &failovers);
    report("commit latency, measured to calculated", &latencies);
    assert!(
        failovers
            .iter()
            .chain(&latencies)
            .all(|ratio| (ratio - 1.0).abs() <= 0.15)
    );
}

#[test]
fn longer_delays_never_shorten_the_commit_latency() {
    let ratio = |seed: u64| {
        let (subject, cluster) = (Subject::Elections, Generated::new(3_000 + seed));
        let scenario = cluster.scenario(subject, "");
        let mut slower = scenario.clone();
        scale_delays(&mut slower, 101 + Random::new(seed).below(50));
        let rows = [&scenario, &slower].map(|scenario| row(subject, scenario, seed, RUNS));
        let (ratio, is_lower, _) = compare(Measure::CommitLatency, &rows);
        assert!(!is_lower, "{ratio} for {cluster:?}");
        ratio
    };
    report("commit latency with longer delays", &sweep(60, ratio));
}

/// This is false of Knative's panic mode, which starts when the demand is twice the ready nodes. A larger fleet can
/// stay below that threshold, and then waits for the slow stable window. So Knative runs with a threshold that no
/// spike reaches.
#[test]
fn a_larger_minimum_of_nodes_never_adds_overload() {
    let ratio = |seed: u64| {
        let (subject, cluster) = (Subject::Scaling, Generated::new(4_000 + seed));
        let voters = u64::from(cluster.voters.iter().sum::<u32>());
        let minimums = [voters, voters + 1 + Random::new(seed).below(voters / 2 + 1)];
        let is_knative = cluster.scenario(subject, "").autoscale.strategy().kind() == "kpa";
        let calm = if is_knative {
            "/autoscale/strategy/panic_threshold_percentage=1000"
        } else {
            ""
        };
        let rows = minimums.map(|nodes| {
            let change = format!("/autoscale/guards/bounds/min_nodes={nodes} {calm}");
            row(subject, &cluster.scenario(subject, &change), seed, RUNS / 2)
        });
        let (ratio, _, is_higher) = compare(Measure::Overload, &rows);
        assert!(!is_higher, "{ratio} with {minimums:?} for {cluster:?}");
        ratio
    };
    report("overload with a larger minimum", &sweep(20, ratio));
}

#[test]
fn a_longer_run_or_a_longer_quiet_start_leaves_the_median_unchanged() {
    let ratios = |seed: u64| {
        let (subject, cluster) = (subject_of(seed), Generated::new(5_000 + seed));
        let scenario = cluster.scenario(subject, "");
        let more = Random::new(seed).span(Micros(scenario.until.0 / 2), scenario.until);
        let (mut longer, mut later) = (scenario.clone(), scenario.clone());
        longer.until = scenario.until + more;
        // Merges have no fault to wait for. Their quiet start is the copying of the set, which takes longer in batches.
        if subject == Subject::Merges {
            later = cluster.scenario(subject, "/workload/elements=500 /sets/batch_events=100");
        } else {
            lengthen_quiet_start(&mut later, more);
        }
        let first = row(subject, &scenario, seed, RUNS);
        [longer, later].map(|other| {
            let rows = [first.clone(), row(subject, &other, seed, RUNS)];
            let (ratio, is_lower, is_higher) = compare(subject.measures()[0], &rows);
            assert!(
                !is_lower && !is_higher,
                "{ratio} for {subject:?} of {cluster:?}"
            );
            ratio
        })
    };
    let results = sweep(40, ratios);
    for (index, name) in ["a longer run", "a longer quiet start"]
        .into_iter()
        .enumerate()
    {
        report(
            name,
            &results
                .iter()
                .map(|ratios| ratios[index])
                .collect::<Vec<_>>(),
        );
    }
}
