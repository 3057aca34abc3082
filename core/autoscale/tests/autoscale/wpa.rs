//! The autoscaler on a fleet of nodes, through `decide`.

use quorate_autoscale::wpa::{
    Algorithm, Converge, Patience, WatermarkError, Watermarks, Wpa, WpaError, WpaMetric, WpaRule,
    WpaSettings,
};
use quorate_autoscale::{Decision, Metric, NodeState, Observation, Signal, Strategy, StrategyRule};

use crate::fleet::{self, Asked, at, busy, nodes, silent};

fn asked(settings: WpaSettings) -> Asked {
    Asked::new(Strategy::Wpa(Wpa::new(settings).unwrap()), 2, 30)
}

/// The CPU between these watermarks.
fn between(watermarks: Watermarks) -> Asked {
    asked(WpaSettings {
        metrics: vec![WpaMetric {
            signal: Signal::Cpu,
            watermarks,
        }],
        ..WpaSettings::default()
    })
}

#[track_caller]
fn assert_decided(decision: &Decision, target: u32, by: WpaRule) {
    fleet::assert_decided(decision, target, StrategyRule::Wpa(by));
}

#[test]
fn a_fleet_is_kept_between_its_watermarks() {
    let asked = asked(WpaSettings::default());
    let first = |cpu| asked.first(&busy(10, cpu));
    assert_decided(&first(650), 10, WpaRule::WithinWatermarks);
    assert_decided(&first(960), 12, WpaRule::HighWatermark);
    assert_decided(&first(440), 8, WpaRule::LowWatermark);
    assert_decided(&first(2_000), 15, WpaRule::ScaleUpLimit);
    assert_decided(&first(100), 8, WpaRule::ScaleDownLimit);
    assert_eq!(
        first(960).to_string(),
        "The metric is at 0.96, above the high watermark of 0.88, and needs 12 nodes: \
         adding 2 nodes (10 to 12)."
    );
}

#[test]
fn the_largest_proposal_wins() {
    let metrics = [(2_000, 3_000), (500, 800), (900, 1_000)].map(|(low, high)| WpaMetric {
        signal: Signal::Cpu,
        watermarks: Watermarks::new(low, high),
    });
    let asked = asked(WpaSettings {
        metrics: metrics.into(),
        ..WpaSettings::default()
    });
    assert_decided(&asked.first(&busy(10, 960)), 12, WpaRule::HighWatermark);
}

#[test]
fn each_direction_has_its_own_window() {
    let mut asked = asked(WpaSettings::default());
    asked.executed(9, 10, 100);
    let mut decide = |cpu, second| asked.decide(&busy(10, cpu), second);
    assert_decided(&decide(960, 159), 10, WpaRule::ForbiddenWindow);
    assert_decided(&decide(960, 160), 12, WpaRule::HighWatermark);
    assert_decided(&decide(440, 399), 10, WpaRule::ForbiddenWindow);
    assert_decided(&decide(440, 400), 8, WpaRule::LowWatermark);
}

#[test]
fn a_metric_must_stay_outside_for_the_delay() {
    let mut asked = asked(WpaSettings {
        patience: Patience {
            upscale_delay: at(60),
            ..Patience::default()
        },
        ..WpaSettings::default()
    });
    asked.executed(9, 10, 0);
    let mut decide = |cpu, second| asked.decide(&busy(10, cpu), second);
    assert_decided(&decide(960, 100), 10, WpaRule::Delay);
    assert_decided(&decide(960, 159), 10, WpaRule::Delay);
    assert_decided(&decide(960, 160), 12, WpaRule::HighWatermark);
    assert_decided(&decide(650, 170), 10, WpaRule::WithinWatermarks);
    assert_decided(&decide(960, 180), 10, WpaRule::Delay);
}

#[test]
fn convergence_moves_one_step_inside_the_watermarks() {
    let asked = between(Watermarks {
        converge: Converge::HighWatermark,
        ..Watermarks::new(500, 800)
    });
    assert_decided(&asked.first(&busy(10, 650)), 9, WpaRule::Convergence);
    assert_decided(&asked.first(&busy(10, 750)), 10, WpaRule::WithinWatermarks);
}

#[test]
fn a_total_is_divided_by_the_ready_nodes() {
    let asked = between(Watermarks {
        algorithm: Algorithm::Average,
        ..Watermarks::new(500, 800)
    });
    assert_decided(&asked.first(&busy(10, 960)), 12, WpaRule::HighWatermark);
}

#[test]
fn too_few_ready_nodes_or_a_missing_metric_hold() {
    let asked = asked(WpaSettings {
        min_available_replica_percentage: 50,
        ..WpaSettings::default()
    });
    let mixed = |ready, unready| {
        let nodes = vec![
            nodes(1, ready, NodeState::Ready, Metric::Fresh(960)),
            nodes(100, unready, NodeState::Unready, Metric::Absent),
        ];
        asked.first(&Observation::new(nodes).unwrap())
    };
    assert_decided(&mixed(4, 6), 10, WpaRule::NotAvailable);
    assert_decided(&mixed(5, 5), 10, WpaRule::HighWatermark);
    assert_decided(&asked.first(&silent(4)), 4, WpaRule::MissingData);
}

#[test]
fn a_fleet_outside_its_bounds_comes_back_at_once() {
    let decided = |size, cpu| {
        let mut asked = asked(WpaSettings::default());
        asked.executed(10, size, 100);
        asked.decide(&busy(size, cpu), 101)
    };
    assert_decided(&decided(40, 900), 30, WpaRule::MaxReplicas);
    assert_decided(&decided(1, 100), 2, WpaRule::MinReplicas);
}

#[test]
fn settings_that_make_no_sense_are_refused() {
    let refused = |change: fn(&mut WpaSettings)| {
        let mut settings = WpaSettings::default();
        change(&mut settings);
        Wpa::new(settings).unwrap_err()
    };
    assert_eq!(refused(|it| it.metrics.clear()), WpaError::Metrics(0));
    let error = WatermarkError::LowNotPositive;
    let watermarks = WpaError::Watermarks { metric: 0, error };
    assert_eq!(refused(|it| it.metrics[0].watermarks.low = 0), watermarks);
    let negative = WpaError::ScaleUpFactor(-1);
    assert_eq!(refused(|it| it.scale_up_limit_factor = -1), negative);
    let all = WpaError::ScaleDownFactor(100_000);
    assert_eq!(refused(|it| it.scale_down_limit_factor = 100_000), all);
    let share = refused(|it| it.min_available_replica_percentage = 101);
    assert_eq!(share, WpaError::Percentage(101));
}
