//! Which writes a store accepts: every short write against its single mutations, and each limit at its edge.

use std::assert_matches;

use quorate_base::Micros;
use quorate_base::codec::put_varint;
use quorate_crdt::{HybridClock, Kind, Store, Write};
use quorate_replica::keyspace::{self, MergeMode, Operation, Registry, TagScope, TagValue};
use quorate_replica::{ChangeLog, Mutation, ReplicaError};
use quorate_tag_store::{ClusterConfig, TagStore, TagStoreError};

use super::clients::contents;
use super::ledger::registry;
use super::{START, apply, id, key, name, tag, untag, version};

fn open(log: &[u8], configure: impl FnOnce(&mut ClusterConfig)) -> TagStore {
    let mut config = ClusterConfig::new("test", [id(0).node]);
    config.replica.registry = registry();
    configure(&mut config);
    TagStore::open_named(config, id(0).node, log, START, [1; 8]).unwrap()
}

fn write_register(bytes: usize) -> Mutation {
    let value = vec![b'x'; bytes];
    apply("register", Operation::Write { value })
}

fn set_mode() -> Mutation {
    let (scope, mode) = (TagScope::Default, MergeMode::Union);
    Mutation::SetMergeMode { scope, mode }
}

/// `apply` checks all mutations before the first, and `write` checks one as it applies it.
#[test]
fn a_write_succeeds_exactly_if_its_mutations_would_one_after_the_other() {
    let count = |by| apply("count", Operation::Increment { by });
    let field = Operation::within(["a"], Kind::Counter, Operation::Increment { by: 1 });
    let pool = [
        count(i64::MAX),
        count(1),
        apply("count", Operation::Delete),
        apply("map", field),
        apply("map", Operation::Enable),
        apply("\0reserved", tag_with("v".into(), "")),
        write_register(1),
        tag(0, 0),
        untag(0),
        set_mode(),
    ];
    for case in 0..pool.len().pow(4) {
        let [first, write @ ..] = [1, 10, 100, 1_000].map(|place| pool[case / place % 10].clone());
        let [mut whole, mut single] = [(); 2].map(|()| open(&[], |_| {}));
        assert_eq!(
            whole.write(START, first.clone()),
            single.write(START, first)
        );
        let before = version(&whole).clone();
        let changed = whole.apply(START, &write).map(|it| it.changed);
        let expected = write.into_iter().try_fold(0, |changed, mutation| {
            let values = |store: &TagStore| {
                let keyspace = store.keyspace();
                let tags = keyspace.tag(key(0), &name()).is_some();
                let values = ["count", "map", "register"].map(|key| keyspace.get(key));
                (values, tags, keyspace.schema().default_mode())
            };
            let before = values(&single);
            single.write(START, mutation)?;
            Ok(changed + usize::from(values(&single) != before))
        });
        assert_eq!(changed, expected, "case {case}");
        if changed.is_ok() {
            assert_eq!(contents(whole.keyspace()), contents(single.keyspace()));
        } else {
            assert_eq!(version(&whole), &before, "case {case}");
        }
    }
}

fn tag_with(value: TagValue, source: &str) -> Operation {
    Operation::Tag {
        name: name(),
        value,
        source: source.into(),
    }
}

/// Returns a log in which a peer has made `mutation`, with bytes of its payload replaced.
fn log_with(mutation: &Mutation, range: std::ops::Range<usize>, bytes: &[u8]) -> Vec<u8> {
    let (mut store, mut clock) = (Store::new(id(1)), HybridClock::new());
    let (store, clock) = (&mut store, &mut clock);
    let event = if let Mutation::Apply { key, operation } = mutation {
        let event = keyspace::apply(&Registry::new(), store, clock, START, key, operation);
        event.unwrap().unwrap()
    } else {
        let (scope, mode) = (TagScope::Default, MergeMode::MultiValue);
        keyspace::set_merge_mode(store, clock, START, &scope, mode).unwrap()
    };
    let mut payload = event.payload.unwrap().into_vec();
    payload.splice(range, bytes.iter().copied());
    let write = Write::Put(payload.into());
    store.record(Micros::ZERO, &event.path, write).unwrap();
    TagStore::fork(&ChangeLog::start(store), "test").unwrap()
}

#[test]
fn a_write_that_would_run_out_of_timestamps_or_versions_changes_nothing() {
    let mut last_version = Vec::new();
    put_varint(&mut last_version, u64::MAX - 1);
    for (mutation, range, bytes) in [
        (tag(0, 0), 12..13, &last_version[..]),
        (tag(0, 0), 0..12, &[0xff; 12]),
        (write_register(1), 0..12, &[0xff; 12]),
        (set_mode(), 0..12, &[0xff; 12]),
    ] {
        let mut store = open(&log_with(&mutation, range, bytes), |_| {});
        let before = version(&store).clone();
        let refused = store.apply(START, &[tag(1, 0), mutation.clone(), mutation]);
        assert!(refused.is_err() && version(&store) == &before);
    }
}

#[test]
fn each_limit_accepts_its_size_and_refuses_one_byte_more() {
    let mut store = open(&[], |it| {
        (it.max_value_bytes, it.max_message_bytes) = (1_500, 4 << 10);
    });
    for excess in [0, 1] {
        let text = |bytes: usize| "x".repeat(bytes + excess);
        let tagged = |value, source: &str| vec![apply("k", tag_with(value, source))];
        let element = text(1_500).into();
        let delete = |bytes| apply(text(bytes), Operation::Delete);
        let deletion = 32 + Operation::Delete.encode().len();
        let list = TagValue::list([true; 10]);
        let listed = 11 * 32 + name().as_str().len() + list.to_bytes().len();
        for (limit, write) in [
            ("key", vec![apply(text(1_500), tag_with(true.into(), ""))]),
            ("value", tagged(text(1_500).into(), "")),
            ("value", tagged(text(1_500).into_bytes().into(), "")),
            ("value", vec![write_register(1_500 + excess)]),
            ("value", vec![apply("set", Operation::Add { element })]),
            ("source", tagged(true.into(), &text(1_500))),
            (
                "write",
                vec![apply(
                    text(1_048 - listed),
                    tag_with(list, &"s".repeat(1_000)),
                )],
            ),
            (
                "write",
                vec![delete(2_047 - 2 * deletion), apply("k", Operation::Delete)],
            ),
        ] {
            let exceeded = match store.apply(START, &write) {
                Err(TagStoreError::TooLarge {
                    what, bytes, limit, ..
                }) => Some((what, bytes - limit)),
                result => result.map(|_| None).unwrap(),
            };
            assert_eq!(exceeded, (excess > 0).then_some((limit, 1)));
        }
        // What was stored under a higher limit can be removed.
        store.apply(START, &[delete(9_000)]).unwrap();
    }
}

#[test]
fn the_budget_counts_each_addition_of_a_write_and_never_refuses_a_removal() {
    // An addition may take 128 bytes.
    for (budget, additions) in [(0, 0), (127, 0), (128, 1), (383, 2), (384, 3)] {
        let open = || open(&[], |it| it.replica.metadata_budget = Some(budget));
        let write = |count| {
            (0..count)
                .map(|it| tag(it, 0))
                .chain([untag(9)])
                .collect::<Vec<_>>()
        };
        assert_matches!(
            open().apply(START, &write(additions + 1)),
            Err(TagStoreError::Replica(ReplicaError::OverBudget { .. }))
        );
        let mut store = open();
        store.apply(START, &write(additions)).unwrap();
        store.apply(START, &[untag(0)]).unwrap();
    }
}
