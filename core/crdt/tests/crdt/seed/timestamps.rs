//! Timestamps against plain counting: every length of a fraction, and every month of the calendar's cycle.

use quorate_crdt::seed::Timestamp;

const TICKS_PER_DAY: u64 = 24 * 60 * 60 * 10_000_000;

#[test]
fn a_fraction_is_cut_after_seven_digits() {
    for length in 1..=16 {
        let digits = &"1234567898765432"[..length];
        let instant: Timestamp = format!("0001-01-01T00:00:00.{digits}Z").parse().unwrap();
        assert_eq!(Ok(instant.ticks()), format!("{digits:0<7.7}").parse());
    }
}

#[test]
fn every_month_ends_after_its_number_of_days() {
    let mut days = 0;
    for year in 1..=401_u32 {
        let is_leap = year.is_multiple_of(if year.is_multiple_of(100) { 400 } else { 4 });
        let february = 28 + u64::from(is_leap);
        for (month, length) in (1..).zip([31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]) {
            let text = |day| format!("{year:04}-{month:02}-{day:02}T00:00:00.0000000+00:00");
            for day in [1, length] {
                let instant: Timestamp = text(day).parse().unwrap();
                assert_eq!(instant.ticks(), (days + day - 1) * TICKS_PER_DAY);
                assert_eq!(instant.to_string(), text(day));
            }
            assert!(text(length + 1).parse::<Timestamp>().is_err());
            days += length;
        }
    }
}
