//! When a durable state is committed, and when a commit lets the node drop its log.

use quorate_base::Micros;
use quorate_host::{
    Execution, File, Input, Node, Output, Report, Request, RequestId, Stop, Task, Warning,
};

use crate::driver::{Driver, TIMEOUT, read, release};

const SECOND: Micros = Micros::from_secs(1);

/// A node that commits after 2,500 bytes of log, and drops its log after 10,000.
fn small() -> Driver {
    let mut options = release(2);
    options.snapshot_bytes = 10_000;
    Driver::durable(options, &[1])
}

/// Restarts a node with an empty state.
fn rebuilding(old: &Driver) -> Driver {
    let mut stored = read(&old.files).unwrap();
    stored.attach_state(&[]);
    let node = Node::open(release(2), stored, Micros::ZERO).unwrap();
    Driver::unstarted(node, old.files.clone())
}

fn with_snapshot() -> Driver {
    let mut driver = small();
    driver.request(Request::Checkpoint);
    driver.commit().unwrap();
    driver
}

/// Follows the node's timers until it commits, and returns how long that took.
fn time_until_commit(driver: &mut Driver) -> Micros {
    let start = driver.now;
    while driver.commit().is_none() {
        driver.now = driver.node.deadline();
        assert!(driver.now.since(start) < TIMEOUT);
        driver.settle();
    }
    driver.now.since(start)
}

/// Lets time pass without finishing a commit, and returns whether the node blames its disk.
fn reports_hang(driver: &mut Driver) -> bool {
    (0..10).any(|_| {
        driver.node.poll_commit();
        driver
            .wait(SECOND)
            .contains(&Output::Warning(Warning::DiskHangs))
    })
}

fn drops_log_at_commit(driver: &mut Driver) -> bool {
    let before = driver.node.status().snapshot_index;
    driver.commit().unwrap();
    driver.node.status().snapshot_index > before
}

#[test]
fn the_oldest_change_waits_for_a_second_and_an_unchanged_state_is_left_alone() {
    let mut driver = small();
    for _ in 0..2 {
        driver.wait(Micros::from_millis(7));
        driver.write(1);
        assert_eq!(driver.commit(), None);
        driver.wait(Micros::from_millis(600));
        driver.write(1);
        assert_eq!(time_until_commit(&mut driver), Micros::from_millis(400));
    }
    driver.handle(Input::Stop(Stop::Closed));
    assert_eq!(driver.commit(), None);
}

#[test]
fn a_large_session_table_makes_commits_rarer() {
    let mut driver = small();
    for _ in 0..10 {
        let [Output::SessionOpened { session, .. }] = driver.request(Request::OpenSession)[..]
        else {
            panic!("no session was opened");
        };
        driver.request(Request::Call {
            session,
            sequence: 1,
            command: vec![0; 2_000_000],
        });
    }
    time_until_commit(&mut driver);
    driver.write(1_500_000);
    let delay = time_until_commit(&mut driver);
    assert!(
        (SECOND.times(2)..SECOND.times(3)).contains(&delay),
        "{delay}"
    );
}

#[test]
fn only_a_close_commits_at_once_and_behind_another_commit() {
    for (stop, commits) in [
        (Stop::Closed, true),
        (Stop::Machine("it failed".into()), false),
    ] {
        let mut driver = small();
        driver.write(3_000);
        driver.handle(Input::Stop(stop));
        assert_eq!(driver.commit().is_some(), commits);
    }
    let mut driver = small();
    driver.write(3_000);
    let first = driver.node.poll_commit().unwrap();
    driver.write(20_000);
    assert_eq!(driver.node.poll_commit(), None);
    driver.handle(Input::Stop(Stop::Closed));
    assert!(driver.node.poll_commit().is_some());
    driver.node.finish_commit(driver.now, first);
    assert_eq!(driver.node.poll_commit(), None);
    assert_eq!(driver.node.status().snapshot_index, 0);
}

#[test]
fn a_loaded_snapshot_is_committed_after_the_journal_and_the_check_of_its_version() {
    let old = with_snapshot();
    for (holds_jobs, is_stuck) in [(true, false), (false, true), (false, false)] {
        let mut driver = rebuilding(&old);
        (driver.holds_jobs, driver.is_stuck) = (holds_jobs, is_stuck);
        driver.settle();
        assert_eq!(driver.commit().is_some(), !holds_jobs && !is_stuck);
    }
}

#[test]
fn a_commit_does_not_overtake_its_batch() {
    let mut old = small();
    old.write(1);
    let mut driver = rebuilding(&old);
    while let Some(Output::Store(job)) = driver.node.poll(driver.now) {
        driver.node.handle(driver.now, Input::Stored(job.id));
    }
    driver.node.handle(driver.now, Input::Stop(Stop::Closed));
    assert_eq!(driver.node.poll_commit(), None);
    driver.settle();
    assert!(driver.node.poll_commit().is_some());
}

fn with_commands(count: usize, bytes: usize) -> Driver {
    let mut driver = small();
    (0..count).for_each(|_| driver.write(bytes));
    driver
}

/// Replays the log, and returns the most entries in a batch.
fn longest_batch(restarted: Driver, is_slow: bool) -> usize {
    let Driver {
        mut node,
        mut sessions,
        now,
        ..
    } = restarted;
    let mut longest = 0;
    while let Some(output) = node.poll(now) {
        match output {
            Output::Store(job) => node.handle(now, Input::Stored(job.id)),
            Output::Task(Task::Snapshot { index: 0, .. }) => {
                let (bytes, digest) = (0, None);
                node.handle(
                    now,
                    Input::Report(Report::SnapshotWritten { bytes, digest }),
                );
            }
            Output::Task(Task::Apply(batch)) => {
                longest = longest.max(batch.entries.len());
                if is_slow {
                    node.report_progress();
                }
                let execute = |_: &[u8], _| {
                    Ok(Execution {
                        replies: Vec::new(),
                        digest: None,
                    })
                };
                node.handle(now, Input::Report(sessions.apply(&batch, execute).unwrap()));
            }
            _ => {}
        }
    }
    longest
}

#[test]
fn batches_are_short_if_commands_are_slow_or_large() {
    let (many, large) = (with_commands(600, 1), with_commands(8, 600_000));
    assert_eq!(longest_batch(rebuilding(&many), false), 128);
    assert_eq!(longest_batch(rebuilding(&many), true), 1);
    assert_eq!(longest_batch(rebuilding(&large), false), 3);
    // A state in memory has no commit that could wait.
    assert!(longest_batch(large.restart(release(2)), true) >= 8);
}

#[test]
fn a_batch_or_a_commit_hangs_only_without_progress() {
    let mut driver = small();
    driver.is_stuck = true;
    driver.write(1);
    for _ in 0..10 {
        driver.node.poll_commit();
        driver.wait(SECOND);
        assert!(driver.node.status().disk_stall <= SECOND);
        driver.node.report_progress();
    }
    assert!(reports_hang(&mut driver));
    assert!(reports_hang(&mut small()));
}

#[test]
fn a_long_snapshot_and_a_state_in_memory_are_no_hung_disk() {
    let mut writing = small();
    writing.request(Request::Checkpoint);
    writing.is_stuck = true;
    writing.commit().unwrap();
    writing.write(1);
    assert!(!reports_hang(&mut writing));

    let mut in_memory = Driver::leader(release(2));
    in_memory.is_stuck = true;
    in_memory.write(1);
    assert!(!reports_hang(&mut in_memory));
}

#[test]
fn a_commit_drops_the_log_once_that_is_long() {
    let mut options = release(2);
    options.max_log_bytes = 10_000;
    for mut driver in [small(), Driver::durable(options, &[1])] {
        for (bytes, drops) in [(3_000, false), (8_000, true), (3_000, false), (9_000, true)] {
            driver.write(bytes);
            assert_eq!(drops_log_at_commit(&mut driver), drops);
        }
    }
}

#[test]
fn the_log_stays_while_a_snapshot_is_written_and_until_a_backup_can_open_it() {
    let mut driver = small();
    driver.holds_snapshots = true;
    driver.request(Request::Checkpoint);
    driver.commit().unwrap();
    driver.write(20_000);
    assert!(!drops_log_at_commit(&mut driver));

    let mut driver = with_snapshot();
    driver.wait(TIMEOUT);
    driver.node.prepare_backup(RequestId(99), Micros::MAX);
    for drops in [false, true] {
        driver.write(20_000);
        assert_eq!(drops_log_at_commit(&mut driver), drops);
        driver.wait(TIMEOUT);
    }
}

#[test]
fn the_log_stays_while_the_journal_is_rewritten() {
    let mut driver = small();
    driver.holds_snapshots = true;
    driver.request(Request::Checkpoint);
    let commit = driver.node.poll_commit().unwrap();
    driver.node.finish_commit(driver.now, commit);
    driver.write(20_000);
    driver.holds_jobs = true;
    let mut input = Input::Report(Report::SnapshotWritten {
        bytes: 0,
        digest: None,
    });
    while driver.node.status().snapshot_index == 0 {
        let outputs = driver.handle(input);
        let [Output::Store(job)] = &outputs[..] else {
            panic!("{outputs:?}");
        };
        input = Input::Stored(job.id);
    }
    assert!(!drops_log_at_commit(&mut driver));
}

#[test]
fn the_log_continues_from_a_snapshot_file_until_a_rollback() {
    let mut driver = small();
    driver.node.lower_version(RequestId(99), 1, Micros::MAX);
    driver.settle();
    driver.commit().unwrap();
    driver.wait(TIMEOUT);
    driver.write(20_000);
    assert!(drops_log_at_commit(&mut driver));
    let index = driver.node.status().snapshot_index;
    assert!(driver.files.contains_key(&File::Snapshot(index)));

    // The next snapshot fails, and is not retried at once.
    driver.wait(TIMEOUT);
    driver.holds_snapshots = true;
    driver.write(20_000);
    driver.commit().unwrap();
    driver
        .node
        .abandon_snapshot(driver.now, "the disk is full".into());
    driver.write(20_000);
    assert!(!drops_log_at_commit(&mut driver));
}
