//! The IDs that make a batch safe to repeat, and their expiry.
//!
//! They are the elements of one set. An ID with a lifetime has a second element, its *timer*: a zero byte, the time of
//! the expiry, and the ID. No ID starts with that byte, so the timers come first, in the order in which they expire.

use std::convert::Infallible;
use std::time::{Duration, UNIX_EPOCH};

use quorate_node::tags::{Mutation, TagError, TagNode, TagStore, WriteOptions};
use quorate_replica::keyspace::Operation;
use serde::Deserialize;

/// The key of the set. It is not UTF-8, so no client can name it.
pub(crate) const BATCH_IDS: &[u8] = b"\xffbatches";
/// Well below the shortest lifetime, because an ID must be gone within twice that.
const EXPIRY_INTERVAL: Duration = Duration::from_millis(250);
/// The size of the timers that one write removes. With their IDs and the store's overhead, even the shortest stay
/// within its limit for a write.
const TIMER_BYTES: usize = 48 << 10;

#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "f64")]
pub(super) struct Lifetime(Duration);

impl TryFrom<f64> for Lifetime {
    type Error = &'static str;

    fn try_from(seconds: f64) -> Result<Self, Self::Error> {
        // A timer has a fixed number of digits.
        (1.0..=f64::from(u32::MAX))
            .contains(&seconds)
            .then(|| Self(Duration::from_secs_f64(seconds)))
            .ok_or("expected a number of seconds, from 1 to 4294967295")
    }
}

pub(super) fn is_known(store: &TagStore, id: &str) -> bool {
    store.keyspace().set::<String>(BATCH_IDS).contains(id)
}

/// Returns the mutations that record an ID. They must be in the batch's write, so that a node has both or neither.
pub(super) fn record(id: &str, lifetime: Option<Lifetime>) -> Vec<Mutation> {
    record_at(unix_time(), id, lifetime)
}

fn record_at(now: Duration, id: &str, lifetime: Option<Lifetime>) -> Vec<Mutation> {
    let timer = lifetime.map(|Lifetime(lifetime)| timer_prefix(now + lifetime) + id);
    timer
        .into_iter()
        .chain([id.into()])
        .map(|element| {
            mutation(Operation::Add {
                element: element.into(),
            })
        })
        .collect()
}

/// Every node removes the expired IDs of all nodes, because the one that recorded them may be gone.
pub(crate) async fn expire_batch_ids(node: &TagNode) -> Infallible {
    loop {
        tokio::time::sleep(EXPIRY_INTERVAL).await;
        // A node that is behind would repeat the removals that it is about to receive.
        if node.health().is_caught_up
            && let Err(error) = remove_expired(node).await
        {
            tracing::debug!("cannot remove expired batch IDs yet: {error}");
        }
    }
}

async fn remove_expired(node: &TagNode) -> Result<(), TagError> {
    // The time is fixed, so that the loop ends although more IDs expire meanwhile.
    let now = unix_time();
    // No client waits for this write, and another node repeats it if it is lost.
    let mut options = WriteOptions::default();
    options.copies = Some(1);
    // Even an empty write can add to the log, so look first.
    while node
        .read(move |store| !removals(store, now, 1).is_empty())
        .await?
    {
        node.update_with(options, move |store| removals(store, now, TIMER_BYTES))
            .await?;
    }
    Ok(())
}

/// Returns the mutations that remove about `budget` bytes of expired timers, and their IDs.
fn removals(store: &TagStore, now: Duration, mut budget: usize) -> Vec<Mutation> {
    let (set, end) = (store.keyspace().set::<String>(BATCH_IDS), timer_prefix(now));
    let mut removals = Vec::new();
    for timer in set.iter() {
        if timer >= end || budget == 0 {
            break;
        }
        budget = budget.saturating_sub(timer.len());
        let id = timer.bytes().skip(end.len()).collect();
        removals.extend(
            [id, timer.into_bytes()].map(|element| mutation(Operation::Remove { element })),
        );
    }
    removals
}

fn timer_prefix(expiry: Duration) -> String {
    format!("\0{:012x}", expiry.as_millis())
}

fn unix_time() -> Duration {
    UNIX_EPOCH.elapsed().unwrap_or_default()
}

fn mutation(operation: Operation) -> Mutation {
    Mutation::Apply {
        key: BATCH_IDS.into(),
        operation,
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;
    use crate::http::tests::start_node;

    #[tokio::test]
    async fn an_id_is_known_for_its_whole_lifetime_and_not_a_millisecond_longer() {
        let (node, _folder) = start_node().await;
        let start = Duration::from_hours(500_000);
        for (id, seconds) in [("short", Some(1.5)), ("long", Some(600.0)), ("kept", None)] {
            let lifetime = seconds.map(|seconds| Lifetime::try_from(seconds).unwrap());
            node.write(record_at(start, id, lifetime)).await.unwrap();
        }
        for (milliseconds, expected) in [
            (1_500, [true, true, true]),
            (1_501, [false, true, true]),
            (600_000, [false, true, true]),
            (600_001, [false, false, true]),
        ] {
            let now = start + Duration::from_millis(milliseconds);
            node.update(move |store| removals(store, now, TIMER_BYTES))
                .await
                .unwrap();
            let known = node.read(|store| ["short", "long", "kept"].map(|id| is_known(store, id)));
            assert_eq!(known.await.unwrap(), expected, "after {milliseconds} ms");
        }
    }
}
