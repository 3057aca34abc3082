//! Tag values as JSON. Numbers pass as text, so that no digit is lost to floating point.

use std::borrow::Cow;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use quorate_node::Micros;
use quorate_replica::keyspace::{Number, Scalar, TagValue};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::value::RawValue;

use crate::limits::{LIST_ITEMS, VALUE_BYTES};

const EXPECTED: &str = "expected a string, a number, a boolean, {\"time\": TEXT}, {\"bytes\": BASE64}, \
                        {\"decimal\": TEXT}, or a flat list of those";
const EXPECTED_NUMBER: &str = "a number's whole part must fit in 64 bits, and rounding it to 18 places \
                               must not change that part or give zero; scale it, or use a string";
const EXPECTED_DECIMAL: &str = "a decimal's digits must fit in 64 bits, with at most 18 after the point; \
                                round it, or use a string";
const EXPECTED_TIME: &str = "expected a time such as 2027-01-02T03:04:05.678901Z, from 1970 on";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Value(pub(crate) TagValue);

struct Item<'a>(&'a Scalar);

/// The scalars for which JSON has no type.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
enum Typed {
    Time(String),
    Bytes(String),
    Decimal(String),
}

impl Value {
    /// Its size as the store counts it, and the number of its items.
    pub(crate) fn size(&self) -> (usize, usize) {
        match &self.0 {
            TagValue::One(Scalar::Text(text)) => (text.len(), 0),
            TagValue::One(Scalar::Bytes(bytes)) => (bytes.len(), 0),
            TagValue::One(_) => (self.0.to_bytes().len(), 0),
            TagValue::List(items) => (self.0.to_bytes().len(), items.len()),
        }
    }

    fn parse(json: &str) -> Result<Self, String> {
        let value = Self(if json.starts_with('[') {
            let items: Vec<&RawValue> = serde_json::from_str(json).map_err(|_| EXPECTED)?;
            TagValue::List(
                items
                    .iter()
                    .map(|item| scalar(item.get()))
                    .collect::<Result<_, _>>()?,
            )
        } else {
            TagValue::One(scalar(json)?)
        });
        match value.size() {
            (bytes, _) if bytes > VALUE_BYTES => Err(format!(
                "the value has {bytes} bytes, and the limit is {VALUE_BYTES}"
            )),
            (_, items) if items > LIST_ITEMS => Err(format!(
                "the list has {items} items, and the limit is {LIST_ITEMS}"
            )),
            _ => Ok(value),
        }
    }
}

fn scalar(json: &str) -> Result<Scalar, &'static str> {
    match json.as_bytes() {
        [b'"', ..] => serde_json::from_str(json)
            .map(Scalar::Text)
            .map_err(|_| "the string is not valid Unicode"),
        b"true" | b"false" => Ok(Scalar::Boolean(json == "true")),
        [b'-' | b'0'..=b'9', ..] => rounded(json).map(Scalar::Number).ok_or(EXPECTED_NUMBER),
        _ => match serde_json::from_str(json).map_err(|_| EXPECTED)? {
            Typed::Decimal(text) => exact(&text).map(Scalar::Number).ok_or(EXPECTED_DECIMAL),
            Typed::Bytes(text) => STANDARD
                .decode(text)
                .map(Scalar::Bytes)
                .map_err(|_| "expected base64 with padding"),
            Typed::Time(text) => time(&text).map(Scalar::Time).ok_or(EXPECTED_TIME),
        },
    }
}

fn exact(text: &str) -> Option<Number> {
    without_exponent(text)?.parse().ok()
}

/// Rounds a JSON number to the most places that fit, with halves away from zero.
fn rounded(json: &str) -> Option<Number> {
    let text = without_exponent(json)?;
    if let Ok(number) = text.parse() {
        return Some(number);
    }
    let (whole, fraction) = text.split_once('.')?;
    let sign = if whole.starts_with('-') { -1 } else { 1 };
    let (coefficient, scale) = (0..=Number::SCALE_MAX).rev().find_map(|scale| {
        let (kept, dropped) = fraction.split_at_checked(scale.into())?;
        let truncated: i64 = format!("{whole}{kept}").parse().ok()?;
        Some((
            truncated.checked_add(sign * i64::from(dropped >= "5"))?,
            scale,
        ))
    })?;
    let keeps_whole = whole.parse() == Ok(coefficient / 10_i64.pow(scale.into()));
    Number::new(coefficient, scale)
        .ok()
        .filter(|_| keeps_whole && coefficient != 0)
}

fn without_exponent(text: &str) -> Option<Cow<'_, str>> {
    let Some((mantissa, exponent)) = text.split_once(['e', 'E']) else {
        return Some(text.into());
    };
    let exponent = isize::from(exponent.parse::<i8>().ok()?);
    let (sign, unsigned) = mantissa.split_at(mantissa.starts_with('-').into());
    let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let zeros = "0".repeat(exponent.unsigned_abs() + 1);
    let digits = format!("{zeros}{whole}{fraction}{zeros}");
    let (before, after) =
        digits.split_at_checked((zeros.len() + whole.len()).checked_add_signed(exponent)?)?;
    (!whole.is_empty()).then(|| format!("{sign}{before}.{after}").into())
}

/// A Rust program can store a time after the year 9999. That is written as `@` and its microseconds.
fn time(text: &str) -> Option<Micros> {
    if let Some(micros) = text.strip_prefix('@') {
        return micros.parse().ok().map(Micros);
    }
    let nanos = u128::try_from(text.parse::<Timestamp>().ok()?.as_nanosecond()).ok()?;
    ((nanos + 500) / 1_000).try_into().ok().map(Micros)
}

impl<'de> Deserialize<'de> for Value {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::parse(<&RawValue>::deserialize(deserializer)?.get()).map_err(de::Error::custom)
    }
}

impl Serialize for Value {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.0 {
            TagValue::One(scalar) => Item(scalar).serialize(serializer),
            TagValue::List(items) => serializer.collect_seq(items.iter().map(Item)),
        }
    }
}

impl Serialize for Item<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Scalar::Boolean(value) => value.serialize(serializer),
            Scalar::Text(text) => text.serialize(serializer),
            Scalar::Number(number) => RawValue::from_string(number.to_string())
                .map_err(ser::Error::custom)?
                .serialize(serializer),
            Scalar::Bytes(bytes) => Typed::Bytes(STANDARD.encode(bytes)).serialize(serializer),
            Scalar::Time(Micros(micros)) => {
                let time = i64::try_from(*micros)
                    .ok()
                    .and_then(|micros| Timestamp::from_microsecond(micros).ok());
                Typed::Time(time.map_or_else(|| format!("@{micros}"), |time| time.to_string()))
                    .serialize(serializer)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::json::write;

    #[test]
    fn a_value_returns_as_exactly_as_it_fits_or_is_refused() {
        for json in [
            "-9223372036854775808",
            "0.000000000000000001",
            "[]",
            r#"{"time":"@18446744073709551615"}"#,
        ] {
            assert_eq!(write(&Value::parse(json).unwrap()), json);
        }
        for (json, plain) in [
            ("0.0003333333333333333", "0.000333333333333333"),
            ("-1.2345678901234567e-5", "-0.000012345678901235"),
            ("5e-19", "0.000000000000000001"),
            ("0.0999999999999999999999", "0.1"),
            ("7.00000000000000000001", "7"),
            ("9.2233720368547758079", "9.22337203685477581"),
            ("123456.1234567890123449999", "123456.1234567890123"),
            ("-9223372036854775808.4", "-9223372036854775808"),
            (
                r#"{"time":"2027-01-01T00:00:00.000000499Z"}"#,
                r#"{"time":"2027-01-01T00:00:00Z"}"#,
            ),
            (
                r#"{"time":"2027-01-01T00:00:00.9999995Z"}"#,
                r#"{"time":"2027-01-01T00:00:01Z"}"#,
            ),
            ("1e-7", "0.0000001"),
            ("-1.25E+3", "-1250"),
            (r#"{"decimal":"1.50"}"#, "1.5"),
        ] {
            assert_eq!(write(&Value::parse(json).unwrap()), plain);
        }
        for json in [
            "1e19",
            "1e-19",
            "1e999",
            "[[]]",
            "[null]",
            "{}",
            r#"{"decimal":"e1"}"#,
            r#"{"time":"1969-12-31T23:59:59Z"}"#,
            "-4.9e-19",
            "0.9999999999999999999",
            "9223372036854775806.5",
            "9223372036854775807.5",
            r#"{"decimal":"0.0003333333333333333"}"#,
            r#""\ud800""#,
        ] {
            assert!(Value::parse(json).is_err(), "{json}");
        }
    }
}
