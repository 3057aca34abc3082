//! The actions that are not faults: loads, writes, forced pruning and timers. Also nodes that are named by role.

use quorate_base::{Micros, NodeId};
use quorate_sim::{
    Action, ActionError, Focus, Lab, NoticeKind, Opened, ProcessState, Recording, Scenario, Target,
    World, presets,
};
use serde_json::{Value, json};

fn lab(preset: &str, seconds: u64) -> Lab {
    let mut lab = Lab::new(presets::find(preset).unwrap().scenario, None).unwrap();
    lab.advance(Micros::from_secs(seconds), u64::MAX);
    lab
}

fn wait(lab: &mut Lab, span: Micros) {
    lab.advance(lab.now() + span, u64::MAX);
}

fn load(lab: &Lab) -> u64 {
    lab.snapshot(&Focus::default()).scaling.rate_milli / 1_000
}

#[test]
fn a_run_with_loads_and_writes_is_replayed_rewound_undone_and_redone() {
    let mut lab = lab("five-nodes", 3);
    let untouched = (lab.digest(), lab.now());
    let write = Action::Write {
        node: lab.world().leader().unwrap(),
    };
    let all = [
        Action::SetLoad {
            requests_per_second: 900,
        },
        write,
        Action::PruneAll,
        Action::Spike {
            requests_per_second: 300,
        },
    ];
    for action in all {
        lab.act(action).unwrap();
        lab.act(Action::Heal).unwrap();
        wait(&mut lab, Micros::from_secs(8));
    }
    assert!(lab.world().scalings().out > 0 && !lab.world().is_violated());
    let (end, digest) = (lab.now(), lab.digest());

    let scenario = Scenario::parse(&lab.scenario().to_json()).unwrap();
    let mut again = Lab::new(scenario, None).unwrap();
    again.advance(end, u64::MAX);
    assert_eq!(
        (again.digest(), again.history().marks()),
        (digest, lab.history().marks())
    );

    while lab.undo() {
        lab.continue_seek(u64::MAX);
    }
    assert_eq!(
        (lab.digest(), lab.scenario().actions.len()),
        (untouched.0, 0)
    );
    while lab.redo() {
        lab.continue_seek(u64::MAX);
    }
    for to in [untouched.1, end] {
        lab.seek(to);
        lab.continue_seek(u64::MAX);
    }
    assert_eq!(lab.digest(), digest);
}

#[test]
fn a_spike_ends_by_itself_or_when_the_load_is_set() {
    let mut scenario = Scenario::quiet("", 3);
    scenario.until = Micros::from_secs(300);
    let mut lab = Lab::new(scenario, None).unwrap();
    wait(&mut lab, Micros::from_millis(500));
    lab.act(Action::Spike {
        requests_per_second: 200,
    })
    .unwrap();
    assert_eq!(load(&lab), 350);
    wait(&mut lab, Micros::from_secs(130));
    assert_eq!(load(&lab), 150);
    let totals = lab.world().totals();
    assert_eq!((totals.node_seconds, totals.overloaded_seconds), (390, 120));
    lab.act(Action::Spike {
        requests_per_second: 200,
    })
    .unwrap();
    lab.act(Action::SetLoad {
        requests_per_second: 10,
    })
    .unwrap();
    assert_eq!(load(&lab), 10);
}

#[test]
fn forced_pruning_drops_unconfirmed_tombstones_once() {
    let mut lab = lab("tombstones", 8);
    let tombstones = |lab: &Lab| lab.snapshot(&Focus::default()).nodes[0].tombstones;
    assert_eq!(tombstones(&lab), 1);
    lab.act(Action::PruneAll).unwrap();
    assert_eq!(tombstones(&lab), 0);
    let (node, element) = (NodeId(1), "eggs".into());
    lab.act(Action::Remove { node, element }).unwrap();
    wait(&mut lab, Micros::from_secs(4));
    assert_eq!(tombstones(&lab), 1, "the usual settings apply again");
}

#[test]
fn a_write_is_committed_by_a_majority_and_lost_without_one() {
    let mut lab = lab("five-nodes", 3);
    let node = lab.world().leader().unwrap();
    let fate = |lab: &mut Lab| {
        wait(lab, Micros::from_secs(2));
        let write = lab.world().latest_write().unwrap();
        (
            write.value,
            write.holders.len(),
            write.is_committed,
            write.is_superseded,
        )
    };
    lab.act(Action::Write { node }).unwrap();
    assert_eq!(fate(&mut lab), (1, 5, true, false));
    lab.act(Action::Isolate { node }).unwrap();
    lab.act(Action::Write { node }).unwrap();
    assert_eq!(fate(&mut lab), (2, 1, false, true));
    lab.act(Action::Heal).unwrap();
    assert_eq!(fate(&mut lab), (2, 0, false, true));
    // A follower and an unknown node accept nothing.
    for node in [node, NodeId(999)] {
        assert!(lab.act(Action::Write { node }).is_err());
    }
    assert_eq!(fate(&mut lab).0, 2);
}

/// Three voters without a workload, and these actions, read from JSON.
fn scripted(seed: u64, actions: &Value) -> Scenario {
    let mut tree = serde_json::to_value(Scenario::quiet("", 3)).unwrap();
    tree["seed"] = seed.into();
    tree["workload"] =
        json!({"client_operations_per_second_milli": 0, "set_operations_per_second_milli": 0});
    tree["actions"] = actions.clone();
    let scenario = Scenario::parse(&tree.to_string()).unwrap();
    assert_eq!(
        Scenario::from_fragment(&scenario.to_fragment()).unwrap(),
        scenario
    );
    scenario
}

fn run_until(scenario: Scenario, millis: u64) -> Lab {
    let mut lab = Lab::new(scenario, None).unwrap();
    lab.advance(Micros::from_millis(millis), u64::MAX);
    lab
}

fn crashed(lab: &Lab) -> Vec<NodeId> {
    let mut nodes = lab.snapshot(&Focus::default()).nodes;
    nodes.retain(|node| node.process == ProcessState::Crashed);
    nodes.iter().map(|node| node.id).collect()
}

#[test]
fn the_leader_is_crashed_restarted_and_cut_off_whichever_node_leads() {
    let actions = json!([
        {"at": 3_000_000, "do": "crash", "node": "leader"},
        {"at": 6_000_000, "do": "restart", "node": "old_leader"},
        {"at": 9_000_000, "do": "partition", "groups": [[], ["leader"]]},
    ]);
    let mut first_leaders = Vec::new();
    for seed in 0..6 {
        let mut lab = run_until(scripted(seed, &actions), 2_999);
        let first = lab.world().leader().unwrap();
        first_leaders.push(first);
        wait(&mut lab, Micros::from_secs(3));
        assert_eq!(crashed(&lab), [first]);
        wait(&mut lab, Micros::from_secs(3));
        assert_eq!(crashed(&lab), []);
        let second = lab.world().leader().unwrap();
        wait(&mut lab, Micros::from_secs(3));
        assert!(lab.world().leader().is_some_and(|third| third != second));
        assert_eq!(lab.history().faults().last().unwrap().nodes, [second]);
        assert!(!lab.world().is_violated());
    }
    assert!(first_leaders.iter().any(|it| *it != first_leaders[0]));
}

#[test]
fn without_a_leader_an_action_and_its_repair_do_nothing() {
    // The second crash comes before the next election.
    let actions = json!([
        {"at": 3_000_000, "do": "crash", "node": "leader"},
        {"at": 3_000_001, "do": "crash", "node": "leader"},
        {"at": 3_000_002, "do": "restart", "node": "old_leader"},
    ]);
    let mut world = World::new(scripted(1, &actions), None, Recording::On).unwrap();
    while world.step_until(Micros::from_secs(4)) {}
    assert_eq!((world.running(), world.past_actions().len()), (2, 1));
    let refusals = world
        .take_notices()
        .into_iter()
        .filter_map(|notice| match notice.kind {
            NoticeKind::Impossible { text } => Some(text),
            _ => None,
        });
    assert_eq!(
        refusals.collect::<Vec<_>>(),
        [
            "the leader crashes: no node is the leader",
            "the old leader restarts: no node is the old leader"
        ]
    );

    let node = Target::Leader;
    let mut lab = run_until(scripted(1, &json!([])), 0);
    assert_eq!(
        lab.act_on(Action::Write { node }),
        Err(ActionError::Vacant(node))
    );
}

#[test]
fn a_chosen_timeout_decides_the_first_election() {
    for (seed, winner) in (0..6).zip([1, 2, 3].into_iter().cycle()) {
        let timeout = |node| {
            let timeout = if node == winner { 300_000 } else { 599_999 };
            json!({"at": 0, "do": "election_timeout", "node": node, "timeout": timeout})
        };
        let lab = run_until(scripted(seed, &json!([1, 2, 3].map(timeout))), 450);
        assert_eq!(lab.world().leader(), Some(NodeId(winner)));
    }
    let (node, timeout) = (NodeId(1), Micros(600_000));
    let mut lab = run_until(scripted(0, &json!([])), 0);
    assert!(lab.act(Action::ElectionTimeout { node, timeout }).is_err());
}

#[test]
fn a_lost_delta_is_repaired_only_when_the_sync_rounds_resume() {
    let delay = |node| json!({"at": 0, "do": "delay_sync", "node": node, "by": 70_000_000});
    let actions = json!([
        delay(1), delay(2), delay(3),
        {"at": 1_000_000, "do": "isolate", "node": 3},
        {"at": 1_100_000, "do": "add", "node": 1, "element": "milk"},
        {"at": 1_500_000, "do": "heal"},
    ]);
    let mut lab = run_until(scripted(0, &actions), 69_999);
    let elements = |lab: &Lab| {
        lab.snapshot(&Focus::default()).sets.replicas[2]
            .elements
            .len()
    };
    assert_eq!(elements(&lab), 0);
    wait(&mut lab, Micros::from_secs(1));
    assert_eq!(elements(&lab), 1);
    assert!(!lab.world().is_violated(), "{:?}", lab.world().verdict());
}

#[test]
fn each_start_writes_in_a_session_with_a_short_name() {
    let actions = json!([
        {"at": 1_000_000, "do": "add", "node": 1, "element": "milk"},
        {"at": 2_000_000, "do": "crash", "node": 1},
        {"at": 2_100_000, "do": "restart", "node": 1},
        {"at": 3_000_000, "do": "add", "node": 1, "element": "tea"},
    ]);
    let snapshot = run_until(scripted(0, &actions), 4_000).snapshot(&Focus::default());
    let context = &snapshot.sets.replicas[0].context;
    assert_eq!(context.to_string(), "{n1: 1, n1~1: 1}");
    assert!(context.iter().all(|(id, _)| id.incarnation >= 1 << 48));
}

#[test]
fn every_version_is_read_as_the_same_scenario() {
    let current = presets::find("bad-network").unwrap().scenario;
    for version in 2..=6 {
        let stored = Scenario {
            version,
            ..current.clone()
        };
        let opened = Opened::from_fragment(&stored.to_full_fragment()).unwrap();
        assert_eq!(
            (&opened.scenario, opened.is_migrated),
            (&current, version < 6)
        );
    }
}
