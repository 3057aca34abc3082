//! Reading histories: what is written is read again, and a hole is an error with its line.

use proptest::prelude::*;
use quorate_lincheck::format::{Format, ReadError, Recorded};
use quorate_lincheck::{HistoryError, Recorder, Value, Verdict, VersionedAnswer, VersionedCall};

use super::generate::{Appends, Options, linearizable};
use super::verdicts::{LOST_APPEND, OVERLAPPING, TIMED_OUT};
use super::writer::{to_jsonl, versioned_to_jsonl};

fn refusal(history: &str, format: Format) -> String {
    Recorded::read(history, format).unwrap_err().to_string()
}

fn in_jsonl(lines: &[&str]) -> String {
    refusal(&lines.join("\n"), Format::JsonLines)
}

const WRITE: &str = r#"{"client":1,"type":"invoke","op":"write","key":"x","value":1}"#;
const OK: &str = r#"{"client":1,"type":"ok"}"#;

#[test]
fn the_format_is_guessed_from_the_content() {
    let guess = Format::guess;
    assert_eq!(guess(OVERLAPPING), Ok(Format::JsonLines));
    assert_eq!(guess(LOST_APPEND), Ok(Format::KeyValue));
    assert_eq!(guess(TIMED_OUT), Ok(Format::Jepsen));
    assert_eq!(
        guess("\n\nhello"),
        Err(ReadError::UnknownFormat { line: 3 })
    );
    assert_eq!(guess(" \n"), Err(ReadError::Empty));
}

#[test]
fn a_hole_is_an_error_with_its_line() {
    assert_eq!(
        in_jsonl(&[OK]),
        "line 1: client 1 has no open operation; an invocation is missing"
    );
    assert_eq!(
        in_jsonl(&[WRITE, "", WRITE]),
        "line 3: client 1 invokes again before its operation at line 1 completes"
    );
    let twice = refusal(
        "INFO jepsen.util - 3 :invoke :read nil\nINFO jepsen.util - 3 :invoke :read nil",
        Format::Jepsen,
    );
    assert!(
        twice.starts_with("line 2: client 3 invokes again"),
        "{twice}"
    );
    let hole = refusal(
        r#"{:process 4, :type :ok, :f :get, :key "a", :value "x"}"#,
        Format::KeyValue,
    );
    assert!(
        hole.starts_with("line 1: client 4 has no open operation"),
        "{hole}"
    );
}

#[test]
fn a_line_that_is_cut_off_is_an_error_with_its_line() {
    assert_eq!(in_jsonl(&[WRITE, &OK[..20]]), "line 2: the line is cut off");
    let first = TIMED_OUT.trim_start().lines().next().unwrap();
    for length in [0, 10, 24, 35] {
        let cut = format!("{first}\n{}", &first[..length]);
        let read = Recorded::read(&cut, Format::Jepsen);
        // As much as `INFO  jeps` may be a line of something else.
        assert_eq!(read.is_err(), length >= 24, "{cut}");
    }
    let first = LOST_APPEND.trim_start().lines().next().unwrap();
    for length in 1..first.len() {
        let error = refusal(&first[..length], Format::KeyValue);
        assert!(error.starts_with("line 1: "), "{length}: {error}");
    }
}

#[test]
fn every_bad_field_is_named() {
    let bad = [
        (
            r#"{"client":1,"type":"invoke","op":"read"}"#,
            "`key` is missing",
        ),
        (
            r#"{"client":1,"type":"invoke","key":"x"}"#,
            "`op` is missing",
        ),
        (
            r#"{"client":1,"type":"invoke","op":"write","key":"x"}"#,
            "`value` is missing",
        ),
        (
            r#"{"client":1,"type":"invoke","op":"write","key":"x","value":1.5}"#,
            "`value`: 1.5 is not a 64-bit integer",
        ),
        (
            r#"{"client":1,"type":"invoke","op":"append","key":"x","value":3}"#,
            "the `value` of `append` must be a string",
        ),
        (
            r#"{"client":1,"type":"invoke","op":"cas","key":"x","value":3}"#,
            "`expected` is missing",
        ),
        (
            r#"{"client":1,"type":"invoke","op":"swap","key":"x","value":3}"#,
            "unknown variant `swap`",
        ),
        (r#"{"client":1,"tpye":"invoke"}"#, "unknown field `tpye`"),
        (
            r#"{"client":1,"type":"invoke","op":"append","key":"x","value":"a","version":2}"#,
            "only a `cas` invocation may have `version`",
        ),
    ];
    for (line, what) in bad {
        let error = in_jsonl(&[line]);
        assert!(
            error.starts_with("line 1: ") && error.contains(what),
            "{error}"
        );
    }
    let elsewhere = r#"{"client":1,"type":"ok","key":"y"}"#;
    assert!(
        in_jsonl(&[WRITE, elsewhere]).contains("a different operation than it invoked at line 1")
    );
    let early = WRITE.replace('}', r#","time":9}"#);
    let back = OK.replace('}', r#","time":8}"#);
    assert_eq!(
        in_jsonl(&[&early, &back]),
        "line 2: `time` decreases from 9 to 8; sort the events by time"
    );
}

#[test]
fn an_answer_to_another_call_is_a_hole_too() {
    let jepsen = "INFO jepsen.util - 3 :invoke :write 1\nINFO jepsen.util - 3 :ok :write 2";
    assert_eq!(
        refusal(jepsen, Format::Jepsen),
        "line 2: process 3 completes a different operation than it invoked at line 1"
    );
}

#[test]
fn what_is_not_about_a_process_is_passed_over() {
    let log = "INFO  jepsen.core - Worker 3 starting\nINFO jepsen.util - :nemesis :info :start nil\n\
               INFO jepsen.util - 3 :invoke :write 1";
    let recorded = Recorded::read(log, Format::Jepsen).unwrap();
    assert_eq!(recorded.check(100).operations, 1);
    assert_eq!(
        Recorded::read("INFO  jepsen.core - Worker 3 starting", Format::Jepsen),
        Err(ReadError::Empty)
    );
}

/// The same five events as Jepsen's versions log and store them: a write, a read that failed, a comparison.
#[test]
fn a_history_of_jepsen_has_many_forms() {
    let events = [
        (0, "invoke", "write", "1"),
        (1, "invoke", "read", "nil"),
        (0, "ok", "write", "1"),
        (1, "fail", "read", "nil"),
        (2, "invoke", "cas", "[1 4]"),
        (2, "ok", "cas", "[1 4]"),
        (2, "invoke", "read", "nil"),
        (2, "ok", "read", "4"),
    ];
    let bare = events.map(|(process, kind, function, value)| {
        format!("{process}\t:{kind}\t:{function}\t{value}")
    });
    let with = |head: &str| bare.clone().map(|line| head.to_owned() + &line).join("\n");
    let maps = events.map(|(process, kind, function, value)| {
        format!("{{:index 0, :time 12, :type :{kind}, :process {process}, :f :{function}, :value {value}}}")
    });
    let noise = "WARN  jepsen.core - Process 1 indeterminate\njava.util.concurrent.TimeoutException: timeout\n\
                 \tat java.util.concurrent.FutureTask.get(FutureTask.java:205)\n";
    for text in [
        bare.join("\n"),
        with("INFO  jepsen.util - "),
        with("INFO\t[jepsen worker 0] jepsen.print: "),
        with("2025-06-16 08:00:00,007{GMT}\tINFO\t[jepsen worker 0] jepsen.print: "),
        noise.to_owned() + &with("INFO  jepsen.util - "),
        maps.join("\n"),
        maps.map(|map| "#jepsen.history.Op".to_owned() + &map)
            .join("\n"),
    ] {
        assert_eq!(Format::guess(&text), Ok(Format::Jepsen), "{text}");
        let report = Recorded::read(&text, Format::Jepsen).unwrap().check(100);
        assert_eq!(
            (report.verdict, report.operations),
            (Verdict::Linearizable, 3),
            "{text}"
        );
    }
}

#[test]
fn registers_of_their_own_stand_before_the_value() {
    let log = "0\t:invoke\t:write\t[0 1]\n1\t:invoke\t:write\t[7 2]\n0\t:ok\t:write\t[0 1]\n1\t:ok\t:write\t[7 2]\n\
               0\t:invoke\t:read\t[0 nil]\n0\t:ok\t:read\t[0 1]\n1\t:invoke\t:cas\t[7 [2 3]]\n1\t:ok\t:cas\t[7 [2 3]]";
    let report = Recorded::read(log, Format::Jepsen).unwrap().check(100);
    assert_eq!((report.verdict, report.keys), (Verdict::Linearizable, 2));
}

#[test]
fn a_history_error_keeps_its_kind() {
    let read = Recorded::read(OK, Format::JsonLines);
    let error = HistoryError::AnswerWithoutCall { client: 1 };
    assert_eq!(read, Err(ReadError::History { line: 1, error }));
}

#[test]
fn versions_survive_a_round_trip() {
    let mut recorder = Recorder::default();
    let put = VersionedCall::Put(Some(Value::Integer(i128::from(u64::MAX))));
    recorder.call(1, 1, "x".into(), put).unwrap();
    let version = Some(4);
    recorder
        .answer(2, 1, VersionedAnswer::Done { version })
        .unwrap();
    let cas = VersionedCall::CompareAndSet {
        version: 3,
        new: None,
    };
    recorder.call(3, 1, "x".into(), cas).unwrap();
    recorder
        .answer(4, 1, VersionedAnswer::Different { version })
        .unwrap();
    recorder.call(5, 1, "x".into(), VersionedCall::Get).unwrap();
    let history = recorder.finish();
    let text = versioned_to_jsonl(&history);
    let read = Recorded::read(&text, Format::JsonLines);
    assert_eq!(read, Ok(Recorded::Versioned(history)));
}

proptest! {
    #[test]
    fn a_history_survives_a_round_trip(seed in any::<u64>(), operations in 1..60_usize) {
        let options = Options {
            operations,
            keys: 3,
            clients: 4,
            values: 5,
            unknown_permille: 100,
            appends: if seed % 2 == 0 { Appends::Always } else { Appends::Never },
        };
        let history = linearizable(&options, seed);
        let text = to_jsonl(&history);
        let read = Recorded::read(&text, Format::JsonLines).unwrap();
        let Recorded::Registers(_, again) = &read else {
            panic!("there are no versions");
        };
        // Positions may shift, where somebody gave up; a second trip changes nothing more.
        prop_assert_eq!(again.operations().len(), history.operations().len());
        prop_assert_eq!(to_jsonl(again), text);
    }
}
