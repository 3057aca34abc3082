//! `quorate advise`, and the metrics and assumptions that it shares with `quorate scale`.

use std::fmt::Write as _;
use std::fs;
use std::sync::LazyLock;

use crate::common::{file, json, quorate, refusal};

const SCALED_OBJECT: &str = "\
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: web}
spec:
  scaleTargetRef: {name: web}
  minReplicaCount: 2
  maxReplicaCount: 60
  triggers:
  - type: prometheus
    metadata:
      query: sum(rate(http_requests_total[1m]))
      threshold: '20' # requests per second
";

/// Half an even day, in which every replica served 20 requests per second at 40% CPU.
fn recording() -> String {
    // Tests run side by side, and must not rewrite a file that another is reading.
    static PATH: LazyLock<String> = LazyLock::new(write_recording);
    PATH.clone()
}

fn write_recording() -> String {
    let mut text = "time,requests,replicas,cpu,parcels\n".to_owned();
    for row in 0..96_u64 {
        let replicas = 44 - (row % 96).abs_diff(48) / 2;
        writeln!(
            text,
            "{},{},{replicas},40,300",
            1_740_960_000 + row * 450,
            replicas * 20 * 450
        )
        .unwrap();
    }
    file("half-day.csv", &text)
}

#[test]
fn the_written_manifest_gives_the_promised_numbers() {
    let (load, old) = (recording(), file("advised.yaml", SCALED_OBJECT));
    let (new, html) = (file("advised-new.yaml", ""), file("advice.html", ""));
    let first = json(&[
        "advise",
        &load,
        "--policy",
        &old,
        "--cpu-limit=1",
        "--write-cheapest",
        &new,
        "--html",
        &html,
        "--json",
    ]);
    assert_eq!(first["replay"]["capacity_rps"], 50.0);
    let proposal = &first["advice"]["cheapest"]["proposal"];
    assert_eq!(proposal["manifest"], fs::read_to_string(&new).unwrap());
    let second = json(&["advise", &load, "--policy", &new, "--cpu-limit=1", "--json"]);
    assert_eq!(second["advice"]["today"], proposal["tested"]);

    let (page, text) = (
        fs::read_to_string(&html).unwrap(),
        quorate(&["advise", &load, "--policy", &old, "--cpu-limit=1"]).stdout,
    );
    for sentence in [
        &first["headline"][0],
        &first["fit"]["text"],
        &first["assumptions"][0]["text"],
    ] {
        let sentence = sentence.as_str().unwrap();
        assert!(
            page.contains(sentence) && text.replace('\n', " ").contains(sentence),
            "{sentence}"
        );
    }
    assert!(text.contains(proposal["diff"].as_str().unwrap()), "{text}");
    assert_eq!(first["policies"].as_array().unwrap().len(), 1);
    assert_eq!(first["replay"]["interval_s"], 15.0);
}

#[test]
fn the_diff_keeps_a_byte_order_mark_and_a_note_explains_utf_16() {
    // The line that changes is near enough to the first for the diff to show that.
    let text = "\u{feff}spec:\n  triggers: [{type: prometheus, metadata: {query: sum(rate(http_requests_total[1m])), \
        threshold: '20'}}]\n  scaleTargetRef: {name: web}\n  minReplicaCount: 2\n  maxReplicaCount: 60\n\
        apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\n"
        .replace("sum(rate(http_requests_total[1m]))", "'sum(rate(http_requests_total[1m]))'");
    let (load, path) = (recording(), file("marked-advice.yaml", &text));
    let command = ["advise", &load, "--policy", &path, "--cpu-limit=1"];
    let ran = quorate(&command);
    assert!(ran.stdout.contains("@@\n \u{feff}spec:\n-"), "{ran:?}");
    assert!(!ran.stderr.contains("UTF-16"), "{ran:?}");

    let bytes: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(&path, bytes).unwrap();
    let ran = quorate(&command);
    assert!(
        ran.stderr.contains("no diff applies; use --write-"),
        "{ran:?}"
    );
}

#[test]
fn without_a_declared_ceiling_it_names_the_load_test_and_writes_nothing() {
    let (load, old) = (recording(), file("undeclared.yaml", SCALED_OBJECT));
    let new = file("undeclared-new.yaml", "");
    let ran = quorate(&["advise", &load, "--policy", &old, "--write-cheapest", &new]);
    assert!(
        ran.stdout.contains("first test a pod under load"),
        "{ran:?}"
    );
    assert_eq!(fs::read_to_string(new).unwrap(), "");
}

#[test]
fn the_hint_for_checking_a_proposal_names_only_missing_options() {
    let (load, old) = (recording(), file("hinted.yaml", SCALED_OBJECT));
    let new = file("hinted-new.yaml", "");
    let command = ["advise", &load, "--policy", &old, "--write-cheapest", &new];
    for (given, ending) in [
        (
            &["--cpu-limit=1"][..],
            "as the policy, and add --capacity 50",
        ),
        (&["--capacity", "50"], "as the policy"),
        (&["--peak-nodes", "18"], "as the policy"),
    ] {
        let hint = quorate(&[&command, given].concat()).stderr;
        assert!(hint.trim_end().ends_with(ending), "{given:?}: {hint}");
    }
}

#[test]
fn a_missing_metric_leaves_no_score_and_names_the_option() {
    let load = recording();
    let unknown = file(
        "unknown.yaml",
        &SCALED_OBJECT.replace("sum(rate(http_requests_total[1m]))", "sum(mood)"),
    );
    for command in ["scale", "advise"] {
        let ran = quorate(&[command, &load, "--policy", &unknown]);
        assert_eq!((ran.code, ran.stdout.as_str()), (Some(2), ""));
        assert!(
            ran.stderr.contains("--metric s0-prometheus=SOURCE"),
            "{}",
            ran.stderr
        );
    }
    let both = json(&[
        "scale", &load, "--policy", &unknown, "--policy", "hpa", "--json",
    ]);
    assert!(
        both["policies"][0]["node_hours"].is_null()
            && both["policies"][1]["node_hours"].is_number()
    );
    assert_eq!(both["unscored"][0]["metrics"][0], "s0-prometheus");

    let mapped = json(&[
        "scale",
        &load,
        "--policy",
        &unknown,
        "--metric",
        "s0-prometheus=column:parcels",
        "--json",
    ]);
    let hours = mapped["policies"][0]["node_hours"].as_f64().unwrap();
    assert!((14.5 * 12.0..15.5 * 12.0).contains(&hours), "{hours}");
    assert!(refusal(&["scale", &load, "--metric", "x=requests"]).contains("METRIC=SOURCE"));
}

#[test]
fn an_unmodelled_setting_stands_beside_the_result() {
    let manifest = file(
        "unmodelled.yaml",
        &format!("{SCALED_OBJECT}    useCachedMetrics: true\n"),
    );
    let (load, html) = (recording(), file("unmodelled.html", ""));
    let value = json(&[
        "scale", &load, "--policy", &manifest, "--html", &html, "--json",
    ]);
    assert_eq!(value["warnings"][0]["kind"], "unmodelled");
    assert!(
        fs::read_to_string(&html)
            .unwrap()
            .contains("useCachedMetrics")
    );
    assert!(
        quorate(&["scale", &load, "--policy", &manifest])
            .stdout
            .contains("useCachedMetrics")
    );
}

#[cfg(unix)]
#[test]
fn a_failed_write_leaves_the_manifest_whole() {
    let (load, manifest) = (recording(), file("in-place.yaml", SCALED_OBJECT));
    let limited = r#"trap '' XFSZ; ulimit -f 0; exec "$0" advise "$1" --policy "$2" --cpu-limit=1 --write-cheapest "$2""#;
    let ran = std::process::Command::new("sh")
        .args(["-c", limited, env!("CARGO_BIN_EXE_quorate")])
        .args([&load, &manifest])
        .output()
        .unwrap();
    assert_eq!(ran.status.code(), Some(2));
    assert_eq!(fs::read_to_string(&manifest).unwrap(), SCALED_OBJECT);
}

#[test]
fn only_a_comparison_of_strategies_replays_cpu_of_unknown_size() {
    let own = file("unsized.yaml", SCALED_OBJECT);
    for (column, value) in [("cpu", "640m"), ("cpu_usage", "3")] {
        let text = format!("time,{column}\n08:00,{value}\n08:01,{value}\n");
        let load = file("unsized.csv", &text);
        let result = json(&["scale", &load, "--policy", "quorate", "--json"]);
        assert_eq!(result["warnings"][0]["kind"], "unknown_unit");
        assert_eq!(quorate(&["scale", &load, "--policy", &own]).code, Some(2));
        assert_eq!(quorate(&["advise", &load]).code, Some(2));
    }
    let text = "time,cpu_requests,cpu_usage\n08:00,4,3\n08:01,4,2\n";
    let ran = quorate(&["scale", &file("reserved.csv", text)]);
    assert!(ran.stderr.contains("--column cpu_usage"), "{ran:?}");
}

#[test]
fn without_interpolation_a_manifest_runs_on_whole_rows() {
    let policy = format!("--policy={}", file("rows.yaml", SCALED_OBJECT));
    let load = recording();
    let result = json(&["scale", &load, &policy, "--interpolate=none", "--json"]);
    assert_eq!(result["replay"]["interval_s"], 450.0);
}

#[test]
fn a_schedule_warns_only_about_times_without_a_zone() {
    let cron = "  - {type: cron, metadata: {timezone: UTC, start: 0 8 * * *, end: 0 9 * * *, desiredReplicas: '5'}}";
    let policy = file("cron.yaml", &format!("{SCALED_OBJECT}{cron}"));
    let local = file("local.csv", "time,rps\n08:00,4\n08:01,5\n");
    for (load, warns) in [(recording(), false), (local, true)] {
        let warnings = &json(&["scale", &load, "--policy", &policy, "--json"])["warnings"];
        assert_eq!(warnings.to_string().contains("as UTC"), warns);
    }
}

#[cfg(unix)]
#[test]
fn a_proposal_is_written_through_a_symbolic_link() {
    let target = file("linked.yaml", SCALED_OBJECT);
    let link = format!("{target}.link");
    let _ = fs::remove_file(&link);
    std::os::unix::fs::symlink(&target, &link).unwrap();
    let write = format!("--write-cheapest={link}");
    quorate(&[
        "advise",
        &recording(),
        "--policy",
        &target,
        "--capacity=50",
        &write,
    ]);
    assert_ne!(fs::read_to_string(target).unwrap(), SCALED_OBJECT);
}
