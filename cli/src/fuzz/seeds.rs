//! A range of seeds on the command line: `0..1000`.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The seeds from `first` up to, and without, `end`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "(u64, u64)", into = "(u64, u64)")]
pub(crate) struct Seeds {
    pub(crate) first: u64,
    pub(crate) end: u64,
}

impl Seeds {
    /// The smallest range that contains both.
    pub(super) fn spanning(self, other: Self) -> Self {
        Self {
            first: self.first.min(other.first),
            end: self.end.max(other.end),
        }
    }
}

impl FromStr for Seeds {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected = || "expected a range of seeds such as 0..1000".to_owned();
        let (first, end) = text.split_once("..").ok_or_else(expected)?;
        let first = first.parse().map_err(|_| expected())?;
        let end = end.parse().map_err(|_| expected())?;
        Self::try_from((first, end))
    }
}

impl TryFrom<(u64, u64)> for Seeds {
    type Error = String;

    fn try_from((first, end): (u64, u64)) -> Result<Self, String> {
        if first >= end {
            return Err(format!(
                "the range {first}..{end} is empty; the end must be greater than the start"
            ));
        }
        Ok(Self { first, end })
    }
}

impl From<Seeds> for (u64, u64) {
    fn from(seeds: Seeds) -> Self {
        (seeds.first, seeds.end)
    }
}

impl fmt::Display for Seeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.first, self.end)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_has_two_ends_in_order() {
        assert_eq!("3..5".parse(), Ok(Seeds { first: 3, end: 5 }));
        for bad in ["", "3", "3..", "..5", "5..5", "6..5", "a..b", "3..=5"] {
            assert!(bad.parse::<Seeds>().is_err(), "{bad}");
        }
    }
}
