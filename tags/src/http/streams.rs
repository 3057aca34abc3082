//! Responses that are produced as the client reads them: changes, exports and backups.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::http::header;
use axum::response::IntoResponse;
use axum::response::sse::{Event, Sse};
use futures_util::{StreamExt, stream};
use quorate_crdt::keyspace::Query;
use quorate_node::tags::{ChangedKeys, TagNode, TagSnapshot};
use serde_json::json;
use tokio::io::AsyncReadExt;
use tokio::sync::broadcast::{Receiver, error::RecvError};
use tokio_util::io::ReaderStream;

use super::request::Wait;
use super::{Error, Reply, State, typed};
use crate::json::{self, Key, Object};

const CHUNK_BYTES: usize = 256 << 10;
/// An idle stream gets a comment this often, so that proxies keep it, and clients can tell it from a dead one.
const KEEPALIVE: Duration = Duration::from_secs(5);

/// Every stream begins with `reset`, because a reader that connects again has missed what happened in between.
pub(super) async fn changes(server: State, wait: Wait) -> Reply {
    wait.before_read(&server).await?;
    let state = (server.node.clone(), server.node.watch().await?);
    let events = stream::unfold(state, |(node, mut changes)| async move {
        Some((next_event(&node, &mut changes).await?, (node, changes)))
    });
    let stop = server.stop.clone().cancelled_owned();
    let events = events.take_while(move |_| std::future::ready(server.has_contact(wait.contact)));
    let events = stream::iter([reset()]).chain(events).take_until(stop);
    Ok(Sse::new(events.map(Ok::<_, Infallible>)).into_response())
}

async fn next_event(node: &TagNode, changes: &mut Receiver<Arc<ChangedKeys>>) -> Option<Event> {
    match tokio::time::timeout(KEEPALIVE, changes.recv()).await {
        Ok(Ok(list)) if list.is_complete => {
            let keys: Vec<_> = list
                .keys
                .iter()
                .filter_map(|key| str::from_utf8(key).ok())
                .collect();
            Some(
                Event::default()
                    .event("change")
                    .data(json!({ "keys": keys }).to_string()),
            )
        }
        Ok(Err(RecvError::Closed)) => None,
        Ok(_) => {
            *changes = changes.resubscribe();
            Some(reset())
        }
        // A node that was removed, or whose disk is full, would look like a cluster in which nothing changes.
        Err(_) => {
            let is_stuck = node.read(|store| store.status().is_read_only).await.ok()?;
            (!is_stuck).then(|| Event::default().comment(""))
        }
    }
}

fn reset() -> Event {
    Event::default().event("reset").data("{}")
}

pub(super) async fn export(server: State, wait: Wait) -> Reply {
    wait.before_read(&server).await?;
    let turn = Arc::clone(&server.exports)
        .try_acquire_owned()
        .map_err(|_| Error::busy("exports"))?;
    let state = (server.node.snapshot().await?, None, turn);
    let chunks = stream::try_unfold(state, |(snapshot, mut cursor, turn)| {
        tokio::task::spawn_blocking(move || {
            Some((
                next_lines(&snapshot, &mut cursor)?,
                (snapshot, cursor, turn),
            ))
        })
    });
    Ok(typed("application/jsonl", Body::from_stream(chunks)))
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
    let log = server.node.backup().await?;
    let length = log.limit();
    let chunks = ReaderStream::with_capacity(
        tokio::fs::File::from_std(log.into_inner()).take(length),
        CHUNK_BYTES,
    );
    Ok(typed(
        "application/octet-stream",
        (
            [(header::CONTENT_LENGTH, length)],
            Body::from_stream(chunks),
        ),
    ))
}
