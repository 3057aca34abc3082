//! Numbers as spreadsheets and dashboards write them: `1,234.5`, `1.234,5`, `1.21K req/s`, `250m`.
//!
//! A point before three digits may begin the decimals or end the thousands. The column tells which,
//! as long as one of its numbers can be read in one way only.

use std::fmt::Write as _;

use super::choices::{Answer, Choice, DecimalSign, Question};
use super::{encoding, names};
use crate::rows::{FieldFault, count_milli, cut};

/// Fewer numbers can all have three decimals by chance.
const FEW_NUMBERS: usize = 5;

/// The words before the unit of a rate.
const PER: [&str; 4] = ["per", "pro", "por", "par"];
/// Requests or queries per unit of time, and the seconds of that unit.
const ABBREVIATIONS: [(&str, u64); 6] = [
    ("rps", 1),
    ("qps", 1),
    ("rpm", 60),
    ("qpm", 60),
    ("rph", 3_600),
    ("qph", 3_600),
];

/// What a column has shown about its decimal sign.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Signs {
    point: bool,
    comma: bool,
    /// The first number that may be either, shown by its sign and what it is.
    open: Option<(DecimalSign, [u16; 2])>,
    /// How many numbers may be either.
    open_count: usize,
    /// A whole number of three digits, as it occurs beside numbers whose sign parts the thousands.
    has_hundreds: bool,
}

impl Signs {
    /// Learns from a cell.
    pub(crate) fn see(&mut self, text: &str) {
        let number = &text[..length(text)];
        let (Some(last), signs) = (number.rfind(['.', ',']), number.matches(['.', ',']).count())
        else {
            self.has_hundreds |= number.len() == 3;
            return;
        };
        let (before, after) = (&number[..last], &number[last + 1..]);
        let is_point = number.as_bytes()[last] == b'.';
        let other = if is_point { ',' } else { '.' };
        let is_three = after.len() == 3 && after.bytes().all(|byte| byte.is_ascii_digit());
        // Several equal signs part thousands; one that is not before three digits begins the decimals.
        let is_decimal = if before.contains(other) || !is_three || signs == 1 && !is_group(before) {
            true
        } else if signs > 1 {
            false
        } else {
            let whole = before.trim_start_matches(['+', '-']).parse().unwrap_or(0);
            let sign = if is_point {
                DecimalSign::Point
            } else {
                DecimalSign::Comma
            };
            self.open
                .get_or_insert((sign, [whole, after.parse().unwrap_or(0)]));
            self.open_count += 1;
            return;
        };
        if is_decimal == is_point {
            self.point = true;
        } else {
            self.comma = true;
        }
    }

    /// Whether a number could be read in one way only.
    pub(crate) fn are_clear(self) -> bool {
        self.point || self.comma
    }

    /// Whether the numbers that may be either are plausible in English notation. Those beside `849` are thousands,
    /// so `1,234` is plausible only there, and `1.234` only elsewhere.
    pub(crate) fn look_english(self) -> bool {
        match self.open {
            Some((DecimalSign::Comma, _)) => self.has_hundreds,
            _ => !self.has_hundreds || self.open_count < FEW_NUMBERS,
        }
    }

    /// The decimal sign of the column. If its numbers leave that open, it is the point if `is_english`.
    pub(crate) fn decide(self, is_english: bool) -> Result<DecimalSign, Question> {
        match (self.point, self.comma, self.open) {
            (false, true, _) => Ok(DecimalSign::Comma),
            (false, false, Some((sign, [whole, rest]))) if !is_english => {
                let mark = if sign == DecimalSign::Point { '.' } else { ',' };
                let is_decimal = |wanted| if sign == wanted { '.' } else { ',' };
                let answer = |wanted| Answer {
                    choice: Choice::Decimal(wanted),
                    means: match is_decimal(wanted) {
                        '.' => format!("decimal number {whole}.{rest:03}"),
                        _ => format!("whole number {whole}{rest:03}"),
                    },
                };
                Err(Question {
                    what: format!("`{whole}{mark}{rest:03}` has an ambiguous separator"),
                    answers: [DecimalSign::Point, DecimalSign::Comma].map(answer).into(),
                })
            }
            _ => Ok(DecimalSign::Point),
        }
    }
}

/// Whether these are the first digits of a number with thousands apart: one to three, the first not zero.
fn is_group(text: &str) -> bool {
    let digits = text.trim_start_matches(['+', '-']);
    (1..=3).contains(&digits.len()) && !digits.starts_with('0')
}

/// The length of the number at the beginning of a text.
fn length(text: &str) -> usize {
    let belongs = |(at, next): (usize, char)| {
        let before = text[..at].chars().next_back();
        let digit_follows =
            || text[at + next.len_utf8()..].starts_with(|next: char| next.is_ascii_digit());
        match next {
            '0'..='9' | '.' | ',' => true,
            '+' | '-' => at == 0 || matches!(before, Some('e' | 'E')),
            'e' | 'E' => {
                at > 0
                    && text[at + 1..]
                        .trim_start_matches(['+', '-'])
                        .starts_with(|next: char| next.is_ascii_digit())
            }
            ' ' | '\u{a0}' | '\u{202f}' | '\'' | '’' | '_' => at > 0 && digit_follows(),
            _ => false,
        }
    };
    text.char_indices()
        .find(|&each| !belongs(each))
        .map_or(text.len(), |(end, _)| end)
}

/// What a cell without a number holds: nothing was measured.
pub(crate) fn is_absent(text: &str) -> bool {
    let text = text.trim_start_matches(['+', '-']);
    if [
        "#DIV/0!", "#N/A", "#VALUE!", "#REF!", "#NUM!", "#NAME?", "#NULL!",
    ]
    .contains(&text)
    {
        return true;
    }
    [
        "",
        "nan",
        "inf",
        "infinity",
        "null",
        "none",
        "n/a",
        "na",
        "#n/a",
        "\\n",
        "undefined",
        "–",
        "—",
    ]
    .iter()
    .any(|absent| text.eq_ignore_ascii_case(absent))
}

/// A cell of at most twelve digits in thousandths: most are nothing else.
pub(crate) fn whole(cell: &[u8]) -> Option<u64> {
    let digit = |number: u64, &byte: &u8| {
        byte.is_ascii_digit()
            .then(|| 10 * number + u64::from(byte - b'0'))
    };
    if !(1..=12).contains(&cell.len()) {
        return None;
    }
    let number = cell.iter().try_fold(0, digit)?;
    Some(1_000 * number)
}

/// A cell in thousandths, and the unit behind it.
pub(crate) fn read(text: &str, decimal: DecimalSign) -> Result<(u64, &str), FieldFault> {
    read_scaled(text, decimal, 0)
}

/// Like [`read`], for a column whose numbers are multiplied by ten to `scale`. A cell's own multiplier replaces that.
pub(crate) fn read_scaled(
    text: &str,
    decimal: DecimalSign,
    scale: i32,
) -> Result<(u64, &str), FieldFault> {
    let is_plain =
        |byte: u8| byte.is_ascii_digit() || byte == b'.' && decimal == DecimalSign::Point;
    if scale == 0 && text.bytes().all(is_plain) {
        return count_milli(text).map(|milli| (milli, ""));
    }
    let (number, rest) = text.split_at(length(text));
    let not_a_number = || FieldFault::NotANumber(cut(text));
    let (power, factor, unit) = multiple(rest.trim());
    let power = if (power, factor) == (0, 1) {
        scale
    } else {
        power
    };
    // An invalid byte can hide a multiplier, or the other digits.
    if unit.contains(|next: char| next.is_ascii_digit()) || encoding::is_damaged(unit) {
        return Err(not_a_number());
    }
    let mut plain = String::with_capacity(number.len() + 3);
    let sign = if decimal == DecimalSign::Point {
        '.'
    } else {
        ','
    };
    let mut digits = 0;
    let mut groups = false;
    let mut in_fraction = false;
    for next in number.chars() {
        match next {
            '0'..='9' => digits += 1,
            _ if next == sign => in_fraction = true,
            'e' | 'E' | '+' | '-' => {}
            // Thousands are apart by one sign before each three digits, before the decimals.
            _ if in_fraction || digits == 0 || digits > 3 || groups && digits != 3 => {
                return Err(not_a_number());
            }
            _ => {
                (digits, groups) = (0, true);
                continue;
            }
        }
        if next == sign {
            if groups && digits != 3 {
                return Err(not_a_number());
            }
            groups = false;
            plain.push('.');
        } else {
            plain.push(next);
        }
    }
    if groups && digits != 3 {
        return Err(not_a_number());
    }
    if power != 0 {
        if plain.contains(['e', 'E']) {
            return Err(not_a_number());
        }
        let _ = write!(plain, "e{power}");
    }
    let milli = count_milli(&plain).map_err(|fault| match fault {
        FieldFault::NotANumber(_) => not_a_number(),
        FieldFault::Negative(_) => FieldFault::Negative(cut(text)),
        _ => FieldFault::TooLarge(cut(text)),
    })?;
    let milli = milli
        .checked_mul(factor)
        .filter(|&milli| milli <= quorate_traces::MAX_COUNT_MILLI);
    Ok((milli.ok_or_else(|| FieldFault::TooLarge(cut(text)))?, unit))
}

/// Names of multiples, each with a power of ten and a factor.
const MULTIPLES: [(&str, i32, u64); 13] = [
    ("Mil", 6, 1),
    ("Bil", 9, 1),
    ("Tri", 12, 1),
    ("mio", 6, 1),
    ("Mio", 6, 1),
    ("Ki", 0, 1 << 10),
    ("Mi", 0, 1 << 20),
    ("Gi", 0, 1 << 30),
    ("K", 3, 1),
    ("k", 3, 1),
    ("M", 6, 1),
    ("G", 9, 1),
    ("T", 12, 1),
];

/// What a unit begins with: a power of ten, a power of two, and what is left of it.
fn multiple(unit: &str) -> (i32, u64, &str) {
    if unit == "m" {
        return (-3, 1, "");
    }
    for (name, power, factor) in MULTIPLES {
        if let Some(rest) = unit.strip_prefix(name)
            && (rest.is_empty() || rest.starts_with([' ', 'B', 'b']))
        {
            return (power, factor, rest.trim_start());
        }
    }
    (0, 1, unit)
}

/// How many seconds the numbers are for, if a name or a unit says that they are rates: `req/s`,
/// `requests per minute`, `rpm`, `Anfragen pro Sekunde`. A note may follow, as in `requests/s (prod)`.
pub(crate) fn seconds_of_rate(name: &str) -> Option<u64> {
    let name = name.to_ascii_lowercase();
    let before_note = |start: &str| name.split_once(start).map(|(before, _)| before);
    let shortened = [" (", " [", " - "].into_iter().filter_map(before_note);
    [name.as_str()]
        .into_iter()
        .chain(shortened)
        .find_map(rate_at_end)
}

/// How many seconds the numbers are probably for, if any part of a name suggests a rate: `reqPerSec`, `rpm_avg`,
/// `rate5m`. That proves nothing: `rpm_downloads` is a count.
pub(crate) fn seconds_of_possible_rate(name: &str) -> Option<u64> {
    // The end of a name says what its values are, as in Artillery's `rps.count`.
    if name.to_ascii_lowercase().ends_with("count") {
        return None;
    }
    let words = names::words(name);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let unit_at = |start: usize| match words[start..] {
        ["req" | "reqs" | "requests", unit @ ("s" | "sec"), ..] => seconds_of_unit(unit),
        [per, unit, ..] if PER.contains(&per) => seconds_of_unit(unit),
        [word, ..] => seconds_of_word(word.trim_end_matches(|it: char| it.is_ascii_digit())),
        [] => None,
    };
    let lowercase = name.to_ascii_lowercase();
    let mut ends = lowercase.match_indices([' ', '_', '-', '.', ':', ',', '(', '[']);
    let is_rate = |word: &&str| {
        let word = word.trim_end_matches(|it: char| it.is_ascii_digit());
        ["rate", "irate", "throughput", "durchsatz"].contains(&word)
    };
    // A unit comes first, because `rate_per_minute` has both.
    ends.find_map(|(end, _)| rate_at_end(&lowercase[..end]))
        .or_else(|| (0..words.len()).find_map(unit_at))
        .or_else(|| words.iter().any(is_rate).then_some(1))
}

/// The seconds of a rate that is one word, perhaps with a prefix: `avgrps`, `persec`.
fn seconds_of_word(word: &str) -> Option<u64> {
    let abbreviated = ABBREVIATIONS.iter().find(|(it, _)| word.ends_with(it));
    // With a single letter, `perm` and `pers` would be rates.
    let unit = word.rsplit_once("per").map(|(_, unit)| unit);
    let spelled = || seconds_of_unit(unit.filter(|unit| unit.len() > 1)?);
    abbreviated.map(|&(_, seconds)| seconds).or_else(spelled)
}

fn rate_at_end(name: &str) -> Option<u64> {
    let name = name.trim_end_matches([')', ']', ' ', '.']);
    let rest = name.trim_end_matches(char::is_alphabetic);
    let unit = &name[rest.len()..];
    let before = rest.trim_end_matches([' ', '_', '-']);
    let word_before = before.rsplit(|it: char| !it.is_alphabetic()).next();
    let is_per = before.ends_with('/') || word_before.is_some_and(|word| PER.contains(&word));
    match unit {
        "rps" | "qps" | "tps" | "reqps" | "ops" => Some(1),
        "rpm" => Some(60),
        _ => seconds_of_unit(unit).filter(|_| is_per),
    }
}

fn seconds_of_unit(unit: &str) -> Option<u64> {
    match unit {
        "s" | "sec" | "secs" | "second" | "sek" | "sekunde" | "seg" | "segundo" | "seconde" => {
            Some(1)
        }
        "m" | "min" | "minute" | "minuto" => Some(60),
        "h" | "hour" | "std" | "stunde" | "hora" | "heure" => Some(3_600),
        "d" | "day" | "tag" | "dia" | "día" | "jour" => Some(86_400),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::{DecimalSign, Signs, is_absent, read, seconds_of_rate, whole};

    fn decided(separator: u8, cells: &[&str]) -> Option<DecimalSign> {
        let mut signs = Signs::default();
        for cell in cells {
            signs.see(cell);
        }
        signs.decide(separator == b',' && signs.look_english()).ok()
    }

    #[test]
    fn a_column_tells_its_decimal_sign() {
        let (point, comma) = (Some(DecimalSign::Point), Some(DecimalSign::Comma));
        assert_eq!(decided(b';', &["363", "519,6"]), comma);
        assert_eq!(decided(b';', &["1.279", "514,4"]), comma);
        assert_eq!(decided(b',', &["1,249", "525.6"]), point);
        assert_eq!(decided(b'\t', &["1,249", "0.531"]), point);
        assert_eq!(decided(b';', &["1.234.567"]), comma);
        assert_eq!(decided(b';', &["0.531"]), point);
        assert_eq!(decided(b',', &["1.234"]), point);
        assert_eq!(decided(b';', &["1234"]), point);
        assert_eq!(decided(b';', &["849", "1.234"]), None);
        let mut signs = Signs::default();
        signs.see("1.034");
        let question = signs
            .decide(false)
            .expect_err("it may be either")
            .to_string();
        assert_eq!(
            question,
            "`1.034` has an ambiguous separator; choose one of\n  \
             --decimal point    (decimal number 1.034)\n  --decimal comma    (whole number 1034)"
        );
    }

    #[test]
    fn numbers_with_thousands_and_units() {
        let cases = [
            ("12", DecimalSign::Point, 12_000, ""),
            ("1,588.4", DecimalSign::Point, 1_588_400, ""),
            ("1.588,4", DecimalSign::Comma, 1_588_400, ""),
            ("1 588,4", DecimalSign::Comma, 1_588_400, ""),
            ("1'234'567", DecimalSign::Point, 1_234_567_000, ""),
            ("5.6e1", DecimalSign::Point, 56_000, ""),
            ("366 req/s", DecimalSign::Point, 366_000, "req/s"),
            ("1.21K req/s", DecimalSign::Point, 1_210_000, "req/s"),
            ("1.2345 Mil", DecimalSign::Point, 1_234_500_000, ""),
            ("250m", DecimalSign::Point, 250, ""),
            ("2Ki", DecimalSign::Point, 2_048_000, ""),
            ("75 %", DecimalSign::Point, 75_000, "%"),
        ];
        for (text, decimal, milli, unit) in cases {
            assert_eq!(read(text, decimal), Ok((milli, unit)), "{text}");
        }
        for text in [
            "1,5", "12,34", "1,2345", "1.5,000", "many", "1 2", "0x10", ",",
        ] {
            assert!(read(text, DecimalSign::Point).is_err(), "{text}");
        }
        assert_eq!(
            [whole(b"12"), whole(b""), whole(b"1.5"), whole(b"-1")],
            [Some(12_000), None, None, None]
        );
        assert!(is_absent("NaN") && is_absent("") && is_absent("-") && !is_absent("0"));
    }

    #[test]
    fn names_say_rates() {
        let cases = [
            ("requests/s", Some(1)),
            ("Requests per second", Some(1)),
            ("req/s", Some(1)),
            ("Load (req/min)", Some(60)),
            ("rpm", Some(60)),
            ("(1/h)", Some(3_600)),
            ("requests", None),
            ("percent", None),
            ("value", None),
            ("GET /orders", None),
            ("requests_per_second", Some(1)),
            ("super", None),
        ];
        for (name, seconds) in cases {
            assert_eq!(seconds_of_rate(name), seconds, "{name}");
        }
    }
}
