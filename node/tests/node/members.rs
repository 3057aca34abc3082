//! Membership changes and leadership.

use std::assert_matches;
use std::time::Duration;

use quorate_node::{Config, Error, Node, NodeId, Refusal, Stop};

use crate::support::{ELECTION_TIMEOUT, Group, SECRET, Store, eventually, get, put, wait_for};

#[tokio::test]
async fn a_failed_member_is_replaced_by_a_node_that_dials_in() {
    let mut group = Group::new(3).await;
    group.node(1).propose(put("a", "1")).await.unwrap();
    group.close(3).await;
    let new = group.join(4).await;
    wait_for(&new, |it| it.connected.len() == 2).await;
    let replace = async |leader: Node<Store>| leader.replace_member(NodeId(3), NodeId(4)).await;
    group.on_leader(replace).await.unwrap();

    // The new node is now needed for a majority.
    group.close(1).await;
    assert_eq!(new.propose(put("a", "2")).await.unwrap().unwrap(), "1");
    assert_eq!(new.status().membership.voters(), [1, 2, 4].map(NodeId));

    let reuse = group.on_leader(async |it| it.add_voter(NodeId(3)).await);
    let reuse = reuse.await;
    assert_matches!(reuse, Err(Error::Refused(Refusal::Excluded(_))));
}

#[tokio::test]
async fn a_removed_leader_stops_and_the_others_continue() {
    let group = Group::new(3).await;
    let leader = group.leader().await;
    let id = leader.status().id;
    let removal = group.on_leader(async |it| it.remove_member(id).await);
    removal.await.unwrap();
    let reason = eventually(leader.closed()).await;
    group.switch.plug(id.0, None);
    assert_matches!(reason, Stop::Excluded(_), "{reason}");
    group
        .node(id.0 % 3 + 1)
        .propose(put("a", "1"))
        .await
        .unwrap();
}

#[tokio::test]
async fn leadership_is_transferred_on_request_and_on_close() {
    let mut group = Group::empty();
    let config = group.config(1).election_timeout(Duration::from_secs(1));
    let founder = group.insert(Node::create(config, [NodeId(1)]).await.unwrap());
    // The election timers of the other nodes cannot fire during this test, so only a transfer makes one of them lead.
    for id in 2..=5 {
        let config = group.config(id).election_timeout(Duration::from_secs(3600));
        let node = group.insert(Node::join(config).await.unwrap());
        wait_for(&node, |it| it.connected.len() as u64 == id - 1).await;
        group.leader().await.add_voter(NodeId(id)).await.unwrap();
    }
    founder.transfer_leadership(NodeId(2)).await.unwrap();
    let refused = group.node(3).add_learner(NodeId(6)).await;
    assert_matches!(refused, Err(Error::Refused(_)));
    group.close(1).await;

    for id in 2..=5 {
        group.node(id).propose(put("a", "1")).await.unwrap();
    }
    group.close(2).await;
    assert_eq!(get(&group.node(3), "a").await.unwrap(), "1");
}

#[tokio::test]
async fn members_learn_addresses_and_versions_and_keep_them_over_a_restart() {
    let group = Group::empty();
    let config = |id, version| {
        Config::new(NodeId(id), group.directory(id), SECRET)
            .election_timeout(ELECTION_TIMEOUT)
            .version(version)
    };
    let leader = Node::<Store>::create(config(1, 6), [NodeId(1)])
        .await
        .unwrap();
    wait_for(&leader, |it| it.group.is_some()).await;
    let join = async |id, version| {
        let peers = [(NodeId(1), leader.local_addr().to_string())];
        let node = Node::<Store>::join(config(id, version).peers(peers)).await;
        leader.add_learner(NodeId(id)).await.unwrap();
        node.unwrap()
    };
    let (second, third) = (join(2, 8).await, join(3, 6).await);
    wait_for(&third, |it| it.connected.len() == 2).await;
    wait_for(&second, |it| it.version == 6).await;
    // A learner is added before it has stored anything, and this one restarts on a new port without any peers.
    wait_for(&third, |it| it.version == 6).await;
    third.read(|_| ()).await.unwrap();
    third.close().await.unwrap();
    let third = Node::<Store>::open(config(3, 8)).await.unwrap();
    third.read(|_| ()).await.unwrap();
    leader.close().await.unwrap();
    let leader = Node::<Store>::open(config(1, 7)).await.unwrap();
    wait_for(&second, |it| it.version == 7).await;

    let same = leader.replace_member(NodeId(2), NodeId(2)).await;
    assert_eq!(same, Err(Refusal::SameMember(NodeId(2)).into()));
}
