//! Reads one file as a recording, and turns a failure into a question or a refusal.

use std::rc::Rc;

use quorate_engine::shared::format::sentence;
use quorate_recordings::{BadRows, Choice, Meaning, OpenError, TraceError};
use web_sys::File;

use super::answers;
use super::recording::{Attempt, Recording};
use crate::protocol::Problem;
use crate::source::Part;

/// Remembers its results, because a large file takes long to read.
#[derive(Default)]
pub struct Reader(Vec<Remembered>);

struct Remembered {
    part: Part,
    result: Result<Rc<Recording>, Unread>,
}

/// Why a file was not read.
#[derive(Clone)]
pub struct Unread {
    pub problem: Problem,
    /// Empty if no choice can help.
    pub remedies: Vec<Remedy>,
}

#[derive(Clone)]
pub struct Remedy {
    pub label: String,
    pub part: Part,
}

impl Reader {
    pub fn read(&mut self, part: &Part, file: &File) -> Result<Rc<Recording>, Unread> {
        if let Some(known) = self.0.iter().find(|known| known.part == *part) {
            return known.result.clone();
        }
        let result = read(part, file)
            .map(Rc::new)
            .map_err(|error| explain(part, file, error));
        // A file that the browser could not read may be dropped again.
        if result
            .as_ref()
            .err()
            .is_none_or(|unread| !unread.remedies.is_empty())
        {
            self.0.push(Remembered {
                part: part.clone(),
                result: result.clone(),
            });
        }
        result
    }

    /// Frees every recording except these.
    pub fn retain(&mut self, parts: &[Part]) {
        self.0.retain(|known| parts.contains(&known.part));
    }
}

fn read(part: &Part, file: &File) -> Result<Recording, OpenError> {
    let mut attempt = Attempt::new(&part.file.name, file.clone());
    attempt.choices = part
        .answers
        .iter()
        .filter_map(|answer| answers::parsed(answer))
        .collect();
    if part.skips_bad_rows {
        attempt.bad_rows = BadRows::Skip;
    }
    loop {
        let question = match attempt.read() {
            Err(OpenError::Unclear(question)) => question,
            result => return result,
        };
        let mut choices = question.answers.iter().map(|answer| &answer.choice);
        // Each answer is used once, so the loop ends.
        let is_given = |choice: &&Choice| {
            part.answers.contains(&answers::written(choice)) && !attempt.choices.contains(choice)
        };
        match choices.find(is_given) {
            Some(choice) => attempt.choices.push(choice.clone()),
            None => return Err(OpenError::Unclear(question)),
        }
    }
}

fn explain(part: &Part, file: &File, error: OpenError) -> Unread {
    let name = &part.file.name;
    let question = |what: &str| Problem::notice(format!("How should {name} be read?"), what);
    let remedy = |label: &str, part| Remedy {
        label: label.into(),
        part,
    };
    let (mut problem, mut remedies) = (Problem::refusal(name, &error), Vec::new());
    match error {
        OpenError::Unclear(unclear) => {
            // A file with a question replaces the recording, so one that no answer can save is refused first.
            let refusal = |choice| match read(&answers::with(part, choice), file) {
                Err(error @ OpenError::Refused(_)) => Some(error),
                _ => None,
            };
            let refusals: Option<Vec<_>> = unclear
                .answers
                .iter()
                .map(|it| refusal(&it.choice))
                .collect();
            if let Some(error) = refusals.and_then(|all| all.into_iter().next()) {
                return explain(part, file, error);
            }
            problem = question(&sentence(&unclear.what));
            for answer in &unclear.answers {
                let label = match &answer.choice {
                    Choice::Column(column) => column,
                    Choice::Sum => "Sum of all",
                    _ => &answer.means,
                };
                remedies.push(remedy(label, answers::with(part, &answer.choice)));
            }
        }
        OpenError::Refused(
            TraceError::Field { .. } | TraceError::Ragged { .. } | TraceError::Sample { .. },
        ) if !part.skips_bad_rows => {
            let lenient = Part {
                skips_bad_rows: true,
                ..part.clone()
            };
            // A file without valid rows is no recording, and must not replace one.
            if !matches!(read(&lenient, file), Err(OpenError::Refused(_))) {
                remedies.push(remedy("Skip invalid rows", lenient));
            }
        }
        OpenError::Refused(TraceError::Json { .. } | TraceError::OneColumn { .. }) => {
            // The page has no options, so it tries the one that the reader suggests.
            let suggests_events = problem.detail.contains("--numbers events");
            let as_events = answers::with(part, &Choice::Numbers(Meaning::Events));
            if suggests_events && read(&as_events, file).is_ok() {
                problem = question("It has times, but no column with the load.");
                remedies.push(remedy("Count each row as one request", as_events));
            } else {
                let cause = if suggests_events {
                    String::new()
                } else {
                    problem.detail + ". "
                };
                problem = Problem::new(
                    format!("{name} is neither a recording nor a manifest."),
                    cause
                        + "Drop a CSV file with a time and a number in each row, the result of a Prometheus range \
                             query, or an autoscaler's manifest.",
                );
            }
        }
        _ => {}
    }
    Unread { problem, remedies }
}
