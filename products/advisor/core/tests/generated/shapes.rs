//! The guarantees for single shapes of load, in a closed loop on generated platforms.

use quorate::Random;
use quorate_testing::scaled;

use super::load::{DAY, Dice, Load};
use super::peer::{hpa, own_policy};
use super::platform::{Burn, Metrics, Pipeline, Platform};
use super::world::{Outcome, SERVICE_LEVEL, run};

/// Returns the outcomes of the strategy, and of an HPA at 70%.
fn beside_hpa(load: &Load, platform: &Platform) -> [Outcome; 2] {
    [own_policy(platform), hpa(70)].map(|policy| run(load, platform, &policy))
}

fn step(before: f64, after: f64) -> Load {
    Load::of(360, |minute| if minute < 120 { before } else { after })
}

#[test]
fn a_step_to_ten_times_the_load_has_at_most_twice_the_overload_of_an_hpa() {
    let mut worst = 0.0_f64;
    for seed in 0..scaled(2_000) {
        let base = Dice(Random::new(seed)).factor(2.0, 300.0);
        let platform = Platform {
            metrics: [Metrics::CpuAndWorkIsLost, Metrics::CpuAndWorkWaits]
                [usize::from(seed % 2 == 0)],
            ..Platform::draw(Platform::genes(seed))
        };
        let [own, hpa] = beside_hpa(&step(base, 10.0 * base), &platform);
        let ratio = own.overload / hpa.overload;
        assert!(ratio <= 2.0, "seed {seed}: {own:?}, {hpa:?}");
        worst = worst.max(ratio);
    }
    println!("a step to ten times the load: at worst {worst:.2} times the HPA's overload");
}

#[test]
fn neither_late_samples_nor_start_up_cpu_multiply_a_fleet_that_is_never_full() {
    let mut worst = 0.0_f64;
    for seed in 0..scaled(2_000) {
        let dice = &mut Dice(Random::new(seed));
        let base = dice.factor(10.0, 300.0);
        let load = step(base, base * dice.between(1.1, 1.2));
        let platform = Platform {
            metrics: Metrics::CpuAndWorkIsLost,
            ..Platform::draw(Platform::genes(seed))
        };
        let own = run(&load, &platform, &own_policy(&platform));
        let ratio = f64::from(own.largest_fleet) * SERVICE_LEVEL / load.peak();
        assert!(ratio <= 2.0, "seed {seed}: {ratio}, {platform:?}");
        worst = worst.max(ratio);
    }
    println!("a small step: at worst {worst:.2} times the need");
}

#[test]
fn nodes_that_burn_a_whole_cpu_for_minutes_do_not_order_more_of_their_kind() {
    for after in [4, 8, 12] {
        let platform = Platform {
            metrics: Metrics::CpuAndWorkIsLost,
            boot: 2,
            burn: Burn {
                cpu: 1.0,
                before: 0,
                after,
            },
            ..Platform::PERFECT
        };
        // Ten full nodes may hide as much work again, which needs 27 nodes.
        let own = run(&step(7.0, 14.0), &platform, &own_policy(&platform));
        assert!(own.largest_fleet <= 30, "{after}: {own:?}");
    }
}

#[test]
fn short_regular_spikes_cost_little_more_than_with_an_hpa_or_cause_half_the_overload() {
    let pipelines = [Pipeline::PERFECT, Pipeline::METRICS_SERVER];
    for seed in 0..scaled(400) {
        let dice = &mut Dice(Random::new(seed));
        let (period, length) = (dice.whole(6, 120), dice.whole(1, 3));
        let (base, size) = (dice.factor(2.0, 100.0), dice.factor(1.5, 15.0));
        let load = Load::of(2 * DAY, |minute| {
            let noise = 1.0 + 0.02 * dice.normal();
            noise
                * if minute % period < period - length {
                    base
                } else {
                    base * size
                }
        });
        let platform = Platform {
            pipeline: pipelines[usize::from(seed % 3 > 0)],
            metrics: Platform::draw(Platform::genes(seed)).metrics,
            ..Platform::PERFECT
        };
        let [own, hpa] = beside_hpa(&load, &platform);
        assert!(
            own.node_hours <= 1.5 * hpa.node_hours || own.overload <= hpa.overload / 2.0,
            "seed {seed}, {size:.1}× for {length} of {period} min: {own:?}, {hpa:?}"
        );
    }
}

#[test]
fn a_daily_step_that_saturates_the_nodes_is_learned_from_cpu_usage_alone() {
    let platform = Platform {
        metrics: Metrics::CpuAndWorkIsLost,
        ..Platform::PERFECT
    };
    for start in 535..540 {
        let overload = |days| {
            let is_busy = |minute| (start..1_020).contains(&(minute % DAY));
            let load = Load::of(
                days * DAY,
                |minute| if is_busy(minute) { 30.0 } else { 6.0 },
            );
            run(&load, &platform, &own_policy(&platform)).overload
        };
        // Without the pattern, each of the four mornings would have over four minutes.
        let late = overload(8) - overload(4);
        assert!(late <= 4.0, "minute {start}: {late}");
    }
}

#[test]
fn a_spike_that_is_left_out_does_not_end_the_pattern() {
    let platform = Platform::PERFECT;
    let overload = |minutes| {
        let is_spike = |minute| minute % 60 == 59 && minute / 60 != 12;
        let load = Load::of(minutes, |minute| if is_spike(minute) { 40.0 } else { 10.0 });
        run(&load, &platform, &own_policy(&platform)).overload
    };
    let late = overload(20 * 60) - overload(10 * 60);
    assert!(late < 1.0, "{late}");
}

#[test]
fn spikes_that_have_ended_get_no_nodes_any_more() {
    let platform = Platform::PERFECT;
    let until = |minutes| {
        let is_spike = |minute| minute < 180 && minute % 15 == 14;
        let load = Load::of(
            minutes,
            |minute| if is_spike(minute) { 100.0 } else { 10.0 },
        );
        run(&load, &platform, &own_policy(&platform)).node_hours
    };
    let fleet = (until(720) - until(600)) / 2.0;
    assert!(fleet <= 20.0, "{fleet}");
}
