//! The statistics and the verdicts of generated rows, against their definitions in the manual.

use std::collections::BTreeSet;

use quorate_base::Random;
use quorate_testing::scaled;
use serde_json::json;

use super::rows::row_of;
use crate::measure::Measure::{CommitLatency, Failover};
use crate::measure::measures::real;
use crate::measure::{Change, Measure, Outcome, Row, Verdict};

/// Generates up to four rows. Their levels and spreads are chosen so that ties and near ties are common.
fn generated(seed: u64) -> Vec<Row> {
    let random = &mut Random::new(seed);
    let runs = [3, 12, 20, 40, 110][random.index(5)];
    let spread = [0.0, 0.004, 0.02, 0.3][random.index(4)];
    // At 10.4 s, a figure is printed less exactly than to 2%.
    let scale = [0.0104, 1.0, 10.4][random.index(3)];
    let row = |voters: u64| {
        let levels = [1.0, 1.0, 1.005, 1.015, 1.025, 1.2, 2.0];
        let [first, price] = [0; 2].map(|_| scale * levels[random.index(levels.len())]);
        let [missed, stuck] = [0; 2].map(|_| [0, 0, 0, 0, 100, 700][random.index(6)]);
        let values = (0..runs).map(|_| {
            let noise = 1.0 + spread * real(random.below(100)) / 100.0;
            let failover = match (random.chance(missed), random.chance(stuck)) {
                (true, _) => 0.0,
                (_, true) => f64::INFINITY,
                _ => first * noise,
            };
            [failover, 0.0, price * noise]
        });
        row_of(Change::new("/voters", &voters.to_string()), values)
    };
    (3..=3 + seed % 4).map(row).collect()
}

/// Returns the sorted failovers of a row. Runs without one count only if there are no others.
fn failovers(row: &Row) -> Vec<f64> {
    let mut values: Vec<f64> = row.runs().iter().map(|run| run.values[0]).collect();
    values.sort_by(f64::total_cmp);
    let first = values.iter().position(|value| *value > 0.0);
    values.split_off(first.unwrap_or(0))
}

/// Returns the interval that inverts the sign test, from Pascal's triangle.
fn median_interval(sorted: &[f64], risk: f64) -> Option<[f64; 2]> {
    let mut chances = vec![1.0];
    for _ in sorted {
        let padded = [&[0.0], &chances[..], &[0.0]].concat();
        chances = padded
            .array_windows()
            .map(|[a, b]| f64::midpoint(*a, *b))
            .collect();
    }
    let is_safe = |dropped: &usize| chances[..=*dropped].iter().sum::<f64>() <= risk / 2.0;
    let dropped = (0..sorted.len()).rfind(is_safe)?;
    Some([sorted[dropped], sorted[sorted.len() - 1 - dropped]])
}

#[test]
fn a_report_has_the_statistics_that_the_manual_defines() {
    for seed in 0..scaled(4_000) {
        let rows = generated(seed);
        let (row, sorted) = (&rows[0], failovers(&rows[0]));
        let percentile = |percent: usize| {
            let covers = |count: &usize| 100 * count >= percent * sorted.len();
            sorted[(1..=sorted.len()).find(covers).unwrap() - 1]
        };
        let worst = percentile(100);
        let worst_run = row.runs().iter().find(|run| run.values[0] >= worst);
        let mut expected = json!({
            "typical": percentile(50),
            "median": percentile(50),
            "worst": worst,
            "worst_seed": worst_run.unwrap().seed(),
        });
        for (percent, runs) in [(90, 10), (95, 20), (99, 100)] {
            if sorted.len() >= runs {
                expected[format!("p{percent}")] = json!(percentile(percent));
            }
        }
        // Each row has an interval for each of its three measures, and one for its tail.
        if let Some(interval) = median_interval(&sorted, 0.05 / real(4 * rows.len() as u64)) {
            expected["interval"] = json!(interval);
        }
        let report = json!(row.report(rows.len()));
        assert_eq!(report["measures"]["failover_s"], expected, "seed {seed}");
    }
}

/// Returns whether the intervals of some rows together span at most 2%.
fn are_close(rows: &[Row], chosen: &[usize], measure: Measure) -> bool {
    let interval = |row: &usize| rows[*row].interval(measure, rows.len());
    let intervals: Option<Vec<_>> = chosen.iter().map(interval).collect();
    intervals.is_some_and(|all| {
        let spans = all.iter().flat_map(|a| all.iter().map(|b| (a.low, b.high)));
        spans
            .into_iter()
            .all(|(low, high)| high - low <= 0.02 * low)
    })
}

/// Returns the rows that no other row is lower than.
fn lowest(rows: &[Row], measure: Measure) -> Vec<usize> {
    let interval = |row: usize| rows[row].interval(measure, rows.len());
    let figure = |row: usize| measure.format(rows[row].median(measure).unwrap());
    let is_lower = |a: usize, b: usize| {
        let is_apart = (interval(a).zip(interval(b))).is_some_and(|(a, b)| a.high < b.low);
        is_apart && !are_close(rows, &[a, b], measure) && figure(a) != figure(b)
    };
    let all = || 0..rows.len();
    all().filter(|&b| !all().any(|a| is_lower(a, b))).collect()
}

fn outcome(rows: &[Row]) -> Outcome {
    let lowest = lowest(rows, Failover);
    let values = |row: usize| rows[row].runs().iter().map(|run| run.values[0]);
    let are_equal = lowest.iter().all(|row| values(*row).eq(values(lowest[0])));
    match are_equal || are_close(rows, &lowest, Failover) {
        _ if rows.len() == 1 => Outcome::Single,
        true if lowest.len() == rows.len() => Outcome::NoEffect,
        true => Outcome::Better(lowest),
        false if lowest.len() == 1 => Outcome::Better(lowest),
        false => Outcome::CannotTell(lowest),
    }
}

#[test]
fn a_verdict_has_the_outcome_that_the_manual_defines_and_hides_no_price() {
    let mut seen = BTreeSet::new();
    for seed in 0..scaled(20_000) {
        let rows = generated(seed);
        let (verdict, expected) = (Verdict::of(&rows), outcome(&rows));
        assert_eq!(verdict.outcome, expected, "seed {seed}: {verdict:?}");
        let winners = match &expected {
            Outcome::Better(winners) => &winners[..],
            _ => &[],
        };
        let best = winners.first().filter(|_| winners.len() == 1);
        assert_eq!(verdict.best(), best.copied(), "seed {seed}");
        seen.insert((expected.name(), winners.len() > 1));

        let is_stuck = |row: &Row| row.median(Failover) == Some(f64::INFINITY);
        let offers_seeds = matches!(expected, Outcome::CannotTell(_)) && !rows.iter().all(is_stuck);
        assert_eq!(verdict.more_seeds.is_some(), offers_seeds, "seed {seed}");
        let seeds = rows[0].runs().len() as u64;
        assert!(verdict.more_seeds.is_none_or(|more| more > seeds));

        let has_price = lowest(&rows, CommitLatency).len() < rows.len();
        let names_price = verdict.headline.contains("commit latency");
        assert_eq!(names_price, has_price, "seed {seed}: {verdict:?}");
        let names_stuck = verdict.details.concat().contains("never recovered");
        assert_eq!(names_stuck, rows.iter().any(|row| row.unrecovered() > 0));
    }
    assert_eq!(seen.len(), 5, "{seen:?}");
}
