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
fn the_replay_and_the_generated_world_agree_on_each_preset() {
    let presets = [
        (Sensors::METRICS_SERVER, Pipeline::METRICS_SERVER),
        (Sensors::PROMETHEUS, Pipeline::of(4, 16, 1, 4)),
        (Sensors::CLOUDWATCH, Pipeline::of(4, 4, 8, 4)),
    ];
    for (seed, (preset, pipeline)) in (0..scaled(60)).zip(presets.into_iter().cycle()) {
        let load = Load::sized(seed, 4, 30.0);
        let sensors = Sensors {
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
            assert!((0.93..1.07).contains(&cost), "{case}");
            assert!((0.6..1.6).contains(&overload), "{case}");
        }
    }
}
