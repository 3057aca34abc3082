//! The statements of the further chapters, paired with the conditions under which they are true.

use quorate_base::{Micros, NodeId};
use quorate_raft::Role;
use quorate_sim::{
    Action, FlightKind, Focus, Lab, Mark, MarkKind, MessageTrace, NodeView, ProcessState, RaftView,
    ReplicaView, Snapshot,
};

use crate::lab::scenarios::chapters::script::{MILK, N1, N2, N3, N4, N5, add};

/// A phrase of a chapter, and whether it is true now.
pub(super) type Fact = (&'static str, bool);

pub(super) struct Facts {
    /// The phrases of the question. They must be true when it is asked.
    pub(super) given: Vec<Fact>,
    /// The phrases of the verdict. They must all be true at the end.
    pub(super) shown: Vec<Fact>,
}

pub(super) fn of(slug: &str, lab: &Lab) -> Facts {
    let snapshot = &lab.snapshot(&Focus::default());
    let run = &Run { snapshot, lab };
    match slug {
        "late-delta" => late_delta(run),
        "pile-up" => pile_up(run),
        "split-vote" => split_vote(run),
        "pre-vote" => pre_vote(run),
        "stale-node" => stale_node(run),
        "order-survives" => order_survives(run),
        _ => panic!("the chapter {slug} has no checks"),
    }
}

/// Pairs phrases with conditions, for the question and for the verdict.
macro_rules! facts {
    (given { $($given:literal => $holds:expr,)+ } shown { $($shown:literal => $is_shown:expr,)+ }) => {
        Facts { given: vec![$(($given, $holds)),+], shown: vec![$(($shown, $is_shown)),+] }
    };
}

fn late_delta(run: &Run<'_>) -> Facts {
    let history = run.lab.history();
    let is_late = |message: &&MessageTrace| {
        (message.from, message.to, message.kind) == (N1, N3, FlightKind::SetDelta)
            && message.arrives.since(message.sent) > Micros::from_secs(1)
            && !message.lost
    };
    let mut messages = history.messages_between(Micros::ZERO, run.lab.end());
    let arrives = messages.find(is_late).expect("a delta is late").arrives;
    let mut merges = run.marks(MarkKind::Merge);
    facts! {
        given {
            "n1 added milk" => run.did(&[add(N1, MILK)]),
            "its delta to n3 is delayed" => run.snapshot.now < arrives,
            "n3 has learned of both the add and a later removal" => run.with_tombstone().contains(&N3),
        }
        shown {
            "The delta has arrived" => run.snapshot.now >= arrives,
            "n3 still has no milk" => run.holders(MILK).is_empty(),
            "already covers that add" => run.replica(N3).context == run.replica(N1).context,
            "it ignores the delta" => merges.all(|merge| merge.at < arrives),
        }
    }
}

fn pile_up(run: &Run<'_>) -> Facts {
    let tombstone = &run.replica(N1).tombstones[0];
    let is_old = tombstone.age >= Micros::from_secs(5);
    facts! {
        given {
            "n3 is cut off" => run.is_cut_off(&[N3]),
            "n1 has just removed milk" => run.with_tombstone() == [N1],
            "every second" => run.lab.scenario().sets.prune.interval == Micros::from_secs(1),
            "after 5 s" => !is_old,
        }
        shown {
            "Still on n1 and n2" => is_old && run.with_tombstone() == [N1, N2],
            "n3 has not confirmed the tombstone" => !run.replica(N3).context.contains(tombstone.dot),
            "keep it until n3 confirms it" => !tombstone.stable && run.marks(MarkKind::Prune).count() == 0,
            "the age limit of 1 min" => run.snapshot.sets.stability_threshold == Micros::from_secs(60),
        }
    }
}

fn split_vote(run: &Run<'_>) -> Facts {
    let rafts = run.snapshot.nodes.iter().flat_map(|node| &node.raft);
    let is_tied = |it: &&RaftView| (it.role, it.term, it.votes) == (Role::Candidate, 1, Some(2));
    let terms: Vec<u64> = run
        .lab
        .history()
        .leaders()
        .iter()
        .map(|it| it.term)
        .collect();
    facts! {
        given {
            "without pre-votes" => !run.lab.scenario().raft.pre_vote,
            "a cluster of 4 nodes" => run.snapshot.log.voters.len() == 4,
            "two candidates have 2 votes each in term 1" => rafts.filter(is_tied).count() == 2,
        }
        shown {
            "term 1 had none" => run.marks(MarkKind::SplitVote).count() == 1,
            "won term 2" => terms == [2],
        }
    }
}

fn pre_vote(run: &Run<'_>) -> Facts {
    let roles = [N1, N2].map(|node| run.raft(node).role);
    facts! {
        given {
            "n1 and n2 ask for pre-votes at once" => roles == [Role::PreCandidate; 2],
        }
        shown {
            "It is a follower again" => roles == [Role::Follower, Role::PreCandidate],
        }
    }
}

fn stale_node(run: &Run<'_>) -> Facts {
    let write = run.lab.world().latest_write().expect("A is written");
    let leaders = run.lab.history().leaders().iter();
    facts! {
        given {
            "n1 is down" => run.in_state(ProcessState::Crashed) == [N1],
            "n5 lacks A" => write.is_committed && write.holders == [N1, N2, N3],
        }
        shown {
            "n5 asks first" => run.did(&[Action::Heal, Action::Campaign { node: N5 }]),
            "n3 wins" => leaders.map(|it| it.node).eq([N1, N3]),
            "gives A to n4 and n5" => write.holders == [N1, N2, N3, N4, N5],
        }
    }
}

fn order_survives(run: &Run<'_>) -> Facts {
    let nodes = &run.snapshot.nodes;
    let is_starting = |node: &&NodeView| matches!(node.process, ProcessState::Starting { .. });
    let starting: Vec<NodeId> = nodes.iter().filter(is_starting).map(|it| it.id).collect();
    let decisions = &run.snapshot.scaling.decisions;
    let order = decisions.iter().find_map(|it| it.index);
    let successor = run.snapshot.leader.filter(|node| *node != N1);
    let has_order = |node| order.is_some_and(|index| run.raft(node).commit_index >= index);
    facts! {
        given {
            "The leader, n1" => run.snapshot.leader == Some(N1),
            "It has ordered n4 and n5, which are still starting" => starting == [N4, N5],
            "if n1 crashes now" => run.in_state(ProcessState::Crashed).is_empty(),
        }
        shown {
            "n4 and n5 are serving" => nodes[3..].iter().all(|node| node.cpu_permille > 0),
            "no other node was ordered" => nodes.len() == 5 && run.changes() == [(3, 5)],
            "the new leader knew about it" => successor.is_some_and(has_order),
        }
    }
}

/// A run at one moment.
struct Run<'a> {
    snapshot: &'a Snapshot,
    lab: &'a Lab,
}

impl Run<'_> {
    fn is_cut_off(&self, minority: &[NodeId]) -> bool {
        let side = self.snapshot.sides.get(1);
        side.is_some_and(|side| side == minority)
    }

    /// Whether these actions have happened, in this order.
    fn did(&self, actions: &[Action]) -> bool {
        let mut past = self.lab.world().past_actions().iter();
        let mut actions = actions.iter();
        actions.all(|action| past.any(|(_, done)| done == action))
    }

    fn marks(&self, kind: MarkKind) -> impl Iterator<Item = &Mark> {
        let marks = self.lab.history().marks().iter();
        marks.filter(move |mark| mark.kind == kind)
    }

    fn replica(&self, node: NodeId) -> &ReplicaView {
        let mut replicas = self.snapshot.sets.replicas.iter();
        replicas.find(|replica| replica.node == node).unwrap()
    }

    fn replicas_where(&self, test: impl Fn(&ReplicaView) -> bool) -> Vec<NodeId> {
        let replicas = self.snapshot.sets.replicas.iter();
        replicas.filter(|it| test(it)).map(|it| it.node).collect()
    }

    fn holders(&self, element: &str) -> Vec<NodeId> {
        self.replicas_where(|replica| replica.elements.iter().any(|it| it.name == element))
    }

    /// The nodes that have a tombstone for milk.
    fn with_tombstone(&self) -> Vec<NodeId> {
        self.replicas_where(|replica| replica.tombstones.iter().any(|it| it.name == MILK))
    }

    fn raft(&self, node: NodeId) -> &RaftView {
        let view = self.snapshot.nodes.iter().find(|view| view.id == node);
        view.and_then(|view| view.raft.as_ref()).unwrap()
    }

    fn in_state(&self, state: ProcessState) -> Vec<NodeId> {
        let nodes = self.snapshot.nodes.iter();
        let matching = nodes.filter(|node| node.process == state);
        matching.map(|node| node.id).collect()
    }

    /// The fleet size before and after each decision that changed it.
    fn changes(&self) -> Vec<(u32, u32)> {
        let decisions = self.snapshot.scaling.decisions.iter();
        let sizes = decisions.map(|it| (it.decision.current, it.decision.target));
        sizes.filter(|(from, to)| from != to).collect()
    }
}
