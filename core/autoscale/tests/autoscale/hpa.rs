//! The strategy in its place: from an observation to an explained decision.

use quorate_autoscale::hpa::{Hpa, HpaRule, HpaSettings};
use quorate_autoscale::{Decision, StepName, Strategy, StrategyRule};

use crate::fleet::{self, Asked, busy};

fn asked(json: &str) -> Asked {
    let settings: HpaSettings = serde_json::from_str(json).unwrap();
    Asked::new(Strategy::Hpa(Hpa::new(settings).unwrap()), 1, 100)
}

/// Decides on `count` nodes at `cpu` and carries the decision out.
fn step(asked: &mut Asked, (count, cpu): (u32, i64), second: u64) -> Decision {
    let decision = asked.decide(&busy(count, cpu), second);
    if decision.target != decision.current {
        asked.executed(decision.current, decision.target, second);
    }
    decision
}

#[track_caller]
fn assert_decided(decision: &Decision, target: u32, by: HpaRule) {
    fleet::assert_decided(decision, target, StrategyRule::Hpa(by));
}

#[test]
fn a_burst_is_followed_at_once_and_its_end_after_five_minutes() {
    let mut asked = asked("{}");
    let mut step = |fleet, seconds: u64| step(&mut asked, fleet, 1_000 + seconds);
    assert_decided(&step((4, 3_000), 0), 8, HpaRule::ScaleUpLimit);
    // Twelve nodes would do, but 15 were wanted a moment ago.
    assert_decided(&step((8, 1_200), 15), 15, HpaRule::ScaleDownWindow);
    assert_decided(&step((15, 100), 30), 15, HpaRule::ScaleDownWindow);
    // The first recommendation is five minutes old; the second, of 12 nodes, is not.
    assert_eq!(step((15, 100), 300).target, 12);
    assert_decided(&step((12, 100), 315), 2, HpaRule::Target);
}

#[test]
fn a_decision_says_what_bound_it() {
    let mut asked = asked(
        r#"{ "behavior": { "scale_up": { "policies":
            [{ "kind": "pods", "value": 2, "period_micros": 60000000 }] } } }"#,
    );
    assert_eq!(
        step(&mut asked, (4, 950), 500).to_string(),
        "CPU is at 95%, above the target of 80%: adding 1 node (4 to 5)."
    );
    let decision = step(&mut asked, (5, 1_900), 510);
    assert_eq!(decision.target, 6);
    let line = decision.to_string();
    let expected = "CPU is at 190%, above the target of 80%: adding 1 node (5 to 6) and no more, \
                    because the scale-up rate limits the fleet to 6 nodes";
    assert!(line.starts_with(expected), "{line}");
    let binding = decision.steps().into_iter().find(|step| step.binding);
    assert_eq!(binding.unwrap().name, StepName::RateLimited);
}

#[test]
fn the_flag_of_the_controller_fills_in_the_window_that_a_behavior_leaves_out() {
    let target = |json: &str| step(&mut asked(json), (10, 100), 0).target;
    assert_eq!(target(r#"{ "behavior": {} }"#), 10);
    let flag = r#"{ "behavior": {}, "downscale_stabilization_micros": 0 }"#;
    assert_eq!(target(flag), 2);
}
