//! Recognizes recordings of CPU usage, and turns them into the total load of all replicas.

use quorate_traces::LoadUnit;

use super::names::{counts_replicas, counts_requests, has_word};
use super::{Answer, Choice, Choices, Meaning, OpenError, Opened, Question, TextFile, read};
use crate::Combine;

/// Reads a recording and determines its unit. Asks if the names leave the column or the unit open.
pub(crate) fn read_with_unit(
    name: &str,
    source: &mut TextFile<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Opened, OpenError> {
    let mut choices = choices.clone();
    let mut opened = match read(name, source, &choices, progress) {
        Err(OpenError::Unclear(question)) if choices.column.is_none() => {
            choices.column = Some(only_usage(&question).ok_or(question)?);
            read(name, source, &choices, progress)?
        }
        result => result?,
    };
    check_reservation(&opened, source, &choices)?;
    if choices.unit.is_none() {
        choices.unit = match unit_of(&opened) {
            Ok(unit) if choices.numbers.is_none() => unit,
            // If the caller chose how to read the numbers, they are not converted.
            Ok(Some(unit)) if !is_average(unit) => Some(unit),
            Err(question) if choices.numbers.is_none() => return Err(question.into()),
            _ => Some(LoadUnit::Requests),
        };
    }
    if choices.is_cpu() {
        choices.numbers.get_or_insert(meaning_of(&opened));
        opened = read(name, source, &choices, progress)?;
        let is_sum = choices.series.combine == Combine::Sum
            && (opened.report.series.len() > 1 || opened.form.load.contains(" + "));
        if choices.unit.is_some_and(is_average) && !is_sum {
            multiply_by_replicas(&mut opened, source, &choices)?;
        }
    }
    opened.trace.set_unit(choices.unit);
    Ok(opened)
}

fn mentions(name: &str, parts: &[&str]) -> bool {
    let name = name.to_ascii_lowercase();
    parts.iter().any(|part| name.contains(part))
}

pub(crate) fn is_usage(name: &str) -> bool {
    (mentions(name, &["cpu", "utiliz", "utilis", "millicore", "mcore"])
        || has_word(name, &["cores", "usage", "used", "util", "percent", "pct"]))
        && !mentions(name, &["mem", "byte"])
}

fn is_reservation(name: &str) -> bool {
    mentions(name, &["request", "limit", "reserv", "alloc", "throttl"])
}

const fn is_average(unit: LoadUnit) -> bool {
    !matches!(
        unit,
        LoadUnit::Requests | LoadUnit::Cores | LoadUnit::Millicores
    )
}

/// The column with the CPU usage, if every other column of the question is clearly no load.
fn only_usage(question: &Question) -> Option<String> {
    let mut columns = question
        .answers
        .iter()
        .filter_map(|answer| match &answer.choice {
            Choice::Column(name) if counts_replicas(name) || mentions(name, &["mem"]) => None,
            Choice::Column(name) if ["ready", "busiest_cores"].contains(&name.as_str()) => None,
            Choice::Column(name) if name.starts_with("earlier_") => None,
            Choice::Column(name) if is_usage(name) && is_reservation(name) => None,
            Choice::Column(name) => Some(name),
            _ => None,
        });
    columns
        .next()
        .filter(|name| is_usage(name) && columns.next().is_none())
        .cloned()
}

/// In Kubernetes, "requests" also means reserved CPU. That stands beside limits, or beside a usage of similar size.
fn check_reservation(
    opened: &Opened,
    source: &mut TextFile<'_>,
    choices: &Choices,
) -> Result<(), OpenError> {
    let name = &opened.name;
    if choices.column.is_some()
        || !name
            .trim_end_matches(['s', 'S'])
            .eq_ignore_ascii_case("request")
    {
        return Ok(());
    }
    let mut is_ambiguous =
        choices.is_cpu() || opened.columns.iter().any(|it| mentions(it, &["limit"]));
    for column in opened
        .columns
        .iter()
        .filter(|it| mentions(it, &["usage", "used", "cores"]))
    {
        let values = opened.column(column, source, choices)?;
        let peak = values.into_iter().flatten().max().unwrap_or(0);
        is_ambiguous |= (peak / 4..=peak.saturating_mul(20)).contains(&opened.trace.peak_milli());
    }
    if !is_ambiguous {
        return Ok(());
    }
    let answer = |column: &String| Answer {
        choice: Choice::Column(column.clone()),
        means: format!("the load is `{column}`"),
    };
    Err(OpenError::Unclear(Question {
        what: format!("the column `{name}` may be the reserved CPU, and not the load"),
        answers: opened.columns.iter().chain([name]).map(answer).collect(),
    }))
}

/// The name of the load without its labels, whose values say nothing about the unit.
fn metric(opened: &Opened) -> &str {
    opened.name.split('{').next().unwrap_or_default()
}

fn unit_of(opened: &Opened) -> Result<Option<LoadUnit>, Question> {
    let name = metric(opened);
    let is_percent = opened.suffix == Some('%')
        || name.contains('%')
        || has_word(name, &["percent", "percentage", "pct"]);
    if !is_usage(name) && !is_percent {
        let is_log = opened.name.is_empty() && opened.form.load.starts_with("the number");
        let is_named = counts_requests(name) && !has_word(name, &["value"]);
        return Ok((is_log || is_named).then_some(LoadUnit::Requests));
    }
    if is_percent {
        return Ok(Some(LoadUnit::Percent));
    }
    if mentions(name, &["util"]) {
        let peak = opened
            .trace
            .rows()
            .iter()
            .map(|row| match opened.form.numbers {
                Meaning::Rates => opened.trace.rate_at(row.offset),
                _ => row.count_milli,
            });
        // A fraction can exceed 1, because a pod can use more than it requests.
        if peak.max() > Some(5_000) {
            return Ok(Some(LoadUnit::Percent));
        }
        return Err(ask(
            name,
            &[LoadUnit::Fraction, LoadUnit::Percent, LoadUnit::Cores],
        ));
    }
    let is_milli = mentions(name, &["millicore", "millicpu", "mcore", "mcpu"])
        || has_word(name, &["m", "milli"]);
    let is_cores = has_word(name, &["core", "cores", "cpus", "vcpu", "vcpus", "seconds"]);
    let [total, average] = match opened.suffix {
        _ if is_reservation(name) || mentions(name, &["nano", "micro"]) => {
            return Err(ask(name, LoadUnit::ALL));
        }
        // The reader has converted `250m` to cores.
        Some('m') => [LoadUnit::Cores, LoadUnit::CoresPerReplica],
        _ if is_milli => [LoadUnit::Millicores, LoadUnit::MillicoresPerReplica],
        _ if is_cores => [LoadUnit::Cores, LoadUnit::CoresPerReplica],
        _ => return Err(ask(name, LoadUnit::ALL)),
    };
    let names_replica = has_word(name, &["pod", "replica", "instance", "task"]);
    if names_replica
        && (has_word(name, &["per", "each", "avg", "average", "mean"]) || name.contains('/'))
    {
        return Ok(Some(average));
    }
    let is_total = has_word(name, &["sum", "total"]) || opened.form.load.contains(" + ");
    if !is_total && (names_replica || has_word(name, &["avg", "average", "mean"])) {
        return Err(ask(name, &[total, average]));
    }
    Ok(Some(total))
}

fn ask(name: &str, units: &[LoadUnit]) -> Question {
    let answer = |&unit| Answer {
        choice: Choice::Unit(unit),
        means: match unit {
            LoadUnit::Requests => "replay it as requests",
            LoadUnit::Cores => "cores of all replicas",
            LoadUnit::Millicores => "millicores of all replicas",
            LoadUnit::CoresPerReplica => "cores of one replica",
            LoadUnit::MillicoresPerReplica => "millicores of one replica",
            LoadUnit::Percent => "average utilization, where 100 is the CPU request",
            LoadUnit::Fraction => "average utilization, where 1 is the CPU request",
        }
        .into(),
    };
    Question {
        what: format!("the unit of the column `{name}` is unclear"),
        answers: units.iter().map(answer).collect(),
    }
}

/// Cores are a rate. CPU seconds are a counter, or a count for each step.
fn meaning_of(opened: &Opened) -> Meaning {
    let name = metric(opened);
    if opened.form.numbers == Meaning::Increases {
        Meaning::Increases
    } else if !has_word(name, &["seconds"]) || mentions(name, &["rate"]) {
        Meaning::Rates
    } else if mentions(name, &["increase"]) {
        Meaning::Counts
    } else {
        let rows = opened.trace.rows();
        let rises = rows
            .array_windows()
            .filter(|[one, next]| one.count_milli < next.count_milli);
        if has_word(name, &["total"]) || rises.count() * 10 > rows.len() * 9 {
            Meaning::Increases
        } else {
            Meaning::Counts
        }
    }
}

fn multiply_by_replicas(
    opened: &mut Opened,
    source: &mut TextFile<'_>,
    choices: &Choices,
) -> Result<(), OpenError> {
    // An average is taken over the replicas that run, not over those that were asked for.
    let columns = opened.columns.iter().filter(|name| counts_replicas(name));
    let Some(column) = columns.min_by_key(|name| !mentions(name, &["ready", "current", "running"]))
    else {
        return Err(OpenError::Unclear(Question {
            what: format!(
                "`{}` is an average utilization, which an autoscaler keeps flat whatever the load. Add a column \
                 `replicas`, or export the total CPU usage. If the number of replicas never changed",
                metric(opened)
            ),
            ..ask("", &[LoadUnit::Requests])
        }));
    };
    let replicas = opened.column(column, source, choices)?;
    let total = opened.trace.multiplied(&replicas);
    opened.trace = total.map_err(|rows| crate::TraceError::TooFewRows { rows })?;
    let mut counts = replicas.iter();
    opened
        .recorded_times
        .retain(|_| counts.next().is_some_and(Option::is_some));
    opened.form.load = format!("{} times column `{column}`", opened.form.load);
    opened.form.rows = opened.trace.rows().len();
    opened.form.start = opened.trace.start();
    Ok(())
}
