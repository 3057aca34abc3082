//! A node in everything that it can be.

use quorate_base::Micros;
use quorate_raft::{
    Body, Config, EntryKind, Input, MemberChange, Membership, MembershipChange, Message, Raft,
    Role, Standing, Transition, Verdict,
};
use quorate_testkit::{Cluster, Selector, config, n};

/// A node, what it is, and the time there.
pub(crate) struct Posed {
    pub(crate) name: &'static str,
    pub(crate) raft: Raft,
    pub(crate) now: Micros,
}

impl Posed {
    fn new(name: &'static str, raft: &Raft, now: Micros) -> Self {
        let raft = raft.clone();
        Self { name, raft, now }
    }

    /// A node of a group.
    fn of(name: &'static str, group: &Cluster, id: u64) -> Self {
        Self::new(name, group.raft(n(id)), group.now)
    }
}

/// Three voters, a witness and a learner; 6 is no member yet.
pub(crate) fn members() -> Membership {
    Membership::new([1, 2, 3].map(n), [n(4)], [n(5)]).unwrap()
}

/// The members and 6, with these settings. 1 leads.
pub(crate) fn group(adjust: impl Fn(&mut Config)) -> Cluster {
    let mut group = Cluster::of(members());
    for id in (1..=6).map(n) {
        let mut config = config(id);
        adjust(&mut config);
        group.add(config);
    }
    group.elect(n(1));
    group
}

/// A group in which 1 leads and every member has a few entries.
pub(crate) fn led_group() -> Cluster {
    let mut group = group(|_| {});
    for command in ["a", "b", "c", "d", "e"] {
        group.propose(n(1), command).unwrap();
        group.settle();
    }
    group.run(Micros::from_millis(60));
    group
}

/// One input that has to be taken.
pub(crate) fn stepped(raft: &Raft, now: Micros, input: Input) -> Raft {
    let mut raft = raft.clone();
    let effects = raft.step(now, input).unwrap();
    if let Some(write) = effects.persist.clone() {
        raft.step(now, Input::Persisted { io: write.io }).unwrap();
    }
    raft
}

/// A message to `to` in its own term.
pub(crate) fn message(from: u64, to: &Raft, body: Body) -> Message {
    Message {
        from: n(from),
        to: to.id(),
        term: to.term(),
        body,
    }
}

/// Every role, every standing, and what else changes how a node acts.
pub(crate) fn all() -> Vec<Posed> {
    let group = led_group();
    let mut posed = vec![
        Posed::of("leader", &group, 1),
        Posed::of("follower", &group, 2),
        Posed::of("witness", &group, 4),
        Posed::of("learner", &group, 5),
        Posed::of("outsider", &group, 6),
    ];
    posed.extend(candidates(&group));
    let (leader, now) = (group.raft(n(1)), group.now);
    let transferring = stepped(leader, now, Input::TransferLeadership { to: n(2) });
    assert_eq!(transferring.transferring_to(), Some(n(2)));
    posed.push(Posed::new("transferring leader", &transferring, now));
    posed.extend(quiesced(&group));
    posed.extend(joint_and_removed());
    posed.push(installing());
    posed
}

fn candidates(group: &Cluster) -> [Posed; 2] {
    let (follower, now) = (group.raft(n(2)), group.now + Micros::from_secs(1));
    let pre_candidate = stepped(follower, now, Input::Tick);
    assert_eq!(pre_candidate.role(), Role::PreCandidate);
    let granted = Body::PreVoteReply {
        verdict: Verdict::Granted,
        proposed_term: follower.term() + 1,
    };
    let yes = |from| Input::Receive(message(from, &pre_candidate, granted.clone()));
    let candidate = stepped(&stepped(&pre_candidate, now, yes(3)), now, yes(4));
    assert_eq!(candidate.role(), Role::Candidate);
    [
        Posed::new("pre-candidate", &pre_candidate, now),
        Posed::new("candidate", &candidate, now),
    ]
}

fn quiesced(group: &Cluster) -> [Posed; 2] {
    let (follower, now) = (group.raft(n(2)), group.now);
    let leader = stepped(group.raft(n(1)), now, Input::Quiesce);
    let commit_index = follower.commit_index();
    let quiesce = message(1, follower, Body::Quiesce { commit_index });
    let follower = stepped(follower, now, Input::Receive(quiesce));
    assert!(leader.is_quiesced() && follower.is_quiesced());
    [
        Posed::new("quiesced leader", &leader, now),
        Posed::new("quiesced follower", &follower, now),
    ]
}

fn joint_and_removed() -> [Posed; 4] {
    let mut group = led_group();
    let change = MembershipChange {
        transition: Transition::Explicit,
        changes: vec![
            MemberChange::Remove(n(3)),
            MemberChange::AddVoter(n(5)),
            MemberChange::AddLearner(n(2)),
        ],
    };
    group.change(n(1), change).unwrap();
    group.run(Micros::from_millis(60));
    let joint = group.clone();
    assert_eq!(
        [1, 2].map(|id| joint.raft(n(id)).membership().is_joint()),
        [true; 2]
    );
    group.change(n(1), MembershipChange::leave()).unwrap();
    group.settle();
    assert_eq!(group.raft(n(2)).standing(), Standing::Learner);
    [
        Posed::of("joint leader", &joint, 1),
        Posed::of("joint follower", &joint, 2),
        // What is left of 3 learns that it was removed, as it would by a snapshot or an append that
        // was in flight.
        Posed::of("removed", &group, 3),
        Posed::of("demoted", &group, 2),
    ]
}

fn installing() -> Posed {
    let mut group = led_group();
    let index = group.raft(n(1)).applied_index();
    group.take_snapshot(n(1), index).unwrap();
    group.compact(n(1), index).unwrap();
    group.hold(Selector {
        kind: Some("snapshot".into()),
        ..Selector::default()
    });
    let change = MembershipChange::one(MemberChange::AddLearner(n(6)));
    group.change(n(1), change).unwrap();
    group.run(Micros::from_secs(1));
    group.release();
    let snapshot = group.wire.pop_front().unwrap();
    let now = group.now;
    let mut raft = group.raft(n(6)).clone();
    let effects = raft.step(now, Input::Receive(snapshot)).unwrap();
    assert!(effects.persist.as_ref().unwrap().snapshot.is_some());
    let name = "installing a snapshot";
    Posed { name, raft, now }
}

/// A leader whose own entries are not on its disk yet, and not committed.
pub(crate) fn ahead(group: &Cluster) -> Raft {
    let mut leader = group.raft(n(1)).clone();
    let payloads = (0..3_u8).map(|byte| [byte].as_slice().into()).collect();
    leader
        .step(group.now, Input::ProposeBatch { payloads })
        .unwrap();
    assert_eq!(
        leader.log().entry(leader.last_index()).unwrap().kind(),
        EntryKind::Command
    );
    leader
}
