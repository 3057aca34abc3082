//! Settings that make no sense are refused by name.

use quorate_autoscale::quorate::{Quorate, QuorateError, QuorateSettings};
use quorate_base::Micros;

fn refused(settings: QuorateSettings) -> QuorateError {
    Quorate::new(settings).unwrap_err()
}

#[test]
fn what_makes_no_sense_is_named() {
    let settings = QuorateSettings::default();
    for slo_utilization in [0, 1_001] {
        let error = refused(QuorateSettings {
            slo_utilization,
            ..settings
        });
        assert_eq!(error, QuorateError::SloUtilization(slo_utilization));
    }
    let error = refused(QuorateSettings {
        drain_time: Micros::MAX,
        ..settings
    });
    assert!(error.to_string().starts_with("drain_time_micros (184"));
    let error = refused(QuorateSettings {
        cover: u32::MAX,
        ..settings
    });
    assert!(error.to_string().starts_with("cover (4294967295)"));
    let error = refused(QuorateSettings {
        node_throughput: Some(0),
        ..settings
    });
    assert_eq!(error, QuorateError::NoThroughput);
}

#[cfg(feature = "serde")]
#[test]
fn settings_and_state_survive_json() {
    use crate::quorate_strategy::Asked;

    assert!(serde_json::from_str::<Quorate>(r#"{ "slo_utilization": 0 }"#).is_err());
    assert!(serde_json::from_str::<Quorate>(r#"{ "headroom": 50 }"#).is_err());

    let load = |minute: i64| 4_000 + 900 * (minute * 7_919 % 11) - minute % 400;
    let (mut whole, mut restarted) = (Asked::new(), Asked::new());
    for minute in 0..1_600 {
        let json = serde_json::to_string(&restarted.state).unwrap();
        restarted.state = serde_json::from_str(&json).unwrap();
        let nodes = 20;
        assert_eq!(
            whole.tick(load(minute), 0, nodes),
            restarted.tick(load(minute), 0, nodes),
            "minute {minute}"
        );
    }
}

#[cfg(feature = "serde")]
#[test]
fn the_state_of_a_million_nodes_stays_below_8_kb() {
    let mut asked = crate::quorate_strategy::Asked::new();
    // A clock that counts from 1970 has long numbers.
    asked.minute = 30_000_000;
    for minute in 0..15 * 1_440 {
        asked.tick(
            700_000_000 + 1_000_003 * (minute * 7_919 % 101),
            12_345_678,
            1_000_000,
        );
    }
    let bytes = serde_json::to_string(&asked.state).unwrap().len();
    assert!((4_000..8_000).contains(&bytes), "{bytes} bytes");
}
