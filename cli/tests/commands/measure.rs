//! `quorate run --sweep`: rows, their exports, limits, and the commands that repeat the worst runs.

use std::fs;

use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Subject, run};

use crate::common::{file, json, quorate, refusal};

const SWEEP: &str = "run failover --seeds 4 --sweep /raft/election_timeout=400ms,3s";

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

#[test]
fn json_and_csv_have_the_values_of_the_simulator_for_each_run() {
    let path = file("runs.csv", "");
    let report = json(&[&words(SWEEP)[..], &["--json", "--csv", &path]].concat());
    assert_eq!(report, json(&words(&format!("{SWEEP} --json --jobs 1"))));
    assert_eq!(
        (&report["finished"], &report["best_row"]),
        (&4.into(), &0.into())
    );
    assert!(report["time_without_leader"]["worst_s"].is_number());
    let row = &report["rows"][1];
    assert_eq!(row["settings"]["/raft/election_timeout"], "3s");
    assert_eq!(row["measures"]["failover_s"].get("p99"), None);

    let change = Change::new("/raft/election_timeout", "3s");
    let scenario = change.apply(&Subject::Elections.scenario()).unwrap();
    let expected = run(
        Subject::Elections,
        Scenario {
            seed: 4,
            ..scenario
        },
        None,
    )
    .unwrap();
    assert_eq!(row["runs"][3]["values"]["failover_s"], expected.value());
    let csv = fs::read_to_string(path).unwrap();
    let lines: Vec<&str> = csv.lines().collect();
    assert_eq!(lines.len(), 9);
    assert!(
        lines[8].starts_with(&format!("3s,4,{},", expected.value())),
        "{csv}"
    );
}

#[test]
fn the_command_of_a_row_repeats_its_worst_run_with_the_added_fault() {
    let path = file("my cluster.json", &Scenario::quiet("Mine", 3).to_json());
    let options = words("--seeds 3 --set /network/loss_permille=5% --sweep /voters=3..5/2 --json");
    let report = json(&[&["run", &path], &options[..]].concat());
    let row = &report["rows"][1];
    let command = shlex::split(row["command"].as_str().unwrap()).unwrap();
    let arguments: Vec<&str> = command.iter().skip(1).map(String::as_str).collect();
    let run = json(&[&arguments[..], &["--json"]].concat());
    assert_eq!(run["voters"], 5);
    assert_eq!(
        run["values"]["failover_s"],
        row["measures"]["failover_s"]["worst"]
    );
}

#[test]
fn a_limit_sets_the_exit_code() {
    let kept = quorate(&words(&format!("{SWEEP} --limit worst=14s")));
    assert_eq!(kept.code, Some(0), "{kept:?}");
    assert!(kept.stdout.ends_with("limits        kept\n"));
    let exceeded = quorate(&words(&format!("{SWEEP} --limit median=2900ms")));
    assert_eq!(exceeded.code, Some(1));
    assert_eq!(exceeded.stdout.matches("OVER LIMIT").count(), 1);
    assert!(
        exceeded.stdout.contains("median failover time with 3s: "),
        "{exceeded:?}"
    );
    let lost = "run failover --seeds 2 --set /network/loss_permille=100% --limit failover_s=1h";
    let never = quorate(&words(lost));
    assert_eq!(never.code, Some(1));
    assert!(
        never.stdout.contains("2 runs of 2 did not recover"),
        "{never:?}"
    );
}

#[test]
fn a_question_that_cannot_be_answered_is_refused() {
    let cases = [
        ("failover --seeds 99 --limit p99=2s", "at least 100 seeds"),
        ("failover --limit p99=500", "add a unit to `500`"),
        ("failover --limit mean=2s", "expected median, worst"),
        ("failover --limit p99=2MB", "`2MB` is not a value"),
        (
            "failover --sweep /raft/election_timeout=1s,soon",
            "`soon` is not a duration",
        ),
        (
            "failover --sweep /voters=3 --sweep /voters=5",
            "swept twice",
        ),
        (
            "failover --sweep /sets/fanout=1..11 --sweep /workload/keys=1..10",
            "at most 100",
        ),
        (
            "failover --seeds 2 --until 5s",
            "needs a crash or a kill of the leader",
        ),
        ("five-nodes --limit p99=2s", "add --measure"),
    ];
    for (options, expected) in cases {
        let message = refusal(&words(&format!("run {options}")));
        assert!(message.contains(expected), "{options}: {message}");
    }
}
