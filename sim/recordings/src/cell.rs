//! A cell of a table, and what it may be.
//!
//! Whether a text is a number or a date is asked again and again while a table is understood, so it is found out
//! once.

use quorate_traces::time::{DateOrder, moment};

use super::choices::DecimalSign;
use super::{encoding, number};
use crate::rows::FieldFault;

/// A cell of the beginning of a table.
#[derive(Clone, Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each answers a question of its own, and several may hold"
)]
pub(crate) struct Cell {
    pub(crate) text: String,
    /// It is a number, with any decimal sign.
    pub(crate) is_number: bool,
    /// It has a date, and more than digits.
    pub(crate) is_date: bool,
    /// It has a time of day.
    pub(crate) is_clock: bool,
    /// Nothing was measured.
    pub(crate) is_absent: bool,
}

impl Cell {
    pub(crate) fn of(text: &str) -> Self {
        // Invalid bytes in a number are usually a no-break space, and one alone is a dash. The column must stay
        // numeric, so that it is refused with the cause, and no other column is taken for the load.
        if encoding::is_damaged(text) && (starts_with_digit(text) || text.chars().count() == 1) {
            return Self {
                text: text.to_owned(),
                ..Self::of(text.replace(char::REPLACEMENT_CHARACTER, " ").trim())
            };
        }
        let is_number = |sign| {
            // Milliseconds since 1970 are larger than any load.
            let read = number::read(text, sign);
            matches!(read, Ok(_) | Err(FieldFault::TooLarge(_)))
        };
        let moments = DateOrder::ALL.map(|order| moment::read(text, order));
        let mut moments = moments.iter().flatten();
        Self {
            text: text.to_owned(),
            is_number: !text.is_empty()
                && (is_number(DecimalSign::Point) || is_number(DecimalSign::Comma)),
            is_date: !text.bytes().all(|byte| byte.is_ascii_digit())
                && moments.clone().any(|moment| moment.day.is_some()),
            is_clock: moments.any(|moment| moment.clock.is_some()),
            is_absent: number::is_absent(text),
        }
    }

    /// Whether it is a text and nothing else.
    pub(crate) fn is_word(&self) -> bool {
        !(self.is_number || self.is_date || self.is_clock || self.is_absent)
    }
}

pub(crate) fn starts_with_digit(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_digit())
}
