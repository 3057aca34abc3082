//! The daily and the weekly pattern.

use quorate_autoscale::quorate::{Pattern, QuorateRecord, QuorateRule};

use super::Asked;

const DAY: u64 = 1_440;

/// Plays a load that is 20 nodes from 09:00 to 17:00 on the days for which `is_busy` holds, and otherwise 4. Returns
/// the record of 08:58 on the day `last`.
fn before_nine(last: u64, is_busy: fn(u64) -> bool) -> QuorateRecord {
    let mut asked = Asked::new();
    let records = (0..=last * DAY + 538).map(|minute| {
        // A measurement describes the minute that has just ended.
        let is_day = (541..=1_020).contains(&(minute % DAY));
        asked.tick(
            if is_day && is_busy(minute / DAY) {
                20_000
            } else {
                4_000
            },
            0,
            6,
        )
    });
    records.last().unwrap()
}

#[test]
fn a_daily_rise_is_ordered_before_it_comes() {
    assert_eq!(before_nine(0, |_| true).nodes, 6);
    let record = before_nine(4, |_| true);
    assert_eq!(
        (record.rule, record.forecast.pattern),
        (QuorateRule::Forecast, Pattern::Daily)
    );
    assert!((25..=27).contains(&record.nodes), "{record:?}");
}

#[test]
fn a_weekly_pattern_knows_the_weekend() {
    let is_weekday = |day| day % 7 < 5;
    let [saturday, monday] = [26, 28].map(|day| before_nine(day, is_weekday));
    assert_eq!(saturday.forecast.pattern, Pattern::Weekly);
    assert_eq!(saturday.nodes, 6);
    assert!(monday.nodes >= 23, "{monday:?}");
}

#[test]
fn one_faulty_queue_length_is_not_learned() {
    for queue in [1_000_000, 100_000_000, i64::from(i32::MAX), 1 << 53] {
        let mut asked = Asked::new();
        let usual = asked.steady(2 * DAY, 6_000, 9).nodes;
        asked.tick(6_000, queue, 9);
        asked.steady(30, 6_000, 9);
        let later = (0..8 * DAY).map(|_| asked.tick(6_000, 0, 9).nodes);
        let largest = later.max().unwrap();
        assert!(largest <= usual + 2, "{queue}: {largest}, not {usual}");
    }
}
