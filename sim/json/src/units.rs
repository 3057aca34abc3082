//! Refuses scaling settings that are in milliseconds instead of microseconds.
//!
//! Such a setting is valid, and a thousand times too short: a cooldown of five minutes would end before the next
//! decision. No fleet is scaled within a fraction of a second, so a shorter duration can only be in the wrong unit.
//!
//! Only call this for settings that a user passes. Stored scenarios and links must open with any duration.

use std::ops::Range;

use serde_json::Value;

use super::FieldError;

const SECOND: u64 = 1_000_000;
/// The fields that hold Unix time.
const DATES: [&str; 3] = ["from_micros", "to_micros", "utc_at_zero_micros"];
/// The years 2024 to 2039 in milliseconds. In microseconds, they are a few days of January 1970.
const YEARS_IN_MILLISECONDS: Range<u64> = 1_704_067_200_000..2_208_988_800_000;

/// Checks the unit of every field in `tree` whose name ends in `_micros`.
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
    Err(FieldError::here(format!(
        "{number} microseconds is {fault}; if you meant {unit}, write {}",
        number * factor
    )))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::check_units;

    #[test]
    fn an_error_has_the_path_and_the_right_value() {
        let wrong = [
            (
                json!({ "strategy": { "cooldown_micros": 300_000 } }),
                "strategy.cooldown_micros: 300000 microseconds is less than a second; if you meant milliseconds, \
                 write 300000000",
            ),
            (
                json!({ "checks": [{}, { "window_micros": 60 }] }),
                "checks[1].window_micros: 60 microseconds is less than a second; if you meant seconds, write 60000000",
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
