//! Backups, and new groups that start from them.

use std::assert_matches;
use std::fs;

use quorate_node::{Error, Node, NodeId, StartError, Uncertainty};

use crate::support::{Command, Group, Store, get, put};

#[tokio::test]
async fn a_restored_group_has_the_backup_and_refuses_old_members_and_sessions() {
    for has_snapshot in [false, true] {
        let mut group = Group::new(2).await;
        let (node, backup) = (group.node(1), group.directory(100));
        let session = node.open_session().await.unwrap();
        node.call(session, 1, put("a", "1")).await.unwrap();
        if has_snapshot {
            group.node(2).checkpoint().await.unwrap();
        }
        node.propose(put("a", "2")).await.unwrap();
        group.node(2).backup(&backup).await.unwrap();
        assert_matches!(node.backup(&backup).await, Err(Error::Backup(_)));
        node.propose(put("a", "after")).await.unwrap();
        group.close(1).await;
        Node::<Store>::open(group.config(100)).await.unwrap_err();
        Node::<Store>::restore(group.config(1), &backup)
            .await
            .unwrap_err();
        fs::remove_dir_all(group.directory(1)).unwrap();
        let running = Node::<Store>::restore(group.config(1), group.directory(2)).await;
        assert_matches!(running, Err(StartError::DirectoryInUse(_)));

        let restored = group.insert(Node::restore(group.config(1), &backup).await.unwrap());
        group.switch.wait_for_redials().await;
        let stale = restored.call(session, 2, put("a", "stale")).await;
        assert_matches!(stale, Err(Error::Unknown(Uncertainty::Session(_))));
        let joined = group.join(3).await;
        restored.add_voter(NodeId(3)).await.unwrap();
        assert_eq!(joined.read(Store::clone).await.unwrap().written, ["1", "2"]);
        assert_ne!(joined.status().group, node.status().group);
    }
}

#[tokio::test]
async fn a_damaged_backup_is_refused() {
    let group = Group::new(1).await;
    let (node, backup) = (group.node(1), group.directory(100));
    node.checkpoint().await.unwrap();
    node.propose(put("a", &"x".repeat(1_000))).await.unwrap();
    node.backup(&backup).await.unwrap();
    for path in fs::read_dir(&backup).unwrap().map(|it| it.unwrap().path()) {
        let intact = fs::read(&path).unwrap();
        let mut flipped = intact.clone();
        flipped[intact.len() / 2] ^= 1;
        for damaged in [&flipped, &intact[..intact.len() / 2]] {
            fs::write(&path, damaged).unwrap();
            let error = Node::<Store>::restore(group.config(2), &backup)
                .await
                .unwrap_err();
            assert_matches!(error, StartError::Rejected { directory, .. } if directory == backup);
        }
        fs::write(&path, intact).unwrap();
    }
    Node::<Store>::restore(group.config(2), &backup)
        .await
        .unwrap();
}

#[tokio::test]
async fn a_restore_up_to_an_index_escapes_a_command_that_stops_every_node() {
    let group = Group::new(1).await;
    let (node, source) = (group.node(1), group.directory(1));
    node.propose(put("a", "1")).await.unwrap();
    let last = node.status().applied_index;
    node.propose(Command::Panic).await.unwrap_err();
    node.closed().await;
    Node::<Store>::restore(group.config(2), &source)
        .await
        .unwrap_err();
    let restored = Node::restore(group.config(2).restore_up_to(last), &source)
        .await
        .unwrap();
    assert_eq!(get(&restored, "a").await.unwrap(), "1");
    assert!(restored.status().applied_index > node.status().commit_index + 1_000_000);
}
