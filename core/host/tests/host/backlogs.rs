//! The backlog of a slow state machine, against a sum over the log.

use quorate_base::Random;
use quorate_host::{Output, Refusal, Request, Task, Uncertainty, Warning};
use quorate_raft::sessions::SessionError;

use crate::driver::{Driver, options};

const LIMIT: u64 = 1_000;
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
    let mut random = Random::new(0);
    let mut options = options(1);
    options.max_backlog_bytes = LIMIT;
    // A durable state gets short batches, so the backlog shrinks in small steps.
    let mut driver = Driver::durable(options, &[1]);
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
        is_full = bytes > if was_full { LIMIT / 2 } else { LIMIT };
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
            assert!(
                matches!(&output, Output::Failed { error, .. } if *error == expected),
                "{output:?}"
            );
        }
    }
    assert!(warnings > 10, "{warnings}");
}
