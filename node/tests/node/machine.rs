//! State machines that are slow, panic, differ or are out of date.

use std::assert_matches;

use quorate_node::{Error, Node, NodeId, OnDivergence, Refusal, Role, StateMachine, Stop};
use serde::{Deserialize, Serialize};

use crate::support::{Command, Gate, Group, SHORT, Store, eventually, get, put, wait_for};

#[tokio::test]
async fn the_group_keeps_committing_while_every_apply_is_stuck() {
    let group = Group::new(3).await;
    let (node, closed) = (group.node(1), Store::GATE.close().await);
    let (reply, ()) = tokio::join!(node.propose(Command::Wait), async {
        Store::GATE.wait_for_arrivals(3).await;
        let before = (1..=3).map(|id| group.node(id).status().commit_index).max();
        let session = tokio::spawn({
            let node = node.clone();
            async move { node.open_session().await }
        });
        for id in 1..=3 {
            wait_for(&group.node(id), |it| Some(it.commit_index) > before).await;
        }
        let read = eventually(node.with_timeout(SHORT).read(|_| ())).await;
        assert!(read.unwrap_err().had_no_effect());
        drop(closed);
        session.await.unwrap().unwrap();
    });
    assert_eq!(reply, Ok(None));
}

#[tokio::test]
async fn reads_behind_a_stuck_state_machine_end_and_are_bounded() {
    static GATE: Gate = Gate::new();
    let group = Group::empty();
    let node = Node::<Store>::create(group.config(1).max_requests(3), [NodeId(1)]).await;
    let (node, _closed) = (node.unwrap(), GATE.close().await);
    let (stuck, ()) = tokio::join!(node.read(|_| GATE.pass()), async {
        GATE.wait_for_arrivals(1).await;
        let impatient = node.with_timeout(SHORT);
        for expected in [
            Error::MachineBusy,
            Error::MachineBusy,
            Refusal::QueueFull.into(),
        ] {
            assert_eq!(eventually(impatient.read(|_| ())).await, Err(expected));
        }
        eventually(node.close()).await.unwrap();
    });
    assert_eq!(stuck, Err(Refusal::Stopped.into()));
    // The stuck thread does not keep the directory locked.
    Node::<Store>::open(group.config(1)).await.unwrap();
}

#[tokio::test]
async fn a_panic_in_apply_stops_the_node_and_ends_its_requests() {
    let node = Group::new(1).await;
    let node = node.node(1);
    let error = node.propose(Command::Panic).await.unwrap_err();
    assert!(!error.had_no_effect());
    let reason = eventually(node.closed()).await;
    assert_matches!(&reason, Stop::Machine(text) if text.starts_with("entry 4 ") && text.contains("as requested"));
    assert_eq!(
        (node.status().role, node.status().leader),
        (Role::Follower, None)
    );
    assert_eq!(node.close().await, Err(reason));
}

#[tokio::test]
async fn a_panic_in_a_read_reaches_only_its_caller() {
    let group = Group::new(1).await;
    let node = group.node(1);
    let caller = tokio::spawn(async move { node.read(|it| it.values["missing"].len()).await });
    assert!(caller.await.unwrap_err().is_panic());
    assert_eq!(get(&group.node(1), "a").await, None);
}

#[tokio::test]
async fn different_replies_are_reported() {
    let group = Group::new(2).await;
    let node = group.node(1);
    assert_eq!(node.divergence(), None);
    node.propose(Command::Random).await.unwrap();
    eventually(async {
        while node.divergence().is_none() {
            node.propose(put("a", "1")).await.unwrap();
        }
    })
    .await;
    assert_eq!(node.divergence().unwrap().peer, NodeId(2));
}

#[derive(Default, Serialize, Deserialize)]
struct WrongStore(Store);

impl StateMachine for WrongStore {
    type Command = Command;
    type Reply = Option<String>;

    fn apply(&mut self, _: Command) -> Option<String> {
        Some("wrong".into())
    }
}

#[tokio::test]
async fn an_outvoted_node_stops_and_returns_only_with_correct_code() {
    let mut group = Group::new(3).await;
    group.close(3).await;
    let wrong = Node::<WrongStore>::open(group.config(3)).await.unwrap();
    group.node(1).propose(put("a", "1")).await.unwrap();
    let reason = eventually(wrong.closed()).await;
    assert_matches!(reason, Stop::Diverged(_), "{reason}");
    assert!(wrong.read_local(|_| ()).await.is_err());

    let again = Node::<WrongStore>::open(group.config(3)).await;
    assert_eq!(again.unwrap_err().to_string(), reason.to_string());
    assert_eq!(get(&group.open(3).await, "a").await.as_deref(), Some("1"));
}

#[tokio::test]
async fn an_outvoted_node_that_only_warns_writes_no_backup() {
    let mut group = Group::new(3).await;
    group.close(3).await;
    let config = group.config(3).divergence(OnDivergence::Warn);
    let wrong = Node::<WrongStore>::open(config).await.unwrap();
    let healthy = group.node(1);
    eventually(async {
        while healthy.divergence().is_none() || !wrong.divergence().is_some_and(|it| it.is_outvoted)
        {
            healthy.propose(put("a", "1")).await.unwrap();
        }
    })
    .await;
    let error = wrong.backup(group.directory(100)).await.unwrap_err();
    assert!(error.to_string().contains("use another node"), "{error}");
    healthy.backup(group.directory(100)).await.unwrap();
}

#[tokio::test]
async fn an_old_node_stops_at_an_unknown_command_and_continues_after_an_upgrade() {
    #[derive(Default, Serialize, Deserialize)]
    struct OldStore(Store);

    #[derive(Serialize, Deserialize)]
    enum OldCommand {
        Put(String, String),
    }

    impl StateMachine for OldStore {
        type Command = OldCommand;
        type Reply = Option<String>;

        fn apply(&mut self, OldCommand::Put(key, value): OldCommand) -> Option<String> {
            self.0.apply(Command::Put(key, value))
        }
    }

    let mut group = Group::new(1).await;
    let (new, old) = (group.node(1), Node::<OldStore>::join(group.config(2)).await);
    let old = old.unwrap();
    new.add_learner(NodeId(2)).await.unwrap();
    let known = OldCommand::Put("a".into(), "1".into());
    old.propose(known).await.unwrap();
    new.propose(Command::Remove("a".into())).await.unwrap();
    let reason = eventually(old.closed()).await.to_string();
    assert!(reason.contains("upgrade this node"), "{reason}");
    assert_eq!(get(&group.open(2).await, "a").await, None);
}
