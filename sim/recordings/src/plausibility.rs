//! Checks that every reading passes, whatever the format of its file.
//!
//! A reading that is probably wrong becomes a question, and each answer settles it. One that is only unusual gets a
//! note.

use quorate_base::Micros;

use super::choices::{Answer, Choice, Choices, Meaning, Question, TimeUnit};
use super::form::span;
use super::spacing::Spacing;
use super::time::YEARS;
use super::{Found, Opened, Origin, cpu, names, number};
use crate::rows::Combine;

/// The question to ask if the values do not look like a load.
pub(crate) fn of_values(found: &Found, spacing: Spacing, choices: &Choices) -> Option<Question> {
    if choices.numbers.is_some() {
        return None;
    }
    let answer = |meaning, means: &str| Answer {
        choice: Choice::Numbers(meaning),
        means: means.into(),
    };
    let name = found.name.split('{').next().unwrap_or_default();
    let is_irregular = matches!(spacing, Spacing::Irregular(_));
    // CPU usage is a level, whatever its query calls it.
    let is_cpu = choices.is_cpu() || cpu::is_usage(name);
    let is_counted = found.meaning() == Meaning::Counts && !is_cpu;
    let counts = || answer(Meaning::Counts, "the values are counts for each row");
    let mut question = match names::other_quantity(name) {
        Some(quantity) if choices.column.is_none() => Question {
            what: format!("`{name}` looks like {quantity}, not a load"),
            answers: vec![answer(found.meaning(), "replay it as the load anyway")],
        },
        // Read as counts, rates in rows of five minutes would be 300 times too low.
        _ if is_counted && let Some(seconds) = number::seconds_of_possible_rate(name) => {
            let rates = match seconds {
                1 => "the values are rates per second".into(),
                _ => format!(
                    "the values are rates per {}",
                    span(Micros::from_secs(seconds))
                ),
            };
            Question {
                what: format!(
                    "`{name}` may be a rate, but does not end with a unit such as `/s` or `/min`"
                ),
                answers: vec![answer(Meaning::Rates, &rates), counts()],
            }
        }
        // Read as counts, each row would have all requests since the program started.
        _ if is_counted && names::is_counter(name) && found.content.looks_cumulative() => {
            Question {
                what: format!("`{name}` looks like a cumulative counter"),
                answers: vec![
                    answer(Meaning::Increases, "the load is its increase"),
                    counts(),
                ],
            }
        }
        _ if is_irregular && found.meaning() == Meaning::Counts => Question {
            what: "the rows have no regular step".into(),
            answers: vec![
                answer(Meaning::Counts, "the values are counts: add them up"),
                answer(Meaning::Rates, "the values are rates: average them"),
            ],
        },
        _ => return None,
    };
    if found.origin == Origin::Table {
        question.answers.push(Answer::events());
    }
    Some(question)
}

/// Checks times that count from the start in a column whose `name` gives no unit. They were read as seconds.
pub(crate) fn of_unit(name: &str, opened: &mut Opened, choices: &Choices) -> Result<(), Question> {
    let step = opened.trace.step().as_secs();
    let is_numbering = step == 1 && !(name.is_empty() || name == "t" || names::is_time(name));
    let is_milliseconds = step > 0 && step.is_multiple_of(1_000);
    let what = format!(
        "the times in {} have no date and no unit",
        opened.form.times
    );
    if choices.strict && (is_numbering || is_milliseconds) {
        let answer = |unit: TimeUnit| Answer {
            choice: Choice::Times(unit),
            means: format!("one row every {}", span(unit.times(step))),
        };
        let units = if is_numbering {
            &TimeUnit::ALL[2..]
        } else {
            &TimeUnit::ALL[..3]
        };
        let answers = units.iter().copied().map(answer).collect();
        return Err(Question { what, answers });
    }
    opened.notes.push(format!(
        "{what}, and were read as seconds. Set another unit with --times"
    ));
    Ok(())
}

/// Notes what is unusual about a finished reading.
pub(crate) fn annotate(opened: &mut Opened, choices: &Choices) {
    let Opened {
        trace,
        report,
        notes,
        form,
        ..
    } = opened;
    let (rows, gaps) = (trace.rows().len() as u64, trace.gaps());
    let step = span(trace.step());
    // Times without a date start in 1970.
    let years =
        [trace.start(), trace.date_time(trace.last().offset)].map(jiff::civil::DateTime::year);
    if years[0] != 1970 && !years.iter().all(|year| YEARS.contains(year)) {
        let [first, last] = years;
        notes.push(format!(
            "the times run from the year {first} to {last}. Check {}",
            form.times
        ));
    }
    if 4 * gaps.missing_rows > rows {
        notes.push(format!(
            "{} of {} steps of {step} have no row. The longest gap lasts {}",
            gaps.missing_rows,
            gaps.missing_rows + rows,
            span(gaps.longest)
        ));
    }
    if 10 * gaps.early_rows > rows {
        notes.push(format!(
            "{} of {rows} rows come sooner than the step of {step}, but each counts as a full step. \
             Export the data at one resolution",
            gaps.early_rows
        ));
    }
    // Pods come and go.
    if choices.series.combine == Combine::Sum && !choices.is_cpu() && 2 * report.partial > rows {
        notes.push(
            "most timestamps lack some of the series, so the sum may be too low. \
             Export the series with a common step"
                .into(),
        );
    }
    let idle = trace
        .rows()
        .iter()
        .filter(|row| row.count_milli == 0)
        .count() as u64;
    if 10 * idle > 9 * rows {
        notes.push(format!("the load is zero in {idle} of {rows} steps"));
    }
}
