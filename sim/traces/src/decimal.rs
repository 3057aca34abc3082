//! Decimal text to fixed-point integers, exactly.
//!
//! Going through a double would be shorter and would make the load depend on how a platform
//! rounds. Here every digit is looked at, and the last place is rounded half up.

/// Why a text is not a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NumberFault {
    /// It is not written as one.
    NotANumber,
    /// It is below zero.
    Negative,
    /// It is beyond the range.
    TooLarge,
}

/// Exponents beyond this are no measured numbers.
const MAX_EXPONENT: i64 = 400;

/// A decimal number as it is written, without an exponent or a suffix.
#[derive(Debug)]
pub struct Decimal<'a> {
    /// Whether it starts with a minus sign.
    pub is_negative: bool,
    whole: &'a str,
    fraction: &'a str,
}

impl<'a> Decimal<'a> {
    /// Splits `text` into the number that it starts with and the rest.
    pub fn split(text: &'a str) -> Option<(Self, &'a str)> {
        let digits =
            |text: &'a str| text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
        let (whole, rest) = digits(text.trim_prefix(['+', '-']));
        let (fraction, rest) = rest.strip_prefix('.').map_or(("", rest), digits);
        let number = Self {
            is_negative: text.starts_with('-'),
            whole,
            fraction,
        };
        let has_digits = !whole.is_empty() || !fraction.is_empty();
        (has_digits && !rest.starts_with('.')).then_some((number, rest))
    }

    /// The value of each digit, from left to right.
    pub fn digits(&self) -> impl DoubleEndedIterator<Item = u8> {
        let bytes = self.whole.bytes().chain(self.fraction.bytes());
        bytes.map(|digit| digit - b'0')
    }

    /// How many digits stand before the point after multiplying by `10^power`. Negative if zeros come first.
    pub fn point(&self, power: i64) -> i64 {
        i64::try_from(self.whole.len()).map_or(i64::MAX, |length| length.saturating_add(power))
    }
}

/// Takes `count` digits, padded with zeros, as an integer. `None` on overflow.
pub fn take_digits(digits: &mut impl Iterator<Item = u8>, count: i64) -> Option<u64> {
    (0..count).try_fold(0_u64, |value, _| {
        let digit = digits.next().unwrap_or(0);
        value.checked_mul(10)?.checked_add(u64::from(digit))
    })
}

/// `text` times `10^places`, rounded half up: `12`, `+0.5`, `3.2e-5`.
pub fn fixed_point(text: &str, places: u8) -> Result<u64, NumberFault> {
    let (number, rest) = Decimal::split(text).ok_or(NumberFault::NotANumber)?;
    let exponent = match rest.strip_prefix(['e', 'E']) {
        Some(exponent) => parse_exponent(exponent)?,
        None if rest.is_empty() => 0,
        None => return Err(NumberFault::NotANumber),
    };
    if number.is_negative && number.digits().any(|digit| digit != 0) {
        return Err(NumberFault::Negative);
    }
    let kept = number.point(exponent + i64::from(places));
    let mut digits = number.digits();
    let value = take_digits(&mut digits, kept).ok_or(NumberFault::TooLarge)?;
    // With fewer than zero digits kept, the first digit is not the one after the last kept.
    let rounds_up = kept >= 0 && digits.next().is_some_and(|digit| digit >= 5);
    value
        .checked_add(u64::from(rounds_up))
        .ok_or(NumberFault::TooLarge)
}

fn parse_exponent(text: &str) -> Result<i64, NumberFault> {
    text.parse()
        .ok()
        .filter(|exponent: &i64| (-MAX_EXPONENT..=MAX_EXPONENT).contains(exponent))
        .ok_or(NumberFault::NotANumber)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimal_text_becomes_thousandths() {
        let cases = [
            ("0", 0),
            ("12", 12_000),
            ("94.0", 94_000),
            ("33.5573", 33_557),
            ("0.33399999999999996", 334),
            ("0.0004", 0),
            ("0.0005", 1),
            (".5", 500),
            ("5.", 5_000),
            ("+1.5", 1_500),
            ("-0.0", 0),
            ("1e3", 1_000_000),
            ("2.5E-1", 250),
            ("3.2e-05", 0),
            ("9e-4", 1),
            ("9e-5", 0),
            ("0e400", 0),
            ("18446744073709551.615", u64::MAX),
        ];
        for (text, milli) in cases {
            assert_eq!(fixed_point(text, 3), Ok(milli), "{text}");
        }
    }

    #[test]
    fn what_is_not_a_number_says_why() {
        for text in [
            "",
            "-",
            ".",
            "1 2",
            "1,5",
            "0x10",
            "nan",
            "inf",
            "1e",
            "1e999",
            "1.2.3",
            "٣",
            "1e-9223372036854775808",
        ] {
            assert_eq!(fixed_point(text, 3), Err(NumberFault::NotANumber), "{text}");
        }
        assert_eq!(fixed_point("-0.1", 3), Err(NumberFault::Negative));
        assert_eq!(
            fixed_point("18446744073709551.6155", 3),
            Err(NumberFault::TooLarge)
        );
        assert_eq!(fixed_point("1e300", 3), Err(NumberFault::TooLarge));
    }
}
