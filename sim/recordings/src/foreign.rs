//! Files that are not read: what each appears to be, and how to convert it.

use super::cell::Cell;
use super::sample::Sample;

/// This many times in a row make a time axis.
const AXIS: usize = 6;

/// The advice for a file that starts with `head`.
pub(crate) fn of_head(head: &[u8]) -> Option<&'static str> {
    let start = &head[..head.len().min(1_024)];
    let text = String::from_utf8_lossy(start);
    Some(match start {
        [b'P', b'K', 3 | 5, ..] => {
            "this is a workbook or a ZIP archive; save the sheet as CSV (File > Save As > CSV UTF-8)"
        }
        [0xd0, 0xcf, 0x11, 0xe0, ..] => {
            "this is an XLS workbook; save the sheet as CSV (File > Save As)"
        }
        [0x1f, 0x8b, ..] => "this file is compressed; unpack it with gunzip",
        [0x28, 0xb5, 0x2f, 0xfd, ..] | [0xfd, b'7', b'z', ..] | [b'B', b'Z', b'h', ..] => {
            "this file is compressed; unpack it first"
        }
        [b'P', b'A', b'R', b'1', ..] => "this is a Parquet file; convert it to CSV",
        _ if text.contains("\0\0") => "this is a binary file; export the data as CSV",
        [0, ..] | [_, 0, ..] => {
            "this may be UTF-16 without a byte order mark; save the file as UTF-8"
        }
        [b'<', ..] if text.contains("<testResults") => {
            "this is a JMeter result in XML; run JMeter with -Jjmeter.save.saveservice.output_format=csv"
        }
        [b'<', b'?' | b'!' | b'h', ..] => "this is XML or HTML; export the data as CSV",
        _ if text.contains(" =>") && text.contains(" @[") => {
            "this is the text output of promtool; run `promtool query range` with `-o json`"
        }
        _ if text.starts_with("# HELP ") || text.starts_with("# TYPE ") => {
            "this is a scrape of Prometheus metrics; save the response of /api/v1/query_range instead"
        }
        _ if text.lines().any(|line| line.starts_with("apiVersion:")) => {
            "this is a Kubernetes manifest, not a load trace; use it as the policy"
        }
        _ => return None,
    })
}

/// The advice for a table whose times run along its first row.
pub(crate) fn of_table(sample: &Sample) -> Option<&'static str> {
    let [first, second, ..] = &sample.records[..] else {
        return None;
    };
    let is_time = |cell: &Cell| cell.is_date || cell.is_clock;
    let number = |cell: &Cell| cell.text.parse::<u32>().ok().map(u64::from);
    let counts_up =
        |[cell, next]: &[Cell; 2]| number(cell).is_some_and(|one| number(next) == Some(one + 1));
    let axis = first.last_chunk::<AXIS>()?;
    let is_axis =
        axis.iter().all(is_time) || axis.array_windows().all(counts_up) && !first[0].is_number;
    let has_times =
        super::names::is_time(&first[0].text) && second[0].is_number || second.iter().any(is_time);
    (is_axis && !has_times).then_some(
        "this table has one column per time step; transpose it so that each row has a time and its values",
    )
}
