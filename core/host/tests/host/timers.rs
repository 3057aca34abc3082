//! A driver sleeps until the node's deadline, so nothing may become due before it.

use quorate_base::{Micros, Random};
use quorate_host::{Frame, Input, LinkId, Output, Request, Stop, Warning};

use crate::driver::{Driver, options};
use crate::group::Group;
use crate::snapshots::{finish, started};

/// Gives a copy of the node a needless turn just before its deadline.
fn assert_sleeps(driver: &Driver) {
    let mut node = driver.node.clone();
    let now = node.deadline().since(Micros(1));
    let input = Input::Congested {
        link: LinkId(99),
        is_congested: false,
    };
    node.handle(now, input);
    assert_eq!(node.poll(now), None, "at {now} s");
}

#[test]
fn a_turn_before_the_deadline_finds_nothing_to_do() {
    for seed in 0..4 {
        let mut random = Random::new(seed);
        let mut group = Group::new(|it| (it.snapshot_bytes, it.max_log_bytes) = (2_000, 4_000));
        for driver in &mut group.nodes {
            driver.digests = [Some(1); 2];
        }
        group.nodes[0].holds_snapshots = true;
        let mut saving = None;
        for _ in 0..600 {
            let (node, bytes) = (random.index(3), random.index(500));
            match random.below(40) {
                0..8 => _ = group.nodes[node].enqueue(Request::Propose(vec![7; bytes])),
                8..10 => _ = group.nodes[node].enqueue(Request::Read),
                10 => group.loses = |from, frame| from > 0 && matches!(frame, Frame::Message(_)),
                11..14 => group.loses = |_, _| false,
                14 => {
                    if let Some(file) = saving.take() {
                        saving = started(&finish(&mut group.nodes[0], file, 0));
                    }
                }
                _ => {}
            }
            saving = started(&group.run(1 + random.below(15))).or(saving);
            group.nodes.iter().for_each(assert_sleeps);
        }
    }
}

#[test]
fn a_node_that_stops_sends_the_digests_that_were_not_due_yet() {
    let mut group = Group::new(|_| {});
    group.nodes[0].digests = [Some(1); 2];
    group.write(0, 1);
    let mut outputs = group.nodes[0].handle(Input::Stop(Stop::Closed));
    outputs.retain(|it| {
        matches!(
            it,
            Output::Send {
                frame: Frame::Digests(..),
                ..
            }
        )
    });
    assert_eq!(outputs.len(), 2);
}

#[test]
fn each_write_that_hangs_is_reported_once_after_three_seconds() {
    let mut driver = Driver::leader(options(1));
    let count = |outputs: Vec<Output>| {
        let warning = Output::Warning(Warning::DiskHangs);
        outputs.iter().filter(|it| **it == warning).count()
    };
    for address in [None, Some("here"), Some("there"), None] {
        driver.wait(Micros::from_millis(7));
        match address {
            Some(address) => driver.node.advertise(address.into()),
            None => _ = driver.enqueue(Request::OpenSession),
        }
        driver.holds_jobs = true;
        let Some(Output::Store(job)) = driver.settle().pop() else {
            panic!("the node writes nothing");
        };
        let counts = [2_999, 1, 1_000].map(|it| count(driver.wait(Micros::from_millis(it))));
        assert_eq!(counts, [0, 1, 0]);
        assert_eq!(driver.node.status().disk_stall, Micros::from_secs(4));
        driver.holds_jobs = false;
        driver.handle(Input::Stored(job.id));
        assert_eq!(driver.node.status().disk_stall, Micros::ZERO);
    }
}
