//! `quorate scale` from outside: the table, the JSON, and every kind of bad input.

use std::fs;

use crate::common::{FLASH_DAY, file, json, quorate, refusal};

/// Three minutes, a hole of two, and a line that a logger cut.
const DIRTY: &str = "\
time,requests
1998-07-07 00:00:00,600
1998-07-07 00:01:00,660
1998-07-07 00:01:00,660
1998-07-07 00:0
1998-07-07 00:02:00,many
1998-07-07 00:05:00,6000
1998-07-07 00:06:00,600
";

const MANIFEST: &str = "\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, labels: {app: web}}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 60
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
";

#[test]
fn policies_stand_side_by_side() {
    let ran = quorate(&["scale", FLASH_DAY]);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(0), ""));
    let (table, legend) = ran.stdout.rsplit_once("\n\n").unwrap();
    assert!(legend.starts_with("oracle: "), "{legend}");
    let (head, table) = table.split_once("\n\n").unwrap();
    let lines: Vec<_> = table.lines().collect();
    assert!(
        head.contains("\nwarning The built-in hpa targets 80% CPU"),
        "{head}"
    );
    assert_eq!(
        head.lines().collect::<Vec<_>>()[..6],
        [
            "load    flash_day.csv: 288 rows every 300 s from 2025-01-15T00:00:00, hash ecf2020311f276e4",
            "        0 gaps; rows: 0 missing, 0 early, 0 duplicate, 0 without a value, 0 invalid",
            "        load from column `count` (count per 5 min), times from column `period` (time zone: none): \
             288 rows, one every 5 min, from 2025-01-15T00:00:00",
            "replay  288 ticks of 300 s, interpolation: none, gaps: skip",
            "fleet   1 to 100 nodes",
            "assumed One replica serves up to 0.952 requests per second, so that the peak fully uses 40 of them. \
             (--capacity)",
        ]
    );
    let first = |line: &str| line.split_whitespace().next().unwrap().to_owned();
    let names: Vec<_> = lines.iter().map(|line| first(line)).collect();
    assert_eq!(names[..2], ["policy", "oracle"]);
    for name in ["threshold", "hpa", "quorate"] {
        assert!(names.contains(&name.to_owned()), "{names:?}");
    }
    let widths: Vec<_> = lines.iter().map(|line| line.chars().count()).collect();
    assert!(
        widths.array_windows().all(|[one, next]| one == next),
        "{widths:?}"
    );
}

#[test]
fn a_replay_repeats_itself_byte_for_byte() {
    let run = |seed| {
        let ran = quorate(&[
            "scale",
            FLASH_DAY,
            "--policy",
            "hpa",
            "--interval",
            "15s",
            "--interpolate",
            "poisson",
            "--seed",
            seed,
            "--json",
        ]);
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
        ran.stdout
    };
    assert_eq!(run("7"), run("7"));
    assert_ne!(run("7"), run("8"));
    let value: serde_json::Value = serde_json::from_str(&run("7")).unwrap();
    assert_eq!(value["replay"]["ticks"], 288 * 20);
    assert_eq!(value["replay"]["seed"], 7);
    assert_eq!(value["policies"][0]["policy"]["strategy"]["kind"], "hpa");
}

/// The settings of the fleet are in what is printed, and change what comes out.
#[test]
fn the_fleet_is_what_was_asked_for() {
    let base = ["scale", FLASH_DAY, "--policy", "hpa", "--json"];
    let usual = json(&base);
    assert_eq!(usual["replay"]["peak_nodes"], 40);
    let other = json(
        &[
            &base[..],
            &[
                "--start-up",
                "0s",
                "--slo",
                "60",
                "--peak-nodes",
                "20",
                "--timing",
                "strict",
            ],
        ]
        .concat(),
    );
    assert_eq!(other["replay"]["start_up_s"], 0.0);
    assert_eq!(other["replay"]["slo_percent"], 60);
    assert_eq!(other["replay"]["timing"], "strict");
    let hours = |value: &serde_json::Value| value["oracle"]["node_hours"].as_f64().unwrap();
    assert!(hours(&other) < hours(&usual));
    let score = |value: &serde_json::Value| {
        value["policies"][0]["under_provisioned_min"]
            .as_f64()
            .unwrap()
    };
    assert!(score(&usual) > 0.0);
}

#[test]
fn bad_rows_end_the_run_or_are_reported() {
    let dirty = file("dirty.csv", DIRTY);
    let said = refusal(&["scale", &dirty]);
    assert!(
        said.ends_with("dirty.csv: line 5: expected 2 fields, found 1"),
        "{said}"
    );
    let ran = quorate(&["scale", &dirty, "--keep-going", "--json", "--policy", "hpa"]);
    assert_eq!(ran.code, Some(0));
    assert_eq!(
        ran.stderr,
        "note: 3 of 7 steps of 1 min have no row. The longest gap lasts 4 min\n\
         skipped: line 5: expected 2 fields, found 1\n\
         skipped: line 6, column 2 (requests): `many` is not a number\n"
    );
    let value: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
    let trace = &value["trace"];
    assert_eq!(
        [
            &trace["rows"],
            &trace["skipped"],
            &trace["repeats"],
            &trace["gaps"],
            &trace["missing_rows"]
        ],
        [4, 2, 1, 1, 3]
    );
    assert_eq!(trace["first_skipped"].as_array().unwrap().len(), 2);
    assert_eq!(value["replay"]["ticks"], 4);
    let filled = json(&[
        "scale",
        &dirty,
        "--keep-going",
        "--gaps",
        "linear",
        "--json",
    ]);
    assert_eq!(filled["replay"]["ticks"], 7);
}

#[test]
fn prometheus_is_read() {
    let answer = r#"{"status": "success", "data": {"resultType": "matrix", "result": [
        {"metric": {"code": "200"}, "values": [[0, "10"], [15, "20"], [30, "30"]]},
        {"metric": {"code": "500"}, "values": [[0, "1"], [15, "NaN"], [30, "3"]]}]}}"#;
    let path = file("answer.json", answer);
    assert!(refusal(&["scale", &path]).contains("2 series match"));
    assert!(refusal(&["scale", &path, "--series", "code"]).contains("expected LABEL=VALUE"));
    let one = json(&["scale", &path, "--series", "code=200", "--json"]);
    assert_eq!(one["trace"]["series"][0], "{code=\"200\"}");
    assert_eq!(one["trace"]["step_s"], 15.0);
    let sum = json(&["scale", &path, "--sum", "--json"]);
    assert_eq!(
        (&sum["trace"]["absent"], &sum["trace"]["partial"]),
        (&1.into(), &1.into())
    );
}

#[test]
fn a_manifest_or_a_file_is_a_policy() {
    let manifest = file("web.yaml", MANIFEST);
    let policy = r#"{"strategy": {"kind": "quorate", "cover": 2000},
        "guards": {"bounds": {"min_nodes": 3, "max_nodes": 50}}}"#;
    let safe = file("safe.json", policy);
    let ran = quorate(&[
        "scale", FLASH_DAY, "--policy", &manifest, "--policy", &safe, "--json",
    ]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    // The manifest has labels, which cannot affect a replay.
    assert_eq!(ran.stderr, "");
    let value: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
    let [web, safe] = &value["policies"].as_array().unwrap()[..] else {
        panic!("{value}");
    };
    assert_eq!(
        (&web["name"], &web["strategy"]),
        (&"web".into(), &"hpa".into())
    );
    assert_eq!(web["policy"]["guards"]["bounds"]["max_nodes"], 60);
    assert_eq!(safe["policy"]["strategy"]["cover"], 2_000);
}

#[test]
fn a_policy_file_without_a_maximum_can_grow_to_the_given_one() {
    let policy = file("unbounded.json", r#"{"strategy": {"kind": "quorate"}}"#);
    let fleet = ["--peak-nodes", "240", "--max-nodes", "1000", "--json"];
    let ran = quorate(&[&["scale", FLASH_DAY, "--policy", &policy], &fleet[..]].concat());
    let value: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
    assert!(value["policies"][0]["largest_fleet"].as_u64() >= Some(240));
}

#[test]
fn a_duration_in_milliseconds_is_refused() {
    let policy = r#"{"strategy": {"kind": "threshold", "cooldown_micros": 300000}}"#;
    let message = refusal(&["scale", FLASH_DAY, "--policy", &file("hasty.json", policy)]);
    assert!(message.ends_with("write 300000000"), "{message}");
}

#[test]
fn a_sweep_counts_the_original_policy_apart() {
    let rows = "time,requests\n08:00,600\n08:01,900\n08:02,1500\n";
    let load = file("short-sweep.csv", rows);
    for (values, count) in [
        (
            "700,900",
            "tried 2 of 2 combinations and the original policy;",
        ),
        ("700,800", "tried 2 of 2 combinations;"),
    ] {
        let sweep = format!("/strategy/cpu_up={values}");
        let ran = quorate(&["scale", &load, "--policy", "threshold", "--sweep", &sweep]);
        assert!(ran.stdout.contains(count), "{ran:?}");
    }
}

#[test]
fn settings_are_searched_for_a_front() {
    let csv = file("points.csv", "");
    let sweep = [
        "scale",
        FLASH_DAY,
        "--policy",
        "quorate",
        "--sweep",
        "/strategy/cover=500..1500/500",
        "--sweep",
        "/strategy/error_headroom=0,500",
        "--csv",
        &csv,
    ];
    let value = json(&[&sweep[..], &["--json"]].concat());
    let found = &value["sweep"];
    assert_eq!(found["paths"][0], "/strategy/cover");
    assert_eq!(
        found["points"].as_array().unwrap().len(),
        6,
        "the policy itself is one of the grid"
    );
    assert!(!found["front"].as_array().unwrap().is_empty());
    let lines = fs::read_to_string(&csv).unwrap();
    assert_eq!(lines.lines().count(), 7);
    assert!(
        lines.starts_with("point,front,front_with_flips,/strategy/cover,/strategy/error_headroom,")
    );
    let words = quorate(&[&sweep[..], &["--sweep-points", "3", "--sweep-train", "50"]].concat());
    assert_eq!(words.code, Some(0), "{}", words.stderr);
    assert!(words.stdout.contains("\nsweep   "), "{}", words.stdout);
    assert!(words.stdout.contains("(test)"), "{}", words.stdout);
    for options in [
        &["--sweep", "/strategy/no-such-setting=1"][..],
        &["--sweep", "cover=1"],
        &["--sweep-points", "3"],
        &["--csv", &csv],
    ] {
        refusal(&[&["scale", FLASH_DAY, "--policy", "quorate"], options].concat());
    }
}

#[test]
fn reports_are_files_of_their_own() {
    let (html, svg) = (file("report.html", ""), file("report.svg", ""));
    let run = [
        "scale", FLASH_DAY, "--policy", "hpa", "--html", &html, "--svg", &svg,
    ];
    let ran = quorate(&run);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(0), ""));
    let page = fs::read_to_string(&html).unwrap();
    assert!(page.starts_with("<!doctype html>") || page.starts_with("<!DOCTYPE html>"));
    assert!(
        page.contains("quorate scale") && page.contains("--policy hpa"),
        "the command that made it"
    );
    assert!(!page.contains("<script"));
    assert!(fs::read_to_string(&svg).unwrap().starts_with("<svg"));
    quorate(&run);
    assert_eq!(
        fs::read_to_string(&html).unwrap(),
        page,
        "equal data give equal bytes"
    );
    let nowhere = quorate(&[
        "scale",
        FLASH_DAY,
        "--policy",
        "hpa",
        "--svg",
        "/no/such/place.svg",
    ]);
    assert_eq!(nowhere.code, Some(2));
    assert!(nowhere.stderr.contains("place.svg"), "{}", nowhere.stderr);
}

#[test]
fn what_makes_no_sense_is_refused() {
    let said = refusal(&["scale", FLASH_DAY, "--policy", "no-such-thing"]);
    assert!(
        said.contains("the strategies are quorate, threshold, hpa, "),
        "{said}"
    );
    let broken = file(
        "broken-policy.json",
        "{\"strategy\": {\"kind\": \"hpa\"},\n \"gards\": {}}",
    );
    let said = refusal(&["scale", FLASH_DAY, "--policy", &broken]);
    assert!(
        said.contains("broken-policy.json: line 2, column ") && said.contains("gards"),
        "{said}"
    );
    let bad = file(
        "bad.yaml",
        &MANIFEST.replace("maxReplicas: 60", "maxReplicas: 1"),
    );
    let said = refusal(&["scale", FLASH_DAY, "--policy", &bad]);
    assert!(
        said.contains("bad.yaml: line 7, column 16: spec.maxReplicas: `1` is not"),
        "{said}"
    );
    let said = refusal(&["scale", FLASH_DAY, "--interval", "60s"]);
    assert!(said.contains("choose an interpolation"), "{said}");
    for options in [
        &["--interval", "7m", "--interpolate", "hold"][..],
        &["--interpolate", "spline"],
        &["--peak-nodes", "0"],
        &["--slo", "0"],
        &["--slo", "100001"],
        &["--capacity", "0"],
        &["--capacity", "0.001"],
        &["--capacity", "5", "--peak-nodes", "5"],
        &["--min-nodes", "9", "--max-nodes", "3"],
        &["--start-up", "-5s"],
        &["--seed", "x"],
    ] {
        refusal(&[&["scale", FLASH_DAY], options].concat());
    }
    refusal(&["scale", "no-such-file.csv"]);
    refusal(&["scale"]);
}
