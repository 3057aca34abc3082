//! A controller against an in-memory fleet, run by hand.

use quorate_autoscale::Fleet;
use quorate_autoscale::controller::{
    Controller, Driver, Event, InMemoryFleet, MetricProvider, ScalingExecutor,
};
use quorate_base::{Micros, NodeId, Random};
use quorate_testing::scaled;

use crate::controller::bench::{SETTINGS, order, policy, secs};

struct Run {
    driver: Driver<InMemoryFleet, InMemoryFleet>,
    fleet: InMemoryFleet,
    now: Micros,
}

/// Four nodes that take two minutes to start and 50 s to drain.
fn run() -> Run {
    let fleet = InMemoryFleet::new(4, secs(120), secs(50));
    let controller = Controller::new(policy(2, 10), SETTINGS).unwrap();
    let mut driver = Driver::new(controller, fleet.clone(), fleet.clone());
    driver.lead(secs(0), 1).unwrap();
    Run {
        driver,
        fleet,
        now: secs(0),
    }
}

impl Run {
    /// Lets time pass, from deadline to deadline, and returns how many orders were completed.
    fn until(&mut self, second: u64) -> usize {
        let mut completed = 0;
        while let Some(deadline) = self.driver.next_deadline()
            && deadline <= secs(second)
        {
            assert!(deadline >= self.now, "a deadline is never in the past");
            self.now = deadline;
            let events = self.driver.turn(deadline).unwrap();
            completed += events
                .iter()
                .filter(|event| {
                    matches!(
                        event,
                        Event::ScaleOutCompleted { .. } | Event::ScaleInCompleted { .. }
                    )
                })
                .count();
        }
        completed
    }
}

#[test]
fn a_burst_comes_and_goes() {
    let mut run = run();
    run.fleet.set_load(3_600);
    assert_eq!(
        run.until(100),
        1,
        "4 -> 6, and the new ones do not serve yet"
    );
    run.fleet.set_load(9_000);
    assert_eq!(
        run.until(400),
        2,
        "6 -> 9 -> 10, each once the new ones serve"
    );
    run.fleet.set_load(2_000);
    assert_eq!(run.until(1_200), 4);
    assert_eq!(run.fleet.current(), 6, "2 of 6 is not low any more");
    assert_eq!(run.fleet.carried_out().len(), 7);
}

#[test]
fn a_fleet_that_fails_or_hides_is_asked_later() {
    let mut run = run();
    run.fleet.set_load(3_600);
    run.fleet.fail(2);
    run.fleet.hide(1);
    assert_eq!(run.until(60), 0);
    assert_eq!(run.until(95), 1);
    assert_eq!(run.fleet.carried_out(), [order(1, 3)]);
}

#[test]
fn a_deposed_driver_leaves_the_fleet_alone() {
    let mut run = run();
    run.fleet.set_load(3_600);
    run.driver.depose(secs(0), 1).unwrap();
    assert_eq!(run.driver.next_deadline(), None);
    assert!(run.driver.turn(secs(15)).unwrap().is_empty());
    assert_eq!(run.fleet.current(), 4);
    assert!(run.driver.lead(secs(20), 1).is_err());
    run.driver.lead(secs(20), 2).unwrap();
    run.until(20);
    assert_eq!(run.fleet.current(), 6);
}

#[test]
fn a_cancelled_drain_leaves_those_that_another_order_wants() {
    let mut fleet = InMemoryFleet::new(3, secs(0), secs(10));
    let names = [NodeId(2), NodeId(3)];
    fleet.drain(secs(0), order(1, 1), &names).unwrap();
    fleet.drain(secs(5), order(2, 1), &names[..1]).unwrap();
    fleet.cancel_drain(secs(6), order(1, 1), &names);
    assert!(
        fleet.is_drained(secs(10), NodeId(2)),
        "as early as first asked"
    );
    assert!(!fleet.is_drained(secs(10), NodeId(3)));
    assert_eq!(fleet.current(), 2);
}

#[test]
fn an_executor_refuses_what_is_older_than_it_has_seen() {
    let mut fleet = InMemoryFleet::new(4, secs(0), secs(0));
    let mut scale = |term, number, to| fleet.scale_to(secs(0), order(term, number), to, &[]);
    assert!(scale(2, 1, 6).is_ok());
    assert_eq!(
        scale(1, 9, 8).unwrap_err().to_string(),
        "order 9 of term 1 is outdated: order 1 of term 2 was already received"
    );
    assert!(scale(2, 1, 6).is_ok(), "twice is once");
    assert_eq!(fleet.current(), 6);
    assert_eq!(fleet.carried_out(), [order(2, 1)]);
}

/// After every turn, the fleet is what the driver's events say.
#[test]
fn a_driver_carries_out_what_it_reports() {
    let mut cancelled = 0;
    for seed in 0..scaled(200) {
        let (mut run, mut random) = (run(), Random::new(seed));
        let (mut size, mut drain_began, mut evaluated_at) = (4, None, None);
        for now in (0..300).map(|turn| secs(5 * turn)) {
            if random.chance(60) {
                run.fleet.set_load([300, 5_000][random.index(2)]);
                run.fleet.fail(random.chance(300).into());
            }
            for event in run.driver.turn(now).unwrap() {
                match event {
                    Event::Evaluated { .. } => evaluated_at = Some(now),
                    Event::ScaleInStarted { .. } => drain_began = Some(now),
                    Event::ScaleOutCompleted { to, .. } => size = to,
                    Event::ScaleInCompleted { to, .. } => {
                        assert_eq!(drain_began.take(), Some(now - secs(50)), "seed {seed}");
                        size = to;
                    }
                    Event::ScaleInFailed { .. } => {
                        cancelled += u64::from(drain_began.take() < Some(now));
                    }
                    Event::ScaleOutStarted { .. } | Event::ScaleOutFailed { .. } => {}
                }
            }
            let fleet = Fleet::of(&run.fleet.observe(now).unwrap());
            assert_eq!(fleet.size() + fleet.draining, size, "seed {seed}");
            assert_eq!(fleet.draining > 0, drain_began.is_some(), "seed {seed}");
            assert_eq!(evaluated_at, Some(secs(now.as_secs() / 15 * 15)));
        }
    }
    assert!(cancelled > 0);
}
