//! Every kind of peer says everything to a node in every stage. The node believes exactly the members of its group.

use quorate_base::{Micros, NodeId};
use quorate_host::{Change, File, Frame, Identity, Input, LinkId, Output, Request};
use quorate_raft::roster::{Disk, DiskId};
use quorate_raft::{Body, Cause, Message};

use crate::driver::{Driver, options};
use crate::group::Group;

const LINK: LinkId = LinkId(50);

/// A peer, with the group ID in its announcement. An old release makes no announcement.
#[derive(Clone, Copy, Debug)]
struct Peer {
    identity: Identity,
    announces: Option<Announces>,
}

#[derive(Clone, Copy, Debug)]
enum Announces {
    Nothing,
    Group(u64),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Claim {
    Roster,
    Profiles,
    Exclusion,
    Vote,
}

const CLAIMS: [Claim; 4] = [
    Claim::Roster,
    Claim::Profiles,
    Claim::Exclusion,
    Claim::Vote,
];

fn peer(id: u64, disk: DiskId, founders: Option<u64>, announces: Option<Announces>) -> Peer {
    let identity = Identity {
        id: NodeId(id),
        disk,
        group: founders,
    };
    Peer {
        identity,
        announces,
    }
}

fn announcement(announces: Announces) -> Frame {
    let (mut bytes, group) = match announces {
        Announces::Nothing => (vec![32], 0),
        Announces::Group(id) => (vec![33], id),
    };
    quorate_base::codec::put_varint(&mut bytes, group);
    bytes.extend([0, 0]);
    Frame::decode(7, &bytes).unwrap().unwrap()
}

/// Restarts the node, and returns whether the claim has the effect that it aims at.
fn believes(stopped: &Driver, peer: Peer, claim: Claim) -> bool {
    let own = stopped.node.identity().id;
    let mut driver = stopped.restart(options(own.0));
    driver.settle();
    let (before, link) = (driver.files.clone(), LINK);
    driver.handle(Input::Connected {
        link,
        peer: peer.identity,
    });
    let frame = match claim {
        Claim::Roster => Frame::Roster(vec![(NodeId(77), Disk::Lost)]),
        Claim::Profiles => Frame::decode(8, br#"[[77,1,0,"elsewhere"]]"#)
            .unwrap()
            .unwrap(),
        Claim::Exclusion => Frame::Excluded("so it says".into()),
        Claim::Vote => Frame::Message(Message {
            from: peer.identity.id,
            to: own,
            term: 77,
            body: Body::Vote {
                last_index: 99,
                last_term: 76,
                cause: Cause::Transfer,
            },
        }),
    };
    let frames = peer.announces.map(announcement).into_iter().chain([frame]);
    let outputs: Vec<_> = frames
        .flat_map(|frame| driver.handle(Input::Frame { link, frame }))
        .collect();
    let is_believed = match claim {
        Claim::Roster => {
            String::from_utf8_lossy(&driver.files[&File::Roster]).contains(r#"[77,"lost"]"#)
        }
        Claim::Profiles => driver.node.profiles().iter().any(|it| it.id == NodeId(77)),
        Claim::Exclusion => matches!(outputs[..], [.., Output::Stopped(_)]),
        Claim::Vote => driver.node.status().term == 77,
    };
    // An exclusion only stops the process. With the same directory, the node can run again.
    if !is_believed || claim == Claim::Exclusion {
        assert!(
            driver.files == before,
            "{claim:?} of {peer:?} has left a trace"
        );
    }
    is_believed
}

#[track_caller]
fn assert_believes(driver: &Driver, peer: Peer, expected: &[Claim]) {
    let believed = CLAIMS
        .into_iter()
        .filter(|claim| believes(driver, peer, *claim));
    assert_eq!(believed.collect::<Vec<_>>(), expected, "{peer:?}");
}

#[test]
fn a_member_believes_only_the_members_of_its_group() {
    let mut group = Group::new(|_| {});
    // Node 3 is a member that has never connected, and node 4 a former one.
    for change in [
        Change::Learner(NodeId(3)),
        Change::Learner(NodeId(4)),
        Change::Remove(NodeId(4)),
    ] {
        let id = group.nodes[0].enqueue(Request::ChangeMembers(change));
        assert_eq!(group.run(500), [Output::Done(id)]);
    }
    group.write(0, 2);
    let (driver, known) = (&group.nodes[1], group.nodes[2].node.identity());
    let (id, new) = (driver.node.status().group.unwrap(), DiskId(7));
    let (own, nothing) = (Some(Announces::Group(id)), Some(Announces::Nothing));
    for founders in [known.group, None] {
        for (node, disk) in [(2, known.disk), (3, new), (5, new)] {
            assert_believes(driver, peer(node, disk, founders, own), &CLAIMS);
            assert_believes(driver, peer(node, disk, Some(1), own), &[]);
            for announces in [
                Some(Announces::Group(id ^ 2)),
                Some(Announces::Group(id ^ 1)),
                None,
            ] {
                assert_believes(driver, peer(node, disk, founders, announces), &[]);
            }
        }
        // A peer that has its own ID, another disk, or the ID of a former member.
        for (node, disk) in [
            (1, driver.node.identity().disk),
            (1, new),
            (2, new),
            (4, new),
        ] {
            assert_believes(driver, peer(node, disk, founders, own), &[]);
        }
        assert_believes(driver, peer(2, known.disk, founders, nothing), &CLAIMS);
        assert_believes(driver, peer(5, new, founders, nothing), &[]);
        // A member that has just been added may not know the group ID yet, but cannot prove that it is one.
        let harmless = [Claim::Roster, Claim::Profiles, Claim::Vote];
        assert_believes(driver, peer(3, new, founders, nothing), &harmless);
    }
}

#[test]
fn a_founder_believes_the_other_founders_and_no_restored_group() {
    let driver = Driver::create(options(1), &[1, 2, 3]);
    let (founders, disk) = (driver.node.identity().group, DiskId(7));
    for announces in [None, Some(Announces::Nothing), Some(Announces::Group(8))] {
        assert_believes(&driver, peer(2, disk, founders, announces), &CLAIMS);
        assert_believes(&driver, peer(2, disk, Some(1), announces), &[]);
        // The group may have added it since, and only members send messages.
        assert_believes(&driver, peer(5, disk, founders, announces), &[Claim::Vote]);
    }
    assert_believes(&driver, peer(2, disk, None, Some(Announces::Group(9))), &[]);
}

#[test]
fn a_node_that_waits_to_be_added_records_nothing_of_a_peer_that_does_not_address_it() {
    let mut driver = Driver::create(options(1), &[]);
    driver.wait(Micros::from_secs(2));
    for founders in [None, Some(1)] {
        for announces in [None, Some(Announces::Group(8)), Some(Announces::Group(9))] {
            let peer = peer(2, DiskId(7), founders, announces);
            assert_believes(&driver, peer, &[Claim::Exclusion, Claim::Vote]);
        }
    }
}
