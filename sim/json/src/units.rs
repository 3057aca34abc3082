//! The units of scaling settings. A field whose name ends in `_micros` holds microseconds, or text with a unit.
//!
//! A number in milliseconds is valid, and a thousand times too short: a cooldown of five minutes would end before the
//! next decision. Few fleets are scaled within a fraction of a second, so such a duration needs its unit.
//!
//! Only check the numbers of settings that a user passes. Stored scenarios and links must open with any duration.

use std::ops::Range;

use serde_json::Value;

use super::{FieldError, duration};

const SECOND: u64 = 1_000_000;
/// The longest duration that JavaScript represents exactly: 285 years.
const LONGEST: u64 = (1 << 53) - 1;
const EXAMPLES: &str = r#""500ms" or "30m""#;
/// The fields that hold Unix time.
const DATES: [&str; 3] = ["from_micros", "to_micros", "utc_at_zero_micros"];
/// The years 2024 to 2039 in milliseconds. In microseconds, they are a few days of January 1970.
const YEARS_IN_MILLISECONDS: Range<u64> = 1_704_067_200_000..2_208_988_800_000;

/// Replaces the text in every field of `tree` whose name ends in `_micros` with its number of microseconds.
///
/// # Errors
///
/// Fails if such a text is no duration with a unit.
pub fn read_durations(tree: &mut Value) -> Result<(), FieldError> {
    match tree {
        Value::Object(fields) => fields.iter_mut().try_for_each(|(name, value)| {
            let read = match value.as_str() {
                Some(text) if name.ends_with("_micros") => {
                    read_duration(text).map(|micros| *value = micros.into())
                }
                _ => read_durations(value),
            };
            read.map_err(|error| error.within(name))
        }),
        Value::Array(items) => items.iter_mut().enumerate().try_for_each(|(index, item)| {
            read_durations(item).map_err(|error| error.within(&format!("[{index}]")))
        }),
        _ => Ok(()),
    }
}

/// Returns the microseconds of one duration, as [`read_durations`] does.
///
/// # Errors
///
/// Fails in the same cases. The error has no path.
pub fn read_duration(text: &str) -> Result<u64, FieldError> {
    let what = match duration(text) {
        Some(micros @ ..=LONGEST) => return Ok(micros),
        Some(_) => "the duration is longer than 285 years".into(),
        None => format!(
            "expected a number of microseconds, or a duration with its unit (us, ms, s, m, h or d), such as {EXAMPLES}"
        ),
    };
    Err(FieldError::here(what))
}

/// Checks the unit of every number in a field whose name ends in `_micros`. Call it before [`read_durations`].
///
/// # Errors
///
/// Fails for a duration between zero and one second, and for a date in milliseconds. The error has the right value.
pub fn check_units(tree: &Value) -> Result<(), FieldError> {
    match tree {
        Value::Object(fields) => fields.iter().try_for_each(|(name, value)| {
            let checked = match value.as_u64() {
                Some(number) => check_unit(name, number),
                None => check_units(value),
            };
            checked.map_err(|error| error.within(name))
        }),
        Value::Array(items) => items.iter().enumerate().try_for_each(|(index, item)| {
            check_units(item).map_err(|error| error.within(&format!("[{index}]")))
        }),
        _ => Ok(()),
    }
}

/// Checks the unit of one field, as [`check_units`] does.
///
/// # Errors
///
/// Fails in the same cases. The error has no path.
pub fn check_unit(name: &str, number: u64) -> Result<(), FieldError> {
    let (fault, unit, factor) = match number {
        _ if !name.ends_with("_micros") => return Ok(()),
        1..1_000 => ("less than a second", "seconds", SECOND),
        1_000..SECOND => ("less than a second", "milliseconds", 1_000),
        _ if DATES.contains(&name) && YEARS_IN_MILLISECONDS.contains(&number) => {
            ("a date in 1970", "milliseconds", 1_000)
        }
        _ => return Ok(()),
    };
    let other_way = if number < SECOND {
        format!("give a duration with its unit, such as {EXAMPLES}, or ")
    } else {
        String::new()
    };
    Err(FieldError::here(format!(
        "{number} microseconds is {fault}; {other_way}if you meant {unit}, write {}",
        number * factor
    )))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{check_units, read_durations};

    #[test]
    fn text_with_a_unit_becomes_microseconds_at_any_depth() {
        let mut tree = json!({
            "a_micros": "500ms",
            "sensors": { "delay_micros": "1.5 s", "name": "30m" },
            "checks": [{ "window_micros": "1h30m" }, { "window_micros": 7 }],
        });
        assert_eq!(read_durations(&mut tree), Ok(()));
        let expected = json!({
            "a_micros": 500_000,
            "sensors": { "delay_micros": 1_500_000, "name": "30m" },
            "checks": [{ "window_micros": 5_400_000_000_u64 }, { "window_micros": 7 }],
        });
        assert_eq!(tree, expected);
    }

    #[test]
    fn other_text_is_refused_with_its_path() {
        for text in [
            "", "30", "m", "-5s", "5M", "0.5us", "1e3s", "5m30", "200000d",
        ] {
            let mut tree = json!({ "checks": [{ "window_micros": text }] });
            let error = read_durations(&mut tree).unwrap_err();
            assert_eq!(error.path, "checks[0].window_micros", "{text}");
        }
    }

    #[test]
    fn an_error_has_the_path_and_the_right_value() {
        let wrong = [
            (
                json!({ "strategy": { "cooldown_micros": 300_000 } }),
                "strategy.cooldown_micros: 300000 microseconds is less than a second; give a duration with its unit, \
                 such as \"500ms\" or \"30m\", or if you meant milliseconds, write 300000000",
            ),
            (
                json!({ "checks": [{}, { "window_micros": 60 }] }),
                "checks[1].window_micros: 60 microseconds is less than a second; give a duration with its unit, \
                 such as \"500ms\" or \"30m\", or if you meant seconds, write 60000000",
            ),
            (
                json!({ "to_micros": 1_800_000_000_000_u64 }),
                "to_micros: 1800000000000 microseconds is a date in 1970; if you meant milliseconds, write \
                 1800000000000000",
            ),
        ];
        for (tree, message) in wrong {
            assert_eq!(check_units(&tree).unwrap_err().to_string(), message);
        }
    }

    #[test]
    fn zero_a_second_and_other_fields_pass() {
        let tree = json!({
            "a_micros": 0,
            "b_micros": 1_000_000,
            "hold_micros": 1_800_000_000_000_u64,
            "to_micros": 1_800_000_000_000_000_u64,
            "cpu_up": 800,
        });
        assert_eq!(check_units(&tree), Ok(()));
    }
}
