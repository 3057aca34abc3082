//! `quorate advise --prometheus`, against a real server and against mocks that misbehave.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::process::Command;
use std::{iter, thread};

use serde_json::Value;

use crate::cluster::{Prometheus, Workload, list};
use crate::common::{Ran, folder, json, quorate_with};

const END: u32 = 1_741_996_800;

fn workload(name: &str, kind: &'static str, cores: f64, target: u32) -> Workload {
    Workload {
        name: name.into(),
        kind,
        cores,
        target,
        is_meshed: false,
        hot: 1.0,
        earlier_target: None,
        throttled: None,
        has_replicas: true,
    }
}

fn advise(url: &str, workloads: &[Workload], options: &[&str]) -> Ran {
    let command = ["advise", "--prometheus", url, "--end", &END.to_string()];
    quorate_with(&[&command, options].concat(), &list(workloads))
}

#[test]
fn each_hpa_of_a_namespace_is_judged_on_its_own_pods() {
    if Command::new("promtool").arg("--version").output().is_err() {
        return quorate_testing::skip("it needs Prometheus; run `cargo xtask test native`");
    }
    let mut workloads = vec![
        workload("web", "Deployment", 2.0, 30),
        workload("web-api", "Deployment", 4.0, 30),
        workload("db", "StatefulSet", 3.0, 30),
    ];
    workloads[0].is_meshed = true;
    workloads[1].hot = 1.5;
    let server = Prometheus::start(Path::new(&folder("prometheus")), &workloads, 1, END).unwrap();
    // This HPA has changed since the recording, and the other names must match no pod.
    workloads[2].target = 70;
    for name in ["w.b", r#"x"} or {pod=~"$pods|web"#] {
        workloads.push(workload(name, "Deployment", 1.0, 50));
    }
    let saved = folder("namespace");
    // Two weeks are more than 11,000 points.
    let ran = advise(&server.url, &workloads, &["--json", "--save", &saved]);
    assert_eq!(ran.code, Some(0), "{ran:?}");
    let result: Value = serde_json::from_str(&ran.stdout).unwrap();
    let [api, web, db, unknown @ ..] = &result["autoscalers"].as_array().unwrap()[..] else {
        panic!("{result}");
    };
    assert_eq!(
        [&api["name"], &web["name"], &db["name"]],
        ["shop/web-api", "shop/web", "shop/db"]
    );
    assert!(
        db["fit"]["error_percent"].as_f64() > Some(40.0)
            && db["advice"]["cheapest"]["proposal"].is_null()
    );
    assert_eq!(unknown.len(), 2);
    for it in unknown {
        assert!(
            it["error"].as_str().unwrap().contains("no CPU usage"),
            "{it}"
        );
    }

    let [csv, yaml, patched] =
        ["csv", "yaml", "cheapest.yaml"].map(|end| format!("{saved}/shop_web.{end}"));
    let rows = fs::read_to_string(&csv).unwrap();
    let cores: f64 = rows
        .lines()
        .filter_map(|row| row.split(',').nth(1)?.parse::<f64>().ok())
        .sum();
    // The sidecars add 2%, and the unready pod nothing.
    assert!((1.99..2.09).contains(&(cores / 1_410.0)), "{cores}");
    assert!(
        web["assumptions"]
            .to_string()
            .contains("500m of CPU. At 306m"),
        "{web}"
    );
    assert!(web["headline"].to_string().contains("30% to 35%"), "{web}");
    assert!(api["notes"].to_string().contains("kube_pod_status_ready"));
    let ratio = api["advice"]["busiest_ratio"].as_f64().unwrap();
    assert!((1.4..1.6).contains(&ratio), "{api}");
    assert!(!fs::read_to_string(&yaml).unwrap().contains("s3cret"));
    assert_eq!(
        json(&["advise", &csv, "--policy", &yaml, "--json"])["headline"],
        web["headline"]
    );
    assert_eq!(
        json(&["import", &patched]),
        web["advice"]["cheapest"]["proposal"]["policy"]
    );
    assert!(!fs::read_to_string(patched).unwrap().contains("containers"));

    // Only `web-api` lacks a series, so that warning has a number.
    let table = advise(&server.url, &workloads[..2], &[]).stdout;
    let is_numbered = |line: &str| line.starts_with("warning [") && line.contains("status_ready");
    assert!(table.lines().any(is_numbered), "{table}");

    for (query, message) in [
        ("container_cpu_usage_seconds_total", "combine them"),
        ("sum(", "parse error"),
    ] {
        let ran = advise(&server.url, &workloads[..1], &["--cpu-query", query]);
        assert!(
            ran.code == Some(2) && ran.stdout.contains(message),
            "{ran:?}"
        );
    }
}

#[test]
fn throttling_and_pods_are_recorded_without_kube_state_metrics() {
    if Command::new("promtool").arg("--version").output().is_err() {
        return quorate_testing::skip("it needs Prometheus; run `cargo xtask test native`");
    }
    let workloads = [Workload {
        throttled: Some(25),
        has_replicas: false,
        ..workload("web", "Deployment", 2.1, 40)
    }];
    let directory = folder("prometheus-cadvisor");
    let server = Prometheus::start(Path::new(&directory), &workloads, 1, END).unwrap();
    let saved = folder("cadvisor");
    let ran = advise(&server.url, &workloads, &["--json", "--save", &saved]);
    assert!(ran.stdout.contains("Pods were throttled"), "{ran:?}");

    let rows = fs::read_to_string(format!("{saved}/shop_web.csv")).unwrap();
    let header = rows.lines().next().unwrap().split(',');
    let noon = rows.lines().nth(720).unwrap().split(',');
    let cells: BTreeMap<_, _> = header.zip(noon).collect();
    // The peak is 3.15 cores, at 200m for each pod.
    assert_eq!(cells["ready"].parse(), Ok(16.0), "{cells:?}");
    assert_eq!(cells["throttled_percent"].parse(), Ok(25.0), "{cells:?}");
}

#[test]
fn a_harmful_step_is_taken_back_also_by_the_command_for_details() {
    if Command::new("promtool").arg("--version").output().is_err() {
        return quorate_testing::skip("it needs Prometheus; run `cargo xtask test native`");
    }
    let mut workloads = [workload("web", "Deployment", 2.0, 40)];
    workloads[0].earlier_target = Some(35);
    let server =
        Prometheus::start(Path::new(&folder("prometheus-details")), &workloads, 2, END).unwrap();
    let saved = folder("details");
    let harmful_step = format!("{saved}/shop_web.cheapest.yaml");
    fs::create_dir_all(&saved).unwrap();
    fs::write(&harmful_step, "averageUtilization: 40").unwrap();
    let options = "--start-up 45s --days 2 --slo=70 --header X-Token:s3cret --metric other=rps --min-nodes 4 --save";
    let options: Vec<_> = options.split(' ').chain([&*saved]).collect();
    let ran = advise(&server.url, &workloads, &options);
    for text in ["\ntotal ", "undo: CPU target 40% → 35%", "fall in traffic"] {
        assert!(ran.stdout.contains(text), "{ran:?}");
    }
    assert!(!Path::new(&harmful_step).exists());
    let (_, command) = ran.stdout.trim_end().split_once("run: quorate ").unwrap();
    assert!(
        command.ends_with(" --start-up 45s --slo 70 --min-nodes 4"),
        "{command}"
    );
    assert!(!command.contains("s3cret"), "{command}");

    let [csv, yaml, patched] =
        ["csv", "yaml", "trade-off.yaml"].map(|end| format!("{saved}/shop_web.{end}"));
    let repeated = command[command.find("--start-up").unwrap()..].split(' ');
    let words: Vec<_> = ["advise", &csv, "--policy", &yaml, "--json"]
        .into_iter()
        .chain(repeated)
        .collect();
    assert_eq!(
        json(&words)["advice"]["trade_off"]["proposal"]["policy"],
        json(&["import", &patched])
    );
}

/// Writes `ca.pem`, a certificate for 127.0.0.1 from that CA, and a `web.yml` for the user `me` with the password
/// `s3cret`.
fn configure_https(directory: &str) {
    fs::create_dir_all(directory).unwrap();
    for options in [
        "-subj /CN=ca -keyout ca.key -out ca.pem",
        "-subj /CN=server -keyout key.pem -out cert.pem -CA ca.pem -CAkey ca.key \
         -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE",
    ] {
        let made = Command::new("openssl")
            .args("req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256".split(' '))
            .args(options.split(' '))
            .current_dir(directory)
            .output()
            .expect("this test needs OpenSSL 3");
        assert!(made.status.success(), "{made:?}");
    }
    let config = "tls_server_config: {cert_file: cert.pem, key_file: key.pem}
basic_auth_users: {me: $2b$04$abcdefghijklmnopqrstuuLZYjhNQAOdpbzt4WxWlUHjv1wsyH5DG}";
    fs::write(format!("{directory}/web.yml"), config).unwrap();
}

#[test]
fn https_needs_a_trusted_certificate_and_never_shows_the_password() {
    if Command::new("promtool").arg("--version").output().is_err() {
        return quorate_testing::skip("it needs Prometheus; run `cargo xtask test native`");
    }
    let directory = folder("prometheus-https");
    configure_https(&directory);
    let workloads = [workload("web", "Deployment", 2.0, 40)];
    let server = Prometheus::start(Path::new(&directory), &workloads, 1, END).unwrap();
    let url = server.url.replace("http:", "https:");
    let manifests = format!("{directory}/shop.yaml");
    fs::write(&manifests, list(&workloads)).unwrap();
    // `me:s3cret` and `me:wrong`, in Base64.
    let [right, wrong] = ["bWU6czNjcmV0", "bWU6d3Jvbmc="];
    for (trusted, credentials, code, message) in [
        ("ca.pem", right, 0, "0.0 → untested"),
        ("ca.pem", wrong, 2, "401 Unauthorized"),
        ("cert.pem", right, 2, "trusted authority; set SSL_CERT_FILE"),
        ("missing.pem", right, 2, "missing.pem"),
    ] {
        let ran = Command::new(env!("CARGO_BIN_EXE_quorate"))
            .args(["advise", "--prometheus", &url, "--end", &END.to_string()])
            .args([
                "--show-queries",
                "--header",
                &format!("Authorization: Basic {credentials}"),
            ])
            .env("SSL_CERT_FILE", format!("{directory}/{trusted}"))
            .env_remove("SSL_CERT_DIR")
            .stdin(File::open(&manifests).unwrap())
            .output()
            .unwrap();
        let said = String::from_utf8([ran.stdout, ran.stderr].concat()).unwrap();
        assert_eq!(ran.status.code(), Some(code), "{said}");
        assert!(
            said.contains(message) && !said.contains(credentials),
            "{said}"
        );
    }
}

/// Is busy at first, and then always gives one answer. `AUTH` in the body stands for the request's credentials.
fn mock(status: &'static str, body: &'static str) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let replies = iter::once(("429 Busy", "")).chain(iter::repeat((status, body)));
    thread::spawn(move || {
        for (status, body) in replies {
            let (mut stream, _) = listener.accept().unwrap();
            let lines = BufReader::new(&stream).lines().map(Result::unwrap);
            let head: Vec<_> = lines.take_while(|it| !it.is_empty()).collect();
            assert!(head[0].starts_with("GET /api/v1/query_range?"));
            let credentials = head.iter().find(|it| it.ends_with("Bearer s3cret"));
            let body = body.replace("AUTH", credentials.unwrap());
            let headers = "retry-after: 0\r\nconnection: close";
            write!(stream, "HTTP/1.1 {status}\r\n{headers}\r\n\r\n{body}").unwrap();
        }
    });
    url
}

#[test]
fn several_clusters_get_a_question_and_every_query_gets_the_selector() {
    let body = r#"{"status": "success", "data": {"result": [
        {"metric": {"cluster": "a"}, "values": []}, {"metric": {"cluster": "b"}, "values": []}]}}"#;
    let header = "--header=Authorization: Bearer s3cret";
    let options = [header, "--show-queries", "--selector=env=test"];
    let workloads = [workload("web", "Deployment", 1.0, 50)];
    let ran = advise(&mock("200 OK", body), &workloads, &options);
    assert!(ran.stdout.contains(r#"or --selector 'cluster="b"'"#));
    let count = |text| ran.stderr.matches(text).count();
    assert_eq!(count(r#""shop", env="test""#), count(r#""shop""#).max(1));
}

#[test]
fn a_bad_reply_is_explained_without_the_credentials() {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let silent_url = format!("http://me:s3cret@{}", silent.local_addr().unwrap());
    for (url, timeout, message) in [
        (mock("401 Unauthorized", "AUTH"), "60s", "--header"),
        (
            mock("302 Found\r\nlocation: /login", ""),
            "60s",
            "not followed",
        ),
        (mock("200 OK", "<html>AUTH"), "60s", "check the address"),
        (
            mock("400 Bad Request", r#"{"status":"error","error":"AUTH"}"#),
            "60s",
            "refused",
        ),
        (
            mock(
                "200 OK",
                r#"{"status":"success","warnings":["store down"]}"#,
            ),
            "60s",
            "partial (store down)",
        ),
        (mock("503 Busy", "full AUTH"), "60s", "(full "),
        (silent_url, "50ms", "--timeout"),
    ] {
        let options = [
            "--header",
            "Authorization: Bearer s3cret",
            "--timeout",
            timeout,
            "--show-queries",
        ];
        let ran = advise(&url, &[workload("web", "Deployment", 1.0, 50)], &options);
        assert!(
            ran.code == Some(2) && ran.stderr.contains(message),
            "{ran:?}"
        );
        assert!(!format!("{ran:?}").contains("s3cret"), "{ran:?}");
    }
}
