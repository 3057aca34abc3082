//! The log of a tag store, written by two sessions. Releases up to 0.7.0 also wrote one without a name.

use std::convert::Infallible;

use quorate::crdt::keyspace::{Operation, Query, TagName};
use quorate::crdt::{ClusterConfig, LogWrite, Mutation, TagStore};
use quorate::{Micros, NodeId};
use serde_json::{Value, json};

use crate::files::{Reader, Sample};

pub(crate) const READERS: &[Reader] = &[
    ("tag-log", |log| {
        tiers(&open(&TagStore::fork(log, "photos").unwrap(), 9))
    }),
    ("named-tag-log", |log| tiers(&open(log, 9))),
];

const NOW: Micros = Micros(1_750_000_000_000_000);

pub(crate) fn samples() -> Vec<Sample> {
    vec![sample()]
}

fn sample() -> Sample {
    let tag = |value: i64| Operation::Tag {
        name: tier(),
        value: value.into(),
        source: "scanner".into(),
    };
    let untag = Operation::Untag { name: tier() };
    let sessions = [
        [("a.jpg", tag(1)), ("b.jpg", tag(1)), ("c.jpg", tag(1))],
        [("d.jpg", tag(2)), ("a.jpg", tag(3)), ("b.jpg", untag)],
    ];
    let mut log = Vec::new();
    for (session, writes) in (1..).zip(sessions) {
        let mut store = open(&log, session);
        for (key, operation) in writes {
            let key = key.into();
            store
                .write(NOW, Mutation::Apply { key, operation })
                .unwrap();
            let save = |write: LogWrite<'_>| {
                if write.replaces {
                    log.clear();
                }
                log.extend(write.bytes);
                Ok::<_, Infallible>(())
            };
            store.commit(NOW, save).unwrap();
        }
    }
    Sample {
        file: "photos.named-tag-log",
        bytes: log,
        says: json!([["a.jpg", "3", 2], ["c.jpg", "1", 1], ["d.jpg", "2", 1]]),
    }
}

/// The key, the tier and the tag's version of every object that has a tier.
fn tiers(store: &TagStore) -> Value {
    let describe = |key: Vec<u8>| {
        let tag = store.keyspace().tag(&key, &tier()).unwrap();
        json!([
            String::from_utf8_lossy(&key),
            tag.values[0].to_string(),
            tag.version
        ])
    };
    store
        .find(&Query::exists(tier()))
        .into_iter()
        .map(describe)
        .collect()
}

fn open(log: &[u8], session: u8) -> TagStore {
    let config = ClusterConfig::new("photos", [NodeId(1)]);
    TagStore::open_named(config, NodeId(1), log, NOW, [session; 8]).unwrap()
}

fn tier() -> TagName {
    TagName::new("storage:tier").unwrap()
}
