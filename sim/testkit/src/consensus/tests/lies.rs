//! Elections, logs, commits, memberships and messages that cannot be.

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Body, Effects, Entries, Entry, EntryKind, HardState, Input, MemberChange, Membership,
    MembershipChange, Message, Persist, SnapshotContent,
};

use super::super::commits::LeaderTerm;
use super::super::mirror::{Link, Tail};
use super::super::{Confirmation, Consensus};
use crate::{Cluster, Invariant, Ledger, n};

pub(super) const LEADER: NodeId = NodeId(1);
pub(super) const FOLLOWER: NodeId = NodeId(2);
/// The term of the leader.
pub(super) const TERM: u64 = 1;
/// The last entry, which is committed everywhere.
pub(super) const LAST: u64 = 4;

/// Three nodes that have agreed on a few commands.
pub(super) fn settled() -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.elect(LEADER);
    for command in ["a", "b", "c"] {
        cluster.propose(LEADER, command).unwrap();
    }
    cluster.run(Micros::from_secs(1));
    assert_eq!(cluster.consensus.committed_index(), LAST);
    cluster
}

/// What is found when the checker of a settled group is told something.
pub(super) fn found(tell: impl FnOnce(&mut Consensus, &mut Ledger)) -> Vec<Invariant> {
    let mut cluster = settled();
    tell(&mut cluster.consensus, &mut cluster.ledger);
    cluster.ledger.broken()
}

/// What is found when a node takes a step with these effects.
fn stepped(cluster: &mut Cluster, id: NodeId, effects: &Effects) -> Vec<Invariant> {
    let raft = cluster.raft(id).clone();
    let ledger = &mut cluster.ledger;
    cluster.consensus.stepped(ledger, &raft, effects);
    cluster.ledger.broken()
}

/// What is found when a node sends this.
pub(super) fn sent(cluster: &mut Cluster, from: NodeId, to: NodeId, body: Body) -> Vec<Invariant> {
    let message = Message {
        from,
        to,
        term: TERM,
        body,
    };
    let effects = Effects {
        send: vec![message],
        ..Effects::default()
    };
    stepped(cluster, from, &effects)
}

/// What is found when a node writes one entry at the end of its log, with a `change`.
fn wrote(
    cluster: &mut Cluster,
    id: NodeId,
    term: u64,
    change: impl FnOnce(&mut Persist),
) -> Vec<Invariant> {
    let raft = cluster.raft(id);
    let before = raft.log().last_prefix_hash();
    let entry = Entry::new(before, term, EntryKind::Command, b"x".as_slice().into());
    // Some fields of a write are known to the kernel alone, so this is another one with other content.
    let elected = Cluster::new(1).input(n(1), Input::Campaign).unwrap();
    let mut write = elected.persist.unwrap();
    write.io = 1_000;
    write.hard_state = HardState {
        term: raft.term(),
        vote: raft.vote(),
        commit_index: 0,
    };
    write.first_index = raft.last_index() + 1;
    write.entries = Entries::new(before, vec![entry]).unwrap();
    change(&mut write);
    let effects = Effects {
        persist: Some(write),
        ..Effects::default()
    };
    stepped(cluster, id, &effects)
}

#[test]
fn two_leaders_of_one_term_and_one_that_was_never_elected() {
    let broken = found(|consensus, ledger| consensus.elected(ledger, FOLLOWER, TERM));
    assert!(broken.contains(&Invariant::ElectionSafety), "{broken:?}");
    let heartbeat = Body::Heartbeat {
        commit_index: 0,
        round: 1,
        sent_at: Micros::ZERO,
    };
    let broken = sent(&mut settled(), FOLLOWER, LEADER, heartbeat);
    assert_eq!(broken, [Invariant::ElectionSafety]);
}

#[test]
fn two_votes_in_one_term() {
    let mut cluster = settled();
    let ledger = &mut cluster.ledger;
    cluster.consensus.voted(ledger, FOLLOWER, TERM, n(9));
    assert_eq!(ledger.broken(), [Invariant::VoteUniqueness]);
    let words = ledger.last_words();
    assert!(words.ends_with("for n1, then for n9"), "{words}");
}

#[test]
fn a_leader_that_cuts_its_log() {
    let cut = |write: &mut Persist| write.truncate_from = Some(LAST);
    let broken = wrote(&mut settled(), LEADER, TERM, cut);
    for invariant in [Invariant::LeaderAppendOnly, Invariant::CommittedIsImmutable] {
        assert!(broken.contains(&invariant), "{broken:?}");
    }
    let broken = wrote(&mut settled(), FOLLOWER, TERM, cut);
    let has_accepted = broken.contains(&Invariant::DurablePromises);
    assert!(has_accepted, "{broken:?}");
}

#[test]
fn another_entry_at_the_same_index_and_term() {
    let mut cluster = settled();
    cluster.propose(LEADER, "not x").unwrap();
    let broken = wrote(&mut cluster, FOLLOWER, TERM, |_| {});
    assert!(broken.contains(&Invariant::LogMatching), "{broken:?}");
}

#[test]
fn a_log_with_a_gap_and_one_beyond_its_term() {
    let gap = wrote(&mut settled(), FOLLOWER, TERM, |write| {
        write.first_index += 1;
    });
    assert!(gap.contains(&Invariant::WellFormedLogs), "{gap:?}");
    let beyond = wrote(&mut settled(), FOLLOWER, 99, |_| {});
    assert!(beyond.contains(&Invariant::WellFormedLogs), "{beyond:?}");
}

#[test]
fn a_leader_without_what_was_committed_and_a_log_that_could_elect_it() {
    let broken = found(|consensus, ledger| {
        consensus.host_mut(FOLLOWER).log = Tail::at(1);
        consensus.check_complete(ledger, FOLLOWER, TERM + 1);
    });
    assert_eq!(broken, [Invariant::LeaderCompleteness]);
    let broken = found(|consensus, ledger| {
        let log = &mut consensus.host_mut(FOLLOWER).log;
        *log = Tail::at(1);
        log.push(Link {
            term: TERM + 1,
            hash: 7,
        });
        consensus.check_up_to_date(ledger, FOLLOWER);
    });
    assert_eq!(broken, [Invariant::UpToDateIsComplete]);
}

#[test]
fn state_machines_that_part_or_skip_or_run_ahead_of_the_disk() {
    let apply = |prepare: fn(&mut Consensus), index, says: &str| {
        let mut cluster = settled();
        prepare(&mut cluster.consensus);
        let ledger = &mut cluster.ledger;
        cluster.consensus.applied(ledger, FOLLOWER, index, 12_345);
        assert_eq!(ledger.broken(), [Invariant::StateMachineSafety]);
        let words = ledger.findings().unwrap();
        assert!(words.contains(says), "{words}");
    };
    let again = |consensus: &mut Consensus| consensus.host_mut(FOLLOWER).executed_index = LAST - 1;
    apply(again, LAST, "differs from that of other nodes");
    apply(|_| {}, LAST + 2, "its next index is");
    let forgotten = |consensus: &mut Consensus| {
        let host = consensus.host_mut(FOLLOWER);
        host.executed_index = LAST - 1;
        host.durable.log = Tail::at(1);
    };
    apply(forgotten, LAST, "not on its disk");
}

#[test]
fn commits_without_a_quorum_of_disks_or_of_another_term() {
    let mut cluster = settled();
    for id in [n(2), n(3)] {
        cluster.consensus.host_mut(id).durable.log = Tail::at(1);
    }
    let ledger = &mut cluster.ledger;
    (cluster.consensus).check_leader_commit(ledger, LEADER, TERM, LAST);
    assert_eq!(ledger.broken(), [Invariant::CommitLegality]);
    let words = ledger.last_words();
    assert!(words.ends_with("voters that stored it: n1"), "{words}");
    let broken = found(|consensus, ledger| {
        consensus.check_leader_commit(ledger, LEADER, TERM + 1, LAST);
    });
    assert_eq!(broken, [Invariant::CommitLegality]);
    let broken = found(|consensus, ledger| {
        consensus.check_follower_commit(ledger, FOLLOWER, TERM, LAST + 1);
    });
    assert_eq!(broken, [Invariant::CommitLegality]);
}

#[test]
fn terms_that_fall_and_indices_out_of_order() {
    let shown = |change: fn(&mut Consensus)| {
        let mut cluster = settled();
        change(&mut cluster.consensus);
        stepped(&mut cluster, FOLLOWER, &Effects::default())
    };
    let fallen = shown(|consensus| consensus.host_mut(FOLLOWER).term += 5);
    assert_eq!(fallen, [Invariant::Monotonicity]);
    let longer = shown(|consensus| {
        let link = Link { term: 1, hash: 3 };
        consensus.host_mut(FOLLOWER).log.push(link);
    });
    assert_eq!(longer, [Invariant::StateOrdering]);
}

#[test]
fn messages_that_say_too_much() {
    let cluster = settled();
    let raft = cluster.raft(LEADER);
    let append = Body::Append {
        previous_index: 2,
        previous_term: 9,
        entries: Entries::none(raft.log().prefix_hash_at(2).unwrap()),
        commit_index: 1,
    };
    let snapshot = Body::Snapshot {
        snapshot: raft.snapshot().clone(),
        content: SnapshotContent::PositionOnly,
    };
    let commit_index = 1_000;
    for lie in [Body::Commit { commit_index }, append, snapshot] {
        let broken = sent(&mut cluster.clone(), LEADER, FOLLOWER, lie);
        assert_eq!(broken, [Invariant::MessageSanity]);
    }
    let broken = found(|consensus, ledger| {
        let in_the_name_of_another = Message {
            from: FOLLOWER,
            to: n(3),
            term: TERM,
            body: Body::TimeoutNow,
        };
        consensus.check_sent(ledger, raft, &[in_the_name_of_another]);
    });
    assert!(broken.contains(&Invariant::MessageSanity), "{broken:?}");
}

/// An entry of this term that makes node 4 a voter.
fn change(term: u64) -> Entry {
    let payload = MembershipChange::one(MemberChange::AddVoter(n(4))).encode();
    Entry::new(0, term, EntryKind::Membership, payload)
}

#[test]
fn changes_of_the_group_that_are_too_many_or_too_early() {
    let broken = found(|consensus, ledger| {
        consensus.change_appended(ledger, LEADER, 10, &change(TERM));
        assert_eq!(ledger.broken(), []);
        consensus.change_appended(ledger, LEADER, 11, &change(TERM));
    });
    assert_eq!(broken, [Invariant::MembershipSafety]);
    let broken = found(|consensus, ledger| {
        consensus.host_mut(LEADER).term = TERM + 1;
        consensus.change_appended(ledger, LEADER, 10, &change(TERM + 1));
    });
    assert_eq!(broken, [Invariant::MembershipSafety]);
}

/// Two of three votes are enough, and not if the log of the candidate has a fourth voter.
#[test]
fn an_election_by_the_membership_before_the_newest() {
    let broken = found(|consensus, ledger| {
        let votes = vec![LEADER, FOLLOWER];
        consensus.ballots.insert((9, LEADER), votes);
        consensus.check_counted(ledger, LEADER, 9);
        assert_eq!(ledger.broken(), []);
        consensus.change_appended(ledger, LEADER, 10, &change(9));
        consensus.check_counted(ledger, LEADER, 9);
    });
    assert_eq!(broken, [Invariant::MembershipSafety]);
}

#[test]
fn a_group_that_shares_no_quorum_with_the_one_before() {
    let mut cluster = settled();
    let apart = Membership::of_voters([n(1), n(4), n(5)]).unwrap();
    let (consensus, ledger) = (&mut cluster.consensus, &mut cluster.ledger);
    consensus.memberships.push((4, apart.clone().into()));
    consensus.membership_applied(ledger, LEADER, 4, &apart);
    assert_eq!(ledger.broken(), [Invariant::MembershipSafety]);
    assert!(ledger.last_words().contains("does not overlap"));
}

#[test]
fn a_lease_that_was_overtaken_and_a_read_from_before_its_question() {
    let broken = found(|consensus, ledger| {
        let elected = LeaderTerm {
            leader: FOLLOWER,
            commit_index: 9,
            has_committed: true,
        };
        consensus.leaders.insert(TERM + 1, elected);
        let lease = Confirmation::Lease { at: ledger.now() };
        consensus.read_served(ledger, LEADER, TERM, Confirmation::Quorum);
        assert_eq!(ledger.broken(), []);
        consensus.read_served(ledger, LEADER, TERM, lease);
    });
    assert_eq!(broken, [Invariant::LeaseSafety]);
    for index in [LAST - 1, LAST + 1] {
        let broken = found(|consensus, ledger| {
            consensus.read_asked(LEADER, 8);
            consensus.read_confirmed(ledger, LEADER, 8, index);
        });
        assert_eq!(broken, [Invariant::Linearizability]);
    }
}
