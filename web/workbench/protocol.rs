//! The messages between the page and the worker. They travel as JSON. A file travels as a `File`.

use quorate::Micros;
use quorate_sim::replay::Model;
use quorate_sim::replay::comparison::{OracleRow, ScoreRow};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use crate::samples::Sample;
use crate::settings::Entry;

/// The width and the height of a chart, in the units of its coordinates.
pub const EXTENT: f64 = 10_000.0;

/// From the page to the worker. A `String` is the name of a policy.
#[derive(Serialize, Deserialize)]
pub enum Request {
    OpenSample(Sample),
    OpenSampleManifest,
    /// Reads a file again, as the [`Offer`] with this ID says.
    Accept(usize),
    Compare(Job),
    Chart {
        range: Range,
        time_marks: u64,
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
    Export(String, Format),
    Report,
}

/// From the worker to the page.
#[derive(Serialize, Deserialize)]
pub enum Reply {
    /// The activity, and its progress from 0 to 1.
    Progress(String, f64),
    Recording(Reading),
    Policies(Vec<Entry>),
    Problem(Problem),
    /// The ID of a job, and its result.
    Compared(u32, Result<Scores, String>),
    Chart(Chart),
    Moment(Moment),
    Overload(Option<(usize, Micros)>),
    /// One of `total` combinations has been tried. An invalid combination has no point.
    Swept {
        id: u32,
        total: usize,
        point: Option<Box<Point>>,
    },
    Export(Export),
    Report(String),
}

#[derive(Serialize, Deserialize)]
pub struct Job {
    pub id: u32,
    pub model: Model,
    pub policies: Vec<Entry>,
}

/// How a recording was read.
#[derive(Clone, Serialize, Deserialize)]
pub struct Reading {
    pub name: String,
    pub sample: Option<Sample>,
    pub rows: usize,
    pub step: Micros,
    pub duration: Micros,
    /// In requests per second.
    pub peak: f64,
    pub facts: Vec<(String, String)>,
    pub notes: Vec<String>,
    pub offers: Vec<Offer>,
}

/// Another way to read a file.
#[derive(Clone, Serialize, Deserialize)]
pub struct Offer {
    pub id: usize,
    pub label: String,
}

/// An error, or a question about a file.
#[derive(Clone, Serialize, Deserialize)]
pub struct Problem {
    pub title: String,
    pub detail: String,
    pub offers: Vec<Offer>,
}

impl Problem {
    pub fn new(title: impl Into<String>, detail: impl Into<String>) -> Self {
        Self {
            title: title.into(),
            detail: detail.into(),
            offers: Vec::new(),
        }
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Scores {
    pub policies: Vec<Scored>,
    pub oracle: OracleRow,
    /// The `quorate scale` command that gives the same numbers.
    pub command: String,
}

impl Scores {
    pub fn of(&self, name: &str) -> Option<&Scored> {
        self.policies.iter().find(|it| it.name == name)
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Scored {
    pub name: String,
    pub score: ScoreRow,
    pub min_nodes: u32,
    pub max_nodes: u32,
    /// Whether the policy reads a metric that a replay counts per row.
    pub counts_requests: bool,
    /// The metrics that the policy reads and a replay does not provide.
    pub unmeasured: Vec<String>,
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
#[derive(Default, Serialize, Deserialize)]
pub struct Chart {
    pub range: Range,
    pub caption: String,
    pub time_marks: Vec<(u64, String)>,
    pub node_marks: Vec<u64>,
    /// The requests per second that a node serves within the service level.
    pub rate_per_node: f64,
    pub demand: String,
    pub lines: Vec<Line>,
    pub columns: Vec<Column>,
}

#[derive(Serialize, Deserialize)]
pub struct Line {
    pub name: String,
    pub fleet: String,
    pub overload: String,
    pub overloaded: Micros,
}

/// The busiest tick in one column of the chart.
#[derive(Serialize, Deserialize)]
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
#[derive(Clone, Serialize, Deserialize)]
pub struct Moment {
    pub at: Micros,
    pub time: String,
    pub rate: f64,
    pub needed: u32,
    pub decisions: Vec<Explanation>,
    /// A link to this moment in the laboratory, or the reason why there is none.
    pub laboratory: Result<String, String>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Explanation {
    pub name: String,
    pub ready: u32,
    pub reason: String,
    pub would_change: String,
}

/// One combination of a sweep.
#[derive(Clone, Serialize, Deserialize)]
pub struct Point {
    pub entry: Entry,
    pub score: ScoreRow,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Format {
    Hpa,
    Ec2,
    Azure,
    Json,
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Export {
    pub file: String,
    pub text: String,
    pub notes: Vec<String>,
}

pub fn encode(message: &impl Serialize) -> JsValue {
    serde_json::to_string(message)
        .expect("a message is plain data")
        .into()
}

/// Returns `None` for a message that is not text.
pub fn decode<T: DeserializeOwned>(message: &JsValue) -> Option<T> {
    Some(
        serde_json::from_str(&message.as_string()?)
            .expect("the page and the worker are one program"),
    )
}
