//! The sentences and the steps that explain a decision.

use quorate_autoscale::Strategy;

use crate::fleet::busy;
use crate::quorate_strategy::Asked;

#[test]
fn every_stage_has_a_step() {
    let mut asked = Asked::new();
    asked.tick(6_000, 0, 10);
    let steps = asked.tick(6_000, 1_400, 6).steps();
    let lines = steps.iter().map(|step| {
        let mark = if step.binding { "* " } else { "" };
        format!("{mark}{}: {} = {}", step.name, step.detail, step.value)
    });
    assert_eq!(
        lines.collect::<Vec<_>>(),
        [
            "Demand: the served work needs 7.5 nodes at 80% utilization; queue growth +1.7 = 9.2",
            "Forecast: a peak of 9.2 nodes within 180 s, mainly by its recent level; usually off by 0.4 nodes = 9.2",
            "* Band: the lower edge follows the backlog = 11 to 12",
            "Stabilized: the fleet is below the band; the recent peak needs 10 nodes = 11",
        ]
    );
}

#[test]
fn each_kind_of_decision_has_its_sentence() {
    let mut asked = crate::fleet::Asked::new(Strategy::of_kind("quorate").unwrap(), 1, 100);
    let mut sentences = Vec::new();
    let (mut second, mut size) = (0, 10);
    for (count, cpu, times) in [
        (10, 900, 1),
        (13, 692, 40),
        (15, 600, 1),
        (30, 300, 1),
        (30, 300, 13),
        (10, 1_000, 1),
    ] {
        if size != count {
            asked.executed(std::mem::replace(&mut size, count), count, second);
        }
        let decisions = (0..times).map(|_| {
            second += 15;
            asked.decide(&busy(count, cpu), second)
        });
        sentences.push(decisions.last().unwrap().to_string());
    }
    assert_eq!(
        sentences,
        [
            "The load needs 11.2 nodes, or 13 with headroom: adding 3 nodes (10 to 13).",
            "The load calls for 13 to 14 nodes: keeping 13 nodes.",
            "The load calls for 13 to 14 nodes: keeping 15 nodes, because the load may rise again (900 s left).",
            "The load calls for 13 to 14 nodes: keeping 30 nodes, because the load may rise again (195 s left).",
            "The load calls for 13 nodes: removing 17 nodes (30 to 13).",
            "The nodes are full, so the load is estimated at 25.0 nodes, above the forecast of 16.4: \
             adding 17 nodes (10 to 27).",
        ]
    );
}
