//! Commands and snapshots of state machines in Rust.

use std::collections::BTreeMap;
use std::io::Cursor;
use std::path::PathBuf;

use quorate_host::machine::{Executor, Snapshot, StateMachine, encode};
use quorate_host::{Batch, Framing, Report};
use quorate_raft::sessions::{Call, Command};
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
struct Store(BTreeMap<PathBuf, String>);

#[derive(Serialize, Deserialize)]
enum Change {
    Put(PathBuf, String),
}

impl StateMachine for Store {
    type Command = Change;
    type Reply = ();

    fn apply(&mut self, Change::Put(key, value): Change) {
        self.0.insert(key, value);
    }
}

/// Entry 1 opens a session, and entry 2 has the command.
fn batch(command: &[u8]) -> Batch {
    let call = Call {
        session: 1,
        sequence: 1,
        acknowledged: 0,
        payload: &Framing::Binary.join([command]),
    };
    let entry = |command: Command<'_>| [&[0; 8], &*command.encode()].concat().into();
    Batch {
        entries: vec![(1, entry(Command::Open)), (2, entry(Command::Call(call)))],
        last_index: 2,
    }
}

fn with(key: &str, value: String) -> Executor<Store> {
    let mut executor = Executor::default();
    let command = encode(&Change::Put(key.into(), value)).unwrap();
    executor.apply(&batch(&command), || {}).unwrap();
    executor
}

fn snapshot(executor: &Executor<Store>) -> Cursor<Vec<u8>> {
    let mut file = Cursor::default();
    executor.write_snapshot(&mut file).unwrap();
    file
}

#[test]
fn a_restore_replaces_the_whole_state() {
    let (original, mut other) = (with("a", "x".repeat(1_100_000)), with("b", "y".into()));
    let mut file = snapshot(&original);
    let (index, bytes) = (2, file.get_ref().len() as u64);
    assert_eq!(
        other.restore(2, &mut file).unwrap(),
        Report::Restored { index, bytes }
    );
    assert_eq!(other.machine(), original.machine());
}

#[test]
fn any_damaged_byte_of_a_snapshot_is_detected() {
    let file = snapshot(&with("a", "x".into()));
    for at in 0..file.get_ref().len() {
        let mut damaged = file.clone();
        damaged.get_mut()[at] ^= 1;
        let error = Executor::<Store>::default()
            .restore(2, &mut damaged)
            .unwrap_err();
        assert_eq!(error.to_string(), "the file is damaged");
    }
}

#[test]
fn a_command_of_a_later_version_is_never_skipped() {
    // `Change::Put("a", "x")` without names.
    let put = b"\0\x01a\x01x".to_vec();
    Executor::<Store>::default()
        .apply(&batch(&put), || {})
        .unwrap();
    let (new_variant, new_field) = (vec![1], [&*put, &[1]].concat());
    for command in [new_variant, new_field] {
        let error = Executor::<Store>::default()
            .apply(&batch(&command), || {})
            .unwrap_err();
        assert_eq!(error.index, 2);
        assert!(error.reason.ends_with("upgrade this node"), "{error}");
    }
}

#[test]
fn a_command_that_no_node_could_decode_is_refused() {
    #[derive(Serialize, Deserialize)]
    enum OneWay {
        Readable,
        #[serde(skip_deserializing)]
        Unreadable,
    }
    assert!(encode(&OneWay::Readable).is_ok());
    let error = encode(&OneWay::Unreadable).unwrap_err();
    assert!(error.to_string().contains("Unreadable"), "{error}");
}

#[test]
fn a_state_that_needs_names_is_not_written_without_them() {
    #[derive(Serialize, Deserialize)]
    #[serde(untagged)]
    enum Loose {
        Number(u64),
    }
    let error = Loose::Number(1)
        .write_snapshot(&mut Vec::new())
        .unwrap_err();
    assert!(error.to_string().contains("self-describing"), "{error}");
}

#[test]
fn a_small_state_that_could_not_be_restored_is_not_written() {
    #[derive(Serialize, Deserialize)]
    struct Sparse {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        note: Option<String>,
    }
    let error = Sparse { note: None }
        .write_snapshot(&mut Vec::new())
        .unwrap_err();
    assert!(error.to_string().contains("skip_serializing_if"), "{error}");
}
