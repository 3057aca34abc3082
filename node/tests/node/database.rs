//! Nodes on the application's own store, which is that of the example.

#[path = "../../examples/database/store.rs"]
mod store;

use std::cell::Cell;
use std::io::{self, Read, Write};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use quorate_node::{Context, Node, NodeId, StateStore};
use redb::{Database, ReadableDatabase, ReadableTable, TableDefinition};
use tokio::sync::oneshot;

use self::store::Store;
use crate::monitoring::metrics;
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

fn store(group: &Group, number: u64) -> Store {
    let file = group.directory(number).with_extension("redb");
    std::fs::create_dir_all(file.parent().unwrap()).unwrap();
    Store::open(&file).unwrap()
}

/// A group of one that has dropped the start of its log.
async fn filled(group: &Group) -> Node<Store> {
    let config = group.config(1).snapshot_bytes(100_000);
    let node = Node::create_with(config, [NodeId(1)], store(group, 1))
        .await
        .unwrap();
    node.propose(("a".into(), "x".repeat(300_000)))
        .await
        .unwrap();
    wait_for(&node, |it| it.snapshot_index > 0 && it.log_bytes < 1_000).await;
    put(&node, "b").await;
    node
}

#[tokio::test]
async fn a_database_and_its_sessions_survive_a_restart_without_a_snapshot() {
    let group = Group::empty();
    let node = filled(&group).await;
    let session = node.open_session().await.unwrap();
    let command = || ("c".into(), "x".repeat(30_000));
    assert_eq!(node.call(session, 1, command()).await.unwrap(), 3);
    put(&node, "b").await;
    node.close().await.unwrap();
    assert_eq!(group.directory(1).read_dir().unwrap().count(), 2);
    assert_eq!(store(&group, 1).revision, 4);

    let node = Node::open_with(group.config(1), store(&group, 1))
        .await
        .unwrap();
    assert_eq!(node.call(session, 1, command()).await.unwrap(), 3);
    assert_eq!(put(&node, "b").await, 5);
}

#[tokio::test]
async fn a_wrong_database_is_refused_and_the_right_one_founds_a_new_group() {
    let (group, other) = (Group::empty(), Group::empty());
    for group in [&group, &other] {
        filled(group).await.close().await.unwrap();
    }
    let open = |store| Node::open_with(group.config(1), store);
    let restore = |store| Node::restore_with(group.config(3), group.directory(1), store);
    for (result, expected) in [
        (open(store(&group, 9)).await, "lacks the state"),
        (restore(store(&group, 9)).await, "lacks the state"),
        (open(store(&other, 1)).await, "does not match"),
        (restore(store(&other, 1)).await, "does not match"),
        (
            Node::join_with(group.config(2), store(&group, 1)).await,
            "does not match",
        ),
    ] {
        let message = result.unwrap_err().to_string();
        assert!(message.contains(expected), "{message}");
    }
    assert_eq!(store(&other, 1).revision, 2);
    restore(store(&group, 1))
        .await
        .unwrap()
        .close()
        .await
        .unwrap();
    // The snapshot of the restore has every write.
    let rebuilt = Node::open_with(group.config(3), store(&group, 9)).await;
    assert_eq!(keys(&rebuilt.unwrap()).await, "ab");
}

#[tokio::test]
async fn a_bookmark_that_a_rollback_has_left_behind_is_ignored() {
    let group = Group::empty();
    let node = filled(&group).await;
    node.checkpoint().await.unwrap();
    node.close().await.unwrap();
    // Version 0.4.0 knows neither the bookmark nor this field.
    let bookmark = store(&group, 1).state_bookmark().unwrap().unwrap();
    let roster = group.directory(1).join("node.json");
    let fields = std::fs::read_to_string(&roster).unwrap();
    std::fs::write(roster, fields.replace("durableState", "unknown")).unwrap();
    let cleared = |number| {
        let mut store = store(&group, number);
        store.commit_state(&bookmark).unwrap();
        store
    };
    let restored = Node::restore_with(group.config(3), group.directory(1), cleared(8)).await;
    assert_eq!(keys(&restored.unwrap()).await, "ab");
    let opened = Node::open_with(group.config(1), cleared(9)).await;
    assert_eq!(keys(&opened.unwrap()).await, "ab");
}

#[tokio::test]
async fn a_database_writes_a_snapshot_for_a_backup() {
    let group = Group::empty();
    filled(&group)
        .await
        .backup(group.directory(100))
        .await
        .unwrap();
    let restored =
        Node::restore_with(group.config(3), group.directory(100), store(&group, 3)).await;
    assert_eq!(keys(&restored.unwrap()).await, "ab");
}

#[tokio::test]
async fn a_database_writes_a_snapshot_for_a_new_member() {
    let group = Group::empty();
    let leader = filled(&group).await;
    group.switch.plug(1, Some(leader.local_addr()));
    let member = Node::join_with(group.config(2), store(&group, 2))
        .await
        .unwrap();
    leader.add_learner(NodeId(2)).await.unwrap();
    assert_eq!(put(&member, "c").await, 3);
    assert_eq!(keys(&member).await, "abc");

    wait_for(&leader, |it| it.followers[0].lag == Some(0)).await;
    let text = metrics(&leader);
    assert!(text.contains(r#"lag_entries{peer="2"} "#), "{text}");
    for zero in ["log_bytes 0.0\n", "seconds_count 0\n", "8.192\"} 0\n"] {
        assert!(!text.contains(zero), "{text}");
    }
}

#[tokio::test]
async fn a_database_with_data_but_no_bookmark_is_refused_and_unchanged() {
    let group = Group::empty();
    let node = filled(&group).await;
    node.backup(group.directory(100)).await.unwrap();
    node.close().await.unwrap();
    for (number, name) in [(8, "values"), (9, "customers")] {
        let table = TableDefinition::<&str, &str>::new(name);
        let file = group.directory(number).with_extension("redb");
        let database = Database::create(&file).unwrap();
        let transaction = database.begin_write().unwrap();
        transaction
            .open_table(table)
            .unwrap()
            .insert("ada", "1")
            .unwrap();
        transaction.commit().unwrap();
        drop(database);

        let used = || store(&group, number);
        for result in [
            Node::create_with(group.config(2), [NodeId(2)], used()).await,
            Node::join_with(group.config(2), used()).await,
            Node::restore_with(group.config(2), group.directory(100), used()).await,
            Node::open_with(group.config(1), used()).await,
        ] {
            let message = result.unwrap_err().to_string();
            assert!(message.contains("data but no bookmark"), "{message}");
        }
        assert!(!group.directory(2).exists());
        let database = Database::open(&file).unwrap();
        let view = database.begin_read().unwrap();
        assert_eq!(view.list_tables().unwrap().count(), 1);
        assert!(
            view.open_table(table)
                .unwrap()
                .get("ada")
                .unwrap()
                .is_some()
        );
    }
}

/// A durable store. Each command and each commit waits for a message, and fails if its channel is closed.
struct Hanging {
    commands: mpsc::Receiver<()>,
    commits: mpsc::Receiver<()>,
}

impl Hanging {
    fn without_commands(commits: mpsc::Receiver<()>) -> Self {
        let (_, commands) = mpsc::channel();
        Self { commands, commits }
    }
}

impl StateStore for Hanging {
    type Command = ();
    type Reply = ();

    fn apply_command(&mut self, (): (), _: Context) -> io::Result<()> {
        self.commands.recv().map_err(io::Error::other)
    }

    fn state_bookmark(&self) -> io::Result<Option<Vec<u8>>> {
        Ok(Some(Vec::new()))
    }

    fn commit_state(&mut self, bookmark: &[u8]) -> io::Result<()> {
        if bookmark.is_empty() {
            return Ok(());
        }
        self.commits.recv().map_err(io::Error::other)
    }

    fn is_empty(&self) -> io::Result<bool> {
        Ok(true)
    }

    fn clear_state(&mut self) -> io::Result<()> {
        Ok(())
    }

    fn write_state(&self, _: &mut dyn Write) -> io::Result<()> {
        unreachable!("there is no snapshot")
    }

    fn restore_state(&mut self, _: &mut dyn Read) -> io::Result<()> {
        unreachable!("there is no snapshot")
    }
}

#[tokio::test]
async fn close_reports_that_its_commit_has_failed() {
    let (group, (_, answers)) = (Group::empty(), mpsc::channel());
    let node = Node::create_with(
        group.config(1),
        [NodeId(1)],
        Hanging::without_commands(answers),
    )
    .await
    .unwrap();
    wait_for(&node, |it| it.applied_index > 0).await;
    let reason = node.close().await.unwrap_err().to_string();
    assert!(reason.contains("cannot commit"), "{reason}");
}

#[tokio::test]
async fn progress_within_one_entry_ends_a_stall() {
    let group = Group::empty();
    let (disk, commits) = mpsc::channel();
    let (finish, commands) = mpsc::channel();
    (0..100).for_each(|_| disk.send(()).unwrap());
    let node = Node::create_with(group.config(1), [NodeId(1)], Hanging { commands, commits })
        .await
        .unwrap();
    finish.send(()).unwrap();
    node.propose(()).await.unwrap();
    let before = node.status().applied_index;
    let recovery = async {
        wait_for(&node, |it| it.commit_index > before && it.disk_stall.0 > 0).await;
        finish.send(()).unwrap();
        wait_for(&node, |it| it.disk_stall.0 == 0).await;
        let applied = node.status().applied_index;
        finish.send(()).unwrap();
        applied
    };
    let (first, second, applied) = tokio::join!(node.propose(()), node.propose(()), recovery);
    first.and(second).unwrap();
    assert_eq!(applied, before);
}

#[tokio::test]
async fn a_long_read_stops_no_writes_on_another_node() {
    let group = Group::empty();
    let leader = filled(&group).await;
    group.switch.plug(1, Some(leader.local_addr()));
    let follower = Node::join_with(group.config(2), store(&group, 2))
        .await
        .unwrap();
    leader.add_voter(NodeId(2)).await.unwrap();

    let ((started, has_started), (finish, finishes)) = (oneshot::channel(), mpsc::channel());
    let read = follower.read(move |_| {
        started.send(()).unwrap();
        finishes.recv().unwrap();
    });
    let write = async {
        has_started.await.unwrap();
        put(&leader, "c").await;
        // Longer than the three seconds after which a waiting command counts as hung.
        tokio::time::sleep(Duration::from_secs(4)).await;
        let written = leader.propose(("d".into(), "1".into())).await;
        let stall = follower.status().disk_stall;
        finish.send(()).unwrap();
        (written, stall)
    };
    let (read, (written, stall)) = tokio::join!(read, write);
    read.unwrap();
    assert_eq!((written.unwrap(), stall.as_secs()), (4, 0));
    assert_eq!(keys(&follower).await, "abc");
}

#[tokio::test]
async fn a_leader_whose_read_hangs_hands_over() {
    let group = Group::empty();
    let leader = filled(&group).await;
    group.switch.plug(1, Some(leader.local_addr()));
    let follower = Node::join_with(group.config(2), store(&group, 2))
        .await
        .unwrap();
    group.switch.plug(2, Some(follower.local_addr()));
    leader.add_voter(NodeId(2)).await.unwrap();

    let ((started, has_started), (finish, finishes)) = (oneshot::channel(), mpsc::channel());
    let patient = leader.with_timeout(Duration::from_secs(600));
    let read = patient.read(move |_| {
        started.send(()).unwrap();
        finishes.recv().unwrap();
    });
    let handover = async move {
        has_started.await.unwrap();
        put(&follower, "c").await;
        wait_for(&follower, |it| it.leader == Some(NodeId(2))).await;
        finish.send(()).unwrap();
    };
    let (read, ()) = tokio::join!(read, handover);
    read.unwrap();
}

#[tokio::test]
async fn a_node_whose_database_hangs_can_be_closed() {
    let (group, (_disk, answers)) = (Group::empty(), mpsc::channel());
    let config = group.config(1).snapshot_bytes(1);
    let node = Node::create_with(config, [NodeId(1)], Hanging::without_commands(answers))
        .await
        .unwrap();
    wait_for(&node, |it| it.disk_stall.0 > 0).await;
    assert!(!metrics(&node).contains("stall_seconds 0.0\n"));
    let reason = eventually(node.close()).await.unwrap_err().to_string();
    assert!(reason.contains("the disk hangs"), "{reason}");
}

#[tokio::test]
async fn a_failing_store_stops_its_node_and_is_released() {
    struct Broken(Arc<str>, Cell<bool>);

    impl StateStore for Broken {
        type Command = ();
        type Reply = ();

        fn apply_command(&mut self, (): (), _: Context) -> io::Result<()> {
            Err(io::Error::other(&*self.0))
        }

        fn is_empty(&self) -> io::Result<bool> {
            Ok(true)
        }

        fn clear_state(&mut self) -> io::Result<()> {
            Ok(())
        }

        fn write_state(&self, _: &mut dyn Write) -> io::Result<()> {
            // Only the first state can be written.
            if self.1.replace(true) {
                return Err(io::Error::other(&*self.0));
            }
            Ok(())
        }

        fn restore_state(&mut self, _: &mut dyn Read) -> io::Result<()> {
            unreachable!("there is no snapshot")
        }
    }

    let (group, message) = (Group::empty(), Arc::from("a page is unreadable"));
    let store = Broken(Arc::clone(&message), Cell::new(false));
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
