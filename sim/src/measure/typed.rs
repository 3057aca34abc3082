//! Reads a number as people type it: with a decimal point or a decimal comma, and with separators of thousands.

/// The separators of thousands that never mark a fraction.
const SEPARATORS: [char; 5] = [' ', '\u{a0}', '\u{202f}', '\'', '’'];

/// The reason why a typed number was not read.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Refusal {
    Invalid,
    /// It stands for two valid values. This is the question to ask.
    Ambiguous(String),
}

/// Reads a number from zero to `max`, for a field of a page.
///
/// # Errors
///
/// Returns the message for the field, if the text is no such number or can mean two.
pub fn read_number(typed: &str, max: f64) -> Result<f64, String> {
    let parse = |text: &str| text.parse().ok().filter(|it| (0.0..=max).contains(it));
    read(typed.trim(), parse).map_err(|refusal| match refusal {
        Refusal::Invalid => format!("Type a number from 0 to {max}."),
        Refusal::Ambiguous(question) => format!("This number is ambiguous: {question}."),
    })
}

/// Reads a number that may have a unit. `parse` gets it without separators and with a decimal point, and returns its
/// value if that is valid. So `5.000` is five thousand where only whole numbers are valid, and `90,500` has a fraction
/// where thousands are too much.
pub(super) fn read<T: PartialEq>(
    typed: &str,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<T, Refusal> {
    let is_numeric =
        |next: char| next.is_ascii_digit() || ".,".contains(next) || SEPARATORS.contains(&next);
    let end = typed.find(|next| !is_numeric(next)).unwrap_or(typed.len());
    let number = typed[..end].trim_end();
    let reading = |point| {
        let text = plain(number, point)? + &typed[number.len()..];
        Some((parse(&text)?, text))
    };
    match (reading('.'), reading(',')) {
        (Some(english), Some(other)) if english.0 != other.0 && !is_english(number) => {
            let question = format!(
                "does “{typed}” mean {} or {}? Type one of those",
                short(&english.1),
                short(&other.1)
            );
            Err(Refusal::Ambiguous(question))
        }
        (Some((value, _)), _) | (None, Some((value, _))) => Ok(value),
        (None, None) => Err(Refusal::Invalid),
    }
}

/// Rewrites a number in which `point` marks the fraction, or returns `None` if it cannot be read in that way.
fn plain(number: &str, point: char) -> Option<String> {
    let (whole, fraction) = number.split_once(point).unwrap_or((number, ""));
    let groups: Vec<&str> = whole.split(|next: char| !next.is_ascii_digit()).collect();
    let (first, later) = groups.split_first()?;
    let is_grouped = (1..=3).contains(&first.len())
        && !first.starts_with('0')
        && later.iter().all(|group| group.len() == 3);
    let is_valid =
        (later.is_empty() || is_grouped) && fraction.bytes().all(|byte| byte.is_ascii_digit());
    let point = if fraction.is_empty() { "" } else { "." };
    is_valid.then(|| format!("{}{point}{fraction}", groups.concat()))
}

/// Returns whether Measure itself writes a number in this way. Stored descriptions have fractions such as `1.125`,
/// and messages have limits such as `10,000`.
fn is_english(number: &str) -> bool {
    number.ends_with(",000") || number.contains('.') && !number.ends_with('0')
}

/// Removes the zeros at the end of a fraction, after which the number has only one reading.
fn short(text: &str) -> String {
    let end = text.find(|next: char| !next.is_ascii_digit() && next != '.');
    let (number, unit) = text.split_at(end.unwrap_or(text.len()));
    if !number.contains('.') {
        return text.into();
    }
    format!(
        "{}{unit}",
        number.trim_end_matches('0').trim_end_matches('.')
    )
}

#[cfg(test)]
mod tests {
    use super::read_number;

    #[test]
    fn a_field_takes_either_decimal_sign_and_asks_if_both_fit() {
        for (typed, number) in [("100,5", 100.5), (" 100.5 ", 100.5), ("1.000,5", 1_000.5)] {
            assert_eq!(read_number(typed, 1e4), Ok(number), "{typed}");
        }
        let question = read_number("1,500", 1e4).unwrap_err();
        assert!(question.contains("1500 or 1.5"), "{question}");
        for typed in ["", "-1", "10001", "NaN", "1,2,3", "many"] {
            let message = "Type a number from 0 to 10000.".to_owned();
            assert_eq!(read_number(typed, 1e4), Err(message), "{typed}");
        }
    }
}
