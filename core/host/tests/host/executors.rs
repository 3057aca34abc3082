//! The executor of a durable store, against a model.

use std::io::{self, Cursor, Read, Write};

use quorate_base::{Micros, Random};
use quorate_host::machine::{Executor, StateStore, encode};
use quorate_host::{Batch, Context, Framing, Report};
use quorate_raft::sessions::{Call, Command};

use crate::driver::{Driver, options};

/// Builds an entry as `FORMAT.md` describes it.
fn entry(index: u64, time: Option<u64>, contents: &[u8]) -> Batch {
    let stamp = time.map(|time| [&[3][..], &time.to_be_bytes()].concat());
    Batch {
        entries: vec![(
            index,
            [&[0; 8][..], &stamp.unwrap_or_default(), contents]
                .concat()
                .into(),
        )],
        last_index: index,
    }
}

fn call(sequence: u64, commands: &[u8]) -> Vec<u8> {
    let commands: Vec<_> = commands.iter().map(|it| encode(it).unwrap()).collect();
    let call = Call {
        session: 1,
        sequence,
        acknowledged: sequence - 1,
        payload: &Framing::Binary.join(commands.iter().map(Vec::as_slice)),
    };
    Command::Call(call).encode().to_vec()
}

/// A store that logs what it is asked to do.
#[derive(Debug, Default)]
struct Store {
    calls: Vec<String>,
}

impl StateStore for Store {
    type Command = u8;
    type Reply = u8;

    fn apply_command(&mut self, command: u8, context: Context) -> io::Result<u8> {
        let Context {
            index,
            position,
            time,
            ..
        } = context;
        self.calls.push(format!("{index}.{position} at {}", time.0));
        Ok(command)
    }

    fn is_empty(&self) -> io::Result<bool> {
        Ok(true)
    }

    fn clear_state(&mut self) -> io::Result<()> {
        self.calls.push("clear".into());
        Ok(())
    }

    fn write_state(&self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(b"state")
    }

    fn restore_state(&mut self, input: &mut dyn Read) -> io::Result<()> {
        self.calls.push("restore".into());
        input.read_exact(&mut [0; 5])
    }

    fn freeze_state(&self) -> Option<Self> {
        Some(Self::default())
    }

    fn commit_state(&mut self, bookmark: &[u8]) -> io::Result<()> {
        self.calls.push(
            if bookmark.is_empty() {
                "invalidate"
            } else {
                "commit"
            }
            .into(),
        );
        Ok(())
    }
}

#[test]
fn a_durable_executor_does_what_the_model_does() {
    let mut driver = Driver::durable(options(1), &[1]);
    driver.write(1);
    driver.node.poll_commit();
    driver.wait(Micros::from_secs(2));
    let commit = driver.node.poll_commit().unwrap();
    let clear = ["invalidate", "clear", "invalidate"].map(String::from);
    for seed in 0..20 {
        let mut random = Random::new(seed);
        let mut executor = Executor::durable(Store::default(), None).unwrap();
        executor
            .apply(&entry(1, None, &Command::Open.encode()), || {})
            .unwrap();
        executor
            .apply(&entry(2, None, &[4, 0, 0, 0, 0, 0, 0, 0, 8]), || {})
            .unwrap();
        let (mut calls, mut is_dirty) = (clear.to_vec(), true);
        let (mut time, mut version, mut sequence) = (0, 0, 0);
        for index in 3..40 {
            let (stamp, number) = (
                Some(random.below(10 * index)),
                [0, 1, 2, 3_u8][random.index(4)],
            );
            let contents = match random.below(6) {
                0 => {
                    executor.commit(commit).unwrap();
                    calls.push("commit".into());
                    is_dirty = false;
                    None
                }
                1 => {
                    let mut file = Cursor::new(Vec::new());
                    executor.write_snapshot(&mut file).unwrap();
                    executor.restore(index, &mut file).unwrap();
                    calls.extend(clear.iter().cloned().chain(["restore".into()]));
                    is_dirty = true;
                    None
                }
                2 => {
                    version = version.max(number);
                    Some(vec![5, 0, 0, 0, number])
                }
                3 => {
                    version = version.min(number);
                    Some(vec![6, 0, 0, 0, number])
                }
                _ => {
                    sequence += 1;
                    let at = time.max(stamp.unwrap());
                    calls.extend((0..number).map(|position| format!("{index}.{position} at {at}")));
                    Some(call(sequence, &vec![7; number.into()]))
                }
            };
            if let Some(contents) = contents {
                executor
                    .apply(&entry(index, stamp, &contents), || {})
                    .unwrap();
                (time, is_dirty) = (time.max(stamp.unwrap()), true);
            }
            assert_eq!(executor.machine().calls, calls, "seed {seed}");
            assert_eq!(
                (executor.version(), executor.freeze().is_none()),
                (version.into(), is_dirty)
            );
        }
    }
}

#[test]
fn every_reply_of_a_call_is_part_of_its_digest() {
    let report = |commands: &[u8]| {
        let mut executor = Executor::new(Store::default());
        executor
            .apply(&entry(1, None, &Command::Open.encode()), || {})
            .unwrap();
        executor
            .apply(&entry(2, None, &call(1, commands)), || {})
            .unwrap()
    };
    // The digest is private, and only the text of a report shows it.
    let digest = |report: Report| {
        format!("{report:?}")
            .split("digest")
            .nth(1)
            .unwrap()
            .to_owned()
    };
    let lists: [&[u8]; 4] = [&[1, 2], &[3, 2], &[1, 3], &[2, 1]];
    let digests = std::collections::BTreeSet::from(lists.map(|it| digest(report(it))));
    assert_eq!(digests.len(), lists.len());
}
