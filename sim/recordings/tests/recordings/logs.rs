//! Files with one line per request: the same sixteen requests in each.

use crate::support::{answered, assert_noted, opened, requests};

/// Milliseconds after 2025-06-16 08:00.
const ARRIVALS: [u64; 16] = [
    13, 90, 700, 1_020, 1_031, 1_400, 1_950, 1_999, 3_100, 3_350, 4_002, 4_010, 4_180, 4_600,
    4_640, 4_977,
];
const PER_SECOND: [u64; 5] = [3, 5, 0, 2, 6];

/// Fills in `$S` with the second, `$M` with the millisecond and `$N` with the number of each request.
fn log(head: &str, pattern: &str) -> String {
    let line = |(number, millis): (usize, u64)| {
        pattern
            .replace("$S", &format!("{:02}", millis / 1_000))
            .replace("$M", &format!("{:03}", millis % 1_000))
            .replace("$N", &number.to_string())
            + "\n"
    };
    head.to_owned()
        + &ARRIVALS
            .into_iter()
            .enumerate()
            .map(line)
            .collect::<String>()
}

#[test]
fn a_timestamp_is_found_anywhere_in_a_line() {
    for pattern in [
        "h2 2025-06-16T08:00:$S.$MZ lb 0.01 200 \"GET / HTTP/2.0\" 2025-06-16T07:00:00Z",
        "[2025-06-16T08:00:$S.$MZ] \"POST /a HTTP/2\" 200 $N",
        "Jun 16 09:00:00 lb proxy[7]: [16/Jun/2025:08:00:$S.$M] front 200 \"GET / HTTP/1.1\"",
        "2001:db8:10:20::1 - - [16/Jun/2025:10:00:$S +0200] \"-\" 400 0",
        "[GIN] 2025/06/16 - 08:00:$S | 200 | 1.$Mms | ::1 | GET /a",
        "2025-06-16 08:00:$S,$M INFO served order $N",
        "level=info ts=2025-06-16T08:00:$S.$MZ msg=served",
        "host:a\ttime:2025-06-16T08:00:$SZ\tstatus:200",
        "2025-06-16\t08:00:$S\tFRA2\t$M\tGET\t/a",
        "[Mon Jun 16 08:00:$S 2025] served in $M",
        "\x1b[1;32m2025-06-16 08:00:$S\x1b[0m served",
        "16 Jun 2025 08:00:$S served",
        "6/16/2025 4:00:$S AM EDT served\n    at a continued line",
        "17500608$S.$M $N 10.0.0.1 TCP_MISS/200 GET /a",
        "2025-06-16T08:00:$S.$MZ",
        r#"{"time":"2025-06-16T08:00:$SZ","msg":"served"}"#,
        r#"{"time":"2025-06-16T08:00:$SZ","RequestCount":$N,"Status":200,"Path":"/"}"#,
    ] {
        let banner = if pattern.starts_with('{') {
            ""
        } else {
            "ready to start\n"
        };
        let opened = opened(&log(banner, pattern));
        assert_eq!(requests(&opened), PER_SECOND, "{pattern}");
        assert_eq!(
            opened.trace.start().to_string(),
            "2025-06-16T08:00:00",
            "{pattern}"
        );
        assert_eq!(opened.report.skipped, 0, "{pattern}");
    }
}

#[test]
fn other_lines_between_requests_are_not_counted() {
    let opened = opened(&log(
        "",
        "USER\ta\tEND\t17500608$S$M\nREQUEST\t\ta\t17500608$S$M\t1750060809000\tOK",
    ));
    assert_eq!(requests(&opened), PER_SECOND);
    assert_noted(&opened, "16 of 32 lines");
}

#[test]
fn a_log_without_years_runs_over_new_year() {
    let opened = opened(
        "Dec 31 23:59:59 a GET / HTTP/1.1\nJan  1 00:00:01 a GET / HTTP/1.1\nDec 31 23:59:59 a GET / HTTP/1.1\n",
    );
    assert_eq!(requests(&opened), [2, 0, 1]);
    assert_noted(&opened, "no year");
}

#[test]
fn an_ambiguous_date_in_a_log_is_a_question() {
    let text = log("", "05/06/2025 08:00:$S GET / HTTP/1.1");
    assert_eq!(
        answered(&text, "--dates month-first").trace.start().month(),
        5
    );
}

#[test]
fn a_table_without_a_step_is_counted_or_asked_about() {
    let table = |name| {
        log(
            &format!("time,{name}\n(UTC),\n"),
            "2025-06-16 08:00:$S.$M,2",
        )
    };
    for name in ["request_time", "promptTokens", "bytes"] {
        assert_eq!(requests(&opened(&table(name))), PER_SECOND);
    }
    assert_eq!(
        requests(&answered(&table("price"), "--numbers events")),
        PER_SECOND
    );
    assert_eq!(
        answered(&table("hits"), "--numbers counts")
            .trace
            .total_milli(),
        32_000
    );
    assert_eq!(
        answered(&table("hits"), "--numbers rates")
            .trace
            .peak_milli(),
        2_000
    );
}
