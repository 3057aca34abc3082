//! The recent past of the load and of the fleet, as a chart and as a table.

use leptos::html::Div;
use leptos::prelude::*;
use quorate::Micros;
use quorate_sim::LoadPoint;
use web_sys::Element;

use super::chart::{Areas, Axis, BOTTOM, Chart, DecisionLine, HEIGHT, LEFT, STRIP, Strip, TOP};
use crate::format;
use crate::state::LabState;
use crate::width::{self, UNITS_PER_REM};

/// Points of the table; older ones are on the chart.
const MOST_ROWS: usize = 40;

/// Four strips over one time axis.
#[component]
pub(super) fn Series() -> impl IntoView {
    let state = expect_context::<LabState>();
    let frame = NodeRef::<Div>::new();
    let width = width::observed(move || frame.get().map(Element::from));
    let decisions = Memo::new(move |_| state.notes.read().decisions.clone());
    let chart = Memo::new(move |_| {
        let (width, end) = (width.get() * UNITS_PER_REM, state.run.read().end);
        let (picture, decisions) = (state.reading.read(), decisions.read());
        state.with_history(|history| {
            let failed = history.failed_decisions();
            let failed = &failed[..failed.partition_point(|it| it.failed_at <= picture.now)];
            Chart::new(&picture.scaling, &decisions, failed, width, end)
        })
    });
    let failure = Memo::new(move |_| {
        chart
            .read()
            .decisions
            .iter()
            .find_map(|it| it.failure.clone())
    });
    let unit = state.of_run(|run| format::axis_unit(run.end));
    let view_box = move || format!("0 0 {:.1} {HEIGHT}", chart.read().width.max(1.0));
    view! {
        <div class="chart" node_ref=frame style:height=format!("{}rem", HEIGHT / UNITS_PER_REM)>
            <svg
                role="img"
                aria-label="Recent load, mean CPU, mean queue length and number of nodes"
                viewBox=view_box
            >
                <defs>
                    <pattern
                        id="hatch-starting"
                        width="5"
                        height="5"
                        patternUnits="userSpaceOnUse"
                        patternTransform="rotate(45)"
                    >
                        <path class="c-hatch" d="M0 0V5" />
                    </pattern>
                </defs>
                {move || chart.with(axes)}
                {move || chart.with(strips)}
                {move || chart.with(|chart| (!chart.strips.is_empty()).then(|| nodes(chart)))}
                {move || chart.with(decision_lines)}
                <text class="c-axis" x="0" y=HEIGHT - 3.0>{unit}</text>
            </svg>
        </div>
        <p class="failures">{failure}</p>
    }
}

fn axes(chart: &Chart) -> impl IntoView + use<> {
    let tick = |(x, words): &(f64, String)| {
        view! {
            <line class="c-grid" x1=*x x2=*x y1=TOP y2=BOTTOM />
            <text class="c-axis mid" x=*x y=HEIGHT - 3.0>
                {words.clone()}
            </text>
        }
    };
    chart.ticks.iter().map(tick).collect_view()
}

fn strips(chart: &Chart) -> impl IntoView + use<> {
    chart
        .strips
        .iter()
        .map(|each| strip(each, chart.now))
        .collect_view()
}

fn y_axis(axis: &Axis, now: f64) -> impl IntoView + use<> {
    let (top, bottom) = (axis.top, axis.top + STRIP);
    view! {
        <text class="c-title" x="0" y=top + 11.0>{axis.name}</text>
        <text class="c-axis" x="0" y=top + 24.0>{axis.unit}</text>
        <path class="c-grid c-none" d=format!("M{now:.1} {top}H{LEFT}V{bottom}H{now:.1}") />
        <text class="c-axis end" x=LEFT - 4.0 y=top + 7.0>{axis.label.clone()}</text>
        <text class="c-axis end" x=LEFT - 4.0 y=bottom + 1.0>"0"</text>
    }
}

fn strip(strip: &Strip, now: f64) -> impl IntoView + use<> {
    let threshold = |y: &f64| view! { <line class="c-th" x1=LEFT x2=now y1=*y y2=*y /> };
    view! {
        {y_axis(&strip.axis, now)}
        <path class=if strip.axis.name == "Load" { "c-area" } else { "c-none" } d=strip.area.clone() />
        <path class="c-line" d=strip.line.clone() />
        {strip.thresholds.iter().map(threshold).collect_view()}
        <text class="c-th-t" x="0" y=strip.axis.top + 37.0>{strip.limits.clone()}</text>
        <text class="c-val" x="100%" y=strip.last.0.max(strip.axis.top + 4.0) + 2.0>
            {strip.last.1.clone()}
        </text>
    }
}

fn nodes(chart: &Chart) -> impl IntoView + use<> {
    let Areas {
        axis,
        ready,
        starting,
        draining,
        words,
    } = chart.nodes.clone();
    view! {
        {y_axis(&axis, chart.now)}
        <path class="c-ready" d=ready />
        <path class="c-draining" d=draining />
        <path class="c-starting" d=starting />
        <text class="c-val" x="100%" y=axis.top + 24.0>{words}</text>
    }
}

fn decision_lines(chart: &Chart) -> impl IntoView + use<> {
    let line = |line: &DecisionLine| {
        let (y, label) = line.label.clone().unwrap_or_default();
        view! {
            <g class="c-decision" class:failed=line.failure.is_some()>
                <line x1=line.x x2=line.x y1=TOP - 3.0 y2=BOTTOM />
                <text x=line.x y=y>{label}</text>
            </g>
        }
    };
    let now = view! { <line class="c-now" x1=chart.now x2=chart.now y1=TOP y2=BOTTOM /> };
    (chart.decisions.iter().map(line).collect_view(), now)
}

/// The same numbers in a table, newest first.
#[component]
pub(super) fn SeriesTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let points = state.view(|snapshot| {
        let newest = snapshot.scaling.points.iter().rev().take(MOST_ROWS);
        newest.copied().collect::<Vec<_>>()
    });
    let rows = move || {
        let end = state.run.read().end;
        let rows = points.get().into_iter().map(|point| row(point, end));
        rows.collect_view()
    };
    view! {
        <div class="scroll-x short" tabindex="0" role="region" aria-label="Load and capacity">
            <table class="table tight">
                <thead>
                    <tr>
                        <th scope="col">"time"</th>
                        <th scope="col" class="r">"requests/s"</th>
                        <th scope="col" class="r">"mean CPU"</th>
                        <th scope="col" class="r">"mean queue per node"</th>
                        <th scope="col" class="r">"ready"</th>
                        <th scope="col" class="r">"starting"</th>
                        <th scope="col" class="r">"draining"</th>
                    </tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
    }
}

fn row(point: LoadPoint, end: Micros) -> impl IntoView {
    view! {
        <tr>
            <th scope="row" class="mono">{format::moment(point.at, end)}</th>
            <td class="r mono">{format::rate(point.rate_milli)}</td>
            <td class="r mono">{format::percent(point.cpu_permille)}</td>
            <td class="r mono">{format::thousands(point.queue_per_node)}</td>
            <td class="r mono">{point.ready.to_string()}</td>
            <td class="r mono">{point.starting.to_string()}</td>
            <td class="r mono">{point.draining.to_string()}</td>
        </tr>
    }
}
