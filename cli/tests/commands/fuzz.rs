//! `quorate fuzz` and `quorate shrink` from outside.

use std::fs;
use std::path::PathBuf;

use crate::common::{folder, json, quorate, refusal};
use quorate::Micros;
use quorate_sim::fuzz::{Campaign, Model, Outcome, Violation};
use quorate_sim::{Scenario, presets};

#[test]
fn a_campaign_is_summed_up_the_same_with_any_number_of_threads() {
    let alone = json(&["fuzz", "--seeds", "0..6", "--jobs", "1", "--json"]);
    let together = json(&["fuzz", "--seeds", "0..6", "--jobs", "3", "--json"]);
    assert_eq!(alone["done"], 6);
    assert!(alone["events"].as_u64().unwrap() > 10_000);
    assert_eq!(alone["failures"], serde_json::json!([]));
    for field in ["events", "simulated_micros", "failed", "failures", "seeds"] {
        assert_eq!(alone[field], together[field], "{field}");
    }
    let ran = quorate(&["fuzz", "--seeds", "0..2"]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert!(
        ran.stdout
            .starts_with("seeds      0..2 requested, 0..2 done\n"),
        "{}",
        ran.stdout
    );
}

#[test]
fn a_campaign_reports_the_situations_it_reached_and_those_it_never_reached() {
    let out = folder("coverage");
    let short = json(&["fuzz", "--seeds", "13..15", "--out", &out, "--json"]);
    let never = short["coverage"]["never"].as_array().unwrap();
    assert!(never.contains(&"third_cycle".into()), "{never:?}");
    // Seed 15 is a long run.
    let long = json(&["fuzz", "--seeds", "13..16", "--out", &out, "--json"]);
    assert_eq!(long["coverage"]["runs"], 3);
    let reached = &long["coverage"]["reached"]["third_cycle"];
    assert_eq!(*reached, serde_json::json!({ "runs": 1, "seed": 15 }));

    // A folder of release 0.1.0 has no counts.
    fs::remove_file(PathBuf::from(&out).join("coverage.json")).unwrap();
    let text = quorate(&["fuzz", "--seeds", "13..17", "--out", &out]).stdout;
    assert!(text.contains("counted in only 1 of the 4 runs"), "{text}");
    assert!(
        text.contains("never      a worker was scaled in for the third time"),
        "{text}"
    );
}

#[test]
fn a_campaign_goes_on_where_it_was() {
    let out = folder("campaign");
    let first = json(&["fuzz", "--seeds", "0..3", "--out", &out, "--json"]);
    let more = json(&["fuzz", "--seeds", "1..5", "--out", &out, "--json"]);
    assert_eq!(
        (first["ran"].as_u64(), more["ran"].as_u64()),
        (Some(3), Some(2))
    );
    let at_once = json(&["fuzz", "--seeds", "0..5", "--json"]);
    assert_eq!(more["events"], at_once["events"]);
    fs::write(PathBuf::from(&out).join("campaign.json"), "{}").unwrap();
    let broken = refusal(&["fuzz", "--seeds", "0..3", "--out", &out]);
    assert!(broken.contains("campaign.json: missing field"), "{broken}");
}

/// A folder as an earlier program has left it: seed 0 broke something in this scenario.
fn folder_with_a_failure(name: &str, mutant: &str, invariant: &str, scenario: &Scenario) -> String {
    let out = folder(name);
    let violation = Violation {
        invariant: invariant.into(),
        witness: "n1 did what n2 must not".into(),
        at: Micros::from_secs(1),
        event: 7,
    };
    let id = violation.signature().id();
    let outcome = Outcome {
        events: 7,
        simulated: Micros::from_secs(1),
        digest: 0,
        violation: Some(violation),
        loss: None,
    };
    let mut campaign = Campaign::new(mutant, Model::Inside);
    campaign.record(0, &outcome);
    fs::create_dir(&out).unwrap();
    let write = |name: &str, json: String| fs::write(PathBuf::from(&out).join(name), json).unwrap();
    write("campaign.json", campaign.to_json());
    write(&format!("failure-{id}.json"), scenario.to_json());
    write(&format!("shrunk-{id}.json"), "{\"version\": 2, \"na".into());
    out
}

fn short_run() -> Scenario {
    let mut scenario = presets::find("three-carts").unwrap().scenario;
    scenario.until = Micros::from_secs(5);
    scenario
}

#[test]
fn what_was_mended_meanwhile_is_told_and_the_campaign_goes_on() {
    let out = folder_with_a_failure("mended", "none", "Log Matching", &short_run());
    let resume = ["fuzz", "--seeds", "0..2", "--out", &out, "--json"];
    let ran = quorate(&resume);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert!(
        ran.stderr.starts_with("note: ") && ran.stderr.contains("shrunk-"),
        "half a file is told: {}",
        ran.stderr
    );
    let report: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
    assert_eq!(
        report["mended"][0]["violation"]["invariant"],
        "Log Matching"
    );
    assert_eq!(report["failures"], serde_json::json!([]));
    let counts = ["ran", "done", "failed"].map(|field| report[field].as_u64());
    assert_eq!(counts, [Some(1), Some(2), Some(0)]);
    assert_eq!(json(&resume)["mended"], serde_json::json!([]), "told once");
}

#[test]
fn a_folder_has_room_for_one_campaign_at_a_time() {
    let out = folder("busy");
    fs::create_dir(&out).unwrap();
    let lock = fs::File::create(PathBuf::from(&out).join("campaign.lock")).unwrap();
    lock.lock().unwrap();
    let fuzz = ["fuzz", "--seeds", "0..1", "--out", &out];
    assert!(refusal(&fuzz).contains("another `quorate fuzz` is using this folder"));
    // Closing is not enough: a process that another test is starting can still have a copy of the descriptor.
    lock.unlock().unwrap();
    assert_eq!(quorate(&fuzz).code, Some(0));
}

/// A later version may draw another scenario from the same seed: what was written down is what counts.
#[cfg(feature = "mutants")]
#[test]
fn what_is_tried_again_is_the_scenario_that_was_written_down() {
    use quorate_sim::Mutant;
    use quorate_sim::fuzz::{run, swarm};

    let name = "commit_needs_quorum";
    let mutant = Mutant::find(name).unwrap();
    let breaks = |seed: &u64| {
        let outcome = run(&swarm(*seed), mutant).unwrap();
        outcome.violation.map(|violation| violation.invariant)
    };
    let (seed, invariant) = (1..300)
        .find_map(|seed| Some((seed, breaks(&seed)?)))
        .unwrap();
    let out = folder_with_a_failure("written-down", name, &invariant, &swarm(seed));
    let resume = ["fuzz", "--seeds", "0..1", "--mutant", name, "--out", &out];
    let ran = quorate(&[&resume[..], &["--json", "--shrink-runs", "5"]].concat());
    assert_eq!(ran.code, Some(1), "{}", ran.stderr);
    let report: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
    assert_eq!(report["mended"], serde_json::json!([]));
    let shrunk = &report["failures"][0]["shrunk"]["violation"];
    assert_eq!(shrunk["invariant"], invariant);
}

/// Every run outside of the fault model is clean, or what it lost is explained by an assumption.
#[test]
fn what_is_lost_outside_of_the_model_is_no_failure() {
    let out = folder("outside");
    let lost = json(&[
        "fuzz",
        "--seeds",
        "0..12",
        "--outside",
        "--out",
        &out,
        "--json",
    ]);
    assert_eq!(
        (lost["failed"].as_u64(), &lost["failures"]),
        (Some(0), &serde_json::json!([]))
    );
    assert_eq!(lost["model"], "outside");
    let tallies = lost["losses"].as_array().unwrap();
    let runs = tallies.iter().map(|tally| tally["runs"].as_u64().unwrap());
    let runs: u64 = runs.sum();
    assert!(runs > 0 && lost["lost"] == runs, "{lost}");
    for tally in tallies {
        assert!(
            tally["assumption"].is_string() && tally["invariant"].is_string(),
            "{tally}"
        );
    }
    // A folder is about one side of the model.
    let other = refusal(&["fuzz", "--seeds", "0..1", "--out", &out]);
    assert!(other.contains("another folder"), "{other}");
}

#[test]
fn bad_options_are_refused() {
    assert!(refusal(&["fuzz", "--seeds", "5..5"]).contains("the range 5..5 is empty"));
    assert!(refusal(&["fuzz", "--seeds", "many"]).contains("0..1000"));
    assert!(refusal(&["fuzz", "--mutant", "no such rule"]).contains("mutants"));
    assert!(refusal(&["shrink", "no such scenario"]).contains("no such scenario"));
}

#[test]
fn what_does_not_fail_is_not_shrunk() {
    let ran = quorate(&["shrink", "leader-cut-off"]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    assert!(ran.stdout.contains("nothing to shrink"), "{}", ran.stdout);
}

#[cfg(feature = "mutants")]
#[test]
fn what_fails_is_written_down_shrunk_and_told() {
    let out = folder("mutant");
    let mutant = ["--mutant", "commit_needs_quorum"];
    let campaign = [
        "fuzz",
        "--seeds",
        "0..40",
        "--out",
        &out,
        "--shrink-runs",
        "400",
        "--json",
    ];
    let ran = quorate(&[&campaign[..], &mutant[..]].concat());
    assert_eq!(ran.code, Some(1), "{}", ran.stderr);
    let report: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
    let failure = &report["failures"][0];
    assert_eq!(
        failure["violation"]["invariant"],
        failure["shrunk"]["violation"]["invariant"]
    );
    assert!(failure["shrunk"]["actions"].as_u64().unwrap() <= 10);
    assert!(
        failure["shrunk"]["fragment"]
            .as_str()
            .unwrap()
            .starts_with("v1.")
    );

    let id = failure["id"].as_str().unwrap();
    let file = PathBuf::from(&out).join(format!("shrunk-{id}.json"));
    let again = ["shrink", file.to_str().unwrap(), "--runs", "1"];
    let ran = quorate(&[&again[..], &mutant[..]].concat());
    assert_eq!(ran.code, Some(1), "{}", ran.stderr);
    assert!(ran.stdout.contains("   1. "), "{}", ran.stdout);
    assert!(
        ran.stdout.contains("laboratory's URL: #v1."),
        "{}",
        ran.stdout
    );

    // A folder is about one program.
    let other = refusal(&["fuzz", "--seeds", "0..1", "--out", &out]);
    assert!(other.contains("another folder"), "{other}");
}
