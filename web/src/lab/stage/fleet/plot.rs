//! Computes the scales and SVG paths of the Scaling charts. Coordinates are percentages from the top left corner.

use std::fmt::Write as _;

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::{ProcessState, Snapshot};

use crate::format;
use crate::lab::state::LabState;
use crate::protocol::DecisionMark;
use crate::protocol::stage::{FleetNote, Score};
use crate::shared::canvas::real;

/// A step function over time: each pair is the time of a change and the new value.
pub(super) type Series = [(Micros, u64)];

/// The data and the scales that all Scaling charts share.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Plot {
    pub(super) note: FleetNote,
    pub(super) decisions: Vec<DecisionMark>,
    /// The number of ready nodes at each future time when a booting node becomes ready.
    pub(super) ready_forecast: Vec<(Micros, u64)>,
    /// The current time, rounded down to seconds so that the chart changes no more often than its samples.
    pub(super) now: Micros,
    /// The capacity of one node, in thousandths of a request per second.
    pub(super) node_capacity: u64,
    /// The rate at the top of the vertical axis, in the same unit.
    pub(super) top: u64,
}

/// The SVG paths of the areas between the load and the capacity.
#[derive(Debug)]
pub(super) struct Gaps {
    /// The areas where the load exceeds the capacity.
    pub(super) overload: String,
    /// The areas where the capacity exceeds the load.
    pub(super) unused: String,
}

impl Plot {
    /// Collects the data for `snapshot`. Returns `None` until the engine has sent scores.
    pub(super) fn new(state: LabState, snapshot: &Snapshot) -> Option<Self> {
        let notes = state.notes.read_untracked();
        let node_capacity = u64::from(state.run.read().fleet.capacity) * 1_000;
        let note = notes.stage.fleet.clone();
        // Just after a change of subject, the notes still belong to the previous subject.
        if note.scores.is_empty() {
            return None;
        }
        let mut ready_times: Vec<_> = snapshot
            .nodes
            .iter()
            .filter_map(|node| match node.process {
                ProcessState::Starting { until } => Some(until.min(note.span)),
                _ => None,
            })
            .collect();
        ready_times.sort_unstable();
        let ready_forecast: Vec<_> = ready_times
            .into_iter()
            .zip(u64::from(snapshot.scaling.ready) + 1..)
            .collect();
        // All policies share the scale, so that they can be compared.
        let previous_score = note.before.iter().map(|(_, score)| score);
        let paid_nodes = note
            .scores
            .iter()
            .chain(previous_score)
            .flat_map(|score| &score.paid);
        let capacity = peak(paid_nodes.chain(&ready_forecast)) * node_capacity;
        let highest = peak(&note.load).max(capacity);
        // Leave an eighth of headroom, and make each quarter of the axis a round number.
        let with_headroom = highest * 9 / 8;
        let quarter_of_axis = rounded_up(with_headroom / 4);
        Some(Self {
            top: 4 * quarter_of_axis,
            decisions: notes.decisions.clone(),
            now: Micros::from_secs(snapshot.now.as_secs()),
            ready_forecast,
            note,
            node_capacity,
        })
    }

    /// The score of the selected policy.
    pub(super) fn selected(&self) -> &Score {
        &self.note.scores[0]
    }

    /// The horizontal position of a time.
    pub(super) fn x(&self, at: Micros) -> f64 {
        real(at.0) * 100.0 / real(self.note.span.0)
    }

    /// The vertical position of a request rate.
    pub(super) fn y(&self, rate: u64) -> f64 {
        100.0 - real(rate) * 100.0 / real(self.top)
    }

    /// The label of the time axis at `quarter` quarters of its length.
    pub(super) fn tick(&self, quarter: u64) -> String {
        let at = Micros(self.note.span.0 / 4 * quarter);
        format::tick(at, Micros::from_secs(1), self.note.span)
    }

    /// The path commands that step through `samples`, with each value multiplied by `unit`.
    fn steps(&self, samples: &Series, unit: u64) -> String {
        let step = |&(at, value): &(Micros, u64)| {
            format!("H{:.1}V{:.1}", self.x(at), self.y(value * unit))
        };
        samples.iter().map(step).collect::<Vec<_>>().concat()
    }

    /// The path of a step line from the left edge to `until`.
    fn line(&self, samples: &Series, unit: u64, until: Micros) -> String {
        let start = self.y(samples.first().map_or(0, |(_, value)| *value) * unit);
        format!(
            "M0 {start:.1}{}H{:.1}",
            self.steps(samples, unit),
            self.x(until)
        )
    }

    /// The path of the load.
    pub(super) fn load(&self) -> String {
        self.line(&self.note.load, 1, self.now)
    }

    /// The path of the capacity of `nodes`. It ends where the simulation of the score's policy has got to.
    pub(super) fn capacity(&self, score: &Score, nodes: &Series) -> String {
        self.line(nodes, self.node_capacity, score.behind.unwrap_or(self.now))
    }

    /// The path of the future capacity, as the booting nodes become ready.
    pub(super) fn forecast(&self) -> String {
        let now = self.x(self.now);
        let end = self
            .ready_forecast
            .last()
            .map_or(now, |(at, _)| (self.x(*at) + 5.0).min(100.0));
        let ready = self.y(value_at(&self.selected().ready, self.now) * self.node_capacity);
        format!(
            "M{now:.1} {ready:.1}{}H{end:.1}",
            self.steps(&self.ready_forecast, self.node_capacity)
        )
    }

    /// The path of the strategy's band: the range of fleet sizes that suit the load, drawn as capacity. It is clipped
    /// at the top of the chart.
    pub(super) fn band(&self) -> String {
        let band = &self.note.band;
        let ends = band.iter().skip(1).map(|(at, _)| *at).chain([self.now]);
        let y = |nodes: u32| self.y(u64::from(nodes) * self.node_capacity).max(0.0);
        let area = |(&(from, (lower, upper)), to): (&(Micros, (u32, u32)), Micros)| {
            let (left, right) = (self.x(from), self.x(to.max(from)));
            format!(
                "M{left:.1} {:.1}H{right:.1}V{:.1}H{left:.1}z",
                y(lower),
                y(upper)
            )
        };
        band.iter().zip(ends).map(area).collect()
    }

    /// The areas between the load and the capacity of the score's ready nodes.
    pub(super) fn gaps(&self, score: &Score) -> Gaps {
        let end = score.behind.unwrap_or(self.now);
        let changes = self.note.load.iter().chain(&score.ready).map(|(at, _)| *at);
        let mut times: Vec<_> = changes.filter(|at| *at < end).chain([end]).collect();
        times.sort_unstable();
        let (mut overload, mut unused) = (String::new(), String::new());
        for &[from, to] in times.array_windows() {
            let load = value_at(&self.note.load, from);
            let capacity = value_at(&score.ready, from) * self.node_capacity;
            let path = if load > capacity {
                &mut overload
            } else {
                &mut unused
            };
            let (left, right) = (self.x(from), self.x(to));
            // Writing to a string cannot fail.
            let _ = write!(
                path,
                "M{left:.1} {:.1}H{right:.1}V{:.1}H{left:.1}z",
                self.y(load),
                self.y(capacity)
            );
        }
        Gaps { overload, unused }
    }

    /// Describes a policy's chart for screen readers.
    pub(super) fn description(&self, score: &Score) -> String {
        format!(
            "The load has peaked at {} requests a second, and the capacity at {}. The fleet was overloaded for {} s.",
            format::exact_rate(peak(&self.note.load)),
            format::exact_rate(peak(&score.ready) * self.node_capacity),
            score.overloaded_seconds,
        )
    }
}

/// The value of the series at time `at`, or 0 before its first sample.
pub(super) fn value_at(samples: &Series, at: Micros) -> u64 {
    samples
        .iter()
        .rfind(|(time, _)| *time <= at)
        .map_or(0, |(_, value)| *value)
}

fn peak<'a>(samples: impl IntoIterator<Item = &'a (Micros, u64)>) -> u64 {
    samples
        .into_iter()
        .map(|(_, value)| *value)
        .max()
        .unwrap_or(0)
}

/// Rounds up to one significant digit: 230 becomes 300.
pub(super) fn rounded_up(value: u64) -> u64 {
    let value = value.max(1);
    value.next_multiple_of(10_u64.pow(value.ilog10()))
}
