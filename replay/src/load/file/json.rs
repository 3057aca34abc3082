//! Files in JSON: an answer, a list of objects, or an object a line.

use std::io::Cursor;

use serde_json::Value;

use super::choices::{Choices, OpenError};
use super::lenient::put_right;
use super::source::{Source, line_end};
use super::{Found, answers, objects, prometheus, table};
use crate::load::trace::{LineHash, TraceError};

/// As a tree, a file takes many times its size.
const MOST_BYTES: usize = 64 << 20;

/// Whether a file that begins so is JSON.
pub(super) fn is_json(head: &[u8]) -> bool {
    let mut head = head.to_vec();
    put_right(&mut head);
    matches!(head.trim_ascii_start().first(), Some(b'{' | b'['))
}

/// Reads whichever it is.
pub(super) fn find(
    source: &mut Source<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let mut head = source.head()?;
    put_right(&mut head);
    if is_by_line(&head) {
        return by_line(source, choices, progress);
    }
    let mut bytes = source.held()?;
    let mut hash = LineHash::default();
    hash.update(&bytes);
    put_right(&mut bytes);
    let text = str::from_utf8(&bytes).map_err(|error| TraceError::Json {
        line: bytes[..error.valid_up_to()]
            .split(|&byte| byte == b'\n')
            .count() as u64,
        what: "the text is not UTF-8".into(),
    })?;
    let value = if bytes.len() <= MOST_BYTES && !prometheus::is_answer(text) {
        serde_json::from_str::<Value>(text).ok()
    } else {
        None
    };
    if let Some(found) = value.as_ref().and_then(answers::of) {
        return Ok(Found {
            content: found.read(choices)?,
            times: "its data points".into(),
            load: format!("the {} response", found.system),
            seconds: found.seconds,
            name: String::new(),
            identity: String::new(),
            hash,
        });
    }
    if let Some(Value::Array(objects)) = value
        && let Some(rows) = objects::table(objects.into_iter())
    {
        let found = of_rows(rows, choices, progress)?;
        return Ok(Found { hash, ..found });
    }
    let content = prometheus::read(text, choices)?;
    Ok(Found {
        load: format!(
            "the Prometheus series {}",
            content.report.series.join(" + ")
        ),
        times: "its samples".into(),
        seconds: Some(1),
        name: content.report.series.first().cloned().unwrap_or_default(),
        content,
        identity: String::new(),
        hash,
    })
}

/// Whether the first line is an object of its own, and another one follows.
fn is_by_line(head: &[u8]) -> bool {
    let end = line_end(head);
    let mut lines = head
        .split(|&byte| byte == end)
        .map(<[u8]>::trim_ascii)
        .filter(|line| !line.is_empty());
    let is_object = |line: &[u8]| {
        let line = line.strip_suffix(b",").unwrap_or(line);
        serde_json::from_slice::<serde_json::Map<String, Value>>(line).is_ok()
    };
    lines.next().is_some_and(is_object) && lines.next().is_some_and(|line| line.starts_with(b"{"))
}

fn by_line(
    source: &mut Source<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let mut objects = Vec::new();
    let mut broken = None;
    let mut json = Vec::new();
    let hash = source.lines(progress, &mut |line, bytes| {
        json.clear();
        json.extend_from_slice(bytes);
        put_right(&mut json);
        if json.trim_ascii().is_empty() || broken.is_some() {
            return;
        }
        match serde_json::from_slice(&json) {
            Ok(object) if objects::is_row(&object) => objects.push(object),
            Ok(_) => {}
            Err(error) => {
                let what = format!("invalid JSON: {error}");
                broken = Some(TraceError::Json { line, what });
            }
        }
    })?;
    if let Some(error) = broken {
        return Err(error.into());
    }
    let rows = objects::table(objects.into_iter());
    let rows = rows.ok_or_else(|| super::refused("the JSON objects need a time and a number"))?;
    let found = of_rows(rows, choices, &mut |_| {})?;
    Ok(Found { hash, ..found })
}

fn of_rows(
    rows: Vec<u8>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let mut source = Source::new(Cursor::new(rows), usize::MAX)?;
    let head = source.head()?;
    table(&mut source, &head, choices, progress)
}
