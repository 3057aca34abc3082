//! Data directories that releases wrote open with their state, sessions and members.
//!
//! Each folder here has a directory for each node, and the IDs of two sessions. The snapshot holds the first round of
//! commands, and the journal the second. In a group of three, node 3 was then made a learner.
//! `QUORATE_RELEASE=NAME` adds the directory that is written today.

mod shop;

use std::path::Path;
use std::{env, fs};

use quorate_node::{Config, Node, NodeId, SessionId, StateMachine as _};

use self::shop::{Shop, rounds, take_ticket};
use crate::support::{ELECTION_TIMEOUT, PATIENCE, SECRET, eventually, wait_for};

const STORED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/node/stored");
const SESSIONS: &str = "sessions.txt";

#[tokio::test]
async fn the_directories_of_every_release_open() {
    let mut opened = 0;
    for entry in fs::read_dir(STORED).unwrap() {
        let folder = entry.unwrap().path();
        if folder.is_dir() {
            println!("{}", folder.display());
            check(&folder).await;
            opened += 1;
        }
    }
    assert!(opened >= 2);
}

#[tokio::test]
async fn the_directory_of_this_version_opens() {
    let folder = tempfile::tempdir().unwrap();
    let node = Node::<Shop>::create(config(folder.path(), 1, &[]), [NodeId(1)]).await;
    let node = node.unwrap();
    let mut sessions = Vec::new();
    for round in rounds() {
        for command in round {
            // One command is meant to fail.
            let _ = node.propose(command).await.unwrap();
        }
        let session = node.open_session().await.unwrap();
        node.call(session, 1, take_ticket()).await.unwrap().unwrap();
        if sessions.is_empty() {
            node.checkpoint().await.unwrap();
        }
        sessions.push(session.0.to_string());
    }
    eventually(node.close()).await.unwrap();
    fs::write(folder.path().join(SESSIONS), sessions.join(" ") + "\n").unwrap();
    check(folder.path()).await;
    if let Ok(release) = env::var("QUORATE_RELEASE") {
        copy(folder.path(), &Path::new(STORED).join(release + "-alone"));
    }
}

async fn check(stored: &Path) {
    let folder = tempfile::tempdir().unwrap();
    copy(stored, folder.path());
    let mut expected = Shop::default();
    let replies = rounds().map(|round| {
        for command in round {
            let _ = expected.apply(command);
        }
        expected.apply(take_ticket())
    });

    let nodes = open(folder.path()).await;
    for node in &nodes {
        assert_eq!(node.read(Shop::clone).await.unwrap(), expected);
        let status = wait_for(node, |it| it.applied_index >= it.commit_index).await;
        assert!(status.snapshot_index > 0);
        assert_eq!(status.membership.voters().len(), nodes.len().min(2));
        assert_eq!(status.membership.learners().len(), nodes.len() / 3);
    }
    let sessions = fs::read_to_string(stored.join(SESSIONS)).unwrap();
    let sessions: Vec<_> = sessions.split_whitespace().collect();
    assert_eq!(sessions.len(), replies.len());
    for (session, reply) in sessions.into_iter().zip(replies) {
        let session = SessionId(session.parse().unwrap());
        // A repeated request gets its stored reply, and the next one is executed.
        let repeated = nodes[0].call(session, 1, take_ticket()).await;
        assert_eq!(repeated.unwrap(), reply);
        let next = nodes[0].call(session, 2, take_ticket()).await;
        assert_eq!(next.unwrap(), expected.apply(take_ticket()));
    }
    // The oldest directories have no group ID.
    wait_for(&nodes[0], |it| it.group.is_some()).await;
    close(nodes).await;

    // They must also open after this version has written to them.
    let reopened = open(folder.path()).await;
    assert_eq!(reopened[0].read(Shop::clone).await.unwrap(), expected);
    close(reopened).await;
}

async fn open(folder: &Path) -> Vec<Node<Shop>> {
    let mut nodes = Vec::new();
    for id in (1..=3).filter(|id| folder.join(id.to_string()).exists()) {
        nodes.push(Node::open(config(folder, id, &nodes)).await.unwrap());
    }
    nodes
}

async fn close(nodes: Vec<Node<Shop>>) {
    for node in nodes {
        eventually(node.close()).await.unwrap();
    }
}

/// A node dials those that are running. It advertises no address, so none is stored.
fn config(folder: &Path, id: u64, running: &[Node<Shop>]) -> Config {
    let address = |node: &Node<Shop>| (node.status().id, node.local_addr().to_string());
    Config::new(NodeId(id), folder.join(id.to_string()), SECRET)
        .peers(running.iter().map(address))
        .advertise("")
        .election_timeout(ELECTION_TIMEOUT)
        .request_timeout(PATIENCE)
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        if entry.path().is_dir() {
            copy(&entry.path(), &to.join(entry.file_name()));
        } else {
            fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
        }
    }
}
