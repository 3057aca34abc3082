//! The statistics of rows with chosen values, and their exports.

use quorate_base::Micros;

use crate::measure::Measure::{Failover, NeedlessElections, Overload};
use crate::measure::export::command;
use crate::measure::{
    Change, Measure, Outcome, Row, Run, Subject, Verdict, csv, highest_percentile,
    shared_percentile,
};
use crate::seeds::{Measurement, Period};

const NEVER: f64 = f64::INFINITY;

/// A row whose seeds, from 1, have these values for the failover and for needless elections.
fn row(values: impl IntoIterator<Item = impl Into<f64>>) -> Row {
    let values = values.into_iter().map(Into::into);
    row_of(
        Change::new("/name", "=a,\"b\""),
        values.map(|value| [value, value, 0.25]),
    )
}

/// A row on elections whose seeds, from 1, have these values.
pub(super) fn row_of(change: Change, values: impl Iterator<Item = [f64; 3]>) -> Row {
    let mut row = Row::new(Subject::Elections, vec![change]);
    for (values, seed) in values.zip(1..) {
        row.add(Run {
            overview: Measurement {
                seed,
                finding: None,
                time_without_leader: Micros::ZERO,
                longest_without_leader: Period::default(),
                longest_divergence: Period::default(),
            },
            values: values.into(),
            watch_from: Micros::ZERO,
            watch_until: Micros::ZERO,
            ended_at: Micros::from_secs(3_600),
            never_caught_up: false,
        });
    }
    row
}

#[test]
fn a_percentile_needs_a_run_above_it() {
    assert_eq!(row(1..=200).percentile(Failover, 99), Some(198.0));
    assert_eq!(row(1..=100).percentile(Failover, 99), Some(99.0));
    assert_eq!(row(1..=99).percentile(Failover, 99), None);
    assert_eq!(row([4, 1, 3, 2]).median(Failover), Some(2.0));
    assert_eq!(row([1]).median(Overload), None);
    assert_eq!(
        [9, 10, 19, 20, 99, 100].map(highest_percentile),
        [50, 90, 90, 95, 95, 99]
    );
    assert_eq!(row([0, 0, 0, 100]).typical(NeedlessElections), Some(25.0));
}

#[test]
fn runs_without_a_failover_support_no_percentile_of_its_time() {
    let few = row([0; 80].into_iter().chain(1..=20));
    assert_eq!(
        [95, 99].map(|percent| few.percentile(Failover, percent)),
        [Some(19.0), None]
    );
    assert_eq!(few.percentile(NeedlessElections, 99), Some(19.0));
    assert_eq!(shared_percentile(&[row(1..=100), few]), 95);
}

#[test]
fn runs_that_never_recover_are_the_worst() {
    let row = row([1.0, NEVER, NEVER]);
    assert_eq!((row.median(Failover), row.unrecovered()), (Some(NEVER), 2));
    assert_eq!(row.worst(Failover).map(Run::seed), Some(2));
}

#[test]
fn a_verdict_tells_a_winner_from_too_few_seeds_and_from_no_effect() {
    let from = |first: u32, runs: u32| row(first..first + runs);
    let outcome = |rows: &[Row]| Verdict::of(rows).outcome;
    assert_eq!(
        outcome(&[from(50, 20), from(1, 20)]),
        Outcome::Better(vec![1])
    );
    assert_eq!(outcome(&[from(1, 20), from(1, 20)]), Outcome::NoEffect);
    assert_eq!(
        outcome(&[from(1, 20), from(1, 20), from(50, 20)]),
        Outcome::Better(vec![0, 1])
    );
    assert_eq!(
        outcome(&[row([NEVER; 20]), from(1, 20)]),
        Outcome::Better(vec![1])
    );
    assert_eq!(
        outcome(&[from(50, 4), from(1, 4)]),
        Outcome::CannotTell(vec![0, 1])
    );

    let close = Verdict::of(&[from(1, 20), from(50, 20), from(3, 20)]);
    assert_eq!(
        (close.outcome, close.more_seeds),
        (Outcome::CannotTell(vec![0, 2]), Some(200))
    );
    assert!(
        close.details[1].starts_with("The median failover time is highest at 59 s"),
        "{:?}",
        close.details
    );
}

#[test]
fn more_rows_widen_each_interval() {
    let ends = |rows| {
        let interval = row(1..=200).interval(Failover, rows).unwrap();
        (interval.low, interval.high)
    };
    assert_eq!(
        [1, 3, 100].map(ends),
        [(82.0, 119.0), (80.0, 121.0), (73.0, 128.0)]
    );
}

#[test]
fn a_headline_admits_a_worse_tail_and_runs_that_never_recover() {
    let erratic = (0..200).map(|run| if run < 150 { 1.0 } else { NEVER });
    let headline = Verdict::of(&[row(erratic), row([2; 200])]).headline;
    assert!(headline.ends_with(
        "But it is worse in its 90th percentile of the failover time and not all of its runs recover."
    ), "{headline}");
}

#[test]
fn values_are_formatted_and_read_with_their_units() {
    let texts = [0.0, 0.14, 0.9996, 2.5, 120.0, NEVER].map(|value| Failover.format(value));
    assert_eq!(
        texts,
        ["0 s", "140 ms", "1.00 s", "2.50 s", "120 s", "never"]
    );
    assert_eq!(Measure::Tombstones.format(1_080_000.0), "1,080,000");
    assert_eq!(Measure::Memory.format(12_345.0), "12.3 kB");
    assert_eq!(Measure::Memory.parse("1.5MB"), Some(1.5e6));
    assert_eq!(
        ["400ms", "2", "2MB", "NaN"].map(|text| Failover.parse(text)),
        [Some(0.4), Some(2.0), None, None]
    );
}

#[test]
fn text_stays_text_in_a_spreadsheet_and_in_a_shell() {
    let expected = "/name,seed,failover_s,needless_elections_per_h,commit_latency_s,invariant\n\
        \"'=a,\"\"b\"\"\",1,1.5,1.5,0.25,\n\"'=a,\"\"b\"\"\",2,inf,inf,0.25,\n";
    assert_eq!(csv(&[row([1.5, NEVER])]), expected);
    let compared = [Change::new("/name", "a,b"), Change::new("/name", "$c")];
    assert_eq!(
        command(
            Subject::Merges,
            Some("it's.json"),
            &[Change::new("/voters", "3")],
            &compared,
            9
        ),
        r#"quorate run 'it'\''s.json' --measure merges --seeds 9 --set /voters=3 --sweep '/name=["a,b","$c"]'"#
    );
    assert_eq!(Change::sweep(r#"/name=["a,b","$c"]"#).unwrap(), compared);
}
