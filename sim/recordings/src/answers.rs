//! Reads the JSON responses of monitoring systems as time series.
//!
//! Every system wraps its points in its own way, and every one is told by names that no other has. The
//! answers of Prometheus, which are the longest, are read apart (`prometheus.rs`), and rows that are objects
//! as a table (`objects.rs`).

use quorate_traces::decimal::fixed_point;
use quorate_traces::time::{Clock, DateOrder, Instant};
use serde_json::Value;

use super::choices::{Choices, DecimalSign, OpenError};
use super::number::{self, is_absent, seconds_of_rate};
use super::series::{self, Labels};
use super::time::TimeForm;
use crate::rows::{Content, FieldFault, TraceError, cut};

/// One series: its name, its labels, and pairs of a time and a value.
struct Series<'a> {
    name: String,
    labels: Labels,
    points: Vec<(&'a Value, &'a Value)>,
}

/// All series of an answer.
pub(crate) struct Found<'a> {
    /// Which system answers so.
    pub(crate) system: &'static str,
    series: Vec<Series<'a>>,
    /// For how many seconds the numbers are, if they are rates.
    pub(crate) seconds: Option<u64>,
}

/// The answer that a value is, if it is one that is known here.
pub(crate) fn of(value: &Value) -> Option<Found<'_>> {
    let forms: [fn(&Value) -> Option<Found<'_>>; 9] = [
        grafana,
        graphite,
        cloudwatch_statistics,
        cloudwatch_data,
        datadog,
        azure,
        google,
        influx,
        elastic,
    ];
    let is_one = |found: &Found<'_>| !found.series.is_empty();
    forms
        .into_iter()
        .find_map(|form| form(value).filter(is_one))
}

/// Whether a response declares its series to be cumulative counters.
pub(crate) fn has_counters(value: &Value) -> bool {
    is_cumulative(&value.get("timeSeries").unwrap_or(value)[0])
}

fn is_cumulative(series: &Value) -> bool {
    series["metricKind"] == "CUMULATIVE"
}

impl Found<'_> {
    /// The load: the one series, the one that was chosen, or the sum.
    pub(crate) fn read(&self, choices: &Choices) -> Result<Content, OpenError> {
        let names = self
            .series
            .iter()
            .map(|series| (series.name.clone(), series.labels.clone()));
        let names: Vec<(String, Labels)> = names.collect();
        let chosen = series::choose(&names, choices)?;
        let mut contents = Vec::new();
        for &place in &chosen {
            contents.push(self.series[place].content(choices)?);
        }
        let mut content = match contents.len() {
            1 => contents.remove(0),
            _ => series::sum(contents, choices)?,
        };
        content.report.series = chosen
            .into_iter()
            .map(|place| names[place].0.clone())
            .collect();
        Ok(content)
    }
}

impl Series<'_> {
    /// The points in the order of their times: some systems answer in none.
    fn content(&self, choices: &Choices) -> Result<Content, TraceError> {
        let mut content = Content::new(choices.limits, choices.bad_rows);
        let mut points = Vec::new();
        for &(time, value) in &self.points {
            match point(time, value) {
                Ok(Some(point)) => points.push(point),
                Ok(None) => content.report.absent += 1,
                Err(fault) => content.bad(self.error(fault))?,
            }
        }
        quorate_traces::arithmetic::sort_by(&mut points, |((_, a), _), ((_, b), _)| a.cmp(b));
        for (time, milli) in points {
            if content.is_full() {
                let limit = choices.limits.rows;
                return Err(TraceError::TooManyRows { line: 1, limit });
            }
            if let Err(fault) = content.push(time, "", milli) {
                content.bad(self.error(fault))?;
            }
        }
        Ok(content)
    }

    fn error(&self, fault: FieldFault) -> TraceError {
        TraceError::Sample {
            line: 1,
            series: self.name.clone(),
            fault,
        }
    }
}

/// A time and a number in thousandths.
type Point = ((Clock, Instant), u64);

fn point(time: &Value, value: &Value) -> Result<Option<Point>, FieldFault> {
    let value = plain(value);
    if is_absent(&value) {
        return Ok(None);
    }
    let text = plain(time);
    let form = match fixed_point(&text, 0) {
        Ok(_) => TimeForm::unix(&text),
        Err(_) => TimeForm::Text(DateOrder::DayFirst),
    };
    let time = form
        .read(&text, None)
        .ok_or_else(|| FieldFault::NotATime(cut(&text)))?;
    number::read(&value, DecimalSign::Point).map(|(milli, _)| Some((time, milli)))
}

/// A text without its quotes, or a number.
fn plain(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

fn text(value: &Value, name: &str) -> String {
    value.get(name).map_or_default(plain)
}

fn list<'a>(value: &'a Value, name: &str) -> &'a [Value] {
    value
        .get(name)
        .and_then(Value::as_array)
        .map_or(&[], Vec::as_slice)
}

/// The members of an object as labels.
fn labels(value: Option<&Value>) -> Labels {
    let members = value.and_then(Value::as_object).into_iter().flatten();
    members
        .map(|(name, value)| (name.clone(), plain(value)))
        .collect()
}

/// `requests{job="web"}`, or the labels alone, which are put in order.
fn named(name: &str, labels: &mut Labels) -> String {
    quorate_traces::arithmetic::sort_by(labels, Ord::cmp);
    let pairs: Vec<String> = labels
        .iter()
        .map(|(name, value)| format!("{name}={value:?}"))
        .collect();
    match (name, &pairs[..]) {
        (name, []) => name.to_owned(),
        (name, _) => format!("{name}{{{}}}", pairs.join(",")),
    }
}

/// Data frames of Grafana: columns with a schema, anywhere in an answer of its API or in a panel's data.
fn grafana(value: &Value) -> Option<Found<'_>> {
    fn frames<'a>(value: &'a Value, found: &mut Vec<&'a Value>) {
        if value.get("schema").is_some() && value.get("data").is_some() {
            found.push(value);
            return;
        }
        match value {
            Value::Array(parts) => parts.iter().for_each(|part| frames(part, found)),
            Value::Object(parts) => parts.values().for_each(|part| frames(part, found)),
            _ => {}
        }
    }
    let mut all = Vec::new();
    frames(value, &mut all);
    let mut series = Vec::new();
    let mut seconds = None;
    for frame in all {
        let fields = list(&frame["schema"], "fields");
        let columns = list(&frame["data"], "values");
        let is_time = |field: &&Value| text(field, "type") == "time";
        let time = fields.iter().position(|field| is_time(&field));
        // A query without results leaves an empty frame.
        let Some(times) = time.and_then(|time| columns.get(time)?.as_array()) else {
            continue;
        };
        for (field, column) in fields
            .iter()
            .zip(columns)
            .filter(|(field, _)| text(field, "type") == "number")
        {
            let mut labels = labels(field.get("labels"));
            let config = field.get("config").unwrap_or(&Value::Null);
            let shown = text(config, "displayNameFromDS");
            let name = if shown.is_empty() {
                named(&text(field, "name"), &mut labels)
            } else {
                shown
            };
            seconds = seconds.or_else(|| seconds_of_rate(&text(config, "unit")));
            series.push(Series {
                name,
                labels,
                points: times.iter().zip(column.as_array()?).collect(),
            });
        }
    }
    Some(Found {
        system: "Grafana",
        series,
        // Most panels show rates; a frame that counts says so in no field.
        seconds: seconds.or(Some(1)),
    })
}

/// `[{"target": …, "datapoints": [[value, time], …]}]`, also of older versions of Grafana.
fn graphite(value: &Value) -> Option<Found<'_>> {
    let targets = value.as_array()?;
    let series = targets.iter().map(|target| {
        let points = target.get("datapoints")?.as_array()?.iter();
        Some(Series {
            name: text(target, "target"),
            labels: [("target".to_owned(), text(target, "target"))].into(),
            points: points
                .map(|pair| Some((pair.get(1)?, pair.get(0)?)))
                .collect::<Option<_>>()?,
        })
    });
    Some(Found {
        system: "Graphite",
        series: series.collect::<Option<_>>()?,
        seconds: None,
    })
}

/// `aws cloudwatch get-metric-statistics`.
fn cloudwatch_statistics(value: &Value) -> Option<Found<'_>> {
    let points = value.get("Datapoints")?.as_array()?;
    let first = points.first()?;
    let names = ["Sum", "SampleCount", "Average", "Maximum", "Minimum"];
    let name = names.into_iter().find(|name| !first[name].is_null())?;
    let values = points
        .iter()
        .map(|point| Some((point.get("Timestamp")?, point.get(name)?)));
    Some(Found {
        system: "CloudWatch",
        series: vec![Series {
            name: text(value, "Label"),
            labels: Labels::new(),
            points: values.collect::<Option<_>>()?,
        }],
        seconds: seconds_of_rate(&text(first, "Unit")),
    })
}

/// `aws cloudwatch get-metric-data`.
fn cloudwatch_data(value: &Value) -> Option<Found<'_>> {
    let results = value.get("MetricDataResults")?.as_array()?;
    let series = results.iter().map(|result| {
        let (times, values) = (
            result.get("Timestamps")?.as_array()?,
            result.get("Values")?.as_array()?,
        );
        Some(Series {
            name: text(result, "Label"),
            labels: ["Id", "Label"]
                .map(|name| (name.to_owned(), text(result, name)))
                .into(),
            points: times.iter().zip(values).collect(),
        })
    });
    // A series has one result on each page.
    let mut joined: Vec<Series> = Vec::new();
    for page in series {
        let page = page?;
        match joined
            .iter_mut()
            .find(|series| series.labels == page.labels)
        {
            Some(series) => series.points.extend(page.points),
            None => joined.push(page),
        }
    }
    Some(Found {
        system: "CloudWatch",
        series: joined,
        seconds: None,
    })
}

/// The timeseries of Datadog, of both versions of its API.
fn datadog(value: &Value) -> Option<Found<'_>> {
    let tags = |tags: &Value| -> Labels {
        let all = tags
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str);
        all.filter_map(|tag| tag.split_once(':'))
            .map(|(name, value)| (name.into(), value.into()))
            .collect()
    };
    if let Some(attributes) = value.get("data").and_then(|data| data.get("attributes")) {
        let times = attributes.get("times")?.as_array()?;
        let all = list(attributes, "series")
            .iter()
            .zip(list(attributes, "values"));
        let series = all.map(|(series, values)| {
            let mut labels = tags(&series["group_tags"]);
            Some(Series {
                name: named("", &mut labels),
                labels,
                points: times.iter().zip(values.as_array()?).collect(),
            })
        });
        return Some(Found {
            system: "Datadog",
            series: series.collect::<Option<_>>()?,
            seconds: None,
        });
    }
    let all = value.get("series")?.as_array()?;
    let series = all.iter().map(|series| {
        let points = series.get("pointlist")?.as_array()?.iter();
        let mut labels = tags(&series["tag_set"]);
        Some(Series {
            name: named(&text(series, "metric"), &mut labels),
            labels,
            points: points
                .map(|pair| Some((pair.get(0)?, pair.get(1)?)))
                .collect::<Option<_>>()?,
        })
    });
    let series: Vec<Series> = series.collect::<Option<_>>()?;
    // `"unit": [{"name": "request"}, {"name": "second"}]` is a rate.
    let per = all
        .first()
        .and_then(|series| series.get("unit")?.get(1)?.get("name")?.as_str());
    let is_rate = all
        .first()
        .is_some_and(|series| text(series, "expression").contains("as_rate"));
    Some(Found {
        system: "Datadog",
        series,
        seconds: per
            .and_then(|per| seconds_of_rate(&format!("/{per}")))
            .or(is_rate.then_some(1)),
    })
}

/// `az monitor metrics list`.
fn azure(value: &Value) -> Option<Found<'_>> {
    let metrics = value.get("value")?.as_array()?;
    let names = ["total", "count", "average", "maximum", "minimum"];
    let mut series = Vec::new();
    for metric in metrics {
        for part in metric.get("timeseries")?.as_array()? {
            let points = part.get("data")?.as_array()?;
            let name = names
                .into_iter()
                .find(|name| points.iter().any(|point| !point[name].is_null()));
            let value = |point| {
                name.and_then(|name| Value::get(point, name))
                    .unwrap_or(&Value::Null)
            };
            let pairs = list(part, "metadatavalues").iter();
            let mut labels: Labels = pairs
                .map(|pair| (text(&pair["name"], "value"), text(pair, "value")))
                .collect();
            series.push(Series {
                name: named(&text(&metric["name"], "value"), &mut labels),
                labels,
                points: points
                    .iter()
                    .map(|point| Some((point.get("timeStamp")?, value(point))))
                    .collect::<Option<_>>()?,
            });
        }
    }
    let unit = metrics
        .first()
        .map_or_default(|metric| text(metric, "unit"));
    Some(Found {
        system: "Azure Monitor",
        series,
        seconds: unit.ends_with("PerSecond").then_some(1),
    })
}

/// The time series of Google Cloud Monitoring.
fn google(value: &Value) -> Option<Found<'_>> {
    let all = value.get("timeSeries").unwrap_or(value).as_array()?;
    let series = all.iter().map(|series| {
        let mut labels = labels(series.get("metric")?.get("labels"));
        labels.extend(self::labels(
            series
                .get("resource")
                .and_then(|resource| resource.get("labels")),
        ));
        let points = series.get("points")?.as_array()?.iter().map(|point| {
            let interval = point.get("interval")?;
            let value = point.get("value")?.as_object()?.values().next()?;
            // All points of a counter start when the counter did.
            let start = interval.get("startTime").filter(|_| !is_cumulative(series));
            // A distribution counts its samples.
            let value = if value.is_object() {
                &value["count"]
            } else {
                value
            };
            Some((start.or_else(|| interval.get("endTime"))?, value))
        });
        Some(Series {
            name: named(&text(&series["metric"], "type"), &mut labels),
            labels,
            points: points.collect::<Option<_>>()?,
        })
    });
    let unit = text(value, "unit") + &all.first().map_or_default(|series| text(series, "unit"));
    Some(Found {
        system: "Google Cloud Monitoring",
        series: series.collect::<Option<_>>()?,
        seconds: seconds_of_rate(&unit),
    })
}

/// `{"results": [{"series": [{"columns": ["time", "value"], "values": […]}]}]}` of `InfluxDB`.
fn influx(value: &Value) -> Option<Found<'_>> {
    let mut series = Vec::new();
    for part in value
        .get("results")?
        .as_array()?
        .iter()
        .flat_map(|result| list(result, "series"))
    {
        let columns = list(part, "columns");
        let time = columns.iter().position(|name| name == "time")?;
        for (at, column) in columns.iter().enumerate().filter(|&(at, _)| at != time) {
            let mut labels = labels(part.get("tags"));
            labels.push(("column".into(), plain(column)));
            let rows = list(part, "values").iter();
            series.push(Series {
                name: named(&text(part, "name"), &mut labels),
                labels,
                points: rows
                    .map(|row| Some((row.get(time)?, row.get(at)?)))
                    .collect::<Option<_>>()?,
            });
        }
    }
    Some(Found {
        system: "InfluxDB",
        series,
        seconds: None,
    })
}

/// A date histogram of Elasticsearch: buckets with a time and a count of documents.
fn elastic(value: &Value) -> Option<Found<'_>> {
    let aggregations = value.get("aggregations")?.as_object()?;
    let series = aggregations.iter().map(|(name, aggregation)| {
        let buckets = aggregation.get("buckets")?.as_array()?.iter();
        Some(Series {
            name: name.clone(),
            labels: [("aggregation".to_owned(), name.clone())].into(),
            points: buckets
                .map(|bucket| Some((bucket.get("key")?, bucket.get("doc_count")?)))
                .collect::<Option<_>>()?,
        })
    });
    Some(Found {
        system: "Elasticsearch",
        series: series.collect::<Option<_>>()?,
        seconds: None,
    })
}
