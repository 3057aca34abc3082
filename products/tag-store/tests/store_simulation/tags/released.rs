//! Logs and messages that version 0.7.0 wrote. The longer ones are in the folder `released`. Never edit them.

use quorate_tag_store::{ClusterConfig, TagStore, TagStoreError};

use super::cluster::Cluster;
use super::{START, id, key, name, tag, version};

/// The two nodes of a cluster without a name. Both have the objects up to 299 with the value 0, except that object 1
/// has the value 1 and object 7 was removed. The second node has learned that from a partial state. Afterwards, only
/// the first has set object 2 to 2, and only the second has removed object 8.
const UNNAMED: [&[u8]; 2] = [
    include_bytes!("released/unnamed-0.log"),
    include_bytes!("released/unnamed-1.log"),
];
/// Object 0 was set to 0 before this log adopted its name, and object 1 to 1 afterwards.
const ADOPTED: &[u8] = include_bytes!("released/adopted.log");
/// A partial state from the cluster without a name.
const PARTIAL: &[u8] =
    include_bytes!("../../../../../core/replica/tests/replica/codec/fixtures/partial.message");

/// The first message of node 0 to node 1.
const ENVELOPE: &str = "51521201047465737400000000000bff07a7d1c2b982824201001fd330b5";

fn from_hex(text: &str) -> Vec<u8> {
    let byte = |at| u8::from_str_radix(&text[at..at + 2], 16).unwrap();
    (0..text.len()).step_by(2).map(byte).collect()
}

fn open(node: usize, log: &[u8]) -> Result<TagStore, TagStoreError> {
    let config = ClusterConfig::new("test", [id(0).node, id(1).node]);
    TagStore::open_named(config, id(node).node, log, START, [0; 8])
}

fn values(store: &TagStore) -> Vec<(usize, String)> {
    let value = |object| {
        let tag = store.keyspace().tag(key(object), &name())?;
        Some((object, tag.values[0].to_string().replace('"', "")))
    };
    (0..300).filter_map(value).collect()
}

#[test]
fn a_cluster_without_a_name_keeps_the_writes_of_every_node_whose_log_is_forked() {
    let mut cluster = Cluster::new(0, 2);
    cluster.links.clear();
    for (at, log) in UNNAMED.into_iter().enumerate() {
        assert_eq!(open(at, log).err(), Some(TagStoreError::UnnamedLog));
        cluster.nodes[at] = cluster.open(at, TagStore::fork(log, "test").unwrap());
        assert!(cluster.nodes[at].store.status().is_ready);
    }
    cluster.converge();
    let expected: Vec<_> = (0..300)
        .filter(|object| ![7, 8].contains(object))
        .map(|object| (object, if object <= 2 { object } else { 0 }.to_string()))
        .collect();
    for at in 0..2 {
        cluster.restart(at);
        assert_eq!(values(&cluster.nodes[at].store), expected);
    }
}

#[test]
fn a_torn_log_without_a_name_is_forked_up_to_its_last_whole_record() {
    let torn = &UNNAMED[1][..UNNAMED[1].len() - 3];
    let Err(TagStoreError::TornBackup { whole, .. }) = TagStore::fork(torn, "test") else {
        panic!("the torn record is not reported");
    };
    let store = open(1, &TagStore::fork(&torn[..whole], "test").unwrap()).unwrap();
    assert_eq!(values(&store).len(), 299);
    assert!(store.keyspace().contains(key(8)));
}

#[test]
fn a_log_that_has_adopted_its_name_opens_and_takes_more_records() {
    let mut cluster = Cluster::new(0, 1);
    cluster.nodes[0] = cluster.open(0, ADOPTED.into());
    cluster.write(0, tag(2, 2));
    cluster.tick();
    cluster.restart(0);
    assert!(cluster.nodes[0].disk.log.starts_with(ADOPTED));
    let expected = [0, 1, 2].map(|object| (object, object.to_string()));
    assert_eq!(values(&cluster.nodes[0].store), expected);
}

#[test]
fn an_envelope_has_the_released_bytes() {
    let mut store = open(0, &[]).unwrap();
    let messages = store.commit(START, |_| Ok::<_, ()>(())).unwrap();
    assert_eq!(messages, [(id(1).node, from_hex(ENVELOPE))]);
}

#[test]
fn a_message_without_an_envelope_is_not_merged() {
    let mut store = open(1, &[]).unwrap();
    assert!(store.receive(START, id(0).node, PARTIAL).is_err());
    assert!(version(&store).is_empty());
}
