//! Which nodes may lead, and when, as far as no script shows it.

use quorate::Micros;
use quorate::raft::{Body, Input, Role, RoleChangeReason, Verdict};
use quorate_testkit::{Cluster, ELECTION, n};

use super::messages::{disk, vote};

#[test]
fn the_first_deadline_leads_to_a_leader_that_stays() {
    for voters in 1..=9 {
        let mut cluster = Cluster::new(voters);
        cluster.run(Micros::from_secs(5));
        let leaders = cluster.leaders();
        assert_eq!(leaders.len(), 1, "{voters} voters");
        let term = cluster.raft(leaders[0]).term();
        cluster.run(Micros::from_secs(60));
        assert_eq!(cluster.leaders(), leaders);
        for id in cluster.ids() {
            let raft = cluster.raft(id);
            assert_eq!((raft.term(), raft.leader()), (term, Some(leaders[0])));
        }
    }
}

#[test]
fn patience_is_drawn_between_one_and_two_election_timeouts() {
    let mut cluster = Cluster::new(3);
    let mut spans: Vec<Micros> = (0..100)
        .map(|_| {
            cluster.input(n(1), Input::Campaign).unwrap();
            let raft = cluster.raft(n(1));
            raft.election_deadline().unwrap() - raft.election_started().unwrap()
        })
        .collect();
    spans.sort_unstable();
    assert!(spans[0] >= ELECTION && spans[99] < ELECTION + ELECTION);
    spans.dedup();
    assert!(spans.len() > 90, "the draws differ");
}

#[test]
fn a_tick_before_the_deadline_does_nothing() {
    let mut cluster = Cluster::new(3);
    let deadline = cluster.raft(n(1)).next_deadline().unwrap();
    cluster.now = deadline - Micros(1);
    let effects = cluster.input(n(1), Input::Tick).unwrap();
    assert!(effects.send.is_empty() && effects.role.is_none());
    cluster.now = deadline;
    let effects = cluster.input(n(1), Input::Tick).unwrap();
    let change = effects.role.unwrap();
    let roles = (change.from, change.to);
    assert_eq!(roles, (Role::Follower, Role::PreCandidate));
    assert_eq!(change.reason, RoleChangeReason::ElectionTimeout);
    assert_eq!(effects.send.len(), 2);
}

#[test]
fn a_pre_vote_costs_no_patience() {
    let mut cluster = Cluster::new(3);
    cluster.input(n(1), Input::Campaign).unwrap();
    let before = cluster.raft(n(2)).election_deadline();
    let asked = cluster.take(|message| message.to == n(2)).remove(0);
    cluster.deliver(asked);
    assert_eq!(cluster.take(|message| message.from == n(2)).len(), 1);
    assert_eq!(cluster.raft(n(2)).election_deadline(), before);
}

#[test]
fn a_log_that_is_not_up_to_date_cannot_win() {
    // The last term decides, then the length.
    for (candidate, voter, wins) in [
        (&[1, 1, 1][..], &[2][..], false),
        (&[2][..], &[1, 1, 1][..], true),
        (&[1, 2][..], &[1, 2, 2][..], false),
        (&[1, 2, 2][..], &[1, 2][..], true),
        (&[1, 2][..], &[1, 2][..], true),
    ] {
        let what = format!("{candidate:?} {voter:?}");
        let disks = vec![disk(3, candidate), disk(3, voter), disk(3, voter)];
        let mut cluster = Cluster::with_disks(disks);
        // The same for a real vote, without the pre-vote in front.
        let mut asked = cluster.clone();
        cluster.campaign(n(1));
        assert_eq!(cluster.leaders() == [n(1)], wins, "{what}");
        let body = vote(candidate.len() as u64, *candidate.last().unwrap());
        asked.forge(n(1), n(3), 9, body);
        assert_eq!(asked.raft(n(3)).vote() == Some(n(1)), wins, "{what}");
    }
}

#[test]
fn a_vote_is_given_once_per_term_and_repeated_on_request() {
    let mut cluster = Cluster::new(3);
    for (from, term, verdict) in [
        (2, 5, Verdict::Granted),
        (3, 5, Verdict::Refused),
        (2, 5, Verdict::Granted),
        (3, 4, Verdict::Refused),
        (3, 6, Verdict::Granted),
    ] {
        cluster.forge(n(from), n(1), term, vote(0, 0));
        let answer = cluster.wire.pop_front().unwrap();
        assert_eq!(answer.body, Body::VoteReply { verdict });
    }
}

#[test]
fn a_leader_ignores_a_call_to_campaign() {
    let mut cluster = Cluster::new(3);
    cluster.elect(n(1));
    let effects = cluster.input(n(1), Input::Campaign).unwrap();
    assert!(effects.send.is_empty() && effects.role.is_none());
    assert_eq!(cluster.leaders(), [n(1)]);
}
