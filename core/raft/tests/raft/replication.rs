//! How entries travel and become durable, as far as no script shows it.

use std::assert_matches;

use quorate_raft::{Body, Boundary, Entries, HardState, Input, ProgressState, Role, StepError};
use quorate_testkit::{Cluster, Selector, n};

use super::messages::{append, disk, heartbeat, log_of};

#[test]
fn a_rejection_hints_past_whole_terms() {
    // (log, previous position, hint)
    for (log, (previous_index, previous_term), (hint_index, hint_term)) in [
        (&[][..], (5, 2), (0, 0)),
        (&[1, 1][..], (5, 2), (2, 1)),
        (&[1, 1, 4, 4, 4][..], (5, 3), (2, 1)),
        (&[1, 1, 1, 1, 1][..], (3, 2), (3, 1)),
        (&[5, 5, 5][..], (3, 2), (0, 0)),
    ] {
        let disks = vec![disk(0, &[]), disk(6, log)];
        let mut cluster = Cluster::with_disks(disks);
        let body = Body::Append {
            previous_index,
            previous_term,
            entries: Entries::default(),
            commit_index: 0,
        };
        cluster.forge(n(1), n(2), 7, body);
        let expected = Body::AppendRejected {
            rejected_index: previous_index,
            hint_index,
            hint_term,
        };
        assert_eq!(cluster.wire.pop_front().unwrap().body, expected);
    }
}

/// A follower that is being probed answers about the one append that is out, or not at all.
#[test]
fn an_old_rejection_does_not_set_a_probe_back() {
    let mut cluster = Cluster::new(5);
    cluster.elect(n(1));
    cluster.propose(n(1), "a").unwrap();
    cluster.settle();
    cluster.isolate(n(3));
    cluster.elect(n(2));
    let mut before = cluster.raft(n(2)).progress(n(3)).unwrap().clone();
    assert_eq!(before.state, ProgressState::Probe);
    // It is heard, and that is all.
    before.is_active = true;
    cluster.heal();
    let body = Body::AppendRejected {
        rejected_index: before.next_index - 2,
        hint_index: 0,
        hint_term: 0,
    };
    cluster.forge(n(3), n(2), 2, body);
    assert_eq!(*cluster.raft(n(2)).progress(n(3)).unwrap(), before);
}

#[test]
fn a_follower_behind_its_own_boundary_says_what_it_has_committed() {
    let mut compacted = disk(1, &[1, 1, 1]);
    compacted.boundary = Boundary {
        index: 2,
        term: 1,
        prefix_hash: compacted.entries[1].prefix_hash(),
    };
    compacted.snapshot.position = compacted.boundary;
    compacted.entries.drain(..2);
    compacted.hard_state.commit_index = 3;
    let mut cluster = Cluster::with_disks(vec![disk(0, &[]), compacted]);
    cluster.forge(n(1), n(2), 1, append(0, &[1, 1, 1, 1]));
    let accepted = Body::AppendAccepted { match_index: 3 };
    assert_eq!(cluster.wire.pop_front().unwrap().body, accepted);
}

/// Three nodes, n1 with a disk that waits for the test.
fn slow_cluster() -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.node(n(1)).has_slow_disk = true;
    cluster
}

#[test]
fn a_heartbeat_is_answered_while_entries_are_being_written() {
    let mut cluster = slow_cluster();
    cluster.forge(n(2), n(1), 1, append(0, &[1]));
    cluster.sync(n(1));
    cluster.wire.clear();
    cluster.forge(n(2), n(1), 1, append(1, &[1, 1]));
    cluster.forge(n(2), n(1), 1, heartbeat());
    let answer = cluster.wire.pop_front().unwrap().body;
    assert_matches!(answer, Body::HeartbeatReply { round: 1, .. });
}

#[test]
fn one_report_covers_all_earlier_writes() {
    let mut cluster = slow_cluster();
    for (previous_index, terms) in (0..).zip([&[1][..], &[1, 1], &[1, 1, 1]]) {
        cluster.forge(n(2), n(1), 1, append(previous_index, terms));
    }
    let io = cluster.node(n(1)).writes.back().unwrap().io;
    assert!(cluster.sync_some(n(1), 3));
    assert_eq!(
        (cluster.wire.len(), cluster.raft(n(1)).stable_index()),
        (3, 3)
    );
    // Reported again, it is old news; one that was never asked for is an error.
    let effects = cluster.input(n(1), Input::Persisted { io: 1 }).unwrap();
    assert!(effects.send.is_empty());
    let error = cluster.input(n(1), Input::Persisted { io: io + 1 });
    let unknown = StepError::UnknownIo {
        io: io + 1,
        last_io: io,
    };
    assert_eq!(error, Err(unknown));
}

/// Two leaders replace entries 2 and 3 before the first write of them is durable: the same indices three times.
#[test]
fn the_write_of_a_replaced_entry_proves_nothing_about_its_successor() {
    let mut cluster = slow_cluster();
    cluster.forge(n(2), n(1), 1, append(0, &[1, 1, 1]));
    cluster.forge(n(3), n(1), 2, append(1, &[1, 2]));
    cluster.forge(n(2), n(1), 3, append(1, &[1, 3, 3]));
    let writes = cluster.nodes[&n(1)].writes.iter();
    let truncations: Vec<_> = writes.map(|write| write.truncate_from).collect();
    assert_eq!(truncations, [None, Some(2), Some(2)]);
    for stable_index in [1, 1, 3] {
        assert!(cluster.wire.is_empty(), "earlier leaders are not told");
        cluster.sync_some(n(1), 1);
        assert_eq!(cluster.raft(n(1)).stable_index(), stable_index);
    }
    let message = cluster.wire.pop_front().unwrap();
    let accepted = Body::AppendAccepted { match_index: 3 };
    assert_eq!(
        (message.to, message.term, message.body),
        (n(2), 3, accepted)
    );
    assert_eq!(cluster.nodes[&n(1)].disk.entries, log_of(&[1, 3, 3]));
}

/// A crash between the two halves of a write: entries of term 4, hard state of term 2.
#[test]
fn entries_that_outlived_their_hard_state_raise_the_term() {
    let mut torn = disk(2, &[1, 4]);
    torn.hard_state.vote = Some(n(2));
    let mut cluster = Cluster::with_disks(vec![torn, disk(0, &[])]);
    let raft = cluster.raft(n(1));
    assert_eq!((raft.term(), raft.vote()), (4, None));
    let raised = HardState {
        term: 4,
        vote: None,
        commit_index: 0,
    };
    assert_eq!(cluster.node(n(1)).disk.hard_state, raised);
}

/// The answer to a heartbeat of an earlier term must not confirm a read of this one: it was given
/// before the read began, and its number means another round.
#[test]
fn a_heartbeat_of_an_earlier_term_confirms_no_read() {
    let mut cluster = Cluster::new(3);
    cluster.elect(n(1));
    cluster.now = cluster.raft(n(1)).next_deadline().unwrap();
    cluster.input(n(1), Input::Tick).unwrap();
    let late = cluster.take(|message| message.to == n(2)).remove(0);
    assert_matches!(late.body, Body::Heartbeat { .. });
    cluster.settle();
    cluster.elect(n(2));
    cluster.elect(n(1));
    // 2 answers, in the new term; the answer takes its time.
    cluster.deliver(late);
    let answer = cluster.wire.pop_front().unwrap();
    // 3 leads and commits, and 1 hears nothing of it.
    cluster.isolate(n(1));
    cluster.elect(n(3));
    assert!(cluster.raft(n(3)).commit_index() > cluster.raft(n(1)).commit_index());
    assert_eq!(cluster.raft(n(1)).role(), Role::Leader);
    cluster.heal();
    for id in 0..3 {
        cluster.input(n(1), Input::Read { id }).unwrap();
    }
    cluster.deliver(answer);
    let reads = &cluster.nodes[&n(1)].reads;
    assert_eq!(*reads, [], "3 has committed what these would not see");
}

/// A leader answers a read that was forwarded in any earlier term, so its reply can be the first message of its term.
#[test]
fn a_read_reply_of_a_higher_term_deposes_a_leader() {
    let mut cluster = Cluster::new(3);
    cluster.elect(n(1));
    cluster.input(n(2), Input::Read { id: 7 }).unwrap();
    let read = cluster.take(|_| true).remove(0);
    cluster
        .input(n(1), Input::TransferLeadership { to: n(2) })
        .unwrap();
    cluster.settle();
    assert_eq!(cluster.leaders(), [n(2)]);
    cluster.isolate(n(2));
    cluster.elect(n(1));

    let kind = Some("read-reply".into());
    cluster.hold(Selector {
        kind,
        ..Selector::default()
    });
    cluster.input(n(1), Input::Receive(read)).unwrap();
    cluster.settle();
    cluster.release();
    let reply = cluster.take(|_| true).remove(0);
    cluster.input(n(2), Input::Receive(reply)).unwrap();
    assert_eq!(cluster.raft(n(2)).term(), cluster.raft(n(1)).term());
    assert_eq!(cluster.leaders(), [n(1)]);
}
