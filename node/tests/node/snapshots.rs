//! Writing, sending and loading snapshots.

use std::assert_matches;
use std::fs;
use std::io::{self, Read, Write};
use std::path::PathBuf;

use quorate_node::{Error, Node, NodeId, Snapshot, StartError, StateMachine};

use crate::support::{Command, Gate, Group, Store, eventually, get, put, wait_for};

/// Makes a state of several pieces, and a snapshot after which the earlier log is gone.
async fn fill(node: &Node<Store>) {
    for key in 0..8 {
        let command = put(&key.to_string(), &"x".repeat(50_000));
        node.propose(command).await.unwrap();
    }
    node.checkpoint().await.unwrap();
}

fn files(group: &Group, id: u64, prefix: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(group.directory(id)).unwrap().flatten();
    let matching = entries.filter(|it| it.file_name().to_string_lossy().starts_with(prefix));
    matching.map(|it| it.path()).collect()
}

fn damage_snapshot(group: &Group, id: u64) {
    let mut snapshots = files(group, id, "snapshot-");
    // The node may not have removed its first state yet.
    snapshots.retain(|path| !path.ends_with("snapshot-0"));
    let [path] = &snapshots[..] else {
        panic!("there is not exactly one snapshot");
    };
    let mut bytes = fs::read(path).unwrap();
    bytes[100_000] ^= 1;
    fs::write(path, bytes).unwrap();
}

#[tokio::test]
async fn a_restart_applies_each_command_once_around_a_snapshot() {
    let mut group = Group::new(1).await;
    let node = group.node(1);
    let session = node.open_session().await.unwrap();
    let (first, checkpoint, second) = tokio::join!(
        biased;
        node.call(session, 1, put("a", "1")),
        node.checkpoint(),
        node.propose(put("a", "2")),
    );
    first.and(checkpoint).and(second).unwrap();
    group.close(1).await;

    let node = group.open(1).await;
    assert!(node.status().snapshot_index > 0);
    assert_eq!(node.call(session, 1, put("a", "1")).await, Ok(None));
    let state = node.read(Store::clone).await.unwrap();
    assert_eq!(state.written, ["1", "2"]);
}

#[tokio::test]
async fn a_snapshot_replaces_the_whole_state_of_a_follower() {
    let mut group = Group::new(1).await;
    let (leader, follower) = (group.node(1), group.join(2).await);
    leader.add_learner(NodeId(2)).await.unwrap();
    follower.propose(put("removed", "1")).await.unwrap();
    group.switch.isolate(Some(2));
    wait_for(&leader, |it| it.connected.is_empty()).await;
    let removal = Command::Remove("removed".into());
    leader.propose(removal).await.unwrap();
    fill(&leader).await;
    group.switch.isolate(None);

    assert_eq!(get(&follower, "removed").await, None);
    let expected = leader.read(Store::clone).await;
    assert_eq!(follower.read(Store::clone).await, expected);
    group.close(2).await;
    assert_eq!(group.open(2).await.read(Store::clone).await, expected);
}

#[tokio::test]
async fn commands_continue_during_a_transfer_that_stalls_and_is_repeated() {
    let mut group = Group::new(1).await;
    let leader = group.node(1);
    fill(&leader).await;
    group.switch.set_quota(Some(200_000));
    let follower = group.join(2).await;
    leader.add_learner(NodeId(2)).await.unwrap();
    let write_until = async |is_receiving| {
        while files(&group, 2, "new-incoming").is_empty() == is_receiving {
            leader.propose(put("a", "1")).await.unwrap();
        }
    };
    eventually(write_until(true)).await;
    group.switch.set_quota(None);
    group.switch.isolate(Some(2));
    eventually(write_until(false)).await;
    group.switch.isolate(None);
    assert_eq!(
        follower.read(Store::clone).await,
        leader.read(Store::clone).await
    );
}

#[tokio::test]
async fn a_damaged_snapshot_is_replaced_instead_of_sent() {
    let mut group = Group::new(1).await;
    let leader = group.node(1);
    fill(&leader).await;
    damage_snapshot(&group, 1);
    let follower = group.join(2).await;
    leader.add_voter(NodeId(2)).await.unwrap();
    assert_eq!(
        follower.read(Store::clone).await,
        leader.read(Store::clone).await
    );
}

#[tokio::test]
async fn a_backup_to_a_new_volume_replaces_a_damaged_snapshot() {
    let group = Group::new(1).await;
    fill(&group.node(1)).await;
    damage_snapshot(&group, 1);
    fs::create_dir_all(group.directory(100).join("lost+found")).unwrap();
    group.node(1).backup(group.directory(100)).await.unwrap();
    let restored = Node::restore(group.config(2), group.directory(100)).await;
    assert!(get(&restored.unwrap(), "7").await.is_some());
}

#[tokio::test]
async fn a_damaged_snapshot_is_not_loaded() {
    let mut group = Group::new(1).await;
    fill(&group.node(1)).await;
    group.close(1).await;
    damage_snapshot(&group, 1);
    let error = Node::<Store>::open(group.config(1)).await.unwrap_err();
    assert_matches!(error, StartError::Stopped(_), "{error}");
    assert!(error.to_string().contains("damaged"), "{error}");
}

#[tokio::test]
async fn commands_continue_while_a_frozen_state_is_written() {
    static GATE: Gate = Gate::new();

    #[derive(Default)]
    struct Counter(u64);

    impl StateMachine for Counter {
        type Command = ();
        type Reply = u64;

        fn apply(&mut self, (): ()) -> u64 {
            self.0 += 1;
            self.0
        }

        fn freeze(&self) -> Option<Self> {
            Some(Self(self.0))
        }
    }

    impl Snapshot for Counter {
        fn write_snapshot(&self, out: &mut dyn Write) -> io::Result<()> {
            GATE.pass();
            write!(out, "{}", self.0)
        }

        fn read_snapshot(input: &mut dyn Read) -> io::Result<Self> {
            let count = io::read_to_string(input)?.parse();
            count.map(Self).map_err(io::Error::other)
        }
    }

    let group = Group::empty();
    let node = Node::<Counter>::create(group.config(1), [NodeId(1)]).await;
    let (node, closed) = (node.unwrap(), GATE.close().await);
    node.propose(()).await.unwrap();
    let (checkpoint, ()) = tokio::join!(node.checkpoint(), async {
        GATE.wait_for_arrivals(1).await;
        assert_eq!(node.propose(()).await, Ok(2));
        drop(closed);
    });
    checkpoint.unwrap();
    node.close().await.unwrap();
    let node = Node::<Counter>::open(group.config(1)).await.unwrap();
    assert_eq!(node.propose(()).await, Ok(3));
}

#[tokio::test]
async fn an_unreadable_snapshot_keeps_the_log_and_is_retried() {
    /// It cannot be read while the list is empty, because the field has no default.
    #[derive(serde::Serialize, serde::Deserialize)]
    struct Queue {
        #[serde(skip_serializing_if = "Vec::is_empty")]
        jobs: Vec<u8>,
    }

    impl Default for Queue {
        fn default() -> Self {
            Self { jobs: vec![1] }
        }
    }

    impl StateMachine for Queue {
        type Command = Vec<u8>;
        type Reply = ();

        fn apply(&mut self, jobs: Vec<u8>) {
            self.jobs = jobs;
        }
    }

    let group = Group::empty();
    let node = Node::<Queue>::create(group.config(1), [NodeId(1)])
        .await
        .unwrap();
    node.propose(Vec::new()).await.unwrap();
    let error = node.checkpoint().await.unwrap_err();
    assert!(
        error.to_string().contains("missing field `jobs`"),
        "{error}"
    );
    assert_eq!(node.status().snapshot_index, 0);
    node.propose(vec![7]).await.unwrap();
    wait_for(&node, |it| it.snapshot_index > 0).await;
}

/// Checks that the state after one command survives a checkpoint, if that succeeds, and a restart.
async fn checkpoint_and_restart<M>(size: usize, measure: fn(&M) -> usize) -> Result<(), Error>
where
    M: StateMachine<Command = usize> + Send + 'static,
{
    let group = Group::empty();
    let node = Node::<M>::create(group.config(1), [NodeId(1)])
        .await
        .unwrap();
    node.propose(size).await.unwrap();
    let checkpoint = node.checkpoint().await;
    node.close().await.unwrap();
    let node = Node::<M>::open(group.config(1)).await.unwrap();
    assert_eq!(node.read(measure).await, Ok(size));
    checkpoint
}

#[tokio::test]
async fn a_deeply_nested_state_overflows_no_stack() {
    #[derive(Default, serde::Serialize, serde::Deserialize)]
    struct Tree(Vec<Tree>);

    impl StateMachine for Tree {
        type Command = usize;
        type Reply = ();

        fn apply(&mut self, depth: usize) {
            *self = (1..depth).fold(Self::default(), |child, _| Self(vec![child]));
        }
    }

    let depth = |tree: &Tree| std::iter::successors(Some(tree), |it| it.0.first()).count();
    checkpoint_and_restart(3_000, depth).await.unwrap();
    checkpoint_and_restart(500_000, depth).await.unwrap_err();
}

#[tokio::test]
async fn a_one_way_rename_at_the_end_of_a_large_state_is_stored_without_names() {
    #[derive(Default, serde::Serialize, serde::Deserialize)]
    struct Stock {
        notes: String,
        #[serde(rename(serialize = "itemCount"))]
        item_count: usize,
    }

    impl StateMachine for Stock {
        type Command = usize;
        type Reply = ();

        fn apply(&mut self, count: usize) {
            (self.notes, self.item_count) = ("x".repeat(count), count);
        }
    }

    checkpoint_and_restart(1 << 20, |it: &Stock| it.item_count)
        .await
        .unwrap();
}
