//! Reads fields as numbers, durations and keywords. Each reader returns `None` for an absent field.

use quorate_base::Micros;

use super::{Fields, as_text};
use crate::quantity::millionths;
use crate::{CloudError, CloudFault, Quantity};

impl Fields<'_> {
    /// A decimal number or a Kubernetes quantity, in thousandths.
    pub(crate) fn milli(&mut self, name: &str) -> Result<Option<i64>, CloudError> {
        self.number(name, &|text| match text.parse::<Quantity>() {
            Ok(quantity) => Ok(quantity.milli),
            Err(error) => Err(CloudFault::Quantity {
                found: text.to_owned(),
                error,
            }),
        })
    }

    /// A whole number, which may be negative.
    pub(crate) fn signed(&mut self, name: &str) -> Result<Option<i64>, CloudError> {
        self.number(name, &|text| {
            text.parse()
                .map_err(|_| CloudFault::Policy(format!("`{text}` is not a whole number")))
        })
    }

    /// A whole number that is not negative.
    pub(crate) fn count(&mut self, name: &str) -> Result<Option<u32>, CloudError> {
        self.optional_integer(name, 0, i32::MAX.unsigned_abs())
    }

    /// A whole number of seconds.
    pub(crate) fn seconds(&mut self, name: &str) -> Result<Option<Micros>, CloudError> {
        Ok(self
            .count(name)?
            .map(|seconds| Micros::from_secs(seconds.into())))
    }

    /// A duration in Go's syntax, such as `1m30s`.
    pub(crate) fn duration(&mut self, name: &str) -> Result<Option<Micros>, CloudError> {
        let micros = self.number(name, &|text| {
            duration(text).ok_or_else(|| {
                CloudFault::Policy(format!("`{text}` is not a duration such as 90s or 1m30s"))
            })
        })?;
        Ok(micros.map(|micros| Micros(micros.unsigned_abs())))
    }

    /// `true` or `false`.
    pub(crate) fn flag(&mut self, name: &str) -> Result<Option<bool>, CloudError> {
        self.keyword(name, "true, false", &[true, false])
    }

    /// One of the comma-separated keywords in `allowed`, as the value at the same position in `values`.
    pub(crate) fn keyword<T: Copy>(
        &mut self,
        name: &str,
        allowed: &'static str,
        values: &[T],
    ) -> Result<Option<T>, CloudError> {
        Ok(self.position(name, allowed)?.map(|index| values[index]))
    }

    fn position(&mut self, name: &str, allowed: &'static str) -> Result<Option<usize>, CloudError> {
        self.number(name, &|text| {
            let index = allowed
                .split(", ")
                .position(|keyword| keyword.eq_ignore_ascii_case(text));
            index.ok_or_else(|| CloudFault::NotOneOf {
                found: text.to_owned(),
                allowed,
            })
        })
    }

    fn number<T>(
        &mut self,
        name: &str,
        parse: &dyn Fn(&str) -> Result<T, CloudFault>,
    ) -> Result<Option<T>, CloudError> {
        let Some(node) = self.take(name) else {
            return Ok(None);
        };
        let text = as_text(&self.path(name), node)?;
        parse(text)
            .map(Some)
            .map_err(|fault| self.error(name, node, fault))
    }
}

/// The duration in microseconds.
fn duration(mut text: &str) -> Option<i64> {
    if text == "0" {
        return Some(0);
    }
    let is_numeric = |c: char| c.is_ascii_digit() || c == '.';
    let mut total = 0_i64;
    loop {
        let (number, rest) = text.split_at(text.find(|c| !is_numeric(c))?);
        let (unit, rest) = rest.split_at(rest.find(is_numeric).unwrap_or(rest.len()));
        let (number, _) = millionths(number).ok()?;
        total = total.checked_add(match unit {
            "ms" => number / 1_000,
            "s" => number,
            "m" => number.checked_mul(60)?,
            "h" => number.checked_mul(3_600)?,
            _ => return None,
        })?;
        if rest.is_empty() {
            return Some(total);
        }
        text = rest;
    }
}
