//! The name of a removed tag reaches neither a new node nor a new log.

use quorate_replica::keyspace::{Operation, TagName};
use quorate_tag_store::TagStore;

use super::cluster::Cluster;
use super::{apply, key, tag};

const SECRET: &str = "diagnosis";

fn has_secret(bytes: &[u8]) -> bool {
    String::from_utf8_lossy(bytes).contains(SECRET)
}

#[test]
fn a_removed_tag_is_in_no_later_record_transfer_or_log() {
    // A new node gets a few objects as a delta, and many in a transfer.
    for objects in [1, 5_000] {
        let mut cluster = Cluster::new(1, 3);
        // Its absence keeps the tombstones from being pruned.
        cluster.nodes[2].is_down = true;
        (0..objects).for_each(|object| _ = cluster.write(0, tag(object, object)));
        let name = TagName::new(&format!("{SECRET}:code")).unwrap();
        for value in ["first", "second"] {
            let operation = Operation::Tag {
                name: name.clone(),
                value: value.into(),
                source: "test".into(),
            };
            cluster.write(0, apply(key(0), operation));
        }
        cluster.converge();
        let lengths = [0, 1].map(|at| cluster.nodes[at].disk.log.len());
        cluster.write(0, apply(key(0), Operation::Untag { name }));
        cluster.converge();
        for (node, length) in cluster.nodes.iter().zip(lengths) {
            let (earlier, later) = node.disk.log.split_at(length);
            assert_eq!([earlier, later].map(has_secret), [true, false]);
        }
        assert!(!has_secret(
            &TagStore::fork(&cluster.nodes[0].disk.log, "copy").unwrap()
        ));

        cluster.wipe(2);
        cluster.converge();
        assert_eq!(cluster.nodes[2].store.replica().store().journal_len(), 2);
        assert!(!has_secret(&cluster.nodes[2].disk.log));
    }
}
