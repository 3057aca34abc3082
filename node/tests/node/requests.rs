//! Commands, sessions and reads, and how they fail.

use std::assert_matches;

use quorate_node::{Error, Node, NodeId, Refusal, Uncertainty};
use tokio::task::JoinSet;

use crate::support::{Group, SHORT, Store, get, put, wait_for};

#[tokio::test]
async fn commands_from_all_nodes_are_applied_once_while_leaders_change() {
    let group = Group::new(3).await;
    let mut clients = JoinSet::new();
    for client in 0..30 {
        let node = group.node(client % 3 + 1);
        clients.spawn(async move {
            for number in 0..10 {
                let value = (10 * client + number).to_string();
                node.propose(put("a", &value)).await.unwrap();
            }
        });
    }
    let leader = group.leader().await;
    let NodeId(id) = wait_for(&leader, |it| it.applied_index > 8).await.id;
    group.switch.isolate(Some(id));
    clients.join_next().await.unwrap().unwrap();
    group.switch.isolate(None);
    clients.join_all().await;

    let state = group.node(1).read(Store::clone).await.unwrap();
    let mut written: Vec<u64> = state.written.iter().map(|it| it.parse().unwrap()).collect();
    written.sort_unstable();
    assert_eq!(written, (0..300).collect::<Vec<_>>());
    for id in [2, 3] {
        assert_eq!(group.node(id).read(Store::clone).await.unwrap(), state);
    }
}

#[tokio::test]
async fn a_call_with_an_unknown_outcome_can_be_repeated_on_another_node() {
    let mut group = Group::new(3).await;
    let session = group.node(1).open_session().await.unwrap();
    let leader = group.leader().await;
    let NodeId(id) = leader.status().id;
    group.switch.isolate(Some(id));
    let impatient = leader.with_timeout(SHORT);
    let error = impatient.call(session, 1, put("a", "1")).await.unwrap_err();
    assert_matches!(error, Error::Unknown(_), "{error}");
    assert!(!error.had_no_effect());
    group.switch.isolate(None);
    group.close(id).await;

    for other in (1..=3).filter(|other| *other != id) {
        let node = group.node(other);
        assert_eq!(node.call(session, 1, put("a", "1")).await, Ok(None));
        assert_eq!(node.read(|it| it.written.len()).await, Ok(1));
    }
}

#[tokio::test]
async fn a_refused_command_never_runs() {
    let mut group = Group::empty();
    let voters = [1, 2].map(NodeId);
    let node = group.insert(Node::create(group.config(1), voters).await.unwrap());
    let error = node.with_timeout(SHORT).propose(put("a", "1")).await;
    let missing = vec![NodeId(2)];
    assert_eq!(error, Err(Refusal::MissingFounders { missing }.into()));
    assert!(error.unwrap_err().had_no_effect());

    group.insert(Node::create(group.config(2), voters).await.unwrap());
    let large = node.propose(put("a", &"x".repeat(16 << 20))).await;
    assert_matches!(large, Err(Error::Refused(Refusal::TooLarge { .. })));
    node.propose(put("b", "2")).await.unwrap();
    assert_eq!(get(&node, "a").await, None);
}

#[tokio::test]
async fn closing_ends_every_request_of_a_node_without_a_quorum() {
    let group = Group::new(3).await;
    let leader = group.leader().await;
    leader.propose(put("a", "1")).await.unwrap();
    group.switch.isolate(Some(leader.status().id.0));
    let (command, read, closed) = tokio::join!(
        biased;
        leader.propose(put("a", "2")),
        async {
            wait_for(&leader, |it| it.connected.is_empty()).await;
            leader.read(|_| ()).await
        },
        async {
            wait_for(&leader, |it| it.leader.is_none()).await;
            leader.close().await
        },
    );
    assert_eq!(command, Err(Uncertainty::Stopped.into()));
    assert_eq!(read, Err(Refusal::Stopped.into()));
    assert_eq!(closed, Ok(()));
    let late = leader.propose(put("a", "3")).await;
    assert_eq!(late, Err(Refusal::Stopped.into()));
}

#[tokio::test]
async fn a_full_queue_refuses_requests() {
    let group = Group::empty();
    let node = Node::<Store>::join(group.config(1).max_requests(2)).await;
    let node = node.unwrap().with_timeout(SHORT);
    let propose = || node.propose(put("a", "1"));
    let (first, second, third) = tokio::join!(biased; propose(), propose(), propose());
    let expected = [Refusal::NoLeader, Refusal::NoLeader, Refusal::QueueFull];
    assert_eq!([first, second, third], expected.map(|it| Err(it.into())));
}

#[tokio::test]
async fn closing_finishes_the_commands_in_flight() {
    let group = Group::empty();
    let config = group
        .config(1)
        .election_timeout(std::time::Duration::from_secs(1));
    let node = Node::<Store>::create(config, [NodeId(1)]).await.unwrap();
    node.propose(put("a", "1")).await.unwrap();
    let results = tokio::join!(biased; node.propose(put("a", "2")), node.close(), node.propose(put("a", "3")));
    assert_eq!(
        results,
        (Ok(Some("1".into())), Ok(()), Err(Refusal::Stopped.into()))
    );
}

#[tokio::test]
async fn a_node_waits_for_a_condition_and_reads_locally_without_a_majority() {
    let mut group = Group::new(2).await;
    let (node, other) = (group.node(1), group.node(2));
    let has_key = |store: &Store| store.values.contains_key("a");
    assert_eq!(
        node.with_timeout(SHORT).wait_for(has_key).await,
        Err(Error::ConditionNotMet)
    );
    assert_eq!(
        tokio::join!(node.wait_for(has_key), other.propose(put("a", "1"))),
        (Ok(()), Ok(None))
    );
    group.close(2).await;
    assert_eq!(node.read_local(has_key).await, Ok(true));
}
