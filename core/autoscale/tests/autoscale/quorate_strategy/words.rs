//! The record in words.

use crate::quorate_strategy::Asked;

fn details(record: &quorate::autoscale::quorate::QuorateRecord) -> Vec<String> {
    let mark = |binding| if binding { "* " } else { "" };
    record
        .steps()
        .iter()
        .map(|step| {
            format!(
                "{}{}: {} = {}",
                mark(step.binding),
                step.name,
                step.detail,
                step.value
            )
        })
        .collect()
}

#[test]
fn every_number_of_the_chain_can_be_read() {
    let mut asked = Asked::new();
    asked.tick(6_000, 0, 10);
    asked.tick(6_400, 0, 10);
    asked.tick(6_000, 1_412, 6);
    let record = asked.tick(6_000, 1_000, 12);
    assert_eq!(
        details(&record),
        [
            "Demand: 6.00 nodes of work served, queue growth -0.41 = 5.58",
            "Forecast: forecast 6.17, actual 5.58; typical error 0.01; level 6.27, \
             trend +0.01 per minute, looking 120 s ahead = 6.30",
            "Headroom: the base headroom of 0.73 covers the 0.01 needed for forecast error = +0.73",
            "Mode: the service level was missed: +0.31 for another 540 s; \
             +0.10 to drain the queue = +0.41",
            "Winner: 7.44 nodes of work at 80% utilization = 10",
            "* Stabilized: scale-in looks back 180 s: no recent need was larger; \
             11 needed with the scale-in margin = 11",
        ]
    );
    assert_eq!(
        record.evidence(),
        "demand is 5.58 nodes, or 7.44 with forecast and headroom, which needs 10 nodes \
         at 80% utilization"
    );
}

#[test]
fn the_hold_says_what_it_waits_for() {
    let mut asked = Asked::new();
    asked.tick(8_000, 0, 10);
    asked.tick(1_000, 0, 12);
    let record = asked.tick(1_000, 0, 12);
    let held = details(&record).pop().unwrap();
    assert_eq!(
        held,
        "* Stabilized: scale-in looks back 180 s: 12 nodes were needed 120 s ago; \
         6 needed with the scale-in margin = 12"
    );
    assert!(
        record
            .evidence()
            .ends_with("; 12 nodes were needed 120 s ago")
    );
    assert_eq!(record.rule.to_string(), "the scale-in delay");
}
