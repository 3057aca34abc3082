//! The autoscaler on a fleet of nodes, through `decide`.

use std::assert_matches;
use std::collections::BTreeMap;
use std::ops::Range;

use quorate_autoscale::kpa::{
    Kpa, KpaError, KpaRecord, KpaRule, KpaSettings, Mode, Percentage, SpecError,
};
use quorate_autoscale::{
    BindingRule, Bounds, Decision, GuardReason, Guards, Metric, MetricName, Observation, Policy,
    Signal, Strategy, StrategyRecord, StrategyRule,
};

use crate::fleet::{self, Asked, at, busy, silent};

fn asked(settings: KpaSettings, min_nodes: u32) -> Asked {
    let strategy = Strategy::Kpa(Kpa::new(settings).unwrap());
    Asked::new(strategy, min_nodes, 100)
}

/// `ready` nodes, and work of the fleet as a whole.
fn working(ready: u32, served: i64, backlog: i64) -> Observation {
    let metric = |name: &str, value| (MetricName::new(name).unwrap(), Metric::Fresh(value));
    let metrics = BTreeMap::from([metric("served", served), metric("backlog", backlog)]);
    let nodes = if ready == 0 {
        Vec::new()
    } else {
        silent(ready).nodes().to_vec()
    };
    Observation::with_metrics(nodes, metrics).unwrap()
}

#[track_caller]
fn assert_decided(decision: &Decision, target: u32, by: KpaRule) {
    fleet::assert_decided(decision, target, StrategyRule::Kpa(by));
}

fn record(decision: &Decision) -> KpaRecord {
    match decision.chain.strategy {
        StrategyRecord::Kpa(record) => record,
        _ => unreachable!("{decision}"),
    }
}

/// Runs an evaluation every two seconds and returns the last decision.
fn run(asked: &mut Asked, seconds: Range<u64>, observation: &Observation) -> Decision {
    let decisions = seconds
        .step_by(2)
        .map(|second| asked.decide(observation, second));
    decisions.last().unwrap()
}

#[test]
fn a_fleet_follows_its_load() {
    let mut asked = asked(KpaSettings::default(), 1);
    let mut run = |seconds, observation| run(&mut asked, seconds, &observation);
    // One ready node is no reason to start in panic. 1 node of work at 70 % needs two.
    assert_decided(
        &run(100..102, working(1, 1_000, 0)),
        2,
        KpaRule::StableWindow,
    );
    assert_decided(
        &run(102..300, working(2, 1_000, 0)),
        2,
        KpaRule::StableWindow,
    );
    let burst = run(300..306, working(2, 2_000, 5_000));
    let tick = record(&burst).reading.unwrap().tick;
    assert_eq!((tick.mode, burst.target), (Mode::Panic, 10));
    assert_eq!(tick.panic_needed, 10);
    assert!(tick.stable_needed < 10);
    assert_decided(&run(306..360, working(10, 500, 0)), 10, KpaRule::Panic);
    assert_decided(
        &run(360..500, working(10, 500, 0)),
        5,
        KpaRule::MaxScaleDownRate,
    );
}

#[test]
fn a_decider_that_starts_beside_nodes_removes_none_of_them() {
    let mut asked = asked(KpaSettings::default(), 1);
    let mut run = |seconds| run(&mut asked, seconds, &busy(8, 0));
    assert_decided(&run(100..102), 8, KpaRule::Panic);
    assert_decided(&run(102..170), 4, KpaRule::MaxScaleDownRate);
}

#[test]
fn late_and_repeated_evaluations_change_no_average() {
    let (mut even, mut uneven) = (
        asked(KpaSettings::default(), 1),
        asked(KpaSettings::default(), 1),
    );
    run(&mut even, 100..200, &busy(4, 500));
    for second in [100, 101, 101, 104, 110, 90, 111, 140, 141, 160, 140, 199] {
        uneven.decide(&busy(4, 500), second);
    }
    for mut asked in [even, uneven] {
        let decision = asked.decide(&busy(4, 500), 200);
        assert_eq!(record(&decision).reading.unwrap().stable, 2_000);
    }
}

#[test]
fn without_any_load_to_be_seen_nothing_changes() {
    let decision = asked(KpaSettings::default(), 1).first(&silent(1));
    assert_decided(&decision, 1, KpaRule::MissingData);
    assert_eq!(
        decision.to_string(),
        "No load was reported during the stable window: keeping 1 node."
    );
}

#[test]
fn the_way_to_zero_and_back() {
    let mut asked = asked(KpaSettings::default(), 0);
    run(&mut asked, 100..200, &working(1, 300, 0));
    let idle = run(&mut asked, 200..270, &working(1, 0, 0));
    assert_decided(&idle, 1, KpaRule::ScaleToZero);
    let asleep = run(&mut asked, 270..310, &working(1, 0, 0));
    assert_decided(&asleep, 0, KpaRule::ScaleToZero);
    asked.executed(1, 0, 309);
    assert_eq!(run(&mut asked, 310..400, &working(0, 0, 0)).target, 0);
    assert_eq!(run(&mut asked, 400..402, &working(0, 0, 3_000)).target, 2);
}

#[test]
fn who_would_not_see_the_next_request_keeps_one_node() {
    for signal in [Signal::Work, Signal::Cpu] {
        let settings = KpaSettings {
            signal: signal.clone(),
            ..KpaSettings::default()
        };
        let strategy = Strategy::Kpa(Kpa::new(settings.clone()).unwrap());
        let guards = Guards::within(Bounds::new(0, 100).unwrap());
        if Policy::new(strategy, guards).is_err() {
            assert!(signal.needs_a_node());
            continue;
        }
        let last = run(&mut asked(settings, 0), 100..1_000, &busy(1, 0));
        assert_decided(&last, 1, KpaRule::ScaleToZero);
    }
}

#[test]
fn the_guards_have_the_last_word() {
    let decision = asked(KpaSettings::default(), 1).first(&working(50, 50_000, 900_000));
    assert_eq!(decision.target, 100);
    assert_eq!(decision.binding, BindingRule::Guard(GuardReason::MaxNodes));
    assert!(decision.chain.proposed() > 1_000);
    assert!(decision.to_string().contains("load "), "{decision}");
}

/// No request can come to a revision that no route leads to.
#[test]
fn a_revision_that_cannot_be_reached_is_not_kept_by_the_delay() {
    let settings = KpaSettings {
        scale_down_delay: at(600),
        ..KpaSettings::default()
    };
    let target_after = |reachable| {
        let mut asked = asked(settings.clone(), 1);
        let mut target = 0;
        for second in (1_000..1_200).step_by(2) {
            let load = if second < 1_030 { 5_600 } else { 0 };
            let seen = working(8, load, 0).with_reachable(reachable || second < 1_100);
            target = asked.decide(&seen, second).target;
        }
        target
    };
    assert_eq!(target_after(true), 8);
    assert_eq!(target_after(false), 1);
}

#[test]
fn settings_that_make_no_sense_are_refused() {
    let refused = |change: fn(&mut KpaSettings)| {
        let mut settings = KpaSettings::default();
        change(&mut settings);
        Kpa::new(settings).unwrap_err()
    };
    let short = refused(|it| it.stable_window = at(5));
    assert_eq!(short, KpaError::StableWindow(at(5)));
    let long = refused(|it| it.scale_down_delay = at(3_601));
    assert_eq!(long, KpaError::ScaleDownDelay(at(3_601)));
    let percentage = |which, percentage| KpaError::Percentage { which, percentage };
    let error = refused(|it| it.target_percentage = 0);
    assert_eq!(error, percentage(Percentage::Target, 0));
    let error = refused(|it| it.panic_window_percentage = 101);
    assert_eq!(error, percentage(Percentage::PanicWindow, 101));
    let error = refused(|it| it.panic_threshold_percentage = 100);
    assert_eq!(error, percentage(Percentage::PanicThreshold, 100));
    let rate = refused(|it| it.max_scale_down_rate = 1_000);
    assert_eq!(rate, KpaError::Rate(1_000));
    let capacity = refused(|it| it.capacity_per_node = 0);
    assert_matches!(capacity, KpaError::Spec(SpecError::NotPositive(_)));
    let burst = refused(|it| it.target_burst_capacity = -2);
    assert_matches!(burst, KpaError::Spec(SpecError::Negative(_)));
}
