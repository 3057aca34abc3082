//! A timeline agrees with a comparison.

use quorate_advisor::comparison::{ComparisonOptions, Recording, Timeline, explain};
use quorate_traces::Refinement;

use super::support::{compared, contenders};

#[test]
fn scores_and_decisions_equal_those_of_a_comparison_across_checkpoints_and_gaps() {
    let minutes = (0..9_000_u64).filter(|minute| minute % 1_000 != 7);
    let rows: Vec<_> = minutes
        .map(|it| format!("{},{}", 1_750_000_020 + 60 * it, it % 97 * (it % 13)))
        .collect();
    let trace = quorate_recordings::parse("gaps", &rows.join("\n")).unwrap();
    let recording = Recording::new(&trace, Refinement::default()).unwrap();
    let comparison = compared(&trace, ComparisonOptions::default());
    for (contender, run) in contenders().iter().zip(&comparison.policies) {
        let mut timeline = Timeline::new(&trace, comparison.model, contender).unwrap();
        while timeline.advance(&trace) {}
        assert_eq!(timeline.score(), run.score);
        assert_eq!(timeline.oracle(&trace), comparison.oracle);
        let overloaded = timeline.supply().iter().filter(|it| it.is_overloaded());
        assert_eq!(overloaded.count() as u64, run.score.minutes);
        for tick in [0, 8_191, 8_192, rows.len() - 1, rows.len()] {
            let expected = explain(&recording, comparison.model, contender, tick as u64).ok();
            assert_eq!(timeline.decision(&trace, tick), expected, "tick {tick}");
        }
    }
}
