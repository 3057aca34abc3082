//! A node's events in `tracing`, and its metrics in a real Prometheus with the guide's alerting rules.

use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use prometheus_client::encoding::text::encode;
use prometheus_client::registry::Registry;
use quorate_node::{Node, NodeId};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::support::{Group, SHORT, Store, eventually, put, wait_for};

const GUIDE: &str = include_str!("../../../docs/guides/monitoring.md");
const REFERENCE: &str = include_str!("../../../docs/reference/events.md");

pub(crate) fn metrics<M>(node: &Node<M>) -> String {
    let (mut registry, mut text) = (Registry::default(), String::new());
    node.register_metrics(&mut registry);
    encode(&mut text, &registry).unwrap();
    text
}

fn value<M>(node: &Node<M>, sample: &str) -> u64 {
    let (text, start) = (metrics(node), format!("quorate_raft_{sample} "));
    let found = text.lines().find_map(|line| line.strip_prefix(&start));
    let found = found.unwrap_or_else(|| panic!("{sample} is not in {text}"));
    found.trim_end_matches(".0").parse().unwrap()
}

#[tokio::test]
async fn events_reach_tracing_with_their_fields() {
    let log = tempfile::NamedTempFile::new().unwrap();
    // With a single dispatcher, `tracing` lets the thread of another test disable these events.
    let _second = tracing::Dispatch::new(tracing_subscriber::registry());
    let logger = tracing_subscriber::fmt().json();
    let _guard =
        tracing::subscriber::set_default(logger.with_writer(log.reopen().unwrap()).finish());
    let find = async |kind: &str, node: u64| loop {
        let text = fs::read_to_string(log.path()).unwrap();
        let mut lines = text.lines().map(|it| it.parse::<Value>().unwrap());
        let is_wanted = |it: &Value| it["fields"]["event"] == kind && it["fields"]["node"] == node;
        match lines.find(is_wanted) {
            Some(line) => break line,
            None => tokio::time::sleep(SHORT).await,
        }
    };
    let mut group = Group::new(3).await;
    let started = eventually(find("started", 1)).await;
    assert_eq!(started["level"], "INFO");
    assert_eq!(started["fields"]["members"], "[1, 2, 3]");
    group.close(3).await;
    assert_eq!(
        eventually(find("stopped", 3)).await["fields"]["reason"],
        "closed"
    );
    let down = eventually(find("peer_down", 1)).await;
    assert_eq!(
        (&down["level"], &down["fields"]["peer"]),
        (&"WARN".into(), &3.into())
    );
    assert!(down["fields"]["at_micros"].as_u64() > started["fields"]["at_micros"].as_u64());
    group.open(3).await;
    assert_eq!(eventually(find("peer_up", 1)).await["fields"]["peer"], 3);
}

#[tokio::test]
async fn metrics_count_proposals_have_the_documented_names_and_end_with_the_node() {
    let mut group = Group::new(2).await;
    let node = group.node(1);
    let before = value(&node, "committed_entries_total");
    for _ in 0..7 {
        node.propose(put("key", "value")).await.unwrap();
    }
    group.close(2).await;
    wait_for(&node, |it| it.leader.is_none()).await;
    let command = put("key", "late");
    node.with_timeout(SHORT).propose(command).await.unwrap_err();
    tokio::task::yield_now().await;
    let samples = [
        "has_leader",
        "commit_seconds_count",
        r#"commit_seconds_bucket{le="+Inf"}"#,
        "failed_proposals_total",
    ];
    assert_eq!(samples.map(|it| value(&node, it)), [0, 7, 7, 1]);
    assert!(value(&node, "committed_entries_total") >= before + 7);
    assert!(value(&node, "sync_seconds_count") >= 7 && node.sync_latency().count >= 7);

    let text = metrics(&node);
    let families = text.lines().filter_map(|it| it.strip_prefix("# TYPE "));
    let names = families.map(|it| it.replace(" counter", "_total"));
    let mut names: Vec<_> = names
        .map(|it| it.split(' ').next().unwrap().to_owned())
        .collect();
    let rows = REFERENCE
        .lines()
        .filter(|it| it.starts_with("| `quorate_raft_"));
    let mut documented: Vec<_> = rows.filter_map(|it| it.split('`').nth(1)).collect();
    names.sort();
    documented.sort_unstable();
    assert_eq!(names, documented);

    group.close(1).await;
    eventually(async {
        while metrics(&node) != "# EOF\n" {
            tokio::task::yield_now().await;
        }
    })
    .await;
}

#[tokio::test]
async fn a_new_leader_reports_no_lag_for_a_member_that_has_not_answered() {
    let mut group = Group::new(3).await;
    let old = group.leader().await;
    old.propose(put("key", "value")).await.unwrap();
    let NodeId(old) = old.status().id;
    group.close(old).await;
    let leader = group.leader().await;
    // The old leader may have answered its successor before it closed.
    let next = NodeId(6 - old - leader.status().id.0);
    let transfer = async |it: Node<Store>| it.transfer_leadership(next).await;
    group.on_leader(transfer).await.unwrap();
    let status = wait_for(&group.node(next.0), |it| {
        it.followers.iter().any(|it| it.lag.is_some())
    })
    .await;
    let absent = status.followers.iter().find(|it| it.id.0 == old).unwrap();
    assert_eq!(absent.lag, None);
}

#[tokio::test]
async fn the_guides_rule_for_a_lost_leader_fires_in_prometheus() {
    if Command::new("prometheus")
        .arg("--version")
        .output()
        .is_err()
    {
        return quorate_testing::skip("it needs Prometheus; run `cargo xtask test native`");
    }
    let mut group = Group::new(2).await;
    let target = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let directory = tempfile::tempdir().unwrap();
    let server = Prometheus::start(directory.path(), target.local_addr().unwrap().port());
    tokio::spawn(serve(target, group.node(1)));

    let healthy = server.wait_for("query?query=quorate_raft_has_leader", |it| {
        it["result"][0]["value"][1] == "1"
    });
    eventually(healthy).await;
    let rules = eventually(server.wait_for("rules", |it| it["groups"][0].is_object())).await;
    let rules = rules["groups"][0]["rules"].as_array().unwrap();
    assert_eq!(rules.len(), GUIDE.matches("- alert:").count());
    assert!(rules.iter().all(|it| it["state"] != "firing"), "{rules:?}");

    group.close(2).await;
    let fires = |alert: &Value| {
        alert["labels"]["alertname"] == "QuorateNoLeader" && alert["state"] == "firing"
    };
    let has_fired = |it: &Value| it["alerts"].as_array().unwrap().iter().any(fires);
    eventually(server.wait_for("alerts", has_fired)).await;
}

async fn serve(listener: TcpListener, node: Node<Store>) {
    while let Ok((mut client, _)) = listener.accept().await {
        let mut lines = BufReader::new(&mut client).lines();
        while lines
            .next_line()
            .await
            .is_ok_and(|it| it.is_some_and(|it| !it.is_empty()))
        {}
        let kind = "application/openmetrics-text; version=1.0.0; charset=utf-8";
        let response = format!(
            "HTTP/1.0 200 OK\r\nContent-Type: {kind}\r\n\r\n{}",
            metrics(&node)
        );
        // Prometheus repeats a scrape that has failed.
        let _ = client.write_all(response.as_bytes()).await;
    }
}

struct Prometheus {
    process: Child,
    log: std::path::PathBuf,
}

impl Prometheus {
    fn start(directory: &Path, target: u16) -> Self {
        let (_, rest) = GUIDE.split_once("```text\n").unwrap();
        let (rules, _) = rest.split_once("```").unwrap();
        fs::write(directory.join("rules.yml"), rules).unwrap();
        let config = format!(
            "global: {{ scrape_interval: 500ms, evaluation_interval: 500ms }}\n\
             rule_files: [rules.yml]\n\
             scrape_configs: [{{ job_name: raft, static_configs: [{{ targets: ['127.0.0.1:{target}'] }}] }}]\n"
        );
        fs::write(directory.join("config.yml"), config).unwrap();
        let log = directory.join("log");
        let process = Command::new("prometheus")
            .args(["--config.file=config.yml", "--storage.tsdb.path=data"])
            .arg("--web.listen-address=127.0.0.1:0")
            .current_dir(directory)
            .stdout(Stdio::null())
            .stderr(File::create(&log).unwrap())
            .spawn()
            .unwrap();
        Self { process, log }
    }

    /// Polls a route of the API until its `data` meets a condition.
    async fn wait_for(&self, route: &str, condition: impl Fn(&Value) -> bool) -> Value {
        loop {
            match self.get(route).await {
                Some(data) if condition(&data) => return data,
                _ => tokio::time::sleep(Duration::from_millis(200)).await,
            }
        }
    }

    async fn get(&self, route: &str) -> Option<Value> {
        // The system has picked the port, which only the log names.
        let log = fs::read_to_string(&self.log).unwrap();
        let line = log.lines().find(|line| line.contains("Listening on"))?;
        let address = line.split("address=").nth(1)?.split(' ').next()?;
        let mut stream = TcpStream::connect(address).await.ok()?;
        let request = format!("GET /api/v1/{route} HTTP/1.0\r\n\r\n");
        stream.write_all(request.as_bytes()).await.ok()?;
        let mut response = String::new();
        stream.read_to_string(&mut response).await.ok()?;
        let mut body: Value = response.split_once("\r\n\r\n")?.1.parse().ok()?;
        Some(body["data"].take()).filter(Value::is_object)
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
