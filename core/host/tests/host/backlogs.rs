//! The backlog of a slow state machine, against a sum over the log.

use std::assert_matches;

use quorate_base::Random;
use quorate_host::{Output, Refusal, Request, Task, Uncertainty, Warning};
use quorate_raft::sessions::SessionError;

use crate::driver::{Driver, options};

/// No such session was opened, so each call fails once it is applied.
const SESSION: u64 = 77;

/// Returns the size of the committed entries that the state machine has not been given.
fn backlog(driver: &Driver) -> u64 {
    let Some(Task::Apply(batch)) = driver.skipped.back() else {
        return 0;
    };
    let raft = driver.node.raft();
    let waiting = batch.last_index + 1..raft.commit_index() + 1;
    let entries = raft.log().range(waiting);
    entries.map(|(_, entry)| entry.payload_bytes()).sum()
}

#[test]
fn commands_are_refused_from_above_the_limit_until_half_of_it_is_free() {
    // A large state raises the limit, up to that of the log.
    for (state_bytes, limit) in [(0, 1_000), (1_400, 1_400), (9_000, 1_800)] {
        let mut options = options(1);
        (options.max_backlog_bytes, options.max_log_bytes) = (1_000, 1_800);
        // A durable state gets short batches, so the backlog shrinks in small steps.
        let mut driver = Driver::durable(options, &[1]);
        driver.state_bytes = state_bytes;
        driver.request(Request::Checkpoint);
        driver.commit().unwrap();
        check_backlog(driver, limit);
    }
}

fn check_backlog(mut driver: Driver, limit: u64) {
    let mut random = Random::new(limit);
    driver.is_stuck = true;
    let (mut is_full, mut warnings) = (false, 0);
    for _ in 0..1_000 {
        let is_call = random.chance(650);
        let mut outputs = if is_call {
            driver.request(Request::Call {
                session: SESSION,
                sequence: 1,
                command: vec![7; random.index(200)],
            })
        } else {
            driver.work().unwrap_or_default()
        };
        driver.node.report_progress();
        outputs.extend(driver.settle());

        let (bytes, was_full) = (backlog(&driver), is_full);
        is_full = bytes > if was_full { limit / 2 } else { limit };
        let warning = Output::Warning(Warning::Backlog(bytes));
        assert_eq!(outputs.contains(&warning), is_full && !was_full);
        warnings += usize::from(is_full && !was_full);
        outputs.retain(|it| *it != warning);
        let expected = if is_call {
            assert_eq!(outputs.len(), usize::from(was_full));
            Refusal::QueueFull.into()
        } else {
            Uncertainty::Session(SessionError::Expired { session: SESSION }).into()
        };
        for output in outputs {
            assert_matches!(&output, Output::Failed { error, .. } if *error == expected);
        }
    }
    assert!(warnings > 5, "{warnings}");
}
