//! Queries, facets and the list of tag names.

use std::collections::BTreeMap;

use quorate_node::tags::TagSearch;
use quorate_replica::keyspace::{Query, TagName, TagValue};
use serde::{Deserialize, Serialize};
use serde_json::json;
use serde_json::value::{RawValue, to_raw_value};

use super::request::{Body, Wait};
use super::search::BYTES_PER_STEP;
use super::{BATCH_IDS, Error, Reply, State, respond};
use crate::json::{Condition, Key, LABELS, Name, Object, Value};
use crate::limits::{PAGE, PAGE_BYTES, SMALL_PAGE};

const DEFAULT_PAGE: usize = 100;
/// Up to this many objects, reading their labels is cheaper than a query for each label.
const FEW_OBJECTS: usize = 256;
/// The steps for reading a tag, apart from its value.
const TAG_STEPS: usize = 16;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Search {
    r#where: Condition,
    prefix: String,
    cursor: Option<String>,
    limit: Option<usize>,
    count: bool,
    objects: bool,
}

#[derive(Default, Serialize)]
struct Page<'a> {
    keys: Vec<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    objects: Option<Vec<Box<RawValue>>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<usize>,
    cursor: Option<&'a str>,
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

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NameSearch {
    cursor: Option<Name>,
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

pub(super) async fn query(server: State, wait: Wait, Body(search): Body<Search>) -> Reply {
    let limit = limit_within(search.limit, 0, PAGE)?;
    server
        .search(&wait, move |tags| {
            Some(respond(&page(tags, &search, limit)?))
        })
        .await
}

fn page<'a>(tags: &TagSearch<'a>, search: &Search, limit: usize) -> Option<Page<'a>> {
    let mut page = Page {
        objects: search.objects.then(Vec::new),
        ..Page::default()
    };
    if search.count {
        page.count = Some(search.total(tags)?);
    }
    if limit == 0 {
        return Some(page);
    }
    let mut bytes = 0;
    // One more key shows whether another page follows.
    let keys = search.keys(tags, search.cursor.as_deref().map(str::as_bytes), limit + 1)?;
    for key in keys.into_iter().filter_map(|key| str::from_utf8(key).ok()) {
        if page.keys.len() == limit || bytes > PAGE_BYTES {
            page.cursor = page.keys.last().copied();
            break;
        }
        if let Some(objects) = &mut page.objects {
            let object = to_raw_value(&Object::read(tags.keyspace(), Key(key.into())))
                .expect("an object is JSON");
            tags.spend(object.get().len() / BYTES_PER_STEP)?;
            bytes += object.get().len();
            objects.push(object);
        }
        bytes += key.len();
        page.keys.push(key);
    }
    Some(page)
}

impl Search {
    /// Returns the first `limit` matching keys after `cursor`.
    fn keys<'a>(
        &self,
        tags: &TagSearch<'a>,
        cursor: Option<&[u8]>,
        limit: usize,
    ) -> Option<Vec<&'a [u8]>> {
        let prefix = self.prefix.as_bytes();
        // No text lies between this and the prefix, because UTF-8 has no byte 255.
        let before = prefix.split_last().map(|(&last, start)| match last {
            0 => start.to_vec(),
            _ => [start, &[last - 1, 255]].concat(),
        });
        let mut keys = tags.find_page(&self.r#where.query, cursor.max(before.as_deref()), limit)?;
        keys.retain(|key| key.starts_with(prefix));
        Some(keys)
    }

    fn total(&self, tags: &TagSearch<'_>) -> Option<usize> {
        let query = &self.r#where.query;
        if self.prefix.is_empty() {
            let counts_ids = matches_untagged(query) && tags.keyspace().contains(BATCH_IDS);
            return Some(tags.count(query)? - usize::from(counts_ids));
        }
        let (mut total, mut cursor) = (0, None);
        loop {
            // The pages grow, so that a rare prefix reads few keys beyond its own.
            let limit = usize::clamp(total, DEFAULT_PAGE, PAGE);
            let mut keys = self.keys(tags, cursor, limit)?;
            total += keys.len();
            if keys.len() < limit {
                return Some(total);
            }
            cursor = keys.pop();
        }
    }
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
    let count = move |tags: &TagSearch<'_>| {
        let counts = match &search.tag {
            Some(Name(name)) => tags.values(name, &query, after.as_ref(), limit + 1)?,
            None => labels(tags, &query, after.as_ref(), limit + 1)?,
        };
        let cursor = (counts.len() > limit).then(|| Value(counts[limit - 1].0.clone()));
        let found = counts.into_iter().take(limit);
        Some(respond(&Facets {
            values: found
                .map(|(value, count)| Facet {
                    value: Value(value),
                    count,
                })
                .collect(),
            cursor,
        }))
    };
    server.search(&wait, count).await
}

/// Counts the first `limit` labels after `after` that a matching object has.
fn labels(
    tags: &TagSearch<'_>,
    query: &Query,
    after: Option<&TagValue>,
    limit: usize,
) -> Option<Vec<(TagValue, usize)>> {
    let is_wanted =
        |name: &TagName| name.namespace() == LABELS && Some(&name.name().into()) > after;
    let keys = tags.find_page(query, None, FEW_OBJECTS + 1)?;
    let mut counts = BTreeMap::new();
    if keys.len() <= FEW_OBJECTS {
        for (name, mut tag) in keys.iter().flat_map(|key| tags.keyspace().tags(key)) {
            let (bytes, _) = Value(tag.values.swap_remove(0)).size();
            tags.spend(TAG_STEPS + bytes / BYTES_PER_STEP)?;
            if is_wanted(&name) {
                *counts.entry(TagValue::from(name.name())).or_insert(0) += 1;
            }
        }
    } else {
        for (name, _) in tags.names() {
            tags.spend(TAG_STEPS)?;
            if counts.len() == limit {
                break;
            }
            if is_wanted(name)
                && let count @ 1.. =
                    tags.count(&Query::equals(name.clone(), true).and(query.clone()))?
            {
                counts.insert(name.name().into(), count);
            }
        }
    }
    Some(counts.into_iter().take(limit).collect())
}

pub(super) async fn names(server: State, wait: Wait, Body(search): Body<NameSearch>) -> Reply {
    let limit = limit_within(search.limit, 1, SMALL_PAGE)?;
    let list = move |tags: &TagSearch<'_>| {
        let after = search.cursor.as_ref().map(|name| &name.0);
        let mut page = Vec::new();
        for (name, count) in tags.names() {
            tags.spend(TAG_STEPS)?;
            if name.namespace() != LABELS && Some(name) > after {
                page.push(json!({ "name": name.as_str(), "count": count }));
            }
            if page.len() > limit {
                break;
            }
        }
        let cursor = (page.len() > limit).then(|| page[limit - 1]["name"].clone());
        page.truncate(limit);
        Some(respond(&json!({ "names": page, "cursor": cursor })))
    };
    server.search(&wait, list).await
}

fn limit_within(limit: Option<usize>, least: usize, most: usize) -> Result<usize, Error> {
    Some(limit.unwrap_or(DEFAULT_PAGE))
        .filter(|limit| (least..=most).contains(limit))
        .ok_or_else(|| Error::invalid(format!("`limit` must be from {least} to {most}")))
}
