//! The measures on generated clusters, against relations that need no expected value, and on chosen ones.
//!
//! With `--nocapture`, each relation prints its count and its worst case.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod calculation;
mod cases;
mod descriptions;
mod generated;
mod relations;

use std::ops::Range;

use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Question, Row, Source, Subject, run};

/// Returns a question about a described cluster.
fn about(subject: Subject, description: &str) -> Question {
    let source = Source::Cluster(description.parse().unwrap());
    Question { subject, source }
}

/// Reads changes such as `/voters=3 /raft/pre_vote=false`.
fn changes(text: &str) -> Vec<Change> {
    let words = text.split_whitespace();
    words.map(|word| word.parse().unwrap()).collect()
}

fn prepared(question: &Question, text: &str) -> Scenario {
    question.prepare(&changes(text)).unwrap().scenario
}

/// Measures a scenario with each of the seeds. `name` has the changes that distinguish its row.
fn measured(subject: Subject, scenario: &Scenario, name: &str, seeds: Range<u64>) -> Row {
    let mut row = Row::new(subject, changes(name));
    for seed in seeds {
        let mut scenario = scenario.clone();
        scenario.seed = seed;
        let run = run(subject, scenario, None).unwrap();
        assert_eq!(run.overview.finding, None, "seed {seed}");
        row.add(run);
    }
    row
}
