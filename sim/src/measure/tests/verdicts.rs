//! What a verdict says first, and in which words, for rows with chosen values.

use super::rows::row_of;
use crate::measure::{Change, Outcome, Verdict};

/// Compares rows, each given by its value, its shortest failover and its commit latency. The failovers of a row's 20
/// runs are `step` apart.
fn verdict(path: &str, step: f64, rows: &[(&str, f64, f64)]) -> Verdict {
    let row = |&(value, first, latency): &(&str, f64, f64)| {
        let values = (0..20).map(|run| [first + step * f64::from(run), 0.0, latency]);
        row_of(Change::new(path, value), values)
    };
    let verdict = Verdict::of(&rows.iter().map(row).collect::<Vec<_>>());
    for text in verdict.details.iter().chain([&verdict.headline]) {
        let has_vague_word = ["It ", "Its ", "They ", "seed"]
            .iter()
            .any(|it| text.contains(it));
        assert!(!has_vague_word, "{text}");
    }
    verdict
}

#[test]
fn a_negligible_difference_is_no_effect_and_needs_no_more_runs() {
    let with = |second| verdict("/voters", 0.000_1, &[("3", 1.0, 0.1), ("5", second, 0.1)]);
    for close in [with(1.000_2), with(1.015)] {
        assert!(close.headline.contains("no noticeable effect"), "{close:?}");
        assert_eq!((close.outcome, close.more_seeds), (Outcome::NoEffect, None));
    }
    assert_eq!(with(1.03).best(), Some(0));
    let rows = [("3", 2.0, 0.1), ("5", 1.0, 0.1), ("7", 1.001, 0.1)];
    let tie = verdict("/voters", 0.000_1, &rows);
    assert_eq!(
        (tie.outcome, tie.more_seeds),
        (Outcome::Better(vec![1, 2]), None)
    );
}

#[test]
fn a_headline_starts_with_what_the_runs_do_show() {
    let rows = [("a", 1.0, 0.095), ("b", 1.01, 0.095), ("c", 1.02, 0.164)];
    let headline = verdict("/cluster/leader", 0.01, &rows).headline;
    let start = "The commit latency is highest with the leader in c: 164 ms, against 95 ms. These runs cannot tell";
    assert!(headline.starts_with(start), "{headline}");
    let rows = [("3", 1.4, 0.1), ("5", 1.0, 0.1), ("7", 1.01, 0.1)];
    assert_eq!(
        verdict("/voters", 0.01, &rows).headline,
        "The median failover time is highest with 3 nodes: 1.49 s, against 1.09 s. \
         These runs cannot tell 5 nodes and 7 nodes apart in their median failover time."
    );
}

#[test]
fn the_worst_fault_is_first_in_the_headline_and_last_in_the_list() {
    let rows = [
        ("leader", 2.0, 0.1),
        ("region", 3.0, 0.1),
        ("kill", 0.3, 0.1),
        ("pause", 1.0, 0.1),
    ];
    let Verdict {
        headline, details, ..
    } = verdict("/cluster/fault", 0.0, &rows);
    let start = "The median failover time is highest with a silent region: 3.00 s";
    assert!(headline.starts_with(start), "{headline}");
    assert_eq!(
        details[0],
        "The median failover time is higher at 1.00 s with a pause and 2.00 s with a silent leader, \
         and highest at 3.00 s with a silent region."
    );
}

#[test]
fn most_runs_are_not_called_every_run() {
    let values = [1.0, f64::INFINITY, f64::INFINITY].map(|value| [value, 0.0, 0.1]);
    let row = row_of(Change::new("/voters", "3"), values.into_iter());
    assert_eq!(
        Verdict::of(&[row]).headline,
        "In most runs, the cluster never recovers."
    );
}

#[test]
fn runs_without_a_failover_have_no_failover_time() {
    let rows = [("3", 0.0, 0.1), ("5", 0.0, 0.1)];
    for count in [1, 2] {
        assert_eq!(
            verdict("/voters", 0.0, &rows[..count]).headline,
            "No run had a failover, because the leader kept its majority."
        );
    }
}

#[test]
fn a_row_without_a_failover_is_named_as_such() {
    let rows = [("a", 0.0, 0.1), ("b", 1.0, 0.1)];
    assert_eq!(
        verdict("/cluster/leader", 0.0, &rows).headline,
        "The median failover time is lowest with the leader in a: no failover."
    );
}

#[test]
fn a_row_that_never_recovers_has_no_time_in_a_sentence() {
    let rows = [("3", f64::INFINITY, 0.1), ("5", 1.0, 0.1), ("7", 2.0, 0.1)];
    assert_eq!(
        verdict("/voters", 0.0, &rows).details[0],
        "The median failover time is higher at 2.00 s with 7 nodes, and infinite with 3 nodes."
    );
}

#[test]
fn a_headline_is_split_after_its_first_sentence_and_not_within_a_name() {
    let rows = [("St. Louis", 1.0, 0.2), ("Oslo", 2.0, 0.1)];
    assert_eq!(
        verdict("/cluster/leader", 0.0, &rows).split_headline(),
        (
            "The median failover time is lowest with the leader in St. Louis: 1.00 s.",
            "But it is worse in its commit latency."
        )
    );
}
