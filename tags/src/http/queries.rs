//! Queries and facets. They run on a snapshot in another thread, so that none delays a write.

use std::sync::Arc;

use quorate_crdt::keyspace::{Query, TagName, TagValue};
use quorate_node::tags::TagSnapshot;
use serde::{Deserialize, Serialize};
use serde_json::value::{RawValue, to_raw_value};

use super::request::{Body, Wait};
use super::{BATCH_IDS, Error, Reply, Server, State, respond};
use crate::json::{Condition, Key, LABELS, Name, Object, Value};
use crate::limits::{PAGE, PAGE_BYTES, SMALL_PAGE};

const DEFAULT_PAGE: usize = 100;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Search {
    r#where: Condition,
    cursor: Option<String>,
    limit: Option<usize>,
    count: bool,
    objects: bool,
}

#[derive(Default, Serialize)]
struct Page {
    keys: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    objects: Option<Vec<Box<RawValue>>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<usize>,
    cursor: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct FacetSearch {
    /// Without it, the labels are counted.
    tag: Option<Name>,
    r#where: Condition,
    cursor: Option<Value>,
    limit: Option<usize>,
}

#[derive(Serialize)]
struct Facets {
    values: Vec<Facet>,
    cursor: Option<Value>,
}

#[derive(Serialize)]
struct Facet {
    value: Value,
    count: usize,
}

impl Server {
    pub(super) async fn search<T: Send + 'static>(
        &self,
        wait: &Wait,
        work: impl FnOnce(&TagSnapshot) -> T + Send + 'static,
    ) -> Result<T, Error> {
        wait.before_read(self).await?;
        let turn =
            tokio::time::timeout_at(wait.deadline, Arc::clone(&self.queries).acquire_owned()).await;
        let turn = turn.map_err(|_| Error::busy("queries"))?;
        let snapshot = self.node.snapshot().await?;
        // The turn lasts as long as the work, even if the client leaves.
        let (result, _) = tokio::task::spawn_blocking(move || (work(&snapshot), turn))
            .await
            .expect("a query does not panic");
        Ok(result)
    }
}

pub(super) async fn query(server: State, wait: Wait, Body(search): Body<Search>) -> Reply {
    let limit = limit_within(search.limit, 0, PAGE)?;
    server
        .search(&wait, move |snapshot| {
            respond(&page(snapshot, &search, limit))
        })
        .await
}

fn page(snapshot: &TagSnapshot, search: &Search, limit: usize) -> Page {
    let query = &search.r#where.query;
    let mut page = Page {
        objects: search.objects.then(Vec::new),
        ..Page::default()
    };
    if search.count {
        page.count = Some(
            snapshot.count(query)
                - usize::from(snapshot.keyspace().contains(BATCH_IDS) && matches_untagged(query)),
        );
    }
    let mut bytes = 0;
    // One more key shows whether another page follows.
    let keys = snapshot.find_page(
        query,
        search.cursor.as_deref().map(str::as_bytes),
        limit + 1,
    );
    for key in keys
        .into_iter()
        .filter_map(|key| String::from_utf8(key).ok())
    {
        if page.keys.len() == limit || bytes > PAGE_BYTES {
            page.cursor = page.keys.last().cloned();
            break;
        }
        if let Some(objects) = &mut page.objects {
            let object = to_raw_value(&Object::read(snapshot.keyspace(), Key(key.clone())))
                .expect("an object is JSON");
            bytes += object.get().len();
            objects.push(object);
        }
        bytes += key.len();
        page.keys.push(key);
    }
    page
}

fn matches_untagged(query: &Query) -> bool {
    match query {
        Query::Exists(_) | Query::Within(..) => false,
        Query::All(parts) => parts.iter().all(matches_untagged),
        Query::Any(parts) => parts.iter().any(matches_untagged),
        Query::Not(part) => !matches_untagged(part),
    }
}

pub(super) async fn facets(server: State, wait: Wait, Body(search): Body<FacetSearch>) -> Reply {
    let limit = limit_within(search.limit, 1, SMALL_PAGE)?;
    let (query, after) = (search.r#where.query, search.cursor.map(|cursor| cursor.0));
    let count = move |snapshot: &TagSnapshot| {
        let counts = match &search.tag {
            Some(Name(name)) => snapshot.values(name, &query, after.as_ref(), limit + 1),
            None => labels(snapshot, &query, after.as_ref(), limit + 1),
        };
        let cursor = (counts.len() > limit).then(|| Value(counts[limit - 1].0.clone()));
        let found = counts
            .into_iter()
            .take(limit)
            .filter(|&(_, count)| count > 0);
        respond(&Facets {
            values: found
                .map(|(value, count)| Facet {
                    value: Value(value),
                    count,
                })
                .collect(),
            cursor,
        })
    };
    server.search(&wait, count).await
}

/// Each label takes a query, so the limit also counts those that no matching object has.
fn labels(
    snapshot: &TagSnapshot,
    query: &Query,
    after: Option<&TagValue>,
    limit: usize,
) -> Vec<(TagValue, usize)> {
    let names = snapshot
        .names()
        .map(|(name, _)| name)
        .filter(|name| name.namespace() == LABELS);
    let count =
        |name: &TagName| snapshot.count(&Query::equals(name.clone(), true).and(query.clone()));
    let later = names.skip_while(|name| Some(&name.name().into()) <= after);
    later
        .take(limit)
        .map(|name| (name.name().into(), count(name)))
        .collect()
}

fn limit_within(limit: Option<usize>, least: usize, most: usize) -> Result<usize, Error> {
    Some(limit.unwrap_or(DEFAULT_PAGE))
        .filter(|limit| (least..=most).contains(limit))
        .ok_or_else(|| Error::invalid(format!("`limit` must be from {least} to {most}")))
}
