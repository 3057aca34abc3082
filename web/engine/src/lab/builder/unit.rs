//! Exact conversion between the form's units and the scenario's microseconds and thousandths.

/// A unit of the form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Unit {
    pub name: &'static str,
    /// The scenario stores the value times ten to this power.
    pub decimals: usize,
}

pub(super) const COUNT: Unit = Unit::new("", 0);
pub(super) const MS: Unit = Unit::new("ms", 3);
pub(super) const SECONDS: Unit = Unit::new("s", 6);
pub(super) const PERCENT: Unit = Unit::new("%", 1);
pub(super) const RATE: Unit = Unit::new("per s", 3);
pub(super) const WHOLE_RATE: Unit = Unit::new("per s", 0);

impl Unit {
    const fn new(name: &'static str, decimals: usize) -> Self {
        Self { name, decimals }
    }

    /// Reads a decimal number. `None` if the text is not one, or is more precise than the scenario can store.
    pub(super) fn parse(self, text: &str) -> Option<u64> {
        let text = text.trim();
        // Some phones offer only a decimal comma. Before three digits, it could separate thousands instead.
        let at_comma = text.split_once(',').filter(|(_, rest)| rest.len() != 3);
        let (whole, fraction) = text.split_once('.').or(at_comma).unwrap_or((text, ""));
        let fraction = fraction.trim_end_matches('0');
        let decimals = self.decimals;
        let has_digit = text.bytes().any(|byte| byte.is_ascii_digit());
        let is_too_precise = fraction.len() > decimals;
        if is_too_precise || !has_digit {
            return None;
        }
        // Padding the fraction with zeros scales the value. The leading zero makes a sign such as `+1` invalid.
        format!("0{whole}{fraction:0<decimals$}").parse().ok()
    }

    /// Writes a value without trailing zeros: `0.5`.
    pub(super) fn number(self, value: u64) -> String {
        let digits = format!("{value:0width$}", width = self.decimals + 1);
        let (whole, fraction) = digits.split_at(digits.len() - self.decimals);
        match fraction.trim_end_matches('0') {
            "" => whole.to_owned(),
            fraction => format!("{whole}.{fraction}"),
        }
    }

    /// Writes a value with its unit: `0.5 ms`, `100%`.
    pub(super) fn quantity(self, value: u64) -> String {
        let space = if matches!(self, COUNT | PERCENT) {
            ""
        } else {
            " "
        };
        format!("{}{space}{}", self.number(value), self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_convert_exactly_in_both_directions() {
        for (unit, text, value) in [
            (MS, "0.5", 500),
            (MS, "300", 300_000),
            (SECONDS, "0", 0),
            (PERCENT, "12.5", 125),
            (COUNT, "70", 70),
        ] {
            assert_eq!(unit.parse(text), Some(value));
            assert_eq!(unit.number(value), text);
        }
        assert_eq!(PERCENT.parse(" .50 "), Some(5));
        assert_eq!(PERCENT.parse("1,5"), Some(15));
    }

    #[test]
    fn other_text_is_rejected() {
        let huge = "9".repeat(30);
        for text in ["", ".", "-1", "+1", "1,500", "1e3", "0.05", "1.2.3", &huge] {
            assert_eq!(PERCENT.parse(text), None, "{text}");
        }
    }
}
