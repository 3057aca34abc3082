//! Which connections a node accepts, and how it recovers from broken ones.

use std::time::Duration;

use quorate_node::{Config, Node, NodeId};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::support::{ELECTION_TIMEOUT, Group, SECRET, Store, eventually, get, put, wait_for};

/// Lets a stranger dial node 1 several times, and checks that neither admits the other.
async fn assert_refused(group: &Group, stranger: &Node<Store>) {
    let nodes = [group.node(1), stranger.clone()];
    let address = group.switch.route(2, 1);
    stranger.add_peer(NodeId(1), address).await;
    tokio::select! {
        () = group.switch.wait_for_redials() => {}
        _ = wait_for(&nodes[0], |it| !it.connected.is_empty()) => panic!("the stranger was admitted"),
        _ = wait_for(&nodes[1], |it| !it.connected.is_empty()) => panic!("the stranger has connected"),
    }
}

fn without_peers(group: &Group, secret: &str) -> Config {
    Config::new(NodeId(2), group.directory(2), secret)
        .advertise("")
        .election_timeout(ELECTION_TIMEOUT)
}

#[tokio::test]
async fn a_node_with_another_secret_is_refused() {
    let group = Group::new(1).await;
    let stranger = Node::join(without_peers(&group, "the secret of a stranger")).await;
    assert_refused(&group, &stranger.unwrap()).await;
}

#[tokio::test]
async fn a_node_of_another_group_is_refused() {
    let group = Group::new(1).await;
    let stranger = Node::create(without_peers(&group, SECRET), [1, 2].map(NodeId)).await;
    assert_refused(&group, &stranger.unwrap()).await;
}

#[tokio::test]
async fn a_peer_can_be_added_at_run_time() {
    let group = Group::new(1).await;
    let new = Node::<Store>::join(without_peers(&group, SECRET)).await;
    let (leader, new) = (group.node(1), new.unwrap());
    group.switch.plug(2, Some(new.local_addr()));
    leader.add_peer(NodeId(2), group.switch.route(1, 2)).await;
    leader.add_voter(NodeId(2)).await.unwrap();
    assert_eq!(new.propose(put("a", "1")).await, Ok(None));
}

#[tokio::test]
async fn clients_of_another_protocol_do_not_keep_peers_out() {
    let mut group = Group::new(1).await;
    let address = group.node(1).local_addr();
    let mut browser = TcpStream::connect(address).await.unwrap();
    browser.write_all(b"GET / HT").await.unwrap();
    let closed = eventually(browser.read_to_end(&mut Vec::new())).await;
    assert_eq!(closed.unwrap(), 56, "only the hello is sent");

    let mut idle = Vec::new();
    for _ in 0..70 {
        idle.push(TcpStream::connect(address).await.unwrap());
    }
    wait_for(&group.join(2).await, |it| it.connected == [NodeId(1)]).await;
}

#[tokio::test]
async fn silent_connections_are_replaced() {
    let group = Group::new(2).await;
    group.switch.silence();
    group.node(1).propose(put("a", "1")).await.unwrap();
    assert_eq!(get(&group.node(2), "a").await.unwrap(), "1");
}

#[tokio::test]
async fn the_secret_is_rotated_one_node_at_a_time() {
    const NEW: &str = "the next secret of the tests";
    let mut group = Group::new(2).await;
    for (own, accepted) in [(SECRET, NEW), (NEW, SECRET), (NEW, NEW)] {
        for id in [2, 1] {
            group.close(id).await;
            let config = group.config_with_secret(id, own).accept_secret(accepted);
            let node = group.insert(Node::open(config).await.unwrap());
            node.propose(put("a", "1")).await.unwrap();
        }
    }
    assert_eq!(group.node(2).read(|it| it.written.len()).await, Ok(6));
}

#[tokio::test]
async fn followers_that_never_time_out_replace_a_leader_whose_connections_close() {
    let mut group = Group::empty();
    for id in 1..=3 {
        let timeout = Duration::from_secs(if id == 1 { 1 } else { 3_600 });
        let config = group.config(id).election_timeout(timeout);
        group.insert(Node::create(config, [1, 2, 3].map(NodeId)).await.unwrap());
    }
    for id in [2, 3] {
        wait_for(&group.node(id), |it| it.connected.len() == 2).await;
        group.node(id).propose(put("a", "1")).await.unwrap();
    }
    group.switch.isolate(Some(1));
    group.node(2).propose(put("a", "2")).await.unwrap();
    wait_for(&group.node(2), |it| it.leader > Some(NodeId(1))).await;
    assert_eq!(get(&group.node(3), "a").await.as_deref(), Some("2"));
}
