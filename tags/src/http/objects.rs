//! Reading, changing and deleting objects.

use axum::http::StatusCode;
use quorate_crdt::keyspace::{Keyspace, Operation};
use quorate_node::tags::{Mutation, TagStore};
use serde::Deserialize;
use serde_json::json;
use tokio::time::timeout_at;

use super::request::{Body, PathKey, Wait};
use super::{Error, Reply, Server, State, respond, typed};
use crate::json::{self, Change, Key, Object};
use crate::limits::{PAGE_BYTES, SMALL_PAGE};

/// The key of a set with the IDs of the batches that were applied. It is not UTF-8, so no client can name it.
pub(crate) const BATCH_IDS: &[u8] = b"\xffbatches";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Keys {
    keys: Vec<Key>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Batch {
    changes: Vec<Change>,
    id: Option<Key>,
}

pub(super) async fn get(server: State, PathKey(key): PathKey, wait: Wait) -> Reply {
    wait.before_read(&server).await?;
    let object = server
        .node
        .read(|store| Object::read(store.keyspace(), key))
        .await?;
    object.map(|object| respond(&object)).ok_or_else(|| {
        Error::new(
            StatusCode::NOT_FOUND,
            "not_found",
            "this key has no tags or labels",
        )
    })
}

pub(super) async fn read(server: State, wait: Wait, Body(Keys { keys }): Body<Keys>) -> Reply {
    if keys.len() > SMALL_PAGE {
        return Err(Error::too_large(format!(
            "a read may have {SMALL_PAGE} keys; split it"
        )));
    }
    // One object costs less than a snapshot.
    if keys.len() == 1 {
        wait.before_read(&server).await?;
        return server
            .node
            .read(|store| read_all(store.keyspace(), keys))
            .await?;
    }
    server
        .search(&wait, |snapshot| read_all(snapshot.keyspace(), keys))
        .await?
}

fn read_all(keyspace: Keyspace<'_>, keys: Vec<Key>) -> Reply {
    let mut objects = String::new();
    for key in keys {
        if objects.len() > PAGE_BYTES {
            return Err(Error::too_large(format!(
                "these objects exceed {PAGE_BYTES} bytes; read fewer at once"
            )));
        }
        objects += &(json::write(&Object::read(keyspace, key)) + ",");
    }
    objects.pop();
    Ok(typed(
        "application/json",
        format!("{{\"objects\":[{objects}]}}\n"),
    ))
}

pub(super) async fn patch(
    server: State,
    PathKey(key): PathKey,
    wait: Wait,
    Body(mut change): Body<Change>,
) -> Reply {
    if change.key.replace(key).is_some() {
        return Err(Error::invalid(
            "the key belongs in the path, and not in the body",
        ));
    }
    write(
        &server,
        &wait,
        Batch {
            changes: vec![change],
            id: None,
        },
    )
    .await
}

pub(super) async fn delete(server: State, key: PathKey, wait: Wait) -> Reply {
    patch(
        server,
        key,
        wait,
        Body(Change {
            delete: true,
            ..Change::default()
        }),
    )
    .await
}

pub(super) async fn batch(server: State, wait: Wait, Body(batch): Body<Batch>) -> Reply {
    write(&server, &wait, batch).await
}

async fn write(server: &Server, wait: &Wait, Batch { changes, id }: Batch) -> Reply {
    let mut mutations = Vec::new();
    for change in changes {
        change.append_to(&mut mutations).map_err(Error::invalid)?;
    }
    wait.before_write(server).await?;
    let has_id = id.is_some();
    let receipt = server
        .node
        .update(|store| unless_repeated(store, id, mutations))
        .await?;
    if wait.copies > 1 {
        // The write has happened, so no error may suggest otherwise.
        let waited = timeout_at(
            wait.deadline,
            server.node.wait_for(receipt.token, wait.copies),
        )
        .await;
        if !matches!(waited, Ok(Ok(()))) {
            let mut error = Error::late(
                "too_few_copies",
                format!(
                    "this node has stored the write, but {} copies were not confirmed in time; it keeps replicating",
                    wait.copies
                ),
            );
            error.token = Some(receipt.token.to_string());
            return Err(error);
        }
    }
    let mut body = json!({ "changed": receipt.changed.saturating_sub(has_id.into()), "token": receipt.token.to_string() });
    if has_id {
        body["repeated"] = (receipt.changed == 0).into();
    }
    Ok(respond(&body))
}

/// The ID is part of the same write, so a node has either both or neither.
fn unless_repeated(
    store: &TagStore,
    id: Option<Key>,
    mut mutations: Vec<Mutation>,
) -> Vec<Mutation> {
    match id {
        Some(Key(id)) if store.keyspace().set::<String>(BATCH_IDS).contains(&id) => {
            mutations.clear();
        }
        Some(Key(id)) => mutations.push(Mutation::Apply {
            key: BATCH_IDS.into(),
            operation: Operation::Add { element: id.into() },
        }),
        None => {}
    }
    mutations
}
