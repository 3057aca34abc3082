//! The messages between the page and the worker. They are encoded as those of the other pages.
//!
//! A drop travels as an array: the encoded settings, and then each `File`.

use quorate_advisor::MetricMapping;
use quorate_advisor::comparison::{OracleRow, ScoreRow};
use quorate_advisor::study::{Basis, Inputs, Outcome};
use quorate_base::Micros;
use quorate_engine::shared::format::sentence;
use serde::{Deserialize, Serialize};

use crate::intake::Dropped;
use crate::settings::Entry;
use crate::source::Source;

/// The width and the height of a chart, in the units of its coordinates.
pub const EXTENT: f64 = 10_000.0;

pub const CANNOT_REPLAY: &str = "These settings cannot be replayed.";

/// From the page to the worker. A `String` is the name of a policy.
pub enum Request {
    OpenSampleManifest,
    /// Saves the sample or the combination that is open.
    SaveRecording,
    Compare(Box<Job>),
    /// Tunes the policies of the latest job. The replies repeat the ID.
    Tune(u32),
    StopTuning,
    Chart {
        range: Range,
        time_marks: u64,
        /// The policies whose replicas are drawn. All get a strip of their overload.
        drawn: Vec<String>,
    },
    Explain {
        tick: usize,
        policy: String,
    },
    NextOverload {
        after: Option<usize>,
        policy: String,
    },
    Sweep {
        id: u32,
        policy: String,
        paths: Vec<String>,
    },
    StopSweep,
    /// If the flag is set, any advice for the policy is applied first.
    Export(String, Format, bool),
    Report {
        headline: Vec<String>,
        price: f64,
    },
}

/// From the worker to the page.
pub enum Reply {
    /// The activity, and its progress from 0 to 1.
    Progress(String, f64),
    Dropped(Dropped),
    SampleManifest(Box<Entry>),
    /// The ID of a job, and the state of its recording.
    Opened(u32, Opening),
    Problem(Problem),
    /// The ID of a job, and its result.
    Compared(u32, Result<Box<Scores>, Failure>),
    /// The ID of a tuning, and its progress from 0 to 1.
    Tuning(u32, f64),
    Tuned(u32, Tuned),
    Chart(Chart),
    Overview(Overview),
    Moment(Moment),
    Overload(Option<(usize, Micros)>),
    /// One of `total` combinations has been tried. An invalid combination has no point.
    Swept {
        id: u32,
        total: usize,
        point: Option<Box<Point>>,
    },
    Export(Export),
    /// The name and the text of a file to save.
    Save(String, String),
}

/// All that the figures depend on.
#[derive(Clone, PartialEq)]
pub struct Job {
    pub id: u32,
    pub recording: Source,
    pub inputs: Inputs,
    /// The first is the user's autoscaler.
    pub policies: Vec<Entry>,
    /// See [`Settings::first_version`](crate::settings::Settings::first_version).
    pub first_version: Option<Entry>,
}

#[derive(Clone, Default, PartialEq)]
pub enum Opening {
    #[default]
    Pending,
    /// The names of the files to drop. It is empty if the settings name no recording.
    LacksFiles(Vec<String>),
    Asks(Vec<Problem>),
    Read(Box<Reading>),
}

/// Why the settings cannot be replayed.
#[derive(Clone, PartialEq)]
pub struct Failure {
    pub sentences: Vec<String>,
    pub field: Field,
}

/// The place of the field that can correct a [`Failure`].
#[derive(Clone, PartialEq)]
pub enum Field {
    /// Among the details of the recording.
    Details,
    /// There, or under "Advanced".
    Anywhere,
    /// Among the settings of this policy.
    Policy(String),
}

impl Failure {
    pub fn new(error: &dyn std::fmt::Display, field: Field) -> Self {
        let cause = sentence(&error.to_string()) + ".";
        Self {
            sentences: vec![CANNOT_REPLAY.into(), cause],
            field,
        }
    }
}

/// How a recording was read.
#[derive(Clone, PartialEq)]
pub struct Reading {
    pub name: String,
    /// Whether it is a sample or a combination, and so not on the user's disk.
    pub is_generated: bool,
    /// The text after a value of the load.
    pub unit: String,
    pub is_cpu: bool,
    pub rows: usize,
    pub step: Micros,
    pub duration: Micros,
    /// The numeric columns besides the time and the load.
    pub columns: Vec<String>,
    pub facts: Vec<(String, String)>,
    pub notes: Vec<String>,
    pub offers: Vec<OfferRow>,
}

#[derive(Clone, PartialEq)]
pub struct OfferRow {
    pub caption: String,
    pub offers: Vec<Offer>,
}

impl OfferRow {
    pub fn new(caption: &str, offers: Vec<Offer>) -> Self {
        Self {
            caption: caption.into(),
            offers,
        }
    }
}

/// Another way to read the files.
#[derive(Clone, PartialEq)]
pub struct Offer {
    pub label: String,
    pub source: Source,
}

impl Offer {
    pub fn new(label: &str, source: Source) -> Self {
        Self {
            label: label.into(),
            source,
        }
    }
}

/// An error, a notice or a question about a file.
#[derive(Clone, PartialEq)]
pub struct Problem {
    pub title: String,
    pub detail: String,
    pub is_error: bool,
    pub offers: Vec<Offer>,
}

impl Problem {
    pub fn new(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            title: title.into(),
            detail: detail.into(),
            is_error: true,
            offers: Vec::new(),
        }
    }

    pub fn notice(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            is_error: false,
            ..Self::new(title, detail)
        }
    }

    pub fn refusal(file: &str, error: &dyn std::error::Error) -> Self {
        Self::new(
            format!("{file} was not loaded."),
            sentence(&error.to_string()),
        )
    }
}

#[derive(Clone)]
pub struct Scores {
    /// The policies that have all their metrics.
    pub policies: Vec<Scored>,
    /// The name of each other policy, and the reason.
    pub unscored: Vec<(String, String)>,
    pub oracle: Option<OracleRow>,
    pub sizes: Sizes,
    pub capacity: Fact,
    pub cpu_limit: Option<Fact>,
    /// The comparison with the recorded replicas.
    pub fit: Option<String>,
    /// Present if a metric depends on it.
    pub request_duration: Option<Fact>,
    pub metrics: Vec<Metric>,
    /// The sentence on the time between decisions.
    pub interval: String,
    pub warnings: Vec<Warning>,
    /// The command that gives the same numbers.
    pub command: String,
    /// The policies that the command reads from their JSON exports.
    pub exported: Vec<String>,
}

/// The values in use, whether they were given or not.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Sizes {
    /// The requests per second that fully use a replica, in thousandths.
    pub rate_milli: u64,
    pub request_millis: u64,
    pub cpu_request_milli: Option<u64>,
    pub cpu_limit_milli: Option<u64>,
    pub start_up_seconds: u64,
    pub overload_percent: u32,
    pub peak_nodes: u32,
    pub min_nodes: u32,
    pub max_nodes: u32,
}

/// An assumption, and where it comes from.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Fact {
    pub basis: Basis,
    pub text: String,
}

/// A metric that a policy reads.
#[derive(Clone, PartialEq)]
pub struct Metric {
    pub name: String,
    /// `None` if the metric is missing.
    pub source: Option<(MetricMapping, Fact)>,
}

#[derive(Clone)]
pub struct Warning {
    pub text: String,
    /// The label of a button, and the inputs that it sets.
    pub remedy: Option<(String, Inputs)>,
}

/// The findings of a tuning.
#[derive(Default)]
pub struct Tuned {
    pub headline: Option<String>,
    /// Whether the headline asks the user to test a pod under load.
    pub asks_for_load_test: bool,
    /// The comparison of the policies at equal overload.
    pub verdict: Option<String>,
    /// The warnings that the scores lack.
    pub warnings: Vec<String>,
    pub advice: Option<Advice>,
    /// The overload within which costs are compared, in minutes.
    pub budget: f64,
    pub frontiers: Vec<Frontier>,
}

pub struct Advice {
    /// States the budget of a saving, or the limits of the figures.
    pub method: String,
    pub caveats: Vec<String>,
    /// The heading of the table, which gives the length of the recording.
    pub period: String,
    pub today: Outcome,
    /// The headline describes the first.
    pub suggestions: Vec<Suggestion>,
}

#[derive(Clone)]
pub struct Suggestion {
    pub kind: String,
    /// The new settings, and their result.
    pub entry: Entry,
    pub outcome: Outcome,
    pub doubt: Option<Doubt>,
    /// A unified diff, or a list of changes.
    pub diff: String,
    /// The name and the bytes of the changed manifest.
    pub file: Option<(String, Vec<u8>)>,
}

pub struct Frontier {
    pub name: String,
    pub points: Vec<Spot>,
    /// The cheapest settings within the budget.
    pub matched: Option<(String, Spot)>,
}

impl Scores {
    pub fn of(&self, name: &str) -> Option<&Scored> {
        self.policies.iter().find(|it| it.name == name)
    }
}

#[derive(Clone)]
pub struct Scored {
    pub name: String,
    pub score: ScoreRow,
    pub max_nodes: u32,
}

/// A part of the recording, in microseconds from its first row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Range {
    pub from: u64,
    pub length: u64,
}

impl Range {
    /// The position of a time: 0 at the start of the range and 1 at its end.
    pub fn position(self, at: Micros) -> f64 {
        (at.0 as f64 - self.from as f64) / self.length.max(1) as f64
    }

    /// The time at a position.
    pub fn at(self, position: f64) -> f64 {
        self.from as f64 + position * self.length as f64
    }
}

/// A range of the recording, ready to draw. Paths and positions run from 0 to [`EXTENT`].
#[derive(Default)]
pub struct Chart {
    pub range: Range,
    pub caption: String,
    pub time_marks: Vec<(u64, String)>,
    pub node_marks: Vec<u64>,
    /// The requests per second that a node serves within the service level.
    pub rate_per_node: f64,
    pub demand: String,
    /// The recorded replicas. It may be empty.
    pub recorded: String,
    /// The user's autoscaler with the first proposal.
    pub proposed: Option<Line>,
    /// The areas of the replicas that the proposal saves and adds, for the fill rule `evenodd`.
    pub difference: Option<[String; 2]>,
    pub lines: Vec<Line>,
    pub columns: Vec<Column>,
}

/// The user's autoscaler, and the proposal if there is one, in the period that the headline describes.
#[derive(Default)]
pub struct Overview {
    pub chart: Chart,
    /// Today's result, and then the proposal's.
    pub spots: Vec<Spot>,
    pub doubt: Option<Doubt>,
    /// A link to the peak in the laboratory, if that can simulate it.
    pub laboratory: Option<String>,
}

/// The reason why replayed figures are not shown.
#[derive(Clone, Copy, PartialEq)]
pub enum Doubt {
    /// The proposal is a saving, whose overload no replay can predict.
    Untested,
    /// The pods may be saturated, which also hides today's overload and the proposal's cost.
    UnknownDemand,
}

pub struct Line {
    pub name: String,
    /// `None` if the policy is not drawn.
    pub fleet: Option<String>,
    /// The area of the strategy's band, for the fill rule `evenodd`, if it has one and is drawn.
    pub band: Option<String>,
    pub overload: String,
    pub overloaded: Micros,
}

/// The busiest tick in one column of the chart.
pub struct Column {
    /// Where the column starts, from 0 to 1.
    pub left: f64,
    pub tick: usize,
    pub time: String,
    pub rate: f64,
    pub needed: u32,
    /// One number per line.
    pub ready: Vec<u32>,
}

/// Every policy's decision in one tick.
#[derive(Clone)]
pub struct Moment {
    pub at: Micros,
    pub time: String,
    pub rate: f64,
    pub needed: u32,
    pub decisions: Vec<Explanation>,
    /// A link to this moment in the laboratory, or the reason why there is none.
    pub laboratory: Result<String, String>,
}

#[derive(Clone)]
pub struct Explanation {
    pub name: String,
    pub ready: u32,
    pub reason: String,
    pub would_change: String,
}

/// One combination of settings, and its result.
#[derive(Clone)]
pub struct Point {
    pub entry: Entry,
    pub spot: Spot,
}

/// The cost and the overload of a replay.
#[derive(Clone, Copy)]
pub struct Spot {
    /// Billed node-hours.
    pub hours: f64,
    pub minutes: f64,
    pub flips: u64,
}

impl From<Outcome> for Spot {
    fn from(outcome: Outcome) -> Self {
        Self {
            hours: outcome.billed_node_hours,
            minutes: outcome.under_provisioned_min,
            flips: outcome.flips,
        }
    }
}

impl From<ScoreRow> for Spot {
    fn from(score: ScoreRow) -> Self {
        Self {
            hours: score.billed_node_seconds as f64 / 3_600.0,
            minutes: score.under_provisioned.0 as f64 / 60e6,
            flips: score.flips,
        }
    }
}

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub enum Format {
    #[default]
    Hpa,
    Ec2,
    Azure,
    Json,
}

#[derive(Clone, Default)]
pub struct Export {
    pub file: String,
    pub text: String,
    pub notes: Vec<String>,
}
