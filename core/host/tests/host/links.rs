//! Which peers a node admits, and the frames on a link.

use quorate_base::{Micros, NodeId};
use quorate_host::{AuditKind, Frame, Identity, Input, LinkId, Output, Request, Stop, Warning};
use quorate_raft::audit::Digest;
use quorate_raft::roster::{Disk, DiskId, Exclusion};
use quorate_raft::{Body, Entries, Entry, EntryKind, Message};

use crate::driver::{Driver, options};

const LINK: LinkId = LinkId(1);

fn connect(driver: &mut Driver, peer: Identity) -> Vec<Output> {
    driver.handle(Input::Connected { link: LINK, peer })
}

fn receive(driver: &mut Driver, frame: Frame) -> Vec<Output> {
    driver.handle(Input::Frame { link: LINK, frame })
}

fn identity(id: u64, voters: &[u64]) -> Identity {
    Driver::create(options(id), voters).node.identity()
}

fn message(from: u64) -> Message {
    Message {
        from: NodeId(from),
        to: NodeId(1),
        term: 1,
        body: Body::Read { id: 7 },
    }
}

#[test]
fn a_node_of_another_group_is_refused_without_being_recorded() {
    let mut driver = Driver::create(options(1), &[1, 2, 3]);
    let rival = Identity {
        disk: DiskId(0xbad),
        ..identity(2, &[2])
    };
    let refusal = [
        Output::Warning(Warning::OtherGroup(NodeId(2))),
        Output::Disconnect(LINK),
    ];
    assert_eq!(connect(&mut driver, rival), refusal);
    connect(&mut driver, identity(2, &[3, 2, 1]));
    assert_eq!(driver.node.status().connected, [NodeId(2)]);
}

#[test]
fn a_joining_node_believes_only_the_group_that_adds_it() {
    let (mut driver, founder) = (Driver::create(options(1), &[]), identity(2, &[2, 3]));
    let (link, peer) = (LinkId(2), identity(3, &[3]));
    driver.handle(Input::Connected { link, peer });
    let frame = Frame::Roster(vec![(NodeId(2), Disk::Lost)]);
    driver.handle(Input::Frame { link, frame });
    connect(&mut driver, founder);
    assert_eq!(driver.node.identity().group, None);

    let body = Body::Commit { commit_index: 0 };
    receive(&mut driver, Frame::Message(Message { body, ..message(2) }));
    assert_eq!(driver.node.identity().group, founder.group);
    assert_eq!(driver.node.status().connected, [NodeId(2)]);
}

#[test]
fn a_peer_that_keeps_dialing_is_refused_each_time_with_one_warning_a_minute() {
    let mut driver = Driver::create(options(1), &[1, 2, 3]);
    let rivals = [2, 3].map(|id| identity(id, &[2, 3]));
    let mut warned = Vec::new();
    for second in 0..150 {
        for rival in rivals {
            let outputs = connect(&mut driver, rival);
            assert!(outputs.contains(&Output::Disconnect(LINK)));
            if outputs.contains(&Output::Warning(Warning::OtherGroup(rival.id))) {
                warned.push((second, rival.id.0));
            }
        }
        driver.wait(Micros::from_secs(1));
    }
    assert_eq!(
        warned,
        [(0, 2), (0, 3), (60, 2), (60, 3), (120, 2), (120, 3)]
    );
}

#[test]
fn commands_wait_for_the_group_id() {
    // With the flag 1, the leader announces an ID.
    for (flags, is_sent) in [(32, false), (32 | 1, true)] {
        for link in [LINK, LinkId(2)] {
            let (mut driver, peer) = (Driver::create(options(1), &[1, 2]), identity(2, &[1, 2]));
            for link in [LINK, LinkId(2)] {
                driver.handle(Input::Connected { link, peer });
            }
            let announcement = Frame::decode(7, &[flags, 0, 0, 0]).unwrap().unwrap();
            let body = Body::Commit { commit_index: 0 };
            for frame in [announcement, Frame::Message(Message { body, ..message(2) })] {
                driver.handle(Input::Frame { link, frame });
            }
            assert_eq!(driver.node.status().leader, Some(NodeId(2)));

            let is_proposal = |output: &Output| match output {
                Output::Send {
                    frame: Frame::Message(message),
                    ..
                } => matches!(message.body, Body::Propose { .. }),
                _ => false,
            };
            let outputs = driver.request(Request::Propose(vec![1]));
            assert_eq!(
                outputs.iter().any(is_proposal),
                is_sent,
                "{link:?}: {outputs:?}"
            );
        }
    }
}

#[test]
fn a_node_stops_if_its_leader_lacks_a_committed_entry() {
    let mut driver = Driver::create(options(1), &[1, 2]);
    connect(&mut driver, identity(2, &[1, 2]));
    let mut append = |term| {
        let entry = Entry::new(0, term, EntryKind::NoOp, [].into());
        let body = Body::Append {
            previous_index: 0,
            previous_term: 0,
            entries: Entries::new(0, vec![entry]).unwrap(),
            commit_index: 1,
        };
        receive(
            &mut driver,
            Frame::Message(Message {
                body,
                term,
                ..message(2)
            }),
        )
    };
    append(1);
    assert_eq!(append(2), [Output::Stopped(Stop::Contradicted(1))]);
}

#[test]
fn a_peer_that_returns_with_another_disk_is_told_why_it_is_refused() {
    let (mut driver, peer) = (Driver::create(options(1), &[1, 2]), identity(2, &[1, 2]));
    connect(&mut driver, peer);
    receive(&mut driver, Frame::Roster(Vec::new()));
    driver.handle(Input::Disconnected(LINK));
    let reason = Exclusion::OtherDisk(NodeId(2));
    let frame = Frame::Excluded(reason.to_string());
    let expected = [
        Output::Send { link: LINK, frame },
        Output::Warning(Warning::Excluded(reason)),
        Output::Disconnect(LINK),
    ];
    let disk = DiskId(0xbad);
    assert_eq!(
        connect(&mut driver, Identity { disk, ..peer })[1..],
        expected
    );
}

#[test]
fn a_peer_cannot_speak_for_another() {
    let mut driver = Driver::create(options(1), &[1, 2, 3]);
    connect(&mut driver, identity(2, &[1, 2, 3]));
    let frame = Frame::Message(message(3));
    let refusal = [
        Output::Warning(Warning::Protocol(NodeId(2))),
        Output::Disconnect(LINK),
    ];
    assert_eq!(driver.handle(Input::Frame { link: LINK, frame }), refusal);
}

#[test]
fn frames_have_the_bytes_of_earlier_releases() {
    let one = message(2).encode();
    let length = [0, 0, 0, u8::try_from(one.len()).unwrap()];
    let disks = vec![
        (NodeId(1), Disk::Known(DiskId(0xa1))),
        (NodeId(2), Disk::Lost),
    ];
    let digests = vec![Digest {
        index: 5,
        hash: 128,
    }];
    let frames = [
        (0, Frame::Message(message(2)), one.clone()),
        (3, Frame::Excluded("why".into()), b"why".into()),
        (
            4,
            Frame::Batch(vec![message(2); 2]),
            [&length, &*one].concat().repeat(2),
        ),
        (
            5,
            Frame::Roster(disks),
            br#"[[1,"00000000000000a1"],[2,"lost"]]"#.into(),
        ),
        (
            6,
            Frame::Digests(AuditKind::Snapshot, digests),
            vec![1, 5, 128, 1],
        ),
    ];
    for (kind, frame, expected) in frames {
        let mut bytes = Vec::new();
        frame.encode_into(&mut bytes);
        assert_eq!((frame.kind(), &bytes), (kind, &expected));
        assert_eq!(Frame::decode(kind, &bytes), Ok(Some(frame)));
        assert!(kind == 3 || Frame::decode(kind, &bytes[..bytes.len() - 1]).is_err());
    }
    assert_eq!(Frame::decode(200, b"from a later release"), Ok(None));
}

#[test]
fn an_announcement_keeps_each_flag_and_ignores_the_fields_of_later_releases() {
    // The flag 32 says that there is a version, and is always set. The flag 2 is unused.
    for flags in (0..=255).filter(|flags| flags & (32 | 2) == 32) {
        let mut bytes = vec![flags, 9 * (flags & 1), 5, 3];
        bytes.extend((flags & 64 != 0).then_some(4));
        bytes.extend((flags & 128 != 0).then_some(7));
        let later = [&[flags | 2], &bytes[1..], &[6]].concat();
        for contents in [&bytes, &later] {
            let (frame, mut again) = (Frame::decode(7, contents).unwrap().unwrap(), Vec::new());
            frame.encode_into(&mut again);
            assert_eq!(again, bytes);
        }
    }
}

#[test]
fn a_peer_that_breaks_the_protocol_is_disconnected() {
    let piece = |is_last, length| Frame::Piece {
        is_last,
        bytes: vec![0; length],
    };
    let snapshot = Body::Snapshot {
        snapshot: Driver::create(options(2), &[1, 2])
            .node
            .raft()
            .snapshot()
            .clone(),
        content: quorate_raft::SnapshotContent::State,
    };
    let without_file = Frame::Message(Message {
        body: snapshot,
        ..message(2)
    });
    let limit = 2 << 20;
    for frames in [
        vec![piece(true, 5)],
        vec![piece(false, limit), piece(false, 2)],
        vec![without_file],
    ] {
        let mut options = options(1);
        options.max_command_bytes = 10;
        let mut driver = Driver::create(options, &[1, 2]);
        connect(&mut driver, identity(2, &[1, 2]));
        for frame in frames {
            assert_eq!(driver.node.status().connected, [NodeId(2)]);
            receive(&mut driver, frame);
        }
        assert_eq!(driver.node.status().connected, []);
    }
}
