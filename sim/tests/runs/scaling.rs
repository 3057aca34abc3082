//! The fleet follows the load through the log, and nothing is lost when it shrinks.

use quorate_autoscale::{Policy, Strategy};
use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, DecisionOutcome, Recording, Scenario, TimedAction, World, presets};
use quorate_traces::LoadSpec;

use crate::cluster::run_until;

#[test]
fn a_flash_crowd_is_met_with_workers_that_are_drained_afterwards() {
    let preset = presets::find("flash-crowd").unwrap();
    let mut world = World::new(preset.scenario, None, Recording::Off).unwrap();
    let mut most = 0;
    while world.step() {
        most = most.max(world.running());
    }
    assert!(most >= 9, "at most {most} nodes ran under a load for nine");
    let scalings = world.scalings();
    assert!(scalings.out >= 4 && scalings.stopped >= 2, "{scalings:?}");
    assert!(scalings.stopped <= scalings.draining && scalings.draining <= scalings.out);
    assert!(!world.is_violated());
}

#[test]
fn voters_are_never_scaled_away() {
    let mut scenario = presets::find("diurnal").unwrap().scenario;
    scenario.until = Micros::from_secs(300);
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    while world.step() {
        assert!(world.running() >= 5);
    }
}

/// A decision that a deposed leader made must not come true: it is void under another term.
#[test]
fn scaling_goes_on_across_a_change_of_leader() {
    let mut scenario = presets::find("flash-crowd").unwrap().scenario;
    let crash = |at, node| {
        let node = NodeId(node);
        [
            TimedAction {
                at: Micros::from_secs(at),
                action: Action::Crash { node }.into(),
            },
            TimedAction {
                at: Micros::from_secs(at + 30),
                action: Action::Restart { node }.into(),
            },
        ]
    };
    scenario.actions = (1..=5)
        .flat_map(|node| crash(60 + 40 * node, node))
        .collect();
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    while world.step() {}
    assert!(!world.is_violated());
    assert!(world.scalings().out >= 4);
}

/// Five nodes under the default policy of this kind, and a step from 100 to 900 requests a second that lasts a minute.
fn step_in_load(kind: &str) -> Scenario {
    let preset = presets::find("flash-crowd").unwrap().scenario;
    let guards = preset.autoscale.guards().clone();
    let mut scenario = Scenario::quiet("A step in load", 5);
    scenario.autoscale = Policy::new(Strategy::of_kind(kind).unwrap(), guards).unwrap();
    scenario.load = LoadSpec::FlashCrowd {
        base: 100,
        peak: 900,
        at_s: 35,
        rise_s: 1,
        hold_s: 60,
        fall_s: 1,
    };
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.until = Micros::from_secs(100);
    scenario
}

fn finished(scenario: Scenario) -> World {
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    while world.step() {}
    assert!(!world.is_violated(), "{:?}", world.verdict());
    world
}

#[test]
fn knative_counts_requests() {
    let totals = finished(step_in_load("kpa")).totals();
    // Its panic window is 6 s, and a node boots for 20.
    assert!(totals.overloaded_seconds <= 27, "{totals:?}");
}

#[test]
fn without_fencing_a_scale_in_completes_while_all_replicas_are_up() {
    let mut scenario = step_in_load("kpa");
    scenario.sets.fence_after = Micros::ZERO;
    scenario.until = Micros::from_secs(300);
    assert!(finished(scenario).scalings().stopped > 0);
}

#[test]
fn without_fencing_a_scale_in_is_abandoned_while_a_replica_is_down() {
    let mut scenario = step_in_load("kpa");
    scenario.sets.fence_after = Micros::ZERO;
    scenario.until = Micros::from_secs(900);
    scenario.actions.push(TimedAction {
        at: Micros::from_secs(80),
        action: Action::Crash { node: NodeId(5) }.into(),
    });
    let world = finished(scenario);
    assert!(world.orders().abandoned() > 0);
    let mut decisions = world.orders().decisions();
    assert!(!decisions.any(|it| matches!(it.outcome, DecisionOutcome::Leaving(_))));
}

/// Five voters and up to three workers, on links so slow that an evaluation can fall within a commit.
fn slow_cluster() -> Scenario {
    Scenario::parse(
        r#"{"version": 6, "name": "Slow links", "seed": 11, "until": 150000000, "voters": 5,
        "raft": {"election_timeout": 2500000, "heartbeat_interval": 1000000, "max_voters": 5, "max_learners": 0},
        "network": {"latency_min": 425000, "latency_max": 425000},
        "workload": {"client_operations_per_second_milli": 0, "set_operations_per_second_milli": 0},
        "service": {"startup": 3000000, "report_interval": 1000000},
        "load": {"kind": "flash_crowd", "base": 100, "peak": 520, "at_s": 10, "rise_s": 1, "hold_s": 15, "fall_s": 1},
        "autoscale": {"strategy": {"kind": "threshold", "cooldown_micros": 1000000},
            "guards": {"bounds": {"min_nodes": 5, "max_nodes": 8}}, "evaluation_interval_micros": 1000000}}"#,
    )
    .unwrap()
}

#[test]
fn scaling_resumes_after_a_leader_crashes_at_any_moment_of_an_order() {
    let mut healthy = World::new(slow_cluster(), None, Recording::Off).unwrap();
    let run_until = |world: &mut World, time| while world.now() < time && world.step() {};
    let mut abandoned = 0;
    for moment in (10_000..60_000).step_by(1_300).map(Micros::from_millis) {
        run_until(&mut healthy, moment);
        let (mut world, node) = (healthy.clone(), healthy.leader().unwrap());
        world.act(Action::Crash { node }).unwrap();
        run_until(&mut world, moment + Micros::from_secs(8));
        world.act(Action::Restart { node }).unwrap();
        while world.step() {}
        assert!(!world.is_violated(), "{moment}: {:?}", world.verdict());
        assert_eq!(world.running(), 5, "{moment}");
        abandoned += world.orders().abandoned();
    }
    assert!(abandoned > 0, "no crash fell into a drain");
}

/// The slow cluster without fencing, whose workers make edits, at each moment of its first scale-in.
fn moments_of_a_scale_in() -> Vec<World> {
    let mut scenario = slow_cluster();
    scenario.sets.fence_after = Micros::ZERO;
    scenario.workload.set_operations_per_second_milli = 3_000;
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    let mut moments = Vec::new();
    while world.scalings().stopped == 0 {
        let next = world.now() + Micros::from_millis(700);
        run_until(&mut world, next);
        if world.scalings().draining > 0 {
            moments.push(world.clone());
        }
    }
    moments
}

fn is_leaving(world: &World) -> bool {
    let mut decisions = world.orders().decisions();
    decisions.any(|it| matches!(it.outcome, DecisionOutcome::Leaving(_)))
}

fn raise_the_load(world: &mut World) {
    let load = Action::SetLoad {
        requests_per_second: 900,
    };
    world.act(load).unwrap();
}

fn isolate_a_follower(world: &mut World) {
    let node = NodeId(world.leader().unwrap().0 % 5 + 1);
    world.act(Action::Isolate { node }).unwrap();
}

#[test]
fn a_replica_that_leaves_at_any_moment_of_a_scale_in_blocks_no_scale_out() {
    for mut world in moments_of_a_scale_in() {
        let moment = world.now();
        isolate_a_follower(&mut world);
        raise_the_load(&mut world);
        run_until(&mut world, moment + Micros::from_secs(25));
        assert!(!is_leaving(&world), "{moment}");
        assert_eq!(world.running(), 8, "{moment}");
        let last = world.orders().decisions().next_back().unwrap();
        assert!(last.view.decision.target == 8, "{moment}: {last:?}");
        assert!(!world.is_violated(), "{moment}: {:?}", world.verdict());
    }
}

#[test]
fn without_fencing_a_drained_worker_is_stopped_although_a_replica_has_left() {
    let mut moments = moments_of_a_scale_in();
    moments.retain(is_leaving);
    assert!(moments.len() > 2);
    for mut world in moments {
        let moment = world.now();
        isolate_a_follower(&mut world);
        run_until(&mut world, moment + Micros::from_secs(15));
        assert_eq!(world.scalings().stopped, 1, "{moment}");
        // The invariants check that every replica has the worker's edits, and that scaling goes on.
        world.act(Action::Heal).unwrap();
        while world.step() {}
        assert_eq!(world.running(), 5, "{moment}");
        assert!(!world.is_violated(), "{moment}: {:?}", world.verdict());
    }
}

/// Runs a scenario until `is_time`, cuts off a follower, raises the load, and runs for another 40 s.
fn burst_with_a_follower_away(scenario: Scenario, is_time: fn(&World) -> bool) -> World {
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    while !is_time(&world) {
        assert!(world.step());
    }
    isolate_a_follower(&mut world);
    raise_the_load(&mut world);
    let end = world.now() + Micros::from_secs(40);
    run_until(&mut world, end);
    world
}

#[cfg(feature = "mutants")]
#[test]
fn a_scale_in_that_holds_up_a_scale_out_violates_an_invariant() {
    let mut scenario = slow_cluster();
    scenario.sets.fence_after = Micros::from_secs(3_600);
    let mut without_fencing = slow_cluster();
    without_fencing.sets.fence_after = Micros::ZERO;
    let is_draining: fn(&World) -> bool = |world| world.scalings().draining > 0;
    for (mut scenario, is_time) in [(without_fencing, is_draining), (scenario, is_leaving)] {
        let bug = quorate_autoscale::Bug::ScaleOutWaitsForDrain;
        scenario.autoscale = scenario.autoscale.with_bug(bug);
        let rows = burst_with_a_follower_away(scenario, is_time).invariants();
        let broken = rows.iter().filter(|row| row.witness.is_some());
        assert!(broken.map(|row| row.name).eq(["Scaling resumes"]));
    }
}

#[test]
fn with_slow_fencing_a_scale_out_overtakes_a_worker_that_cannot_leave() {
    let mut scenario = slow_cluster();
    scenario.sets.fence_after = Micros::from_secs(3_600);
    let is_time = |world: &World| world.scalings().stopped == 1 && is_leaving(world);
    let world = burst_with_a_follower_away(scenario, is_time);
    assert!(is_leaving(&world) && world.scalings().out == 4);
    assert!(!world.is_violated(), "{:?}", world.verdict());
}

/// The next leader orders the eighth node while the last one of that name is still leaving.
#[test]
fn a_machine_that_becomes_free_boots_for_an_order_that_waits() {
    let mut has_waited = false;
    for mut world in moments_of_a_scale_in() {
        let (moment, node) = (world.now(), world.leader().unwrap());
        world.act(Action::Crash { node }).unwrap();
        raise_the_load(&mut world);
        while world.now() < moment + Micros::from_secs(35) && world.step() {
            let mut decisions = world.orders().decisions();
            has_waited |= decisions.any(|it| matches!(it.outcome, DecisionOutcome::Waiting(_)));
        }
        assert_eq!(world.running(), 7, "{moment}: all but the crashed leader");
        assert_eq!(world.orders().in_progress(), 0, "{moment}");
        assert!(!world.is_violated(), "{moment}: {:?}", world.verdict());
    }
    assert!(has_waited, "no order met a worker that was leaving");
}
