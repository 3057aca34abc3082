//! Schema evolution: a changed type reads a value that was stored with names.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::net::IpAddr;

use quorate_host::machine::{STACK_BYTES, Snapshot, decode, encode};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
struct Job {
    #[serde(alias = "tries")]
    attempts: i8,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    weight: Option<f32>,
    #[serde(default, skip_serializing)]
    retired: IgnoredAny,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Command {
    Clear,
    Add { jobs: Vec<Job> },
    Swap(u8, u8),
    Wrap(Option<()>),
}

fn keeps<T: Serialize + DeserializeOwned + PartialEq + Debug>(value: &T) {
    assert_eq!(&decode::<T>(&encode(value).unwrap()).unwrap(), value);
}

#[test]
fn every_kind_of_value_is_read_as_it_was_written() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "type")]
    enum Tagged {
        Patch {
            flag: Option<()>,
            address: IpAddr,
            #[serde(flatten)]
            rest: BTreeMap<String, Command>,
        },
    }
    keeps(&[None, Some(None), Some(Some(None)), Some(Some(Some(0)))]);
    keeps(&[
        None,
        Some(Value::Null),
        Some(json!({ "a": [null, -1, 0.1] })),
    ]);
    keeps(&(
        u128::MAX,
        i128::MIN,
        i128::from(i64::MIN) - 1,
        i64::MIN,
        u64::MAX,
        0.1_f32,
        f64::MAX,
        '茶',
    ));
    keeps(&BTreeMap::from([(
        (1, true),
        std::ffi::CString::from(c"bytes"),
    )]));
    let commands = || {
        [
            Command::Clear,
            Command::Swap(1, 2),
            Command::Wrap(Some(())),
            Command::Wrap(None),
        ]
    };
    keeps(&commands());
    keeps(&Tagged::Patch {
        flag: Some(()),
        address: [127, 0, 0, 1].into(),
        rest: commands().map(|it| (format!("{it:?}"), it)).into(),
    });
}

#[test]
fn the_stored_bytes_are_cbor() {
    let expected = b"\xdb\0\0\0\0\0\0\xd9\xf7\x82\xa1\x68attempts\x26\xa1\x64Wrap\xd8\x7a\xf6";
    let job = Job {
        attempts: -7,
        ..Job::default()
    };
    assert_eq!(encode(&(job, Command::Wrap(Some(())))).unwrap(), expected);
    assert!((0..expected.len()).all(|end| decode::<(Job, Command)>(&expected[..end]).is_err()));
}

#[test]
fn ordinary_changes_keep_the_value() {
    for stored in [
        json!({ "attempts": 7 }),
        json!({ "tries": 7, "retired": ["anything"] }),
        json!({ "added": null, "attempts": 7, "later": 0 }),
    ] {
        let job: Job = decode(&encode(&stored).unwrap()).unwrap();
        assert_eq!((job.attempts, job.weight), (7, None));
    }
}

#[test]
fn any_other_change_names_the_field() {
    let add = |job| json!({ "Add": { "jobs": [{ "attempts": 1 }, job] } });
    for (stored, expected) in [
        (
            add(json!({ "attempts": 200 })),
            "at /Add/jobs/1/attempts: invalid value",
        ),
        (
            add(json!({ "attempts": "7" })),
            "at /Add/jobs/1/attempts: invalid type",
        ),
        (
            add(json!({ "mass": 2 })),
            "at /Add/jobs/1/mass: the type has no such",
        ),
        (
            add(json!({ "weight": 0.1 })),
            "weight: the type would round",
        ),
        (
            add(json!({ "weight": 16_777_217 })),
            "weight: the type would round",
        ),
        (add(json!({})), "missing field `attempts`"),
        (add(json!([7])), "named fields of Job"),
        (
            json!({ "Swap": [1, 2, 3] }),
            "at /Swap: the type has fewer items",
        ),
        (json!({ "Clear": 1 }), "at /Clear: invalid type"),
        (json!("Pause"), "unknown variant `Pause`"),
        (json!(0), "invalid type"),
    ] {
        let error = decode::<Command>(&encode(&stored).unwrap()).unwrap_err();
        assert!(error.to_string().contains(expected), "{stored}: {error}");
    }
}

#[test]
fn an_unknown_field_with_some_zero_is_not_taken_for_a_default() {
    let stored = BTreeMap::from([(String::from("limit"), Some(0))]);
    let error = decode::<Job>(&encode(&stored).unwrap()).unwrap_err();
    assert!(error.to_string().starts_with("at /limit: "), "{error}");
}

/// Stored UUIDs and addresses depend on this.
#[test]
fn types_use_their_human_readable_form() {
    let bytes = encode(&String::from("127.0.0.1")).unwrap();
    assert_eq!(encode(&decode::<IpAddr>(&bytes).unwrap()), Ok(bytes));
}

#[test]
fn names_that_are_changed_only_for_output_are_not_stored() {
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum Renamed {
        #[serde(rename(serialize = "other"))]
        Variant,
        #[serde(rename_all(serialize = "camelCase"))]
        Field { long_text: String },
    }
    let field = |length| Renamed::Field {
        long_text: "x".repeat(length),
    };
    for value in [Renamed::Variant, field(0), field(1), field(2 << 20)] {
        keeps(&value);
        let mut snapshot = Vec::new();
        value.write_named(&mut snapshot).unwrap();
        assert_eq!(Renamed::read_named(&mut &*snapshot).unwrap(), value);
    }
}

#[derive(Serialize, Deserialize)]
struct List(Option<Box<(Self,)>>);

impl Drop for List {
    fn drop(&mut self) {
        while let Some(mut next) = self.0.take() {
            self.0 = next.0.0.take();
        }
    }
}

fn list(depth: usize) -> List {
    (0..depth).fold(List(None), |rest, _| List(Some(Box::new((rest,)))))
}

fn is_too_deep<T>(result: Result<T, impl ToString>) -> bool {
    result.is_err_and(|error| error.to_string().contains("nested too deeply"))
}

#[test]
fn no_command_overflows_the_stack_of_its_caller() {
    #[derive(Serialize, Deserialize)]
    #[serde(tag = "kind")]
    enum Tagged {
        Not { inner: Option<Box<Self>> },
    }
    assert!(encode(&list(300)).is_ok());
    assert!(is_too_deep(encode(&list(200_000))));
    assert!(is_too_deep(decode::<List>(&vec![1; 200_000])));
    let mut tagged = None;
    while encode(&tagged).is_ok() {
        tagged = (0..20).fold(tagged, |inner, _| Some(Box::new(Tagged::Not { inner })));
    }
    assert!(is_too_deep(encode(&tagged)));
}

#[test]
fn no_state_overflows_the_stack_of_a_node() {
    let run = || {
        let mut snapshot = Vec::new();
        list(6000).write_named(&mut snapshot).unwrap();
        assert!(List::read_named(&mut &*snapshot).is_ok());
        assert!(is_too_deep(list(1_000_000).write_named(&mut snapshot)));
        assert!(is_too_deep(list(1_000_000).write_snapshot(&mut snapshot)));
    };
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
    thread.spawn(run).unwrap().join().unwrap();
}
