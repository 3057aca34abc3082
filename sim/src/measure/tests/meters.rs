//! Each measure against a run that was worked out by hand. A message takes 10 ms, and a disk sync 1 ms.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use serde_json::{Value, from_value, json};

use crate::measure::measures::real;
use crate::measure::{Run, Subject, run, run_world};
use crate::network::Parcel;
use crate::{Action, Recording, Scenario, World};

const NEVER: f64 = f64::INFINITY;

/// Three nodes without a workload, for ten seconds. n1 leads. The times of the actions are in milliseconds.
pub(super) fn cluster(actions: &Value) -> Scenario {
    let mut scenario = Scenario::quiet("", 3);
    scenario.until = Micros::from_secs(10);
    scenario.network.latency_min = Micros::from_millis(10);
    scenario.network.latency_max = scenario.network.latency_min;
    scenario.disk.sync_min = Micros::from_millis(1);
    scenario.disk.sync_max = scenario.disk.sync_min;
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.actions = from_value(json!([{ "at": 0, "do": "campaign", "node": 1 }])).unwrap();
    scenario
        .actions
        .extend(from_value::<Vec<_>>(actions.clone()).unwrap());
    for timed in &mut scenario.actions {
        timed.at = Micros::from_millis(timed.at.0);
    }
    scenario
}

fn measured(subject: Subject, scenario: &Scenario) -> Run {
    let run = run(subject, scenario.clone(), None).unwrap();
    assert_eq!(run.overview.finding, None);
    run
}

/// Adds up the sync messages that appear on the network, given their receiver and their arrival time.
fn bytes_on_the_network(scenario: &Scenario, counts: impl Fn(NodeId, Micros) -> bool) -> f64 {
    let mut world = World::new(scenario.clone(), None, Recording::Off).unwrap();
    let mut sizes = BTreeMap::new();
    while world.step() {
        for (flight, parcel) in world.env.network.flights() {
            if matches!(parcel, Parcel::Sync(_)) && counts(flight.to, flight.arrives) {
                sizes.insert(flight.id, parcel.bytes());
            }
        }
    }
    real(sizes.values().sum())
}

#[test]
fn a_failover_lasts_from_the_crash_until_the_next_commit() {
    let scenario = cluster(&json!([
        { "at": 500, "do": "election_timeout", "node": 2, "timeout": 599_000 },
        { "at": 500, "do": "election_timeout", "node": 3, "timeout": 599_000 },
        { "at": 1000, "do": "crash", "node": "leader" },
        { "at": 1400, "do": "campaign", "node": 2 },
    ]));
    // 400 ms until the campaign. The pre-vote takes a round trip (20), the vote a round trip and two syncs (22), and
    // the first entry a round trip and the follower's sync (21), as does every other entry.
    let run = measured(Subject::Elections, &scenario);
    assert_eq!(run.values, [0.463, 0.0, 0.021]);
    let watched = [run.watch_from, run.watch_until];
    assert_eq!(watched, [800, 1_463].map(Micros::from_millis));
}

#[test]
fn a_failover_without_a_quorum_or_without_a_leader_to_crash_is_not_dropped() {
    let mut scenario = cluster(&json!([
        { "at": 1000, "do": "crash", "node": 2 },
        { "at": 1000, "do": "crash", "node": "leader" },
    ]));
    assert_eq!(
        measured(Subject::Elections, &scenario).values[..2],
        [NEVER, 0.0]
    );
    scenario.network.loss_permille = 1_000;
    assert_eq!(
        measured(Subject::Elections, &scenario).values,
        [NEVER, 0.0, NEVER]
    );
}

#[test]
fn an_election_is_needless_only_if_the_leader_was_healthy_and_nobody_asked_for_it() {
    let needless =
        |actions: Value| measured(Subject::Elections, &cluster(&actions)).values[1..2].to_vec();
    let lossy = |peer| json!({ "at": 2000, "do": "lossy", "a": 1, "b": peer, "permille": 999 });
    assert_eq!(
        needless(json!([lossy(2), lossy(3)])),
        [360.0],
        "one in ten seconds"
    );
    assert_eq!(
        needless(json!([{ "at": 2000, "do": "isolate", "node": 1 }])),
        [0.0]
    );
    assert_eq!(
        needless(json!([{ "at": 2000, "do": "transfer", "node": 2 }])),
        [0.0]
    );
}

#[test]
fn an_edit_is_timed_until_the_last_connected_replica_has_it() {
    let add = json!({ "at": 2000, "do": "add", "node": 1, "element": "milk" });
    let regions = json!([
        { "name": "near", "nodes": [1, 2], "delay_to": { "far": 100_000 } },
        { "name": "far", "nodes": [3] },
    ]);
    let in_regions = |actions: Value| {
        let mut scenario = cluster(&actions);
        scenario.regions = from_value(regions.clone()).unwrap();
        scenario
    };
    // The author syncs its disk (1), and pushes the edit over a link (10) and, to n3, between the regions (100).
    let mut scenario = in_regions(json!([add]));
    let bytes = bytes_on_the_network(&scenario, |_, _| true);
    assert_eq!(
        measured(Subject::Merges, &scenario).values,
        [0.111, bytes / 10.0]
    );
    let isolated = in_regions(json!([{ "at": 1000, "do": "isolate", "node": 3 }, add]));
    assert_eq!(measured(Subject::Merges, &isolated).values[..1], [0.011]);
    scenario.network.loss_permille = 1_000;
    assert_eq!(measured(Subject::Merges, &scenario).values[..1], [NEVER]);
}

#[test]
fn an_edit_during_the_first_copy_of_the_set_is_not_timed() {
    let slow = |to| json!({ "at": 1, "do": "link", "from": 1, "to": to, "latency_min": 300_000, "latency_max": 300_000 });
    let add = json!({ "at": 2, "do": "add", "node": 1, "element": "milk" });
    let mut scenario = cluster(&json!([slow(2), slow(3), add, { "at": 400, "do": "heal" }]));
    scenario.sets.sync_interval = Micros::from_secs(1);
    scenario.workload.elements = 20;
    scenario.workload.replacements_per_second_milli = 1_000;
    scenario.workload.until = Micros::from_secs(8);
    // A later edit takes one message, and one or two syncs of the disk.
    assert!((0.011..=0.012).contains(&measured(Subject::Merges, &scenario).value()));
}

#[test]
fn an_absent_node_holds_back_tombstones_and_receives_bytes_until_it_has_caught_up() {
    let mut scenario = cluster(&json!([
        { "at": 100, "do": "add", "node": 1, "element": "milk" },
        { "at": 200, "do": "add", "node": 1, "element": "eggs" },
        { "at": 1000, "do": "crash", "node": 3 },
        { "at": 2000, "do": "remove", "node": 1, "element": "milk" },
        { "at": 4000, "do": "remove", "node": 1, "element": "eggs" },
        { "at": 6000, "do": "restart", "node": 3 },
    ]));
    scenario.sets.prune.interval = Micros::from_millis(700);
    let run = measured(Subject::Tombstones, &scenario);
    let size_at = |millis| {
        let mut world = World::new(scenario.clone(), None, Recording::Off).unwrap();
        while world.step_until(Micros::from_millis(millis)) {}
        let replica = world.node(NodeId(1)).replica.as_ref().unwrap();
        replica.store().size().total() as u64
    };
    // The store has two elements, then one and a tombstone, then two tombstones.
    let memory = [1_000, 3_000, 5_000]
        .map(size_at)
        .into_iter()
        .max()
        .unwrap();
    let returned = Micros::from_secs(6)..=run.watch_until;
    let bytes = bytes_on_the_network(&scenario, |to, at| {
        to == NodeId(3) && returned.contains(&at)
    });
    assert_eq!(run.values, [2.0, real(memory), bytes]);
    assert!(bytes > 0.0 && run.watch_until < Micros::from_secs(7));
    assert_eq!(run.watch_from, Micros::from_millis(800));

    scenario.sets.prune.stability_threshold = Micros::ZERO;
    assert_eq!(measured(Subject::Tombstones, &scenario).values[..1], [1.0]);
    scenario.until = Micros(6_000_001);
    assert!(measured(Subject::Tombstones, &scenario).values[2].is_finite());
    scenario.network.loss_permille = 1_000;
    assert_eq!(
        measured(Subject::Tombstones, &scenario).values[2..],
        [NEVER]
    );
}

#[test]
fn replacements_keep_the_size_of_the_set_and_leave_a_tombstone_each() {
    let mut scenario = cluster(&json!([]));
    scenario.workload.elements = 20;
    scenario.workload.replacements_per_second_milli = 10_000;
    scenario.workload.until = Micros::from_secs(8);
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    while world.step() {}
    let store = world.node(NodeId(3)).replica.as_ref().unwrap().store();
    assert_eq!(store.live_len(), 20);
    assert!((65..95).contains(&store.journal_len()), "about 80");
}

#[test]
fn a_fixed_fleet_is_overloaded_for_the_whole_spike() {
    // Three nodes serve 300 requests a second. The spike raises 150 to 301 for 120 s.
    let mut scenario =
        cluster(&json!([{ "at": 30_500, "do": "spike", "requests_per_second": 151 }]));
    scenario.until = Micros::from_secs(200);
    let run = measured(Subject::Scaling, &scenario);
    assert_eq!(run.values, [120.0, 3.0 * 170.0 / 60.0]);
    assert_eq!(run.watch_from, Micros::from_millis(29_800));
    scenario.until = Micros::from_secs(100);
    assert_eq!(measured(Subject::Scaling, &scenario).values, [120.0, 3.5]);
    scenario.actions[1].action = Action::SetLoad {
        requests_per_second: 301,
    };
    assert_eq!(measured(Subject::Scaling, &scenario).values, [NEVER, 3.5]);
}

#[test]
fn a_run_that_an_invariant_stops_is_the_worst() {
    let mut scenario = Subject::Elections.pose(Scenario::quiet("", 3));
    scenario.disk.lying_permille = 1_000;
    scenario.faults.crash_interval = Micros::from_secs(1);
    let run = run(Subject::Elections, scenario, None).unwrap();
    assert!(run.overview.finding.is_some() && !run.is_violated());
    assert_eq!(run.values, [NEVER; 3]);
}

#[test]
fn measuring_does_not_change_a_run_and_the_questions_recover() {
    for subject in Subject::ALL {
        let mut plain = World::new(subject.example(), None, Recording::Off).unwrap();
        let mut world = plain.clone();
        while plain.step() {}
        let run = run_world(subject, &mut world, Micros::ZERO, &mut |_| {});
        assert_eq!(world.digest(), plain.digest());
        assert!(
            run.value() > 0.0 && run.values.iter().all(|value| value.is_finite()),
            "{run:?}"
        );
    }
}
