//! Schema evolution: a changed type reads a value that was stored with names.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::net::IpAddr;

use quorate_host::machine::{decode, encode_named};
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
    assert_eq!(&decode::<T>(&encode_named(value).unwrap()).unwrap(), value);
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
    assert_eq!(
        encode_named(&(job, Command::Wrap(Some(())))).unwrap(),
        expected
    );
    assert!((0..expected.len()).all(|end| decode::<(Job, Command)>(&expected[..end]).is_err()));
}

#[test]
fn ordinary_changes_keep_the_value() {
    for stored in [
        json!({ "attempts": 7 }),
        json!({ "tries": 7, "retired": ["anything"] }),
        json!({ "added": null, "attempts": 7, "later": 0 }),
    ] {
        let job: Job = decode(&encode_named(&stored).unwrap()).unwrap();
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
        let error = decode::<Command>(&encode_named(&stored).unwrap()).unwrap_err();
        assert!(error.to_string().contains(expected), "{stored}: {error}");
    }
}

#[test]
fn an_unknown_field_with_some_zero_is_not_taken_for_a_default() {
    let stored = BTreeMap::from([(String::from("limit"), Some(0))]);
    let error = decode::<Job>(&encode_named(&stored).unwrap()).unwrap_err();
    assert!(error.to_string().starts_with("at /limit: "), "{error}");
}
