//! The group on a fleet of nodes, through `decide`.

use quorate_autoscale::step_scaling::{
    AdjustmentType, Alarm, Bands, Comparison, StepAdjustment, StepPolicy, StepScaling,
    StepScalingError, StepScalingRule, StepScalingSettings,
};
use quorate_autoscale::{Decision, Metric, NodeState, Observation, Signal, Strategy, StrategyRule};
use quorate_base::Micros;

use crate::fleet::{self, Asked, at, busy, nodes, silent};

fn asked(settings: StepScalingSettings) -> Asked {
    let scaling = StepScaling::new(settings).unwrap();
    Asked::new(Strategy::StepScaling(scaling), 2, 30)
}

#[track_caller]
fn assert_decided(decision: &Decision, target: u32, by: StepScalingRule) {
    fleet::assert_decided(decision, target, StrategyRule::StepScaling(by));
}

#[test]
fn the_worked_example_as_a_policy() {
    let asked = asked(StepScalingSettings::default());
    let first = |cpu, ready| asked.first(&busy(ready, cpu));
    assert_decided(&first(599, 10), 10, StepScalingRule::NoAlarm);
    assert_decided(&first(600, 10), 11, StepScalingRule::Band);
    assert_decided(&first(700, 11), 14, StepScalingRule::Band);
    assert_decided(&first(400, 14), 13, StepScalingRule::Band);
    assert_decided(&first(300, 13), 10, StepScalingRule::Band);
    assert_decided(&first(990, 28), 30, StepScalingRule::MaxSize);
    assert_eq!(
        first(720, 10).to_string(),
        "The metric of alarm 1 is at 0.72, 0.12 above its threshold (in band 2): \
         adding 3 nodes (10 to 13)."
    );
}

#[test]
fn what_warms_up_is_not_ordered_twice_and_keeps_all_nodes() {
    let mut asked = asked(StepScalingSettings::default());
    asked.executed(10, 11, 100);
    let one_starts = |cpu| {
        let ready = nodes(1, 10, NodeState::Ready, Metric::Fresh(cpu));
        let starting = nodes(100, 1, NodeState::Starting, Metric::Absent);
        Observation::new(vec![ready, starting]).unwrap()
    };
    let mut decide = |observation, second| asked.decide(&observation, second);
    assert_decided(
        &decide(one_starts(620), 160),
        11,
        StepScalingRule::InProgress,
    );
    assert_decided(&decide(one_starts(700), 220), 13, StepScalingRule::Band);
    assert_decided(&decide(busy(11, 300), 399), 11, StepScalingRule::WarmingUp);
    assert_decided(&decide(busy(11, 300), 400), 8, StepScalingRule::Band);
}

#[test]
fn a_cooldown_holds_every_policy() {
    let mut asked = asked(StepScalingSettings {
        instance_warmup: Micros::ZERO,
        cooldown: at(300),
        ..StepScalingSettings::default()
    });
    asked.executed(10, 11, 100);
    let mut decide = |second| asked.decide(&busy(11, 990), second);
    assert_decided(&decide(399), 11, StepScalingRule::Cooldown);
    assert_decided(&decide(400), 14, StepScalingRule::Band);
}

#[test]
fn of_several_alarms_the_largest_capacity_wins() {
    let exact = |signal, capacity| StepPolicy {
        signal,
        alarm: Alarm {
            threshold: 0,
            comparison: Comparison::AtOrAbove,
            evaluation_periods: 1,
        },
        adjustment_type: AdjustmentType::ExactCapacity,
        bands: Bands::new(vec![StepAdjustment {
            lower_bound: Some(0),
            upper_bound: None,
            adjustment: capacity,
        }])
        .unwrap(),
        min_adjustment_magnitude: 0,
    };
    let asked = asked(StepScalingSettings {
        policies: vec![
            exact(Signal::Cpu, 5),
            exact(Signal::Cpu, 9),
            exact(Signal::Memory, 20),
        ],
        ..StepScalingSettings::default()
    });
    assert_decided(&asked.first(&busy(10, 500)), 9, StepScalingRule::Band);
}

#[test]
fn without_data_no_alarm_is_on() {
    let asked = asked(StepScalingSettings::default());
    // One node is below the smallest group, and bringing it there is the guards' business.
    assert_decided(&asked.first(&silent(1)), 2, StepScalingRule::MissingData);
}

#[test]
fn settings_that_make_no_sense_are_refused() {
    let mut settings = StepScalingSettings::default();
    settings.policies[1].adjustment_type = AdjustmentType::ExactCapacity;
    let negative = StepScaling::new(settings.clone()).unwrap_err();
    assert_eq!(negative, StepScalingError::NegativeCapacity { policy: 1 });
    assert!(negative.to_string().contains("policies[1]"));
    settings.policies.clear();
    let none = StepScaling::new(settings).unwrap_err();
    assert_eq!(none, StepScalingError::Policies(0));
}
