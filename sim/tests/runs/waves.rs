//! Several waves of load: workers leave and return, and every scaling order comes to an end.

use quorate_base::{Micros, NodeId};
use quorate_sim::watch::Cluster;
use quorate_sim::{
    Action, Lab, LaneRole, NoticeKind, Recording, Scenario, Situation, Verdict, World, presets,
};
use quorate_traces::LoadSpec;

/// Five voters and up to four workers, under a load that peaks every 15 minutes.
fn waves(seconds: u64) -> Scenario {
    let mut scenario = presets::find("five-nodes").unwrap().scenario;
    scenario.actions.clear();
    scenario.raft.election_timeout = Micros::from_secs(2);
    scenario.raft.heartbeat_interval = Micros::from_millis(500);
    scenario.until = Micros::from_secs(seconds);
    scenario.workload.until = Micros::from_secs(seconds - 20);
    scenario.load = LoadSpec::Diurnal {
        low: 50,
        high: 500,
        period_s: 900,
    };
    scenario
}

fn run(scenario: Scenario) -> World {
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    while world.step() {}
    assert_eq!(world.verdict(), Verdict::Clean);
    world
}

#[test]
fn workers_that_return_have_the_log_and_the_sets_and_can_leave_again() {
    let world = run(waves(2_400));
    let (scalings, agreement) = (world.scalings(), world.agreement());
    assert_eq!((scalings.out, scalings.stopped, world.running()), (9, 6, 8));
    assert_eq!(
        (
            agreement.with_log,
            agreement.distinct_logs,
            agreement.distinct_sets
        ),
        (8, 1, 1)
    );
    assert_eq!(
        (world.orders().completed(), world.orders().abandoned()),
        (9, 0)
    );
    assert!(world.situations().contains(Situation::WorkerRejoined));
    for name in ["Log catch-up", "Set catch-up", "Order outcome"] {
        let row = world.invariants().into_iter().find(|row| row.name == name);
        assert!(row.unwrap().checks > 0, "{name}");
    }
}

/// Steps the world until a condition holds.
fn run_until(world: &mut World, condition: impl Fn(&World) -> bool) {
    while !condition(world) {
        assert!(world.step(), "the run ended first");
    }
}

#[test]
fn a_new_worker_boots_empty_and_without_the_cuts_of_its_predecessor() {
    let mut world = World::new(waves(1_500), None, Recording::Off).unwrap();
    run_until(&mut world, |world| world.scalings().draining > 0);
    let (node, away) = (NodeId(world.running() as u64), NodeId(3));
    let old = world.stored_set(node).0.clone();
    assert!(!old.context().is_empty());
    let is_leaving = |world: &World| world.stored_set(node).0.retired().is_some();
    run_until(&mut world, is_leaving);
    world.act(Action::Isolate { node }).unwrap();
    let (a, b, permille) = (NodeId(1), node, 500);
    world.act(Action::Lossy { a, b, permille }).unwrap();
    world.act(Action::Isolate { node: away }).unwrap();
    run_until(&mut world, |world| {
        world.stored_set(node).0.replica() != old.replica()
    });
    assert!(world.stored_set(node).0.context().is_empty());
    let links = Cluster(&world).faulty_links();
    assert!(links.iter().all(|link| link.a == away || link.b == away));
    assert!(links.iter().any(|link| (link.a, link.b) == (away, node)));
    world.act(Action::Heal).unwrap();
    while world.step() {}
    assert_eq!(world.verdict(), Verdict::Clean);
    assert!(world.stored_set(node).0.retired().is_none());
    assert!(world.breaches().is_empty(), "{:?}", world.breaches());
    assert_eq!(world.agreement().distinct_sets, 1);
}

#[test]
fn the_history_shows_a_worker_that_returns_as_a_follower_again() {
    let mut lab = Lab::new(waves(1_400), None).unwrap();
    lab.advance(lab.end(), u64::MAX);
    let roles = lab.history().roles(NodeId(6));
    assert!(roles.iter().any(|span| span.role == LaneRole::Off));
    assert_eq!(roles.last().unwrap().role, LaneRole::Follower);
}

#[test]
fn a_worker_is_not_fenced_before_its_first_report_is_due() {
    let world = run(waves(600));
    assert!(world.scalings().out > 0);
    assert!(!world.situations().contains(Situation::SilentReplicaFenced));
}

/// The worker that is told to drain, the last one, crashes and stays down.
#[test]
fn a_drain_that_cannot_finish_is_reported_as_abandoned_with_the_reason() {
    let mut scenario = waves(1_500);
    scenario.load = LoadSpec::FlashCrowd {
        base: 20,
        peak: 450,
        at_s: 10,
        rise_s: 5,
        hold_s: 200,
        fall_s: 5,
    };
    let mut world = World::new(scenario, None, Recording::On).unwrap();
    while world.scalings().draining == 0 && world.step() {}
    let node = NodeId(world.running() as u64);
    world.act(Action::Crash { node }).unwrap();
    let mut told = Vec::new();
    while world.orders().abandoned() == 0 {
        assert!(world.step(), "no order was abandoned: {:?}", world.orders());
        told = world.take_notices();
    }
    let abandoned = world.orders().recently_abandoned().next().unwrap();
    assert!(
        abandoned.reason.contains("did not drain in time"),
        "{abandoned}"
    );
    let text = abandoned.to_string();
    assert!(
        told.iter()
            .any(|notice| notice.kind == NoticeKind::Impossible { text: text.clone() })
    );
    assert_eq!(world.verdict(), Verdict::Clean);
}
