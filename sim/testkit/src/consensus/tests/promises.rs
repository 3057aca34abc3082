//! What nodes have promised and their disks do not have, and what need not be kept.

use quorate_base::Micros;
use quorate_raft::{Body, Verdict};

use super::super::Consensus;
use super::super::mirror::{Link, Tail};
use super::lies::{FOLLOWER, LAST, LEADER, TERM, found, sent, settled};
use crate::{Cluster, Invariant, n};

#[test]
fn a_vote_and_an_acknowledgement_before_the_disk() {
    let mut cluster = settled();
    let durable = &mut cluster.consensus.host_mut(FOLLOWER).durable;
    durable.hard_state.vote = None;
    let granted = Body::VoteReply {
        verdict: Verdict::Granted,
    };
    let broken = sent(&mut cluster, FOLLOWER, LEADER, granted);
    assert_eq!(broken, [Invariant::DurablePromises]);
    let mut cluster = settled();
    cluster.consensus.host_mut(FOLLOWER).durable.log = Tail::at(LAST - 1);
    let accepted = Body::AppendAccepted { match_index: LAST };
    let broken = sent(&mut cluster, FOLLOWER, LEADER, accepted);
    assert_eq!(broken, [Invariant::DurablePromises]);
}

#[test]
fn promises_that_a_restart_forgets() {
    let raft = settled().raft(FOLLOWER).clone();
    let forget = |promise: fn(&mut Consensus)| {
        found(|consensus, ledger| {
            promise(consensus);
            consensus.started(ledger, &raft);
        })
    };
    assert_eq!(forget(|_| {}), []);
    let promises: [fn(&mut Consensus); 3] = [
        |consensus| consensus.host_mut(FOLLOWER).promises.term += 7,
        |consensus| consensus.host_mut(FOLLOWER).promises.vote = Some((TERM, n(9))),
        |consensus| {
            let link = Link { term: 1, hash: 5 };
            consensus.host_mut(FOLLOWER).promises.accepted = Some((99, link));
        },
    ];
    for promise in promises {
        assert_eq!(forget(promise), [Invariant::DurablePromises]);
    }
}

#[test]
fn disks_of_a_quorum_that_are_lost() {
    let broken = found(|consensus, ledger| {
        consensus.disk_lost(ledger, n(1));
        assert_eq!(ledger.broken(), []);
        consensus.disk_lost(ledger, n(2));
    });
    assert_eq!(broken, [Invariant::QuorumDurability]);
}

/// What a follower accepted from a leader that hardly any node heard goes with its log when a snapshot
/// replaces that. To come back without it breaks no promise.
#[test]
fn what_a_snapshot_has_overtaken_need_not_be_there() {
    let mut cluster = Cluster::new(5);
    cluster.elect(LEADER);
    for few in [LEADER, FOLLOWER] {
        for many in [3, 4, 5] {
            cluster.cut_pair(few, n(many));
        }
    }
    for command in 0..20 {
        cluster.propose(LEADER, &command.to_string()).unwrap();
    }
    cluster.settle();
    let accepted = cluster.raft(FOLLOWER).last_index();
    cluster.elect(n(3));
    cluster.propose(n(3), "a").unwrap();
    cluster.run(Micros::from_secs(1));
    for id in [3, 4, 5] {
        compact_all(&mut cluster, id);
    }
    cluster.heal();
    cluster.run(Micros::from_secs(2));
    let raft = cluster.raft(FOLLOWER);
    let installed = raft.snapshot().position.index;
    assert!(installed > 0 && raft.last_index() < accepted);
    cluster.restart(FOLLOWER);
}

/// A snapshot of everything applied, and the log without it.
fn compact_all(cluster: &mut Cluster, id: u64) {
    let index = cluster.raft(n(id)).applied_index();
    cluster.take_snapshot(n(id), index).unwrap();
    cluster.compact(n(id), index).unwrap();
}

/// The checker of a long history of nodes that compact their logs remembers little.
#[test]
fn what_all_nodes_have_compacted_away_is_forgotten() {
    let mut cluster = Cluster::new(3);
    cluster.elect(LEADER);
    for round in 0..40 {
        for command in 0..100 {
            let command = format!("{round}.{command}");
            cluster.propose(LEADER, &command).unwrap();
        }
        cluster.run(Micros::from_millis(200));
        for id in 1..=3 {
            compact_all(&mut cluster, id);
        }
    }
    let consensus = &cluster.consensus;
    assert!(consensus.committed_index() > 4_000);
    assert!(consensus.committed.forgotten() > 3_900);
    assert!(consensus.open.len() < 200, "{}", consensus.open.len());
    let tails = consensus
        .nodes()
        .map(|(_, host)| host.log.last_index() - host.log.base());
    assert!(tails.max() < Some(200));
}

/// A node that stays away does not make the checker remember everything, and is not accused when it is back.
#[test]
fn nothing_is_kept_for_a_node_that_is_far_behind() {
    let leave: [fn(&mut Cluster); 2] = [
        |cluster| cluster.crash(n(3), 0),
        |cluster| cluster.isolate(n(3)),
    ];
    for leave in leave {
        let mut cluster = Cluster::new(3);
        cluster.consensus.far_behind = 250;
        cluster.elect(LEADER);
        let round = |cluster: &mut Cluster, ids: &[u64]| {
            for command in 0..100 {
                cluster.propose(LEADER, &command.to_string()).unwrap();
            }
            cluster.run(Micros::from_millis(200));
            for id in ids {
                compact_all(cluster, *id);
            }
            cluster.consensus.committed.forgotten()
        };
        round(&mut cluster, &[1, 2, 3]);
        let before = round(&mut cluster, &[1, 2]);
        leave(&mut cluster);
        assert_eq!(round(&mut cluster, &[1, 2]), before);
        assert_eq!(round(&mut cluster, &[1, 2]), before);
        assert!(round(&mut cluster, &[1, 2]) >= 500);

        cluster.heal();
        if !cluster.is_up(n(3)) {
            cluster.restart(n(3));
        }
        cluster.run(Micros::from_secs(2));
        // The snapshot that it has installed stands for a compaction.
        assert!(round(&mut cluster, &[1, 2]) >= 500);
        assert!(cluster.consensus.host(n(3)).compacted > 500);
        assert!(cluster.raft(n(3)).applied_index() > 600);
    }
}

#[test]
fn a_node_that_is_down_keeps_no_old_leaders_known() {
    let mut cluster = Cluster::with(3, 0, |config| config.check_quorum = false);
    cluster.crash(n(3), 0);
    for term in 0..600 {
        cluster.elect(n(1 + term % 2));
    }
    assert!(cluster.consensus.leaders.len() < 520);
    cluster.restart(n(3));
    cluster.run(Micros::from_secs(1));
    cluster.elect(n(3));
}
