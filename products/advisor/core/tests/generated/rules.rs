//! The rules of the default strategy that show only after days of load.

use quorate::autoscale::Strategy;
use quorate::{Micros, Random};
use quorate_testing::scaled;

use super::load::{DAY, Load};
use super::replayed::{RARE, USUAL, Watched, play, scaler};

const MINUTE: Micros = Micros::from_secs(60);

/// Returns a whole number below `bound`.
fn below(random: &mut Random, bound: u32) -> u32 {
    u32::try_from(random.below(bound.into())).unwrap()
}

/// Returns the minutes of overload in the first `days` of `load`.
fn overload_until(days: u32, load: impl FnMut(u32) -> f64) -> f64 {
    play(
        &Load::of(days * DAY, load),
        MINUTE,
        &mut Watched::new(true, |_| ()),
    )
    .overload
}

#[test]
fn a_forecast_stays_within_one_and_a_half_times_the_highest_load() {
    for seed in 0..scaled(1_000) {
        let mut highest = 0;
        let mut strategy = Watched::new(seed % 2 == 0, |record| {
            highest = record.demand.max(highest);
            // A profile rounds its values by up to 0.05%.
            assert!(
                record.forecast.demand <= highest * 1_501 / 1_000,
                "seed {seed}: {record:?}"
            );
        });
        play(&Load::generate(seed), MINUTE, &mut strategy);
    }
}

#[test]
fn a_job_that_starts_early_gets_at_most_twice_its_nodes() {
    for seed in 0..scaled(100) {
        let random = &mut Random::new(seed);
        let (size, early) = (f64::from(20 + below(random, 100)), 1 + below(random, 60));
        let load = Load::of(6 * DAY, |minute| {
            let start = if minute < 5 * DAY { 120 } else { 120 - early };
            if (start..start + 60).contains(&(minute % DAY)) {
                size
            } else {
                5.0
            }
        });
        let largest = play(&load, USUAL, &mut Watched::new(true, |_| ())).largest_fleet;
        assert!(
            f64::from(largest) <= 2.0 * size / 0.8,
            "seed {seed}: {largest} for {size}"
        );
    }
}

#[test]
fn six_hours_after_a_lasting_drop_the_fleet_is_near_the_new_need() {
    for seed in 0..scaled(600) {
        let random = &mut Random::new(seed);
        let drop_at = (3 * DAY + below(random, 5 * DAY)) as usize;
        let size = [1.0, 10.0][random.index(2)];
        let mut load = Load::generate(seed);
        load.rows.truncate(drop_at);
        for row in &mut load.rows {
            *row *= size;
        }
        let mean = load.rows[drop_at - DAY as usize..].iter().sum::<f64>() / f64::from(DAY);
        let level = mean * [0.005, 0.05, 0.2, 0.5][random.index(4)];
        let noisy = |_| level * (0.9 + f64::from(below(random, 101)) / 1e3);
        load.rows.extend((0..DAY + 360).map(noisy));

        let mut sizes = Vec::new();
        play(
            &load,
            MINUTE,
            &mut Watched::new(true, |record| sizes.push(record.nodes)),
        );
        let next_day = f64::from(sizes[drop_at + 360..].iter().sum::<u32>()) / f64::from(DAY);
        let need = (level / 0.8).ceil();
        assert!(
            next_day <= 1.6 * need + 1.0,
            "seed {seed}: {next_day:.1} nodes for a need of {need}"
        );
    }
}

#[test]
fn a_daily_pattern_is_kept_for_ten_weeks_and_learned_again_after_it_moves() {
    for seed in 0..scaled(60) {
        let random = &mut Random::new(seed);
        let (base, size) = (
            f64::from(4 + below(random, 26)),
            f64::from(2 + below(random, 4)),
        );
        let (start, length) = (300 + below(random, 400), 60 + below(random, 450));
        let noise = [0.0, 0.001, 0.01][random.index(3)];
        for moved_start in [start, start - 60, start + 60] {
            let overload = |days| {
                let mut random = Random::new(seed);
                overload_until(days, |minute| {
                    let start = if minute < 42 * DAY {
                        start
                    } else {
                        moved_start
                    };
                    let is_busy = (start..start + length).contains(&(minute % DAY));
                    let usual = if is_busy { base * size } else { base };
                    usual * (1.0 + noise * f64::from(below(&mut random, 101)) / 100.0)
                })
            };
            // Without the pattern, each of the 14 mornings would have three minutes.
            let late = overload(70) - overload(56);
            assert!(
                late <= 14.0,
                "seed {seed}, {start} to {moved_start}: {late} minutes"
            );
        }
    }
}

#[test]
fn a_burst_of_three_minutes_does_not_double_the_fleet_that_it_needs() {
    let load = Load::of(200, |minute| match minute {
        100..103 => 10.0 + 4.0 * f64::from(minute - 99),
        _ => 10.0,
    });
    let largest = play(&load, USUAL, &mut Watched::new(true, |_| ())).largest_fleet;
    assert!(f64::from(largest) <= 1.8 * load.peak() / 0.8, "{largest}");
}

#[test]
fn rare_decisions_follow_a_steady_rise_nearly_as_well_as_knative() {
    let (mut own, mut peer) = (0.0, 0.0);
    for slope in [0.1, 0.2, 0.3, 0.5, 1.0] {
        let load = Load::of(240, |minute| {
            7.0 + slope * f64::from(minute.clamp(60, 180) - 60)
        });
        own += play(&load, RARE, &mut Watched::new(true, |_| ())).overload;
        // Knative's autoscaler keeps twice as much headroom.
        let mut kpa = scaler(Strategy::of_kind("kpa").unwrap(), RARE);
        peer += play(&load, RARE, &mut kpa).overload;
    }
    assert!(own <= 1.5 * peer, "{own} minutes against {peer}");
}
