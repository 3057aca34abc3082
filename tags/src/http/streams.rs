//! Responses that are produced as the client reads them: changes, exports and backups.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderMap, Version, header};
use axum::response::IntoResponse;
use axum::response::sse::{Event, Sse};
use futures_util::{StreamExt, stream};
use quorate_node::tags::{ChangedKeys, TagSnapshot};
use quorate_replica::keyspace::Query;
use serde_json::json;
use tokio::io::AsyncReadExt;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};
use tokio_util::io::ReaderStream;

use super::request::{NoBody, Wait};
use super::{Error, Reply, Server, State, headers, typed};
use crate::json::{self, Key, Object};

const BINARY: &str = "application/octet-stream";
const CHUNK_BYTES: usize = 256 << 10;
/// An idle stream gets a comment this often, so that proxies keep it, and clients can tell it from a dead one.
const KEEPALIVE: Duration = Duration::from_secs(5);
/// These keep proxies from holding events back, in a buffer or to compress them.
const UNBUFFERED: [(&str, &str); 2] = [
    ("x-accel-buffering", "no"),
    ("cache-control", "no-cache, no-store, no-transform"),
];

/// Every stream begins with `reset`, because a reader that connects again has missed what happened in between.
pub(super) async fn changes(server: State, wait: Wait, _: NoBody) -> Reply {
    wait.before_read(&server).await?;
    let state = (server.clone(), server.node.watch().await?);
    // After subscribing, so that each change is covered by this token or comes as an event.
    let first = reset(&server);
    let events = stream::unfold(state, |(server, mut changes)| async move {
        Some((next_event(&server, &mut changes).await?, (server, changes)))
    });
    let stop = server.shutdown.stopping.clone().cancelled_owned();
    let events = events.take_while(move |_| std::future::ready(server.has_contact(wait.contact)));
    let events = stream::iter([first]).chain(events).take_until(stop);
    Ok((UNBUFFERED, Sse::new(events.map(Ok::<_, Infallible>))).into_response())
}

async fn next_event(server: &Server, changes: &mut Receiver<Arc<ChangedKeys>>) -> Option<Event> {
    let keepalive = Instant::now() + KEEPALIVE;
    while let Ok(received) = timeout_at(keepalive, changes.recv()).await {
        match received {
            Ok(list) if list.is_complete => {
                let keys: Vec<_> = list
                    .keys
                    .iter()
                    .filter_map(|key| str::from_utf8(key).ok())
                    .collect();
                // The expiry of batch IDs changes no object.
                if !keys.is_empty() {
                    let data = json!({ "keys": keys, "token": server.read_token() });
                    return Some(Event::default().event("change").data(data.to_string()));
                }
            }
            Err(RecvError::Closed) => return None,
            _ => {
                *changes = changes.resubscribe();
                return Some(reset(server));
            }
        }
    }
    // A node that was removed, or whose disk is full, would look like a cluster in which nothing changes.
    let is_stuck = server
        .node
        .read(|store| store.status().is_read_only)
        .await
        .ok()?;
    (!is_stuck).then(|| Event::default().comment(""))
}

fn reset(server: &Server) -> Event {
    let data = json!({ "token": server.read_token() });
    Event::default().event("reset").data(data.to_string())
}

pub(super) async fn export(
    server: State,
    version: Version,
    request: HeaderMap,
    wait: Wait,
    _: NoBody,
) -> Reply {
    wait.before_read(&server).await?;
    let turn = Arc::clone(&server.exports)
        .try_acquire_owned()
        .map_err(|_| Error::busy("exports"))?;
    let snapshot = server.node.snapshot().await?;
    let measure = move || {
        // In HTTP/1.0, which nginx speaks by default, a node that dies would seem to end a body without a length.
        let length = (version == Version::HTTP_10)
            .then(|| [(header::CONTENT_LENGTH, export_bytes(&snapshot))]);
        let objects = [(headers::OBJECTS, export_objects(&snapshot))];
        (length, objects, (snapshot, None, turn))
    };
    let (length, objects, state) = spawn_blocking(measure)
        .await
        .expect("a query does not panic");
    let chunks = stream::try_unfold(state, |(snapshot, mut cursor, turn)| {
        spawn_blocking(move || {
            Some((
                next_lines(&snapshot, &mut cursor)?,
                (snapshot, cursor, turn),
            ))
        })
    });
    // Some generators of clients do not know JSON lines, so `openapi.json` offers both types.
    let is_binary = request.get(header::ACCEPT).is_some_and(|it| it == BINARY);
    Ok(typed(
        if is_binary {
            BINARY
        } else {
            "application/jsonl"
        },
        (length, objects, Body::from_stream(chunks)),
    ))
}

/// A log from a Rust program can have keys that are not text, or that have no tags. An export omits those.
fn export_objects(snapshot: &TagSnapshot) -> usize {
    let keyspace = snapshot.keyspace();
    keyspace
        .keys()
        .filter(|key| str::from_utf8(key).is_ok() && keyspace.tags(key).next().is_some())
        .count()
}

fn export_bytes(snapshot: &TagSnapshot) -> usize {
    let mut cursor = None;
    std::iter::from_fn(|| next_lines(snapshot, &mut cursor))
        .map(|lines| lines.len())
        .sum()
}

fn next_lines(snapshot: &TagSnapshot, cursor: &mut Option<Vec<u8>>) -> Option<String> {
    let keys = snapshot.find_page(&Query::All(Vec::new()), cursor.as_deref(), 500);
    let mut lines = keys.first().map(|_| String::new())?;
    for key in keys {
        let text = String::from_utf8(cursor.insert(key).clone()).ok();
        if let Some(object) = text.and_then(|key| Object::read(snapshot.keyspace(), Key(key))) {
            lines += &(json::write(&object) + "\n");
        }
        if lines.len() > CHUNK_BYTES {
            break;
        }
    }
    Some(lines)
}

pub(super) async fn backup(server: State, wait: Wait) -> Reply {
    wait.before_read(&server).await?;
    let backup = server.node.backup().await?;
    let length = backup.limit();
    let (start, log) = backup.into_inner().into_inner();
    let reader = start.chain(tokio::fs::File::from_std(log));
    let chunks = ReaderStream::with_capacity(reader.take(length), CHUNK_BYTES);
    Ok(typed(
        BINARY,
        (
            [(header::CONTENT_LENGTH, length), (headers::BYTES, length)],
            Body::from_stream(chunks),
        ),
    ))
}
