//! Single situations: members that are away or lose their files, groups, repeated calls and mistakes.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{ReplicaId, Store};
use quorate_replica::{
    Call, ChangeLog, Digest, ReplicaConfig, SyncMessage, TagChange, TagMember, TagReplica,
    TagReplicaError,
};

use super::formats::{named, unnamed};
use super::world::{START, World};

#[test]
fn a_late_message_does_not_put_a_removed_tag_into_the_file() {
    let mut world = World::new(1, 3, 100);
    world.settle(3, None);
    let (object, tag) = ("object".to_owned(), "private".to_owned());
    let added = world.members[0]
        .replica
        .add(world.now, object.clone(), tag.clone());
    added.unwrap();
    world.members[0].note((object.clone(), tag.clone()), true);
    world.settle(3, Some(NodeId(2)));
    // The second member sends its state with a new tag, before it has heard of the removal.
    world.add(1, "other".into());
    world.collect(1);
    world.finish_write(1);
    world.network.clear();
    let state = ChangeLog::read(&unnamed(&world.members[1].file))
        .unwrap()
        .store;
    let late = named(&SyncMessage::Full(state.full_state()));
    world.remove(0, (object, tag.clone()));
    world.settle(5, Some(NodeId(1)));
    world.deliver((NodeId(1), NodeId(2), late));
    world.finish_write(2);
    assert_eq!(world.members[2].mirror.len(), 1);
    assert!(!String::from_utf8_lossy(&world.members[2].file).contains(&tag));
}

#[test]
fn a_member_that_is_away_holds_back_pruning_until_it_returns() {
    let mut world = World::new(1, 3, 10_000);
    let tag = world.add(0, "photo".into());
    world.settle(2, None);
    world.remove(1, tag);
    world.settle(3_600, Some(NodeId(2)));
    let stability = world.members[0].replica.stability();
    assert_eq!((stability.tombstones, stability.stable), (1, 0));
    assert_eq!(stability.waiting_for, [NodeId(2)]);

    let mut was_stable = false;
    for _ in 0..500 {
        world.advance(None);
        let mut all = world.members.iter().map(|it| it.replica.stability());
        was_stable |= all.any(|it| it.stable == 1 && it.waiting_for.is_empty());
    }
    assert!(was_stable);
    world.assert_converged();
}

#[test]
fn a_member_without_its_file_or_with_an_old_one_gets_everything_back() {
    for keeps_backup in [false, true] {
        let mut world = World::new(2, 3, 10_000);
        let tag = world.add(2, "photo".into());
        world.settle(2, None);
        let backup = keeps_backup.then(|| world.members[2].file.clone());
        world.remove(0, tag);
        world.add(2, "photo".into());
        world.settle(5, None);
        world.members[2] = world.open(2, backup.unwrap_or_default()).unwrap();
        world.add(2, "video".into());
        world.settle(10, None);
        world.assert_converged();
        assert_eq!(world.members[2].mirror.len(), 2);
    }
}

#[test]
fn a_round_of_idle_members_is_small_and_a_file_stays_near_the_size_of_its_state() {
    let mut world = World::new(3, 5, 10_000);
    for object in 0..10_000 {
        let replica = &mut world.members[0].replica;
        replica
            .add(START, object.to_string(), "red".into())
            .unwrap();
    }
    world.settle(5, None);
    world.bytes_sent = 0;
    world.settle(10, None);
    assert!(world.bytes_sent / 50 < 1_000, "{} bytes", world.bytes_sent);

    let mut world = World::new(4, 1, 10_000);
    for _ in 0..500 {
        let tag = world.add(0, "photo".into());
        world.settle(1, None);
        world.remove(0, tag);
        world.settle(1, None);
        world.crash(0);
    }
    assert!(world.members[0].file.len() < 100_000);
}

#[test]
fn mistakes_of_the_host_are_refused() {
    let mut world = World::new(5, 2, 10_000);
    world.add(0, "photo".into());
    world.collect(0);
    world.add(0, "photo".into());
    let replica = &mut world.members[0].replica;
    let unstored = replica.last_io();
    let early = replica.persisted(START, unstored);
    assert_eq!(early, Err(TagReplicaError::UnknownWrite(unstored)));
    let stranger = replica.receive(START, NodeId(7), &[]);
    assert_eq!(stranger, Err(TagReplicaError::NotMember(NodeId(7))));
    let without_itself = replica.set_members(&[NodeId(1)]);
    assert_eq!(without_itself, Err(TagReplicaError::NotMember(NodeId(0))));

    world.settle(1, None);
    let file = world.members[0].file.clone();
    let other = world.open(1, file.clone()).err();
    assert_eq!(other, Some(TagReplicaError::OtherNode(NodeId(0))));
    let truncated = world.open(0, file[..20].to_vec()).err();
    assert_matches!(truncated, Some(TagReplicaError::Log(_)));
}

#[test]
fn input_at_a_limit_is_accepted_and_input_beyond_it_is_refused() {
    let replica = &mut World::new(14, 2, 10_000).members.remove(0).replica;
    for excess in [0, 1] {
        let refusal = |error| (excess > 0).then_some(error);
        let long = "x".repeat((64 << 10) + excess);
        for (object, tag) in [(&*long, "red"), ("photo", &*long)] {
            // Adding a tag again is no change.
            for is_new in [true, false] {
                let added = replica.add(START, object.into(), tag.into());
                assert_eq!(
                    added,
                    refusal(TagReplicaError::TooLong).map_or(Ok(is_new), Err)
                );
            }
            let removed = replica.remove(START, object.into(), tag.into());
            assert_eq!(removed, Ok(excess == 0));
        }
        let members: Vec<_> = (0..1_000 + excess as u64).map(NodeId).collect();
        let error = replica.set_members(&members).err();
        assert_eq!(error, refusal(TagReplicaError::TooManyMembers));
        let member = TagMember {
            group: &"g".repeat(256 + excess),
            node: NodeId(0),
            members: &[NodeId(0)],
        };
        let opened = TagReplica::open(member, ReplicaConfig::default(), &[], START, [1; 8]);
        assert_eq!(opened.err(), refusal(TagReplicaError::GroupName));
    }
    let (epoch, durable) = Default::default();
    let message = named(&SyncMessage::Ack { epoch, durable });
    for length in 0..message.len() {
        let received = replica.receive(START, NodeId(1), &message[..length]);
        assert_matches!(received, Err(TagReplicaError::Message(_)));
    }
    let digest = Digest {
        live: 1,
        ..Digest::of(&Store::new(ReplicaId::default()))
    };
    let empty = &mut World::new(14, 2, 10_000).members.remove(0).replica;
    let received = empty.receive(START, NodeId(1), &named(&SyncMessage::Digest(digest)));
    assert_eq!(received, Err(TagReplicaError::Diverged(NodeId(1))));
    empty.tick(START);
}

#[test]
fn a_file_of_0_8_0_adopts_the_group_before_any_edit() {
    let open_as = |group, file: &[u8]| {
        let (node, members) = (NodeId(0), &[NodeId(0)][..]);
        let member = TagMember {
            group,
            node,
            members,
        };
        TagReplica::open(member, ReplicaConfig::default(), file, START, [1; 8]).err()
    };
    let mut world = World::new(6, 2, 10_000);
    world.members[0] = world
        .open(0, include_bytes!("unnamed.tags").into())
        .unwrap();
    assert_eq!(open_as("videos", &world.members[0].file), None);
    world.collect(0);
    world.finish_write(0);
    let refusal = TagReplicaError::FileOfOtherGroup("photos".into());
    assert_eq!(open_as("videos", &world.members[0].file), Some(refusal));
    assert_eq!(open_as("", &[]), Some(TagReplicaError::GroupName));

    world.crash(0);
    world.settle(5, None);
    world.assert_converged();
    let replica = &world.members[1].replica;
    assert_eq!([replica.of("photo"), replica.of("video")], [["red"], ["é"]]);
}

#[test]
fn a_restarted_member_waits_for_every_peer_until_it_is_heard() {
    let mut world = World::new(7, 3, 10_000);
    let lists = |world: &World| {
        let replica = &world.members[0].replica;
        [replica.stability().waiting_for, replica.lacking()]
    };
    world.add(0, "mail".into());
    world.settle(1, Some(NodeId(0)));
    world.crash(0);
    assert_eq!(lists(&world), [[NodeId(1), NodeId(2)]; 2]);
    world.settle(2, Some(NodeId(2)));
    assert_eq!(lists(&world), [[NodeId(2)]; 2]);
    world.settle(2, None);
    assert_eq!(lists(&world), [[]; 2]);

    world.add(0, "mail".into());
    world.settle(2, None);
    // The peer loses its file. Only its first messages arrive, so it gets nothing back.
    world.members[2] = world.open(2, Vec::new()).unwrap();
    world.network.clear();
    let (epoch, durable) = Default::default();
    let empty = named(&SyncMessage::Ack { epoch, durable });
    world.deliver((NodeId(2), NodeId(0), empty));
    assert_eq!(lists(&world)[1], [NodeId(2)]);
}

#[test]
fn a_wait_covers_the_edits_of_an_author_that_has_lost_them_whatever_it_has_reported() {
    let mut world = World::new(8, 2, 10_000);
    world.add(0, "mail".into());
    let mut old_reports = Vec::new();
    for _ in 0..100 {
        world.advance(None);
        old_reports.extend(world.network.iter().filter(|it| it.1 == NodeId(1)).cloned());
    }
    world.members[0] = world.open(0, Vec::new()).unwrap();
    world.begin_wait(1);
    for report in old_reports {
        world.deliver(report);
    }
    world.settle(1, Some(NodeId(0)));
    assert_eq!(world.members[1].replica.lacking(), [NodeId(0)]);

    for _ in 0..500 {
        if world.members[1].replica.last_ended_wait() == 0 {
            world.advance(None);
        }
    }
    let leaver = &world.members[1];
    assert_eq!(leaver.replica.last_ended_wait(), leaver.last_wait);
    assert_eq!(leaver.replica.lacking(), []);
    world.crash(0);
    assert_eq!(world.members[0].mirror.len(), 1);
}

#[test]
fn the_waits_of_one_write_share_a_marker_and_later_ones_do_not_delay_them() {
    let mut world = World::new(16, 2, 10_000);
    world.settle(2, None);
    let numbers = [(); 2].map(|()| {
        world.add(0, "mail".into());
        world.begin_wait(0);
        world.members[0].last_wait
    });
    assert_eq!(numbers[0], numbers[1]);
    for _ in 0..10 {
        world.advance(None);
        world.begin_wait(0);
    }
    let member = &world.members[0];
    assert!((numbers[0]..member.last_wait).contains(&member.replica.last_ended_wait()));
    assert_eq!(world.members[1].mirror.len(), 2);
}

#[test]
fn a_report_for_an_earlier_wait_does_not_end_a_later_one() {
    let mut world = World::new(17, 2, 10_000);
    world.add(0, "mail".into());
    world.settle(2, None);
    world.begin_wait(0);
    world.collect(0);
    world.finish_write(0);
    for message in std::mem::take(&mut world.network) {
        world.deliver(message);
    }
    world.finish_write(1);
    // The peer loses its file while its report is on the way.
    world.members[1] = world.open(1, Vec::new()).unwrap();
    let earlier = world.members[0].last_wait;
    world.begin_wait(0);
    for report in std::mem::take(&mut world.network) {
        world.deliver(report);
    }
    let member = &world.members[0];
    assert_eq!(member.replica.last_ended_wait(), earlier);
    assert!(earlier < member.last_wait, "the later wait has ended too");
}

#[test]
fn a_removed_member_that_returns_without_its_file_lacks_what_it_had_reported() {
    let mut world = World::new(13, 3, 10_000);
    let lacking = |world: &World| world.members[0].replica.lacking();
    world.add(0, "mail".into());
    world.settle(2, None);
    assert_eq!(lacking(&world), []);

    let replica = &mut world.members[0].replica;
    replica.set_members(&world.ids[..2]).unwrap();
    replica.set_members(&world.ids).unwrap();
    world.members[2] = world.open(2, Vec::new()).unwrap();
    world.network.clear();
    assert_eq!(lacking(&world), [NodeId(2)]);

    world.settle(5, None);
    assert_eq!(lacking(&world), []);
    world.assert_converged();
}

#[test]
fn a_buffered_edit_of_a_removed_member_is_merged_and_nothing_is_sent_to_that_member() {
    let mut world = World::new(15, 3, 10_000);
    // The world checks the receiver of each message that a member with a twin sends.
    world.has_twins = true;
    (0..3).for_each(|at| world.crash(at));
    world.settle(2, None);
    // The first member misses an edit of the second, and buffers the edit of the third that builds on it.
    // No other member receives that edit.
    for author in [1, 2] {
        world.add(author, "mail".into());
        world.collect(author);
        world.finish_write(author);
        for message in std::mem::take(&mut world.network) {
            if matches!((message.0.0, message.1.0), (1, 2) | (2, 0)) {
                world.deliver(message);
            }
        }
        world.finish_write(2);
    }
    assert!(world.members[0].mirror.is_empty());
    world.network.clear();
    world.ids.pop();
    world.members.pop();
    for member in &mut world.members {
        member.call(|it| it.set_members(&world.ids)).unwrap();
        member.list.clone_from(&world.ids);
    }
    for _ in 0..500 {
        world.advance(None);
    }
    world.assert_converged();
    assert_eq!(world.members[0].mirror.len(), 2);
}

#[test]
fn a_repeated_call_keeps_its_refusal_and_only_kept_callers_are_remembered() {
    let replica = &mut World::new(9, 1, 10_000).members.remove(0).replica;
    let add = |replica: &mut TagReplica, caller, number, object: &str| {
        let change = TagChange::new(object.into(), "red".into(), true);
        replica.edit(START, change, Some(Call { caller, number }))
    };
    for _ in 0..2 {
        assert_eq!(add(replica, 1, 1, "\0"), Err(TagReplicaError::Reserved));
        add(replica, 1, 2, "photo").unwrap();
    }
    assert_eq!(add(replica, 2, 1, "video"), Ok(true));
    for object in ["photo", "video"] {
        assert_eq!(replica.remove(START, object.into(), "red".into()), Ok(true));
    }
    replica.keep_callers(&[1, 3]);
    assert_eq!(add(replica, 1, 2, "photo"), Ok(false));
    assert_eq!(add(replica, 2, 1, "video"), Ok(true));
}

#[test]
fn a_wrong_clock_is_reported_once_a_minute() {
    let mut world = World::new(10, 2, 10_000);
    for _ in 0..150 {
        // A write is dated by the time that its call is given.
        let right = world.now;
        world.now = right + Micros::from_secs(7_200);
        world.add(0, "photo".into());
        world.now = right;
        world.settle(1, None);
    }
    let pauses = world.alarms.array_windows().map(|[one, next]| *next - *one);
    let seconds: Vec<_> = pauses.map(|pause| pause.0 / 1_000_000).collect();
    assert_eq!(seconds, [60, 60]);
}

#[test]
fn restarts_do_not_enlarge_a_delta_even_for_a_peer_that_is_down() {
    let mut world = World::new(11, 3, 10_000);
    let delta_sizes = |world: &mut World| {
        world.network.clear();
        world.add(0, "page".into());
        world.collect(0);
        world.finish_write(0);
        let sizes = world.network.iter().map(|(.., bytes)| bytes.len());
        sizes.collect::<Vec<_>>()
    };
    let first = delta_sizes(&mut world);
    world.settle(1, Some(NodeId(2)));
    for restart in 0..200 {
        world.crash(restart % 2);
        world.add(restart % 2, "page".into());
        for _ in 0..3 {
            world.advance(Some(NodeId(2)));
        }
    }
    world.settle(2, Some(NodeId(2)));
    world.crash(0);
    assert!(delta_sizes(&mut world)[0] > first[0] + 1_000);
    for _ in 0..3 {
        let sizes = delta_sizes(&mut world);
        assert_eq!(sizes.len(), 2);
        assert!(sizes.iter().all(|&size| size < first[0] + 50), "{sizes:?}");
    }
    world.settle(10, None);
    world.assert_converged();
}
