//! Creating, opening and closing a node.

use std::assert_matches;
use std::fs;
use std::os::unix::fs::MetadataExt;

use quorate_node::{Config, Node, NodeId, OpenError, Refusal, StartError, Stop};

use crate::support::{Group, SECRET, SHORT, Store, eventually, get, put, wait_for};

fn rejection(result: Result<Node<Store>, StartError>) -> OpenError {
    match result {
        Err(StartError::Rejected { reason, .. }) => reason,
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn creating_over_an_existing_node_is_refused() {
    let mut group = Group::new(1).await;
    group.node(1).propose(put("a", "1")).await.unwrap();
    group.close(1).await;
    let created = Node::create(group.config(1), [NodeId(1)]).await;
    assert_eq!(rejection(created), OpenError::AlreadyCreated);
    let joined = Node::join(group.config(1)).await;
    assert_eq!(rejection(joined), OpenError::AlreadyCreated);
    assert_eq!(get(&group.open(1).await, "a").await.unwrap(), "1");
}

#[tokio::test]
async fn opening_creates_and_removes_nothing_in_a_wrong_directory() {
    let group = Group::empty();
    let open = async || rejection(Node::open(group.config(1)).await);
    assert_eq!(open().await, OpenError::NotCreated);
    assert!(!group.directory(1).exists());

    fs::create_dir_all(group.directory(1)).unwrap();
    fs::write(group.directory(1).join("new-1"), "").unwrap();
    assert_eq!(open().await, OpenError::NotCreated);
    assert_eq!(fs::read_dir(group.directory(1)).unwrap().count(), 1);
}

#[tokio::test]
async fn opening_removes_only_unfinished_files() {
    let mut group = Group::new(1).await;
    group.close(1).await;
    let files = ["new-incoming-7", "new-notes"].map(|name| group.directory(1).join(name));
    for file in &files {
        fs::write(file, "").unwrap();
    }
    group.open(1).await;
    assert_eq!(files.map(|file| file.exists()), [false, true]);
}

#[tokio::test]
async fn a_directory_is_locked_until_its_node_has_stopped() {
    let group = Group::empty();
    let node = Node::<Store>::create(group.config(1), [NodeId(1)]).await;
    let node = node.unwrap();
    let second = Node::<Store>::open(group.config(1)).await;
    assert_matches!(second, Err(StartError::DirectoryInUse(_)));

    // Dropping the last handle stops the node.
    let mut status = node.watch();
    drop(node);
    eventually(status.wait_for(|_| false)).await.unwrap_err();
    Node::<Store>::open(group.config(1)).await.unwrap();
}

#[tokio::test]
async fn bad_settings_are_reported() {
    let group = Group::new(1).await;
    let short = Config::new(NodeId(2), group.directory(2), "short");
    let short = Node::<Store>::join(short).await;
    assert_matches!(short, Err(StartError::ShortSecret));

    let taken = group.node(1).local_addr();
    assert!(taken.ip().is_loopback());
    let taken = Node::<Store>::join(group.config(2).listen(taken.to_string())).await;
    assert_matches!(taken, Err(StartError::Listen { .. }));

    let no_voters = Node::create(group.config(2), []).await;
    assert_eq!(rejection(no_voters), OpenError::NotAFounder(NodeId(2)));
    Node::<Store>::join(group.config(2)).await.unwrap();
}

#[test]
fn debug_output_hides_the_secret() {
    let text = format!("{:?}", Config::new(NodeId(1), "data", SECRET));
    assert!(!text.contains(SECRET) && !text.contains(&format!("{:?}", SECRET.as_bytes())));
}

#[tokio::test]
async fn a_node_that_is_created_again_after_losing_its_disk_is_excluded() {
    let mut group = Group::new(3).await;
    group.close(3).await;
    fs::remove_dir_all(group.directory(3)).unwrap();
    let node = Node::<Store>::create(group.config(3), [1, 2, 3].map(NodeId)).await;
    let reason = eventually(node.unwrap().closed()).await;
    assert_matches!(reason, Stop::Excluded(_), "{reason}");
}

#[tokio::test]
async fn the_files_are_private_and_deleting_them_stops_the_node() {
    let group = Group::new(1).await;
    let (node, directory) = (group.node(1), group.directory(1));
    node.propose(put("a", "1")).await.unwrap();
    for name in [".", "journal", "node.json"] {
        assert_eq!(directory.join(name).metadata().unwrap().mode() & 0o077, 0);
    }
    fs::remove_dir_all(directory).unwrap();
    node.propose(put("a", "2")).await.unwrap_err();
    assert_matches!(node.closed().await, Stop::Storage(_));
}

#[tokio::test]
async fn the_file_mode_applies_to_the_node_and_its_backups() {
    let group = Group::empty();
    let node = Node::<Store>::create(group.config(1).file_mode(0o640), [NodeId(1)])
        .await
        .unwrap();
    node.checkpoint().await.unwrap();
    node.backup(group.directory(2)).await.unwrap();
    node.close().await.unwrap();
    for directory in [1, 2].map(|id| group.directory(id)) {
        assert_eq!(directory.metadata().unwrap().mode() & 0o777, 0o750);
        for file in fs::read_dir(directory).unwrap() {
            assert_eq!(file.unwrap().metadata().unwrap().mode() & 0o777, 0o640);
        }
    }
}

#[tokio::test]
async fn a_rollback_needs_a_lowered_version() {
    let group = Group::empty();
    let config = |version| group.config(1).version(version);
    let node = Node::<Store>::create(config(2), [NodeId(1)]).await.unwrap();
    wait_for(&node, |it| it.version == 2).await;
    node.propose(put("a", "1")).await.unwrap();
    node.close().await.unwrap();
    assert_matches!(
        rejection(Node::open(config(1)).await),
        OpenError::Outdated(_)
    );
    let node = Node::<Store>::open(config(2)).await.unwrap();
    node.lower_version(1).await.unwrap();
    node.close().await.unwrap();
    let node = Node::open(config(1)).await.unwrap();
    assert_eq!(get(&node, "a").await.unwrap(), "1");
}

#[tokio::test]
async fn a_node_that_was_never_added_answers_no_local_read() {
    let mut group = Group::empty();
    let node = group.join(1).await.with_timeout(SHORT);
    assert_eq!(
        node.read_local(|_| ()).await,
        Err(Refusal::NotLoaded.into())
    );
}
