//! Numbers that nobody should send, and clocks that nobody should have.

use proptest::prelude::*;
use quorate_autoscale::quorate::{Quorate, QuorateSettings, QuorateState, Tick};
use quorate_base::Micros;

use super::{Asked, tick};

const YEAR: Micros = Micros::from_secs(366 * 86_400);

fn numbers() -> impl Strategy<Value = i64> {
    prop_oneof![
        Just(i64::MIN),
        Just(i64::MAX),
        Just(0),
        Just(-1),
        any::<i64>(),
        0_i64..1_000_000
    ]
}

fn times() -> impl Strategy<Value = Micros> {
    prop_oneof![
        Just(Micros::ZERO),
        Just(Micros(1)),
        Just(Micros::MAX),
        any::<u64>().prop_map(Micros),
        (0_u64..10_000).prop_map(Micros::from_secs)
    ]
}

fn sizes() -> impl Strategy<Value = u32> {
    prop_oneof![
        Just(0),
        Just(1),
        Just(1_000_000),
        Just(u32::MAX),
        0_u32..100
    ]
}

prop_compose! {
    fn ticks()(
        served_milli in numbers(),
        queue_milli in prop::option::of(numbers()),
        ready in sizes(),
        current in sizes(),
        interval in times(),
    ) -> Tick {
        Tick { served_milli, queue_milli, ready, current, interval }
    }
}

proptest! {
    #[test]
    fn nothing_panics(
        calls in prop::collection::vec((ticks(), times()), 1..60),
        cover in any::<u32>(),
        hold in times(),
        start_up in times(),
    ) {
        let settings = QuorateSettings {
            cover: cover % 1_000_000_001,
            hold: hold.min(YEAR),
            start_up: start_up.min(YEAR),
            ..QuorateSettings::default()
        };
        let policy = Quorate::new(settings).unwrap();
        let mut state = QuorateState::default();
        for (tick, now) in calls {
            let record = policy.tick(&mut state, &tick, now);
            prop_assert!(record.nodes >= 1);
            prop_assert!(record.band.lower <= record.band.upper);
            prop_assert!(!record.evidence().is_empty() && !record.steps().is_empty());
        }
    }
}

#[test]
fn a_million_nodes_are_counted_exactly() {
    let mut asked = Asked::new();
    let record = asked.tick(700_000_000, 0, 1_000_000);
    // 700,000 + 7% at 80%.
    assert_eq!(record.band.lower, 936_250);
    let record = asked.tick(1_000_000_000, 500_000_000, 1_000_000);
    assert_eq!(record.demand, 1_500_000_000_000);
    assert!(record.nodes > 1_875_000);
}

#[test]
fn an_idle_fleet_shrinks_to_one_node_and_stays_there() {
    let mut asked = Asked::new();
    let mut nodes = 50;
    for _ in 0..60 {
        nodes = asked.tick(0, 0, nodes).nodes;
    }
    assert_eq!(nodes, 1);
}

#[test]
fn a_clock_that_stands_still_or_goes_back_removes_nothing_early() {
    let policy = Quorate::default();
    let mut state = QuorateState::default();
    let tick = |served| tick(served, Some(0), 30);
    let late = Micros::from_secs(100_000);
    assert_eq!(policy.tick(&mut state, &tick(23_000), late).nodes, 31);
    for now in [late, Micros::ZERO, Micros::from_secs(50_000)] {
        assert_eq!(policy.tick(&mut state, &tick(100), now).nodes, 30);
    }
}

#[test]
fn a_long_pause_does_not_count_as_a_wrong_forecast() {
    let mut asked = Asked::new();
    for _ in 0..10 {
        asked.tick(1_000, 0, 40);
    }
    asked.minute += 600;
    let record = asked.tick(30_000, 0, 40);
    // The error has fallen from 5% in the ten quiet minutes, and the jump has not raised it.
    assert!(
        record.forecast.error * 25 < record.forecast.scale,
        "{record:?}"
    );
}

/// Every number of a real state is replaced by an extreme one, in turn.
#[cfg(feature = "serde")]
#[test]
fn a_state_that_nobody_wrote_is_survived() {
    use serde_json::Value;

    fn numbers_of<'a>(value: &'a mut Value, found: &mut Vec<&'a mut Value>) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|item| numbers_of(item, found)),
            Value::Object(fields) => fields.values_mut().for_each(|item| numbers_of(item, found)),
            Value::Number(_) => found.push(value),
            _ => {}
        }
    }

    let mut learned = Asked::new();
    learned.steady(1_500, 5_000, 8);
    let mut opened = 0;
    for extreme in [
        Value::from(i64::MIN),
        i64::MAX.into(),
        u64::MAX.into(),
        0.into(),
        (-1).into(),
    ] {
        for chosen in 0..170 {
            let mut tree = serde_json::to_value(&learned.state).unwrap();
            let mut numbers = Vec::new();
            numbers_of(&mut tree, &mut numbers);
            let Some(number) = numbers.get_mut(chosen) else {
                break;
            };
            **number = extreme.clone();
            let Ok(state) = serde_json::from_value(tree) else {
                continue;
            };
            let mut asked = Asked { state, ..learned };
            assert!(
                asked.steady(20, 9_000, 8).nodes >= 13,
                "{chosen}: {extreme}"
            );
            opened += 1;
        }
    }
    assert!(opened > 300, "{opened}");
}
