//! Charts of tombstones and metadata over time, for three ways to prune.
//!
//! The markup is built as a string. It contains only numbers and constants, so it needs no escaping. Positions are
//! percentages, so the charts scale with their container without measuring it.

use leptos::prelude::*;

use crate::format;
use crate::lab::state::LabState;
use crate::lab::turns;
use crate::protocol::RunSource;
use crate::protocol::tombstones::{Cost, Experiment, Report, Sample};

/// One line in each chart.
struct Series {
    name: &'static str,
    class: &'static str,
    /// How the series is measured, as shown in the legend.
    method: &'static str,
    cost: fn(&Sample) -> Option<Cost>,
}

const NEVER_PRUNED: Series = Series {
    name: "Without pruning",
    class: "never",
    method: "Quorate, had it kept every tombstone",
    cost: |sample| Some(sample.never_pruned),
};
const CLASSIC: Series = Series {
    name: "Classic OR-Set",
    class: "by-age",
    method: "pruned by age; synced instantly; bytes of its JSON form",
    cost: |sample| sample.classic,
};
const PRUNED: Series = Series {
    name: "With pruning",
    class: "ours",
    method: "Quorate's running replicas; bytes in memory",
    cost: |sample| Some(sample.ours),
};

/// The quantity of one chart.
struct Quantity {
    title: &'static str,
    value: fn(Cost) -> u64,
}

const QUANTITIES: [Quantity; 2] = [
    Quantity {
        title: "Tombstones",
        value: |cost| cost.tombstones,
    },
    Quantity {
        title: "Metadata bytes",
        value: |cost| cost.bytes,
    },
];

/// Both charts, and a legend with the current values.
#[component]
pub(crate) fn Charts() -> impl IntoView {
    let state = expect_context::<LabState>();
    let removals = tombstone_report_memo(state, |report| match report.removals {
        1 => String::from("1 removal so far"),
        removals => format!("{} removals so far", format::thousands(removals)),
    });
    let run_churn = move |event: web_sys::MouseEvent| {
        state.open(RunSource::Tombstones(Experiment::Churn));
        // The charts are below the button, and may be out of view in a short window.
        event_target::<web_sys::Element>(&event).scroll_into_view();
    };
    view! {
        <section class="sect costs">
            <header>
                <h2>"Cost over time"</h2>
                <span class="sub">{removals}</span>
                <span class="end" hidden=move || state.is_exercise()>
                    <button class="btn small" type="button" on:click=run_churn>"Run thousands of removals"</button>
                </span>
            </header>
            {figure(state, &[NEVER_PRUNED, CLASSIC, PRUNED])}
            <p class="sub">
                "Each line shows the node with the highest cost. "
                "Quorate's metadata also has version vectors, and records of repeated adds and of the counter."
            </p>
        </section>
    }
}

/// The charts for the stage, without the classic set.
pub(crate) fn with_and_without_pruning(state: LabState) -> AnyView {
    let figure = figure(state, &[NEVER_PRUNED, PRUNED]);
    view! { <section class="costs" aria-label="Cost over time" data-part="cost">{figure}</section> }
        .into_any()
}

/// Returns a memo derived from the engine's tombstone report. It updates at the pace of [`turns::view`].
pub(crate) fn tombstone_report_memo<T>(
    state: LabState,
    derive: impl Fn(&Report) -> T + Send + Sync + 'static,
) -> Memo<T>
where
    T: Clone + Default + PartialEq + Send + Sync + 'static,
{
    let is_suspended = Signal::stored(false);
    turns::view(state, is_suspended, move |_| {
        let notes = state.notes.read_untracked();
        let report = notes.tombstones.as_deref();
        report.map_or_else(T::default, &derive)
    })
}

/// Draws both charts and their legend.
fn figure(state: LabState, all_series: &'static [Series]) -> AnyView {
    let charts = tombstone_report_memo(state, |report| {
        let chart = |quantity| chart(quantity, all_series, &report.samples);
        QUANTITIES.iter().map(chart).collect::<String>()
    });
    let legend = tombstone_report_memo(state, |report| legend(report, all_series));
    view! {
        <div class="plots" inner_html=charts></div>
        <table class="table tight" aria-label="Current cost" data-part="cost.figures" inner_html=legend></table>
    }
    .into_any()
}

/// One point of a series.
struct DataPoint {
    millis: u64,
    value: u64,
}

/// Returns the points of `series`. Samples in which it has no cost are skipped.
fn data_points(quantity: &Quantity, series: &Series, samples: &[Sample]) -> Vec<DataPoint> {
    let point = |sample: &Sample| {
        let cost = (series.cost)(sample)?;
        Some(DataPoint {
            millis: sample.at.as_millis(),
            value: (quantity.value)(cost),
        })
    };
    samples.iter().filter_map(point).collect()
}

fn peak(line: &[DataPoint]) -> u64 {
    line.iter().map(|point| point.value).max().unwrap_or(0)
}

/// Returns the markup of one chart: an SVG with the grid and the labels, and a nested SVG with the lines.
fn chart(quantity: &Quantity, all_series: &[Series], samples: &[Sample]) -> String {
    let lines: Vec<_> = all_series
        .iter()
        .map(|series| data_points(quantity, series, samples))
        .collect();
    let max_value = lines.iter().map(|line| peak(line)).max().unwrap_or(0);
    let max_seconds = samples
        .last()
        .map_or(0, |sample| sample.at.as_millis().div_ceil(1_000));
    let (value_axis, time_axis) = (Axis::of_values(max_value), Axis::of_seconds(max_seconds));

    let mut parts = grid(value_axis, time_axis);
    parts.push("<svg viewBox='0 0 1000 1000' preserveAspectRatio=none>".into());
    let mut peaks = Vec::new();
    for (series, line) in all_series.iter().zip(&lines) {
        let coordinates = |point: &DataPoint| {
            // Milliseconds divided by seconds give thousandths, which are the units of the view box.
            let x = point.millis / time_axis.end();
            let y = 1_000 - point.value * 1_000 / value_axis.end();
            format!("{x},{y}")
        };
        let class = series.class;
        let line_points: Vec<_> = line.iter().map(coordinates).collect();
        parts.push(format!(
            "<polyline class={class} points='{}' />",
            line_points.join(" ")
        ));
        peaks.push(format!("{} {}", series.name, format::thousands(peak(line))));
    }
    let (title, peaks, parts) = (quantity.title, peaks.join(", "), parts.concat());
    format!(
        "<div><b>{title}</b><svg role=img aria-label='{title} over time. Peaks: {peaks}'>{parts}</svg></svg></div>"
    )
}

/// Returns the markup of a grid line and a label for each tick of both axes.
fn grid(value_axis: Axis, time_axis: Axis) -> Vec<String> {
    let mut parts = Vec::new();
    for (value, percent) in value_axis.ticks() {
        let (y, label) = (100 - percent, tick_label(value));
        parts.push(format!(
            "<line class=c-grid x2=100% y1={y}% y2={y}% /><text class='c-axis y' x=-5 y={y}% dy=4>{label}</text>"
        ));
    }
    for (seconds, x) in time_axis.ticks() {
        let label = match seconds {
            0 => String::from("0"),
            _ => format::setting(quorate_base::Micros::from_secs(seconds)),
        };
        parts.push(format!(
            "<line class=c-grid x1={x}% x2={x}% y2=100% /><text class='c-axis mid' x={x}% y=100% dy=14>{label}</text>"
        ));
    }
    parts
}

/// Returns the markup of the legend: a table row for each series, with its latest values.
fn legend(report: &Report, all_series: &[Series]) -> String {
    let row = |series: &Series| {
        let cost = report.samples.last().and_then(series.cost);
        let [tombstones, bytes] = QUANTITIES.each_ref().map(|quantity| {
            cost.map_or_else(
                || "–".into(),
                |cost| format::thousands((quantity.value)(cost)),
            )
        });
        let Series {
            name,
            class,
            method,
            ..
        } = series;
        format!(
            "<tr><th scope=row><svg aria-hidden=true><polyline class={class} points='0,5 26,5' /></svg>{name} \
             <small>{method}</small><td class=r>{tombstones}<td class=r>{bytes}"
        )
    };
    let rows: String = all_series.iter().map(row).collect();
    format!("<thead><tr><th>Now<th class=r>Tombstones<th class=r>Bytes<tbody>{rows}")
}

/// An axis that starts at zero and has at most four intervals of a round size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Axis {
    step: u64,
    steps: u64,
}

impl Axis {
    fn of_values(max: u64) -> Self {
        let steps = (0..18).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
        Self::new(max.max(2), steps)
    }

    fn of_seconds(max: u64) -> Self {
        let below_an_hour = [5, 10, 20, 30, 60, 120, 300, 600, 1_200, 1_800].into_iter();
        Self::new(
            max.max(10),
            below_an_hour.chain((0..32).map(|power| 3_600 << power)),
        )
    }

    fn new(max: u64, mut round_steps: impl Iterator<Item = u64>) -> Self {
        let step = round_steps
            .find(|step| max.div_ceil(*step) <= 4)
            .unwrap_or(max);
        Self {
            step,
            steps: max.div_ceil(step),
        }
    }

    const fn end(self) -> u64 {
        self.step * self.steps
    }

    /// The value of each tick, and its position in per cent.
    fn ticks(self) -> impl Iterator<Item = (u64, u64)> {
        (0..=self.steps).map(move |tick| (tick * self.step, tick * 100 / self.steps))
    }
}

/// Formats the label of a tick: `1,500`, `20k`.
fn tick_label(value: u64) -> String {
    match value {
        0..10_000 => format::thousands(value),
        10_000..10_000_000 => format!("{}k", format::thousands(value / 1_000)),
        _ => format!("{}M", value / 1_000_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_axis_has_round_ticks_and_covers_its_values() {
        let ticks = |axis: Axis| axis.ticks().map(|(value, _)| value).collect::<Vec<_>>();
        assert_eq!(ticks(Axis::of_values(0)), [0, 1, 2]);
        assert_eq!(ticks(Axis::of_values(2_345)), [0, 1_000, 2_000, 3_000]);
        assert_eq!(ticks(Axis::of_seconds(61)), [0, 20, 40, 60, 80]);
        assert_eq!(Axis::of_seconds(86_400).end(), 86_400);
    }
}
