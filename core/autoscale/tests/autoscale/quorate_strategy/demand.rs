//! What arrived, though a full fleet reports 100 % whatever is asked of it.

use quorate_autoscale::quorate::{Quorate, QuorateState, Tick};
use quorate_base::Micros;

use super::{Asked, tick};

#[test]
fn demand_is_what_was_served_and_what_the_queue_grew_by() {
    let mut asked = Asked::new();
    asked.tick(6_000, 0, 6);
    assert_eq!(asked.tick(6_000, 1_412, 6).demand, 7_412_000);
    assert_eq!(asked.tick(6_000, 3_000, 6).demand, 7_588_000);
    // The queue is drained: six nodes of work, of which three had arrived before.
    assert_eq!(asked.tick(6_000, 0, 6).demand, 3_000_000);
    assert_eq!(asked.tick(6_000, 0, 6).demand, 6_000_000);
}

#[test]
fn demand_is_never_negative() {
    let mut asked = Asked::new();
    asked.tick(1_000, 5_000, 1);
    assert_eq!(asked.tick(1_000, 0, 1).demand, 0);
}

#[test]
fn without_a_queue_a_full_fleet_is_a_lower_bound() {
    let demand = |tick: Tick| {
        let mut state = QuorateState::default();
        let policy = Quorate::default();
        policy.tick(&mut state, &tick, Micros::ZERO).demand
    };
    assert_eq!(demand(tick(3_800, None, 4)), 3_800_000);
    assert_eq!(demand(tick(3_960, None, 4)), 7_128_000);
    assert_eq!(demand(tick(4_000, None, 4)), 8_000_000);
    assert_eq!(demand(tick(0, None, 0)), 0);
}

#[test]
fn a_queue_that_comes_back_into_sight_did_not_grow_at_once() {
    let policy = Quorate::default();
    let mut state = QuorateState::default();
    let mut at = 0;
    let mut ask = |tick: Tick| {
        at += 60;
        policy.tick(&mut state, &tick, Micros::from_secs(at))
    };
    let seen = |queue| tick(3_000, Some(queue), 5);
    assert_eq!(ask(seen(1_000)).demand, 3_000_000);
    let hidden = ask(tick(3_000, None, 5));
    assert_eq!((hidden.demand, hidden.band.backlog), (3_000_000, 0));
    assert_eq!(ask(seen(50_000)).demand, 3_000_000);
    assert_eq!(ask(seen(51_000)).demand, 4_000_000);
}

#[test]
fn a_queue_that_grew_before_a_start_or_during_a_gap_did_not_arrive_in_one_interval() {
    let mut asked = Asked::new();
    let first = asked.tick(3_000, 60_000, 4);
    // The served work with 7% of headroom, and a tenth of the queue, at 80% utilization.
    assert_eq!((first.demand, first.nodes), (3_000_000, 12));
    asked.minute += 29;
    assert_eq!(asked.tick(3_000, 90_000, 4).demand, 4_000_000);
}

#[test]
fn one_batch_of_jobs_is_no_rate_of_arrival_but_a_second_is() {
    let mut asked = Asked::new();
    asked.tick(2_000, 0, 3);
    // A tenth of it, because the queue is to be cleared in ten minutes.
    assert_eq!(asked.tick(3_000, 60_000, 3).demand, 9_000_000);
    assert_eq!(asked.tick(3_000, 120_000, 3).demand, 63_000_000);
}
