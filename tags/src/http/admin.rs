//! The routes for operators: readiness, status, metrics, members and erasure.

use std::collections::BTreeMap;
use std::fmt::{Display, Write};
use std::sync::atomic::Ordering;
use std::time::{Duration, UNIX_EPOCH};

use axum::extract;
use axum::http::Uri;
use quorate_base::monitoring::{Metric, Samples};
use quorate_node::NodeId;
use quorate_node::tags::{TagError, TagStore, TagStoreError};
use quorate_replica::keyspace::Query;
use quorate_tag_store::{PeerStatus, TagStatus};
use serde::Deserialize;
use serde_json::json;

use super::request::{Body, NoBody, Wait, cut_off};
use super::{BATCH_IDS, Error, Reply, Server, State, is_loopback, respond, typed};

/// Starts the name of every metric.
const PREFIX: &str = "quorate_tags_";

/// Other parameters are ignored, because some health checks add their own.
#[derive(Deserialize)]
struct Readiness {
    #[serde(default)]
    contact: usize,
}

struct Figures {
    status: TagStatus,
    objects: usize,
    tombstones: usize,
    bytes: usize,
}

async fn figures(server: &Server) -> Result<Figures, Error> {
    let measure = |store: &TagStore| Figures {
        status: store.status(),
        objects: store.count(&Query::All(Vec::new()))
            - usize::from(store.keyspace().contains(BATCH_IDS)),
        tombstones: store.replica().store().journal_len(),
        bytes: store.replica().store().size().total(),
    };
    let mut figures = server.node.inspect(measure).await?;
    figures.status.is_ready = server.node.check_ready().await.is_ok();
    Ok(figures)
}

/// A node with a full disk still answers reads, but they grow stale, so a load balancer should avoid it.
pub(super) async fn ready(server: State, uri: Uri) -> Reply {
    let extract::Query(Readiness { contact }) =
        extract::Query::try_from_uri(&uri).map_err(|error| Error::invalid(error.body_text()))?;
    if server.shutdown.draining.is_cancelled() {
        return Err(Error::stopping());
    }
    let status = server.node.read(TagStore::status).await?;
    if status.is_read_only {
        return Err(TagError::Store(TagStoreError::ReadOnly).into());
    }
    if !status.is_caught_up {
        return Err(Error::catching_up());
    }
    let reached = server.node.health().contact;
    if reached < contact {
        return Err(Error::not_ready(&cut_off(reached, contact)));
    }
    Ok(respond(&json!({ "ready": true })))
}

pub(super) async fn status(server: State) -> Reply {
    let Figures {
        status,
        objects,
        tombstones,
        ..
    } = figures(&server).await?;
    let members = server.node.members();
    let connected = server.node.connected();
    let peer = |peer: &PeerStatus| {
        json!({
            "node": peer.node.0,
            "address": members.get(&peer.node),
            "connected": connected.contains(&peer.node),
            "lag": peer.lag,
            "silence": silence(peer),
        })
    };
    Ok(respond(&json!({
        "cluster": server.cluster,
        "node": server.id,
        "ready": status.is_ready,
        "caughtUp": status.is_caught_up,
        "draining": server.shutdown.draining.is_cancelled(),
        "readOnly": status.is_read_only,
        "erasing": status.is_erasing,
        "objects": objects,
        "tombstones": tombstones,
        "behind": status.behind,
        "transfer": status.transfer.map(|(from, percent)| json!({ "from": from.0, "percent": percent })),
        "peers": status.peers.iter().map(peer).collect::<Vec<_>>(),
    })))
}

pub(super) async fn metrics(server: State) -> Reply {
    let Figures {
        status,
        objects,
        bytes,
        ..
    } = figures(&server).await?;
    let health = server.node.health();
    let mut text = String::new();
    for (name, help, value) in [
        (
            "ready",
            "Whether the node serves requests",
            status.is_ready.into(),
        ),
        (
            "read_only",
            "Whether it cannot write its log",
            status.is_read_only.into(),
        ),
        (
            "caught_up",
            "Whether it has caught up since its start",
            status.is_caught_up.into(),
        ),
        ("alarms_total", "Alarms that were logged", health.alarms),
        ("objects", "Objects with a tag or a label", objects as u64),
        (
            "data_bytes",
            "The size of the data, without the index",
            bytes as u64,
        ),
        (
            "behind_changes",
            "Changes that peers have and this node lacks",
            status.behind,
        ),
    ] {
        family(&mut text, name, help, [(String::new(), value)]);
    }
    client_metrics(&mut text, &server);
    let expiry = server
        .node
        .certificate_expiry()
        .and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    family(
        &mut text,
        "certificate_expiry_timestamp_seconds",
        "When the node's certificate expires",
        expiry.map(|time| (String::new(), time.as_secs())),
    );
    for metric in server.node.metrics() {
        node_metric(&mut text, &metric);
    }
    Ok(typed("text/plain; version=0.0.4", text))
}

/// Writes one of the metrics that every node of tags has.
fn node_metric(text: &mut String, metric: &Metric) {
    #[expect(clippy::cast_precision_loss, reason = "Prometheus stores floats")]
    let scaled = |value: u64| value as f64 / f64::from(metric.divisor());
    let (name, help) = (metric.name.trim_start_matches(PREFIX), metric.help);
    match &metric.samples {
        Samples::Counter(value) | Samples::Gauge(value) => {
            family(text, name, help, [(String::new(), scaled(*value))]);
        }
        Samples::Peers(values) => {
            let sample = |(peer, value): &(NodeId, u64)| {
                (format!("{{peer=\"{}\"}}", peer.0), scaled(*value))
            };
            family(text, name, help, values.iter().map(sample));
        }
        Samples::Histogram(histogram) => {
            let (name, count) = (metric.name, histogram.count());
            let _ = writeln!(text, "# HELP {name} {help}.\n# TYPE {name} histogram");
            for (bound, count) in histogram.buckets() {
                let _ = writeln!(text, "{name}_bucket{{le=\"{}\"}} {count}", scaled(bound.0));
            }
            let _ = writeln!(text, "{name}_bucket{{le=\"+Inf\"}} {count}");
            let _ = writeln!(text, "{name}_sum {}", scaled(histogram.sum().0));
            let _ = writeln!(text, "{name}_count {count}");
        }
    }
}

fn client_metrics(text: &mut String, server: &Server) {
    for (name, help, value) in [
        (
            "connections",
            "Open connections of clients",
            server.connections.open.load(Ordering::Relaxed),
        ),
        (
            "connections_refused_total",
            "Clients that were refused because all connections were in use",
            server.connections.refused.count(),
        ),
        (
            "feed_resets_total",
            "Readers of POST /changes that had to start again because of pruning",
            server.pruned_readers.count(),
        ),
    ] {
        family(text, name, help, [(String::new(), value)]);
    }
    let responses = [2, 4, 5].map(|class| {
        (
            format!("{{status=\"{class}xx\"}}"),
            server.responses[class].load(Ordering::Relaxed),
        )
    });
    family(text, "responses_total", "HTTP responses", responses);
}

fn family(
    text: &mut String,
    name: &str,
    help: &str,
    samples: impl IntoIterator<Item = (String, impl Display)>,
) {
    let kind = if name.ends_with("_total") {
        "counter"
    } else {
        "gauge"
    };
    let _ = writeln!(
        text,
        "# HELP {PREFIX}{name} {help}.\n# TYPE {PREFIX}{name} {kind}"
    );
    for (labels, value) in samples {
        let _ = writeln!(text, "{PREFIX}{name}{labels} {value}");
    }
}

fn silence(peer: &PeerStatus) -> f64 {
    Duration::from_micros(peer.silence.0).as_secs_f64()
}

pub(super) async fn members(server: State) -> Reply {
    let members = server
        .node
        .members()
        .into_iter()
        .map(|(id, address)| (id.0, address));
    Ok(respond(&members.collect::<BTreeMap<_, _>>()))
}

pub(super) async fn set_members(server: State, Body(list): Body<BTreeMap<u64, String>>) -> Reply {
    if list.len() > 1 && !server.access.may_have_peers {
        return Err(Error::invalid(super::UNNAMED));
    }
    if !server.access.is_protected
        && let Some(address) = list.values().find(|address| !is_loopback(address))
    {
        return Err(Error::invalid(format!(
            "{address:?} is not a host:port on loopback; for others, restart with --secret and --token"
        )));
    }
    server
        .node
        .set_members(
            list.into_iter()
                .map(|(id, address)| (NodeId(id), address))
                .collect(),
        )
        .await?;
    members(server).await
}

pub(super) async fn erase(server: State, wait: Wait, _: NoBody) -> Reply {
    wait.before_read(&server).await?;
    // In a task, so that it starts even if the time is up.
    let erasure = tokio::spawn(async move { server.node.erase().await });
    let late = |_| {
        Error::late(
            "still_erasing",
            "the erasure goes on; repeat this request with a longer `timeout`",
        )
    };
    tokio::time::timeout_at(wait.deadline, erasure)
        .await
        .map_err(late)?
        .map_err(|_| TagError::Stopped)??;
    Ok(respond(&json!({ "erased": true })))
}
