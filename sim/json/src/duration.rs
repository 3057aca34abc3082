//! Reads a duration that is written with its unit.

/// Reads a duration such as `400ms`, `1.5 s` or `6h5m`, and returns its microseconds.
pub fn duration(text: &str) -> Option<u64> {
    let (mut rest, mut total) = (text.trim(), 0_u64);
    loop {
        let (number, after) = rest.split_at(rest.find(char::is_alphabetic)?);
        let end = after.find(|next: char| !next.is_alphabetic());
        let (unit, after) = after.split_at(end.unwrap_or(after.len()));
        let micros = match unit {
            "us" | "µs" => 1,
            "ms" => 1_000,
            "s" | "sec" | "second" | "seconds" => 1_000_000,
            "m" | "min" | "minute" | "minutes" => 60_000_000,
            "h" | "hour" | "hours" => 3_600_000_000,
            "d" | "day" | "days" => 86_400_000_000,
            _ => return None,
        };
        total = total.checked_add(scaled(number, micros)?)?;
        if after.is_empty() {
            return Some(total);
        }
        rest = after;
    }
}

/// Multiplies a decimal number by `factor`. Returns `None` unless the result is a whole number.
pub fn scaled(number: &str, factor: u64) -> Option<u64> {
    let number = number.trim();
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits: u64 = format!("{whole}{fraction}").parse().ok()?;
    let divisor = 10_u64.checked_pow(fraction.len().try_into().ok()?)?;
    let product = digits.checked_mul(factor)?;
    product.is_multiple_of(divisor).then(|| product / divisor)
}
