//! A cluster that does nothing says so, and why.

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, LinkChange, OutageCause, Scenario, Verdict};

use crate::cluster::{at, run};

/// What keeps a cluster from working, the name of the reason, and what must stand in its words.
type Case = (fn(&mut Scenario), &'static str, &'static str);

/// A candidate whose votes time out waits for up to eight election timeouts, so the slow clusters are slower than that.
const CASES: [Case; 9] = [
    (
        |scenario| {
            scenario.network.latency_min = Micros::from_millis(1_300);
            scenario.network.latency_max = Micros::from_millis(1_400);
        },
        "slow_elections",
        "a round trip takes 2600 to 2800 ms, and `election_timeout` is 300 ms",
    ),
    (
        |scenario| {
            scenario.disk.sync_min = Micros::from_millis(2_500);
            scenario.disk.sync_max = Micros::from_millis(2_900);
        },
        "slow_elections",
        "a disk sync takes 2500 to 2900 ms",
    ),
    (
        |scenario| {
            scenario.actions = vec![
                at(0, Action::Crash { node: NodeId(1) }),
                at(0, Action::Pause { node: NodeId(3) }),
            ];
        },
        "no_majority",
        "a quorum (2 of 3 voters) was never running and connected; down at the end: n1, n3",
    ),
    (
        |scenario| {
            let groups = (1..=3).map(|id| vec![NodeId(id)]).collect();
            scenario.actions = vec![at(0, Action::Partition { groups })];
        },
        "no_majority",
        "never running and connected",
    ),
    (
        |scenario| {
            scenario.faults.crash_interval = Micros::from_millis(300);
            scenario.faults.crash_time = Micros::from_secs(20);
        },
        "no_majority",
        "running and connected",
    ),
    (
        |scenario| scenario.network.loss_permille = 990,
        "loss",
        "990 of 1000 messages are lost",
    ),
    (
        |scenario| scenario.network.bytes_per_second = 20,
        "congestion",
        "a link carries 20 bytes per second",
    ),
    (
        |scenario| scenario.until = Micros::from_millis(200),
        "short_run",
        "`election_timeout` (300 ms)",
    ),
    (
        |scenario| {
            // The nearest majority is far away, whatever the third voter is like.
            for (from, to) in [(1, 2), (2, 1), (1, 3), (3, 1), (2, 3), (3, 2)] {
                let change = LinkChange {
                    latency_min: Some(Micros::from_millis(1_250)),
                    latency_max: Some(Micros::from_millis(1_450)),
                    ..LinkChange::between(NodeId(from), NodeId(to))
                };
                scenario.actions.push(at(0, Action::Link(change)));
            }
        },
        "slow_elections",
        "a round trip takes 2500 to 2900 ms",
    ),
];

#[test]
fn a_cluster_that_never_works_says_why() {
    for (spoil, name, words) in CASES {
        let mut scenario = Scenario::quiet("an outage", 3);
        spoil(&mut scenario);
        let world = run(scenario);
        assert_eq!(world.verdict(), Verdict::Clean, "{name}: it breaks nothing");
        let outage = world.outage().expect(words);
        let cause = outage.cause.as_ref().map(OutageCause::name);
        assert_eq!(cause, Some(name), "{outage}");
        assert!(outage.to_string().contains(words), "{outage}");
        assert!(outage.since <= Micros::from_secs(1), "{outage}");
        assert!(!outage.is_led, "{outage}");
    }
}

/// Half an hour of work, and then nothing: that is told, too, and no trouble that has passed.
#[test]
fn an_outage_is_told_while_it_lasts() {
    let mut scenario = Scenario::quiet("an outage", 3);
    scenario.until = Micros::from_secs(300);
    scenario.actions = vec![
        at(100_000, Action::Crash { node: NodeId(1) }),
        at(100_000, Action::Crash { node: NodeId(2) }),
    ];
    let outage = run(scenario.clone()).outage().unwrap();
    assert!(outage.lasted > Micros::from_secs(195), "{outage}");
    assert!(outage.waiting > 0, "{outage}");
    let restart = at(250_000, Action::Restart { node: NodeId(1) });
    scenario.actions.push(restart);
    assert_eq!(run(scenario).outage(), None);
}

/// A cluster without clients has nothing to commit.
#[test]
fn a_cluster_that_works_or_rests_has_no_outage() {
    let mut scenario = Scenario::quiet("at rest", 3);
    assert_eq!(run(scenario.clone()).outage(), None);
    scenario.workload.client_operations_per_second_milli = 0;
    assert_eq!(run(scenario.clone()).outage(), None);
    scenario.workload.client_operations_per_second_milli = 2_000;
    scenario.workload.reads_permille = 1_000;
    scenario.workload.swaps_permille = 0;
    assert_eq!(run(scenario).outage(), None);
}
