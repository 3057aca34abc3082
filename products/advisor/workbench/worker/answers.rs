//! The choices on how to read a file, in the form that the settings and links hold.
//!
//! An answer is a command-line option. The name of a column or a series comes from the file, so it is hashed.

use quorate_base::codec::hash;
use quorate_recordings::{Choice, DateOrder, DecimalSign, Meaning, TimeUnit};
use quorate_traces::LoadUnit;

use crate::source::Part;

pub fn written(choice: &Choice) -> String {
    let text = choice.to_string();
    match choice {
        Choice::Column(_) | Choice::Series { .. } => {
            format!("{} #{:016x}", option(&text), hash(text.as_bytes()))
        }
        _ => text,
    }
}

/// Returns `None` for a hashed answer, which only the file's own question can resolve.
pub fn parsed(answer: &str) -> Option<Choice> {
    use TimeUnit::{Days, Hours, Microseconds, Milliseconds, Minutes, Seconds};
    let meanings = [
        Meaning::Counts,
        Meaning::Rates,
        Meaning::Increases,
        Meaning::Events,
    ];
    let orders = [
        DateOrder::DayFirst,
        DateOrder::MonthFirst,
        DateOrder::YearFirst,
    ];
    LoadUnit::ALL
        .iter()
        .copied()
        .map(Choice::Unit)
        .chain([Choice::Sum])
        .chain(meanings.map(Choice::Numbers))
        .chain(orders.map(Choice::Dates))
        .chain([DecimalSign::Point, DecimalSign::Comma].map(Choice::Decimal))
        .chain([Microseconds, Milliseconds, Seconds, Minutes, Hours, Days].map(Choice::Times))
        .find(|choice| written(choice) == answer)
}

/// The part with one more choice, which replaces an earlier one of its kind. Series can be narrowed repeatedly.
pub fn with(part: &Part, choice: &Choice) -> Part {
    let (mut part, answer) = (part.clone(), written(choice));
    if !matches!(choice, Choice::Series { .. }) {
        part.answers
            .retain(|earlier| option(earlier) != option(&answer));
    }
    part.answers.push(answer);
    part
}

fn option(answer: &str) -> &str {
    answer.split_once(' ').map_or(answer, |(option, _)| option)
}
