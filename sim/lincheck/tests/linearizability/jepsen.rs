//! Jepsen's histories in EDN, JSON and log form, and the meaning of their events.

use std::assert_matches;

use quorate_lincheck::format::{Format, Recorded};
use quorate_lincheck::{Numbering, Verdict};

use super::verdicts::judge;

/// A stale read: the last event returns 1 after 2 was written.
const STALE: [(u64, &str, &str, &str); 6] = [
    (0, "invoke", "write", "1"),
    (0, "ok", "write", "1"),
    (0, "invoke", "cas", "[1 2]"),
    (0, "ok", "cas", "[1 2]"),
    (1, "invoke", "read", "nil"),
    (1, "ok", "read", "1"),
];

fn edn(extra: &str) -> [String; 6] {
    STALE.map(|(process, kind, f, value)| {
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}{extra}}}")
    })
}

fn json(wrap: fn(&str) -> String) -> [String; 6] {
    STALE.map(|(process, kind, f, value)| {
        let value = wrap(&value.replace(' ', ",").replace("nil", "null"));
        format!(
            r#"{{"time":1.5e3,"type":"{kind}","f" : "{f}","value":{value},"process":{process}}}"#
        )
    })
}

/// The key and the position of the violation.
fn violation(text: &str) -> (String, u64) {
    let report = judge(text);
    assert_eq!(report.operations, 3, "{text}");
    match report.verdict {
        Verdict::NotLinearizable(witness) => (witness.key, witness.position),
        other => panic!("{other:?} for {text}"),
    }
}

fn refusal(text: &str) -> String {
    let format = Format::guess(text).unwrap();
    let read = Recorded::read(text, format);
    read.unwrap_err().to_string()
}

#[test]
fn a_failed_operation_did_not_happen() {
    let start = "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :cas [1 2]\n1 :fail :cas [1 2]\n2 :invoke :read nil\n";
    let verdict = |read: u8| judge(&format!("{start}2 :ok :read {read}")).verdict;
    assert_eq!(verdict(1), Verdict::Linearizable);
    assert_matches!(verdict(2), Verdict::NotLinearizable(_));
}

#[test]
fn the_value_of_a_failure_or_timeout_is_ignored() {
    for (end, operations) in [(":fail", 0), (":info", 1)] {
        let text = format!(
            "{{:process 0 :type :invoke :f :put :key 3 :value 1}} {{:process 0 :type {end} :f :put :value :timeout}}"
        );
        assert_eq!(judge(&text).operations, operations);
    }
}

#[test]
fn edn_is_read_in_any_layout() {
    let lines = edn("").join("\n");
    let records = edn("").map(|event| format!("#jepsen.history.Op{event}"));
    for (text, line) in [
        (format!("({lines})"), 6),
        (format!("; a comment ]\n[{lines} ; another\n]\n"), 7),
        (format!("[\r\n{}]", edn("").join(",\r\n")), 7),
        (lines.replace(", ", ",\n "), 21),
        (format!("[{}]", records.join("\n")), 6),
        (format!("#_{{:process 9}} #_ #_ 1 [2]\n[{lines} #_x]"), 7),
        (format!("Test started\n{lines}\nPASS"), 7),
        (lines.replace("[1 2]", "(1 #_3 2N)"), 6),
        (lines.replace(", :value nil", ""), 6),
    ] {
        assert_eq!(violation(&text), ("register".into(), line), "{text}");
    }
}

#[test]
fn other_fields_and_nemesis_events_may_hold_anything() {
    let anything = r#"[#{"n1" :a/b} {[1 2] -1.5e3, nil 3/4} 1.0M 99999999999999999999999999999999999999999N ##Inf
        \] \" \newline "} ; \" \u00e9 \b" #inst "2020-01-01" #"\d+\"" #object[a.B 0x1f "c"] #:a{:b 1} #'a/b (x 'y)]"#
        .replace('\n', " ");
    let events = edn(&format!(", :debug {anything}")).join("\n");
    let nemesis = format!("{{:process :nemesis, :type :info, :f :start, :value {anything}}}");
    assert_eq!(violation(&format!("{nemesis}\n{events}")).1, 7);
}

#[test]
fn a_history_without_client_operations_is_linearizable() {
    for text in ["[]", "[{:process :nemesis, :type :info, :f :kill}]"] {
        let report = judge(text);
        assert_eq!(
            (report.verdict, report.operations),
            (Verdict::Linearizable, 0)
        );
    }
    assert!(Recorded::read("; only a comment", Format::Jepsen).is_err());
    assert!(refusal("{:process :a :type :ok :f :add}").contains("integer"));
}

#[test]
fn json_is_read_as_an_array_or_an_object_a_line() {
    let plain = json(str::to_owned);
    let nemesis = r#"{"process":"nemesis","type":"info","f":"kill","value":{"n1":["a\/b",true]}}"#;
    assert_eq!(violation(&plain.join("\n")).1, 6);
    assert_eq!(
        violation(&format!("[\n{nemesis},\n{}\n]", plain.join(",\n"))).1,
        8
    );
    assert_eq!(violation(&plain.join("\n").replace('{', "{\n")).1, 11);
    let keyed = json(|value| format!("[7,{value}]")).join("\n");
    assert_eq!(violation(&keyed), ("7".into(), 6));
    assert_eq!(violation(&keyed.replace("[7,null]", "null")).0, "7");
    let named = json(|value| format!(r#"{value},"key":"\ud83d\ude00\n""#));
    assert_eq!(violation(&named.join("\n")).0, "😀\n");
}

#[test]
fn events_that_share_a_line_are_numbered() {
    let text = format!("\n\n[{}]", json(str::to_owned).join(","));
    let (recorded, numbering) = Recorded::read_numbered(&text, Format::Jepsen).unwrap();
    assert_eq!(numbering, Numbering::Events);
    let Verdict::NotLinearizable(witness) = recorded.check(100).verdict else {
        panic!("the read is stale");
    };
    let text = witness.display(numbering).to_string();
    assert!(
        text.starts_with("event 6: ") && !text.contains("line"),
        "{text}"
    );
}

#[test]
fn a_missing_key_of_a_key_value_store_reads_as_nil_or_empty() {
    for value in ["nil", "\"\""] {
        let text = format!("0 :invoke :get nil\n0 :ok :get {value}");
        assert_eq!(judge(&text).verdict, Verdict::Linearizable, "{value}");
    }
}

#[test]
fn a_log_may_end_with_jepsens_analysis() {
    let events = STALE.map(|(process, kind, f, value)| {
        format!("[main] INFO jepsen.util - {process}\t:{kind}\t:{f}\t{value}\n")
    });
    let analysis =
        "INFO jepsen.util - Waiting for n1\n{:valid? false,\n :op\n {:process 1, :type :ok}}";
    assert_eq!(violation(&(events.concat() + analysis)).1, 6);
}

fn log(prefix: &str) -> [String; 6] {
    STALE.map(|(process, kind, f, value)| format!("{prefix}{process}\t:{kind}\t:{f}\t{value}"))
}

#[test]
fn a_logger_may_be_followed_by_a_dash_a_colon_or_a_space() {
    for logger in [
        "jepsen.util - ",
        "jepsen.print: ",
        "jepsen.util ",
        "jepsen.util\t",
    ] {
        let events = log(&format!(
            "INFO [2026-02-03 10:00:00,000] jepsen worker 0 - {logger}"
        ));
        assert_eq!(violation(&events.join("\n")).1, 6, "{logger}");
    }
    let text = log("").join(" see jepsen.util - retry\n");
    assert_eq!(violation(&text).1, 6);
}

#[test]
fn line_ends_and_joined_files_lose_no_event() {
    for events in [log(""), edn("").map(|event| event + " ; a comment")] {
        for end in ["\r", "\r\n", "\n\u{feff}"] {
            assert_eq!(violation(&events.join(end)).1, 6, "{end:?}");
        }
    }
}

#[test]
fn a_damaged_event_is_not_skipped() {
    let start = log("")[..5].join("\n");
    for last in [
        "1 ok :read 1",
        "1 :ok read 1",
        "1 OK READ 1",
        "1 :okay :read 1",
        "1 :o",
        ":ok :read 1",
        "p1 :ok :read 1",
        "1,:ok,:read,1",
        "INFO other.logger - 1 :ok :read 1",
        "2 :invoke :read nil 1 :ok :read 1",
    ] {
        let error = refusal(&format!("{start}\n{last}"));
        assert!(error.starts_with("line 6: "), "{last}: {error}");
    }
    let maps = edn("")[..5].join("\n");
    assert!(refusal(&format!("{maps}\n1 :ok :read 1")).starts_with("line 6: "));
    assert!(refusal(&format!("op {maps}")).starts_with("line 1: "));
    let others = ":nemesis :info :write nil\n17 INFO write failed\n3 nodes are up";
    assert_eq!(violation(&format!("{start}\n{others}\n1 :ok :read 1")).1, 9);
}

#[test]
fn jsonl_in_an_array_is_told_from_a_jepsen_history() {
    let error = refusal(r#"[{"client":1,"type":"invoke","op":"read","key":"x"}]"#);
    assert!(error.contains("one object on each line"), "{error}");
}

#[test]
fn an_error_names_its_line() {
    let [write, written, ..] = edn("");
    let deep = "[".repeat(100_000);
    for (rest, what) in [
        ("{:process 0,\n :type :ok", "`{` is never closed"),
        ("{:process 0 :value \"a}\n", "string is never closed"),
        ("{:process 0 :value [1}", "expected `]`"),
        ("{:process 0 :type}", "key without a value"),
        ("{:type :ok}", "`process` is missing"),
        ("{:process 0 :type :done :f :write}", "`done`"),
        ("{:process 0 :type :fail :f :read}", "a different operation"),
        ("{:process :a :type :invoke :f :read}", "integer"),
        ("{:process 1 :type :invoke :f :txn :value []}", "Elle"),
        ("{:process 1 :type :invoke :f :add :value 1}", "`add`"),
        (
            "{:process 1 :type :invoke :f :cas :value 1}",
            "[expected new]",
        ),
        ("{:process 1 :type :invoke :f :write}", "`value` is missing"),
        ("[7]", "expected an event"),
        ("]", "closes nothing"),
        (&format!("[{written}"), "`[` is never closed"),
        (&format!("{{:value {deep}"), "nested"),
    ] {
        let error = refusal(&format!("{write}\n{rest}"));
        assert!(
            error.starts_with("line 2: ") && error.contains(what),
            "{error}"
        );
    }
    let error = refusal(&format!("\n[{write} {write}]"));
    assert!(
        error.starts_with("line 2: event 2: ") && error.contains("event 1"),
        "{error}"
    );
}
