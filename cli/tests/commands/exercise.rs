//! `quorate run` with a goal, and with `--exercise`.

use std::fs;
use std::path::Path;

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

/// Writes these answers to a new folder, and returns the path, the outcome and the reason of each row of the report.
fn grade_folder(name: &str, task: &Scenario, files: &[(&str, String)]) -> Vec<[String; 3]> {
    let answers = folder(name);
    for (path, text) in files {
        let path = Path::new(&answers).join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    let task = file(&format!("{name}.json"), &task.to_json());
    let printed = quorate(&["run", &answers, "--exercise", &task, "--json"]).stdout;
    let report: Value = serde_json::from_str(&printed).unwrap();
    let row = |row: &Value| {
        let text = |field| {
            row[field]
                .as_str()
                .unwrap_or_default()
                .replace(&answers, "")
        };
        ["answer", "outcome", "obstacle"].map(text)
    };
    report["answers"]
        .as_array()
        .unwrap()
        .iter()
        .map(row)
        .collect()
}

#[test]
fn answers_are_read_as_learning_platforms_export_them() {
    // Only the link's moment meets the goal.
    let mut right = answer(Action::Transfer { node: N3 });
    let later = Action::Transfer { node: NodeId(2) };
    (right.actions).push(TimedAction::new(Micros::from_secs(4), later));
    let plain = link(&right, "&t=3&speed=4");
    let escaped = plain.replace('&', "&amp;");
    let (head, tail) = escaped.split_at(50);
    let readable = [
        ("a/text.html", format!("<p>Mine:&nbsp;{escaped}</p>")),
        ("b/twice.html", escaped.replace('&', "&amp;")),
        (
            "c/d/numeric.html",
            plain.replace('&', "&#38;").replace('=', "&#x3D;"),
        ),
        (
            "e.html",
            format!(
                "<meta content=\"0; url={escaped}\"/><a href=\"{escaped}\">{head}<wbr>{tail}</a>"
            ),
        ),
    ];
    let unreadable = [
        ("f/.hidden", plain.clone(), "the folder has no answers"),
        ("g.txt", link(&right, ""), "the link has no moment"),
        (
            "h.html",
            escaped.replace("t=3", "t=3<br>.5"),
            "the link is split",
        ),
    ];
    let mut files = readable.to_vec();
    files.extend(unreadable.clone().map(|(path, text, _)| (path, text)));
    files.push(("__MACOSX/a/._text.html", String::new()));
    let rows = grade_folder("exported", &exercise(), &files);
    assert_eq!(rows.len(), 7, "{rows:?}");
    for ([path, outcome, _], (name, _)) in rows.iter().zip(&readable) {
        assert!(
            Path::new(path).ends_with(name) && outcome == "met",
            "{rows:?}"
        );
    }
    for ([_, outcome, reason], (.., expected)) in rows[4..].iter().zip(unreadable) {
        assert!(
            outcome == "unreadable" && reason.starts_with(expected),
            "{rows:?}"
        );
    }
}

#[test]
fn an_exercise_that_waiting_solves_is_refused() {
    let mut task = exercise();
    task.goal.as_mut().unwrap().all = vec![Condition::Leader { leader: NodeId(1) }];
    let task = file("solved-already.json", &task.to_json());
    let error = refusal(&["run", &task, "--exercise", &task]);
    assert!(
        error.contains("its goal is met at 1.000 s without any change, because n1 leads"),
        "{error}"
    );
}

mod budget_slow {
    use super::*;

    #[test]
    fn an_answer_with_an_endless_run_does_not_stall_the_others() {
        let allowing_until = |mut scenario: Scenario| {
            scenario.goal.as_mut().unwrap().allow.push("/until".into());
            scenario
        };
        let right = allowing_until(answer(Action::Transfer { node: N3 }));
        let endless = Scenario {
            until: Micros::from_secs(7 * 86_400),
            ..right.clone()
        };
        let files = [("a", endless.to_json()), ("b", link(&right, "&t=3"))];
        let rows = grade_folder("endless", &allowing_until(exercise()), &files);
        assert!(
            rows[0][2].contains("grade it alone") && rows[1][1] == "met",
            "{rows:?}"
        );
    }
}
