//! The results of a sweep.

use quorate_autoscale::Policy;
use quorate_base::Micros;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::super::Score;
use super::super::comparison::{ScoreRow, TraceFacts};
use super::assemble::assemble;
use super::error::SweepError;
use super::search::Search;

/// The results of a parameter sweep: the score of every combination of settings tried, and the Pareto fronts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sweep {
    /// Metadata of the replayed trace.
    pub trace: TraceFacts,
    /// The length of a tick.
    #[serde(rename = "interval_micros")]
    pub interval: Micros,
    /// How many ticks the recording has.
    pub ticks: u64,
    /// The base policy whose settings were varied.
    pub base: Policy,
    /// The varied settings, as JSON pointers into the policy.
    pub paths: Vec<String>,
    /// The method for choosing which combinations of settings to try.
    pub search: Search,
    /// The number of combinations in the full grid.
    pub grid_points: u64,
    /// The split of the recording into training and test parts, if any.
    pub split: Option<SplitFacts>,
    /// The evaluated combinations: first the base policy, then the others in grid order.
    pub points: Vec<Point>,
    /// The Pareto front for node-time and under-provisioned time, as indices into `points`, sorted by node-time.
    pub front: Vec<usize>,
    /// The Pareto front for node-time, under-provisioned time and flips, as indices into `points`, sorted by node-time.
    pub front_with_flips: Vec<usize>,
    /// The number of combinations skipped because they are not valid policies.
    pub refused_count: u64,
    /// The first few combinations that were skipped as invalid.
    pub refused: Vec<RefusedPoint>,
}

/// The sizes of the two parts into which a parameter sweep splits a recorded load: one to choose autoscaler settings
/// on, and one to test them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SplitFacts {
    /// The requested training share, per mille.
    pub training_permille: u32,
    /// The number of ticks in the training part, which comes first and is used to choose settings.
    pub training_ticks: u64,
    /// The number of ticks in the test part, which is used to evaluate the chosen settings.
    pub test_ticks: u64,
}

/// One combination of autoscaler settings that a parameter sweep tried, with its score.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Point {
    /// The value of each varied setting, in the order of the sweep's paths.
    pub values: Vec<Value>,
    /// The score on the training part, or on the whole recording if it was not split.
    pub axes: Axes,
    /// The score on the test part. Only the base policy and the Pareto fronts have one, so that it cannot influence the
    /// choice.
    pub test: Option<Axes>,
}

/// The three objectives that a sweep over autoscaler settings minimizes: under-provisioned time, node-time and flips
/// (quick reversals of scaling).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Axes {
    /// The time in which fewer nodes were ready than needed.
    #[serde(rename = "under_provisioned_micros")]
    pub under_provisioned: Micros,
    /// The under-provisioned time in minutes, rounded down.
    pub minutes: u64,
    /// Ready nodes over time, in node-seconds, rounded down.
    pub node_seconds: u64,
    /// Ready nodes over time, in node-hours, rounded half to even.
    pub node_hours: u64,
    /// The number of scaling actions that reversed the previous one within the flip window.
    pub flips: u64,
    /// The number of scaling actions.
    pub actions: u64,
}

impl Axes {
    /// Extracts from a replay's score the objectives that a parameter sweep minimizes: under-provisioned time,
    /// node-time and quick reversals of scaling.
    pub fn new(score: &Score) -> Self {
        let row = ScoreRow::new(score, 0);
        Self {
            under_provisioned: row.under_provisioned,
            minutes: row.minutes,
            node_seconds: row.node_seconds,
            node_hours: row.node_hours,
            flips: row.flips,
            actions: row.actions,
        }
    }
}

/// A combination of settings that is not a valid policy.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RefusedPoint {
    /// The value of each varied setting, in the order of the sweep's paths.
    pub values: Vec<Value>,
    /// The reason why the policy is invalid.
    pub reason: String,
}

impl Sweep {
    /// Returns the autoscaling policy for the combination of settings at index `point` of this parameter sweep, or
    /// `None` if there is no such combination.
    ///
    /// # Errors
    ///
    /// Returns `Some(Err(_))` if the point's values do not form a valid policy with the sweep's base and paths.
    pub fn policy(&self, point: usize) -> Option<Result<Policy, SweepError>> {
        let point = self.points.get(point)?;
        let base = quorate_json::policy_tree(&self.base);
        Some(assemble(&base, &self.paths, &point.values))
    }

    /// Formats every combination of settings in this parameter sweep, with its score, as a row of CSV (RFC 4180), with
    /// a header.
    ///
    /// The columns are `point` (the index), `front` and `front_with_flips` (1 or 0), one per path, and the objectives.
    /// With a split, the objectives on the test part follow as `test_…`, empty for points that were not tested.
    pub fn to_csv(&self) -> String {
        const AXES: [&str; 6] = [
            "under_provisioned_micros",
            "minutes",
            "node_seconds",
            "node_hours",
            "flips",
            "actions",
        ];
        let mut rows = vec![
            ["point", "front", "front_with_flips"]
                .map(str::to_owned)
                .to_vec(),
        ];
        rows[0].extend(self.paths.iter().cloned());
        rows[0].extend(AXES.map(str::to_owned));
        if self.split.is_some() {
            rows[0].extend(AXES.map(|axis| format!("test_{axis}")));
        }
        for (place, point) in self.points.iter().enumerate() {
            let on = |front: &[usize]| u8::from(front.contains(&place)).to_string();
            let mut row = vec![
                place.to_string(),
                on(&self.front),
                on(&self.front_with_flips),
            ];
            row.extend(point.values.iter().map(plain));
            row.extend(cells(Some(&point.axes)));
            if self.split.is_some() {
                row.extend(cells(point.test.as_ref()));
            }
            rows.push(row);
        }
        let mut writer = csv::Writer::from_writer(Vec::new());
        for row in rows {
            writer
                .write_record(row)
                .expect("memory takes rows, and all are of one length");
        }
        let bytes = writer.into_inner().expect("memory takes bytes");
        String::from_utf8(bytes).expect("text in, text out")
    }
}

/// A value as people write it: words without quotes.
pub(in super::super) fn plain(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

fn cells(axes: Option<&Axes>) -> [String; 6] {
    axes.map_or_else(Default::default, |axes| {
        [
            axes.under_provisioned.0,
            axes.minutes,
            axes.node_seconds,
            axes.node_hours,
            axes.flips,
            axes.actions,
        ]
        .map(|number| number.to_string())
    })
}
