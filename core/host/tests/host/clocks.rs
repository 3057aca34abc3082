//! The group's time and the warnings about clocks, through a series of wrong and corrected clocks.

use quorate_base::{Micros, NodeId};
use quorate_host::{Output, Request, Warning};

use crate::driver::{Driver, options};
use crate::group::Group;

const TODAY: Micros = Micros::from_secs(1_800_000_000);

pub(crate) fn set_clock(driver: &mut Driver, seconds_ahead: u64) {
    let time = TODAY + driver.now + Micros::from_secs(seconds_ahead);
    driver.node.set_clock(driver.now, time);
}

/// Returns by how many seconds the time of a new command is ahead.
pub(crate) fn lead_of_log(group: &mut Group) -> u64 {
    group.write(0, 1);
    let driver = &group.nodes[0];
    (driver.time + Micros::from_millis(500))
        .since(TODAY + driver.now)
        .0
        / 1_000_000
}

/// Returns the numbers of warnings about a peer's clock, and about the group's time.
fn warnings(group: &mut Group, millis: u64) -> (usize, usize) {
    let outputs = group.run(millis);
    let is_skew = |it: &&Output| matches!(it, Output::Warning(Warning::ClockSkew { .. }));
    let is_ahead = |it: &&Output| matches!(it, Output::Warning(Warning::TimeAhead(_)));
    (
        outputs.iter().filter(is_skew).count(),
        outputs.iter().filter(is_ahead).count(),
    )
}

#[test]
fn each_wrong_clock_is_reported_once_and_only_a_majority_moves_the_time() {
    let mut group = Group::new(|_| {});
    let mut log_lead = 0;
    for clocks in [
        [0, 0, 0],
        [5, 0, 0],
        [0, 0, 0],
        [0, 100, 100],
        [100; 3],
        [0, 0, 0],
        [100; 3],
        [100, 100, 0],
    ] {
        for (driver, seconds) in group.nodes.iter_mut().zip(clocks) {
            set_clock(driver, seconds);
        }
        let soon = warnings(&mut group, 300);
        assert_eq!(soon, (0, 0), "{clocks:?}");
        let mut sorted = clocks;
        sorted.sort_unstable();
        log_lead = sorted[1].max(log_lead);
        assert_eq!(lead_of_log(&mut group), log_lead, "{clocks:?}");

        // A small difference may be a delay, and is reported only if it lasts.
        let differences = clocks.map(|a| clocks.map(|b| a.abs_diff(b))).concat();
        let count = |range: std::ops::Range<u64>| {
            differences.iter().filter(|it| range.contains(it)).count()
        };
        let behind = clocks.iter().filter(|it| **it + 60 < log_lead).count();
        assert_eq!(
            warnings(&mut group, 5_000),
            (count(61..u64::MAX), behind),
            "{clocks:?}"
        );
        if count(1..61) > 0 {
            assert_eq!(
                warnings(&mut group, 10_000),
                (count(1..61), 0),
                "{clocks:?}"
            );
        }
    }
}

#[test]
fn half_of_the_voters_do_not_move_the_time_and_a_lost_link_does_not_stop_it() {
    let mut group = Group::new(|_| {});
    group.nodes[0].enqueue(Request::ChangeMembers(quorate_host::Change::Remove(
        NodeId(2),
    )));
    group.run(1_000);
    group.disconnect(0, 2);
    set_clock(&mut group.nodes[0], 100);
    set_clock(&mut group.nodes[1], 0);
    group.run(300);
    assert_eq!(lead_of_log(&mut group), 0);

    // The leader stamps this entry while it knows no other clock.
    set_clock(&mut group.nodes[1], 100);
    group.run(300);
    group.disconnect(0, 1);
    group.write(0, 1);
    group.connect(0, 1);
    group.run(300);
    assert!(group.nodes[0].time > TODAY + Micros::from_secs(100));
}

#[test]
fn the_time_survives_a_restart_with_a_slower_clock() {
    let mut old = Driver::leader(options(1));
    set_clock(&mut old, 30);
    old.write(1);
    for takes_snapshot in [false, true] {
        if takes_snapshot {
            old.request(Request::Checkpoint);
        }
        let mut new = old.restart(options(1));
        set_clock(&mut new, 0);
        new.wait(Micros::from_secs(2));
        new.write(1);
        assert_eq!(new.time, old.time + Micros::from_secs(2));
    }
}
