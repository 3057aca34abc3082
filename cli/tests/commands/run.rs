//! The command line from outside: exit codes, words, JSON, and bad input.

use std::fs;

use crate::common::{FLASH_DAY, file, json, quorate, refusal};

#[test]
fn a_run_is_summed_up_and_repeats_itself() {
    let run = [
        "run",
        "bad-network",
        "--until",
        "20s",
        "--seed",
        "7",
        "--json",
    ];
    let (first, second) = (json(&run), json(&run));
    assert_eq!(first["digest"], second["digest"]);
    assert_eq!(first["seed"], 7);
    assert_eq!(first["simulated_s"], 20.0);
    assert!(first["events"].as_u64().unwrap() > 1_000);
    assert_eq!(first["invariants"].as_array().unwrap().len(), 48);
    assert_eq!(first["verdict"]["kind"], "clean");
    let other = json(&[
        "run",
        "bad-network",
        "--until",
        "20s",
        "--seed",
        "8",
        "--json",
    ]);
    assert_ne!(first["digest"], other["digest"]);
}

#[test]
fn the_peak_of_the_fleet_counts_however_short_it_is() {
    let tour = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../web/engine/src/dashboard/tour.json"
    );
    let summary = json(&["run", tour, "--until", "120s", "--json"]);
    assert_eq!([&summary["highest_fleet"], &summary["fleet"]], [8, 5]);
}

#[test]
fn a_run_is_told_in_words() {
    let ran = quorate(&["run", "leader-cut-off", "--until", "10s"]);
    assert_eq!(ran.code, Some(0));
    let words = ran.stdout;
    assert!(
        words.contains("Leader cut off from its quorum, seed 42"),
        "{words}"
    );
    assert!(words.contains("holds    Election Safety"), "{words}");
}

#[test]
fn a_trace_drives_the_fleet() {
    let run = [
        "run",
        "flash-crowd",
        "--load",
        FLASH_DAY,
        "--load-speed",
        "600",
        "--json",
    ];
    let summary = json(&run);
    assert_eq!(summary["trace"]["rows"], 288);
    assert_eq!(summary["trace"]["name"], "flash_day.csv");
    let from = ["--load-from", "2031-01-01"];
    let elsewhere = refusal(&[&run[..], &from[..]].concat());
    assert!(elsewhere.contains("2031-01-01"), "{elsewhere}");
}

#[test]
fn a_scenario_file_is_run_and_a_broken_one_is_refused_with_its_place() {
    let preset = quorate_sim::presets::find("three-carts").unwrap();
    let path = file("three-carts.json", &preset.scenario.to_json());
    let summary = json(&["run", &path, "--json"]);
    assert_eq!(summary["scenario"], "A partition and three carts");
    let broken = preset
        .scenario
        .to_json()
        .replace("\"voters\": 3", "\"voters\": \"three\"");
    let said = refusal(&["run", &file("broken.json", &broken)]);
    assert!(said.contains("broken.json: voters: invalid type"), "{said}");
    let cut = &preset.scenario.to_json()[..40];
    let said = refusal(&["run", &file("cut.json", cut)]);
    assert!(said.contains("cut.json: line "), "{said}");
}

#[test]
fn recorded_answers_that_do_not_apply_are_reported() {
    let scenario = quorate_sim::presets::find("spike").unwrap().scenario;
    let end = quorate::Micros::from_secs(2);
    let recorded = scenario.with_jitter_drawn().for_rule();
    let recorded = recorded.with_answers_ended(end);
    let path = file("recorded-answers.json", &recorded.to_json());
    let notes = |options: &[&str]| quorate(&[&["run", path.as_str()], options].concat()).stderr;
    assert_eq!(notes(&["--until", "2s"]), "");
    assert!(notes(&["--until", "3s"]).contains("answers end at 2"));
    assert!(notes(&["--until", "2s", "--seed", "7"]).contains("no longer apply"));
    assert!(notes(&["--until", "2s", "--seeds", "2"]).contains("do not apply"));
}

/// A loss that the scenario's own faults explain is told as one, and is no failure.
#[test]
fn an_expected_loss_is_named_with_its_reason() {
    let mut scenario = quorate_sim::presets::find("leader-cut-off")
        .unwrap()
        .scenario;
    scenario.actions.clear();
    scenario.disk.lying_permille = 1_000;
    scenario.faults.crash_interval = quorate::Micros::from_secs(1);
    scenario.faults.crash_time = quorate::Micros::from_secs(2);
    let path = file("lying.json", &scenario.to_json());
    let ran = quorate(&["run", &path]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    let verdict = (ran.stdout.lines()).find(|line| line.starts_with("verdict"));
    let verdict = verdict.unwrap();
    assert!(verdict.contains("expected loss: "), "{verdict}");
    assert!(
        verdict.ends_with("broke the assumption that synced writes survive a crash"),
        "{verdict}"
    );
    let summary = json(&["run", &path, "--json"]);
    assert_eq!(summary["verdict"]["kind"], "expected_loss");
    assert!(summary["verdict"]["node"].is_u64());
}

/// Every invariant holds in a cluster that does nothing: so that is said first.
#[test]
fn a_run_without_a_leader_says_so_and_why() {
    let mut scenario = quorate_sim::Scenario::quiet("Far apart", 3);
    scenario.network.latency_min = quorate::Micros::from_millis(1_300);
    scenario.network.latency_max = quorate::Micros::from_millis(1_400);
    let path = file("far-apart.json", &scenario.to_json());
    let ran = quorate(&["run", &path]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    let second = ran.stdout.lines().nth(1).unwrap();
    let words = "warning    there was no leader and nothing was committed for 120.0 s, while clients waited: \
                 a round trip takes 2600 to 2800 ms, and `election_timeout` is 300 ms";
    assert_eq!(second, words);
    let outage = &json(&["run", &path, "--json"])["outage"];
    assert_eq!(outage["cause"], "slow_elections");
    assert_eq!(
        (&outage["is_led"], &outage["since_s"]),
        (&false.into(), &0.0.into())
    );
    let served = json(&["run", "leader-cut-off", "--json"]);
    assert!(served["outage"].is_null(), "{served}");
}

/// Who comes back without its disk is told how to come back without a loss.
#[test]
fn a_voter_with_an_empty_disk_is_an_expected_loss_with_a_remedy() {
    use quorate::{Micros, NodeId};
    use quorate_sim::{Action, TimedAction};

    let mut scenario = quorate_sim::Scenario::quiet("An empty disk", 3);
    let node = NodeId(3);
    let actions = [Action::Crash { node }, Action::RestartEmpty { node }];
    let timed = (10..)
        .zip(actions)
        .map(|(second, action)| TimedAction::new(Micros::from_secs(second), action));
    scenario.actions = timed.collect();
    let path = file("empty-disk.json", &scenario.to_json());
    let ran = quorate(&["run", &path]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert!(
        ran.stdout
            .contains("\nremedy     do not restart a node that has lost its disk")
    );
    let verdict = &json(&["run", &path, "--json"])["verdict"];
    assert_eq!(verdict["kind"], "expected_loss");
    assert!(
        verdict["remedy"]
            .as_str()
            .unwrap()
            .contains("remove it from the group")
    );
}

#[test]
fn bad_traces_are_refused_with_line_and_column() {
    let bad = file(
        "bad.csv",
        "period,count\n1998-07-07 00:00:00,5\n1998-07-07 00:01:00,many\n",
    );
    let said = refusal(&["run", "long-day", "--load", &bad]);
    assert!(
        said.contains("bad.csv") && said.contains("line 3") && said.contains("count"),
        "{said}"
    );
    let said = refusal(&["run", "long-day", "--load", &file("empty.csv", "")]);
    assert!(said.contains("empty.csv"), "{said}");
}

#[test]
fn options_that_make_no_sense_are_refused() {
    let unknown = refusal(&["run", "no-such-thing"]);
    assert!(
        unknown.contains("run `quorate scenarios` for a list"),
        "{unknown}"
    );
    for arguments in [
        &["run", "five-nodes", "--until", "soon"][..],
        &["run", "five-nodes", "--until", "0s"],
        &["run", "five-nodes", "--seed", "-1"],
        &["run", "five-nodes", "--load-from", "1998-07-07"],
        &[
            "run",
            "five-nodes",
            "--load",
            FLASH_DAY,
            "--load-speed",
            "0",
        ],
        &["run", "five-nodes", "--load", "no-such-file.csv"],
        &["run"],
        &["walk"],
    ] {
        refusal(arguments);
    }
}

#[test]
fn a_scenario_may_have_a_byte_order_mark() {
    let scenario = quorate_sim::presets::find("five-nodes").unwrap().scenario;
    let path = file("marked.json", &format!("\u{feff}{}", scenario.to_json()));
    let digest = |scenario| json(&["run", scenario, "--until", "1s", "--json"])["digest"].take();
    assert!(digest(&path).is_string());
    assert_eq!(digest(&path), digest("five-nodes"));
}

/// A scenario that was recorded with a trace runs with that trace and with no other.
#[test]
fn a_recorded_scenario_asks_for_its_trace() {
    let mut scenario = quorate_sim::presets::find("flash-crowd").unwrap().scenario;
    let trace = quorate_recordings::parse("flash_day.csv", &fs::read_to_string(FLASH_DAY).unwrap());
    let spec = quorate_traces::TraceSpec::of(&trace.unwrap());
    scenario.load = quorate_traces::LoadSpec::Trace(spec);
    let path = file("recorded.json", &scenario.to_json());
    assert!(refusal(&["run", &path]).contains("pass the file with --load"));
    assert!(json(&["run", &path, "--load", FLASH_DAY, "--json"])["trace"].is_object());
    let other = file(
        "other.csv",
        "period,count\n1998-07-07 00:00:00,5\n1998-07-07 00:01:00,6\n",
    );
    assert!(refusal(&["run", &path, "--load", &other]).contains("flash_day.csv"));
}

#[test]
fn what_a_run_leaves_out_of_its_file_is_reported() {
    // The first time is in milliseconds by mistake, so no node leads yet.
    let scenario = r#"{"version": 6, "name": "Skipped", "seed": 1, "until": 3000000, "voters": 3,
        "load": {"kind": "constant", "requests_per_second": 100},
        "autoscale": {"strategy": {"kind": "threshold"}, "guards": {"bounds": {"min_nodes": 3}}},
        "laboratory": "t=1&rule=one_vote_per_term", "actions": [
        {"at": 2000, "do": "crash", "node": "leader"},
        {"at": 2000000, "do": "crash", "node": 1},
        {"at": 2500000, "do": "crash", "node": 1}]}"#;
    let path = file("skipped.json", scenario);
    let report = json(&["run", &path, "--json"]);
    let skipped = report["skipped_actions"].as_array().unwrap();
    let times: Vec<_> = skipped.iter().map(|action| &action["at_s"]).collect();
    assert_eq!(times, [0.002, 2.5]);
    let ran = quorate(&["run", &path]);
    assert!(ran.stdout.contains("at 0.002 s an action was skipped: "));
    assert!(ran.stderr.contains("with an injected bug"));
}
