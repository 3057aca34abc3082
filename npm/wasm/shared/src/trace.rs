//! A recorded load comes in: its bytes, and what the file does not say itself.
//!
//! What can be said are the choices of `quorate scale`. A file that can be read in more than one way is refused
//! with the fields that would settle it, as they are written in JavaScript.

use std::fmt::Write as _;
use std::io::Cursor;

use js_sys::JSON;
use quorate_recordings::{
    Answer, Choice, Choices, DateOrder, DecimalSign, Meaning, OpenError, Question, TextFile,
    TimeUnit,
};
use quorate_traces::Trace;

use crate::argument::{self, Fields, shown};
use crate::error::{Code, QuorateError};

/// The fields of a trace.
pub const FIELDS: [&str; 9] = [
    "name", "bytes", "column", "numbers", "series", "sum", "dates", "decimal", "times",
];

/// Choices that are one of a few words: the field, the word, and what it says.
const WORDS: [(&str, &str, Choice); 15] = [
    ("numbers", "counts", Choice::Numbers(Meaning::Counts)),
    ("numbers", "rates", Choice::Numbers(Meaning::Rates)),
    ("numbers", "increases", Choice::Numbers(Meaning::Increases)),
    ("numbers", "events", Choice::Numbers(Meaning::Events)),
    ("dates", "day-first", Choice::Dates(DateOrder::DayFirst)),
    ("dates", "month-first", Choice::Dates(DateOrder::MonthFirst)),
    ("dates", "year-first", Choice::Dates(DateOrder::YearFirst)),
    ("decimal", "point", Choice::Decimal(DecimalSign::Point)),
    ("decimal", "comma", Choice::Decimal(DecimalSign::Comma)),
    (
        "times",
        "microseconds",
        Choice::Times(TimeUnit::Microseconds),
    ),
    (
        "times",
        "milliseconds",
        Choice::Times(TimeUnit::Milliseconds),
    ),
    ("times", "seconds", Choice::Times(TimeUnit::Seconds)),
    ("times", "minutes", Choice::Times(TimeUnit::Minutes)),
    ("times", "hours", Choice::Times(TimeUnit::Hours)),
    ("times", "days", Choice::Times(TimeUnit::Days)),
];

/// Reads the trace that has these fields.
pub fn trace(fields: &Fields<'_>) -> Result<Trace, QuorateError> {
    let name = argument::text(&fields.get("name")?, "trace.name")?;
    let mut file = file(fields)?;
    let choices = said(fields, Choices::default())?;
    let opened = quorate_recordings::open(&name, &mut file, &choices, &mut |_| {});
    opened.map(|opened| opened.trace).map_err(refusal)
}

/// The text of the trace that has these fields.
pub fn file(fields: &Fields<'_>) -> Result<TextFile<'static>, QuorateError> {
    let bytes = argument::bytes(&fields.get("bytes")?, "trace.bytes")?;
    TextFile::new(Cursor::new(bytes)).map_err(|error| refusal(error.into()))
}

/// The reason why a file was not read, with the fields that would settle a question.
pub fn refusal(error: OpenError) -> QuorateError {
    let what = match error {
        OpenError::Refused(error) => error.to_string(),
        OpenError::Unclear(question) => asked(&question),
        OpenError::Unreadable(what) => what,
        _ => "the file cannot be read".to_owned(),
    };
    QuorateError::new(Code::BadTrace, what)
}

/// These choices, and those in the fields.
pub fn said(fields: &Fields<'_>, mut choices: Choices) -> Result<Choices, QuorateError> {
    // A replay returns no notes, so a doubt has to be a question.
    choices.strict = true;
    let column = fields.get("column")?;
    if !column.is_undefined() {
        choices = choices.with(Choice::Column(argument::text(&column, "trace.column")?));
    }
    let series = fields.get("series")?;
    if !series.is_undefined() {
        for label in argument::keys(&series, "trace.series")? {
            let value = argument::property(&series, "trace.series", &label)?;
            let value = argument::text(&value, &format!("trace.series.{label}"))?;
            choices = choices.with(Choice::Series { label, value });
        }
    }
    if argument::optional_flag(&fields.get("sum")?, "trace.sum")? {
        choices = choices.with(Choice::Sum);
    }
    for field in ["numbers", "dates", "decimal", "times"] {
        let value = fields.get(field)?;
        if value.is_undefined() {
            continue;
        }
        let text = value.as_string().unwrap_or_default();
        let known = || WORDS.iter().filter(|word| word.0 == field);
        let Some((.., choice)) = known().find(|word| word.1 == text) else {
            let known: Vec<&str> = known().map(|word| word.1).collect();
            let (known, found) = (known.join(", "), shown(&value));
            let what = format!("trace.{field} must be one of {known}, not {found}");
            return Err(QuorateError::bad_argument(what));
        };
        choices = choices.with(choice.clone());
    }
    Ok(choices)
}

/// A question with its answers as fields.
fn asked(question: &Question) -> String {
    let mut text = format!("{}; add one of these to `trace`:", question.what);
    for Answer { choice, means } in &question.answers {
        let _ = write!(text, "\n  {}    ({means})", written(choice));
    }
    text
}

/// A choice as a field.
fn written(choice: &Choice) -> String {
    let quoted =
        |text: &str| JSON::stringify(&text.into()).map_or_else(|_| text.into(), String::from);
    match choice {
        Choice::Column(name) => format!("column: {}", quoted(name)),
        Choice::Series { label, value } => {
            format!("series: {{ {}: {} }}", quoted(label), quoted(value))
        }
        Choice::Unit(unit) => format!("unit: {}", quoted(unit.name())),
        Choice::Sum => "sum: true".to_owned(),
        other => {
            let word = WORDS.iter().find(|(.., choice)| choice == other);
            word.map_or_else(String::new, |(field, word, _)| {
                format!("{field}: \"{word}\"")
            })
        }
    }
}
