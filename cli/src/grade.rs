//! Judges goals for `quorate run`: that of one scenario, or with `--exercise` that of many answers.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

use quorate_sim::exercise::{Answer, Exercise, Finding, Grade, Grading, Outcome};
use quorate_traces::Trace;
use serde::Serialize;
use serde_json::json;

use crate::failure::Failure;
use crate::input;
use crate::output::count;
use crate::progress::Progress;

/// How many events pass between two looks at the progress bar.
const SLICE: u64 = 50_000;

/// Among several answers, each may take this many times the events of the unchanged exercise, or else
/// [`LEAST_BUDGET`]. Counting events instead of seconds gives the same result on every machine.
const BUDGET_FACTOR: u64 = 20;
const LEAST_BUDGET: u64 = 5_000_000;

/// One answer to grade.
struct Entry {
    /// What its line calls it.
    label: String,
    /// The link or the path, or else why there is nothing to read.
    source: Result<String, String>,
}

/// The grade of one answer, in JSON.
#[derive(Debug, Serialize)]
pub(crate) struct GradeFacts {
    outcome: Outcome,
    at_s: Option<f64>,
    obstacle: Option<String>,
    conditions: Vec<Finding>,
}

impl From<&Grade> for GradeFacts {
    fn from(grade: &Grade) -> Self {
        let at_s = std::time::Duration::from_micros(grade.at.0).as_secs_f64();
        Self {
            outcome: grade.outcome,
            at_s: (grade.outcome != Outcome::Rejected).then_some(at_s),
            obstacle: grade.obstacle.clone(),
            conditions: grade.conditions.clone(),
        }
    }
}

/// Grades one answer, and shows the progress on a terminal.
pub(crate) fn grade(
    exercise: &Exercise,
    answer: Answer,
    trace: Option<&Arc<Trace>>,
) -> Result<Grade, Failure> {
    let grade = grade_within(exercise, answer, trace, u64::MAX)?;
    Ok(grade.expect("no run has that many events"))
}

/// Like [`grade`], but returns `None` if that takes more than `budget` events.
fn grade_within(
    exercise: &Exercise,
    answer: Answer,
    trace: Option<&Arc<Trace>>,
    budget: u64,
) -> Result<Option<Grade>, Failure> {
    if answer.has_bug {
        return Ok(Some(Grade::with_bug(exercise.goal())));
    }
    let grading = exercise.grading(answer.scenario, answer.moment, trace);
    let mut grading = grading.map_err(Failure::SetUp)?;
    advance(&mut grading, budget);
    Ok(grading.grade().cloned())
}

/// Works on a grading until it ends or has used its budget. Returns the number of events, in whole slices.
fn advance(grading: &mut Grading, budget: u64) -> u64 {
    let progress = Progress::new("{bar:32} {percent:>3} %  {msg}, {eta} left", "grading");
    let mut events = SLICE;
    while grading.advance(SLICE).is_none() && events < budget {
        progress.show(grading.progress(), 1_000);
        events += SLICE;
    }
    events
}

/// Refuses an exercise that waiting solves, and returns the number of events that the unchanged exercise takes.
fn check_exercise(exercise: &Exercise, trace: Option<&Arc<Trace>>) -> Result<u64, Failure> {
    // A wrong trace is the teacher's mistake, and must not make every answer unreadable.
    let mut waiting = exercise.grading_of_waiting(trace).map_err(Failure::SetUp)?;
    let events = advance(&mut waiting, u64::MAX);
    let grade = waiting.finish();
    if grade.outcome != Outcome::Met {
        return Ok(events);
    }
    let conditions: Vec<_> = grade.conditions.iter().map(describe).collect();
    Err(Failure::Options(format!(
        "--exercise: its goal is met at {} s without any change, because {}; \
         correct the conditions, or pass the exercise instead of an answer",
        grade.at,
        printable(&conditions.join(", and "))
    )))
}

/// Prints a goal, and the state of each of its conditions.
pub(crate) fn print(exercise: &Exercise, grade: &Grade) {
    println!("goal       {}", printable(&exercise.goal().text));
    for finding in &grade.conditions {
        let state = if finding.met { "met" } else { "OPEN" };
        println!("  {state:<9}{}", printable(&describe(finding)));
    }
    let obstacle = grade.obstacle.as_ref().map(|text| format!(": {text}"));
    let (at, obstacle) = (grade.at, printable(&obstacle.unwrap_or_default()));
    match grade.outcome {
        Outcome::Met => println!("result     met at {at} s"),
        Outcome::NotMet => println!("result     not met at {at} s{obstacle}"),
        Outcome::Rejected => println!("result     rejected{obstacle}"),
    }
}

/// Grades files, links and the files in folders, and prints a line for each. An unreadable one stops no other.
pub(crate) fn grade_all(
    exercise: &Exercise,
    names: &[&String],
    trace: Option<&Arc<Trace>>,
    as_json: bool,
) -> Result<ExitCode, Failure> {
    let answers = list(names)?;
    let usual_events = check_exercise(exercise, trace)?;
    let budget = match answers.len() {
        1 => u64::MAX,
        _ => LEAST_BUDGET.max(usual_events.saturating_mul(BUDGET_FACTOR)),
    };
    let widths = answers.iter().map(|entry| entry.label.chars().count());
    let width = widths.max().unwrap_or(0);
    let (mut rows, mut met, mut unreadable) = (Vec::new(), 0, 0);
    for Entry { label, source } in &answers {
        let result = (source.clone()).and_then(|name| grade_named(exercise, &name, trace, budget));
        met += usize::from(result.as_ref().is_ok_and(|it| it.outcome == Outcome::Met));
        unreadable += usize::from(result.is_err());
        if as_json {
            rows.push(row(label, &result));
        } else {
            let (word, reason) = line(&result);
            println!(
                "{:<width$}  {word:<10}  {}",
                printable(label),
                printable(&reason)
            );
        }
    }
    if as_json {
        println!(
            "{}",
            json!({ "goal": exercise.goal().text, "answers": rows })
        );
    } else {
        println!("{met} of {} met the goal", count(answers.len(), "answer"));
    }
    Ok(ExitCode::from(match unreadable {
        0 => u8::from(met < answers.len()),
        _ => 2,
    }))
}

/// Grades the answer in a link or a file. The error is the reason for its line.
fn grade_named(
    exercise: &Exercise,
    name: &str,
    trace: Option<&Arc<Trace>>,
    budget: u64,
) -> Result<Grade, String> {
    // The line already begins with the name.
    let reason = |failure: Failure| failure.to_string().replacen(&format!("{name}: "), "", 1);
    let answer = input::answer(name).map_err(reason)?;
    let has_moment = answer.check_moment(exercise);
    has_moment.map_err(|error| error.to_string())?;
    let grade = grade_within(exercise, answer, trace, budget).map_err(reason)?;
    grade.ok_or_else(|| {
        format!("its run takes more than {budget} events; grade it alone to lift that limit")
    })
}

/// Returns the answers with these names. A folder stands for the files in it and below it.
fn list(names: &[&String]) -> Result<Vec<Entry>, Failure> {
    let mut answers = Vec::new();
    for (name, position) in names.iter().copied().zip(1..) {
        if Path::new(name).is_dir() {
            let entries = entries_of(Path::new(name));
            answers.extend(entries.map_err(|what| Failure::Options(format!("{name}: {what}")))?);
            continue;
        }
        let label = if Answer::is_link(name) {
            format!("link {position}")
        } else {
            name.clone()
        };
        let source = Ok(name.clone());
        answers.push(Entry { label, source });
    }
    Ok(answers)
}

/// Lists a folder by name. A student's folder without a file gets an entry too, so that no student is left out.
fn entries_of(folder: &Path) -> Result<Vec<Entry>, String> {
    let paths = fs::read_dir(folder).and_then(|all| all.map(|it| Ok(it?.path())).collect());
    let mut paths: Vec<PathBuf> = paths.map_err(|error| error.to_string())?;
    paths.retain(|path| !is_hidden(path));
    if paths.is_empty() {
        return Err("the folder has no answers".into());
    }
    paths.sort_unstable();
    let mut entries = Vec::new();
    for path in paths {
        let label = path.display().to_string();
        // A symbolic link to a folder could form a cycle, and reading a pipe could wait forever.
        let source = if path.is_dir() && !path.is_symlink() {
            match entries_of(&path) {
                Ok(inner) => {
                    entries.extend(inner);
                    continue;
                }
                Err(reason) => Err(reason),
            }
        } else if path.is_file() {
            Ok(label.clone())
        } else {
            Err("it is not a regular file".into())
        };
        entries.push(Entry { label, source });
    }
    Ok(entries)
}

/// Archives from macOS keep the attributes of their files in the folder `__MACOSX`.
fn is_hidden(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    name.starts_with('.') || name == "__MACOSX"
}

fn row(label: &str, result: &Result<Grade, String>) -> serde_json::Value {
    let mut row = match result {
        Ok(grade) => json!(GradeFacts::from(grade)),
        Err(error) => {
            json!({ "outcome": "unreadable", "at_s": null, "obstacle": error, "conditions": [] })
        }
    };
    row["answer"] = label.into();
    row
}

/// Returns the word for a result, and its reason.
fn line(result: &Result<Grade, String>) -> (&'static str, String) {
    let grade = match result {
        Ok(grade) => grade,
        Err(error) => return ("unreadable", error.clone()),
    };
    let open = grade.conditions.iter().filter(|finding| !finding.met);
    let open = open.map(|finding| format!("open: {}", describe(finding)));
    let reasons: Vec<String> = grade.obstacle.iter().cloned().chain(open).collect();
    match grade.outcome {
        Outcome::Met => ("met", format!("at {} s", grade.at)),
        Outcome::NotMet => (
            "not met",
            format!("at {} s, {}", grade.at, reasons.join("; ")),
        ),
        Outcome::Rejected => ("rejected", grade.obstacle.clone().unwrap_or_default()),
    }
}

fn describe(Finding { wanted, found, .. }: &Finding) -> String {
    if found.is_empty() {
        return wanted.clone();
    }
    format!("{wanted} ({found})")
}

/// Replaces control characters, so that a student's text or file name cannot forge a line of the report.
fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}
