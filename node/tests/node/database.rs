//! Nodes on the application's own store, which is that of the example.

#[path = "../../examples/database/metrics.rs"]
mod metrics;
#[path = "../../examples/database/store.rs"]
mod store;

use std::io::{self, Read, Write};
use std::sync::Arc;

use quorate_node::{Context, Node, NodeId, StateStore};

use self::metrics::Metrics;
use self::store::{MAX_LOG_BYTES, Store};
use crate::support::{Group, eventually, wait_for};

async fn put(node: &Node<Store>, key: &str) -> u64 {
    node.propose((key.into(), "1".into())).await.unwrap()
}

async fn keys(node: &Node<Store>) -> String {
    let present = |store: &Store| {
        let keys = ["a", "b", "c"].into_iter();
        keys.filter(|key| store.get(key).unwrap().is_some())
            .collect()
    };
    node.read(present).await.unwrap()
}

#[tokio::test]
async fn a_database_is_rebuilt_by_a_restart_a_transfer_and_a_restore() {
    let group = Group::empty();
    let config = |id| group.config(id).max_log_bytes(MAX_LOG_BYTES);
    let empty = || Store::create(&std::env::temp_dir()).unwrap();
    let node = Node::create_with(config(1), [NodeId(1)], empty())
        .await
        .unwrap();
    put(&node, "a").await;
    let used = node.read(Store::clone).await.unwrap();
    node.close().await.unwrap();

    let leader = Node::open_with(config(1), used).await.unwrap();
    assert_eq!(put(&leader, "b").await, 2);
    // This pushes the start of the log out of memory, so that a new member needs the snapshot.
    leader
        .propose(("b".into(), "x".repeat(300_000)))
        .await
        .unwrap();
    leader.checkpoint().await.unwrap();
    leader.backup(group.directory(100)).await.unwrap();
    group.switch.plug(1, Some(leader.local_addr()));
    let member = Node::join_with(config(2), empty()).await.unwrap();
    leader.add_learner(NodeId(2)).await.unwrap();
    assert_eq!(put(&member, "c").await, 4);
    assert_eq!(keys(&member).await, "abc");

    wait_for(&leader, |it| it.followers[0].lag == 0).await;
    let text = Metrics(&leader).to_string();
    assert!(text.contains(r#"lag_entries{follower="2"} "#), "{text}");
    for zero in ["log_bytes 0\n", "seconds_count 0\n", "8.192\"} 0\n"] {
        assert!(!text.contains(zero), "{text}");
    }

    let used = member.read(Store::clone).await.unwrap();
    member.close().await.unwrap();
    let restored = Node::restore_with(config(3), group.directory(100), used).await;
    assert_eq!(keys(&restored.unwrap()).await, "ab");
}

#[tokio::test]
async fn a_failing_store_stops_its_node_and_is_released() {
    struct Broken(Arc<str>);

    impl StateStore for Broken {
        type Command = ();
        type Reply = ();

        fn apply_command(&mut self, (): (), _: Context) -> io::Result<()> {
            Err(io::Error::other(&*self.0))
        }

        fn clear_state(&mut self) -> io::Result<()> {
            Ok(())
        }

        fn write_state(&self, _: &mut dyn Write) -> io::Result<()> {
            Err(io::Error::other(&*self.0))
        }

        fn restore_state(&mut self, _: &mut dyn Read) -> io::Result<()> {
            unreachable!("there is no snapshot")
        }
    }

    let (group, message) = (Group::empty(), Arc::from("a page is unreadable"));
    let store = Broken(Arc::clone(&message));
    let node = Node::create_with(group.config(1), [NodeId(1)], store)
        .await
        .unwrap();
    node.checkpoint().await.unwrap_err();
    wait_for(&node, |it| it.failed_snapshots > 0).await;
    assert!(!node.propose(()).await.unwrap_err().had_no_effect());
    let reason = eventually(node.closed()).await.to_string();
    assert!(reason.contains(&*message), "{reason}");
    assert_eq!(Arc::strong_count(&message), 1);
}
