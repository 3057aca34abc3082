//! The leader stops at every moment of every change.
//!
//! What has to go on: a majority of the voters that the leader reported. One thing may keep it from that: the
//! change is not committed, a node that is left has it in its log, and a majority of the voters after the change is
//! not there. Had the leader lived for one more message, the group would have stood still rightly.

use quorate_base::{Micros, NodeId};
use quorate_raft::MemberChange::{AddLearner, AddVoter, Remove};
use quorate_raft::{Input, MemberChange, Membership, MembershipChange, Transition};
use quorate_testing::{is_full, sampled};
use quorate_testkit::{Cluster, n};

/// More than thirty election timeouts.
const LONG: Micros = Micros::from_secs(5);

/// A group, and how it changes. Node 1 leads it.
#[derive(Clone, Debug)]
struct Change {
    voters: u64,
    /// Nodes that have learned everything before the change.
    learners: u64,
    /// Nodes that belong to nothing before the change.
    outsiders: u64,
    transition: Transition,
    changes: Vec<MemberChange>,
}

/// What becomes of those that are left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    /// The messages that the leader has sent last arrive.
    LastWords,
    /// They are lost.
    Silence,
    /// They are lost, and the others restart: they have forgotten what is committed.
    Outage,
}

/// A group without its leader, and perhaps without another node.
struct Remains {
    cluster: Cluster,
    /// What the leader said of the group when it stopped.
    reported: Membership,
    down: Vec<NodeId>,
}

fn changes() -> Vec<Change> {
    let mut all = Vec::new();
    for voters in 1..=4 {
        let next = n(voters + 1);
        let mut add = |learners, outsiders, changes: &[MemberChange]| {
            for transition in [Transition::Auto, Transition::Implicit] {
                let changes = changes.to_vec();
                all.push(Change {
                    voters,
                    learners,
                    outsiders,
                    transition,
                    changes,
                });
            }
        };
        add(1, 0, &[AddVoter(next)]);
        add(0, 1, &[AddVoter(next)]);
        add(0, 1, &[AddLearner(next)]);
        add(1, 0, &[Remove(n(1)), AddVoter(next)]);
        add(0, 1, &[Remove(n(1)), AddVoter(next)]);
        if voters > 1 {
            add(0, 0, &[Remove(n(1))]);
            add(0, 0, &[AddLearner(n(1))]);
            add(0, 0, &[Remove(n(voters))]);
        }
        if voters > 2 {
            add(0, 0, &[Remove(n(1)), Remove(n(2))]);
        }
    }
    all
}

/// Lets the change go on for so many messages, then stops the leader and perhaps another node. `None` if the
/// change was over before.
fn stopped(change: &Change, messages: usize, end: End, other: Option<u64>) -> Option<Remains> {
    let others = change.learners + change.outsiders;
    let mut cluster = Cluster::with(change.voters, others, |_| {});
    cluster.elect(n(1));
    for learner in change.voters + 1..=change.voters + change.learners {
        let change = MembershipChange::one(AddLearner(n(learner)));
        cluster.change(n(1), change).unwrap();
        cluster.settle();
    }
    cluster.propose(n(1), "before").unwrap();
    cluster.settle();
    let asked = Input::ProposeMembership {
        change: MembershipChange {
            transition: change.transition,
            changes: change.changes.clone(),
        },
    };
    cluster.input(n(1), asked).unwrap();
    for _ in 0..messages {
        let message = cluster.wire.pop_front()?;
        cluster.deliver(message);
    }
    let reported = cluster.raft(n(1)).membership().clone();
    let down: Vec<NodeId> = [Some(1), other].into_iter().flatten().map(NodeId).collect();
    for id in &down {
        cluster.crash(*id, 0);
        if end != End::LastWords {
            cluster.take(|message| message.from == *id);
        }
    }
    if end == End::Outage {
        cluster.wire.clear();
        for id in cluster.ids() {
            if !down.contains(&id) {
                cluster.restart(id);
            }
        }
    }
    Some(Remains {
        cluster,
        reported,
        down,
    })
}

impl Remains {
    /// Whether a majority of a group is alive, of both halves if there are two.
    fn has_majority_of(&self, group: &Membership) -> bool {
        let is_majority = |half: &[NodeId]| {
            let alive = half.iter().filter(|voter| !self.down.contains(voter));
            half.is_empty() || 2 * alive.count() > half.len()
        };
        is_majority(group.incoming()) && is_majority(group.outgoing())
    }

    /// Whether that is so of every membership by which some node alive would count.
    fn has_majority_of_all(&self) -> bool {
        let alive = self
            .cluster
            .nodes
            .values()
            .filter_map(|host| host.raft.as_ref());
        alive
            .map(quorate_raft::Raft::counted_membership)
            .filter(|group| !group.incoming().is_empty())
            .all(|group| self.has_majority_of(group))
    }

    /// Whether another node comes to lead and takes a command.
    fn goes_on(&mut self) -> bool {
        self.cluster.run(LONG);
        let Some(leader) = self.cluster.leaders().pop() else {
            return false;
        };
        self.cluster.propose(leader, "after").is_ok() && {
            self.cluster.settle();
            self.cluster.committed(leader).last().unwrap() == "after"
        }
    }
}

#[test]
fn a_majority_of_what_the_leader_reported_goes_on_without_it() {
    let (mut went_on, mut wait) = (0, 0);
    for change in sampled(changes()) {
        let hosts = change.voters + change.learners + change.outsiders;
        for end in [End::LastWords, End::Silence, End::Outage] {
            for other in [None].into_iter().chain((2..=hosts).map(Some)) {
                for messages in 0.. {
                    let Some(mut remains) = stopped(&change, messages, end, other) else {
                        break;
                    };
                    if !remains.has_majority_of(&remains.reported.clone()) {
                        continue;
                    }
                    remains.cluster.settle();
                    if remains.has_majority_of_all() {
                        let what =
                            format!("{change:?}, {messages} messages, {end:?}, without {other:?}");
                        assert!(remains.goes_on(), "no leader: {what}");
                        went_on += 1;
                    } else {
                        wait += 1;
                    }
                }
            }
        }
    }
    assert!(
        went_on > if is_full() { 3_000 } else { 0 } && wait < 100,
        "{went_on} went on, {wait} wait"
    );
}
