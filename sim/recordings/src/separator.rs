//! Finds what separates the cells of a table.
//!
//! Commas and spaces also occur within times and numbers. Split at its commas, `2025-03-03 00:05:00,000;2,264` is a
//! row with a time and the load 264. So rows alone do not decide: the separator must split the header too.

use std::cmp::Reverse;
use std::ops::Range;

use super::cell::{Cell, starts_with_digit};
use super::names;
use super::record::Splitting;
use super::sample::Sample;

/// Of two that fit equally well, the first is taken.
const SEPARATORS: &[u8] = b",;\t| ";
/// The separators that no time and no number contains.
const UNMISTAKABLE: [char; 3] = [';', '\t', '|'];
/// The most words of a time, as in `Mon Jun 16 08:00:00 PM UTC 2025`.
const MOST_WORDS: usize = 7;

/// How well a separator fits a table. The fields are compared in this order, and the greater fits better.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a criterion of its own"
)]
struct Fit {
    /// A title with commas can pass for a header, but it rarely names a time.
    splits_header_with_time: bool,
    /// No other separator is left in the middle of the values, as it is in `000;2`.
    splits_header_and_values: bool,
    /// It makes nine tenths of the rows that any separator makes. A preamble can add a few.
    makes_most_rows: bool,
    has_dates: bool,
    /// The cells of a typical row that start with a digit, but are no time and no number.
    torn_cells: Reverse<usize>,
    rows: usize,
}

/// Splits the first bytes of a file at the separator that fits best.
pub(crate) fn split(head: &[u8], is_whole: bool) -> Sample {
    let sample = |separator| split_at(head, is_whole, separator);
    // Excel understands this line, so some exports start with it.
    let first = head.split(|&byte| byte == b'\n').next().unwrap_or_default();
    if let Some(&[said @ 0..0x80, ..]) = first.trim_ascii().strip_prefix(b"sep=") {
        return sample(said);
    }
    let present = SEPARATORS
        .iter()
        .filter(|&sign| *sign == b',' || head.contains(sign));
    let samples: Vec<Sample> = present.copied().map(sample).collect();
    let most_rows = samples.iter().map(count_rows).max().unwrap_or(0);
    let best = samples
        .into_iter()
        .min_by_key(|sample| Reverse(fit(sample, most_rows)));
    best.expect("the comma is always tried")
}

fn split_at(head: &[u8], is_whole: bool, separator: u8) -> Sample {
    let split = |is_padded, spread_time| {
        Sample::of(
            head,
            is_whole,
            Splitting {
                separator,
                is_padded,
                spread_time,
            },
        )
    };
    let mut sample = split(false, None);
    if separator != b' ' {
        return sample;
    }
    let has_gap = |row: &[Cell]| row[..row.len() - 1].iter().any(|cell| cell.text.is_empty());
    if sample.rows().any(has_gap) {
        // Two spaces can also enclose a missing value. The rows then differ without them, or the header is too long.
        let padded = split(true, None);
        let has_header = padded
            .width()
            .is_some_and(|width| padded.header(width).1.is_some());
        if is_even(&padded) && (has_header || !is_even(&sample)) {
            sample = padded;
        }
    }
    match spread_time(&sample) {
        None => sample,
        columns => split(sample.splitting.is_padded, columns),
    }
}

/// Whether all rows have the same number of cells.
fn is_even(sample: &Sample) -> bool {
    sample
        .width()
        .is_some_and(|width| sample.rows().all(|row| row.len() == width))
}

/// The longest run of cells that is one time in the first rows of a table with spaces.
fn spread_time(sample: &Sample) -> Option<Range<usize>> {
    let width = sample.width()?;
    let rows: Vec<&[Cell]> = sample
        .rows()
        .filter(|row| row.len() == width)
        .take(20)
        .collect();
    let is_time = |cells: &[Cell]| {
        let words: Vec<&str> = cells.iter().map(|cell| &*cell.text).collect();
        // Without these conditions, small loads beside a time would pass for its hour or its date.
        cells.iter().any(|cell| cell.is_clock)
            && cells.iter().any(|cell| cell.is_date || cell.is_word())
            && !cells.iter().any(|cell| cell.is_absent)
            && Cell::of(&words.join(" ")).is_clock
    };
    let mut runs = (2..=MOST_WORDS.min(width - 1))
        .rev()
        .flat_map(|length| (0..=width - length).map(move |start| start..start + length));
    let run = runs.find(|run| rows.iter().all(|row| is_time(&row[run.clone()])))?;
    // A header with a name for every word says that they are columns, such as a date and a label.
    let names_every_word = sample
        .header(width)
        .1
        .is_some_and(|names| !names.contains(&String::new()));
    // The layout knows a date beside a time of day.
    let is_date_and_clock = run.len() == 2 && rows[0][run.start].is_date;
    let has_half_of_day = rows[0][run.clone()]
        .iter()
        .any(|cell| names::has_word(&cell.text, &["am", "pm"]));
    (has_half_of_day || !names_every_word && !is_date_and_clock).then_some(run)
}

fn count_rows(sample: &Sample) -> usize {
    // Split at spaces, a dash in a text looks like a missing value.
    let is_sure =
        |row: &[Cell]| sample.splitting.separator != b' ' || row.iter().any(|cell| cell.is_number);
    if sample.rows().any(is_sure) {
        sample.rows().count()
    } else {
        0
    }
}

fn fit(sample: &Sample, most_rows: usize) -> Fit {
    let rows = count_rows(sample);
    let Some(width) = sample.width().filter(|_| rows > 0 && 2 * rows >= most_rows) else {
        // If the times cannot be read, the user must learn that, and not get the pieces of another split.
        return Fit {
            splits_header_and_values: splits_every_line(sample),
            ..Fit::default()
        };
    };
    let is_cut = |cell: &Cell| starts_with_digit(&cell.text) && cell.text.contains(UNMISTAKABLE);
    let is_torn = |cell: &&Cell| starts_with_digit(&cell.text) && cell.is_word() || is_cut(cell);
    let cut_rows = sample.rows().filter(|row| row.iter().any(is_cut)).count();
    let torn = sample.rows().flatten().filter(is_torn).count();
    let header = sample.header(width).1;
    // Commas split `Time, UTC;Requests` too, but leave the real separator in a name.
    let header = header
        .filter(|names| cut_rows == 0 || !names.iter().any(|name| name.contains(UNMISTAKABLE)));
    Fit {
        splits_header_with_time: header.iter().flatten().any(|name| names::is_time(name)),
        splits_header_and_values: header.is_some() && 2 * cut_rows < rows,
        makes_most_rows: 10 * rows >= 9 * most_rows,
        has_dates: sample.has_dates,
        torn_cells: Reverse((torn + rows / 2) / rows),
        rows,
    }
}

/// Whether an unmistakable separator splits a first line of names, and most other lines into as many cells.
fn splits_every_line(sample: &Sample) -> bool {
    let Some((first, others)) = sample.records.split_first() else {
        return false;
    };
    let is_name = |cell: &Cell| !cell.text.contains(|next: char| next.is_ascii_digit());
    let alike = others
        .iter()
        .filter(|record| record.len() == first.len())
        .count();
    UNMISTAKABLE.contains(&sample.splitting.separator.into())
        && first.len() > 1
        && first.iter().all(is_name)
        && 2 * alike > others.len()
}
