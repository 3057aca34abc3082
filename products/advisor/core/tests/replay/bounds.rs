//! Advice within a minimum and a maximum that the user gives.

use quorate_advisor::study::{Findings, Inputs, Proposal, Tuning};
use quorate_recordings::Choices;

use crate::pods::{advise, declared, manifest, open, table};

fn advise_within(csv: &str, manifest: &str, min: Option<u32>, max: Option<u32>) -> Findings {
    let mut inputs = Inputs::default();
    (inputs.min_nodes, inputs.max_nodes) = (min, max);
    let (trace, study) = open(csv, &Choices::default(), manifest, &inputs).unwrap();
    Tuning::new(&study, &trace, Some("web"))
        .unwrap()
        .advice_only()
        .finish()
}

/// The first proposal, after a check that its figures are those of its manifest.
fn checked<'a>(csv: &str, findings: &'a Findings) -> &'a Proposal {
    let first = findings.advice.as_ref().unwrap().proposals().next();
    let (_, proposal) = first.unwrap_or_else(|| panic!("{:?}", findings.headline));
    let written = proposal.manifest.as_ref().unwrap();
    let (trace, study) = open(csv, &Choices::default(), written, &Inputs::default()).unwrap();
    let replayed = Tuning::new(&study, &trace, None).unwrap().finish();
    assert_eq!(
        proposal.whole.largest_fleet,
        replayed.frontiers[0].current.largest_fleet
    );
    let difference =
        proposal.whole.billed_node_hours - replayed.frontiers[0].current.billed_node_hours;
    assert!(difference.abs() < 0.01, "{difference}");
    proposal
}

#[test]
fn a_minimum_is_lowered_no_further_than_the_given_one() {
    let csv = table("cpu_cores", |_| "0.05".into());
    let findings = advise_within(&csv, &manifest("50", 400, [8, 20]), Some(4), None);
    assert_eq!(checked(&csv, &findings).summary, "minimum 8 → 4");
}

#[test]
fn a_proposal_moves_todays_bounds_into_the_given_ones() {
    let csv = table("cpu_cores", |_| "2".into());
    let today = declared(&manifest("30", 400, [2, 60]), 400);
    let findings = advise_within(&csv, &today, Some(4), Some(40));
    let bounds = checked(&csv, &findings).policy.bounds();
    assert_eq!((bounds.min_nodes(), bounds.max_nodes()), (4, 40));
}

#[test]
fn a_maximum_is_raised_no_further_than_the_given_one() {
    let csv = table("cpu_cores,replicas", |_| "2,8".into());
    let findings = advise_within(&csv, &manifest("50", 400, [2, 8]), None, Some(15));
    assert_eq!(checked(&csv, &findings).summary, "maximum 8 → 15");
    assert!(
        findings.headline[0].ends_with("and costs 87% more."),
        "{:?}",
        findings.headline
    );
}

#[test]
fn the_given_bounds_change_neither_today_nor_the_check_of_the_replay() {
    for (cells, min, max) in [
        ("0.2,2", Some(4), None),
        ("2,8", None, Some(8)),
        ("2,8", None, Some(5)),
    ] {
        let csv = table("cpu_cores,replicas", |_| cells.into());
        let manifest = manifest("50", 400, [2, 8]);
        let [free, bounded] = [
            advise(&csv, &manifest),
            advise_within(&csv, &manifest, min, max),
        ];
        assert_eq!(bounded.fit, free.fit, "{min:?} {max:?}");
        assert_eq!(
            bounded.advice.unwrap().today,
            free.advice.unwrap().today,
            "{min:?} {max:?}"
        );
    }
}
