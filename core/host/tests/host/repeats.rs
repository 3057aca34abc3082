//! What a node repeats, and what it does with the answer to a repeat.

use quorate_base::{Micros, NodeId};
use quorate_host::{Frame, Input, LinkId, Output, Request, Task};
use quorate_raft::{Body, Message};

use crate::driver::{Driver, TIMEOUT, options};
use crate::group::Group;

/// Returns the ID under which a follower asks its leader for a read.
fn question(outputs: &[Output]) -> u64 {
    let id = outputs.iter().find_map(|output| match output {
        Output::Send {
            frame:
                Frame::Message(Message {
                    body: Body::Read { id },
                    ..
                }),
            ..
        } => Some(*id),
        _ => None,
    });
    id.unwrap()
}

fn answer(follower: &mut Driver, id: u64) -> Vec<Output> {
    let status = follower.node.status();
    let frame = Frame::Message(Message {
        from: NodeId(0),
        to: status.id,
        term: status.term,
        body: Body::ReadReply {
            id,
            index: status.commit_index,
        },
    });
    let link = LinkId(0);
    follower.handle(Input::Frame { link, frame })
}

#[test]
fn any_copy_of_a_question_confirms_its_reads_and_no_later_ones() {
    for first in 0..2 {
        let mut group = Group::new(|_| {});
        let (link, peer) = (LinkId(50), group.nodes[0].node.identity());
        let follower = &mut group.nodes[1];
        let early = follower.enqueue(Request::Read);
        let copies = [
            question(&follower.settle()),
            question(&follower.handle(Input::Connected { link, peer })),
        ];
        let late = follower.enqueue(Request::Read);
        let mut outputs = answer(follower, copies[first]);
        assert!(outputs.contains(&Output::Task(Task::Read(vec![early]))));
        // The leader may have answered this copy before the later read began.
        outputs.extend(answer(follower, copies[1 - first]));
        let served = Output::Task(Task::Read(vec![late]));
        assert!(!outputs.contains(&served));
        assert!(answer(follower, question(&outputs)).contains(&served));
    }
}

#[test]
fn a_stalled_state_machine_causes_no_copies_of_an_entry() {
    let mut driver = Driver::leader(options(1));
    driver.write(1);
    driver.wait(Micros::from_secs(1));
    let before = driver.node.raft().last_index();
    driver.is_stuck = true;
    driver.write(1);
    driver.wait(TIMEOUT.since(Micros(1)));
    assert_eq!(driver.node.raft().last_index(), before + 1);
}

#[test]
fn a_command_that_times_out_leaves_no_session_behind() {
    let mut driver = Driver::leader(options(1));
    let sizes = [(); 3].map(|()| {
        driver.write(1);
        driver.is_stuck = true;
        driver.write(1_000);
        driver.wait(TIMEOUT);
        driver.is_stuck = false;
        driver.work().unwrap();
        driver.sessions.encode().len()
    });
    // A session would hold the last reply.
    assert!(sizes.iter().all(|size| *size < 1_000), "{sizes:?}");
}
