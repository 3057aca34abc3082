//! Membership changes against a model in which each node has one standing now, and one after a joint configuration.

use quorate_base::{NodeId, Random};
use quorate_raft::Standing::{Learner, Outsider, Voter, Witness};
use quorate_raft::{
    MemberChange, Membership, MembershipChange, MembershipError, Standing, Transition,
};
use quorate_testing::sweep;

const NODES: usize = 4;

#[derive(Clone, Copy, Debug)]
struct Model {
    next: [Standing; NODES],
    /// The standings before a joint configuration, and whether it ends by itself.
    joint: Option<([Standing; NODES], bool)>,
}

fn votes(standing: Standing) -> bool {
    matches!(standing, Voter | Witness)
}

fn nodes(is_wanted: impl Fn(usize) -> bool) -> Vec<NodeId> {
    (0..NODES)
        .filter(|at| is_wanted(*at))
        .map(|at| NodeId(at as u64))
        .collect()
}

impl Model {
    /// An old voter stays one until the joint configuration ends.
    fn standing(&self, at: usize) -> Standing {
        let old = self.joint.map(|(old, _)| old[at]);
        old.filter(|it| votes(*it)).unwrap_or(self.next[at])
    }

    fn changed(mut self, change: &MembershipChange) -> Result<Self, MembershipError> {
        let is_plain = change.transition == Transition::Auto;
        match (self.joint.take(), is_plain && change.changes.is_empty()) {
            (Some(_), false) => return Err(MembershipError::AlreadyJoint),
            (None, true) => return Err(MembershipError::NotJoint),
            _ if is_plain && change.changes.len() <= 1 => {}
            _ => self.joint = Some((self.next, change.transition != Transition::Explicit)),
        }
        for step in &change.changes {
            let (node, at) = (step.node(), usize::try_from(step.node().0).unwrap());
            self.next[at] = match (step, self.standing(at)) {
                (MemberChange::Remove(_), _) => Outsider,
                (MemberChange::AddWitness(_), now)
                    if now == Outsider || self.next[at] == Witness =>
                {
                    Witness
                }
                (MemberChange::AddWitness(_), _) | (_, Witness) => {
                    return Err(MembershipError::WitnessIsFixed { node });
                }
                (MemberChange::AddVoter(_), _) => Voter,
                (MemberChange::AddLearner(_), _) => Learner,
            };
        }
        self.next
            .contains(&Voter)
            .then_some(self)
            .ok_or(MembershipError::NoFullVoter)
    }

    fn check(&self, it: &Membership) {
        assert_eq!(it.incoming(), nodes(|at| votes(self.next[at])));
        assert_eq!(
            it.outgoing(),
            nodes(|at| self.joint.is_some_and(|(old, _)| votes(old[at])))
        );
        assert_eq!(it.learners(), nodes(|at| self.standing(at) == Learner));
        assert_eq!(
            it.learners_next(),
            nodes(|at| self.next[at] == Learner && self.standing(at) == Voter)
        );
        assert_eq!(it.witnesses(), nodes(|at| self.standing(at) == Witness));
        assert_eq!(it.voters(), nodes(|at| votes(self.standing(at))));
        assert_eq!(it.members(), nodes(|at| self.standing(at) != Outsider));
        assert_eq!(it.auto_leave(), self.joint.is_some_and(|(_, ends)| ends));
        for at in 0..NODES {
            assert_eq!(it.standing(NodeId(at as u64)), self.standing(at));
        }
    }
}

#[test]
fn changes_do_what_the_model_does() {
    let kinds = [
        MemberChange::AddVoter,
        MemberChange::AddLearner,
        MemberChange::AddWitness,
        MemberChange::Remove,
    ];
    sweep(200, |seed| {
        let mut random = Random::new(seed);
        let mut group = Membership::new([NodeId(0)], [NodeId(1)], [NodeId(2)]).unwrap();
        let mut model = Model {
            next: [Voter, Witness, Learner, Outsider],
            joint: None,
        };
        for _ in 0..500 {
            let transitions = [
                Transition::Auto,
                Transition::Auto,
                Transition::Implicit,
                Transition::Explicit,
            ];
            let (transition, count) = (transitions[random.index(4)], random.below(4));
            let steps =
                (0..count).map(|_| kinds[random.index(4)](NodeId(random.below(NODES as u64))));
            let change = MembershipChange {
                transition,
                changes: steps.collect(),
            };
            match (group.changed(&change), model.changed(&change)) {
                (Ok(next), Ok(expected)) => (group, model) = (next, expected),
                (found, expected) => {
                    assert_eq!(found.err(), expected.err(), "{model:?} {change:?}");
                }
            }
            model.check(&group);
        }
    });
}
