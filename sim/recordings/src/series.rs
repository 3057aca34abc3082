//! One load out of several series: the one that was chosen, or their sum.

use quorate_traces::time::Instant;
use quorate_traces::{MAX_COUNT_MILLI, Sums};

use super::choices::{Answer, Choice, Choices, Meaning, OpenError, Question};
use super::encoding::{NOT_UTF_8, is_damaged};
use super::spacing::Spacing;
use crate::rows::{Combine, Content, FieldFault, ReadReport, TraceError};

/// So many are named when there are several.
const MOST_NAMED: usize = 10;

/// The labels of a series: names and values.
pub(crate) type Labels = Vec<(String, String)>;

/// The places of the series that are read: one, or all that fit if they are to be added.
pub(crate) fn choose(all: &[(String, Labels)], choices: &Choices) -> Result<Vec<usize>, OpenError> {
    check_encoding(all, choices)?;
    let fits = |(_, labels): &(String, Labels)| {
        let mut wanted = choices.series.labels.iter();
        wanted.all(|label| labels.contains(label))
    };
    let mut chosen: Vec<usize> = (0..all.len()).filter(|&place| fits(&all[place])).collect();
    // cAdvisor also reports each pod as a whole, which would count its containers twice.
    let is_container = |&place: &usize| {
        let mut labels = all[place].1.iter();
        labels.any(|(name, value)| name == "container" && !value.is_empty() && value != "POD")
    };
    if choices.is_cpu() && chosen.iter().any(is_container) {
        chosen.retain(is_container);
    }
    match (chosen.len(), choices.series.combine) {
        (0, _) => Err(TraceError::NoSeries { series: all.len() }.into()),
        (1, _) | (_, Combine::Sum) => Ok(chosen),
        (series, Combine::Single) if choices.takes_first => {
            let names = chosen.iter().map(|&place| all[place].0.clone());
            let first = names.take(MOST_NAMED).collect();
            Err(TraceError::SeveralSeries { series, first }.into())
        }
        (_, Combine::Single) => Err(question(all, &chosen).into()),
    }
}

/// Refuses to choose a series by a label that invalid bytes may hide, or make equal to another.
pub(crate) fn check_encoding(all: &[(String, Labels)], choices: &Choices) -> Result<(), OpenError> {
    let mut wanted = choices.series.labels.iter();
    let mut labels = all.iter().flat_map(|(_, labels)| labels);
    if let Some((name, value)) = wanted.find(|(name, value)| !name.is_ascii() || !value.is_ascii())
        && labels.any(|(name, value)| is_damaged(name) || is_damaged(value))
    {
        return Err(super::refused(&format!(
            "`{name}={value}` cannot be looked up{NOT_UTF_8}"
        )));
    }
    Ok(())
}

/// Asks for one of these series.
fn question(all: &[(String, Labels)], chosen: &[usize]) -> Question {
    let is_alone = |label: &&(String, String)| {
        let having = chosen.iter().filter(|&&place| all[place].1.contains(label));
        having.count() == 1
    };
    let answer = |&place: &usize| {
        let (name, labels) = &all[place];
        let (label, value) = labels.iter().find(is_alone)?;
        Some(Answer {
            choice: Choice::Series {
                label: label.clone(),
                value: value.clone(),
            },
            means: name.clone(),
        })
    };
    let mut answers: Vec<Answer> = chosen.iter().filter_map(answer).take(MOST_NAMED).collect();
    answers.push(Answer {
        choice: Choice::Sum,
        means: format!("sum of all {}", chosen.len()),
    });
    let name = |place: &usize| all[*place].0.as_str();
    let names: Vec<&str> = chosen.iter().take(MOST_NAMED).map(name).collect();
    let more = if chosen.len() > MOST_NAMED {
        " …"
    } else {
        ""
    };
    Question {
        what: format!("{} series match: {}{more}", chosen.len(), names.join(", ")),
        answers,
    }
}

/// The sum of several series, time by time.
pub(crate) fn sum(several: Vec<Content>, choices: &Choices) -> Result<Content, TraceError> {
    let (mut sums, mut parts) = (Sums::new(), Sums::new());
    let mut report = ReadReport::default();
    let mut clock = None;
    let count = several.len();
    // Counters restart one by one, which their sum would hide.
    let are_counters =
        choices.numbers == Some(Meaning::Increases) && choices.series.combine == Combine::Sum;
    for content in several {
        let mut content = content.ascending();
        if are_counters {
            content.take_increases(!matches!(Spacing::of(&content.rows), Spacing::Irregular(_)));
        }
        add(&mut report, content.report);
        let Some((kind, start)) = content.start else {
            continue;
        };
        clock.get_or_insert(kind);
        for row in content.rows {
            let Instant(time) = start.later(row.offset);
            let sum = sums.entry(time).or_default();
            *sum = sum.saturating_add(row.count_milli);
            *parts.entry(time).or_default() += 1;
        }
    }
    let mut rows = Content::new(choices.limits, choices.bad_rows);
    for (time, sum) in sums {
        let line = 1;
        if rows.is_full() {
            let limit = choices.limits.rows;
            return Err(TraceError::TooManyRows { line, limit });
        }
        let clock = clock.expect("a time has a clock");
        let fault = if sum > MAX_COUNT_MILLI {
            Err(FieldFault::TooLarge((sum / 1_000).to_string()))
        } else {
            rows.push((clock, Instant(time)), "", sum)
        };
        fault.map_err(|fault| TraceError::Sample {
            line,
            series: format!("sum of {count}"),
            fault,
        })?;
    }
    let is_partial = |&&series: &&u64| series < count as u64;
    report.partial += parts.values().filter(is_partial).count() as u64;
    rows.report = report;
    rows.has_increases = are_counters;
    Ok(rows)
}

/// Adds the rows that one report left out to another.
pub(crate) fn add(report: &mut ReadReport, of_one: ReadReport) {
    report.repeats += of_one.repeats;
    report.absent += of_one.absent;
    let unlisted = of_one.skipped - of_one.first_skipped.len() as u64;
    of_one
        .first_skipped
        .into_iter()
        .for_each(|error| report.skip(error));
    report.skipped += unlisted;
}

/// The terms of a sum, shortened if there are many.
pub(crate) fn listed(names: &[String]) -> String {
    match names {
        [first, others @ ..] if others.len() > 3 => format!("{first} + {} more", others.len()),
        _ => names.join(" + "),
    }
}
