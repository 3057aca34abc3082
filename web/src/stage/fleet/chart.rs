//! Load against capacity over the last minutes, with the orders, the booting nodes and the cooldown.

use std::fmt::Write as _;

use leptos::prelude::*;
use quorate::Micros;
use quorate_sim::{ProcessState, Snapshot};

use crate::canvas::real;
use crate::format;
use crate::protocol::Run;
use crate::state::{LabState, Notes};

/// How much of the past the chart shows.
const PAST: Micros = Micros::from_secs(180);
/// Its whole width. The rest is the near future.
const WIDTH: Micros = Micros::from_secs(240);
/// The room that the label of an order needs, in percent.
const ORDER_GAP: f64 = 18.0;

/// The chart. All coordinates are percentages from its top left corner.
#[derive(Clone, Debug, Default, PartialEq)]
struct Plot {
    /// The class and the path of each shape, the lowest first.
    shapes: Vec<(&'static str, String)>,
    /// The class, the place and the text of each label.
    labels: Vec<(&'static str, (f64, f64), String)>,
}

/// From times, and from thousandths of a request per second, to coordinates.
#[derive(Clone, Copy)]
struct Axes {
    from: Micros,
    top: u64,
}

impl Axes {
    fn x(self, at: Micros) -> f64 {
        (real(at.since(self.from).0) * 100.0 / real(WIDTH.0)).min(100.0)
    }

    fn y(self, rate: u64) -> f64 {
        100.0 - real(rate) * 100.0 / real(self.top)
    }

    fn path(self, points: impl IntoIterator<Item = (Micros, u64)>) -> String {
        let mut path = String::new();
        for (at, rate) in points.into_iter().filter(|(at, _)| *at >= self.from) {
            let command = if path.is_empty() { 'M' } else { 'L' };
            // Writing to a string cannot fail.
            let _ = write!(path, "{command}{:.1} {:.1}", self.x(at), self.y(rate));
        }
        path
    }
}

pub(super) fn chart(state: LabState) -> AnyView {
    let plot = state.view(move |snapshot| {
        Plot::new(snapshot, &state.run.read(), &state.notes.read_untracked())
    });
    let shapes = move || {
        let shape = |(class, path): (&'static str, String)| view! { <path class=class d=path /> };
        plot.get().shapes.into_iter().map(shape).collect_view()
    };
    let labels = move || {
        let label = |(class, (x, y), text): (&'static str, (f64, f64), String)| {
            view! { <span class=class style=format!("left:{x:.1}%;top:{y:.1}%")>{text}</span> }
        };
        plot.get().labels.into_iter().map(label).collect_view()
    };
    // The headline, and the table under "Load and capacity", have the same in words.
    view! {
        <div class="plot" aria-hidden="true">
            <svg viewBox="0 0 100 100" preserveAspectRatio="none">{shapes}</svg>
            {labels}
        </div>
    }
    .into_any()
}

impl Plot {
    fn new(snapshot: &Snapshot, run: &Run, notes: &Notes) -> Self {
        // In whole seconds, so that the chart changes no more often than its samples.
        let now = Micros::from_secs(snapshot.now.as_secs());
        let (from, fleet) = (now.since(PAST), &snapshot.scaling);
        let capacity = |nodes: u32| u64::from(nodes) * u64::from(run.fleet.capacity) * 1_000;
        let past = fleet.points.iter().filter(|point| point.at >= from);
        let mut samples: Vec<_> = past
            .map(|it| (it.at, it.rate_milli, capacity(it.ready)))
            .collect();
        samples.push((now, fleet.rate_milli, capacity(fleet.ready)));
        let expected: Vec<_> = booting(snapshot, now)
            .map(|(at, nodes)| (at, capacity(nodes)))
            .collect();
        let scores = &notes.stage.fleet.scores;
        let rival = scores
            .iter()
            .rfind(|it| it.policy != notes.stage.fleet.policy);
        let rivals = rival
            .iter()
            .flat_map(|it| &it.ready)
            .filter(|(at, _)| (from..=now).contains(at));
        let rivals: Vec<_> = rivals.map(|&(at, nodes)| (at, capacity(nodes))).collect();

        let highest = samples.iter().map(|it| it.1.max(it.2));
        let highest = highest
            .chain(expected.iter().chain(&rivals).map(|it| it.1))
            .max();
        let mut plot = Self::default();
        let axes = plot.add_axes(from, highest.unwrap_or(0), run.end);
        let capacities = || samples.iter().map(|it| (it.0, it.2));
        let floor = [(now, 0), (samples[0].0, 0)];
        let demand = samples.iter().map(|it| (it.0, it.1.max(it.2)));
        plot.shapes.extend([
            ("room", axes.path(capacities().chain(floor))),
            ("overload", axes.path(demand.chain(capacities().rev()))),
            ("rival", axes.path(rivals.iter().copied())),
            ("capacity", axes.path(capacities())),
            ("capacity expected", axes.path(expected.iter().copied())),
            ("demand", axes.path(samples.iter().map(|it| (it.0, it.1)))),
            ("now", axes.path([(now, 0), (now, axes.top)])),
        ]);
        if let Some(rival) = rival.filter(|_| !rivals.is_empty()) {
            let text = format!("Dashed: capacity under {}", super::label(rival.policy));
            plot.labels.push(("note", (1.0, 0.0), text));
        }
        plot.add_names(axes, now, fleet.rate_milli, capacity(fleet.ready));
        if let Some(&(at, rate)) = expected.last() {
            let text = format!("{} once booted", format::exact_rate(rate));
            plot.labels
                .push(("expected", (axes.x(at), axes.y(rate)), text));
        }
        plot.add_orders(axes, now, notes);
        plot
    }

    /// Chooses a round scale that holds the `highest` rate, and adds its grid.
    fn add_axes(&mut self, from: Micros, highest: u64, end: Micros) -> Axes {
        let decade = 10_u64.pow((highest / 3).max(1).ilog10());
        let steps = [1, 2, 5, 10, 20].map(|times| decade.saturating_mul(times));
        let step = steps
            .into_iter()
            .find(|step| highest / step < 4)
            .unwrap_or(steps[4]);
        let top = (highest + highest / 8).div_ceil(step).max(1) * step;
        let axes = Axes { from, top };
        let mut grid = String::new();
        for rate in (0..=top / step).map(|line| line * step) {
            grid += &axes.path([(from, rate), (from + WIDTH, rate)]);
            let text = format::exact_rate(rate);
            self.labels.push(("rate", (0.0, axes.y(rate)), text));
        }
        self.shapes.push(("grid", grid));
        let minutes = from.as_secs().div_ceil(60)..(from + WIDTH).as_secs().div_ceil(60);
        for at in minutes.map(|minute| Micros::from_secs(minute * 60)) {
            let text = format::tick(at, Micros::from_secs(1), end);
            self.labels.push(("time", (axes.x(at), 100.0), text));
        }
        axes
    }

    /// Names both lines where they end: the higher one above its end, and the lower one below.
    fn add_names(&mut self, axes: Axes, now: Micros, load: u64, capacity: u64) {
        let classes = if load > capacity {
            ["name above", "name capacity"]
        } else {
            ["name", "name capacity above"]
        };
        for (class, (name, rate)) in classes
            .into_iter()
            .zip([("Load", load), ("Capacity", capacity)])
        {
            let text = format!("{name} {}", format::exact_rate(rate));
            self.labels.push((class, (axes.x(now), axes.y(rate)), text));
        }
    }

    fn add_orders(&mut self, axes: Axes, now: Micros, notes: &Notes) {
        let mut free_until = f64::INFINITY;
        for order in notes.decisions.iter().rev().filter(|it| it.at >= axes.from) {
            let x = axes.x(order.at);
            if (ORDER_GAP / 3.0..=free_until).contains(&x) {
                let text = format!("{} → {} nodes", order.current, order.target);
                self.labels.push(("order", (x, 100.0), text));
                free_until = x - ORDER_GAP;
            }
        }
        if let Some(until) = notes.stage.fleet.cooldown_until {
            let (left, right) = (axes.x(now), axes.x(until));
            self.shapes.insert(
                0,
                ("cooldown", format!("M{left:.1} 0H{right:.1}V100H{left:.1}")),
            );
            self.labels
                .push(("cooldown", (left, 100.0), "Cooldown".into()));
        }
    }
}

/// The number of ready nodes from `now` on, if the booting ones arrive on time. Empty if none boots.
fn booting(snapshot: &Snapshot, now: Micros) -> impl Iterator<Item = (Micros, u32)> {
    let mut arrivals = Vec::new();
    for node in &snapshot.nodes {
        if let ProcessState::Starting { until } = node.process {
            arrivals.insert(arrivals.partition_point(|other| *other < until), until);
        }
    }
    let ready = snapshot.scaling.ready;
    let start = arrivals.first().map(|_| (now, ready));
    let end = (ready + 1..)
        .zip(&arrivals)
        .last()
        .map(|(nodes, _)| (now + WIDTH, nodes));
    let steps = (ready..)
        .zip(arrivals)
        .flat_map(|(nodes, at)| [(at, nodes), (at, nodes + 1)]);
    start.into_iter().chain(steps).chain(end)
}
