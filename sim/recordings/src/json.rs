//! Files in JSON: an answer, a list of objects, or an object a line.

use serde_json::Value;

use super::choices::{Choices, Meaning, OpenError};
use super::objects::Objects;
use super::outline::{Outline, syntax_error};
use super::text_file::{TextFile, line_end};
use super::{Found, Origin, answers, artillery, names, partial, prometheus, refused};
use crate::rows::{BadRows, LineHash, ReadReport};

/// A list of rows may be wrapped in this many objects.
const MOST_WRAPPERS: usize = 3;
/// As a tree, a file takes many times its size.
const MOST_BYTES: usize = 64 << 20;

/// Whether a file starts like JSON, and not like a log line with a time or a level in brackets.
pub(crate) fn is_json(head: Vec<u8>) -> bool {
    match without_comments(head).trim_ascii_start() {
        [b'[', rest @ ..] => matches!(
            rest.trim_ascii_start(),
            [] | [b'{' | b'[' | b']' | b'"', ..]
        ),
        other => other.starts_with(b"{"),
    }
}

/// Replaces comments, trailing commas and Markdown fences with spaces, so that every line keeps its number.
fn without_comments(mut json: Vec<u8>) -> Vec<u8> {
    for line in json.split_mut(|&byte| byte == b'\n') {
        if names::is_fence(line.trim_ascii_start()) {
            line.fill(b' ');
        }
    }
    let line_ends: Vec<usize> = memchr::memchr_iter(b'\n', &json).collect();
    // It stops at a stray slash, which the parser then reports with its line.
    let _ = json_strip_comments::strip_slice(&mut json);
    // It also blanks the line ends inside a block comment.
    for at in line_ends {
        json[at] = b'\n';
    }
    json
}

/// Reads whichever it is.
pub(crate) fn find(
    source: &mut TextFile<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    if is_by_line(&without_comments(source.head()?)) {
        return by_line(source, choices, progress);
    }
    let (bytes, hash) = source.held()?;
    let text = &String::from_utf8_lossy_owned(without_comments(bytes));
    let outline = Outline::parse(text).map_err(|error| syntax_error(&error, 1))?;
    let notes = partial::notes(&outline.metadata());
    if prometheus::is_answer(&outline) {
        let content = prometheus::read(text, choices)?;
        let load = format!(
            "the Prometheus series {}",
            super::series::listed(&content.report.series)
        );
        return Ok(Found {
            seconds: Some(1),
            name: content.report.series.first().cloned().unwrap_or_default(),
            notes,
            ..Found::new(content, "its samples".into(), load, hash)
        });
    }
    if !outline.is_flat() {
        if text.len() > MOST_BYTES {
            return Err(refused(
                "the JSON response exceeds 64 MiB; convert it to CSV, or to one object per line",
            ));
        }
        let value = serde_json::from_str(text).map_err(|error| syntax_error(&error, 1))?;
        if let Some(response) = answers::of(&value) {
            return of_response(&value, &response, choices, hash);
        }
        if let Some(found) = artillery::read(&value, choices) {
            return Ok(Found { hash, ..found? });
        }
        if value["metrics"].get("http_reqs").is_some() {
            return Err(refused(
                "this is a k6 summary, which has no times; run k6 with `--out csv=results.csv`",
            ));
        }
    }
    let mut found = of_list(text, outline, choices, progress)?;
    found.notes.extend(notes);
    Ok(Found { hash, ..found })
}

/// Reads the response of a monitoring system.
fn of_response(
    value: &Value,
    response: &answers::Found<'_>,
    choices: &Choices,
    hash: LineHash,
) -> Result<Found, OpenError> {
    let mut choices = choices.clone();
    let origin = if answers::has_counters(value) {
        choices.numbers.get_or_insert(Meaning::Increases);
        Origin::Counter
    } else {
        Origin::Other
    };
    let content = response.read(&choices)?;
    let load = format!("the {} response", response.system);
    Ok(Found {
        seconds: response.seconds,
        name: content.report.series.first().cloned().unwrap_or_default(),
        origin,
        notes: partial::notes(value),
        ..Found::new(content, "its data points".into(), load, hash)
    })
}

/// Reads the list of objects that `text` is, or holds.
fn of_list(
    text: &str,
    outline: Outline<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let (path, rows) = outline.into_rows(MOST_WRAPPERS).unwrap_or_default();
    let mut objects = Objects::default();
    let (mut line, mut done) = (1, 0);
    for (count, row) in rows.into_iter().enumerate() {
        let start = row.get().as_ptr().addr() - text.as_ptr().addr();
        line += memchr::memchr_iter(b'\n', &text.as_bytes()[done..start]).count() as u64;
        done = start;
        let object = serde_json::from_str(row.get()).map_err(|error| syntax_error(&error, line))?;
        objects.push(line, object);
        if count.is_multiple_of(1_024) {
            progress(done as u64);
        }
    }
    if objects.is_empty() {
        return Err(refused(
            "found no time series in this JSON; check that the query returned data, or convert it to a list of \
             objects with a time and a number",
        ));
    }
    let mut found = objects.read(choices)?;
    if !path.is_empty() {
        found.load = format!("{} in `{path}`", found.load);
    }
    Ok(found)
}

/// Whether the first line is an object of its own, and another one follows.
fn is_by_line(head: &[u8]) -> bool {
    let end = line_end(head);
    let mut lines = head
        .split(|&byte| byte == end)
        .map(<[u8]>::trim_ascii)
        .filter(|line| !line.is_empty());
    let is_object = |line: &[u8]| {
        let line = String::from_utf8_lossy(line.trim_suffix(b","));
        serde_json::from_str::<serde_json::Map<String, Value>>(&line).is_ok()
    };
    lines.next().is_some_and(is_object) && lines.next().is_some_and(|line| line.starts_with(b"{"))
}

fn by_line(
    source: &mut TextFile<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let mut objects = Objects::default();
    let mut broken = ReadReport::default();
    let stops = choices.bad_rows == BadRows::Refuse;
    let hash = source.lines(progress, &mut |line, text| {
        let json = without_comments(text.into());
        let json = json.trim_ascii().trim_suffix(b",");
        if json.is_empty() || stops && broken.skipped > 0 {
            return;
        }
        match serde_json::from_slice(json) {
            Ok(object) => objects.push(line, object),
            Err(error) => broken.skip(syntax_error(&error, line)),
        }
    })?;
    if stops && let Some(error) = broken.first_skipped.pop() {
        return Err(error.into());
    }
    let mut found = objects.read(choices)?;
    super::series::add(&mut found.content.report, broken);
    Ok(Found { hash, ..found })
}
