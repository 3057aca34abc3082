//! A step of the clock neither freezes a controller nor shortens its waits.

use quorate_autoscale::controller::Input;

use crate::controller::bench::{Bench, HIGH, LOW, MIDDLE, order, secs};

/// The time before the step, and the time after it.
const LATE: u64 = 90_000;
const EARLY: u64 = 5_000;

#[test]
fn an_evaluation_is_due_at_once() {
    let mut bench = Bench::new();
    bench.see(LATE, 4, MIDDLE);
    assert!(bench.0.observation_due(secs(EARLY)));
    bench.tick(EARLY);
    assert_eq!(bench.0.next_deadline(), Some(secs(EARLY)));
    assert_eq!(bench.see(EARLY, 4, HIGH)[0], "scale 1.1 4->6");
    assert!(!bench.0.observation_due(secs(EARLY + 14)));
}

#[test]
fn the_timeouts_of_an_order_keep_their_length() {
    for (cpu, timeout, effect) in [(HIGH, 30, "scale 1.1 4->6"), (LOW, 100, "cancel 1.1 n4")] {
        let mut bench = Bench::new();
        bench.see(LATE, 4, cpu);
        bench.tick(EARLY);
        assert!(bench.tick(EARLY + timeout - 1).is_empty());
        assert_eq!(bench.tick(EARLY + timeout)[0], effect);
    }
}

#[test]
fn the_waits_between_orders_keep_their_length() {
    // Returns the seconds from the step to the next order.
    let wait = |cpu, report: Input| {
        let mut bench = Bench::new();
        bench.see(LATE, 4, cpu);
        bench.step(LATE, report);
        bench.tick(EARLY);
        (0..100).find(|second| !bench.see(EARLY + second, 4, cpu).is_empty())
    };
    let (order, error) = (order(1, 1), String::new());
    assert_eq!(wait(HIGH, Input::Executed { order }), Some(60));
    // The backoff is 20 s, and evaluations are 15 s apart.
    let failed = Input::Failed { order, error };
    assert_eq!(
        [HIGH, LOW].map(|cpu| wait(cpu, failed.clone())),
        [Some(30); 2]
    );

    let mut bench = Bench::new();
    bench.step(LATE, Input::Unobserved);
    bench.tick(EARLY);
    assert_eq!(bench.0.next_deadline(), Some(secs(EARLY + 15)));
}

#[test]
fn an_order_that_ends_after_the_step_starts_a_whole_cooldown() {
    let mut bench = Bench::new();
    bench.see(LATE, 4, HIGH);
    bench.executed(EARLY, order(1, 1));
    bench.see(EARLY + 15, 6, MIDDLE);
    assert_eq!(bench.0.state().last_action().unwrap().at, secs(EARLY));
}
