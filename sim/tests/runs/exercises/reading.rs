//! Reading goals and answers: an error names its position, and a goal survives files and links.

use quorate_base::Micros;
use quorate_sim::exercise::{Answer, AnswerError};
use quorate_sim::measure::Subject;
use quorate_sim::{Scenario, presets};
use serde_json::{Value, json};

use super::{exercise, read};

fn refusal(tree: &Value) -> String {
    Scenario::parse(&tree.to_string()).unwrap_err().to_string()
}

#[test]
fn an_invalid_condition_is_refused_with_its_position() {
    for (condition, expected) in [
        (
            json!({ "leader": 6 }),
            ".leader: there is no n6: nodes are n1 to n5",
        ),
        (json!({ "leader": 0 }), ".leader: there is no n0"),
        (json!({ "leader": "n3" }), ".leader: expected the number"),
        (json!({ "leder": 3 }), ".leder: unknown field `leder`"),
        (
            json!({ "holds": "a", "nodes": [1, 9] }),
            ".nodes[1]: there is no n9",
        ),
        (json!({ "lacks": "" }), ".lacks: an element must have"),
        (
            json!({ "leader": 1, "lost": "A" }),
            ": expected exactly one of",
        ),
        (json!({}), ": expected exactly one of"),
        (json!({ "leader": 1, "nodes": [1] }), ": only `holds`"),
        (
            json!({ "committed": "a" }),
            ".committed: must be the letter",
        ),
        (json!({ "fleet": {} }), ".fleet: needs `at_least`"),
        (
            json!({ "fleet": { "below": 1 } }),
            ".fleet.below: unknown field",
        ),
        (
            json!({ "tombstones": { "at_least": 2, "at_most": 1 } }),
            ".tombstones: `at_least`",
        ),
        (
            json!({ "measure": "speed", "at_most": 1 }),
            ".measure: there is no measure",
        ),
        (
            json!({ "measure": "overload_s" }),
            ": missing field `at_most`",
        ),
        (
            json!({ "violated": "Safety" }),
            ".violated: there is no invariant",
        ),
    ] {
        let error = refusal(&exercise(json!([{ "leader": 1 }, condition]), &[]));
        assert!(
            error.starts_with(&format!("goal.all[1]{expected}")),
            "{error}"
        );
    }
    assert!(refusal(&exercise(json!([]), &[])).starts_with("goal.all: must have 1 to 16"));
}

#[test]
fn an_invalid_permission_is_refused_with_its_position() {
    for (name, expected) in [
        ("explode", "there is no action"),
        ("", "there is no action"),
        ("/raft/timeout", "the scenario has no setting"),
        ("/goal", "the scenario has no setting"),
        ("/actions", "the scenario has no setting"),
        ("/", "the scenario has no setting"),
        ("partition", "`partition` can have the effect of `heal`"),
        ("spike", "`spike` can have the effect of `set_load`"),
        ("lose_disk", "`lose_disk` can have the effect of `crash`"),
    ] {
        let error = refusal(&exercise(json!([{ "leader": 1 }]), &["kill", name]));
        assert!(
            error.starts_with(&format!("goal.allow[1]: {expected}")),
            "{error}"
        );
    }
}

#[test]
fn every_condition_and_measure_survives_a_file_and_a_link() {
    let measures = Subject::ALL.into_iter().flat_map(Subject::measures);
    let limits = measures.map(|it| json!({ "measure": it.name(), "at_most": 0.1 }));
    let states = json!([
        { "leader": 3 }, { "committed": "A" }, { "lost": "Z" }, { "holds": "milk", "nodes": [2] }, { "lacks": "tea" },
        { "tombstones": { "at_most": 0 } }, { "fleet": { "at_least": 5 } }, { "violated": "Election Safety" },
    ]);
    for all in [limits.collect(), states] {
        let scenario = read(&exercise(all.clone(), &["heal", "/service/startup"]));
        let written: Value = serde_json::from_str(&scenario.to_json()).unwrap();
        assert_eq!(written["goal"]["all"], all);
        assert_eq!(
            Scenario::from_fragment(&scenario.to_fragment()).unwrap(),
            scenario
        );
    }
}

#[test]
fn an_action_has_the_kind_of_its_json() {
    let scenarios = presets::all().into_iter().map(|preset| preset.scenario);
    for timed in scenarios.flat_map(|scenario| scenario.actions) {
        assert_eq!(json!(timed)["do"], timed.action.kind());
    }
}

#[test]
fn an_answer_is_one_link_in_any_text_or_a_file() {
    let scenario = read(&exercise(json!([{ "leader": 3 }]), &[]));
    let link = format!("lab.html#{}&t=2.5&speed=3", scenario.to_fragment());
    for text in [
        link.clone(),
        format!("My answer\r\n<{link}>\r\n"),
        link[9..].into(),
        format!("It is `{link}`, or “{link}”; see [this]({link})."),
        format!("Solved: {link}!"),
        format!("{link}<{link}>"),
        format!("<a href=\"{link}\">{}…</a>", &link[..40]),
    ] {
        let answer = Answer::parse(&text).unwrap();
        assert_eq!(answer.moment, Some(Micros::from_millis(2_500)));
        assert_eq!((&answer.scenario, answer.has_bug), (&scenario, false));
    }
    let captioned = format!("{link}&say=It's%20(n3)!&rule=vote_is_durable");
    assert!(Answer::parse(&captioned).unwrap().has_bug);
    // Wherever a line break falls, the answer is not read with another moment.
    for at in 0..link.len() {
        let wrapped = format!("{}\r\n> {}&subject=elections", &link[..at], &link[at..]);
        if let Ok(answer) = Answer::parse(&wrapped) {
            assert_eq!(answer.moment, Some(Micros::from_millis(2_500)), "{wrapped}");
        }
    }
    let saved = Answer::parse(&scenario.to_json_at("&t=2.5&rule=vote_is_durable")).unwrap();
    assert_eq!((saved.moment, saved.has_bug), (None, true));
    for (text, error) in [
        (format!("{link} {link}&t=3"), AnswerError::SeveralLinks),
        (format!("{link}&t=soon"), AnswerError::Moment),
        (format!("{link}&do=9.prune.0"), AnswerError::EarlierRelease),
        ("I could not solve it".into(), AnswerError::NoLink),
    ] {
        assert_eq!(Answer::parse(&text), Err(error));
    }
}
