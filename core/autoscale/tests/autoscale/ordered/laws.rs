//! Whatever is seen beside what was ordered, no order is undone.

use proptest::prelude::*;
use quorate_autoscale::{Executed, State, Strategy as Scaling, decide};
use quorate_testing::scaled;

use super::{at, fleet, policy};

proptest! {
    #![proptest_config(ProptestConfig { cases: scaled(200), ..ProptestConfig::default() })]

    #[test]
    fn an_answer_undoes_no_order(
        kind in proptest::sample::select(Scaling::KINDS.to_vec()),
        ordered in 1..40_u32,
        (ready, starting, draining) in (1..60_u32, 0..20_u32, 0..20_u32),
        cpu in 0..1_000_i64,
    ) {
        let (policy, mut state) = (policy(kind), State::new());
        state.executed(&policy, Executed { from: ordered, to: ordered, at: at(1_000) });
        let seen = fleet(ready, starting, draining, cpu);
        let decision = decide(&policy, &mut state, &seen, at(9_000));
        let (there, target) = (ready + starting, decision.target);
        if there > ordered && there <= 2 * ordered {
            prop_assert!(target == ordered || target >= there, "{}: {}", kind, decision);
        }
        if there < ordered {
            prop_assert!(target <= there || target >= ordered, "{}: {}", kind, decision);
        }
    }

    /// If the ordered size is given, nothing is guessed: a state with another size changes nothing.
    #[test]
    fn what_is_said_counts(
        kind in proptest::sample::select(Scaling::KINDS.to_vec()),
        (ordered, other) in (1..40_u32, 1..40_u32),
        (ready, starting, draining) in (1..60_u32, 0..20_u32, 0..20_u32),
        cpu in 0..1_000_i64,
    ) {
        let policy = policy(kind);
        let seen = fleet(ready, starting, draining, cpu).with_ordered(ordered).unwrap();
        let mut knows = State::new();
        decide(&policy, &mut knows, &fleet(other, 0, 0, 0).with_ordered(other).unwrap(), at(100));
        let mut before = serde_json::to_value(&knows).unwrap();
        // A change between two given sizes would be a resize, which starts a cooldown.
        before["shown_size"] = serde_json::Value::Null;
        knows = serde_json::from_value(before.clone()).unwrap();
        before["ordered"] = serde_json::Value::Null;
        let mut forgot: State = serde_json::from_value(before).unwrap();
        let (left, right) = (
            decide(&policy, &mut knows, &seen, at(9_000)),
            decide(&policy, &mut forgot, &seen, at(9_000)),
        );
        prop_assert_eq!(left.current, ordered);
        prop_assert_eq!(left, right);
    }
}
