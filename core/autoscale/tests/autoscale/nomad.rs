//! The autoscaler on a fleet of nodes, through `decide`.

use quorate_autoscale::nomad::{
    Check, FixedValue, Nomad, NomadCheck, NomadError, NomadRule, NomadSettings, OnError,
    StrategyError, TargetValue, Tier, TierChange,
};
use quorate_autoscale::{
    Decision, Metric, NodeSample, NodeState, Observation, Signal, Strategy, StrategyRule,
};

use crate::fleet::{self, Asked, at, busy, nodes, silent};

fn asked(settings: NomadSettings) -> Asked {
    Asked::new(Strategy::Nomad(Nomad::new(settings).unwrap()), 1, 20)
}

fn checks(checks: Vec<NomadCheck>) -> NomadSettings {
    NomadSettings {
        checks,
        ..NomadSettings::default()
    }
}

fn target(signal: Signal, target: f64) -> NomadCheck {
    NomadCheck::new(signal, Check::TargetValue(TargetValue::new(target)))
}

#[track_caller]
fn assert_decided(decision: &Decision, target: u32, by: NomadRule) {
    fleet::assert_decided(decision, target, StrategyRule::Nomad(by));
}

#[test]
fn a_fleet_follows_its_target_between_cooldowns() {
    let mut asked = asked(NomadSettings::default());
    let up = asked.decide(&busy(4, 910), 100);
    assert_decided(&up, 6, NomadRule::TargetValue);
    assert_eq!(
        up.to_string(),
        "Check 1 measures 0.91 and asks for a size of 6 (scaling up because factor is 1.300000): \
         adding 2 nodes (4 to 6)."
    );
    // Nothing was carried out, so nothing cools down.
    assert_decided(&asked.decide(&busy(4, 980), 110), 6, NomadRule::TargetValue);
    asked.executed(4, 6, 110);
    assert_decided(&asked.decide(&busy(6, 980), 410), 6, NomadRule::Cooldown);
    assert_decided(&asked.decide(&busy(6, 980), 411), 9, NomadRule::TargetValue);
    assert_decided(&asked.decide(&busy(6, 700), 411), 6, NomadRule::NoChange);
}

#[test]
fn the_cooldowns_of_both_directions_differ() {
    let mut asked = asked(NomadSettings {
        cooldown_on_scale_up: at(30),
        ..NomadSettings::default()
    });
    asked.executed(4, 6, 100);
    assert_decided(&asked.decide(&busy(6, 910), 131), 8, NomadRule::TargetValue);
    asked.executed(6, 5, 140);
    assert_decided(&asked.decide(&busy(5, 910), 171), 5, NomadRule::Cooldown);
}

#[test]
fn the_safest_check_wins_and_counts_are_capped() {
    let asked = asked(checks(vec![
        target(Signal::Cpu, 0.7),
        target(Signal::Memory, 0.5),
    ]));
    let decide = |cpu, memory| {
        let node = NodeSample {
            memory: Metric::Fresh(memory),
            ..nodes(1, 8, NodeState::Ready, Metric::Fresh(cpu))
        };
        asked.first(&Observation::new(vec![node]).unwrap())
    };
    assert_decided(&decide(100, 750), 12, NomadRule::TargetValue);
    assert_decided(&decide(100, 500), 8, NomadRule::NoChange);
    assert_decided(&decide(100, 250), 4, NomadRule::TargetValue);
    assert_decided(&decide(7_000, 500), 20, NomadRule::Limits);
}

#[test]
fn a_tier_waits_for_enough_samples_of_its_window() {
    let tier = Tier {
        lower_bound: Some(0.8),
        upper_bound: None,
        change: TierChange::Delta(2),
        within_bounds_trigger: 3,
    };
    let mut asked = asked(checks(vec![NomadCheck {
        query_window: at(30),
        ..NomadCheck::new(Signal::Cpu, Check::Threshold(tier))
    }]));
    let mut target = |second, cpu| asked.decide(&busy(4, cpu), second).target;
    assert_eq!(target(100, 900), 4);
    assert_eq!(target(110, 900), 4);
    assert_eq!(target(110, 900), 4, "the same moment is one sample");
    assert_eq!(target(120, 700), 4);
    assert_eq!(target(130, 800), 6);
    assert_eq!(target(141, 800), 4, "the first two are too old");
}

#[test]
fn a_source_with_its_own_samples_does_not_depend_on_the_evaluations() {
    let sampled = |window, within_bounds_trigger| {
        let tier = Tier {
            lower_bound: Some(0.8),
            upper_bound: None,
            change: TierChange::Delta(2),
            within_bounds_trigger,
        };
        let check = NomadCheck {
            query_window: at(window),
            ..NomadCheck::new(Signal::Cpu, Check::Threshold(tier))
        };
        let nomad = Nomad::new(checks(vec![check])).unwrap();
        let nomad = nomad.with_sample_interval(at(1));
        let saved = serde_json::to_string(&nomad).unwrap();
        assert_eq!(serde_json::from_str::<Nomad>(&saved).unwrap(), nomad);
        Asked::new(Strategy::Nomad(nomad), 1, 20)
    };
    let mut asked = sampled(60, 30);
    let mut target = |second, cpu| asked.decide(&busy(4, cpu), second).target;
    assert_eq!(target(100, 700), 4);
    assert_eq!(target(129, 900), 4);
    assert_eq!(target(130, 900), 6);
    assert_eq!(target(161, 700), 6, "101 s is still in the window");
    assert_eq!(target(162, 700), 4);
    assert_eq!(target(462, 900), 6, "one value stands for a whole row");
    // The window holds more evaluations than the state keeps values.
    let mut asked = sampled(1_800, 1_000);
    for step in 0..=100 {
        let decision = asked.decide(
            &busy(4, if step == 0 { 700 } else { 900 }),
            2_000 + 10 * step,
        );
        assert_eq!(decision.target, if step < 100 { 4 } else { 6 }, "{step}");
    }
}

#[test]
fn a_check_without_data_ends_the_evaluation_unless_it_is_ignored() {
    let with = |on_error| {
        let blind = NomadCheck {
            on_error,
            ..target(Signal::Memory, 0.5)
        };
        asked(checks(vec![target(Signal::Cpu, 0.7), blind])).first(&busy(4, 910))
    };
    assert_decided(&with(None), 4, NomadRule::FailedCheck);
    assert_decided(&with(Some(OnError::Fail)), 4, NomadRule::FailedCheck);
    assert_decided(&with(Some(OnError::Ignore)), 6, NomadRule::TargetValue);
    for (on_check_error, rule) in [
        (OnError::Fail, NomadRule::FailedCheck),
        (OnError::Ignore, NomadRule::MissingData),
    ] {
        let asked = asked(NomadSettings {
            on_check_error,
            ..NomadSettings::default()
        });
        assert_decided(&asked.first(&silent(4)), 4, rule);
    }
}

/// As it is written in a policy of Nomad, and as older versions of this program stored it.
#[test]
fn the_cooldown_after_a_way_up_is_the_other_one_if_it_is_left_out() {
    let read = |text: &str| serde_json::from_str::<NomadSettings>(text).unwrap();
    let cooldowns = |text: &str| {
        let settings = read(text);
        (settings.cooldown, settings.cooldown_on_scale_up)
    };
    assert_eq!(
        cooldowns(r#"{"cooldown_micros": 60000000}"#),
        (at(60), at(60))
    );
    assert_eq!(
        cooldowns(r#"{"cooldown_micros": 60000000, "cooldown_on_scale_up_micros": 300000000}"#),
        (at(60), at(300))
    );
    assert_eq!(
        cooldowns(r#"{"cooldown_on_scale_up_micros": 30000000}"#),
        (at(300), at(30))
    );
    assert_eq!(read("{}"), NomadSettings::default());
    for text in ["{}", r#"{"cooldown_micros": 60000000}"#] {
        let settings = read(text);
        assert_eq!(read(&serde_json::to_string(&settings).unwrap()), settings);
    }
    let error = serde_json::from_str::<NomadSettings>(r#"{"cooldown": 60}"#).unwrap_err();
    assert!(
        error.to_string().contains("unknown field `cooldown`"),
        "{error}"
    );
}

#[test]
fn a_fixed_value_needs_no_samples() {
    let fixed = Check::FixedValue(FixedValue { fixed: 7 });
    let asked = asked(checks(vec![NomadCheck::new(Signal::Cpu, fixed)]));
    assert_decided(&asked.first(&silent(4)), 7, NomadRule::FixedValue);
}

#[test]
fn settings_that_make_no_sense_are_refused() {
    let none = Nomad::new(checks(Vec::new())).unwrap_err();
    assert_eq!(none, NomadError::Checks(0));
    let error = Nomad::new(checks(vec![target(Signal::Cpu, f64::NAN)])).unwrap_err();
    let expected = NomadError::Strategy {
        check: 0,
        error: StrategyError::NotFinite,
    };
    assert_eq!(error, expected);
    assert!(error.to_string().contains("checks[0]"));
}
