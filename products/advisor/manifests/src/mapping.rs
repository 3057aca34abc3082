//! Mappings from the metrics that a policy reads to the quantities that a replay knows.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// Tells a replay how to compute one of the metrics that a policy reads.
///
/// The text form is `METRIC=SOURCE`, optionally followed by `*FACTOR` and by `/replica`.
///
/// # Examples
///
/// ```
/// use quorate_manifests::mapping::{MetricMapping, Source};
///
/// let mapping: MetricMapping = "ALBRequestCountPerTarget=rps*60/replica".parse()?;
/// let per_minute = MetricMapping::new("ALBRequestCountPerTarget", Source::Rate).times(60_000);
/// assert_eq!(mapping, per_minute.per_replica());
/// # Ok::<(), quorate_manifests::mapping::MappingError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
#[non_exhaustive]
pub struct MetricMapping {
    /// The name of the metric in the policy, or `memory`.
    pub metric: String,
    /// The quantity that the metric follows.
    pub source: Source,
    /// The factor by which the source is multiplied, in thousandths.
    pub factor_milli: u64,
    /// Whether the value is divided by the number of ready replicas. A total is always divided for a metric that each
    /// replica reports, such as a Kubernetes `Pods` metric.
    pub is_per_replica: bool,
}

/// A quantity from which a replay computes a metric.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Source {
    /// `rps`: the requests per second that arrive at the fleet.
    Rate,
    /// `concurrency`: the requests in flight, which is the rate times the request duration.
    Concurrency,
    /// `queue`: the length of a work queue, which holds the requests in flight and those that wait.
    Queue,
    /// `cpu`: the average CPU utilization of the ready replicas, in percent.
    Cpu,
    /// `column:NAME`: a column of the recording, which holds the total for the fleet. It does not react to the
    /// simulated fleet.
    Column(String),
    /// A number: a constant, which is the mapping's factor.
    Constant,
}

impl MetricMapping {
    /// Creates a mapping in which `metric` equals `source`.
    pub fn new(metric: impl Into<String>, source: Source) -> Self {
        Self {
            metric: metric.into(),
            source,
            factor_milli: 1_000,
            is_per_replica: false,
        }
    }

    /// Multiplies the source by a factor, in thousandths.
    #[must_use]
    pub const fn times(mut self, factor_milli: u64) -> Self {
        self.factor_milli = factor_milli;
        self
    }

    /// Divides the value by the number of ready replicas.
    #[must_use]
    pub const fn per_replica(mut self) -> Self {
        self.is_per_replica = true;
        self
    }

    /// Returns the part of the text form after the `=`.
    pub fn formula(&self) -> String {
        let factor = decimal(self.factor_milli);
        let mut formula = match &self.source {
            Source::Rate => "rps".to_owned(),
            Source::Concurrency => "concurrency".to_owned(),
            Source::Queue => "queue".to_owned(),
            Source::Cpu => "cpu".to_owned(),
            Source::Column(name) => format!("column:{name}"),
            Source::Constant => factor.clone(),
        };
        if self.factor_milli != 1_000 && self.source != Source::Constant {
            formula = format!("{formula}*{factor}");
        }
        if self.is_per_replica {
            formula.push_str("/replica");
        }
        formula
    }
}

impl fmt::Display for MetricMapping {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.metric, self.formula())
    }
}

impl FromStr for MetricMapping {
    type Err = MappingError;

    fn from_str(text: &str) -> Result<Self, MappingError> {
        let invalid = || MappingError(text.to_owned());
        let (metric, formula) = text.split_once('=').ok_or_else(invalid)?;
        let (metric, formula) = (metric.trim(), formula.trim());
        let divided = formula.strip_suffix("/replica");
        let formula = divided.unwrap_or(formula);
        let (source, factor_milli) = match formula.rsplit_once('*') {
            Some((source, factor)) => (source.trim(), thousandths(factor).ok_or_else(invalid)?),
            None => (formula.trim(), 1_000),
        };
        let scaled = |by: u64| quorate_traces::arithmetic::scaled(factor_milli, by, 1_000);
        let (source, factor_milli) = match (source, source.strip_prefix("column:")) {
            ("rps", _) => (Source::Rate, factor_milli),
            ("rpm", _) => (Source::Rate, scaled(60_000)),
            ("concurrency", _) => (Source::Concurrency, factor_milli),
            ("queue", _) => (Source::Queue, factor_milli),
            ("cpu", _) => (Source::Cpu, factor_milli),
            (_, Some(name)) if !name.is_empty() => (Source::Column(name.to_owned()), factor_milli),
            _ => (
                Source::Constant,
                scaled(thousandths(source).ok_or_else(invalid)?),
            ),
        };
        if metric.is_empty() {
            return Err(invalid());
        }
        Ok(Self {
            metric: metric.to_owned(),
            source,
            factor_milli,
            is_per_replica: divided.is_some(),
        })
    }
}

impl From<MetricMapping> for String {
    fn from(mapping: MetricMapping) -> Self {
        mapping.to_string()
    }
}

impl TryFrom<String> for MetricMapping {
    type Error = MappingError;

    fn try_from(text: String) -> Result<Self, MappingError> {
        text.parse()
    }
}

/// Text that is not a valid [`MetricMapping`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "`{0}` is not a metric mapping; write METRIC=SOURCE, where SOURCE is rps, rpm, concurrency, \
     queue, cpu, column:NAME or a number, optionally followed by *FACTOR and /replica"
)]
pub struct MappingError(String);

/// Parses a decimal number with at most three decimals, into thousandths.
pub fn thousandths(text: &str) -> Option<u64> {
    let (whole, fraction) = text.trim().split_once('.').unwrap_or((text.trim(), ""));
    let digits = format!("{whole}{fraction:0<3}");
    let is_valid = whole.len() + fraction.len() > 0
        && fraction.len() <= 3
        && digits.bytes().all(|byte| byte.is_ascii_digit());
    digits.parse().ok().filter(|_| is_valid)
}

/// Formats thousandths as a decimal number without trailing zeros.
pub fn decimal(milli: u64) -> String {
    let text = format!("{}.{:03}", milli / 1_000, milli % 1_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
