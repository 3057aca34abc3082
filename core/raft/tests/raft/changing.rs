//! Random histories of a group that changes: members come and go in one step or through joint
//! configurations, logs are compacted and snapshots sent, leadership is transferred, clients read,
//! and links, disks and state machines fail as in `faults`.

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::{
    Config, Effects, Entry, EntryKind, Input, MemberChange, Membership, MembershipChange,
    ProgressState, RemovalPolicy, Role, SnapshotOutcome, Standing, StepError, Transition,
};
use quorate_testkit::{Cluster, n};

use super::faults::{act, pick};

pub(crate) const ACTIONS: u64 = 3_000;
const VOTERS: u64 = 3;
const OUTSIDERS: u64 = 4;
/// A former witness must erase its disk before it rejoins as another kind of member, so each node keeps its kind.
const FIRST_WITNESS: NodeId = NodeId(6);

/// What a history must have seen, or it tested nothing.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Tried {
    pub(crate) reads: u64,
    pub(crate) commits: u64,
    pub(crate) terms: u64,
}

/// Histories of changing groups, the same natively and in a browser, as one number.
pub(crate) fn digest() -> u64 {
    let mut digest = 0_u64;
    let mut absorb =
        |word: u64| digest = (digest.rotate_left(7) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    for seed in 0..20 {
        let (cluster, _) = history(seed, |_| {});
        for host in cluster.nodes.values() {
            let raft = host.raft.as_ref().unwrap();
            let hash = raft.log().last_prefix_hash();
            let ends =
                [hash >> 64, hash & u128::from(u64::MAX)].map(|half| u64::try_from(half).unwrap());
            for word in ends.into_iter().chain([raft.term(), raft.commit_index()]) {
                absorb(word);
            }
        }
    }
    digest
}

/// A group of voters, and nodes that wait to be added.
pub(crate) fn group(adjust: impl Fn(&mut Config)) -> Cluster {
    Cluster::with(VOTERS, OUTSIDERS, adjust)
}

/// A history of a group that changes, healed at the end.
pub(crate) fn history(seed: u64, adjust: impl Fn(&mut Config)) -> (Cluster, Tried) {
    let cluster = group(|config| {
        config.max_append_entries = 3;
        adjust(config);
    });
    history_of(cluster, seed, ACTIONS, |_, _| {})
}

/// A group that has witnesses and learners from the start.
pub(crate) fn mixed_group(seed: u64, adjust: impl Fn(&mut Config)) -> Cluster {
    let mut random = Random::new(!seed);
    let voters = (1..=2 + random.below(2)).map(NodeId);
    let witnesses = (0..=random.below(2)).map(|it| NodeId(FIRST_WITNESS.0 + it));
    let learners = (4..=4 + random.below(2)).map(NodeId);
    let mut cluster = Cluster::of(Membership::new(voters, witnesses, learners).unwrap());
    for id in (1..=VOTERS + OUTSIDERS).map(NodeId) {
        let mut config = quorate_testkit::config(id);
        adjust(&mut config);
        cluster.add(config);
    }
    cluster
}

/// A history in which `between` acts before each action.
pub(crate) fn history_of(
    mut cluster: Cluster,
    seed: u64,
    actions: u64,
    mut between: impl FnMut(&mut Cluster, &mut Random),
) -> (Cluster, Tried) {
    let mut random = Random::new(seed);
    for (id, node) in &mut cluster.nodes {
        node.has_slow_disk = true;
        node.has_slow_state_machine = id.0.is_multiple_of(2);
    }
    for _ in 0..actions {
        between(&mut cluster, &mut random);
        match random.below(100) {
            0..80 => act(&mut cluster, &mut random),
            _ => change(&mut cluster, &mut random),
        }
    }
    heal(&mut cluster, &format!("seed {seed}"));
    let reads = cluster.nodes.values().map(|node| node.reads.len() as u64);
    let tried = Tried {
        reads: reads.sum(),
        commits: cluster.consensus.committed_index(),
        terms: cluster.raft(cluster.leaders()[0]).term(),
    };
    (cluster, tried)
}

/// One thing happens that only a changing group knows.
pub(crate) fn change(cluster: &mut Cluster, random: &mut Random) {
    let id = *pick(&cluster.ids(), random).unwrap();
    if cluster.node(id).raft.is_none() {
        return;
    }
    // Any of these may be refused, and is then as if it had not been asked.
    let _refused = match random.below(10) {
        0..2 => cluster.change(id, any_change(random)),
        2..4 => compact(cluster, random, id),
        4 => {
            let to = *pick(&cluster.ids(), random).unwrap();
            cluster.input(id, Input::TransferLeadership { to })
        }
        5..7 => {
            let read = random.next_u64();
            cluster.input(id, Input::Read { id: read })
        }
        7 => cluster.input(id, Input::ForgetLeader),
        8 => {
            let outcomes = [SnapshotOutcome::Arrived, SnapshotOutcome::Failed];
            report_snapshots(cluster, id, |_| *pick(&outcomes, random).unwrap());
            cluster.input(id, Input::Tick)
        }
        _ => {
            cluster.apply(id, u64::MAX);
            cluster.input(id, Input::Quiesce)
        }
    };
}

pub(crate) fn add_voter(node: NodeId) -> MemberChange {
    if node < FIRST_WITNESS {
        MemberChange::AddVoter(node)
    } else {
        MemberChange::AddWitness(node)
    }
}

pub(crate) fn any_change(random: &mut Random) -> MembershipChange {
    let transitions = [Transition::Auto, Transition::Implicit, Transition::Explicit];
    let mut member = || {
        let node = NodeId(1 + random.below(VOTERS + OUTSIDERS));
        match random.below(10) {
            0..5 => add_voter(node),
            5..7 if node < FIRST_WITNESS => MemberChange::AddLearner(node),
            _ => MemberChange::Remove(node),
        }
    };
    let mut changes = vec![member(), member()];
    changes.truncate(usize::try_from(random.below(3)).unwrap());
    MembershipChange {
        transition: *pick(&transitions, random).unwrap(),
        changes,
    }
}

/// A snapshot of what is applied, and the log without most of what it covers.
fn compact(cluster: &mut Cluster, random: &mut Random, id: NodeId) -> Result<Effects, StepError> {
    let index = cluster.raft(id).applied_index();
    cluster.take_snapshot(id, index)?;
    cluster.compact(id, index.saturating_sub(random.below(4)))
}

/// The host tells how the sending of every snapshot that is in flight ended.
fn report_snapshots(
    cluster: &mut Cluster,
    id: NodeId,
    mut outcome: impl FnMut(NodeId) -> SnapshotOutcome,
) {
    for to in cluster.raft(id).membership().members() {
        let progress = cluster.raft(id).progress(to);
        // That of the start has index zero.
        if progress.is_some_and(|progress| progress.state == ProgressState::Snapshot) {
            let outcome = outcome(to);
            let report = Input::SnapshotSent { to, outcome };
            cluster.input(id, report).unwrap();
        }
    }
}

/// All faults end. The group must come to rest with one leader of its own, take a command, and
/// bring every member to the same log.
pub(crate) fn heal(cluster: &mut Cluster, what: &str) {
    cluster.cut.clear();
    for id in cluster.ids() {
        let host = cluster.node(id);
        (host.has_slow_disk, host.has_slow_state_machine) = (false, false);
        if host.raft.is_none() {
            cluster.restart(id);
        }
        cluster.sync(id);
        cluster.apply(id, u64::MAX);
        // A quiesced node has not noticed what happened to the others.
        let to = n(0);
        cluster.input(id, Input::TransferLeadership { to }).ok();
    }
    // The hosts tell what became of the snapshots that were in flight: nothing.
    for _ in 0..3 {
        cluster.run(Micros::from_secs(2));
        for id in cluster.leaders() {
            report_snapshots(cluster, id, |_| SnapshotOutcome::Failed);
        }
    }
    let group = rest(cluster, what);
    let leader = serving(cluster, &group, what);
    cluster.propose(leader, "served").unwrap();
    cluster.run(Micros::from_secs(2));
    let last = cluster.raft(leader).log().last_prefix_hash();
    for id in group.members() {
        let raft = cluster.raft(id);
        let end = (raft.log().last_prefix_hash(), raft.applied_index());
        assert_eq!(end, (last, raft.last_index()), "{what}: {id} lags");
        assert_eq!(*raft.membership(), group, "{what}: {id} in another group");
    }
    let tail = cluster.raft(leader).log();
    let served =
        |entry: &Entry| entry.kind() == EntryKind::Command && **entry.payload() == *b"served";
    assert!(tail.entry(tail.last_index()).is_some_and(served), "{what}");
}

/// Leaves the joint configuration that a history may have ended in.
fn rest(cluster: &mut Cluster, what: &str) -> Membership {
    for _ in 0..3 {
        stop_removed_leaders(cluster);
        let group = newest_group(cluster);
        let leader = serving(cluster, &group, what);
        if !cluster.raft(leader).membership().is_joint() {
            return cluster.raft(leader).membership().clone();
        }
        let change = MembershipChange::leave();
        // The leader may be about to do so itself.
        cluster.change(leader, change).ok();
        cluster.run(Micros::from_secs(2));
    }
    panic!("{what}: the joint configuration does not end");
}

/// A leader that is set to keep leading after its removal does so until its operator stops it.
fn stop_removed_leaders(cluster: &mut Cluster) {
    let is_removed = |cluster: &Cluster, id| {
        let raft = cluster.raft(id);
        raft.config().removal == RemovalPolicy::KeepLeading && raft.standing() != Standing::Voter
    };
    while let Some(id) = (cluster.leaders().into_iter()).find(|id| is_removed(cluster, *id)) {
        cluster.restart(id);
        cluster.run(Micros::from_secs(2));
    }
}

/// The membership of the node that has applied most.
fn newest_group(cluster: &Cluster) -> Membership {
    let ids = cluster.ids().into_iter();
    let newest = ids.max_by_key(|id| cluster.raft(*id).applied_index());
    cluster.raft(newest.unwrap()).membership().clone()
}

/// The one leader that is a voter of the group.
fn serving(cluster: &Cluster, group: &Membership, what: &str) -> NodeId {
    let leaders = cluster.leaders().into_iter();
    let voters = leaders.filter(|id| group.standing(*id) == Standing::Voter);
    let leaders: Vec<_> = voters.collect();
    assert_eq!(leaders.len(), 1, "{what}: leaders {leaders:?} of {group:?}");
    assert_eq!(cluster.raft(leaders[0]).role(), Role::Leader);
    assert_ne!(leaders[0], n(0));
    leaders[0]
}
