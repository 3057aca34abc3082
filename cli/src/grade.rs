//! Judges goals for `quorate run`: that of one scenario, or with `--exercise` that of many answers.

use std::fs;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use quorate_sim::exercise::{Answer, Exercise, Finding, Grade, Outcome};
use quorate_traces::Trace;
use serde::Serialize;
use serde_json::json;

use crate::failure::Failure;
use crate::input;
use crate::output::count;
use crate::progress::Progress;

/// How many events pass between two looks at the progress bar.
const SLICE: u64 = 50_000;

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
    if answer.has_bug {
        return Ok(Grade::with_bug(exercise.goal()));
    }
    let grading = exercise.grading(answer.scenario, answer.moment, trace);
    let mut grading = grading.map_err(Failure::SetUp)?;
    let progress = Progress::new("{bar:32} {percent:>3} %  {msg}, {eta} left", "grading");
    while grading.advance(SLICE).is_none() {
        progress.show(grading.progress(), 1_000);
    }
    Ok(grading.finish())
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
    let widths = answers.iter().map(|(label, _)| label.chars().count());
    let width = widths.max().unwrap_or(0);
    let (mut rows, mut met, mut unreadable) = (Vec::new(), 0, 0);
    for (label, name) in &answers {
        let result = input::answer(name).and_then(|answer| grade(exercise, answer, trace));
        // The line already begins with the name.
        let result =
            result.map_err(|failure| failure.to_string().replacen(&format!("{name}: "), "", 1));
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

/// Returns a label and a name for each answer. A folder stands for its entries, except for hidden ones.
fn list(names: &[&String]) -> Result<Vec<(String, String)>, Failure> {
    let mut answers = Vec::new();
    for (name, position) in names.iter().copied().zip(1..) {
        if !Path::new(name).is_dir() {
            let is_link = Answer::is_link(name);
            let label = if is_link {
                format!("link {position}")
            } else {
                name.clone()
            };
            answers.push((label, name.clone()));
            continue;
        }
        let unreadable = |error| Failure::Unreadable(name.into(), error);
        let mut files = Vec::new();
        for entry in fs::read_dir(name).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            if !entry.file_name().to_string_lossy().starts_with('.') {
                files.push(entry.path().display().to_string());
            }
        }
        if files.is_empty() {
            return Err(Failure::Options(format!(
                "{name}: the folder has no answers"
            )));
        }
        files.sort_unstable();
        answers.extend(files.into_iter().map(|file| (file.clone(), file)));
    }
    Ok(answers)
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
