//! One load, written with every combination of separator, decimal mark, spelling of time and columns.

use jiff::civil::{DateTime, date};
use quorate_base::Micros;
use quorate_recordings::{Choices, OpenError, Opened};

use crate::support::{answered, ask, open, opened, refusal, requests};

const SEPARATORS: [&str; 5] = [",", ";", "\t", "|", " "];
/// The load in hundredths, every half hour from `START` on. The rows pass noon.
const LOAD: [u64; 8] = [226, 310, 1_205, 99_950, 123_475, 4_000, 725, 15];
const START: DateTime = date(2025, 6, 16).at(10, 0, 0, 0);
const UNIX_START: u64 = 1_750_068_000;

/// The times that are not plain numbers, as formats of `strftime`. `@` stands for the separator.
const SPELLINGS: [&str; 14] = [
    "%Y-%m-%dT%H:%M:%SZ",
    "%Y-%m-%dT%H:%M:%S+00:00",
    "%Y-%m-%d %H:%M:%S",
    "%Y-%m-%d %H:%M:%S,000",
    "%Y-%m-%d %H:%M:%S.000 UTC",
    "%d.%m.%Y %H:%M",
    "%d.%m.%y, %H:%M",
    "%m/%d/%Y %-I:%M %p",
    "%d %b %Y, %-I:%M %p",
    "%b %d, %Y, %-I:%M %p",
    "%a %b %d %H:%M:%S UTC %Y",
    "%Y%m%d%H%M",
    "%Y-%m-%d@%H:%M",
    "%d.%m.%Y@%H:%M:%S,000",
];

/// The columns after the time. `errors` is another number, and `host` is a label.
const COLUMNS: [&[&str]; 4] = [
    &["requests"],
    &["requests", "host"],
    &["errors", "requests"],
    &["host", "errors", "requests"],
];

/// The times of all rows in each notation.
fn times(mark: &str) -> Vec<Vec<String>> {
    let rows = || 0..8_u8;
    let time = |row: u8| START + jiff::SignedDuration::from_mins(30 * i64::from(row));
    let spelled = |format| {
        rows()
            .map(|row| time(row).strftime(format).to_string())
            .collect()
    };
    let fraction = format!("{mark}000");
    let unix = |zeros: &str| {
        rows()
            .map(|row| format!("{}{zeros}", UNIX_START + 1_800 * u64::from(row)))
            .collect()
    };
    let day = |row: u8| format!("{:.6}", 45_824.0 + f64::from(20 + row) / 48.0).replace('.', mark);
    let mut all: Vec<Vec<String>> = SPELLINGS.map(spelled).into();
    all.extend(["", "000", "000000", "000000000"].map(unix));
    all.push(unix(&fraction));
    all.push(rows().map(day).collect());
    all
}

#[derive(Clone, Copy, Debug)]
struct Style {
    separator: &'static str,
    mark: &'static str,
    has_header: bool,
    /// Whether a cell that contains the separator is in quotes.
    has_quotes: bool,
}

impl Style {
    fn all() -> impl Iterator<Item = Self> {
        let marks = SEPARATORS
            .into_iter()
            .flat_map(|separator| [(separator, "."), (separator, ",")]);
        marks.flat_map(|(separator, mark)| {
            [(true, true), (true, false), (false, true), (false, false)].map(
                |(has_header, has_quotes)| Self {
                    separator,
                    mark,
                    has_header,
                    has_quotes,
                },
            )
        })
    }

    fn write(self, times: &[String], columns: &[&str]) -> String {
        let mut lines = Vec::new();
        if self.has_header {
            let time = if times[0].contains('@') {
                "date@time"
            } else {
                "time"
            };
            lines.push(self.line(time.split('@').chain(columns.iter().copied())));
        }
        for (time, load) in times.iter().zip(LOAD) {
            let requests = format!("{}{}{:02}", load / 100, self.mark, load % 100);
            let errors = format!("{}{}5", load % 7, self.mark);
            let cell = |name: &&str| match *name {
                "requests" => &*requests,
                "errors" => &*errors,
                _ => "web",
            };
            lines.push(self.line(time.split('@').chain(columns.iter().map(cell))));
        }
        lines.join("\n")
    }

    fn line<'a>(self, cells: impl Iterator<Item = &'a str>) -> String {
        let written = |cell: &str| {
            if self.has_quotes && cell.contains(self.separator) {
                format!("\"{cell}\"")
            } else {
                cell.to_owned()
            }
        };
        cells.map(written).collect::<Vec<_>>().join(self.separator)
    }
}

fn is_the_load(opened: &Opened) -> bool {
    let trace = &opened.trace;
    let counts = trace.rows().iter().map(|row| row.count_milli);
    trace.start() == START
        && trace.step() == Micros::from_secs(1_800)
        && counts.eq(LOAD.map(|load| 10 * load))
}

#[test]
fn every_table_gives_the_load_or_names_the_cause() {
    let mut faults = Vec::new();
    for style in Style::all() {
        for (times, columns) in times(style.mark)
            .iter()
            .flat_map(|times| COLUMNS.map(|columns| (times, columns)))
        {
            let text = style.write(times, columns);
            // Without quotes, commas within the cells make more cells. Only a header can show that.
            let is_torn = style.separator == ","
                && !style.has_quotes
                && (style.mark == "," || times[0].contains(','));
            if is_torn && !style.has_header {
                continue;
            }
            let result = open(text.as_bytes(), &Choices::default());
            let is_right = match &result {
                Ok(opened) => is_the_load(opened),
                Err(error) if is_torn => error.to_string().contains("in quotes"),
                // Without names, nothing says which number is the load.
                Err(OpenError::Unclear(question))
                    if !style.has_header && columns.contains(&"errors") =>
                {
                    let last = &question.answers[1].choice;
                    question.answers.len() == 3 && is_the_load(&answered(&text, &last.to_string()))
                }
                Err(_) => false,
            };
            if !is_right {
                let start: Vec<&str> = text.lines().take(2).collect();
                let result = result
                    .map(|opened| opened.form.to_string())
                    .map_err(|error| error.to_string());
                faults.push(format!("{start:?}: {result:?}"));
            }
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn commas_in_a_title_or_a_heading_do_not_decide() {
    let rows = "2025-06-16 10:00:00,000;2,5\n2025-06-16 10:01:00,000;31,25\n";
    for head in [
        "Time, UTC;Requests, all\n",
        "Shop, June, north\nZeit;Anfragen\n",
        "Shop, June, north\n",
    ] {
        assert_eq!(
            requests(&opened(&format!("{head}{rows}"))),
            [2, 31],
            "{head}"
        );
    }
}

#[test]
fn spaces_may_align_the_columns_or_enclose_a_missing_value() {
    for text in [
        "time     errors  requests\n08:00         3         5\n   \n08:01        14       600\n",
        "time errors requests\n08:00  3  5\n08:01  4  600\n",
        "time errors requests\n08:00  5\n08:01 4 600\n",
        "time errors requests\n08:00  5\n08:01  600\n",
        "Mon Jun  9 23:59:00 UTC 2025 5\nTue Jun 10 00:00:00 UTC 2025 600\n",
    ] {
        assert_eq!(requests(&opened(text)), [5, 600], "{text}");
    }
}

#[test]
fn semicolons_in_a_column_do_not_decide() {
    let text = "time,requests,ids\n1750068000,5,1;2;3\n1750068060,6,4;5;6\n";
    assert_eq!(requests(&opened(text)), [5, 6]);
}

#[test]
fn a_table_with_unknown_times_is_not_split_another_way() {
    let said = refusal(
        "time;requests\n2025-06-16 10:00:00,000 XYZ;2,5\n2025-06-16 10:01:00,000 XYZ;3,5\n",
    );
    assert!(said.contains("2025-06-16 10:00:00,000 XYZ"), "{said}");
}

#[test]
fn german_numbers_between_commas_are_not_taken_for_english_ones() {
    let table = |day: &str, values: &[&str]| -> String {
        let row = |(minute, value)| format!("{day} 10:0{minute},{value}\n");
        values.iter().enumerate().map(row).collect()
    };
    let decimals = table("2025-06-16", &["\"2,264\"", "\"3,100\""]);
    assert_eq!(requests(&answered(&decimals, "--decimal comma")), [2, 3]);
    assert_eq!(
        requests(&answered(&decimals, "--decimal point")),
        [2_264, 3_100]
    );
    // A stored scenario was recorded without the question.
    assert_eq!(
        quorate_recordings::parse("load", &decimals)
            .unwrap()
            .peak_milli(),
        3_100_000
    );
    for thousands in [
        table(
            "2025-06-16",
            &["849", "1.234", "1.301", "1.422", "1.377", "1.105"],
        ),
        table("16.06.2025", &["1.234", "1.301"]),
    ] {
        assert!(
            ask(&thousands)
                .what
                .contains("`1.234` has an ambiguous separator")
        );
    }
    assert_eq!(
        requests(&opened(&table("2025-06-16", &["849", "\"1,234\""]))),
        [849, 1_234]
    );
    assert_eq!(
        requests(&opened(&table("2025-06-16", &["1.234", "2.301"]))),
        [1, 2]
    );
}
