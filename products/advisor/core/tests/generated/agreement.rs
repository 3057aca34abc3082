//! The product's replay, beside the generated world. The two share no code.

use quorate::Micros;
use quorate_advisor::{PolicyScaler, Sensors};
use quorate_testing::scaled;

use super::load::Load;
use super::peer::{hpa, own_policy};
use super::platform::{Burn, Metrics, Pipeline, Platform, Reports};
use super::replayed::{USUAL, play_through};
use super::world::run;

#[test]
fn the_replay_and_the_generated_world_agree_on_late_and_averaged_metrics() {
    // With these delays, both scrape in the same second of each minute. Another second averages the rows differently.
    let presets = [
        (Sensors::METRICS_SERVER, Pipeline::of(4, 1, 3, 1)),
        (Sensors::PROMETHEUS, Pipeline::of(4, 16, 3, 4)),
        (Sensors::CLOUDWATCH, Pipeline::of(4, 4, 7, 4)),
    ];
    let mut costs = Vec::new();
    for (seed, (preset, pipeline)) in (0..scaled(60)).zip(presets.into_iter().cycle()) {
        let mut load = Load::sized(seed, 4, 30.0);
        // Both start with one node. An HPA would keep a difference in the first fleets that is within its tolerance.
        // That lasts for a whole window, because only the world has a past to average, and `quorate` learns from it.
        load.rows[..5].fill(0.5);
        let sensors = Sensors {
            delay: USUAL.times(pipeline.delay.into()),
            start_up_cpu: 300,
            warm_up: Micros::from_secs(60),
            served: true,
            backlog: true,
            ..preset
        };
        let platform = Platform {
            pipeline,
            burn: Burn {
                cpu: 0.3,
                before: 0,
                after: 4,
            },
            metrics: Metrics::ServedAndBacklog,
            reports: Reports::StartTimes,
            has_sample_times: true,
            ..Platform::PERFECT
        };
        for policy in [own_policy(&platform), hpa(60)] {
            let mut scaler = PolicyScaler::new(&policy, USUAL).unwrap();
            let replayed = play_through(sensors, &load, USUAL, &mut scaler);
            let real = run(&load, &platform, &policy);
            let cost = replayed.node_hours / real.node_hours;
            let overload = (replayed.overload + 10.0) / (real.overload + 10.0);
            let case = format!("seed {seed}: {replayed:?}, {real:?}");
            // The two round CPU usage differently, which can keep one more node of a small fleet for days.
            assert!((0.8..1.25).contains(&cost), "{case}");
            assert!((0.8..1.25).contains(&overload), "{case}");
            costs.push(cost);
        }
    }
    costs.sort_by(f64::total_cmp);
    let median = costs[costs.len() / 2];
    assert!((0.99..1.01).contains(&median), "{costs:?}");
}
