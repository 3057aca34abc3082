//! How requests end.

use std::assert_matches;

use quorate_base::Micros;
use quorate_host::{
    Input, JobId, Output, Refusal, Request, RequestError, RequestId, Stop, Uncertainty,
};

use crate::driver::{Driver, TIMEOUT, options};
use crate::group::Group;

fn propose() -> Request {
    Request::Propose(b"command".into())
}

fn failed(request: u64, error: impl Into<RequestError>) -> Output {
    let (request, error) = (RequestId(request), error.into());
    Output::Failed { request, error }
}

#[test]
fn without_a_leader_a_command_is_refused_at_its_deadline() {
    let mut driver = Group::new(|_| {}).nodes[1].restart(options(1));
    driver.settle();
    assert_eq!(driver.request(propose()), []);
    assert_eq!(driver.wait(Micros(TIMEOUT.0 - 1)), []);
    assert_eq!(driver.wait(Micros(1)), [failed(1, Refusal::NoLeader)]);
}

/// Unlike a plain command, these are passed to Raft at once, which rejects them.
#[test]
fn a_request_that_raft_never_accepted_is_known_to_have_had_no_effect() {
    let call = Request::Call {
        session: 1,
        sequence: 1,
        command: b"command".into(),
    };
    let group = Group::new(|_| {});
    for request in [call, Request::OpenSession, Request::Checkpoint] {
        let mut driver = group.nodes[1].restart(options(1));
        driver.settle();
        assert_eq!(driver.request(request), []);
        assert_eq!(driver.wait(TIMEOUT), [failed(1, Refusal::NoLeader)]);
    }
}

#[test]
fn a_storage_failure_stops_the_node_and_tells_sent_commands_from_unsent_ones() {
    let mut driver = Driver::leader(options(1));
    driver.request(propose());
    driver.is_stuck = true;
    driver.request(propose());
    driver.request(propose());
    let (job, reason) = (JobId(0), String::from("no space"));
    let expected = [
        failed(2, Uncertainty::Stopped),
        failed(3, Refusal::Stopped),
        Output::Stopped(Stop::Storage(reason.clone())),
    ];
    assert_eq!(
        driver.handle(Input::StorageFailed { job, reason }),
        expected
    );
    assert_eq!(driver.request(Request::Read), [failed(4, Refusal::Stopped)]);
    assert_eq!(driver.node.deadline(), Micros::MAX);
}

#[test]
fn queues_and_commands_are_bounded() {
    let mut options = options(1);
    (
        options.max_requests,
        options.max_queued_bytes,
        options.max_command_bytes,
    ) = (3, 10, 8);
    let mut driver = Driver::create(options, &[1, 2, 3]);
    let too_large = Refusal::TooLarge { bytes: 9, limit: 8 };
    assert_eq!(
        driver.request(Request::Propose(vec![0; 9])),
        [failed(1, too_large)]
    );
    assert_eq!(
        [driver.request(propose()), driver.request(propose())],
        [[], []]
    );
    assert_eq!(driver.request(propose()), [failed(4, Refusal::QueueFull)]);
    assert_eq!(driver.request(Request::Read), []);
    assert_eq!(
        driver.request(Request::Read),
        [failed(6, Refusal::QueueFull)]
    );
    assert_eq!(driver.wait(TIMEOUT).len(), 3);
    assert_eq!(driver.request(propose()), []);
}

#[test]
fn commands_that_arrive_together_share_an_entry() {
    let mut driver = Driver::leader(options(1));
    let requests: Vec<_> = (0..3).map(|_| driver.enqueue(propose())).collect();
    let replies = b"\x07command".repeat(3).into();
    assert_eq!(driver.settle(), [Output::Executed { requests, replies }]);
    assert_eq!(driver.executions, 1);
}

#[test]
fn a_command_runs_once_after_the_session_of_its_node_has_expired() {
    let mut driver = Driver::leader(options(1));
    driver.request(propose());
    for _ in 0..10_000 {
        driver.enqueue(Request::OpenSession);
    }
    assert_eq!(driver.settle().len(), 10_000);
    assert_matches!(driver.request(propose())[..], [Output::Executed { .. }]);
    assert_eq!(driver.executions, 2);
}

#[test]
fn a_repeated_call_returns_the_stored_reply_until_the_next_call() {
    let mut driver = Driver::leader(options(1));
    let [Output::SessionOpened { session, .. }] = driver.request(Request::OpenSession)[..] else {
        panic!("no session was opened");
    };
    let call = |sequence, byte| Request::Call {
        session,
        sequence,
        command: vec![byte],
    };
    driver.request(call(1, b'a'));
    let (requests, replies) = (vec![RequestId(3)], b"\x01a".as_slice().into());
    assert_eq!(
        driver.request(call(1, b'b')),
        [Output::Executed { requests, replies }]
    );
    driver.request(call(2, b'c'));
    assert_eq!(
        driver.request(call(1, b'a')),
        [failed(5, Uncertainty::ReplyDiscarded(1))]
    );
    assert_eq!(
        driver.request(call(0, b'd')),
        [failed(6, Refusal::ZeroSequence)]
    );
    assert_eq!(driver.executions, 2);
}

#[test]
fn a_leader_with_a_backlog_refuses_its_own_clients() {
    let mut options = options(1);
    options.max_backlog_bytes = 100;
    let mut driver = Driver::leader(options);
    driver.is_stuck = true;
    for _ in 0..20 {
        driver.request(Request::OpenSession);
    }
    assert_eq!(driver.request(propose()), [failed(21, Refusal::QueueFull)]);
}
