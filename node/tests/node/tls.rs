//! Encrypted connections. The tests need the program `openssl`.

use std::assert_matches;
use std::process::Command;

use quorate_node::{Node, NodeId, StartError};

use crate::support::{Group, Store, eventually, get, put};

/// Returns a key and its self-signed certificate for 127.0.0.1.
fn certificate() -> Vec<u8> {
    let arguments = "req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=node \
        -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE";
    let output = Command::new("openssl").args(arguments.split(' ')).output();
    output.expect("install openssl").stdout
}

#[tokio::test]
async fn only_nodes_that_trust_the_certificate_connect() {
    let (mut group, own, other) = (Group::empty(), certificate(), certificate());
    let invalid = Node::<Store>::join(group.config(1).tls(&*own, "no key", &*own)).await;
    assert_matches!(invalid, Err(StartError::Tls(_)));
    let config = group.config(1).tls(&*own, &*own, &*own);
    let leader = group.insert(Node::create(config, [NodeId(1)]).await.unwrap());
    let value = "x".repeat(400_000);
    leader.propose(put("a", &value)).await.unwrap();
    leader.checkpoint().await.unwrap();

    for config in [group.config(2), group.config(2).tls(&*own, &*own, &*other)] {
        let refused = Node::<Store>::join(config).await.unwrap();
        group.switch.wait_for_redials().await;
        assert_eq!(refused.status().connected, []);
        refused.close().await.unwrap();
    }
    let follower = Node::join(group.config(2).tls(&*own, &*own, &*own))
        .await
        .unwrap();
    leader.add_voter(NodeId(2)).await.unwrap();
    assert_eq!(get(&follower, "a").await, Some(value));
}

#[tokio::test]
async fn a_node_checks_its_own_certificate_and_reloads_it() {
    let (mut group, old, new) = (Group::empty(), certificate(), certificate());
    let config = group.config(1).tls(&*old, &*old, &*old);
    let misnamed = Node::<Store>::join(config.clone().advertise("localhost:1")).await;
    assert_matches!(misnamed, Err(StartError::Tls(_)));
    let leader = group.insert(Node::create(config, [NodeId(1)]).await.unwrap());
    leader.set_tls(&*new, &*new, &*new).unwrap();
    for (key, authorities) in [(&*new, &*old), (&*old, &*new)] {
        leader.set_tls(&*old, key, authorities).unwrap_err();
    }
    let follower = Node::<Store>::join(group.config(2).tls(&*new, &*new, &*new)).await;
    leader
        .add_voter(follower.as_ref().unwrap().status().id)
        .await
        .unwrap();
}

#[tokio::test]
async fn a_certificate_of_an_unknown_authority_works_only_if_a_peer_accepts_it() {
    let mut group = Group::empty();
    let [first, second, wrong] = [(); 3].map(|()| certificate());
    let config = group.config(1).tls(&*first, &*first, &*second);
    let leader = group.insert(Node::create(config, [NodeId(1)]).await.unwrap());
    let config = |own: &[u8]| {
        group
            .config(2)
            .advertise(group.switch.route(1, 2))
            .tls(own, own, &*first)
    };
    let member = Node::<Store>::join(config(&second)).await.unwrap();
    leader.add_learner(NodeId(2)).await.unwrap();
    member.read(|_| ()).await.unwrap();
    member.close().await.unwrap();

    let member = Node::<Store>::open(config(&wrong)).await.unwrap();
    group.switch.plug(2, Some(member.local_addr()));
    group.switch.wait_for_redials().await;
    assert_eq!(member.status().connected, []);
    member.set_tls(&*second, &*second, &*first).unwrap();
    eventually(member.read(|_| ())).await.unwrap();
}

#[tokio::test]
async fn a_node_that_no_peer_dials_connects_once_it_can_verify_its_certificate() {
    let (mut group, right, wrong) = (Group::empty(), certificate(), certificate());
    let config = group.config(1).tls(&*right, &*right, &*right);
    let leader = group.insert(Node::create(config, [NodeId(1)]).await.unwrap());
    let config = |own: &[u8]| {
        let unplugged = group.switch.route(1, 2);
        group.config(2).advertise(unplugged).tls(own, own, &*right)
    };
    let member = Node::<Store>::join(config(&right)).await.unwrap();
    leader.add_learner(NodeId(2)).await.unwrap();
    member.read(|_| ()).await.unwrap();
    member.close().await.unwrap();

    let member = Node::<Store>::open(config(&wrong)).await.unwrap();
    member.set_tls(&*right, &*right, &*right).unwrap();
    eventually(member.read(|_| ())).await.unwrap();
}
