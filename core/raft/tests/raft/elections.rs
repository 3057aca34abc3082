//! Which nodes may lead, and when, as far as no script shows it.

use quorate_base::Micros;
use quorate_raft::{Body, Input, Message, Role, RoleChangeReason, Verdict, VoteDecision};
use quorate_testkit::{Cluster, ELECTION, n};

use super::messages::{disk, heartbeat, vote};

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

/// Asks n1 how it would answer a request of n3, delivers the request, and checks that the reply agrees.
fn decision(cluster: &Cluster, term: u64, body: Body) -> VoteDecision {
    let mut cluster = cluster.clone();
    cluster.wire.clear();
    let (from, to) = (n(3), n(1));
    let request = Message {
        from,
        to,
        term,
        body,
    };
    let decision = cluster.raft(to).vote_decision(cluster.now, &request);
    let decision = decision.unwrap();
    cluster.forge(from, to, term, request.body);
    let sent = cluster.wire.iter().find_map(|reply| match reply.body {
        Body::VoteReply { verdict } | Body::PreVoteReply { verdict, .. } => Some(verdict),
        _ => None,
    });
    assert_eq!(decision.verdict(), sent, "{decision:?}");
    decision
}

fn pre_vote(last_index: u64, last_term: u64) -> Body {
    Body::PreVote {
        last_index,
        last_term,
    }
}

#[test]
fn a_vote_decision_names_the_reason_for_the_reply() {
    let fresh = Cluster::with_disks(vec![disk(3, &[1, 2]); 3]);
    for request in [vote, pre_vote] {
        let ask = |term, last_index| decision(&fresh, term, request(last_index, 2));
        assert_eq!(ask(3, 2), VoteDecision::Granted);
        assert_eq!(ask(4, 1), VoteDecision::NewerLog);
        let stale = decision(&fresh, 2, request(1, 1));
        assert_eq!(stale, VoteDecision::HigherTerm { term: 3 });
    }

    let mut voted = fresh.clone();
    voted.forge(n(2), n(1), 3, vote(2, 2));
    let refusal = VoteDecision::AlreadyVoted { candidate: n(2) };
    assert_eq!(decision(&voted, 3, vote(2, 2)), refusal);
    assert_eq!(decision(&voted, 3, pre_vote(2, 2)), VoteDecision::Granted);

    let (mut led, leader) = (fresh, n(2));
    led.forge(leader, n(1), 3, heartbeat());
    let refusal = VoteDecision::TermHasLeader { leader };
    assert_eq!(decision(&led, 3, vote(2, 2)), refusal);
    let silence = VoteDecision::HearsLeader { leader };
    assert_eq!(decision(&led, 4, vote(2, 2)), silence);
    assert_eq!(decision(&led, 3, pre_vote(2, 2)), silence);
    led.now = led.now + ELECTION;
    assert_eq!(decision(&led, 4, vote(2, 2)), VoteDecision::Granted);
}

#[test]
fn a_quiesced_node_still_hears_its_leader() {
    let (mut cluster, leader) = (Cluster::new(3), n(2));
    cluster.elect(leader);
    cluster.input(leader, Input::Quiesce).unwrap();
    cluster.settle();
    assert!(cluster.raft(n(1)).is_quiesced());
    cluster.now = cluster.now + ELECTION + ELECTION;
    let silence = VoteDecision::HearsLeader { leader };
    assert_eq!(decision(&cluster, 1, pre_vote(1, 1)), silence);
}
