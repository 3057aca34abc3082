//! Queries, by a walk and by the index.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included, Unbounded};

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{Event, Path, Payload, Replicated, Write};
use quorate_replica::keyspace::{MergeMode, Operation, Query, TagScope, TagValue};
use quorate_replica::{ChangeLog, Mutation};
use quorate_tag_store::keyspace::TagIndex;
use quorate_tag_store::{ClusterConfig, TagStore};

use super::objects::Objects;
use super::replica::{name, tag};
use super::test;

/// A shop: what costs what, in which colours, and whether it is sold.
fn shop() -> Objects {
    let mut shop = Objects::new(1);
    let mut say = |key: &str, about: &str, value: TagValue| {
        shop.act(1, key, &tag(about, value)).unwrap();
    };
    say("chair", "shop:price", 40.into());
    say("chair", "shop:colour", TagValue::list(["red", "green"]));
    say("lamp", "shop:price", 15.into());
    say("lamp", "shop:colour", "red".into());
    say("lamp", "shop:sold", true.into());
    say("rug", "shop:price", "on request".into());
    say("rug", "shop:colour", TagValue::list::<&str>([]));
    let value = b"a plain value".to_vec();
    shop.act(1, "sofa", &Operation::Write { value }).unwrap();
    shop
}

fn price(range: impl std::ops::RangeBounds<TagValue>) -> Query {
    Query::range(name("shop:price"), range)
}

fn colour(value: impl Into<TagValue>) -> Query {
    Query::equals(name("shop:colour"), value)
}

fn sold() -> Query {
    Query::exists(name("shop:sold"))
}

#[test]
fn objects_are_found_by_what_is_said_of_them() {
    let shop = shop();
    let number = TagValue::from;
    assert_eq!(
        shop.find(&Query::exists(name("shop:price"))),
        ["chair", "lamp", "rug"]
    );
    assert_eq!(
        shop.find(&Query::exists(name("shop:colour"))),
        ["chair", "lamp", "rug"]
    );
    assert_eq!(shop.find(&sold()), ["lamp"]);
    assert_eq!(
        shop.find(&colour("red")),
        ["chair", "lamp"],
        "alone or in a list"
    );
    assert_eq!(
        shop.find(&colour(TagValue::list(["red", "green"]))),
        ["chair"]
    );
    assert_eq!(shop.find(&price(number(15)..number(40))), ["lamp"]);
    assert_eq!(
        shop.find(&price(number(15)..=number(40))),
        ["chair", "lamp"]
    );
    assert_eq!(
        shop.find(&price(number(16)..)),
        ["chair"],
        "a text is above no number"
    );
    assert_eq!(shop.find(&price(..number(40))), ["lamp"]);
    assert_eq!(shop.find(&price(TagValue::from("")..)), ["rug"]);
    assert_eq!(shop.find(&price(..)), ["chair", "lamp", "rug"]);
    assert_eq!(shop.find(&colour("blue")), [""; 0]);
    assert_eq!(shop.find(&Query::exists(name("no:such"))), [""; 0]);
}

#[test]
fn crossed_bounds_and_bounds_of_two_types_hold_nothing() {
    let shop = shop();
    let number = TagValue::from;
    for (low, high) in [
        (Included(number(40)), Included(number(15))),
        (Included(number(15)), Excluded(number(15))),
        (Excluded(number(15)), Excluded(number(15))),
        (Excluded(number(15)), Included(number(15))),
        (Included(number(0)), Included(TagValue::from("z"))),
        (Included(TagValue::from("a")), Included(number(50))),
    ] {
        assert_eq!(shop.find(&price((low, high))), [""; 0]);
    }
}

#[test]
fn queries_are_combined() {
    let shop = shop();
    let cheap = || price(..TagValue::from(20));
    assert_eq!(shop.find(&cheap().and(colour("red"))), ["lamp"]);
    assert_eq!(shop.find(&colour("green").or(sold())), ["chair", "lamp"]);
    assert_eq!(
        shop.find(&!sold()),
        ["chair", "rug", "sofa"],
        "also what has no tags"
    );
    assert_eq!(shop.find(&colour("red").and(!sold())), ["chair"]);
    assert_eq!(shop.find(&(!sold()).and(!colour("red"))), ["rug", "sofa"]);
    assert_eq!(
        shop.find(&(!sold()).or(cheap())),
        ["chair", "lamp", "rug", "sofa"]
    );
    assert_eq!(shop.find(&!!sold()), ["lamp"]);
    assert_eq!(shop.find(&Query::All(Vec::new())).len(), 4);
    assert_eq!(shop.find(&Query::Any(Vec::new())), [""; 0]);
}

#[test]
fn several_values_are_each_found_and_those_that_lost_are_not() {
    let mut left = Objects::new(1);
    let mut right = Objects::new(2);
    left.act(1, "vase", &tag("shop:colour", "red")).unwrap();
    right.act(2, "vase", &tag("shop:colour", "blue")).unwrap();
    left.merge(&right).unwrap();
    let found = |objects: &Objects, value: &str| !objects.find(&colour(value)).is_empty();
    assert!(!found(&left, "red") && found(&left, "blue"));
    // A mode is an event like any other, and the index follows it.
    let scope = TagScope::Name(name("shop:colour"));
    right.set_mode(3, &scope, Some(MergeMode::MultiValue));
    left.merge(&right).unwrap();
    assert!(found(&left, "red") && found(&left, "blue"));
    left.set_mode(4, &scope, None);
    assert!(!found(&left, "red") && found(&left, "blue"));
    left.set_mode(5, &TagScope::Default, Some(MergeMode::MultiValue));
    assert!(found(&left, "red") && found(&left, "blue"));
}

#[test]
fn an_index_follows_a_removal_of_one_of_several_facts() {
    let mut left = Objects::new(1);
    let mut right = Objects::new(2);
    left.act(1, "vase", &tag("shop:colour", "red")).unwrap();
    right.act(2, "vase", &tag("shop:colour", "blue")).unwrap();
    let colours = |objects: &Objects| {
        let found = ["blue", "red"]
            .into_iter()
            .filter(|value| !objects.find(&colour(*value)).is_empty());
        found.collect::<Vec<_>>()
    };
    let mut both = left.clone();
    both.merge(&right).unwrap();
    assert_eq!(colours(&both), ["blue"]);
    // Nothing vanishes and nothing is new at the path: only a dot is gone.
    right
        .act(
            3,
            "vase",
            &Operation::Untag {
                name: name("shop:colour"),
            },
        )
        .unwrap();
    let report = both.merge(&right).unwrap();
    assert!(report.added.is_empty() && report.removed.is_empty() && report.inserted.is_empty());
    assert_eq!(colours(&both), ["red"]);
    assert_eq!(both.index, TagIndex::build(&both.store));
}

#[test]
fn an_index_follows_a_mode_that_loses_one_of_two_writes() {
    let mut left = Objects::new(1);
    let mut right = Objects::new(2);
    left.act(1, "vase", &tag("shop:colour", "red")).unwrap();
    right.act(2, "vase", &tag("shop:colour", "blue")).unwrap();
    left.set_mode(5, &TagScope::Default, Some(MergeMode::Union));
    right.set_mode(6, &TagScope::Default, Some(MergeMode::MultiValue));
    left.merge(&right).unwrap();
    assert_eq!(left.find(&colour("red")), ["vase"]);
    right.set_mode(7, &TagScope::Default, None);
    left.merge(&right).unwrap();
    assert_eq!(
        left.find(&colour("red")),
        [""; 0],
        "the union is left, of no lists"
    );
    assert_eq!(left.index, TagIndex::build(&left.store));
}

#[test]
fn an_index_follows_deletions_of_anything_and_everything() {
    let mut shop = shop();
    let scope = TagScope::Name(name("shop:sold"));
    shop.set_mode(1, &scope, Some(MergeMode::Union));
    let counts = |shop: &Objects| {
        let names = shop
            .index
            .names()
            .map(|(name, count)| (name.to_string(), count));
        names.collect::<Vec<_>>()
    };
    let named = |name: &str, count| (name.to_owned(), count);
    shop.act(2, "lamp", &Operation::Delete).unwrap();
    assert_eq!(
        counts(&shop),
        [named("shop:colour", 2), named("shop:price", 2)]
    );
    assert_eq!(shop.index, TagIndex::build(&shop.store));
    let name = name("shop:price");
    shop.act(3, "rug", &Operation::Untag { name }).unwrap();
    assert_eq!(
        counts(&shop),
        [named("shop:colour", 2), named("shop:price", 1)]
    );
    // Other programs may remove more at once.
    let mut remove = |path: Path| -> Option<Event> {
        let event = shop.store.record(Micros(4), &path, Write::Remove).unwrap();
        shop.index.note_event(&shop.store, event.as_ref()?);
        assert_eq!(shop.index, TagIndex::build(&shop.store));
        event
    };
    assert!(remove(Path::of(["chair", "T"])).is_some());
    assert!(remove(Path::root()).is_some());
    assert_eq!(shop.index, TagIndex::default());
}

#[test]
fn what_cannot_be_read_is_no_tag_and_confuses_nobody() {
    let mut objects = Objects::new(1);
    objects.act(1, "vase", &tag("shop:colour", "red")).unwrap();
    let mut wrong = Objects::new(2).store;
    for path in [
        ["vase", "T", "shop:colour"],
        ["vase", "T", "colour"],
        ["\0schema", "M", "x:y"],
    ] {
        let nonsense = Write::Append(Payload::from(*b"nonsense"));
        wrong.record(Micros(1), &Path::of(path), nonsense).unwrap();
    }
    let report = objects.store.apply_full(&wrong.full_state()).unwrap();
    objects.index.note_merge(&objects.store, &report);
    assert_eq!(objects.find(&colour("red")), ["vase"]);
    assert_eq!(objects.index, TagIndex::build(&objects.store));
    // The fact goes and the nonsense stays: no path vanishes.
    let mut other = Objects::of(objects.store.clone());
    let name = name("shop:colour");
    let path = Path::of(["vase", "T", name.as_str()]);
    let mut third = Objects::new(3);
    third.store.apply_full(&objects.store.full_state()).unwrap();
    let fact = third
        .store
        .live_at(&path)
        .find(|live| live.payload.len() > 12)
        .unwrap()
        .dot;
    let mut removal = third
        .store
        .record(Micros(2), &path, Write::Remove)
        .unwrap()
        .unwrap();
    removal.removes = fact.into();
    third.store = Objects::new(3).store;
    third.store.apply_full(&objects.store.full_state()).unwrap();
    third.store.redo(&removal).unwrap();
    let delta = third.store.delta_since(other.store.context()).unwrap();
    let report = other.store.apply(&delta).unwrap();
    other.index.note_merge(&other.store, &report);
    assert_eq!(other.find(&colour("red")), [""; 0]);
    assert_eq!(other.index, TagIndex::build(&other.store));
}

/// Values of several types, with texts on both sides of the length at which the index cuts them.
fn any_value(random: &mut Random) -> TagValue {
    let text = |random: &mut Random| {
        "x".repeat([0, 254, 255, 300][random.index(4)]) + ["", "\0", "a", "z"][random.index(4)]
    };
    match random.index(4) {
        0 => [-1, 0, 256][random.index(3)].into(),
        1 => TagValue::list((0..random.index(3)).map(|_| ["", "a", "z"][random.index(3)])),
        _ => text(random).into(),
    }
}

fn any_query(random: &mut Random, depth: usize) -> Query {
    let about = name(["t:a", "t:ab"][random.index(2)]);
    let bound = |random: &mut Random| match random.index(3) {
        0 => Unbounded,
        1 => Included(any_value(random)),
        _ => Excluded(any_value(random)),
    };
    let parts = |random: &mut Random| {
        (0..random.index(4))
            .map(|_| any_query(random, depth - 1))
            .collect()
    };
    match random.index(if depth == 0 { 4 } else { 8 }) {
        0 => Query::exists(about),
        1 => Query::equals(about, any_value(random)),
        2 | 3 => Query::range(about, (bound(random), bound(random))),
        4 => !any_query(random, depth - 1),
        5 => Query::Any(parts(random)),
        _ => Query::All(parts(random)),
    }
}

#[test]
fn the_index_agrees_with_a_scan_on_random_queries() {
    for seed in 0..quorate_testing::scaled(60_usize) {
        let random = &mut Random::new(seed as u64);
        let [mut objects, other] = [1, 2].map(|node| {
            let mut objects = Objects::new(node);
            for _ in 0..100 {
                let write = tag(["t:a", "t:ab"][random.index(2)], any_value(random));
                objects
                    .act(1, &random.index(60).to_string(), &write)
                    .unwrap();
            }
            objects
        });
        objects.merge(&other).unwrap();
        objects.set_mode(2, &TagScope::Default, Some(MergeMode::ALL[seed % 3]));
        // `find` compares the two.
        let found: usize = (0..200)
            .map(|_| objects.find(&any_query(random, 3)).len())
            .sum();
        assert!(found > 0);
    }
}

/// A store with conflicts, deleted objects, and enough tags of `t:a` for every plan of a query.
fn random_store(random: &mut Random, objects: usize, mode: MergeMode) -> TagStore {
    let mut write = |apply: &mut dyn FnMut(String, Operation)| {
        for _ in 0..objects {
            let key = format!(
                "{}{}",
                random.index(objects),
                ["", "\0"][random.index(9) / 8]
            );
            apply(
                key,
                match random.index(20) {
                    0 => Operation::Delete,
                    1 => Operation::Write { value: Vec::new() },
                    2 => tag("t:ab", any_value(random)),
                    _ => tag("t:a", any_value(random)),
                },
            );
        }
    };
    let [mut first, mut second] = [1, 2].map(Objects::new);
    write(&mut |key, operation| drop(first.act(1, &key, &operation).unwrap()));
    write(&mut |key, operation| drop(second.act(1, &key, &operation).unwrap()));
    first.merge(&second).unwrap();
    first.set_mode(2, &TagScope::Default, Some(mode));
    let log = TagStore::fork(&ChangeLog::start(&first.store), "test").unwrap();
    let config = ClusterConfig::new("test", [NodeId(1)]);
    let mut store = TagStore::open_named(config, NodeId(1), &log, Micros(3), [0; 8]).unwrap();
    write(&mut |key, operation| {
        store
            .write(
                Micros(3),
                Mutation::Apply {
                    key: key.into(),
                    operation,
                },
            )
            .unwrap();
    });
    store
}

/// Reads pages until one is short.
fn all_pages<T>(limit: usize, page: impl Fn(Option<&T>) -> Vec<T>) -> Vec<T> {
    let mut items = Vec::new();
    loop {
        let next = page(items.last());
        assert!(next.len() <= limit);
        let is_last = next.len() < limit;
        items.extend(next);
        if is_last {
            return items;
        }
    }
}

#[test]
fn pages_counts_and_values_agree_with_a_scan() {
    for seed in 0..quorate_testing::scaled(60_usize) {
        let random = &mut Random::new(seed as u64);
        let snapshot =
            random_store(random, [700, 60][seed % 2], MergeMode::ALL[seed % 3]).snapshot();
        for _ in 0..80 {
            let (query, limit) = (any_query(random, 2), [2, 7, 300][random.index(3)]);
            let keys: Vec<_> = snapshot.keyspace().find(&query).collect();
            assert_eq!(snapshot.count(&query), keys.len());
            assert_eq!(
                all_pages(limit, |last| snapshot.find_page(
                    &query,
                    last.map(Vec::as_slice),
                    limit
                )),
                keys
            );
            assert!(snapshot.find_page(&query, None, 0).is_empty());

            let mut counts = BTreeMap::new();
            for tag in keys
                .iter()
                .filter_map(|key| snapshot.keyspace().tag(key, &name("t:a")))
            {
                let scalars = tag.values.into_iter().flat_map(|value| match value {
                    TagValue::One(scalar) => vec![scalar],
                    TagValue::List(items) => items,
                });
                for scalar in scalars.collect::<BTreeSet<_>>() {
                    *counts.entry(TagValue::One(scalar)).or_insert(0) += 1;
                }
            }
            let mut values = all_pages(limit, |last| {
                snapshot.values(&name("t:a"), &query, last.map(|(value, _)| value), limit)
            });
            assert!(
                values
                    .iter()
                    .filter(|(value, _)| value.to_bytes().len() < 256)
                    .is_sorted()
            );
            values.sort();
            assert_eq!(values, counts.into_iter().collect::<Vec<_>>());
        }
    }
}

#[test]
fn a_search_with_too_few_steps_returns_nothing_instead_of_a_part() {
    let mut outcomes = BTreeSet::new();
    for seed in 0..quorate_testing::scaled(60_usize) {
        let random = &mut Random::new(seed as u64);
        let store = random_store(random, 700, MergeMode::ALL[seed % 3]);
        for _ in 0..300 {
            let (query, limit) = (any_query(random, 2), [2, 7, 300][random.index(3)]);
            let most = 1 << random.below(18);
            let steps = random.below(most);
            let page = store.search(steps).find_page(&query, None, limit);
            let count = store.search(steps).count(&query);
            let values = store
                .search(steps)
                .values(&name("t:a"), &query, None, limit);
            outcomes.insert([page.is_some(), count.is_some(), values.is_some()]);
            assert!(page.is_none_or(|it| it == store.find_page(&query, None, limit)));
            assert!(count.is_none_or(|it| it == store.count(&query)));
            assert!(values.is_none_or(|it| it == store.values(&name("t:a"), &query, None, limit)));
        }
    }
    assert!(outcomes.contains(&[false; 3]) && outcomes.contains(&[true; 3]));
}

#[test]
fn an_index_that_hears_of_several_merges_at_once_keeps_a_value_that_two_writes_had() {
    let [mut left, mut right] = [1, 2].map(Objects::new);
    left.act(1, "vase", &tag("shop:colour", "red")).unwrap();
    right
        .act(
            1,
            "vase",
            &tag("shop:colour", TagValue::list(["blue", "red"])),
        )
        .unwrap();
    let mut both = Objects::new(3);
    both.merge(&left).unwrap();
    left.act(2, "vase", &Operation::Delete).unwrap();
    for report in
        [right, left].map(|other| both.store.apply_full(&other.store.full_state()).unwrap())
    {
        both.index.note_merge(&both.store, &report);
    }
    assert_eq!(both.find(&colour("red")), ["vase"]);
    both.act(3, "vase", &Operation::Delete).unwrap();
    assert_eq!(both.index, TagIndex::default());
}

#[test]
fn many_tag_names_are_counted_in_order() {
    let (mut objects, mut random) = (Objects::new(1), Random::new(1));
    let mut tags = BTreeSet::new();
    for _ in 0..2_000 {
        let (label, key) = (
            format!("label:{}", random.index(900)),
            ["a", "b"][random.index(2)],
        );
        objects.act(1, key, &tag(&label, true)).unwrap();
        tags.insert((name(&label), key));
    }
    for key in ["a", "b", "none"] {
        let listed = objects
            .index
            .names()
            .flat_map(|(name, count)| vec![name; count]);
        assert!(listed.eq(tags.iter().map(|(name, _)| name)));
        objects.act(2, key, &Operation::Delete).unwrap();
        tags.retain(|(_, other)| *other != key);
    }
}
