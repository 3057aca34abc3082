//! The geometry of the Scaling charts. Coordinates are percentages from the top left corner.

use std::fmt::Write as _;

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::{ProcessState, Snapshot};

use crate::format;
use crate::lab::state::LabState;
use crate::protocol::DecisionMark;
use crate::protocol::stage::{FleetNote, Score};
use crate::shared::canvas::real;

/// A quantity, from each time at which it changed.
pub(super) type Series = [(Micros, u64)];

/// What is drawn.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Plot {
    pub(super) note: FleetNote,
    pub(super) decisions: Vec<DecisionMark>,
    /// The number of ready nodes from now on, as those that boot become ready.
    pub(super) coming: Vec<(Micros, u64)>,
    /// In whole seconds, so that the chart changes no more often than its samples.
    pub(super) now: Micros,
    /// The capacity of a node and the top of the axis, in thousandths of a request per second.
    pub(super) per_node: u64,
    pub(super) top: u64,
}

impl Plot {
    pub(super) fn new(state: LabState, snapshot: &Snapshot) -> Option<Self> {
        let (notes, fleet) = (state.notes.read_untracked(), state.run.read().fleet);
        let (note, per_node) = (notes.stage.fleet.clone(), u64::from(fleet.capacity) * 1_000);
        // Just after a change of subject, the notes are still those of the earlier one.
        if note.scores.is_empty() {
            return None;
        }
        let boots = snapshot.nodes.iter().filter_map(|node| match node.process {
            ProcessState::Starting { until } => Some(until.min(note.span)),
            _ => None,
        });
        let mut boots: Vec<_> = boots.collect();
        boots.sort_unstable();
        let coming: Vec<_> = boots
            .into_iter()
            .zip(u64::from(snapshot.scaling.ready) + 1..)
            .collect();
        // All policies share the scale, so that they can be compared.
        let scores = note.scores.iter().chain(note.before.iter().map(|it| &it.1));
        let capacity = peak(scores.flat_map(|it| &it.paid).chain(&coming)) * per_node;
        let highest = peak(&note.load).max(capacity);
        Some(Self {
            top: 4 * rounded_up(highest * 9 / 32),
            decisions: notes.decisions.clone(),
            now: Micros::from_secs(snapshot.now.as_secs()),
            coming,
            note,
            per_node,
        })
    }

    /// The score of the selected policy.
    pub(super) fn own(&self) -> &Score {
        &self.note.scores[0]
    }

    pub(super) fn x(&self, at: Micros) -> f64 {
        real(at.0) * 100.0 / real(self.note.span.0)
    }

    pub(super) fn y(&self, rate: u64) -> f64 {
        100.0 - real(rate) * 100.0 / real(self.top)
    }

    /// The time at a quarter of the axis.
    pub(super) fn tick(&self, quarter: u64) -> String {
        let at = Micros(self.note.span.0 / 4 * quarter);
        format::tick(at, Micros::from_secs(1), self.note.span)
    }

    fn steps(&self, samples: &Series, unit: u64) -> String {
        let step = |it: &(Micros, u64)| format!("H{:.1}V{:.1}", self.x(it.0), self.y(it.1 * unit));
        samples.iter().map(step).collect::<Vec<_>>().concat()
    }

    fn line(&self, samples: &Series, unit: u64, until: Micros) -> String {
        let start = self.y(samples.first().map_or(0, |it| it.1) * unit);
        format!(
            "M0 {start:.1}{}H{:.1}",
            self.steps(samples, unit),
            self.x(until)
        )
    }

    pub(super) fn load(&self) -> String {
        self.line(&self.note.load, 1, self.now)
    }

    /// The capacity of a number of nodes, as far as its policy has been simulated.
    pub(super) fn capacity(&self, score: &Score, nodes: &Series) -> String {
        self.line(nodes, self.per_node, score.behind.unwrap_or(self.now))
    }

    /// The capacity that the booting nodes will add to the ready ones.
    pub(super) fn forecast(&self) -> String {
        let now = self.x(self.now);
        let end = self
            .coming
            .last()
            .map_or(now, |it| (self.x(it.0) + 5.0).min(100.0));
        let ready = self.y(value_at(&self.own().ready, self.now) * self.per_node);
        format!(
            "M{now:.1} {ready:.1}{}H{end:.1}",
            self.steps(&self.coming, self.per_node)
        )
    }

    /// The area of the strategy's band, as capacity. It ends at the top of the chart.
    pub(super) fn band(&self) -> String {
        let band = &self.note.band;
        let ends = band.iter().skip(1).map(|(at, _)| *at).chain([self.now]);
        let y = |nodes: u32| self.y(u64::from(nodes) * self.per_node).max(0.0);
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

    /// The areas where the load is above the capacity, and where it is below.
    pub(super) fn gaps(&self, score: &Score) -> (String, String) {
        let end = score.behind.unwrap_or(self.now);
        let changes = self.note.load.iter().chain(&score.ready).map(|it| it.0);
        let mut times: Vec<_> = changes.filter(|at| *at < end).chain([end]).collect();
        times.sort_unstable();
        let (mut overload, mut unused) = (String::new(), String::new());
        for pair in times.windows(2) {
            let (load, capacity) = (
                value_at(&self.note.load, pair[0]),
                value_at(&score.ready, pair[0]) * self.per_node,
            );
            let path = if load > capacity {
                &mut overload
            } else {
                &mut unused
            };
            let (left, right) = (self.x(pair[0]), self.x(pair[1]));
            // Writing to a string cannot fail.
            let _ = write!(
                path,
                "M{left:.1} {:.1}H{right:.1}V{:.1}H{left:.1}z",
                self.y(load),
                self.y(capacity)
            );
        }
        (overload, unused)
    }

    /// A policy's chart in words.
    pub(super) fn description(&self, score: &Score) -> String {
        format!(
            "The load has peaked at {} requests a second, and the capacity at {}. The fleet was overloaded for {} s.",
            format::exact_rate(peak(&self.note.load)),
            format::exact_rate(peak(&score.ready) * self.per_node),
            score.overloaded_seconds,
        )
    }
}

pub(super) fn value_at(samples: &Series, at: Micros) -> u64 {
    samples.iter().rfind(|it| it.0 <= at).map_or(0, |it| it.1)
}

fn peak<'a>(samples: impl IntoIterator<Item = &'a (Micros, u64)>) -> u64 {
    samples.into_iter().map(|it| it.1).max().unwrap_or(0)
}

/// The next number with only one digit that is not zero.
pub(super) fn rounded_up(value: u64) -> u64 {
    let value = value.max(1);
    value.next_multiple_of(10_u64.pow(value.ilog10()))
}
