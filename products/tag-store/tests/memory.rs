//! The memory of the tag index, and allocated bytes as a count of steps.
//!
//! The count is of the whole process, so these tests have their own program and take turns.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

use std::alloc::System;
use std::sync::Mutex;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{HybridClock, ReplicaId, Store};
use quorate_replica::keyspace::{Keyspace, Operation, Query, Registry, TagName, TagValue, apply};
use quorate_replica::{ChangeLog, Mutation};
use quorate_tag_store::keyspace::TagIndex;
use quorate_tag_store::{ClusterConfig, TagSearch, TagStore};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static GLOBAL: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

static TURN: Mutex<()> = Mutex::new(());

/// Returns the result of `work`, the bytes that it keeps, and all that it allocated.
fn measure<T>(work: impl FnOnce() -> T) -> (T, usize, usize) {
    let region = Region::new(GLOBAL);
    let result = work();
    let change = region.change();
    (
        result,
        change
            .bytes_allocated
            .saturating_sub(change.bytes_deallocated),
        change.bytes_allocated,
    )
}

fn name(number: i64) -> TagName {
    TagName::new(&format!("t:{number}")).unwrap()
}

/// `value` gets the numbers of the object and of the tag name.
fn tagged(objects: i64, names: i64, mut value: impl FnMut(i64, i64) -> TagValue) -> Store {
    let (mut store, mut clock) = (Store::new(ReplicaId::first(NodeId(1))), HybridClock::new());
    for object in 0..objects {
        for number in 0..names {
            let tag = Operation::Tag {
                name: name(number),
                value: value(object, number),
                source: String::new(),
            };
            apply(
                &Registry::new(),
                &mut store,
                &mut clock,
                Micros(1),
                object.to_string().as_bytes(),
                &tag,
            )
            .unwrap();
        }
    }
    store
}

#[test]
fn the_index_takes_at_most_twice_the_memory_of_the_data() {
    let _turn = TURN.lock();
    let mut random = Random::new(1);
    // The length of a random text, and the number of texts in a list.
    for (length, items) in [
        (1, 0),
        (32, 0),
        (250, 0),
        (1_000, 0),
        (2, 5),
        (32, 5),
        (2, 30),
    ] {
        let mut text = || -> String {
            (0..length)
                .map(|_| char::from(b"0123456789abcdef"[random.index(16)]))
                .collect()
        };
        let value = |_, _| match items {
            0 => text().into(),
            _ => TagValue::list((0..items).map(|_| text())),
        };
        let (store, data, _) = measure(|| tagged(2_000, 1, value));
        let (_, index, _) = measure(|| TagIndex::build(&store));
        assert!(
            index <= 2 * data,
            "{items} texts of {length} bytes: {index} for {data}"
        );
    }
}

#[test]
fn a_query_costs_as_much_as_its_narrowest_condition() {
    let _turn = TURN.lock();
    let narrow = || Query::equals(name(0), 7);
    let broad = || Query::equals(name(1), 0);
    let queries = [
        narrow().and(broad()),
        broad().and(Query::exists(name(1))).and(narrow()),
        (!broad()).and(narrow()),
        Query::range(name(0), TagValue::from(3)..).and(narrow()),
        broad()
            .or(Query::exists(name(0)))
            .and(narrow().or(Query::equals(name(0), 9))),
        !(!narrow()).or(broad()),
        broad()
            .and(narrow())
            .or(Query::range(name(0), ..TagValue::from("text"))),
    ];
    let [small, large] = [1_000, 8_000].map(|objects| {
        let store = tagged(objects, 2, |object, number| {
            if number == 0 { object / 20 } else { object % 2 }.into()
        });
        let index = TagIndex::build(&store);
        queries.each_ref().map(|query| {
            let (keys, _, steps) =
                measure(|| (0..20).map(|_| index.find(&store, query)).max().unwrap());
            assert!(
                !keys.is_empty() && Keyspace::new(&store, &Registry::new()).find(query).eq(keys)
            );
            steps
        })
    });
    assert!(
        small
            .iter()
            .zip(large)
            .all(|(small, large)| large < 2 * small),
        "{small:?}, {large:?}"
    );
}

fn open(store: &Store) -> TagStore {
    let log = TagStore::fork(&ChangeLog::start(store), "test").unwrap();
    let mut config = ClusterConfig::new("test", [NodeId(1)]);
    // One test writes values of a megabyte.
    config.max_value_bytes = 2 << 20;
    config.max_message_bytes = 8 << 20;
    TagStore::open_named(config, NodeId(1), &log, Micros(2), [0; 8]).unwrap()
}

fn write(store: &mut TagStore, key: String, value: TagValue) {
    let operation = Operation::Tag {
        name: name(0),
        value,
        source: String::new(),
    };
    store
        .write(
            Micros(2),
            Mutation::Apply {
                key: key.into(),
                operation,
            },
        )
        .unwrap();
}

#[test]
fn a_page_costs_the_same_in_a_larger_store() {
    let _turn = TURN.lock();
    let even = || Query::equals(name(1), 0);
    let queries = [
        even(),
        !even(),
        even().and(Query::exists(name(0))),
        Query::All(Vec::new()),
    ];
    let [small, large] = [4_000, 16_000].map(|objects| {
        let store = open(&tagged(objects, 2, |object, number| {
            if number == 0 { object } else { object % 2 }.into()
        }));
        let (keys, _, steps) = measure(|| {
            queries
                .each_ref()
                .map(|query| store.find_page(query, Some(b"2"), 5).len())
        });
        let (values, _, more) = measure(|| {
            store
                .values(&name(0), &queries[3], Some(&7.into()), 5)
                .len()
        });
        assert_eq!((keys, values), ([5; 4], 5));
        steps + more
    });
    assert!(large < 2 * small, "{large} against {small}");
}

/// Objects with their number as `t:0`, and its last bit as `t:1`.
fn numbered(objects: i64) -> TagStore {
    open(&tagged(objects, 2, |object, number| {
        if number == 0 { object } else { object % 2 }.into()
    }))
}

/// Returns the fewest steps with which `work` succeeds.
fn steps_of(store: &TagStore, work: impl Fn(&TagSearch<'_>) -> Option<usize>) -> usize {
    let limits: Vec<_> = (0..100_000).collect();
    limits.partition_point(|&limit| work(&store.search(limit)).is_none())
}

#[test]
fn small_searches_between_writes_take_the_same_steps_in_a_larger_store() {
    type Work<'a> = &'a dyn Fn(&TagSearch<'_>) -> Option<usize>;
    let _turn = TURN.lock();
    let few = Query::equals(name(1), 0).and(Query::range(name(0), ..TagValue::from(24)));
    let searches: [(Work<'_>, usize); 6] = [
        (&|it| Some(it.find_page(&few, None, 3_000)?.len()), 12),
        (
            &|it| Some(it.find_page(&!few.clone(), Some(b"a"), 100)?.len()),
            1,
        ),
        (&|it| it.count(&few), 12),
        (&|it| Some(it.values(&name(0), &few, None, 100)?.len()), 12),
        (&|it| Some(it.values(&name(2), &few, None, 100)?.len()), 0),
        (
            &|it| {
                Some(
                    ["1", "2", "3"]
                        .iter()
                        .flat_map(|key| it.keyspace().tags(key))
                        .count(),
                )
            },
            6,
        ),
    ];
    let [small, large] = [4_000, 40_000].map(|objects| {
        let mut store = numbered(objects);
        searches.map(|(work, expected)| {
            write(&mut store, "other".into(), 99.into());
            let (found, _, bytes) = measure(|| work(&store.search(10_000)));
            assert_eq!(found, Some(expected));
            (steps_of(&store, work), bytes)
        })
    });
    for (small, large) in small.into_iter().zip(large) {
        assert!(
            large.0 == small.0 && large.1 <= small.1 * 5 / 4,
            "{large:?} against {small:?}"
        );
    }
}

#[test]
fn a_large_search_gives_up_early_and_one_value_is_counted_without_its_objects() {
    let _turn = TURN.lock();
    let store = numbered(40_000);
    let (even, all) = (Query::equals(name(1), 0), Query::All(Vec::new()));
    let none = even.clone().and(Query::equals(name(1), 1));
    let search = || store.search(1_000);
    let ((), _, bytes) = measure(|| {
        assert_eq!(search().find_page(&all, None, usize::MAX), None);
        assert_eq!(search().find_page(&none, None, 1), None);
        assert_eq!(search().count(&none), None);
        assert_eq!(search().values(&name(1), &all, None, 1), None);
        assert_eq!(search().count(&even), Some(20_000));
    });
    assert!(bytes < 40_000, "{bytes}");
}

#[test]
fn a_large_value_or_key_slows_no_other_write() {
    let _turn = TURN.lock();
    let large = "x".repeat(1 << 20);
    let neighbours = [
        ("1".into(), 0.into()),
        ("1".into(), large.clone().into()),
        ("1".into(), TagValue::list(0..20_000)),
        (large, 0.into()),
    ];
    let costs = neighbours.map(|(key, value)| {
        let mut store = open(&tagged(3, 1, |_, _| 0.into()));
        write(&mut store, key, value);
        let churn = |store: &mut TagStore| {
            write(store, "2".into(), 0.into());
            store
                .write(
                    Micros(2),
                    Mutation::Apply {
                        key: "2".into(),
                        operation: Operation::Delete,
                    },
                )
                .unwrap();
            store.commit(Micros(2), |_| Ok::<_, ()>(())).unwrap();
        };
        churn(&mut store);
        measure(|| (0..100).for_each(|_| churn(&mut store))).2
    });
    assert!(costs.iter().all(|&cost| cost < 2 * costs[0]), "{costs:?}");
}

#[test]
fn a_snapshot_shares_the_memory_of_its_store() {
    let _turn = TURN.lock();
    let original = tagged(30_000, 1, |object, _| format!("{object:30}").into());
    let (mut store, held, _) = measure(|| open(&original));
    let (_snapshot, _, copied) = measure(|| {
        let snapshot = store.snapshot();
        write(&mut store, "7".into(), 0.into());
        snapshot
    });
    assert!(copied < held / 10, "{copied} of {held}");
}
