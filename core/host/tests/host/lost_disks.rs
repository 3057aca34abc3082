//! Each duty by which a node keeps a member that has lost data from voting again.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_host::{File, Frame, Identity, Input, LinkId, Node, OpenError, Output, Warning};
use quorate_raft::roster::{Disk, DiskId, Exclusion};
use quorate_raft::{Body, Cause, Message};

use crate::driver::{Driver, options, read};

const LINK: LinkId = LinkId(1);
const VOTERS: [u64; 3] = [1, 2, 3];

fn identity(id: u64) -> Identity {
    Driver::create(options(id), &VOTERS).node.identity()
}

/// Returns node 1, after node 2 has connected and has sent `frame`.
fn hearing(frame: Frame) -> Driver {
    let mut driver = Driver::create(options(1), &VOTERS);
    let peer = identity(2);
    driver.handle(Input::Connected { link: LINK, peer });
    for frame in [Frame::Roster(Vec::new()), frame] {
        driver.handle(Input::Frame { link: LINK, frame });
    }
    driver
}

fn assert_refuses_new_disk(driver: &mut Driver, id: u64) {
    let (link, disk) = (LinkId(2), DiskId(0xbad));
    let peer = Identity {
        disk,
        ..identity(id)
    };
    let outputs = driver.handle(Input::Connected { link, peer });
    let warning = Warning::Excluded(Exclusion::OtherDisk(NodeId(id)));
    assert!(outputs.contains(&Output::Warning(warning)), "{outputs:?}");
    assert!(outputs.contains(&Output::Disconnect(link)), "{outputs:?}");
}

#[test]
fn a_disk_that_only_a_peer_has_met_is_known_also_after_a_restart() {
    let disks = vec![(NodeId(3), Disk::Known(identity(3).disk))];
    let mut driver = hearing(Frame::Roster(disks));
    let mut restarted = driver.restart(options(1));
    restarted.settle();
    assert_refuses_new_disk(&mut driver, 3);
    assert_refuses_new_disk(&mut restarted, 3);
}

#[test]
fn the_leader_is_refused_like_any_peer_if_it_has_a_new_disk() {
    let mut driver = hearing(Frame::Message(Message {
        from: NodeId(2),
        to: NodeId(1),
        term: 1,
        body: Body::Commit { commit_index: 0 },
    }));
    assert_eq!(driver.node.status().leader, Some(NodeId(2)));
    assert_refuses_new_disk(&mut driver, 2);
}

/// If such damage passed for a torn write, the node would start without an entry that it has acknowledged.
#[test]
fn damage_in_the_last_synced_write_is_reported_or_loses_no_entry() {
    let mut driver = Driver::leader(options(1));
    let start = driver.files[&File::Journal].len();
    driver.write(10);
    let mut refusals = 0;
    for at in start..driver.files[&File::Journal].len() {
        let mut files = driver.files.clone();
        files.get_mut(&File::Journal).unwrap()[at] ^= 1;
        match read(&files).and_then(|stored| Node::open(options(1), stored, Micros::ZERO)) {
            Ok(node) => assert_eq!(
                node.raft().last_index(),
                driver.node.raft().last_index(),
                "byte {at}"
            ),
            Err(OpenError::Journal(_)) => refusals += 1,
            Err(error) => panic!("byte {at}: {error}"),
        }
    }
    assert!(refusals > 10, "{refusals}");
}

/// The hard state that ends a write carries the vote.
#[test]
fn damage_in_a_synced_vote_is_reported_or_keeps_the_vote() {
    let start = hearing(Frame::Roster(Vec::new())).files[&File::Journal].len();
    let driver = hearing(Frame::Message(Message {
        from: NodeId(2),
        to: NodeId(1),
        term: 1,
        body: Body::Vote {
            last_index: 0,
            last_term: 0,
            cause: Cause::Election,
        },
    }));
    assert_eq!(driver.node.raft().vote(), Some(NodeId(2)));
    for at in start..driver.files[&File::Journal].len() {
        let mut files = driver.files.clone();
        files.get_mut(&File::Journal).unwrap()[at] ^= 1;
        match read(&files).and_then(|stored| Node::open(options(1), stored, Micros::ZERO)) {
            Ok(node) => assert_eq!(node.raft().vote(), Some(NodeId(2)), "byte {at}"),
            Err(error) => assert_matches!(error, OpenError::Journal(_), "byte {at}: {error}"),
        }
    }
}
