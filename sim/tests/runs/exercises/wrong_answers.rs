//! Answers that look right and are not, each beside one that is right.

use quorate_base::Micros;
use quorate_sim::exercise::{Exercise, Grade, Outcome};
use quorate_sim::measure::{self, Subject};
use serde_json::{Value, json};

use super::{exercise, grade, on, read, with_actions};

/// Grades the exercise with these further actions.
fn try_actions(exercise: &Value, added: &[(u64, Value)], millis: u64) -> Grade {
    grade(exercise, &with_actions(exercise, added), Some(millis))
}

#[track_caller]
fn assert_met(grade: &Grade) {
    assert_eq!(grade.outcome, Outcome::Met, "{grade:?}");
}

#[track_caller]
fn assert_fails(grade: &Grade, outcome: Outcome, reason: &str) {
    let found = grade.conditions.iter().map(|finding| &finding.found);
    let has_reason = found.chain(&grade.obstacle).any(|it| it.contains(reason));
    assert!(grade.outcome == outcome && has_reason, "{grade:?}");
}

#[test]
fn an_answer_must_have_the_start_and_the_goal_of_the_exercise() {
    let task = exercise(json!([{ "leader": 3 }]), &["transfer", "/service/startup"]);
    let right = with_actions(&task, &[(2_000, on("transfer", 3))]);
    let changed = |path: &str, value: Value| {
        let mut answer: Value = serde_json::from_str(&read(&right).to_json()).unwrap();
        let (parent, field) = path.rsplit_once('/').unwrap();
        answer.pointer_mut(parent).unwrap()[field] = value;
        grade(&task, &answer, Some(3_000))
    };
    assert_met(&changed("/name", json!("Mine")));
    assert_met(&changed("/service/startup", json!(5_000_000)));
    for (path, value, reason) in [
        ("/seed", json!(6), "`/seed` from 5 to 6"),
        ("/until", json!(3_000_000), "`/until`"),
        (
            "/service/startup",
            json!(0),
            "only from 5000000 to 90000000",
        ),
        (
            "/service/startup_jitter",
            json!(1),
            "`/service/startup_jitter`",
        ),
        ("/faults/jitter", json!(900_000), "another goal"),
        (
            "/autoscale/strategy",
            json!({ "kind": "hpa" }),
            "`/autoscale/strategy/kind`",
        ),
        ("/goal", Value::Null, "no goal"),
        ("/goal/all/0/leader", json!(1), "another goal"),
        ("/goal/steady", json!(0), "another goal"),
        ("/actions/0/node", json!(3), "action at 0.000 s is missing"),
        (
            "/actions/1/at",
            json!(100_001),
            "action at 0.100 s is missing",
        ),
        (
            "/actions/2/at",
            json!(1_999_999),
            "before the exercise starts",
        ),
        (
            "/actions/2/do",
            json!("campaign"),
            "does not allow `campaign`",
        ),
    ] {
        assert_fails(&changed(path, value), Outcome::Rejected, reason);
    }
}

#[test]
fn the_later_actions_of_an_exercise_cannot_be_avoided() {
    let task = exercise(json!([{ "leader": 1 }]), &["campaign", "transfer"]);
    let task = with_actions(
        &task,
        &[
            (5_000, json!({ "do": "pause", "node": "leader" })),
            (7_000, json!({ "do": "resume", "node": "old_leader" })),
        ],
    );
    assert_met(&try_actions(&task, &[(8_000, on("transfer", 1))], 9_000));
    assert_fails(
        &try_actions(&task, &[], 2_500),
        Outcome::NotMet,
        "last action comes only at 7.000 s",
    );
    let redirecting = [(6_000, json!({ "do": "campaign", "node": "leader" }))];
    assert_fails(
        &try_actions(&task, &redirecting, 9_000),
        Outcome::Rejected,
        "by ID",
    );
    let mut overtaking = with_actions(&task, &[(5_000, on("transfer", 2))]);
    overtaking["actions"].as_array_mut().unwrap().swap(2, 3);
    assert_fails(
        &grade(&task, &overtaking, None),
        Outcome::Rejected,
        "out of order",
    );
}

#[test]
fn a_moment_before_the_start_meets_nothing() {
    let task = exercise(json!([{ "leader": 1 }]), &[]);
    assert_met(&grade(&task, &task, Some(2_000)));
    assert_fails(
        &grade(&task, &task, Some(1_999)),
        Outcome::NotMet,
        "starts only at 2.000 s",
    );
}

#[test]
fn a_leader_needs_a_majority_even_for_an_instant() {
    let mut task = exercise(json!([{ "leader": 1 }]), &["isolate", "pause"]);
    task["goal"]["steady"] = 0.into();
    for (kind, reason) in [("isolate", "n1 has no majority"), ("pause", "n1 is paused")] {
        assert_met(&try_actions(&task, &[(2_000, on(kind, 2))], 2_001));
        assert_fails(
            &try_actions(&task, &[(2_000, on(kind, 1))], 2_001),
            Outcome::NotMet,
            reason,
        );
    }
}

#[test]
fn a_leader_needs_both_directions_of_its_links() {
    let mut task = exercise(json!([{ "leader": 1 }]), &["cut_one_way", "cut", "isolate"]);
    task["goal"]["steady"] = 0.into();
    let (leader, others) = (json!([1]), json!([2, 3, 4]));
    for (from, to) in [(&leader, &others), (&others, &leader)] {
        let cut = json!({ "do": "cut_one_way", "from": from, "to": to });
        let grade = try_actions(&task, &[(2_000, cut)], 2_001);
        assert_fails(&grade, Outcome::NotMet, "n1 has no majority");
    }
}

#[test]
fn beside_a_limit_every_condition_is_judged_at_the_end() {
    let limit = json!({ "measure": "failover_s", "at_most": 5.0 });
    let task = exercise(
        json!([limit, { "holds": "milk", "nodes": [2] }]),
        &["crash", "remove"],
    );
    let mut actions = vec![(5_000, on("crash", 1))];
    assert_met(&try_actions(&task, &actions, 2_000));
    actions.push((
        8_000,
        json!({ "do": "remove", "node": 2, "element": "milk" }),
    ));
    assert_fails(
        &try_actions(&task, &actions, 2_000),
        Outcome::NotMet,
        "lacks it",
    );
}

#[test]
fn a_state_that_is_about_to_end_does_not_count() {
    let all = json!([{ "lacks": "milk", "nodes": [1] }, { "holds": "milk", "nodes": [2] }]);
    let task = exercise(all, &["remove", "isolate", "heal"]);
    let remove = json!({ "do": "remove", "node": 1, "element": "milk" });
    assert_fails(
        &try_actions(&task, &[(3_000, remove.clone())], 3_000),
        Outcome::NotMet,
        "does not last",
    );
    // Neither the end of the run nor an action after the moment shortens the wait.
    let last = with_actions(&task, &[(10_000, remove.clone())]);
    assert_fails(&grade(&task, &last, None), Outcome::NotMet, "does not last");
    let heal = json!({ "do": "heal" });
    let cut_off = [(2_500, on("isolate", 2)), (3_000, remove), (3_001, heal)];
    assert_met(&try_actions(&task, &cut_off, 3_000));
}

#[test]
fn a_node_that_does_not_run_meets_no_condition() {
    for condition in [
        json!({ "lacks": "tea" }),
        json!({ "tombstones": { "at_most": 0 }, "nodes": [4] }),
    ] {
        let task = exercise(json!([condition]), &["crash"]);
        assert_met(&try_actions(&task, &[], 3_000));
        assert_fails(
            &try_actions(&task, &[(2_000, on("crash", 4))], 3_000),
            Outcome::NotMet,
            "n4 is not running",
        );
    }
    let task = exercise(json!([{ "fleet": { "at_most": 4 } }]), &["crash"]);
    assert_fails(
        &try_actions(&task, &[(2_000, on("crash", 4))], 3_000),
        Outcome::NotMet,
        "it has 5, of which 4 serve",
    );
}

#[test]
fn a_write_is_followed_after_later_ones() {
    let task = exercise(json!([{ "committed": "A" }]), &["write", "isolate", "heal"]);
    let writes = [2_001, 2_002, 2_003].map(|at| (at, on("write", 1)));
    assert_met(&try_actions(&task, &writes, 3_000));
    let cut_off = [(2_000, on("isolate", 1)), (4_000, json!({ "do": "heal" }))];
    let lost = [&writes[..], &cut_off].concat();
    assert_fails(
        &try_actions(&task, &lost, 6_000),
        Outcome::NotMet,
        "it is lost",
    );
}

#[test]
fn a_limit_needs_a_sample_and_the_whole_run() {
    let limit = |seconds: f64| {
        exercise(
            json!([{ "measure": "failover_s", "at_most": seconds }]),
            &["crash"],
        )
    };
    assert_fails(
        &try_actions(&limit(2.0), &[], 3_000),
        Outcome::NotMet,
        "nothing to measure",
    );
    let crash = [(5_000, on("crash", 1))];
    let answer = read(&with_actions(&limit(2.0), &crash));
    let measured = measure::run(Subject::Elections, answer, None)
        .unwrap()
        .value();
    assert_met(&try_actions(&limit(measured), &crash, 3_000));
    assert_fails(
        &try_actions(&limit(measured - 1e-6), &crash, 3_000),
        Outcome::NotMet,
        "it is ",
    );
    let majority = [1, 2, 3].map(|node| (5_000, on("crash", node)));
    assert_fails(
        &try_actions(&limit(1e9), &majority, 3_000),
        Outcome::NotMet,
        "never recovers",
    );
}

#[test]
fn a_violation_fails_a_goal_unless_the_goal_asks_for_it() {
    let allow = ["write", "crash", "restart_empty"];
    let mut losing = vec![(2_000, on("write", 1))];
    losing.extend((1..=5).map(|node| (3_000, on("crash", node))));
    losing.extend((1..=5).map(|node| (3_100, on("restart_empty", node))));
    let task = exercise(json!([{ "committed": "A" }]), &allow);
    assert_met(&try_actions(&task, &losing, 2_900));
    assert_fails(
        &try_actions(&task, &losing, 9_000),
        Outcome::NotMet,
        "is violated",
    );

    let mut world = quorate_sim::World::new(
        read(&with_actions(&task, &losing)),
        None,
        quorate_sim::Recording::Off,
    )
    .unwrap();
    while !world.is_violated() && world.step() {}
    while world.step_until(world.now()) {}
    let broken = world
        .invariants()
        .into_iter()
        .filter(|row| row.witness.is_some());
    let task = exercise(
        broken.map(|row| json!({ "violated": row.name })).collect(),
        &allow,
    );
    assert_met(&grade(&task, &with_actions(&task, &losing), None));
    assert_fails(&grade(&task, &task, None), Outcome::NotMet, "it holds");
}

#[test]
fn a_replica_that_an_edit_cannot_reach_has_not_agreed() {
    let allow = ["isolate", "heal", "crash", "pause"];
    let task = exercise(
        json!([{ "measure": "agreement_s", "at_most": 0.5 }]),
        &allow,
    );
    let add = json!({ "do": "add", "node": 1, "element": "tea" });
    let task = with_actions(&task, &[(5_000, add)]);
    assert_met(&try_actions(&task, &[], 2_000));
    for kind in ["isolate", "crash", "pause"] {
        let grade = try_actions(&task, &[(3_000, on(kind, 3))], 2_000);
        assert_fails(&grade, Outcome::NotMet, "never reaches every replica");
    }
    let late = [(3_000, on("isolate", 3)), (9_000, json!({ "do": "heal" }))];
    assert_fails(&try_actions(&task, &late, 2_000), Outcome::NotMet, "it is ");
}

#[test]
fn waiting_is_graded_at_its_best_moment() {
    let waiting = |task: &Value| {
        let exercise = Exercise::new(read(task)).unwrap();
        exercise.grading_of_waiting(None).unwrap().finish()
    };
    let misspelt = waiting(&exercise(json!([{ "lacks": "mlik" }]), &["remove"]));
    assert_eq!(
        (misspelt.outcome, misspelt.at),
        (Outcome::Met, Micros::from_secs(2))
    );
    let open = waiting(&exercise(json!([{ "lacks": "milk" }]), &["remove"]));
    assert_fails(&open, Outcome::NotMet, "n1, n2, n3 and 2 more have it");

    // The tombstone exists only between the arrival of the removal and its pruning.
    let task = exercise(json!([{ "tombstones": { "at_least": 1 } }]), &["add"]);
    let remove = json!({ "do": "remove", "node": 1, "element": "milk" });
    let mut task = with_actions(&task, &[(2_000, remove)]);
    task["until"] = 30_000_000.into();
    task["sets"] = json!({ "prune": { "interval": 10_000_000, "stability_threshold": 5_000_000 } });
    task["goal"]["steady"] = 0.into();
    for moment in [Some(2_000), None] {
        assert_eq!(grade(&task, &task, moment).outcome, Outcome::NotMet);
    }
    assert_met(&waiting(&task));
}

#[test]
fn the_timers_of_an_exercise_scale_with_the_election_timeout() {
    let timer =
        |node, timeout| json!({ "do": "election_timeout", "node": node, "timeout": timeout });
    let plain = exercise(json!([{ "leader": 1 }]), &["/raft/election_timeout"]);
    let task = with_actions(&plain, &[(500, timer(2, 330_000))]);
    let answer = |timers: &[(u64, Value)]| {
        let mut answer = with_actions(&plain, timers);
        answer["raft"] = json!({ "election_timeout": 200_000 });
        grade(&task, &answer, Some(3_000))
    };
    assert_met(&answer(&[(500, timer(2, 220_000))]));
    let unscaled = answer(&[(500, timer(2, 330_000))]);
    assert_fails(&unscaled, Outcome::Rejected, "at 0.500 s is missing");
    assert_fails(&answer(&[]), Outcome::Rejected, "at 0.500 s is missing");
}

#[test]
fn a_chosen_policy_has_its_defaults_apart_from_an_allowed_slider() {
    let (kind, cooldown) = (
        "/autoscale/strategy/kind",
        "/autoscale/strategy/cooldown_micros",
    );
    let tuned = |percent| json!({ "kind": "kpa", "target_percentage": percent });
    for (allow, strategy, is_allowed) in [
        (&[kind][..], json!({ "kind": "kpa" }), true),
        (&[kind], tuned(45), false),
        (&[kind, cooldown], tuned(45), true),
        (&[kind, cooldown], tuned(5), false),
        (&["heal"], json!({ "kind": "kpa" }), false),
        (
            &[kind],
            json!({ "kind": "quorate", "start_up_micros": 1 }),
            false,
        ),
    ] {
        let task = exercise(json!([{ "leader": 1 }]), allow);
        let mut answer = task.clone();
        answer["autoscale"]["strategy"] = strategy;
        let departure = Exercise::new(read(&task))
            .unwrap()
            .departure(&read(&answer));
        assert_eq!(departure.is_none(), is_allowed, "{allow:?}: {departure:?}");
    }
}
