//! Tag values as JSON. Numbers pass as text, so that no digit is lost to floating point.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use quorate_crdt::keyspace::{Number, Scalar, TagValue};
use quorate_node::Micros;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::value::RawValue;

use crate::limits::{LIST_ITEMS, VALUE_BYTES};

const EXPECTED: &str = "expected a string, a number, a boolean, {\"time\": TEXT}, {\"bytes\": BASE64}, \
                        {\"decimal\": TEXT}, or a flat list of those";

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
        [b'"', ..] => serde_json::from_str(json).map(Scalar::Text).map_err(|_| "the string is not valid Unicode"),
        b"true" | b"false" => Ok(Scalar::Boolean(json == "true")),
        [b'-' | b'0'..=b'9', ..] => number(json),
        _ => match serde_json::from_str(json).map_err(|_| EXPECTED)? {
            Typed::Decimal(text) => number(&text),
            Typed::Bytes(text) => STANDARD.decode(text).map(Scalar::Bytes).map_err(|_| "expected base64 with padding"),
            Typed::Time(text) => time(&text).map(Scalar::Time).ok_or("expected a time such as 2027-01-02T03:04:05.678901Z, from 1970 on, in whole microseconds"),
        },
    }
}

fn number(text: &str) -> Result<Scalar, &'static str> {
    let number = match text.split_once(['e', 'E']) {
        None => text.parse::<Number>().ok(),
        Some((mantissa, exponent)) => {
            without_exponent(mantissa, exponent).and_then(|text| text.parse().ok())
        }
    };
    number.map(Scalar::Number).ok_or("a number's digits must fit in 64 bits, with at most 18 after the point; round it, or use a string")
}

fn without_exponent(mantissa: &str, exponent: &str) -> Option<String> {
    let exponent = isize::from(exponent.parse::<i8>().ok()?);
    let (sign, unsigned) = mantissa.split_at(mantissa.starts_with('-').into());
    let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let zeros = "0".repeat(exponent.unsigned_abs() + 1);
    let digits = format!("{zeros}{whole}{fraction}{zeros}");
    let (before, after) =
        digits.split_at_checked((zeros.len() + whole.len()).checked_add_signed(exponent)?)?;
    (!whole.is_empty()).then(|| format!("{sign}{before}.{after}"))
}

/// A Rust program can store a time after the year 9999. That is written as `@` and its microseconds.
fn time(text: &str) -> Option<Micros> {
    if let Some(micros) = text.strip_prefix('@') {
        return micros.parse().ok().map(Micros);
    }
    let time = text
        .parse::<Timestamp>()
        .ok()
        .filter(|time| time.subsec_nanosecond() % 1_000 == 0)?;
    time.as_microsecond().try_into().ok().map(Micros)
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
    fn a_value_returns_exactly_or_is_refused() {
        for json in [
            "-9223372036854775808",
            "0.000000000000000001",
            "[]",
            r#"{"time":"@18446744073709551615"}"#,
        ] {
            assert_eq!(write(&Value::parse(json).unwrap()), json);
        }
        for (json, plain) in [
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
            r#"{"time":"2027-01-01T00:00:00.0000001Z"}"#,
            r#""\ud800""#,
        ] {
            assert!(Value::parse(json).is_err(), "{json}");
        }
    }
}
