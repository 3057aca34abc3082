//! The events and the metrics of a member.

use std::iter;

use quorate_base::monitoring::{Event, Samples};
use quorate_base::{Micros, NodeId};

use super::world::World;

const AWAY: NodeId = NodeId(2);

fn warnings(world: &mut World) -> Vec<Event> {
    let events = iter::from_fn(|| world.members[0].replica.take_event());
    events.filter(|it| it.is_warning).collect()
}

fn kinds(events: &[Event]) -> Vec<&'static str> {
    events.iter().map(|it| it.kind).collect()
}

fn gauge(world: &World, name: &str) -> u64 {
    let metrics = world.members[0].replica.metrics(world.now);
    match metrics
        .iter()
        .find(|it| it.name.ends_with(name))
        .unwrap()
        .samples
    {
        Samples::Gauge(value) => value,
        ref other => panic!("{other:?}"),
    }
}

/// Three members, of which one has been away for a minute, and has missed a removal at its start and one at its end.
fn with_absent_member(seed: u64) -> World {
    let mut world = World::new(seed, 3, 10_000);
    let tags = ["photo", "video"].map(|object| world.add(0, object.into()));
    world.settle(30, None);
    assert_eq!(warnings(&mut world), []);
    for (tag, seconds) in tags.into_iter().zip([59, 1]) {
        world.remove(1, tag);
        world.settle(seconds, Some(AWAY));
    }
    let events = warnings(&mut world);
    assert_eq!(kinds(&events), ["peer_down", "tombstones_waiting"]);
    assert_eq!(
        (events[1].peer, events[1].tombstones),
        (Some(AWAY), Some(1))
    );
    world
}

#[test]
fn an_absent_member_and_the_tombstones_that_wait_for_it_are_reported_once_with_their_end() {
    quorate_testing::sweep(40, |seed| {
        let mut world = with_absent_member(seed);
        assert_eq!(gauge(&world, "_tombstones"), 2);
        assert_eq!(
            Micros(gauge(&world, "_age_seconds") + 500_000).as_secs(),
            60
        );
        assert_eq!(
            gauge(&world, "_log_bytes"),
            world.members[0].file.len() as u64
        );

        world.settle(30, None);
        let events = warnings(&mut world);
        assert_eq!(kinds(&events), ["peer_up", "tombstones_released"]);
        assert!((60..=61).contains(&events[0].duration.unwrap().as_secs()));
        assert_eq!(events[1].tombstones, Some(2));
        assert_eq!(gauge(&world, "_age_seconds"), 0);

        // This time, no tombstone waits.
        world.settle(20, Some(AWAY));
        assert_eq!(kinds(&warnings(&mut world)), ["peer_down"]);
    });
}

#[test]
fn removing_an_absent_member_ends_its_troubles() {
    let mut world = with_absent_member(1);
    let replica = &mut world.members[0].replica;
    replica.set_members(&[NodeId(0), NodeId(1)]).unwrap();
    let events = warnings(&mut world);
    assert_eq!(kinds(&events), ["peer_up", "tombstones_released"]);
    assert!(events.iter().all(|it| it.reason == Some("removed")));
}

#[test]
fn a_member_that_was_paused_blames_nobody() {
    let mut world = World::new(1, 3, 10_000);
    world.settle(2, None);
    world.add(0, "photo".into());
    world.collect(0);
    world.now = world.now + Micros::from_secs(600);
    world.settle(30, None);
    assert_eq!(warnings(&mut world), []);
}

#[test]
fn a_write_that_takes_a_second_is_reported() {
    let mut world = World::new(1, 1, 10_000);
    world.settle(2, None);
    world.add(0, "photo".into());
    world.collect(0);
    for _ in 0..100 {
        world.now = world.now + Micros::from_millis(10);
        world.members[0].replica.tick(world.now);
    }
    world.finish_write(0);
    world.settle(11, None);
    assert_eq!(kinds(&warnings(&mut world)), ["disk_slow", "disk_ok"]);
}
