//! Files as people have them: the same twelve hours, written in many ways.

use std::assert_matches;
use std::fmt::Write as _;
use std::io::{self, Cursor, Read, Seek, SeekFrom};

use quorate_base::Micros;
use quorate_recordings::{Choice, Choices, DateOrder, DecimalSign, Meaning, OpenError, TextFile};

use crate::support::{ask, open, refusal};

/// Requests from 2025-06-16 08:00 on, hour by hour.
const HOURS: [u64; 12] = [
    329, 517, 830, 1_251, 1_592, 1_703, 1_751, 1_505, 1_266, 880, 539, 361,
];

/// The counts of the rows, after a look at everything that all files have in common.
fn counts(bytes: &[u8], choices: &Choices) -> Vec<u64> {
    let shown = String::from_utf8_lossy(&bytes[..bytes.len().min(200)]).into_owned();
    let opened = open(bytes, choices).unwrap_or_else(|error| panic!("{error}\n{shown}"));
    let trace = opened.trace;
    assert_eq!(trace.start().to_string(), "2025-06-16T08:00:00", "{shown}");
    assert_eq!(trace.step(), Micros::from_secs(3_600), "{shown}");
    trace
        .rows()
        .iter()
        .map(|row| row.count_milli / 1_000)
        .collect()
}

/// A file with a line for each hour, made from the hour and the requests.
fn hourly(head: &str, line: impl Fn(usize, u64) -> String) -> String {
    let lines = (8..)
        .zip(HOURS)
        .map(|(hour, requests)| line(hour, requests) + "\n");
    head.to_owned() + &lines.collect::<String>()
}

/// A time of day as spreadsheets write it.
fn part_of_day(hour: usize) -> f64 {
    f64::from(u8::try_from(hour).unwrap()) / 24.0
}

fn check(head: &str, line: impl Fn(usize, u64) -> String) {
    assert_eq!(
        counts(hourly(head, line).as_bytes(), &Choices::default()),
        HOURS
    );
}

#[test]
fn times_in_every_common_spelling() {
    let twelve = |hour: usize| (hour + 11) % 12 + 1;
    let half = |hour: usize| if hour < 12 { "AM" } else { "PM" };
    check("time,requests\n", |h, n| {
        format!("16/06/2025 {h:02}:00,{n}")
    });
    check("time,requests\n", |h, n| {
        format!("6/16/2025 {}:00 {},{n}", twelve(h), half(h))
    });
    check("time,requests\n", |h, n| {
        format!("16.06.2025 {h:02}:00,{n}")
    });
    check("time,requests\n", |h, n| {
        format!("05.06.2025 {h:02}:00,{n}").replace("05.06", "16.06")
    });
    check("time,requests\n", |h, n| {
        format!("2025/06/16 {h:02}:00:00,{n}")
    });
    check("time,requests\n", |h, n| {
        format!("16 Jun 2025 {h:02}:00,{n}")
    });
    check("time,requests\n", |h, n| {
        format!("\"Jun 16, 2025, {}:00 {}\",{n}", twelve(h), half(h))
    });
    check("time,requests\n", |h, n| {
        format!("2025-06-16 {h:02}:00:00 UTC,{n}")
    });
    check("time,requests\n", |h, n| {
        format!("{},{n}", 1_750_060_800_000 + 3_600_000 * (h - 8))
    });
    check("time,requests\n", |h, n| {
        format!("{:.5},{n}", 45_824.0 + part_of_day(h))
    });
    check("time;requests\n", |h, n| {
        format!("{:.5};{n}", 45_824.0 + part_of_day(h)).replace('.', ",")
    });
    check("date,time,requests\n", |h, n| {
        format!("2025-06-16,{h:02}:00:00,{n}")
    });
    check("date,hour,requests\n", |h, n| format!("2025-06-16,{h},{n}"));
    check("time,requests\n", |h, n| {
        format!("20250616T{h:02}0000Z,{n}")
    });
}

#[test]
fn a_date_that_may_be_two_is_asked_for() {
    let text = hourly("time,requests\n", |h, n| {
        format!("05/06/2025 {h:02}:00,{n}")
    });
    let question = ask(&text);
    assert_eq!(
        question.to_string(),
        "`05/06/2025 08:00` may be 5 June 2025 or 6 May 2025; choose one of\n  \
         --dates day-first    (5 June 2025)\n  --dates month-first    (6 May 2025)"
    );
    let choices = Choices::default().with(Choice::Dates(DateOrder::MonthFirst));
    let trace = open(text.as_bytes(), &choices).unwrap().trace;
    assert_eq!(trace.start().to_string(), "2025-05-06T08:00:00");
    // Days that follow each other are no first days of months.
    let days: Vec<String> = (1..9).map(|day| format!("0{day}/06/2025,{day}")).collect();
    let days = days.join("\n");
    let trace = open(days.as_bytes(), &Choices::default()).unwrap().trace;
    assert_eq!(
        (trace.step(), trace.start().month()),
        (Micros::from_secs(86_400), 6)
    );
}

#[test]
fn separators_decimals_thousands_and_units() {
    let thousands = |n: u64, sign: char| match n {
        0..1_000 => n.to_string(),
        _ => format!("{}{sign}{:03}", n / 1_000, n % 1_000),
    };
    check("time;requests\n", |h, n| format!("2025-06-16 {h}:00;{n},5"));
    check("time\trequests\n", |h, n| format!("2025-06-16 {h}:00\t{n}"));
    check("time,requests\n", |h, n| {
        format!("2025-06-16 {h}:00,\"{}\"", thousands(n, ','))
    });
    check("time;requests\n", |h, n| {
        format!("2025-06-16 {h}:00;{},25", thousands(n, '.'))
    });
    check("time;requests\n", |h, n| {
        format!("2025-06-16 {h}:00;{}", thousands(n, '\u{a0}'))
    });
    check("sep=;\n\"Time\";\"requests\"\n", |h, n| {
        format!("2025-06-16 {h}:00;{n}")
    });
    check("Time,requests\n", |h, n| {
        format!("2025-06-16 {h}:00,{n} requests")
    });
    let open_sign = hourly("time;requests\n", |h, n| {
        format!("2025-06-16 {h}:00;{}", thousands(n, '.'))
    });
    let question = ask(&open_sign);
    assert_eq!(
        question.answers[1].choice,
        Choice::Decimal(DecimalSign::Comma)
    );
    let choices = Choices::default().with(question.answers[1].choice.clone());
    assert_eq!(counts(open_sign.as_bytes(), &choices), HOURS);
    // A unit per second makes rates: 366 in each second of an hour.
    let units = hourly("Time,requests\n", |h, n| {
        format!("2025-06-16 {h}:00,{n} req/s")
    });
    assert_eq!(
        counts(units.as_bytes(), &Choices::default())[0],
        329 * 3_600
    );
}

#[test]
fn what_stands_above_below_and_between_the_rows() {
    let line = |h: usize, n: u64| format!("2025-06-16 {h:02}:00,{n}");
    check("Requests of the shop\n\ntime,requests\n", line);
    check("Requests of the shop,\n,\ntime,requests\n", line);
    check("time,requests\n(UTC),(count)\n", line);
    check(
        "Version,1.0\nGranularity,ONE_HOUR\nStart,2025-06-16\ntime,requests\n",
        line,
    );
    let total = hourly("time,requests\n", line) + "Total,12524\n,\n";
    assert_eq!(counts(total.as_bytes(), &Choices::default()), HOURS);
    for fence in ["```", "~~~"] {
        let head = format!("Requests of the shop:\n\n{fence}csv\ntime,requests\n");
        let fenced = hourly(&head, line) + fence + "\n\nThat was Monday, as ever.\n";
        assert_eq!(counts(fenced.as_bytes(), &Choices::default()), HOURS);
        // What follows is no end if it has rows.
        let two = open((fenced.clone() + &fenced).as_bytes(), &Choices::default());
        assert_matches!(two, Err(OpenError::Refused(_)));
    }
    let damaged = hourly("time,requests\n", line) + "x,1\n";
    let error = open(damaged.as_bytes(), &Choices::default()).unwrap_err();
    assert!(
        error
            .to_string()
            .starts_with("line 14, column 1 (time): `x` "),
        "{error}"
    );
    let blank = hourly("time,requests\n", line).replace("2025-06-16 11", "   \n,\n2025-06-16 11");
    assert_eq!(counts(blank.as_bytes(), &Choices::default()), HOURS);
    // A line without a time in the middle is a row that was lost.
    let broken = hourly("time,requests\n", line).replace("2025-06-16 11:00", "later");
    let error = open(broken.as_bytes(), &Choices::default())
        .unwrap_err()
        .to_string();
    assert!(
        error.starts_with("line 5, column 1 (time): `later` is not a time"),
        "{error}"
    );
    let empty = hourly("time,requests\n", line)
        .replace(",1251", ",")
        .replace(",1505", ",null");
    let opened = open(empty.as_bytes(), &Choices::default()).unwrap();
    assert_eq!((opened.trace.rows().len(), opened.report.absent), (10, 2));
}

#[test]
fn rows_in_another_order_and_encoding() {
    let text = hourly("", |h, n| format!("2025-06-16 {h:02}:00,{n}"));
    let newest: Vec<&str> = text.lines().rev().collect();
    let newest = format!("time,requests\n{}\n", newest.join("\n"));
    assert_eq!(counts(newest.as_bytes(), &Choices::default()), HOURS);
    let marked = format!("\u{feff}time,requests\r\n{}", text.replace('\n', "\r\n"));
    for big_endian in [false, true] {
        let unit = |unit: u16| {
            if big_endian {
                unit.to_be_bytes()
            } else {
                unit.to_le_bytes()
            }
        };
        let bytes: Vec<u8> = marked.encode_utf16().flat_map(unit).collect();
        assert_eq!(counts(&bytes, &Choices::default()), HOURS);
    }
}

#[test]
fn the_column_with_the_load() {
    check("id,timestamp,hits\n", |h, n| {
        format!("{},2025-06-16 {h}:00,{n}", 4_093 + h)
    });
    check("site,TimeBucket,Requests,BytesDownloaded\n", |h, n| {
        format!("shop,2025-06-16T{h:02}:00:00Z,{n},{}", n * 3_011)
    });
    let text = hourly("when,cats,dogs\n", |h, n| {
        format!("2025-06-16 {h}:00,{n},{h}")
    });
    assert_eq!(
        ask(&text).to_string(),
        "several columns have numbers; choose one of\n  --column cats    (first value: 329)\n  \
         --column dogs    (first value: 8)\n  --sum    (sum of all 2)"
    );
    for column in ["cats", "CATS", "2"] {
        let choices = Choices::default().with(Choice::Column(column.into()));
        assert_eq!(counts(text.as_bytes(), &choices), HOURS);
    }
    // Programs that were written before there was a question get the answer that they got.
    let trace = quorate_recordings::parse("load", &text).unwrap();
    assert_eq!(trace.rows()[0].count_milli, 329_000);
}

#[test]
fn several_series_are_never_silently_one() {
    let wide = hourly(
        "\"Time\",\"{instance=\"\"a\"\"}\",\"{instance=\"\"b\"\"}\"\n",
        |h, n| format!("2025-06-16 {h}:00,{n},100"),
    );
    let mut long = hourly("Series,Time,Value\n", |h, n| {
        format!("a,2025-06-16 {h}:00,{n}")
    });
    long += &hourly("", |h, _| format!("b,2025-06-16 {h}:00,100"));
    let sum = HOURS.map(|n| n + 100);
    for (text, label) in [(wide, "instance"), (long, "Series")] {
        let question = ask(&text);
        assert!(
            question
                .answers
                .iter()
                .any(|answer| answer.choice == Choice::Sum),
            "{question}"
        );
        assert_eq!(
            counts(text.as_bytes(), &Choices::default().with(Choice::Sum)),
            sum
        );
        let one = Choice::Series {
            label: label.into(),
            value: "a".into(),
        };
        assert_eq!(
            counts(text.as_bytes(), &Choices::default().with(one)),
            HOURS
        );
    }
}

#[test]
fn rates_and_counters_are_told_by_their_names() {
    let rates = hourly("time,requests/s\n", |h, n| format!("2025-06-16 {h}:00,{n}"));
    assert_eq!(
        counts(rates.as_bytes(), &Choices::default()),
        HOURS.map(|n| n * 3_600)
    );
    let minutes = hourly("time,req/min\n", |h, n| format!("2025-06-16 {h}:00,{n}"));
    assert_eq!(
        counts(minutes.as_bytes(), &Choices::default()),
        HOURS.map(|n| n * 60)
    );
    let mut sum = 812_000;
    let mut counter = String::from("time,http_requests_total\n");
    for (hour, requests) in (8..).zip(HOURS) {
        writeln!(counter, "2025-06-16 {hour}:00,{sum}").unwrap();
        sum += requests;
    }
    writeln!(counter, "2025-06-16 20:00,{sum}").unwrap();
    let choices = Choices::default().with(Choice::Numbers(Meaning::Increases));
    assert_eq!(counts(counter.as_bytes(), &choices), HOURS);
}

#[test]
fn requests_one_by_one_are_counted() {
    let log = "10.0.0.7 - - [16/Jun/2025:08:00:00 +0000] \"GET / HTTP/1.1\" 200 612 \"-\" \"curl\"\n\
               10.0.0.8 - - [16/Jun/2025:08:00:02 +0000] \"GET /a HTTP/1.1\" 200 12 \"-\" \"curl\"\n\
               10.0.0.7 - - [16/Jun/2025:08:00:00 +0000] \"GET /b HTTP/1.1\" 404 12 \"-\" \"curl\"\n";
    let jmeter = "timeStamp,elapsed,label,responseCode,success\n1750060800012,31,home,200,true\n\
                  1750060802400,12,home,200,true\n1750060800700,12,cart,500,false\n";
    let k6 = "metric_name,timestamp,metric_value,method\nhttp_reqs,1750060800,1,GET\n\
              http_req_duration,1750060800,31.2,GET\nhttp_reqs,1750060800,1,GET\nhttp_reqs,1750060802,1,GET\n";
    for text in [log, jmeter, k6] {
        let trace = open(text.as_bytes(), &Choices::default()).unwrap().trace;
        let counts: Vec<u64> = trace
            .rows()
            .iter()
            .map(|row| row.count_milli / 1_000)
            .collect();
        assert_eq!(
            (trace.step(), counts),
            (Micros::from_secs(1), vec![2, 0, 1]),
            "{text}"
        );
    }
}

#[test]
fn json_beside_the_rules() {
    let line =
        |hour, count| format!("{{\"time\": \"2025-06-16 {hour:02}:00\", \"requests\": {count}}}");
    let lines = hourly("# of the shop\n", line);
    assert_eq!(counts(lines.as_bytes(), &Choices::default()), HOURS);
    let fenced = hourly("```json\n", line) + "```\n";
    assert_eq!(counts(fenced.as_bytes(), &Choices::default()), HOURS);
    let list = format!(
        "[{}]",
        lines.trim_end().replace('\n', ",\n").replacen(',', "", 1)
    );
    assert_eq!(counts(list.as_bytes(), &Choices::default()), HOURS);
    let commented = list
        .replacen('\n', " // first\n/* of\nthe shop */", 1)
        .replace(']', ",]");
    assert_eq!(counts(commented.as_bytes(), &Choices::default()), HOURS);
    let gap = open(
        lines.replacen("517", "null", 1).as_bytes(),
        &Choices::default(),
    )
    .unwrap();
    assert_eq!((gap.trace.rows().len(), gap.report.absent), (11, 1));
    // Python writes these for a gap. Comments and fences must not shift the line of the error.
    for (text, line) in [(&lines, 3), (&fenced, 3), (&commented, 4)] {
        for word in ["NaN", "Infinity", "-Infinity"] {
            let said = refusal(text.replacen("517", word, 1));
            let start = format!("line {line}: this is not valid JSON");
            assert!(
                said.starts_with(&start) && said.ends_with("write null instead"),
                "{said}"
            );
        }
    }
}

#[test]
fn what_is_no_table_is_refused_with_advice() {
    let cases: [(&[u8], &str); 11] = [
        (
            b"<?xml version=\"1.0\"?>\n<testResults>",
            "JMeter result in XML",
        ),
        (b"up =>\n1 @[1750060800]\n", "-o json"),
        (br#"{"metrics": {"http_reqs": {"count": 9}}}"#, "k6 summary"),
        (
            b"app,1,2,3,4,5,6\na,2,0,1,1,4,2\nb,3,1,0,0,2,2\n",
            "transpose",
        ),
        (
            b"Name,Request Count,Failure Count\n/a,5,0\n/b,7,0\n",
            "no column holds times",
        ),
        (
            b"{\"time\":0,\"hits\":1}\n\n\n{\"time\":0,\"hits\":2}",
            "line 4, ",
        ),
        (
            b"[\n\n\n{\"time\":0,\"hits\":1},{\"time\":0,\"hits\":2}]",
            "line 4, ",
        ),
        (b"PK\x03\x04\x14\0", "save the sheet as CSV"),
        (b"\x1f\x8b\x08\0", "gunzip"),
        (
            b"name,city\nbob,rome\nann,oslo\n",
            "line 2: no row has both a time and a number",
        ),
        (
            b"one\ntwo\nthree\n",
            "line 1: a trace needs a time and a number",
        ),
    ];
    for (bytes, advice) in cases {
        let error = open(bytes, &Choices::default()).unwrap_err().to_string();
        assert!(error.contains(advice), "{error}");
    }
}

/// Every other read is interrupted, and the others return a few bytes.
struct Interrupted<'a> {
    file: Cursor<&'a [u8]>,
    is_due: bool,
}

impl Read for Interrupted<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        self.is_due = !self.is_due;
        if self.is_due {
            return Err(io::ErrorKind::Interrupted.into());
        }
        (&mut self.file).take(7).read(bytes)
    }
}

impl Seek for Interrupted<'_> {
    fn seek(&mut self, position: SeekFrom) -> io::Result<u64> {
        self.file.seek(position)
    }
}

#[test]
fn an_interrupted_read_is_repeated() {
    let table = hourly("time,requests\n", |hour, requests| {
        format!("2025-06-16 {hour:02}:00,{requests}")
    });
    let damaged = table.replace("1703", "-1703");
    let log = hourly("", |hour, _| format!("2025-06-16T{hour:02}:00:00Z GET /"));
    for text in [&table, &damaged, &log] {
        let source = Interrupted {
            file: Cursor::new(text.as_bytes()),
            is_due: false,
        };
        let mut file = TextFile::new(source).unwrap();
        let interrupted =
            quorate_recordings::open("load", &mut file, &Choices::default(), &mut |_| {});
        let expected = open(text.as_bytes(), &Choices::default());
        assert_eq!(format!("{interrupted:?}"), format!("{expected:?}"));
    }
    assert_eq!(counts(table.as_bytes(), &Choices::default()), HOURS);
}
