//! Requests under random trouble: each ends once and truthfully, and gives back the room that it took.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use quorate_base::{Micros, Random};
use quorate_host::{
    Frame, Framing, Input, Node, Options, Output, Refusal, Request, RequestError, RequestId,
};
use quorate_raft::{Body, Message};

use crate::driver::{Driver, TIMEOUT, options};
use crate::group::Group;

const QUEUED_BYTES: usize = 120;
const COMMAND_BYTES: usize = 50;

fn limit(options: &mut Options) {
    (options.max_queued_bytes, options.max_command_bytes) = (QUEUED_BYTES, COMMAND_BYTES);
}

/// Returns how many more commands of one byte a node accepts.
fn room(driver: &Driver) -> usize {
    let mut node: Node = driver.node.clone();
    let mut ask = |id, request| {
        let (id, deadline) = (RequestId(1_000_000 + id), Micros::MAX);
        node.handle(
            driver.now,
            Input::Request {
                id,
                request,
                deadline,
            },
        );
    };
    (1..=QUEUED_BYTES as u64 + 1).for_each(|id| ask(id, Request::Propose(vec![0])));
    // A read has no size, and must be accepted.
    ask(0, Request::Read);
    let outputs = std::iter::from_fn(|| node.poll(driver.now));
    QUEUED_BYTES + 1
        - outputs
            .filter(|it| matches!(it, Output::Failed { .. }))
            .count()
}

#[test]
fn every_request_ends_once_and_frees_its_room() {
    for seed in 0..12 {
        let mut random = Random::new(seed);
        // The first requests are held, because the group has no ID yet.
        let mut group = Group::connected(limit);
        let (mut sizes, mut outputs) = (BTreeMap::new(), Vec::new());
        for id in (100..160).map(RequestId) {
            let bytes = 1 + random.index(COMMAND_BYTES + 1);
            let (request, bytes) = match random.below(6) {
                0 => (Request::Read, 0),
                1 => (Request::OpenSession, 0),
                _ => (Request::Propose(vec![7; bytes]), bytes),
            };
            sizes.insert(id, bytes);
            let driver = &mut group.nodes[random.index(3)];
            let deadline = driver.now + Micros::from_millis(1 << random.below(11));
            driver.node.handle(
                driver.now,
                Input::Request {
                    id,
                    request,
                    deadline,
                },
            );
            outputs.extend(group.run(random.below(60)));
        }
        outputs.extend(group.run(2_000));
        let mut ended = BTreeSet::new();
        for output in outputs {
            let requests = match output {
                // The callers of a call that has timed out in part may be named again.
                Output::Executed { mut requests, .. } => {
                    requests.retain(|id| !ended.contains(id));
                    requests
                }
                Output::Task(quorate_host::Task::Read(requests)) => requests,
                Output::SessionOpened { request, .. } => vec![request],
                Output::Failed { request, error } => {
                    let is_large = matches!(error, RequestError::Refused(Refusal::TooLarge { .. }));
                    assert_eq!(is_large, sizes[&request] > COMMAND_BYTES, "seed {seed}");
                    vec![request]
                }
                other => panic!("seed {seed}: {other:?}"),
            };
            assert!(
                requests.into_iter().all(|id| ended.insert(id)),
                "seed {seed}"
            );
        }
        assert!(ended.iter().eq(sizes.keys()), "seed {seed}");
        assert_eq!(
            group.nodes.each_ref().map(room),
            [QUEUED_BYTES; 3],
            "seed {seed}"
        );
    }
}

#[test]
fn a_burst_is_split_into_entries_of_about_a_mebibyte_in_its_order() {
    let mut driver = Driver::leader(options(1));
    let commands = [600, 300, 300, 1_500, 1].map(|kibibytes| vec![7; kibibytes << 10]);
    for command in commands {
        driver.enqueue(Request::Propose(command));
    }
    let sizes = |output| match output {
        Output::Executed { replies, .. } => {
            let commands = Framing::split_binary(&replies).unwrap();
            commands.iter().map(|it| it.len() >> 10).collect::<Vec<_>>()
        }
        other => panic!("{other:?}"),
    };
    let entries: Vec<_> = driver.settle().into_iter().map(sizes).collect();
    assert_eq!(entries, [vec![600, 300], vec![300], vec![1_500], vec![1]]);
}

#[test]
fn a_request_that_waits_in_vain_is_told_what_it_waited_for() {
    let error = |outputs: Vec<Output>| match outputs.last() {
        Some(Output::Failed { error, .. }) => error.clone(),
        other => panic!("{other:?}"),
    };
    let mut joining = Driver::create(options(1), &[]);
    joining.node.read_local(RequestId(99), TIMEOUT);
    assert_eq!(error(joining.wait(TIMEOUT)), Refusal::NotLoaded.into());

    let mut hung = Driver::leader(options(1));
    hung.holds_jobs = true;
    hung.request(Request::OpenSession);
    hung.wait(TIMEOUT);
    hung.enqueue(Request::Propose(vec![1]));
    assert_eq!(error(hung.wait(TIMEOUT)), Refusal::DiskHangs.into());

    // A drain waits for a command that is held back, until that has failed.
    let mut founder = Driver::create(options(1), &[1, 2]);
    let held = founder.enqueue(Request::Propose(vec![1]));
    founder.node.drain(RequestId(99), Micros::MAX);
    let outputs = founder.wait(TIMEOUT);
    assert_matches!(outputs[..], [Output::Failed { request, .. }, Output::Done(_)] if request == held,
        "{outputs:?}");
}

/// Copies must not fill a slow link, and a lost entry must still be sent again.
#[test]
fn the_waits_between_the_copies_of_a_lost_entry_double_up_to_a_limit() {
    let mut group = Group::new(|options| {
        *options = options
            .clone()
            .with_election_timeout(Micros::from_millis(100));
    });
    group.loses = |from, frame| {
        let is_proposal = |it: &Message| matches!(it.body, Body::Propose { .. });
        from == 1
            && match frame {
                Frame::Message(message) => is_proposal(message),
                Frame::Batch(messages) => messages.iter().any(is_proposal),
                _ => false,
            }
    };
    group.nodes[1].enqueue(Request::OpenSession);
    let mut sent_at = Vec::new();
    for timeout in 0..49 {
        let before = group.lost_frames;
        group.run(100);
        sent_at.extend((group.lost_frames > before).then_some(timeout));
    }
    let waits: Vec<_> = sent_at[1..]
        .array_windows()
        .map(|[one, next]| next - one)
        .collect();
    assert_eq!(waits, [4, 8, 16, 16]);
}
