//! `POST /changes`: a long poll for the next page of a feed. The kernel decides which objects a page holds.

use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_node::tags::{TagError, TagSearch, TagStoreError};
use quorate_tag_store::{Feed, FeedCursor, FeedError, FeedPage, FeedReset};
use serde::{Deserialize, Serialize};
use serde_json::value::{RawValue, to_raw_value};
use tokio::time::{Instant, sleep_until, timeout_at};

use super::request::{Body, Wait};
use super::search::BYTES_PER_STEP;
use super::{Error, Reply, Server, State, respond};
use crate::json::{Condition, Key, Object};
use crate::limits::{FEED_PAGE_STEPS, KEY_BYTES};

/// A reader that has caught up pauses between two searches: for at least this long, and longer if there are many.
/// Otherwise every write would cost one search and one response for each of them.
const PAUSE: Duration = Duration::from_millis(10);
const PAUSE_PER_READER: Duration = Duration::from_micros(500);
/// A node that is behind or cut off says so after this long, so that the reader can try another.
const LONGEST_LAG: Duration = Duration::from_secs(5);
/// A waiting reader checks this often that its node still has the `contact` that it asked for.
const CONTACT_CHECK: Duration = Duration::from_secs(1);

type Page = FeedPage<Box<RawValue>>;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Request {
    r#where: Condition,
    prefix: String,
    cursor: Option<String>,
}

#[derive(Serialize)]
struct Answer<'a> {
    reset: bool,
    objects: &'a [Box<RawValue>],
    removed: Vec<&'a str>,
    more: bool,
    cursor: String,
}

pub(super) async fn changes(server: State, wait: Wait, Body(request): Body<Request>) -> Reply {
    if request.prefix.len() > KEY_BYTES {
        return Err(Error::invalid(format!(
            "`prefix` may have {KEY_BYTES} bytes, like a key"
        )));
    }
    let feed = Feed::new(
        &server.cluster,
        request.prefix.into(),
        request.r#where.query,
    );
    let bytes = request
        .cursor
        .and_then(|it| URL_SAFE_NO_PAD.decode(it).ok());
    let cursor = bytes.and_then(|bytes| feed.decode(&bytes));
    let feed = Arc::new(feed);

    wait.at_most(LONGEST_LAG).before_read(&server).await?;
    let page = poll(&server, &wait, &feed, cursor).await?;
    if page.reset == Some(FeedReset::Pruned) && server.pruned_readers.add() {
        tracing::warn!(
            "a reader of POST /changes must load everything again, because tombstones that it has not seen were \
             pruned; unless you have called /erase, set or raise --history on every node"
        );
    }
    Ok(respond(&Answer {
        reset: page.reset.is_some(),
        objects: &page.objects,
        removed: removed_keys(&page).collect(),
        more: page.cursor.has_more(),
        cursor: URL_SAFE_NO_PAD.encode(feed.encode(&page.cursor)),
    }))
}

/// Returns the first page that has an update for the reader, or an empty one when the time is up.
async fn poll(
    server: &Server,
    wait: &Wait,
    feed: &Arc<Feed>,
    mut cursor: Option<FeedCursor>,
) -> Result<Page, Error> {
    let readers = Arc::clone(&server.feed_readers);
    let pause = || {
        let count = u32::try_from(Arc::strong_count(&readers)).unwrap_or(u32::MAX);
        let end = Instant::now() + PAUSE.max(PAUSE_PER_READER * count);
        sleep_until(end.min(wait.deadline))
    };
    if cursor.as_ref().is_some_and(|cursor| !cursor.has_more()) {
        pause().await;
    }
    // Subscribing before the first search ensures that no change falls between that search and the wait.
    let mut changes = server.node.watch().await?;
    let lag_deadline = wait.at_most(LONGEST_LAG).deadline;
    let stopping = &server.shutdown.stopping;
    loop {
        let (feed, from) = (Arc::clone(feed), cursor.clone());
        let work = move |tags: &TagSearch<'_>| read_page(&feed, tags, from.as_ref());
        let Ok(page) = server.search_now(wait.deadline, work).await? else {
            if Instant::now() >= lag_deadline || stopping.is_cancelled() {
                return Err(Error::late(
                    "behind",
                    "this node lacks a write that the cursor has seen; try again or use another node, \
                     and drop the cursor if that write's node is lost",
                ));
            }
            // The missing write may be an empty one, which `changes` does not announce.
            pause().await;
            continue;
        };
        // After a page with `more`, the reader waits to hear that its copy is complete, even if nothing was left.
        if has_update(&page) || cursor.as_ref().is_some_and(FeedCursor::has_more) {
            return Ok(page);
        }
        // The cursor also passes the changes of other objects, or their tombstones would be pruned ahead of it.
        cursor = Some(page.cursor.clone());
        let next_change = stopping.run_until_cancelled(async {
            pause().await;
            changes.recv().await
        });
        let until = match wait.contact {
            0 | 1 => wait.deadline,
            _ => wait.deadline.min(Instant::now() + CONTACT_CHECK),
        };
        let is_over = match timeout_at(until, next_change).await {
            Ok(change) => change.is_none(),
            Err(_) => until == wait.deadline,
        };
        // A node that is cut off would look like a cluster in which nothing changes.
        wait.check_contact(server)?;
        if is_over {
            return check_current(server).await.map(|()| page);
        }
        changes = changes.resubscribe();
    }
}

/// Returns `None` if the search has run out of steps.
fn read_page(
    feed: &Feed,
    tags: &TagSearch<'_>,
    cursor: Option<&FeedCursor>,
) -> Option<Result<Page, FeedError>> {
    let read = |key: &[u8]| {
        let key = Key(str::from_utf8(key).ok()?.into());
        let object = to_raw_value(&Object::read(tags.keyspace(), key)?).expect("an object is JSON");
        let steps = object.get().len() / BYTES_PER_STEP;
        Some((object, steps))
    };
    match feed.page(tags, cursor, FEED_PAGE_STEPS, read) {
        Err(FeedError::OutOfSteps) => None,
        result => Some(result),
    }
}

fn has_update(page: &Page) -> bool {
    page.reset.is_some()
        || page.cursor.has_more()
        || !page.objects.is_empty()
        || removed_keys(page).next().is_some()
}

/// The key of the batch IDs is not text, so this omits it.
fn removed_keys(page: &Page) -> impl Iterator<Item = &str> {
    page.removed
        .iter()
        .filter_map(|key| str::from_utf8(key).ok())
}

/// Fails if the node takes in no changes, because it was removed or its disk is full.
async fn check_current(server: &Server) -> Result<(), Error> {
    if server
        .node
        .read(|store| store.status().is_read_only)
        .await?
    {
        return Err(TagError::Store(TagStoreError::ReadOnly).into());
    }
    Ok(())
}
