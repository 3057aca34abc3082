//! A snapshot that a node wrote always opens again, whatever its group has become.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_raft::{
    Boundary, MemberChange, Membership, MembershipChange, MembershipError, Record, Snapshot,
    Transition,
};

fn record(membership: &Membership) -> Record {
    Record::Snapshot(Snapshot {
        position: Boundary::default(),
        membership: membership.clone(),
    })
}

/// Every change of one or two of three nodes, in every way.
fn changes() -> Vec<MembershipChange> {
    let of = |node| {
        [
            MemberChange::AddVoter(node),
            MemberChange::AddLearner(node),
            MemberChange::AddWitness(node),
            MemberChange::Remove(node),
        ]
    };
    let single: Vec<MemberChange> = (1..=3).map(NodeId).flat_map(of).collect();
    let pairs = single
        .iter()
        .flat_map(|one| single.iter().map(|other| vec![*one, *other]));
    let lists: Vec<_> = single
        .iter()
        .map(|change| vec![*change])
        .chain(pairs)
        .chain([Vec::new()])
        .collect();
    let transitions = [Transition::Auto, Transition::Implicit, Transition::Explicit];
    let all = transitions.into_iter().flat_map(|transition| {
        lists.iter().map(move |changes| MembershipChange {
            transition,
            changes: changes.clone(),
        })
    });
    all.collect()
}

/// All groups that can come of an empty one, and of one with a voter.
#[test]
fn every_group_that_changes_can_make_is_read_again() {
    let changes = changes();
    let mut left = vec![
        Membership::default(),
        Membership::of_voters([NodeId(1)]).unwrap(),
    ];
    let mut seen = BTreeMap::new();
    while let Some(group) = left.pop() {
        let bytes = record(&group).encode();
        assert_eq!(Record::decode(&bytes), Ok(record(&group)));
        if seen.insert(bytes, group.clone()).is_none() {
            left.extend(
                changes
                    .iter()
                    .filter_map(|change| group.changed(change).ok()),
            );
        }
    }
    assert!(seen.len() > 100, "{}", seen.len());
}

/// It has no voters who could agree on leaving their half.
#[test]
fn an_empty_group_enters_no_joint_configuration() {
    let change = MembershipChange {
        transition: Transition::Implicit,
        changes: vec![MemberChange::AddVoter(NodeId(1))],
    };
    let refused = Membership::default().changed(&change);
    assert_eq!(refused, Err(MembershipError::NoFullVoter));
}

/// It once did, and was written as one that leaves what it is not in.
#[test]
fn a_group_that_was_founded_by_a_joint_change_opens() {
    let group = Membership::of_voters([1, 2].map(NodeId)).unwrap();
    let good = record(&group).encode();
    let (body, length) = (&good[5..good.len() - 4], good[4]);
    let old = quorate_base::codec::frame(quorate_base::codec::Kind::RaftRecord, |out| {
        out.push(length);
        out.extend_from_slice(&body[..body.len() - 1]);
        out.push(1);
    });
    assert_ne!(old, good);
    assert_eq!(Record::decode(&old), Ok(record(&group)));
}
