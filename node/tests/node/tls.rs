//! Encrypted connections. The test needs the program `openssl`.

use std::process::Command;

use quorate_node::{Node, NodeId, StartError};

use crate::support::{Group, Store, get, put};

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
    assert!(matches!(invalid, Err(StartError::Tls(_))));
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
    assert!(get(&follower, "a").await == Some(value));
}
