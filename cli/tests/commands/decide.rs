//! `quorate decide` from outside: a pipe that answers line by line.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::UNIX_EPOCH;

use crate::common::{file, quorate_with, refusal};
use serde_json::Value;

/// A fleet of one busy node, `seconds` after the start.
fn busy(seconds: u64) -> String {
    format!(
        "{{\"at_micros\": {}, \"nodes\": [{{\"node\": 1, \"state\": \"ready\", \"cpu\": {{\"fresh\": 910}}}}]}}\n",
        seconds * 1_000_000
    )
}

const EXECUTED: &str = "{\"executed\": {\"from\": 1, \"to\": 2, \"at_micros\": 1000000}}\n";

fn decisions(stdout: &str) -> Vec<Value> {
    stdout
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

#[test]
fn every_observation_is_answered() {
    let input = [&busy(1), "\n", &busy(2), EXECUTED, &busy(3), &busy(61)].concat();
    let ran = quorate_with(&["decide", "--policy", "threshold"], &input);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(0), ""));
    let decisions = decisions(&ran.stdout);
    let actions: Vec<_> = decisions
        .iter()
        .map(|each| each["action"].as_str().unwrap())
        .collect();
    // Nothing happens by being decided: only what was carried out starts a cooldown.
    assert_eq!(actions, ["out", "out", "none", "out"]);
    assert_eq!(decisions[2]["at_micros"], 3_000_000);
    assert_eq!(decisions[0]["target"], 2);
}

#[test]
fn a_decision_is_explained_in_words() {
    let ran = quorate_with(&["decide", "--policy", "threshold", "--explain"], &busy(1));
    assert_eq!(ran.code, Some(0));
    let lines: Vec<_> = ran.stdout.lines().collect();
    assert!(
        lines[0].starts_with("1.000 s: CPU is at 91%, above the 80% limit: adding 1 node"),
        "{lines:?}"
    );
    assert_eq!(
        lines.iter().filter(|line| line.starts_with("  > ")).count(),
        1,
        "{lines:?}"
    );
    assert!(lines.last().unwrap().contains("80%"), "{lines:?}");
}

#[test]
fn a_bad_line_is_named_and_ends_the_run_or_not() {
    let input = [
        &busy(1),
        "{\"at_micros\": 5, \"nodes\": [{\"node\": 1}]}\n",
        &busy(2),
    ]
    .concat();
    let ran = quorate_with(&["decide", "--policy", "threshold"], &input);
    assert_eq!(ran.code, Some(2));
    assert_eq!(
        ran.stdout.lines().count(),
        1,
        "what came before was answered"
    );
    assert!(
        ran.stderr.starts_with("error: line 2: column "),
        "{}",
        ran.stderr
    );
    assert!(
        ran.stderr.contains("missing field `state`"),
        "{}",
        ran.stderr
    );
    let going = quorate_with(&["decide", "--policy", "threshold", "--keep-going"], &input);
    assert_eq!(going.code, Some(0));
    assert_eq!(going.stdout.lines().count(), 2);
    assert!(
        going.stderr.starts_with("skipped: line 2: column "),
        "{}",
        going.stderr
    );
}

#[test]
fn every_kind_of_bad_line_is_refused() {
    let twice = "{\"at_micros\": 1, \"nodes\": [{\"node\": 1, \"state\": \"ready\"}, {\"node\": 1, \"state\": \"ready\"}]}";
    for (line, what) in [
        ("nonsense", "expected"),
        (
            "{}",
            "expected either `at_micros` and `nodes`, or `executed` alone",
        ),
        ("{\"at_micros\": 1}", "expected either"),
        (
            "{\"at_micros\": -1, \"nodes\": []}",
            "column 16: invalid value: integer `-1`",
        ),
        (
            "{\"at_micros\": 1, \"nodes\": [], \"weather\": 1}",
            "unknown field `weather`",
        ),
        (
            "{\"at_micros\": 1, \"nodes\": [], \"executed\": {\"from\": 1, \"to\": 2, \"at_micros\": 1}}",
            "expected either",
        ),
        (
            "{\"at_micros\": 1, \"nodes\": [], \"metrics\": {\"a%b\": \"absent\"}}",
            "`a%b`",
        ),
        (twice, "node n1 appears twice"),
    ] {
        let ran = quorate_with(&["decide", "--policy", "threshold"], line);
        assert_eq!(ran.code, Some(2), "{line}");
        assert_eq!(ran.stdout, "");
        assert!(
            ran.stderr.starts_with("error: line 1: ") && ran.stderr.contains(what),
            "{}",
            ran.stderr
        );
    }
}

/// The last words about a line that cannot be read say what to do.
#[test]
fn a_line_that_is_no_object_is_told_how_to_become_one() {
    let two = [busy(1).trim_end(), &busy(2)].concat();
    let whole: Value = serde_json::from_str(&busy(1)).unwrap();
    let tall = format!("{whole:#}");
    for (input, line, what) in [
        (two.as_str(), 1, "write one object per line"),
        (&tall, 1, "write the whole object on one line"),
        (
            "{\"at_micros\": 1}",
            1,
            "`nodes` is missing (use `[]` for an empty fleet)",
        ),
        ("{\"nodes\": []}", 1, "`at_micros` is missing"),
        (
            "{\"executed\": {\"from\": 1, \"to\": 2, \"at\": 1}}",
            1,
            "unknown field `at`",
        ),
        (
            "{\"at_micros\": 1, \"nodes\": [{\"node\": 1, \"count\": 0, \"state\": \"ready\"}]}",
            1,
            "node n1 has a count of 0",
        ),
    ] {
        let ran = quorate_with(&["decide", "--policy", "hpa"], input);
        assert_eq!((ran.code, ran.stdout.as_str()), (Some(2), ""), "{input}");
        let start = format!("error: line {line}: ");
        assert!(
            ran.stderr.starts_with(&start) && ran.stderr.contains(what),
            "{}",
            ran.stderr
        );
    }
}

#[test]
fn a_clock_that_goes_back_is_mentioned_once() {
    let input = [9, 5, 3, 10].map(busy).concat();
    let ran = quorate_with(&["decide", "--policy", "hpa"], &input);
    assert_eq!((ran.code, ran.stdout.lines().count()), (Some(0), 4));
    assert_eq!(ran.stderr.lines().count(), 1);
    let note = "note: line 2: the time goes back from 9.000 s to 5.000 s";
    assert!(ran.stderr.starts_with(note), "{}", ran.stderr);
}

/// Four nodes with this CPU, and what else is in the line.
fn four(seconds: u64, cpu: u32, more: &str) -> String {
    format!(
        "{{\"at_micros\": {}, \"nodes\": [{{\"node\": 1, \"count\": 4, \"state\": \"ready\", \
         \"cpu\": {{\"fresh\": {cpu}}}}}{more}}}\n",
        seconds * 1_000_000
    )
}

#[test]
fn a_rolling_update_is_no_reason_to_grow() {
    let starting = ", {\"node\": 9, \"state\": \"starting\"}]";
    let draining = ", {\"node\": 9, \"state\": \"draining\", \"cpu\": {\"fresh\": 750}}]";
    let update = |ordered: &str| {
        let all = ["]", starting, draining, "]", starting, draining, "]"];
        let lines = (60..).step_by(15).zip(all);
        let lines = lines.map(|(at, more)| four(at, 750, &format!("{more}{ordered}")));
        lines.collect::<String>()
    };
    for ordered in ["", ", \"ordered\": 4"] {
        let ran = quorate_with(&["decide", "--policy", "hpa"], &update(ordered));
        assert_eq!((ran.code, ran.stderr.as_str()), (Some(0), ""));
        for decision in decisions(&ran.stdout) {
            assert_eq!(
                (&decision["target"], &decision["action"]),
                (&4.into(), &"none".into())
            );
        }
    }
}

#[test]
fn a_revision_without_a_route_is_given_up_at_once() {
    let policy = file(
        "delayed.json",
        "{\"strategy\": {\"kind\": \"kpa\", \"scale_down_delay_micros\": 3600000000}}",
    );
    let target = |more: &str| {
        let busy = (0..80).step_by(2).map(|at| four(at, 600, "]"));
        let idle = (80..200).step_by(2).map(|at| four(at, 0, more));
        let input: String = busy.chain(idle).collect();
        let ran = quorate_with(&["decide", "--policy", &policy], &input);
        assert_eq!(ran.stderr, "");
        decisions(&ran.stdout).last().unwrap()["target"].clone()
    };
    assert_eq!(target("]"), 4);
    assert_eq!(target("], \"reachable\": false"), 1);
}

#[test]
fn nomad_pauses_after_a_way_up_as_long_as_after_any_other() {
    let policy = file(
        "nomad.json",
        "{\"strategy\": {\"kind\": \"nomad\", \"cooldown_micros\": 60000000}}",
    );
    let executed = "{\"executed\": {\"from\": 3, \"to\": 4}}\n";
    let input = [
        &four(100, 910, "]"),
        executed,
        &four(130, 910, "]"),
        &four(175, 910, "]"),
    ]
    .concat();
    let ran = quorate_with(&["decide", "--policy", &policy], &input);
    let actions: Vec<_> = decisions(&ran.stdout)
        .iter()
        .map(|each| each["action"].as_str().unwrap().to_owned())
        .collect();
    assert_eq!(actions, ["out", "none", "out"], "{}", ran.stderr);
}

#[test]
fn what_was_measured_is_said_per_resource() {
    let ran = quorate_with(
        &["decide", "--policy", "hpa", "--explain"],
        &four(1, 780, "]"),
    );
    let samples = ran.stdout.lines().find(|line| line.contains("Samples"));
    assert!(
        samples
            .unwrap()
            .ends_with("all ready nodes report cpu; none reports memory, queue"),
        "{}",
        ran.stdout
    );
}

#[test]
fn the_memory_of_a_newer_version_is_used_and_kept() {
    let memory = "{\"last_action\": {\"from\": 1, \"to\": 2, \"at_micros\": 1000000, \"by\": \"hand\"}, \
                  \"weather\": 1}";
    let path = file("newer-memory.json", memory);
    let run = ["decide", "--policy", "threshold", "--state", &path];
    let ran = quorate_with(&run, &busy(2));
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert_eq!(
        decisions(&ran.stdout)[0]["action"],
        "none",
        "the cooldown counts"
    );
    let notes: Vec<_> = ran.stderr.lines().collect();
    assert_eq!(notes.len(), 2, "{notes:?}");
    assert!(
        notes
            .iter()
            .all(|note| note.starts_with("note: ") && note.contains("is preserved but ignored"))
    );
    let kept: Value = serde_json::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
    assert_eq!(
        (&kept["weather"], &kept["last_action"]["by"]),
        (&1.into(), &"hand".into())
    );
}

#[test]
fn what_it_remembers_outlives_it() {
    let path = file("memory.json", "");
    std::fs::remove_file(&path).unwrap();
    let run = ["decide", "--policy", "threshold", "--state", &path];
    let first = quorate_with(&run, &[&busy(1), EXECUTED].concat());
    assert_eq!(first.code, Some(0), "{}", first.stderr);
    assert!(Path::new(&path).exists());
    let second = quorate_with(&run, &busy(2));
    assert_eq!(decisions(&second.stdout)[0]["action"], "none");
    let broken = file("broken-memory.json", "{\"last_action\": 5}");
    let said = refusal(&["decide", "--policy", "threshold", "--state", &broken]);
    assert!(
        said.contains("broken-memory.json: line 1, column 17: last_action: "),
        "{said}"
    );
    assert_eq!(
        std::fs::read_to_string(&broken).unwrap(),
        "{\"last_action\": 5}"
    );
}

/// Somebody who waits for the answer before asking again must get it.
#[test]
fn answers_do_not_wait_for_the_end_of_the_input() {
    let mut child = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(["decide", "--policy", "threshold"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut stdin = child.stdin.take().unwrap();
    let mut stdout = BufReader::new(child.stdout.take().unwrap());
    for second in 1..=3 {
        stdin.write_all(busy(second).as_bytes()).unwrap();
        let mut line = String::new();
        stdout.read_line(&mut line).unwrap();
        assert_eq!(decisions(&line)[0]["at_micros"], second * 1_000_000);
    }
    drop(stdin);
    assert!(child.wait().unwrap().success());
}

#[test]
fn a_policy_must_be_named() {
    refusal(&["decide"]);
    assert!(refusal(&["decide", "--policy", "none"]).contains("no such file or strategy"));
}

#[test]
fn hpa_does_not_wake_a_fleet_that_someone_else_scaled_to_zero() {
    let policy = r#"{"strategy": {"kind": "hpa", "downscale_stabilization_micros": 0,
        "metrics": [{"type": "fleet_average", "name": "jobs", "target": 1000}]},
        "guards": {"bounds": {"min_nodes": 0, "max_nodes": 9}}}"#;
    let policy = file("wakes-for-jobs.json", policy);
    // Ordered nodes, jobs, and the expected target.
    let steps = [
        (0, 2, 2),
        (2, 2, 2),
        (0, 2, 0),
        (0, 2, 0),
        (1, 2, 2),
        (2, 0, 0),
        (0, 0, 0),
        (0, 3, 3),
    ];
    let lines = steps.iter().zip(1..).map(|((ordered, jobs, _), minute)| {
        let metrics = serde_json::json!({"jobs": {"fresh": jobs * 1000}});
        let at = minute * 60_000_000;
        format!(r#"{{"at_micros": {at}, "ordered": {ordered}, "nodes": [], "metrics": {metrics}}}"#)
    });
    let input = lines.collect::<Vec<_>>().join("\n");
    let ran = quorate_with(&["decide", "--policy", &policy], &input);
    let target = |line| serde_json::from_str::<serde_json::Value>(line).unwrap()["target"].take();
    let targets: Vec<_> = ran.stdout.lines().map(target).collect();
    assert_eq!(targets, steps.map(|(_, _, target)| target));
    let ran = quorate_with(&["decide", "--policy", &policy, "--explain"], &input);
    assert!(ran.stdout.contains("jobs is at 3 with no nodes"));
}

#[test]
fn unix_time_in_a_larger_unit_is_refused() {
    let now = UNIX_EPOCH.elapsed().unwrap();
    let decide = |at: u128| {
        let line = format!("{{\"at_micros\": {at}, \"nodes\": []}}\n");
        quorate_with(&["decide", "--policy", "threshold"], &line)
    };
    for (at, unit) in [
        (now.as_secs().into(), "in seconds"),
        (now.as_millis(), "in milliseconds"),
    ] {
        let ran = decide(at);
        assert!(ran.code == Some(2) && ran.stderr.contains(unit), "{ran:?}");
    }
    assert_eq!(decide(now.as_micros()).code, Some(0));
}

#[test]
fn a_killed_command_keeps_its_cooldown() {
    let state = file("killed-state.json", "");
    std::fs::remove_file(&state).unwrap();
    let arguments = ["decide", "--policy", "threshold", "--state", &state];
    let mut child = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut input = child.stdin.take().unwrap();
    let mut answers = BufReader::new(child.stdout.take().unwrap()).lines();
    // The answer to the second write shows that the command has waited for input after the first.
    for lines in [[EXECUTED, &busy(2)].concat(), busy(3)] {
        // A writer that buffers its output stops in the middle of a line.
        input.write_all((lines + " ").as_bytes()).unwrap();
        answers.next().unwrap().unwrap();
    }
    child.kill().unwrap();
    child.wait().unwrap();
    let ran = quorate_with(&arguments, &busy(4));
    assert_eq!(decisions(&ran.stdout)[0]["action"], "none");
}
