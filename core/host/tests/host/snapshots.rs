//! When a node takes its snapshots: by the growth of its log, after failures, and when one cannot be sent.

use std::assert_matches;

use quorate_base::Micros;
use quorate_host::{File, Input, LinkId, Output, Refusal, Report, Request, Task, Warning};

use crate::driver::{Driver, options};
use crate::group::Group;

const THRESHOLD: u64 = 4_000;

fn holding(max_log_bytes: u64) -> Driver {
    let mut options = options(1);
    (options.snapshot_bytes, options.max_log_bytes) = (THRESHOLD, max_log_bytes);
    let mut driver = Driver::leader(options);
    driver.holds_snapshots = true;
    driver
}

pub(crate) fn started(outputs: &[Output]) -> Option<File> {
    outputs.iter().find_map(|output| match output {
        Output::Task(Task::Snapshot { file, .. }) => Some(*file),
        _ => None,
    })
}

pub(crate) fn finish(driver: &mut Driver, file: File, bytes: u64) -> Vec<Output> {
    driver.files.insert(file, driver.sessions.encode());
    let digest = None;
    driver.handle(Input::Report(Report::SnapshotWritten { bytes, digest }))
}

/// Writes commands of a kilobyte, and returns how many precede the next snapshot.
fn grow(driver: &mut Driver) -> (u64, File) {
    let next = |count| {
        Some((
            count,
            started(&driver.request(Request::Propose(vec![7; 930])))?,
        ))
    };
    (1..100).find_map(next).unwrap()
}

#[test]
fn the_log_grows_by_a_share_of_the_state_between_snapshots_and_within_its_limit() {
    for (max_log_bytes, expected) in [(u64::MAX, [4, 10, 4, 20]), (8_000, [4, 8, 4, 8])] {
        let mut driver = holding(max_log_bytes);
        let (_, mut file) = grow(&mut driver);
        let counts = [100, 40_000, 16_000, 80_000].map(|bytes| {
            finish(&mut driver, file, bytes);
            let (count, next) = grow(&mut driver);
            file = next;
            count
        });
        assert_eq!(counts, expected);
    }
}

#[test]
fn failed_snapshots_are_repeated_ever_more_rarely_until_one_succeeds() {
    let mut driver = holding(u64::MAX);
    let timeout = options(1).raft.election_timeout;
    for waits in [&[2, 4, 8, 16, 32, 64, 128, 128][..], &[2, 4]] {
        // Otherwise every retry would be due together with a heartbeat.
        driver.wait(Micros::from_millis(7));
        let request = driver.enqueue(Request::Checkpoint);
        let mut file = started(&driver.settle()).unwrap();
        for (attempt, wait) in waits.iter().enumerate() {
            driver.node.abandon_snapshot(driver.now, "full".into());
            let error = Refusal::SnapshotFailed("full".into()).into();
            let failure = (attempt == 0).then_some(Output::Failed { request, error });
            let warning = Output::Warning(Warning::SnapshotFailed("full".into()));
            let outputs = driver.wait(timeout.times(*wait).since(Micros(1)));
            assert_eq!(
                outputs,
                Vec::from_iter(failure.into_iter().chain([warning]))
            );
            file = started(&driver.wait(Micros(1))).unwrap();
        }
        finish(&mut driver, file, 0);
        assert_eq!(driver.wait(timeout.times(200)), []);
    }
}

#[test]
fn a_snapshot_that_cannot_be_read_is_replaced_once_each_time() {
    let mut driver = holding(u64::MAX);
    let mut file = grow(&mut driver).1;
    for _ in 0..3 {
        finish(&mut driver, file, 0);
        let (current, link) = (driver.node.status().snapshot_index, LinkId(9));
        let mut report = |index| {
            let reason = "damaged".into();
            driver.handle(Input::SnapshotUnreadable {
                link,
                index,
                reason,
            })
        };
        assert_eq!(report(current - 1), []);
        let outputs = report(current);
        assert_matches!(
            outputs[0],
            Output::Warning(Warning::UnreadableSnapshot { .. })
        );
        file = started(&outputs).unwrap();
        assert_eq!(report(current), []);
    }
}

#[test]
fn commands_are_paused_only_during_a_snapshot_and_that_is_reported_once() {
    let mut driver = holding(8_000);
    let file = grow(&mut driver).1;
    let reserve = driver.node.disk_reserve();
    let mut outputs = driver.wait(Micros::from_secs(1));
    for _ in 0..12 {
        driver.enqueue(Request::Propose(vec![7; 3_000]));
        outputs.extend(driver.wait(Micros::from_millis(100)));
    }
    let warnings = outputs
        .iter()
        .filter(|it| **it == Output::Warning(Warning::Throttled));
    assert_eq!(warnings.count(), 1);
    // The entries since the snapshot began will be copied to a new journal.
    assert!(driver.node.disk_reserve() >= reserve + 4 * 3_000 + 9_000);

    let last = driver.enqueue(Request::Propose(vec![7]));
    let is_answer =
        |it: &Output| matches!(it, Output::Executed { requests, .. } if requests.contains(&last));
    assert!(!driver.settle().iter().any(is_answer));
    assert!(finish(&mut driver, file, 0).iter().any(is_answer));
}

/// The log may grow by its limit in the time that the last snapshot took.
#[test]
fn a_pause_is_in_proportion_to_the_growth_of_the_log() {
    for (seconds, bytes, expected_millis) in [
        (0, 3_900, 0),
        (1, 500, 0),
        (1, 3_900, 500),
        (2, 1_900, 500),
        (10, 3_900, 2_000),
    ] {
        let mut driver = holding(8_000);
        let mut file = grow(&mut driver).1;
        // The second round shows that nothing is left of the first.
        for _ in 0..2 {
            driver.wait(Micros::from_secs(seconds).max(Micros(1)));
            finish(&mut driver, file, 0);
            driver.wait(Micros::from_millis(47));
            file = grow(&mut driver).1;
            driver.write(bytes);
            let (start, executions) = (driver.now, driver.executions);
            driver.write(1);
            while driver.executions == executions {
                driver.now = driver.node.deadline();
                driver.settle();
            }
            let pause = driver.now.since(start).as_millis();
            assert!(pause.abs_diff(expected_millis) < 15, "{seconds} s: {pause}");
            // The growth during a snapshot may call for the next one at once.
            let next = started(&finish(&mut driver, file, 0));
            file = next.unwrap_or_else(|| grow(&mut driver).1);
        }
    }
}

#[test]
fn the_members_take_turns_with_their_snapshots() {
    // Thirty commands make the log grow by about this much.
    let mut group = Group::new(|options| options.snapshot_bytes = 6_000);
    let mut taken = [0; 3].map(|index| vec![(0, index)]);
    for count in 1..=80 {
        group.write(0, 1);
        for (driver, taken) in group.nodes.iter().zip(&mut taken) {
            taken.push((count, driver.node.status().snapshot_index));
            taken.dedup_by_key(|(_, index)| *index);
        }
    }
    for (rank, taken) in (0..).zip(taken) {
        let intervals = [taken[1].0, taken[2].0 - taken[1].0];
        for (interval, share) in intervals.into_iter().zip([10 * (rank + 1), 30]) {
            // Each rank waits for one more heartbeat, which is two commands.
            let expected = share + 2 * rank;
            assert!(
                (expected - 1..expected + 4).contains(&interval),
                "{taken:?}"
            );
        }
    }
}
