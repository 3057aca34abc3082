//! The answer of Prometheus to a range query.
//!
//! `{"status": "success", "data": {"resultType": "matrix", "result": [{"metric": {…}, "values":
//! [[1700000000, "12.5"], …]}]}}`, or only the `data`, or only the `result`. A query usually
//! answers with several series. Taking the first one would make the load depend on an order that
//! means nothing, so the file must have one, or an option says which, or that they are to be added.
//!
//! Samples are kept as they are written until they are read, digit by digit: a parser of JSON would
//! make doubles of the times, and its errors would not know the line of a number that is
//! well-formed and wrong.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::value::RawValue;

use super::choices::{Choices, OpenError};
use super::number::is_absent;
use super::outline::{Outline, syntax_error};
use super::series;
use super::time::TimeForm;
use crate::rows::{Content, FieldFault, TraceError, count_milli, cut};

/// The response, or its `data`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Answer<'a> {
    status: Option<String>,
    error: Option<String>,
    #[serde(borrow)]
    data: Option<&'a RawValue>,
    result_type: Option<String>,
    #[serde(borrow)]
    result: Option<&'a RawValue>,
}

#[derive(Deserialize)]
struct Series<'a> {
    #[serde(default)]
    metric: BTreeMap<String, String>,
    #[serde(borrow, default)]
    values: Vec<&'a RawValue>,
}

/// Whether a document has the structure of such a response.
pub(crate) fn is_answer(outline: &Outline) -> bool {
    match outline {
        Outline::List(series) => series
            .first()
            .is_none_or(|first| Outline::of(first).has("values")),
        Outline::Object(fields) => {
            let has_result = |data: &&RawValue| Outline::of(data).has("resultType");
            outline.has("resultType")
                || outline.has("errorType")
                || fields.get("data").is_some_and(has_result)
        }
    }
}

/// Reads the series that `choices` name.
pub(crate) fn read(text: &str, choices: &Choices) -> Result<Content, OpenError> {
    let file = File { text };
    let all: Vec<Series> = file.part(file.result(text)?)?;
    let names = all
        .iter()
        .map(|series| (name(series), series.metric.clone().into_iter().collect()));
    let names: Vec<_> = names.collect();
    let chosen = series::choose(&names, choices)?;
    let mut read = Vec::new();
    for &place in &chosen {
        read.push(file.samples(&all[place], &names[place].0, choices)?);
    }
    let mut rows = match <[Content; 1]>::try_from(read) {
        Ok([only]) => only,
        Err(several) => series::sum(several, choices)?,
    };
    rows.report.series = chosen
        .into_iter()
        .map(|place| names[place].0.clone())
        .collect();
    Ok(rows)
}

/// The name of a series as Prometheus writes it: `requests_total{job="web"}`.
fn name(series: &Series) -> String {
    let mut labels = Vec::new();
    let mut name = "";
    for (label, value) in &series.metric {
        if label == "__name__" {
            name = value;
        } else {
            labels.push(format!("{label}={value:?}"));
        }
    }
    if labels.is_empty() && !name.is_empty() {
        return name.to_owned();
    }
    format!("{name}{{{}}}", labels.join(","))
}

/// A file, in which every part knows its line.
#[derive(Clone, Copy)]
struct File<'a> {
    text: &'a str,
}

impl<'a> File<'a> {
    /// The list of series, whatever it is wrapped in.
    fn result(self, text: &'a str) -> Result<&'a str, TraceError> {
        if text.trim_start().starts_with('[') {
            return Ok(text);
        }
        let answer: Answer = self.part(text)?;
        if answer.status.is_some_and(|status| status != "success") {
            let what = answer.error.unwrap_or_else(|| "no reason given".into());
            return Err(TraceError::QueryFailed(what));
        }
        if let Some(data) = answer.data {
            return self.result(data.get());
        }
        let what = match (answer.result_type.as_deref(), answer.result) {
            (Some("matrix"), Some(result)) => return Ok(result.get()),
            (Some(other), Some(_)) => format!(
                "the result is a {}, not a matrix; use a range query",
                cut(other)
            ),
            _ => "the Prometheus response has no `result`".into(),
        };
        Err(TraceError::Json {
            line: self.line(text),
            what,
        })
    }

    /// A part of the file as a `T`.
    fn part<T: Deserialize<'a>>(self, part: &'a str) -> Result<T, TraceError> {
        serde_json::from_str(part).map_err(|error| syntax_error(&error, self.line(part)))
    }

    /// The samples of a series as rows.
    fn samples(
        self,
        series: &Series<'a>,
        name: &str,
        choices: &Choices,
    ) -> Result<Content, TraceError> {
        let mut rows = Content::new(choices.limits, choices.bad_rows);
        for &sample in &series.values {
            let place = |fault| TraceError::Sample {
                line: self.line(sample.get()),
                series: name.to_owned(),
                fault,
            };
            if rows.is_full() {
                return Err(TraceError::TooManyRows {
                    line: self.line(sample.get()),
                    limit: choices.limits.rows,
                });
            }
            if let Err(fault) = push(&mut rows, sample.get())
                && !rows.counted_only()
            {
                rows.bad(place(fault))?;
            }
        }
        Ok(rows)
    }

    /// The line on which `part`, which is a part of the file, begins.
    fn line(self, part: &str) -> u64 {
        let offset = part
            .as_ptr()
            .addr()
            .saturating_sub(self.text.as_ptr().addr());
        line_at(self.text.as_bytes(), offset)
    }
}

fn line_at(bytes: &[u8], offset: usize) -> u64 {
    let before = &bytes[..offset.min(bytes.len())];
    before.split(|&byte| byte == b'\n').count() as u64
}

/// Takes `[time, "value"]`.
fn push(rows: &mut Content, sample: &str) -> Result<(), FieldFault> {
    let no_sample = || FieldFault::NotASample(cut(sample));
    let (time, value): (&RawValue, &RawValue) =
        serde_json::from_str(sample).map_err(|_| no_sample())?;
    let moment = TimeForm::Since1970(0)
        .read(time.get(), None)
        .ok_or_else(no_sample)?;
    let unescaped: String;
    let value = if value.get().starts_with('"') {
        unescaped = serde_json::from_str(value.get()).map_err(|_| no_sample())?;
        unescaped.as_str()
    } else {
        value.get()
    };
    if is_absent(value) {
        rows.report.absent += 1;
        return Ok(());
    }
    rows.push(moment, time.get(), count_milli(value)?)
}
