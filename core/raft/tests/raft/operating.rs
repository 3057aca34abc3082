//! Support for production hosts: health, compaction, seals, the roster and the audit.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_raft::audit::{Audit, Digest};
use quorate_raft::roster::{Disk, DiskId, Exclusion, ReceiveError, Roster};
use quorate_raft::{
    Body, Input, MemberChange, MembershipChange, Message, Raft, Restored, StepError,
};
use quorate_testkit::{Cluster, HEARTBEAT, config, group, n};

fn led_by_one() -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.elect(n(1));
    cluster
}

fn commit(cluster: &mut Cluster, count: usize) -> u64 {
    for _ in 0..count {
        cluster.propose(n(1), "ten bytes!").unwrap();
        cluster.settle();
    }
    cluster.raft(n(1)).applied_index()
}

#[test]
fn a_member_is_responsive_only_while_it_answers() {
    let mut cluster = led_by_one();
    let responsive = |cluster: &mut Cluster| {
        cluster.run(Micros::from_secs(1));
        [1, 2, 3, 4].map(|id| cluster.raft(n(1)).is_responsive(n(id)))
    };
    cluster.crash(n(3), 0);
    assert_eq!(responsive(&mut cluster), [true, true, false, false]);
    cluster.restart(n(3));
    assert_eq!(responsive(&mut cluster), [true, true, true, false]);
}

#[test]
fn a_member_that_has_just_failed_does_not_count_for_a_change() {
    let mut cluster = led_by_one();
    cluster.run(Micros::from_secs(1));
    cluster.crash(n(3), 0);
    let since = cluster.now;
    cluster.run(HEARTBEAT + HEARTBEAT);
    let keeps = |at, change| {
        cluster
            .raft(n(at))
            .keeps_quorum(&MembershipChange::one(change), since)
    };
    for (change, expected) in [
        (MemberChange::Remove(n(1)), false),
        (MemberChange::Remove(n(2)), false),
        (MemberChange::AddLearner(n(2)), false),
        (MemberChange::AddVoter(n(4)), false),
        (MemberChange::Remove(n(3)), true),
        (MemberChange::AddLearner(n(4)), true),
    ] {
        assert_eq!(keeps(1, change), Ok(expected), "{change:?}");
    }
    assert_eq!(
        keeps(2, MemberChange::Remove(n(3))),
        Err(StepError::NotLeader { leader: n(1) })
    );
}

#[test]
fn compaction_keeps_what_a_reachable_member_needs_up_to_a_limit() {
    let mut cluster = led_by_one();
    let behind = commit(&mut cluster, 2);
    cluster.isolate(n(3));
    let last = commit(&mut cluster, 8);
    cluster.take_snapshot(n(1), last).unwrap();
    assert_eq!(cluster.raft(n(1)).compaction_index(25, 80), behind);
    assert_eq!(cluster.raft(n(1)).compaction_index(25, 79), last - 2);
    cluster
        .input(n(1), Input::Unreachable { peer: n(3) })
        .unwrap();
    assert_eq!(cluster.raft(n(1)).compaction_index(25, 80), last - 2);
}

#[test]
fn compaction_frees_the_payloads() {
    let payload: Arc<[u8]> = Arc::from(*b"large");
    let mut raft = Raft::new(config(n(1)), Restored::fresh(group(1)), Micros::ZERO).unwrap();
    let propose = || Input::Propose {
        payload: Arc::clone(&payload),
    };
    for input in [
        Input::Campaign,
        Input::Persisted { io: 1 },
        propose(),
        propose(),
        Input::Persisted { io: 4 },
        Input::Applied { index: 3 },
        Input::SnapshotTaken { index: 3 },
        Input::Compact { index: 2 },
    ] {
        raft.step(Micros::ZERO, input).unwrap();
    }
    assert_eq!(Arc::strong_count(&payload), 2, "only entry 3 shares it");
}

#[test]
fn no_flipped_bit_silently_shortens_a_sealed_journal() {
    let mut cluster = led_by_one();
    let index = commit(&mut cluster, 3);
    cluster.take_snapshot(n(1), index - 1).unwrap();
    let mut journal = cluster.raft(n(1)).journal_after(index);
    for record in cluster
        .propose(n(1), "last")
        .unwrap()
        .persist
        .unwrap()
        .records()
    {
        record.encode_into(&mut journal);
    }
    let silent_losses = |journal: &[u8]| {
        let (expected, _) = Restored::replay(journal).unwrap();
        assert_eq!(expected.entries.len(), 2);
        let loses = |bit: &usize| {
            let mut damaged = journal.to_vec();
            damaged[bit / 8] ^= 1 << (bit % 8);
            Restored::replay(&damaged).is_ok_and(|(restored, _)| restored != expected)
        };
        (0..8 * journal.len()).filter(loses).count()
    };
    assert!(silent_losses(&journal) > 0);
    cluster.raft(n(1)).seal().encode_into(&mut journal);
    assert_eq!(silent_losses(&journal), 0);
}

#[test]
fn a_roster_is_saved_before_a_message_counts_and_records_lost_entries() {
    let cluster = led_by_one();
    let mut raft = cluster.raft(n(2)).clone();
    let mut roster = Roster::new(&raft, DiskId(2));
    let mut receive = |disk, commit_index| {
        roster.saved();
        let message = Message {
            from: n(1),
            to: n(2),
            term: raft.term(),
            body: Body::Commit { commit_index },
        };
        roster
            .receive(&mut raft, cluster.now, DiskId(disk), message)
            .err()
    };
    assert_eq!(receive(1, 1), Some(ReceiveError::Unsaved));
    assert_eq!(receive(9, 1), Some(Exclusion::OtherDisk(n(1)).into()));
    assert_eq!(receive(1, 1), None);
    assert_eq!(receive(1, 2), Some(Exclusion::LostData(n(2)).into()));
    assert_eq!(receive(1, 1), Some(Exclusion::LostData(n(2)).into()));
}

#[test]
fn rosters_that_disagree_trust_neither_disk() {
    let cluster = led_by_one();
    let raft = cluster.raft(n(2));
    let mut roster = Roster::new(raft, DiskId(2));
    for disk in [7, 8, 7] {
        roster.learn(n(1), Disk::Known(DiskId(disk)));
    }
    for disk in [7, 8] {
        assert_eq!(
            roster.admit(raft, n(1), DiskId(disk)),
            Err(Exclusion::LostData(n(1)))
        );
    }
}

/// What node 1 of three voters reports for digests given as node, index and hash.
fn findings(digests: &[(u64, u64, u64)]) -> Vec<(u64, bool)> {
    let mut audit = Audit::new(n(1), 2);
    let record = |&(node, index, hash)| audit.record(&group(3), n(node), Digest { index, hash });
    digests
        .iter()
        .flat_map(record)
        .map(|found| (found.peer.0, found.is_outvoted))
        .collect()
}

#[test]
fn only_a_quorum_that_agrees_outvotes_a_node() {
    assert_eq!(findings(&[(1, 5, 0), (2, 5, 0), (3, 6, 1)]), []);
    assert_eq!(findings(&[(1, 5, 0), (2, 5, 0), (3, 5, 1)]), [(3, false)]);
    assert_eq!(
        findings(&[(1, 5, 0), (2, 5, 1), (3, 5, 2)]),
        [(2, false), (3, false)]
    );
    assert_eq!(
        findings(&[(1, 5, 0), (2, 5, 1), (4, 5, 1)]),
        [(2, false), (4, false)]
    );
    assert_eq!(
        findings(&[(2, 5, 1), (3, 5, 1), (1, 5, 0)]),
        [(2, true), (3, true)]
    );
}

/// Otherwise all three nodes could stop.
#[test]
fn a_voter_that_has_differed_before_outvotes_nobody() {
    let at_5 = [(1, 5, 0), (2, 5, 0), (3, 5, 1)];
    let at_6 = [(1, 6, 0), (2, 6, 1), (3, 6, 1)];
    assert_eq!(findings(&[at_5, at_6].concat()), [(3, false), (2, false)]);
    // It counts again once it has restarted, and has applied the entry correctly.
    let repaired = [&at_5[..], &[(3, 5, 0)], &at_6].concat();
    assert_eq!(findings(&repaired), [(3, false), (2, false), (3, true)]);
}

#[test]
fn an_audit_reports_once_and_forgets_old_or_replaced_digests() {
    assert_eq!(
        findings(&[(1, 5, 0), (2, 5, 1), (1, 6, 0), (2, 6, 1)]),
        [(2, false)]
    );
    assert_eq!(findings(&[(1, 5, 0), (1, 6, 0), (1, 7, 0), (2, 5, 1)]), []);
    assert_eq!(findings(&[(2, 6, 1), (2, 5, 0), (1, 5, 0), (1, 6, 0)]), []);
}
