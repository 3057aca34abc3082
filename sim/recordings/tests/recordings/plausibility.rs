//! Tables whose most obvious reading is wrong.

use quorate_base::Micros;
use quorate_recordings::{Choice, Choices, Meaning, TimeUnit};
use quorate_traces::{Gaps, LoadUnit};

use crate::support::{answered, ask, assert_noted, open, opened, requests};

/// 2025-06-16 08:00 UTC.
const START: u64 = 1_750_060_800;
const MINUTE: Micros = Micros::from_secs(60);

fn table(header: &str, rows: u64, row: impl Fn(u64) -> String) -> String {
    format!(
        "{header}\n{}\n",
        (0..rows).map(row).collect::<Vec<_>>().join("\n")
    )
}

#[test]
fn jitter_is_not_a_gap_but_a_missed_poll_is() {
    let polled = |missed: u64| {
        opened(&table("time,hits", 40, |n| {
            format!(
                "{}.{:03},5",
                START + 60 * (n + n / 20 * missed),
                n * n * 37 % 900
            )
        }))
    };
    let whole = polled(0);
    assert_eq!(
        (whole.trace.step(), whole.trace.gaps()),
        (MINUTE, Gaps::default())
    );
    assert_noted(&whole, "jitter");
    assert_eq!(polled(3).trace.gaps().missing_rows, 3);
    assert_noted(&polled(60), "60 of 100 steps");
}

#[test]
fn a_drifting_poll_stays_within_a_step_of_its_clock() {
    for interval in [59_600, 60_400] {
        let text = table("time,hits", 1_001, |n| {
            format!("{},5", 1_000 * START + interval * n + n * n % 7)
        });
        let trace = opened(&text).trace;
        assert!(trace.last().offset.as_secs().abs_diff(interval) <= 60);
        assert!(trace.gaps().missing_rows < 10);
    }
}

#[test]
fn dates_in_digits_are_not_unix_time() {
    for minutes in ["", "00"] {
        let text = table("time,hits", 4, |n| format!("20250616{n:02}{minutes},5"));
        let trace = opened(&text).trace;
        assert_eq!(trace.start().to_string(), "2025-06-16T00:00:00");
        assert_eq!(trace.step().as_secs(), 3_600);
    }
    let seconds = Choices::default().with(Choice::Times(TimeUnit::Seconds));
    assert_eq!(
        open(b"2025061600,1\n2025061601,2", &seconds)
            .unwrap()
            .trace
            .start()
            .year(),
        2034
    );
}

#[test]
fn the_unit_of_times_comes_from_the_name_or_the_user() {
    let counted = |name, first, step| {
        table(&format!("{name},hits"), 4, |n| {
            format!("{},5", first + n * step)
        })
    };
    for (name, first, step) in [
        ("Time (min)", 0, 1),
        ("offsetMs", 0, 60_000),
        ("minute", START, 60),
        ("time_ms", 1_000 * START, 60_000),
    ] {
        assert_eq!(
            opened(&counted(name, first, step)).trace.step(),
            MINUTE,
            "{name}"
        );
    }
    let slots = counted("slot", 1, 1);
    let minutes = answered(&slots, "--times minutes").trace;
    assert_eq!(minutes.step(), MINUTE);
    assert_ne!(
        minutes.hash(),
        answered(&slots, "--times hours").trace.hash()
    );
    assert_eq!(
        answered(&counted("time", 0, 60_000), "--times milliseconds")
            .trace
            .step(),
        MINUTE
    );
    assert_noted(&opened(&counted("time", 0, 1)), "read as seconds");
}

#[test]
fn a_column_that_is_not_a_load_is_a_question() {
    let latency = table("time,p99Latency", 2, |n| format!("{},7", START + 60 * n));
    assert!(ask(&latency).what.contains("a response time"));
    assert_eq!(requests(&answered(&latency, "--numbers counts")), [7, 7]);
    assert!(quorate_recordings::parse("load", &latency).is_ok());
    for name in ["requested_pods", "cpu_requests", "request_length"] {
        let text = table(&format!("time,{name},other"), 2, |n| {
            format!("{},7,9", START + n)
        });
        assert_eq!(ask(&text).what, "several columns have numbers");
    }
}

#[test]
fn headers_may_hold_numbers_annotations_and_repeats() {
    for text in [
        "Timestamp,Users,Requests/s,50%,99.9%\n1750060800,1,3,N/A,N/A\n1750060801,2,5,8,9",
        "Time,200\n2025-06-16,3\n2025-06-17,5",
        "time,status,http_requests\n2025-06-16,200,3\n2025-06-17,200,5",
        "time,epoch,hits\n23:59:00,1750118340,3\n00:00:00,1750118400,5",
        "time,hits\n2025-06-16,3\ntime,hits\n2025-06-17,5",
        "#datatype,long,dateTime,dateTime,double\n,table,_stop,_time,_value\n,0,2025-06-18,2025-06-16,3\n,0,2025-06-18,2025-06-17,5",
    ] {
        assert_eq!(requests(&opened(text)), [3, 5], "{text}");
    }
}

#[test]
fn neither_a_gap_nor_a_restart_makes_a_counter_spike() {
    let increases = Choices::default().with(Choice::Numbers(Meaning::Increases));
    let gap = open(b"0,10\n60,20\n240,50\n300,60", &increases).unwrap();
    assert_eq!(requests(&gap), [10, 10, 10]);
    let pods = b"time,pod,count\n0,a,900\n0,b,500\n60,a,910\n60,b,5\n120,a,920\n120,b,10";
    assert_eq!(
        requests(&open(pods, &increases.with(Choice::Sum)).unwrap()),
        [15, 15]
    );
}

#[test]
fn totals_by_label_are_not_counted_as_requests() {
    let paths = table("time,path,status,n", 12, |n| {
        format!("{},/a,200,7", START + 60 * n)
    });
    assert_eq!(requests(&answered(&paths, "--column n")), [7; 12]);
    let hosts = table("", 24, |n| format!("{},web-{},eu,7", START + n / 2, n % 2));
    assert_eq!(requests(&answered(&hosts, "--sum")), [14; 12]);
}

#[test]
fn the_first_column_is_not_always_the_time() {
    let indexed = table(",minute,hits", 5, |n| format!("{n},{n},7"));
    let swapped = table("load,when", 5, |n| format!("{},{}", n % 2, START + 60 * n));
    for text in [indexed, swapped] {
        assert_eq!(opened(&text).trace.step(), MINUTE, "{text}");
    }
}

#[test]
fn a_counter_is_never_read_as_counts_without_asking_even_if_it_restarts() {
    let named = |values: [u64; 6]| {
        table("time,requests_total", 6, |n| {
            let value = values[usize::try_from(n).unwrap()];
            format!("{},{value}", START + 300 * n)
        })
    };
    for values in [[100, 106, 115, 118, 124, 130], [100, 106, 115, 3, 9, 15]] {
        let text = named(values);
        let increases = answered(&text, "--numbers increases");
        assert_eq!(requests(&increases)[..5], [6, 9, 3, 6, 6]);
        assert_eq!(requests(&answered(&text, "--numbers counts")), values);
    }
    for values in [[100, 106, 115, 110, 124, 130], [9, 0, 7, 8, 0, 9], [5; 6]] {
        assert_eq!(requests(&opened(&named(values))), values);
    }
}

#[test]
fn a_name_that_may_be_a_rate_is_never_read_as_counts_without_asking() {
    let named = |name: &str| {
        table(&format!("time,{name}"), 9, |n| {
            format!("{},600", START + 300 * n)
        })
    };
    for name in [
        "rps_avg",
        "rpsProd",
        "requests/s prod",
        "requests_per_second_avg",
        "request_rate",
        "RequestsPerSecond",
        "ReqPerSec_avg",
        "requests_persec",
        "req_s",
        "job:http_requests:rate5m",
        "rps1m",
        "maxqps",
        "Throughput",
        "sum(rate(http_requests_total[5m]))",
    ] {
        let text = named(name);
        assert_eq!(requests(&answered(&text, "--numbers rates"))[0], 180_000);
        assert_eq!(requests(&answered(&text, "--numbers counts"))[0], 600);
    }
    for (name, in_five_minutes) in [
        ("rpm_avg", 3_000),
        ("request_rate_per_minute_avg", 3_000),
        ("qpm", 3_000),
        ("RequestsPerHour", 50),
        ("kQPS", 180_000_000),
    ] {
        let rates = answered(&named(name), "--numbers rates");
        assert_eq!(requests(&rates)[0], in_five_minutes, "{name}");
    }
    assert_eq!(requests(&opened(&named("Requests (k/s)")))[0], 180_000_000);
    for name in [
        "separate_requests",
        "GET /s/orders",
        "rate(cpu_seconds)",
        "requests per node",
        "perm_hits",
    ] {
        assert_eq!(requests(&opened(&named(name)))[0], 600, "{name}");
    }
    let mut cores = Choices::default();
    cores.unit = Some(LoadUnit::Cores);
    let usage = open(named("web_rate").as_bytes(), &cores).unwrap();
    assert_eq!(usage.notes, [] as [String; 0]);
}
