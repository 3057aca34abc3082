//! Reading, changing and deleting objects.

use axum::http::StatusCode;
use quorate_node::tags::{TagSearch, TagStore};
use serde::Deserialize;
use serde_json::json;

use super::request::{Body, NoBody, PathKey, Wait};
use super::search::BYTES_PER_STEP;
use super::{Error, Reply, Server, State, batch_ids, respond, typed};
use crate::json::{self, Change, Key, Object};
use crate::limits::{PAGE_BYTES, SMALL_PAGE};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Keys {
    keys: Vec<Key>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Batch {
    changes: Vec<Change>,
    id: Option<Key>,
    id_lifetime: Option<batch_ids::Lifetime>,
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
    server
        .search(&wait, move |tags| read_all(tags, &keys))
        .await?
}

fn read_all(tags: &TagSearch<'_>, keys: &[Key]) -> Option<Reply> {
    let mut objects = String::new();
    for key in keys {
        if objects.len() > PAGE_BYTES {
            return Some(Err(Error::too_large(format!(
                "these objects exceed {PAGE_BYTES} bytes; read fewer at once"
            ))));
        }
        let object = json::write(&Object::read(tags.keyspace(), key.clone()));
        tags.spend(object.len() / BYTES_PER_STEP)?;
        objects.extend([&object, ","]);
    }
    objects.pop();
    Some(Ok(typed(
        "application/json",
        format!("{{\"objects\":[{objects}]}}\n"),
    )))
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
            id_lifetime: None,
        },
    )
    .await
}

pub(super) async fn delete(server: State, key: PathKey, wait: Wait, _: NoBody) -> Reply {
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

async fn write(server: &Server, wait: &Wait, batch: Batch) -> Reply {
    if batch.id.is_none() && batch.id_lifetime.is_some() {
        return Err(Error::invalid("`idLifetime` needs an `id`"));
    }
    let mut mutations = Vec::new();
    for change in batch.changes {
        change.append_to(&mut mutations).map_err(Error::invalid)?;
    }
    wait.before_write(server).await?;
    let mut options = wait.write_options(&mutations);
    // The first attempt may have been acknowledged by other nodes. Applying it again would undo later writes.
    options.catches_up |= batch.id.is_some();
    let record = batch
        .id
        .as_ref()
        .map_or_else(Vec::new, |Key(id)| batch_ids::record(id, batch.id_lifetime));
    let recorded = record.len();
    mutations.extend(record);
    let unless_repeated = move |store: &TagStore| match batch.id {
        Some(Key(id)) if batch_ids::is_known(store, &id) => Vec::new(),
        _ => mutations,
    };
    let receipt = server.node.update_with(options, unless_repeated).await?;
    let mut body = json!({ "changed": receipt.changed.saturating_sub(recorded), "token": receipt.token.to_string() });
    if recorded > 0 {
        body["repeated"] = (receipt.changed == 0).into();
    }
    Ok(respond(&body))
}
