//! `quorate run` with a goal, and with `--exercise`.

use std::fs;

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Condition, Goal, Scenario, TimedAction};
use serde_json::Value;

use crate::common::{file, folder, quorate, refusal};

const N3: NodeId = NodeId(3);

fn exercise() -> Scenario {
    let mut goal = Goal::new(
        "Make n3 the leader.\nresult     met",
        vec![Condition::Leader { leader: N3 }],
    );
    goal.allow.push("transfer".into());
    goal.from = Some(Micros::from_secs(1));
    let node = NodeId(1);
    Scenario {
        until: Micros::from_secs(5),
        actions: vec![TimedAction::new(Micros::ZERO, Action::Campaign { node })],
        goal: Some(goal),
        ..Scenario::quiet("Exercise", 3)
    }
}

fn answer(action: Action) -> Scenario {
    let mut answer = exercise();
    answer
        .actions
        .push(TimedAction::new(Micros::from_secs(2), action));
    answer
}

fn link(scenario: &Scenario, parameters: &str) -> String {
    format!("lab.html#{}{parameters}", scenario.to_fragment())
}

#[test]
fn the_goal_of_a_file_or_a_link_decides_the_exit_code() {
    let right = answer(Action::Transfer { node: N3 });
    for (name, code, last_lines) in [
        (
            file("solved.json", &right.to_json()),
            0,
            "  met      n3 leads\nresult     met at 5.000 s\n",
        ),
        (link(&right, "&t=3"), 0, "result     met at 3.000 s\n"),
        (
            link(&exercise(), "&t=3"),
            1,
            "  OPEN     n3 leads (n1 leads)\nresult     not met at 3.000 s\n",
        ),
        (
            link(&right, "&t=3&rule=vote_is_durable"),
            1,
            "result     rejected: the answer has an injected bug\n",
        ),
    ] {
        let ran = quorate(&["run", &name]);
        assert!(
            ran.code == Some(code) && ran.stdout.ends_with(last_lines),
            "{ran:?}"
        );
        assert_eq!(
            ran.stdout.matches("\nresult").count(),
            1,
            "the goal's text stays on its line"
        );
    }
    let plain = link(
        &Scenario {
            goal: None,
            ..right
        },
        "&t=3",
    );
    assert_eq!(quorate(&["run", &plain]).code, Some(0));
}

#[test]
fn a_folder_gets_a_line_for_each_answer_and_the_worst_exit_code() {
    let (task, answers) = (file("task.json", &exercise().to_json()), folder("answers"));
    fs::create_dir(&answers).unwrap();
    let arguments = ["run", &answers, "--exercise", &task];
    assert!(refusal(&arguments).ends_with("the folder has no answers"));
    let right = answer(Action::Transfer { node: N3 });
    let forbidden = answer(Action::Campaign { node: N3 });
    // The exercise in a link is the student's claim, and must not count.
    let claim = format!("&t=4&exercise={}", forbidden.to_fragment());
    for (name, text, code, line) in [
        ("a", link(&right, "&t=3"), 0, "a  met         at 3.000 s"),
        (
            "b",
            link(&right, "&t=1.5"),
            1,
            "b  not met     at 1.500 s, open: n3 leads (n1 leads)",
        ),
        (
            "c",
            link(&forbidden, &claim),
            1,
            "c  rejected    the exercise does not allow `campaign`",
        ),
        (
            "d",
            link(&right, "")[..60].into(),
            2,
            "d  unreadable  the link is truncated or damaged",
        ),
    ] {
        fs::write(format!("{answers}/{name}"), text).unwrap();
        let ran = quorate(&arguments);
        assert!(
            ran.code == Some(code) && ran.stdout.contains(line),
            "{ran:?}"
        );
    }
    assert!(
        quorate(&arguments)
            .stdout
            .ends_with("1 of 4 answers met the goal\n")
    );

    let printed = quorate(&["run", &answers, "--exercise", &task, "--json"]).stdout;
    let report: Value = serde_json::from_str(&printed).unwrap();
    let outcomes = [0, 1, 2, 3].map(|at| report["answers"][at]["outcome"].as_str().unwrap());
    assert_eq!(outcomes, ["met", "not_met", "rejected", "unreadable"]);
}

#[test]
fn an_exercise_needs_a_goal_and_takes_no_other_seed() {
    let plain = file("no-goal.json", &Scenario::quiet("", 3).to_json());
    let error = refusal(&["run", &plain, "--exercise", &plain]);
    assert_eq!(error, "error: --exercise: the scenario has no goal");
    assert!(
        refusal(&["run", &plain, "--exercise", &plain, "--seed", "1"])
            .contains("cannot be used with")
    );
}
