//! Readers of the feed: what their copies hold, when they must start again, and what a page costs.

use std::collections::BTreeMap;

use quorate_base::{Micros, Random};
use quorate_crdt::VersionVector;
use quorate_replica::keyspace::{Keyspace, Operation, Query, Tag, TagName, TagValue, Value};
use quorate_tag_store::{Feed, FeedCursor, FeedError, FeedReset, TagStore};
use quorate_testing::sweep;

use super::cluster::Cluster;
use super::{YEAR, apply, key, name, tag, untag, version};

type Object = (Value, Option<Tag>);

/// The steps for reading a small object, as the tag server counts them.
const READ_STEPS: usize = 12;

/// A reader, with an oracle that knows its filter but does not use the index or the kernel's test of a query.
pub(super) struct Follower {
    prefix: &'static [u8],
    condition: Condition,
    cursor: Vec<u8>,
    copy: BTreeMap<Vec<u8>, Object>,
    /// The version of the node that made the last page, and the name of its cluster.
    shown: (VersionVector, String),
    resets: Vec<FeedReset>,
    /// The objects and removed keys of all pages, and the steps of the last.
    received: usize,
    steps: usize,
}

#[derive(Clone, Copy)]
enum Condition {
    None,
    Tagged,
    Untagged,
    /// Some value of the tag is a text that sorts before "5".
    Low,
}

impl Condition {
    fn query(self) -> Query {
        match self {
            Self::None => Query::All(Vec::new()),
            Self::Tagged => Query::exists(name()),
            Self::Untagged => !Query::exists(name()),
            Self::Low => Query::range(name(), ..TagValue::from("5")),
        }
    }

    fn holds(self, (_, tag): &Object) -> bool {
        let is_low = |value: &TagValue| (TagValue::from("")..TagValue::from("5")).contains(value);
        match self {
            Self::None => true,
            Self::Tagged => tag.is_some(),
            Self::Untagged => tag.is_none(),
            Self::Low => tag.iter().flat_map(|tag| &tag.values).any(is_low),
        }
    }
}

impl Follower {
    pub(super) fn draw(random: &mut Random) -> Self {
        let prefixes: [&[u8]; 4] = [b"", b"", b"object/", b"object/1"];
        let conditions = [
            Condition::None,
            Condition::Tagged,
            Condition::Untagged,
            Condition::Low,
        ];
        Self::new(prefixes[random.index(4)], conditions[random.index(4)])
    }

    fn new(prefix: &'static [u8], condition: Condition) -> Self {
        Self {
            prefix,
            condition,
            cursor: Vec::new(),
            copy: BTreeMap::new(),
            shown: Default::default(),
            resets: Vec::new(),
            received: 0,
            steps: 0,
        }
    }

    /// Applies one page, and checks the copy if no more follow. Returns whether more do.
    pub(super) fn read(
        &mut self,
        cluster: &str,
        store: &TagStore,
        budget: usize,
    ) -> Result<bool, FeedError> {
        let feed = Feed::new(cluster, self.prefix.into(), self.condition.query());
        let cursor = feed.decode(&self.cursor);
        let has_cursor = !self.cursor.is_empty() && self.shown.1 == cluster;
        assert_eq!(cursor.is_some(), has_cursor);
        // Only the pass and a full page may need the index.
        let needs_index = cursor.as_ref().is_none_or(FeedCursor::has_more);
        let read = |key: &[u8]| Some(((key.to_vec(), object(store.keyspace(), key)), READ_STEPS));
        let page = match feed.page(&store.search(0), cursor.as_ref(), budget, read) {
            Err(FeedError::OutOfSteps) => feed
                .page(&store.search(u64::MAX), cursor.as_ref(), budget, read)
                .inspect(|page| {
                    assert!(needs_index || page.reset.is_some() || page.cursor.has_more());
                }),
            result => result,
        };
        let is_behind = has_cursor && !version(store).covers(&self.shown.0);
        assert_eq!(page.is_err(), is_behind, "an object could go back");
        let page = page?;

        if let Some(reason) = page.reset {
            self.resets.push(reason);
            self.copy.clear();
        }
        self.received += page.objects.len() + page.removed.len();
        self.steps = page.steps;
        self.copy.extend(page.objects);
        for key in &page.removed {
            assert!(key.starts_with(self.prefix));
            self.copy.remove(key);
        }
        self.cursor = feed.encode(&page.cursor);
        self.shown = (version(store).clone(), cluster.into());
        if !page.cursor.has_more() {
            let keys = store.keyspace().keys();
            let expected: BTreeMap<_, _> = keys
                .filter(|key| key.starts_with(self.prefix))
                .map(|key| (key.clone(), object(store.keyspace(), &key)))
                .filter(|(_, object)| self.condition.holds(object))
                .collect();
            assert!(self.copy == expected, "the copy differs from its node");
        }
        Ok(page.cursor.has_more())
    }

    /// Reads to the end, and drops the cursor if it has seen a lost write.
    pub(super) fn catch_up(&mut self, cluster: &str, store: &TagStore) {
        let ends = (0..1_000).any(|_| {
            let result = self.read(cluster, store, 20_000);
            if result.is_err() {
                self.cursor.clear();
            }
            result == Ok(false)
        });
        assert!(ends, "the pages do not end");
    }
}

fn object(keyspace: Keyspace<'_>, key: &[u8]) -> Object {
    (keyspace.get(key), keyspace.tag(key, &name()))
}

fn with_history(seed: u64, count: usize, history: usize) -> Cluster {
    Cluster::with(seed, count, |config| {
        config.history = history;
        config.replica.prune.max_tombstones = 0;
    })
}

/// Returns a reader that has everything of the first node.
fn follower(cluster: &Cluster) -> Follower {
    let mut follower = Follower::new(b"", Condition::None);
    follower.catch_up("test", &cluster.nodes[0].store);
    assert_eq!(follower.resets, [FeedReset::NoCursor]);
    (follower.resets, follower.received) = (Vec::new(), 0);
    follower
}

fn tombstones(cluster: &Cluster) -> usize {
    cluster.nodes[0].store.replica().store().journal_len()
}

#[test]
fn a_rolling_restart_under_writes_resets_no_reader() {
    sweep(20, |seed| {
        let mut cluster = Cluster::with(seed, 3, |config| {
            config.history = 10_000;
            // A node that has missed more than a message holds receives a snapshot.
            config.max_message_bytes = if seed % 2 == 0 { 4 << 10 } else { 1 << 20 };
        });
        let mut reader = follower(&cluster);
        for down in 0..3 {
            cluster.nodes[down].is_down = true;
            for turn in 0..400 {
                let (at, object) = ((down + 1 + turn % 2) % 3, cluster.random.index(100));
                let is_removal = cluster.random.chance(300);
                cluster.write(
                    at,
                    if is_removal {
                        untag(object)
                    } else {
                        tag(object, turn)
                    },
                );
                cluster.tick();
                if cluster.random.chance(20) {
                    // The node may be behind.
                    _ = reader.read("test", &cluster.nodes[at].store, 1_000);
                }
            }
            cluster.restart(down);
            cluster.converge();
            reader.catch_up("test", &cluster.nodes[down].store);
        }
        assert_eq!(reader.resets, []);
    });
}

#[test]
fn additions_resume_from_any_age_without_a_history() {
    let mut cluster = Cluster::new(0, 2);
    let mut reader = follower(&cluster);
    for object in 0..20_000 {
        cluster.write(0, tag(object, 1));
    }
    cluster.converge();
    cluster.now = cluster.now + YEAR;
    cluster.run(10);
    reader.catch_up("test", &cluster.nodes[1].store);
    assert_eq!((reader.resets, reader.received), (vec![], 20_000));
}

#[test]
fn a_reader_resumes_within_the_history_and_starts_again_beyond_it() {
    for (history, overwrites, resets) in [(0, 1, 1), (700, 700, 0), (700, 801, 1)] {
        // Wherever automatic pruning is in its cycle, the newest tombstones remain.
        for earlier in [1, 750, 799, 800] {
            let mut cluster = with_history(0, 1, history);
            (0..earlier).for_each(|value| _ = cluster.write(0, tag(0, value)));
            let mut reader = follower(&cluster);
            (0..overwrites).for_each(|value| _ = cluster.write(0, tag(0, value)));
            cluster.run(10);
            reader.catch_up("test", &cluster.nodes[0].store);
            assert_eq!(reader.resets, vec![FeedReset::Pruned; resets]);
        }
    }
}

#[test]
fn a_history_lasts_for_23_hours_and_ends_within_a_day_or_at_an_erasure() {
    let hours = |count: u64| Micros::from_secs(count * 3_600);
    let mut cluster = with_history(0, 1, 1_000);
    let overwrite_and_wait = |cluster: &mut Cluster, wait: Micros| {
        cluster.write(0, tag(0, 0));
        cluster.now = Micros(cluster.now.0 + wait.0);
        cluster.tick();
        tombstones(cluster)
    };
    assert_eq!(overwrite_and_wait(&mut cluster, hours(0)), 0);
    assert_eq!(overwrite_and_wait(&mut cluster, hours(2)), 1);
    assert_eq!(overwrite_and_wait(&mut cluster, hours(21)), 2);
    // The first is now 24 hours old, and the second 22.
    assert_eq!(overwrite_and_wait(&mut cluster, hours(1)), 2);
    cluster.nodes[0].store.erase();
    cluster.run(1);
    assert_eq!(tombstones(&cluster), 0);

    // A clock that was a year ahead does not keep its tombstone for a year.
    cluster.now = cluster.now + YEAR;
    assert_eq!(overwrite_and_wait(&mut cluster, hours(0)), 1);
    cluster.now = cluster.now - YEAR;
    cluster.tick();
    assert_eq!(tombstones(&cluster), 0);
}

#[test]
fn a_pass_does_not_fall_behind_overwrites_that_exceed_the_history() {
    let mut cluster = with_history(0, 1, 50);
    cluster.load(2_000);
    let mut reader = Follower::new(b"", Condition::None);
    let mut overwrites = 0;
    while reader.read("test", &cluster.nodes[0].store, 5_000).unwrap() {
        for _ in 0..10 {
            overwrites += 1;
            cluster.write(0, tag(overwrites * 7 % 2_000, overwrites));
        }
    }
    assert!(overwrites > 400);
    assert_eq!(reader.resets, [FeedReset::NoCursor]);
}

#[test]
fn a_page_takes_the_same_steps_at_two_sizes_of_the_store() {
    let steps = [1_000, 20_000].map(|objects| {
        let mut cluster = with_history(0, 1, 1_000);
        cluster.load(objects);
        let mut loading = Follower::new(b"", Condition::Tagged);
        assert_eq!(
            loading.read("test", &cluster.nodes[0].store, 5_000),
            Ok(true)
        );
        let mut reader = follower(&cluster);
        for object in 0..100 {
            cluster.write(0, tag(object, 1));
            cluster.write(0, untag(object + 100));
        }
        assert_eq!(
            reader.read("test", &cluster.nodes[0].store, usize::MAX),
            Ok(false)
        );
        assert_eq!(reader.received, 200);
        [loading.steps, reader.steps]
    });
    assert_eq!(steps[0], steps[1]);
    assert!(steps[0][0] < 5_200);
}

#[test]
fn a_page_ends_at_its_budget_even_if_no_change_matches() {
    let mut cluster = with_history(0, 1, 1_000);
    let mut reader = Follower::new(b"other/", Condition::None);
    reader.catch_up("test", &cluster.nodes[0].store);
    (0..5_000).for_each(|object| _ = cluster.write(0, tag(object, 1)));
    assert_eq!(
        reader.read("test", &cluster.nodes[0].store, 1_000),
        Ok(true)
    );
    assert!(reader.steps < 1_100 && reader.received == 0);
}

#[test]
fn a_cursor_is_invalid_if_it_is_damaged_or_has_another_cluster_or_filter() {
    let mut cluster = Cluster::new(0, 1);
    cluster.load(100);
    let other = TagName::new("test:other").unwrap();
    let operation = Operation::Untag {
        name: other.clone(),
    };
    cluster.write(0, apply(key(0), operation));
    let (one, two) = (TagValue::from(1), TagValue::from(2));
    let queries = [
        Query::All(Vec::new()),
        Query::Any(Vec::new()),
        Query::exists(name()),
        Query::exists(other),
        !Query::exists(name()),
        Query::range(name(), one.clone()..two.clone()),
        Query::range(name(), one.clone()..=two),
        Query::range(name(), one.clone()..),
        Query::range(name(), ..one),
    ];
    let scopes = [("test", ""), ("tes", "t"), ("fork", "")];
    let feeds: Vec<_> = queries
        .iter()
        .flat_map(|query| {
            scopes.map(|(name, prefix)| Feed::new(name, prefix.into(), query.clone()))
        })
        .collect();
    let search = cluster.nodes[0].store.search(u64::MAX);
    for (own, feed) in feeds.iter().enumerate() {
        let cursor = feed
            .page(&search, None, 500, |_| Some(((), 0)))
            .unwrap()
            .cursor;
        let bytes = feed.encode(&cursor);
        for (at, other) in feeds.iter().enumerate() {
            assert_eq!(other.decode(&bytes), (at == own).then(|| cursor.clone()));
        }
        for at in 0..bytes.len() {
            let mut damaged = bytes.clone();
            damaged[at] ^= 1;
            assert_eq!(
                (feed.decode(&damaged), feed.decode(&bytes[..at])),
                (None, None)
            );
        }
    }
}
