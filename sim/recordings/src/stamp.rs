//! Finds the timestamp in a line of free text.

use std::borrow::Cow;
use std::ops::Range;

use quorate_traces::time::{Clock, DateOrder, Instant};

use super::time::{TimeForm, is_unix_time};

/// How a log writes its timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stamp {
    /// A date and a time of day.
    Dated,
    /// `Jun 16 08:00:00`, as in syslog. It is read as a date in 1970.
    Yearless,
    /// Unix time, in seconds or a finer unit.
    Unix,
}

impl Stamp {
    /// The most reliable comes first.
    pub(crate) const ALL: [Self; 3] = [Self::Dated, Self::Yearless, Self::Unix];

    /// The first timestamp of this kind in `line`: its text, and its time with dates in `order`.
    pub(crate) fn find(
        self,
        line: &str,
        order: DateOrder,
    ) -> Option<(Cow<'_, str>, (Clock, Instant))> {
        // Where the current word and the three before it start.
        let mut starts = [0; 4];
        for word in words(line) {
            starts = [word.start, starts[0], starts[1], starts[2]];
            let text = &line[word.clone()];
            let found = match self {
                Self::Unix if is_unix_time(text) => read(text.into(), TimeForm::unix(text)),
                Self::Dated if has_clock(text) => dated(line, starts, word.end, order),
                Self::Yearless if has_clock(text) => {
                    let text = format!("{} 1970", &line[starts[2]..word.end]);
                    let has_month = text.starts_with(char::is_alphabetic);
                    read(text.into(), TimeForm::Text(order)).filter(|_| has_month)
                }
                _ => None,
            };
            if found.is_some() {
                return found;
            }
        }
        None
    }
}

/// Where the words of a line are.
pub(crate) fn words(line: &str) -> impl Iterator<Item = Range<usize>> {
    let is_delimiter = |byte: &u8| *byte <= b' ' || b"\"'(),;<=>[]|".contains(byte);
    let mut next = 0;
    line.as_bytes().split(is_delimiter).filter_map(move |word| {
        let mut range = next..next + word.len();
        // A terminal color code ends in `m`, with no space before the word.
        let digits = word.iter().take_while(|byte| byte.is_ascii_digit()).count();
        if word.get(digits) == Some(&b'm') && line[..next].ends_with(['[', ';']) {
            range.start += digits + 1;
        }
        next = range.end + 1;
        (!range.is_empty()).then_some(range)
    })
}

/// Extends a time of day that stops at `end` to the words around it that make it a date.
fn dated(
    line: &str,
    starts: [usize; 4],
    end: usize,
    order: DateOrder,
) -> Option<(Cow<'_, str>, (Clock, Instant))> {
    let rest = &line[end..];
    let mut ends = [None, None, Some(end)];
    let suffixes = words(rest)
        .take(2)
        .take_while(|word| is_suffix(&rest[word.clone()]));
    for (count, word) in suffixes.enumerate() {
        ends[1 - count] = Some(end + word.end);
    }
    // Three words before two, since `Jun 2025` is a date even without its day.
    [0, 1, 3, 2].into_iter().find_map(|before| {
        ends.into_iter().flatten().find_map(|end| {
            let text = &line[starts[before]..end];
            let is_key = |key: &str| key.chars().all(char::is_alphabetic);
            let keyed = text.split_once(':').filter(|(key, _)| is_key(key));
            let text = keyed.map_or(text, |(_, value)| value);
            let text = if text.contains('\t') {
                text.replace('\t', " ").into()
            } else {
                text.into()
            };
            read(text, TimeForm::Text(order))
        })
    })
}

fn read(text: Cow<'_, str>, form: TimeForm) -> Option<(Cow<'_, str>, (Clock, Instant))> {
    form.read(&text, None).map(|time| (text, time))
}

fn has_clock(word: &str) -> bool {
    let is_clock =
        |part: &[u8]| matches!(part, [b'0'..=b'9', b':', b'0'..=b'5', b'0'..=b'9', b':']);
    word.as_bytes().windows(5).any(is_clock)
}

/// Whether a word after a time of day may be its UTC offset, its year, its zone, or AM or PM.
fn is_suffix(word: &str) -> bool {
    matches!(
        word.as_bytes(),
        [b'+' | b'-', b'0' | b'1', _, _, _, ..]
            | [b'1', b'9', _, _]
            | [b'2', b'0', _, _]
            | [_, b'M' | b'm']
            | [.., b'S' | b'D' | b'E' | b'M', b'T']
            | b"UTC"
    )
}
