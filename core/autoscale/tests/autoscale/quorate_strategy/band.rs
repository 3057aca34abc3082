//! The edges of the band.

use quorate_autoscale::quorate::{QuorateRule, QuorateSettings};
use quorate_base::Micros;

use super::Asked;

#[test]
fn the_first_band_assumes_an_error_of_five_percent() {
    let record = Asked::new().tick(80_000, 0, 90);
    assert_eq!(record.forecast.error, 4_160_000);
    // 80 + 7% at 80% utilization, and above that 2.2 errors and 4% of the load.
    assert_eq!((record.band.lower, record.band.upper), (107, 123));
    assert_eq!((record.nodes, record.rule), (107, QuorateRule::Demand));
}

#[test]
fn cover_scales_the_headroom() {
    let lower = |cover| {
        let settings = QuorateSettings {
            cover,
            base_headroom: 2_400,
            ..QuorateSettings::default()
        };
        Asked::with(settings).tick(80_000, 0, 90).band.lower
    };
    assert_eq!([0, 1_000, 2_000].map(lower), [100, 110, 120]);
}

#[test]
fn noise_widens_the_band() {
    let width = |noise: i64| {
        let mut asked = Asked::new();
        let records =
            (0..600).map(|minute| asked.tick(80_000 + noise * (minute * minute % 23 - 11), 0, 200));
        let band = records.last().unwrap().band;
        band.upper - band.lower
    };
    assert!(
        width(0) <= 6 && width(2_000) >= 15,
        "{} and {}",
        width(0),
        width(2_000)
    );
}

#[test]
fn a_backlog_adds_what_clears_it_in_ten_minutes() {
    let mut asked = Asked::new();
    asked.tick(8_000, 40_000, 11);
    let record = asked.tick(8_000, 40_000, 11);
    assert_eq!(
        (record.band.backlog, record.nodes, record.rule),
        (4_000_000, 16, QuorateRule::Backlog)
    );
}

#[test]
fn a_ramp_is_covered_in_advance_but_a_step_is_not_extrapolated() {
    let after = |loads: [i64; 5]| {
        let mut asked = Asked::new();
        asked.steady(600, 8_000, 11);
        loads.map(|load| asked.tick(load, 0, 11))
    };
    let [.., ramp] = after([8_500, 9_000, 9_500, 10_000, 10_500]);
    // The forecast looks three minutes ahead.
    assert_eq!((ramp.rule, ramp.band.rise), (QuorateRule::Ramp, 1_500_000));
    assert_eq!(ramp.nodes, 18);
    assert!(
        after([16_000; 5])
            .iter()
            .all(|step| step.band.rise == 0 && step.nodes == 22)
    );
}

#[test]
fn a_ramp_adds_at_most_half_of_the_demand() {
    let settings = QuorateSettings {
        start_up: Micros::from_secs(3_600),
        ..QuorateSettings::default()
    };
    let mut asked = Asked::with(settings);
    let [.., last] = [4_000, 5_000, 6_000, 7_000, 8_000].map(|load| asked.tick(load, 0, 11));
    assert_eq!((last.nodes, last.rule), (16, QuorateRule::Ramp));
}
