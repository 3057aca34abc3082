//! That a feed finishes under writes, and that resuming it costs less than twice a reload.

use std::collections::BTreeMap;

use quorate_base::Micros;
use quorate_replica::Mutation;
use quorate_replica::keyspace::{Operation, Query, TagName};
use quorate_tag_store::{Feed, FeedCursor, FeedReset, TagStore};
use quorate_testing::sweep;

use super::cluster::Cluster;
use super::{YEAR, apply, key, name, tag, untag};

const BUDGET: usize = 10_000;
const STEPS_PER_TAG: usize = 10;

/// Its copy has the number of tags of each object.
#[derive(Clone)]
struct Reader {
    feed: Feed,
    cursor: Option<FeedCursor>,
    copy: BTreeMap<Vec<u8>, usize>,
    resets: Vec<FeedReset>,
    /// About the bytes that it has received, and the work of the nodes.
    bytes: usize,
    steps: usize,
}

impl Reader {
    fn new(query: Query) -> Self {
        Self {
            feed: Feed::new("test", Vec::new(), query),
            cursor: None,
            copy: BTreeMap::new(),
            resets: Vec::new(),
            bytes: 0,
            steps: 0,
        }
    }

    fn of_everything() -> Self {
        Self::new(Query::All(Vec::new()))
    }

    /// Returns whether more pages follow.
    fn read(&mut self, store: &TagStore) -> bool {
        let read = |key: &[u8]| {
            let tags = store.keyspace().tags(key).count();
            Some(((key.to_vec(), tags), tags * STEPS_PER_TAG))
        };
        let search = store.search(u64::MAX);
        let page = self
            .feed
            .page(&search, self.cursor.as_ref(), BUDGET, read)
            .unwrap();
        if let Some(reason) = page.reset {
            self.resets.push(reason);
            self.copy.clear();
        }
        for (key, tags) in page.objects {
            self.bytes += 4 * tags * STEPS_PER_TAG;
            self.copy.insert(key, tags);
        }
        for key in page.removed {
            self.bytes += key.len();
            self.copy.remove(&key);
        }
        self.steps += page.steps;
        self.cursor.insert(page.cursor).has_more()
    }

    /// Reads to the end from each node in turn, and counts only that.
    fn catch_up(mut self, cluster: &Cluster) -> Self {
        (self.resets, self.bytes, self.steps) = (Vec::new(), 0, 0);
        let mut nodes = cluster.nodes.iter().cycle().take(5_000);
        assert!(
            nodes.any(|node| !self.read(&node.store)),
            "the pages do not end"
        );
        self
    }
}

fn with_history(seed: u64, count: usize) -> Cluster {
    Cluster::with(seed, count, |config| config.history = 100_000)
}

fn label(object: usize, number: usize, is_added: bool) -> Mutation {
    let name = TagName::new(&format!("label:{number:05}")).unwrap();
    let operation = if is_added {
        Operation::Tag {
            name,
            value: true.into(),
            source: "test".into(),
        }
    } else {
        Operation::Untag { name }
    };
    apply(key(object), operation)
}

#[test]
fn a_reader_that_resumes_receives_no_object_twice() {
    sweep(100, |seed| {
        let mut cluster = with_history(seed, 3);
        // Either each object fills a page, or there are too many for one.
        let (objects, labels) = cluster.pick(&[(3, 1_100), (150, 10)]);
        for number in 0..objects * labels {
            cluster.write(0, label(number % objects, 10_000 + number / objects, true));
        }
        cluster.converge();
        let reader = Reader::of_everything().catch_up(&cluster);
        let ends_with_removals = cluster.pick(&[false, true]);
        for round in 0..12 {
            for object in 0..objects {
                let at = cluster.random.index(3);
                let mutation = match cluster.random.index(3) {
                    _ if ends_with_removals && round > 4 => label(object, 9_995 + round, false),
                    0 => label(object, round, true),
                    1 => label(object, 0, false),
                    _ => tag(object, round),
                };
                cluster.write(at, mutation);
            }
            cluster.tick();
        }
        cluster.converge();
        cluster.restart(1);
        let (resumed, loaded) = (
            reader.catch_up(&cluster),
            Reader::of_everything().catch_up(&cluster),
        );
        assert!(resumed.copy == loaded.copy && resumed.resets.is_empty());
        assert!(resumed.bytes <= loaded.bytes, "{} bytes", resumed.bytes);
    });
}

#[test]
fn the_work_for_growing_objects_is_linear_in_any_order_of_their_tags() {
    let orders: [fn(usize) -> usize; 3] = [|it| it, |it| 9_999 - it, |it| it * 7_919 % 10_000];
    for order in orders {
        let mut cluster = Cluster::new(0, 1);
        let reader = Reader::of_everything().catch_up(&cluster);
        for number in 0..12_000 {
            cluster.write(0, label(number % 3, order(number / 3), true));
        }
        let (resumed, loaded) = (
            reader.catch_up(&cluster),
            Reader::of_everything().catch_up(&cluster),
        );
        assert_eq!((&resumed.copy, resumed.bytes), (&loaded.copy, loaded.bytes));
        assert!(resumed.steps < 12_000 * 60, "{} steps", resumed.steps);
    }
}

#[test]
fn a_reader_starts_again_only_if_the_removed_keys_cost_more_than_a_reload() {
    let tagged = || Reader::new(Query::exists(name()));
    for (changes, is_reset) in [(100, false), (800, false), (4_800, true)] {
        for is_deletion in [false, true] {
            let mut cluster = with_history(0, 1);
            cluster.load(if is_deletion { 1_000 + changes } else { 1_000 });
            let reader = tagged().catch_up(&cluster);
            for object in 1_000..1_000 + changes {
                cluster.write(
                    0,
                    if is_deletion {
                        untag(object)
                    } else {
                        label(object, 0, true)
                    },
                );
            }
            cluster.tick();
            let (resumed, loaded) = (reader.catch_up(&cluster), tagged().catch_up(&cluster));
            assert_eq!(
                resumed.resets,
                Vec::from_iter(is_reset.then_some(FeedReset::Cheaper))
            );
            assert!(resumed.copy == loaded.copy && resumed.bytes <= loaded.bytes);
        }
    }
}

#[test]
fn a_busy_object_that_fills_every_page_holds_back_neither_the_pass_nor_another_author() {
    let mut cluster = with_history(0, 2);
    cluster.load(500);
    (0..1_100).for_each(|number| _ = cluster.write(0, label(0, number, true)));
    let mut reader = Reader::of_everything();
    let mut read_until = |cluster: &mut Cluster, objects: usize| {
        let arrive = (0..100).any(|value| {
            cluster.write(0, tag(0, value));
            cluster.tick();
            !reader.read(&cluster.nodes[0].store) && reader.copy.len() == objects
        });
        assert!(arrive, "the reader has {} objects", reader.copy.len());
    };
    read_until(&mut cluster, 500);
    (500..700).for_each(|object| _ = cluster.write(1, tag(object, 0)));
    read_until(&mut cluster, 700);
}

#[test]
fn without_a_history_a_tombstone_stays_for_a_minute_after_its_arrival() {
    for is_late in [false, true] {
        let mut cluster = Cluster::new(0, 2);
        cluster.load(1);
        let reader = Reader::of_everything().catch_up(&cluster);
        let written_at = cluster.now - if is_late { YEAR } else { Micros::ZERO };
        cluster.nodes[1]
            .store
            .apply(written_at, &[tag(0, 1)])
            .unwrap();
        cluster.run(59);
        assert_eq!(reader.clone().catch_up(&cluster).resets, []);
        cluster.run(13);
        assert_eq!(reader.catch_up(&cluster).resets, [FeedReset::Pruned]);
    }
}

#[test]
fn without_a_history_the_limit_of_tombstones_spares_the_newest() {
    let mut cluster = Cluster::with(0, 1, |config| config.replica.prune.max_tombstones = 80);
    let mut reader = Reader::of_everything().catch_up(&cluster);
    for value in 1..=500 {
        cluster.write(0, tag(0, value));
        cluster.tick();
        if value % 50 == 0 {
            reader = reader.catch_up(&cluster);
            assert_eq!(reader.resets, []);
        }
    }
}
