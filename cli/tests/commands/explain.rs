//! `quorate explain` from outside: the lines of incidents, the forms of logs, and bad files.

use serde_json::{Value, json};

use crate::common::{file, quorate, quorate_with, refusal};

/// 2027-01-10 12:00:00 UTC.
pub(crate) const NOON: i64 = 1_799_582_400_000_000;

/// An event of Raft in term 1, `millis` after noon. `fields` adds to that, or replaces it.
pub(crate) fn event(millis: i64, node: u64, kind: &str, fields: &Value) -> String {
    let mut event = json!({
        "event": kind,
        "source": "raft",
        "at_micros": NOON + millis * 1_000,
        "node": node,
        "term": 1,
        "message": format!("n{node} says {kind}."),
    });
    for (key, value) in fields.as_object().unwrap() {
        event[key] = value.clone();
    }
    format!("{event}\n")
}

pub(crate) fn explain(log: &str) -> String {
    let ran = quorate_with(&["explain", "-"], log);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    ran.stdout
}

#[track_caller]
fn assert_has(report: &str, text: &str) {
    assert!(report.contains(text), "no `{text}` in:\n{report}");
}

fn down(millis: i64, node: u64, peer: u64) -> String {
    let fields = json!({"peer": peer, "duration_micros": 5_000_000});
    event(millis, node, "peer_down", &fields)
}

fn up(millis: i64, node: u64, peer: u64, seconds: i64) -> String {
    let fields = json!({"peer": peer, "duration_micros": seconds * 1_000_000, "ago_micros": 0});
    event(millis, node, "peer_up", &fields)
}

/// The log of n2 or n3, which run Raft and tags, while n1 is down.
fn survivor(node: u64) -> String {
    let mut election = json!({
        "term": 3, "leader": 2, "peer": 1, "reason": "leader_heard", "duration_micros": 76_000,
    });
    if node == 2 {
        election["reason"] = "leader_disconnected".into();
        election["duration_micros"] = 74_000.into();
        election["message"] = "n2 leads term 3, because its connection to n1 closed.".into();
    }
    let mut log = event(271_300, node, "leader", &election);
    for (millis, source, kind) in [
        (276_226, "raft", "peer_down"),
        (281_226, "tags", "peer_down"),
        (281_226, "tags", "tombstones_waiting"),
        (521_300, "raft", "peer_up"),
        (521_400, "tags", "peer_up"),
        (521_500, "tags", "tombstones_released"),
    ] {
        let length = (millis - 271_226) * 1_000;
        let mut fields = json!({"source": source, "term": 3, "peer": 1, "duration_micros": length});
        if kind.starts_with("tombstones") {
            fields["tombstones"] = (440 - node).into();
        }
        log += &event(millis, node, kind, &fields);
    }
    log
}

const OUTAGE: &str = "\
2027-01-10 (UTC)
12:04:31.2  n1 stopped answering n2 and n3.
12:04:31.3  n2 leads term 3, because its connection to n1 closed. No leader for 74 ms.
12:08:41.3  n1 is back, after 4 min 10 s. 438 tombstones had waited for it.

No log of n1 was given, or it has no events.

Time without a leader: 74 ms before 1 election.
Elections: 1
  1 leader_disconnected: the connection to the leader closed
Still wrong where the logs end: nothing that they show.
";

#[test]
fn the_reports_of_one_outage_are_merged_however_the_files_are_given() {
    let two = file("explain-n2.jsonl", &survivor(2));
    let three = file("explain-n3.jsonl", &survivor(3));
    assert_eq!(quorate(&["explain", &two, &three]).stdout, OUTAGE);
    assert_eq!(quorate(&["explain", &three, &two, &three]).stdout, OUTAGE);
    let both = survivor(3) + &survivor(2);
    assert_eq!(explain(&both), OUTAGE);
    assert_eq!(explain(&both.repeat(2)), OUTAGE);
    let newest_first: String = both.split_inclusive('\n').rev().collect();
    assert_eq!(explain(&newest_first), OUTAGE);
}

#[test]
fn every_form_of_log_gives_the_same_timeline() {
    let pino = r#"{"level":30,"time":1799547897414,"pid":7,"hostname":"web-1","#;
    let tracing = r#"{"timestamp":"2027-01-10T12:00:00.000001Z","level":"WARN","#;
    let forms: [&dyn Fn(&str) -> String; 10] = [
        &|event| format!("{pino}{}", &event[1..]),
        &|event| format!(r#"{pino}"event":{event},"msg":"raft"}}"#),
        &|event| format!(r#"{tracing}"fields":{event},"target":"quorate"}}"#),
        &|event| format!("{tracing}{}", &event[1..]),
        &|event| format!("Jan 10 12:04:31 web-1 queue[812]: {event}"),
        &|event| format!("2027-01-10T12:04:31.300000000Z {event}\r"),
        &|event| format!("\x1b[36mqueue-1  |\x1b[0m {{worker}} {event} (sent)"),
        &|event| json!({"log": format!("{event}\n"), "stream": "stdout"}).to_string(),
        &|event| json!({"MESSAGE": event}).to_string(),
        &|event| format!(r#"{{"event":"snapshot_taken","sou{event}"#),
    ];
    let others = "listening on {port}\n{\"event\":\"login\",\"user\":\"ann\"}\n[1]\n\n";
    for form in forms {
        let events = survivor(2) + &survivor(3);
        let log: String = events.lines().map(|it| form(it) + "\n" + others).collect();
        let ran = quorate_with(&["explain", "-"], &log);
        assert_eq!((&*ran.stdout, &*ran.stderr), (OUTAGE, ""), "{log}");
    }
}

#[test]
fn a_cut_off_line_is_skipped_with_a_note() {
    let log = survivor(2) + &survivor(3) + r#"{"event":"peer_down","source":"ra"#;
    let ran = quorate_with(&["explain", "-"], &log);
    assert_eq!(ran.stdout, OUTAGE);
    assert_has(&ran.stderr, "1 line with a cut-off or invalid event");
    assert_has(&ran.stderr, "line 15");
}

#[test]
fn a_file_without_events_is_refused_with_the_cause() {
    for (content, cause) in [
        ("", "it is empty"),
        ("listening\nready\n", "2 lines read, but none has an event"),
        ("{\n  event: 'leader',\n  at_micros: 1,\n}\n", "not JSON"),
        (
            "WARN n1 is down event=\"peer_down\" at_micros=1",
            "not JSON",
        ),
        ("{\0\"\0e\0v\0", "UTF-16"),
        (&event(0, 1, "started", &json!({"node": -1})), "invalid"),
    ] {
        let path = file("explain-none.log", content);
        let message = refusal(&["explain", &path]);
        assert_has(&message, "explain-none.log: no events: ");
        assert_has(&message, cause);
        let ran = quorate_with(&["explain", &path, "-"], &survivor(2));
        assert_eq!(ran.code, Some(0));
        assert_has(&ran.stderr, cause);
    }
    let path = file("explain-none.gz", "");
    std::fs::write(&path, [0x1f, 0x8b, 8, 0, 0xff]).unwrap();
    assert_has(&refusal(&["explain", &path]), "it is compressed");
    assert_has(&refusal(&["explain", "no-such.log"]), "no-such.log: ");
}

#[test]
fn an_unknown_kind_shows_its_message_as_plain_text() {
    let fields = json!({"message": "\x1b[2Jfull\n\u{202e}", "members": "[1, 2, 4]"});
    let report = explain(&event(0, 1, "disk_full", &fields));
    assert_has(&report, "12:00:00.0  n1: \\u001b[2Jfull\\n\\u202e\n");
    assert_has(&report, "No log of n2 and n4 was given");
}

#[test]
fn extreme_numbers_do_not_stop_the_report() {
    let mut log = String::new();
    let numbers = [0, 253_370_764_800_000_000, u64::MAX];
    for (node, at) in (1..).zip(numbers.repeat(2)) {
        for number in numbers {
            for kind in ["leader", "peer_down", "peer_up", "disk_ok"] {
                let fields = json!({
                    "at_micros": at, "duration_micros": number, "ago_micros": number,
                    "term": number, "leader": 1, "peer": number, "count": number,
                });
                log += &event(0, node, kind, &fields);
            }
        }
    }
    assert_has(&explain(&log), "Elections: 3");
}

#[test]
fn a_trouble_without_an_end_is_open_only_if_nothing_casts_doubt_on_it() {
    let trouble = "  2027-01-10 12:00:00.0  n1 stopped answering n2.";
    let open = explain(&down(5_000, 2, 1));
    assert_has(&open, &format!("logs end:\n{trouble}\n"));

    let restart = event(60_000, 2, "started", &json!({}));
    let stop = event(60_000, 2, "stopped", &json!({"reason": "closed"}));
    let peer_starts = event(60_000, 1, "started", &json!({}));
    let reporter_dies = down(60_000, 3, 2) + &up(70_000, 3, 2, 15);
    let other_sees_end = down(5_000, 3, 1) + &up(60_000, 3, 1, 60);
    for later in [
        &restart,
        &stop,
        &peer_starts,
        &reporter_dies,
        &other_sees_end,
    ] {
        let report = explain(&(down(5_000, 2, 1) + later));
        let unknown = format!("nothing that they show.\nNot known to have ended:\n{trouble}");
        assert_has(&report, &unknown);
        assert!(!report.contains("n1 is back"), "{report}");
    }
    let report = explain(&(down(5_000, 2, 1) + &other_sees_end));
    assert_has(&report, "12:01:00.0  n1 answers n3 again, after 1 min.");
}

#[test]
fn an_end_is_not_paired_with_the_beginning_of_an_earlier_trouble() {
    let report = explain(&(down(5_000, 2, 1) + &up(600_000, 2, 1, 20)));
    assert_has(&report, "12:09:40.0  n1 stopped answering n2.\n");
    assert_has(&report, "12:10:00.0  n1 is back, after 20 s.\n");
    assert_has(&report, "ended:\n  2027-01-10 12:00:00.0  n1 stopped");
}

#[test]
fn outages_that_only_overlap_stay_apart() {
    let long = down(5_000, 2, 1) + &up(600_000, 2, 1, 600);
    let short = down(65_000, 3, 1) + &up(70_000, 3, 1, 10);
    let report = explain(&(long + &short));
    assert_has(&report, "12:00:00.0  n1 stopped answering n2.\n");
    assert_has(&report, "12:01:00.0  n1 stopped answering n3.\n");
    assert_has(&report, "12:01:10.0  n1 answers n3 again, after 10 s.\n");
}

#[test]
fn each_kind_of_trouble_is_shown_when_it_began_and_ended() {
    let began = json!({"duration_micros": 2_000_000, "peer": 3, "tombstones": 7});
    let ended = json!({"duration_micros": 30_000_000, "ago_micros": 10_000_000, "peer": 3});
    for (beginning, end, first, second) in [
        (
            "disk_slow",
            "disk_ok",
            "n1's disk became slow.",
            "n1's disk is fast again",
        ),
        (
            "majority_lost",
            "majority_regained",
            "n1 had no leader",
            "n1 reached a majority again",
        ),
        (
            "leader_unstable",
            "leader_stable",
            "n1 reached a majority, but",
            "n1 had a stable leader again",
        ),
        (
            "tombstones_waiting",
            "tombstones_released",
            "7 tombstones on n1 began",
            "7 tombstones on n1 stopped waiting for n3",
        ),
    ] {
        let report =
            explain(&(event(2_000, 1, beginning, &began) + &event(40_000, 1, end, &ended)));
        assert_has(&report, &format!("12:00:00.0  {first}"));
        assert_has(&report, &format!("12:00:30.0  {second}, after 30 s.\n"));
    }
}

#[test]
fn flapping_and_removal_are_not_shown_as_a_plain_outage() {
    let flapping = json!({"peer": 1, "reason": "flapping", "duration_micros": 9_000_000});
    let removed =
        json!({"peer": 1, "reason": "removed", "duration_micros": 20_000_000, "count": 8});
    let log = event(9_000, 2, "peer_down", &flapping) + &event(20_000, 2, "peer_up", &removed);
    let report = explain(&log);
    assert_has(&report, "n1 stopped answering n2, again and again.\n");
    assert_has(
        &report,
        "n1 was removed while it was down, after 20 s. It happened 8 times.",
    );
}

#[test]
fn each_change_of_members_has_one_line() {
    let mut log = String::new();
    for node in [1, 2] {
        for (millis, members) in [(0, "[1, 2]"), (1_000, "[1, 2, 3]"), (2_000, "[1, 2]")] {
            let fields = json!({"members": members});
            log += &event(millis, node, "members_changed", &fields);
        }
    }
    assert_eq!(explain(&log).matches("members_changed").count(), 3);
}

#[test]
fn a_clock_that_is_set_back_does_not_reopen_a_trouble() {
    let log = event(-90_000, 2, "started", &json!({})) + &down(5_000, 2, 1) + &up(-30_000, 2, 1, 5);
    let report = explain(&log);
    assert_eq!(report.matches("n1 stopped answering").count(), 1);
    assert_has(&report, "The times in n2's log go back.");
    assert_has(&report, "nothing that they show.");
}

#[test]
fn a_clock_is_corrected_only_if_it_differs_equally_at_all_elections() {
    let is_corrected = |skews: [i64; 3]| {
        let mut log = String::new();
        for (term, skew) in (2..).zip(skews) {
            let fields = json!({"term": term, "leader": 1, "peer": 3, "duration_micros": 80_000});
            log += &event(term * 100_000, 1, "leader", &fields);
            log += &event(term * 100_000 + skew, 2, "leader", &fields);
        }
        explain(&log).contains("The times above are by")
    };
    assert!(is_corrected([5_000, 5_000, 5_000]));
    assert!(!is_corrected([5_000, 5_000, 20_000]));
}

#[test]
fn a_term_with_two_winners_is_not_used_for_ordering() {
    let win = |millis, node, term| {
        event(
            millis,
            node,
            "leader",
            &json!({"term": term, "leader": node}),
        )
    };
    let report = explain(&(win(0, 1, 1) + &win(1_000, 2, 2) + &win(9_000, 3, 1)));
    assert_has(&report, "n2 says leader.\n12:00:09.0  n3 says leader.");
    assert_has(&report, "Term 1 was won twice");
    let reworded = win(0, 1, 1).replace("says", "is");
    assert_has(&explain(&(win(0, 1, 1) + &reworded)), "Elections: 1\n");
}

#[test]
fn a_controller_s_orders_get_the_best_time_that_the_log_has() {
    let order = json!({"term": 1, "number": 1});
    let decision = json!({"at_micros": NOON});
    let evaluated = json!({"event": "evaluated", "decision": decision, "message": "CPU is high"});
    let started = json!({
        "event": "scale_out_started", "order": order, "decision": decision, "message": "from 4 to 6",
    });
    let failed = json!({
        "event": "scale_out_failed", "order": order, "failure": {"failure": "executor"}, "message": "no quota",
    });
    let start = format!("{evaluated}\n{evaluated}\n{started}\n");
    let first = "(UTC)\n12:00:00.0  Controller: from 4 to 6 (CPU is high)\n";
    let pino = json!({"time": NOON / 1_000 + 7_500, "event": failed});
    for (result, time) in [
        (pino.to_string(), "12:00:07.5 "),
        (format!("2027-01-10T13:00:08+01:00 {failed}"), "12:00:08.0 "),
        (failed.to_string(), "12:00:00.0+"),
    ] {
        let report = explain(&format!("{start}{result}\n").repeat(2));
        assert_has(&report, &format!("{first}{time} Controller: no quota\n\n"));
        assert_has(&report, "logs end:\n  The controller's last order failed");
    }
    assert_has(&explain(&start), "last order has no result");
    assert_has(
        &explain(&failed.to_string()),
        "no time     Controller: no quota",
    );
    assert_has(&explain(&evaluated.to_string()), "gave no order");
}
