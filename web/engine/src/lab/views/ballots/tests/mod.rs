//! Ballots under random faults, after rewinding, on long runs, and in joint configurations.

mod audit;

use std::collections::BTreeSet;

use quorate_raft::Membership;
use quorate_sim::{Action, Scenario, Target, TimedAction, fuzz, presets};

use super::*;
use crate::shared::ballots::recorder;

fn watched(scenario: Scenario) -> Lab {
    let mut lab = Lab::new(scenario, None).unwrap();
    lab.watch_elections(|| Box::<Recorder>::default());
    lab
}

#[test]
fn every_ballot_agrees_with_the_messages_and_every_reason_occurs() {
    let mut sentences = BTreeSet::new();
    let scenarios = (0..40).map(fuzz::swarm).chain([late_request()]);
    for scenario in scenarios {
        sentences.extend(audit::run(scenario, Micros::from_secs(15)));
    }
    let is_missing = |reason: &&str| !sentences.iter().any(|it| it.contains(reason));
    let missing: Vec<_> = REASONS.into_iter().filter(is_missing).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// n5 misses the request of n1, and learns that n1 has won before the request of n2 arrives. Few seeds do that.
fn late_request() -> Scenario {
    Scenario::parse(
        r#"{"version": 6, "name": "A late request", "seed": 1, "until": 15000000, "voters": 5,
        "raft": {"election_timeout": 2000000, "heartbeat_interval": 100000, "pre_vote": false},
        "network": {"latency_min": 10000, "latency_max": 10000},
        "load": {"kind": "constant", "requests_per_second": 100},
        "autoscale": {"strategy": {"kind": "threshold"}, "guards": {"bounds": {"min_nodes": 5, "max_nodes": 5}}},
        "actions": [
        {"at": 0, "do": "link", "from": 2, "to": 5, "latency_min": 900000, "latency_max": 900000},
        {"at": 0, "do": "cut", "a": 1, "b": 5},
        {"at": 0, "do": "cut_one_way", "from": [2], "to": [3, 4]},
        {"at": 100000, "do": "campaign", "node": 1},
        {"at": 100000, "do": "campaign", "node": 2},
        {"at": 300000, "do": "mend", "a": 1, "b": 5}]}"#,
    )
    .unwrap()
}

const REASONS: [&str; 25] = [
    "Its log matches",
    "Its log is behind",
    " lacks.",
    "already voted for itself",
    "already voted for n",
    "It was already in term",
    "It knew that",
    "recently heard from the leader",
    "still the leader",
    "It had just restarted",
    "The request was lost",
    "It was cut off",
    "It was down",
    "It is paused",
    "The request is in flight",
    "Its “yes” was lost",
    "came too late",
    " wins term",
    "loses term",
    "The vote is split",
    "fails to win",
    "wins its pre-vote",
    "fails its pre-vote",
    "yields to",
    "hold pre-votes",
];

#[test]
fn the_ballots_after_a_kill_agree_with_the_messages_and_explain_the_early_start() {
    let mut sentences = BTreeSet::new();
    for seed in 0..40 {
        let mut scenario = Scenario::quiet("", [3, 5, 7, 5][seed % 4]);
        scenario.seed = seed as u64;
        // Some requests then arrive before the close.
        scenario.network.latency_min = Micros::from_millis(1);
        scenario.network.latency_max = Micros::from_millis(30);
        let (at, node) = (Micros::from_secs(2), Target::Leader);
        let action = Action::Kill { node };
        scenario.actions.push(TimedAction { at, action });
        sentences.extend(audit::run(scenario, Micros::from_secs(3)));
    }
    let is_early_win = |it: &String| it.contains("wins term 2") && it.contains("campaigned early");
    assert!(sentences.iter().any(is_early_win));
    let lacks_subject = |it: &&String| it.contains("hold pre-votes") && it.contains("\nIt");
    assert_eq!(sentences.iter().find(lacks_subject), None);
}

#[test]
fn the_preset_shows_a_split_vote_and_then_a_refusal() {
    let mut lab = watched(presets::find("refused-vote").unwrap().scenario);
    let mut said_at = |millis| {
        lab.advance(Micros::from_millis(millis), u64::MAX);
        headline(&lab, None).unwrap().text
    };
    assert!(said_at(1_400).starts_with("n1 wins term 1 with 5 of 5 votes."));
    for millis in (1_940..2_280).step_by(20) {
        assert!(said_at(millis).starts_with("No one wins term 2.\nThe vote is split: 2 for "));
    }
    let refusal = "n2 wins term 3 with 3 of 5 votes.\nn4 refused, because its log is newer.";
    assert_eq!(said_at(2_315), refusal);

    let ballot = view(&lab, None).unwrap();
    let rows = ballot.rows.iter();
    let answers: Vec<_> = rows
        .map(|row| format!("{} {}", row.node, row.answer.label()))
        .collect();
    assert_eq!(
        answers,
        ["n1 No reply", "n2 Yes", "n3 Yes", "n4 No", "n5 Yes"]
    );
    assert_eq!(
        (ballot.meter.count, ballot.meter.verdict),
        (3, Verdict::Elected)
    );
    assert!(ballot.rows[3].reason.ends_with("which n2 lacks."));
    let pre_vote = view(&lab, ballot.earlier).unwrap();
    assert!(pre_vote.title.starts_with("Pre-vote for n"));
}

#[test]
fn rewinding_and_forking_give_the_ballots_of_a_straight_run() {
    let scenario = presets::find("bad-network").unwrap().scenario;
    let (middle, end) = (Micros::from_secs(19), Micros::from_secs(30));
    let mut lab = watched(scenario.clone());
    lab.advance(end, u64::MAX);
    let mut plain = Lab::new(scenario, None).unwrap();
    plain.advance(end, u64::MAX);
    assert_eq!(lab.digest(), plain.digest());
    assert!(recorded(&plain).is_empty());

    lab.seek(middle);
    lab.continue_seek(u64::MAX);
    let mut fork = lab.fork();
    let node = fork.world().leader().unwrap();
    fork.act(Action::Crash { node }).unwrap();
    fork.advance(Micros::from_secs(25), u64::MAX);
    assert!(recorded(&fork).len() > recorded(&lab).len());
    for branch in [lab, fork] {
        let mut straight = watched(branch.scenario().clone());
        straight.advance(branch.now(), u64::MAX);
        assert_eq!(recorded(&branch), recorded(&straight));
    }
}

#[test]
fn an_isolated_node_neither_fills_the_memory_nor_displaces_the_election() {
    let mut lab = watched(Scenario::quiet("", 3));
    lab.advance(Micros::from_secs(1), u64::MAX);
    let (before, leader) = (view(&lab, None).unwrap(), lab.world().leader().unwrap());
    let node = NodeId(leader.0 % 3 + 1);
    lab.act(Action::Isolate { node }).unwrap();
    lab.advance(Micros::from_secs(30), u64::MAX);
    let last = recorded(&lab).last().unwrap().number;
    assert!(last > 50 && recorded(&lab).len() < 40);
    assert_eq!(view(&lab, None).unwrap().rows, before.rows);
    assert!(headline(&lab, Some(last)).unwrap().text.contains("cut off"));
}

#[test]
fn only_the_latest_of_many_elections_are_kept() {
    let mut lab = watched(Scenario::quiet("", 3));
    for round in 0..130 {
        lab.advance(Micros::from_millis(1_000 + 150 * round), u64::MAX);
        let node = NodeId(lab.world().leader().unwrap().0 % 3 + 1);
        lab.act(Action::Transfer { node }).unwrap();
    }
    assert!(recorded(&lab).last().unwrap().term > 120);
    assert!(recorded(&lab).len() <= recorder::KEPT);
}

#[test]
fn a_joint_configuration_needs_both_majorities() {
    use quorate_raft::{MemberChange, MembershipChange, Transition};

    let mut lab = watched(Scenario::quiet("", 5));
    lab.advance(Micros::from_secs(1), u64::MAX);
    let mut ballot = Ballot::clone(recorded(&lab).last().unwrap());
    let change = MembershipChange {
        changes: vec![
            MemberChange::AddLearner(NodeId(6)),
            MemberChange::Remove(NodeId(1)),
            MemberChange::Remove(NodeId(2)),
        ],
        transition: Transition::Explicit,
    };
    let old = Membership::of_voters((1..=5).map(NodeId)).unwrap();
    ballot.membership = old.changed(&change).unwrap();
    let note = text::note(&ballot, &[]);
    assert_eq!(
        note,
        "It takes 3 of 5 old and 2 of 3 new voters. Only among the old voters: n1 and n2. 1 learner has no vote."
    );
}
