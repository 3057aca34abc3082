//! The chart of fleets over demand, with zooming and the selection of a moment.

use leptos::html::Div;
use leptos::prelude::*;
use quorate_advisor::report::value_marks;
use quorate_web::shared::icon::IconName;
use quorate_web::shared::width;
use web_sys::{KeyboardEvent, MouseEvent, PointerEvent, WheelEvent};

use super::controls::{button, icon_button, mark, policy_name, selection_menu};
use super::state::{State, send};
use crate::protocol::{Chart, Column, Doubt, EXTENT, Line, Overview, Request, Spot};
use crate::text;

/// A drag over a smaller share of the width is a click.
const MIN_DRAG: f64 = 0.01;
const REM_PER_TIME_MARK: f64 = 4.0;

/// Today against the proposal: three figures and a chart without controls.
pub fn overview(state: State) -> impl IntoView {
    let content = move || {
        let Overview {
            chart,
            spots,
            doubt,
            laboratory,
        } = &*state.overview.read();
        let (today, proposal) = (spots.first()?, spots.get(1));
        let is_unknown = *doubt == Some(Doubt::UnknownDemand);
        let figure = |name: String, before: String, after: Option<String>| {
            let after = after
                .filter(|_| !is_unknown)
                .map(|it| view! { " → "<b>{it}</b> });
            view! { <div><dt>{name}</dt><dd>{before}{after}</dd></div> }.into_any()
        };
        let cost = |it: &Spot| text::cost(it.hours, state.settings.read().price);
        let hours = |it: &Spot| text::decimal(it.hours, 1);
        let minutes = |it: &Spot| text::minutes(it.minutes);
        let (before, after) = match doubt {
            None => (minutes(today), proposal.map(minutes)),
            Some(Doubt::Untested) => (minutes(today), Some("untested".into())),
            Some(Doubt::UnknownDemand) => ("unknown".into(), None),
        };
        let own = chart.lines.first().filter(|_| !is_unknown);
        let proposed = chart.proposed.as_ref().filter(|_| doubt.is_none());
        let view = view! {
            <header>
                <h2>{proposal.map_or("Today", |_| "Today against the proposal")}</h2>
                <span class="sub end">{chart.caption.clone()}</span>
            </header>
            <dl>
                {figure("Cost".into(), cost(today), proposal.map(cost))}
                {figure("Billed replica-hours".into(), hours(today), proposal.map(hours))}
                {figure(state.measure(), before, after)}
            </dl>
            <div class="frame">
                {drawing(state, chart)}
                {own.map(|line| view! { <div class="strip"><span>"Today"</span>{overload(line)}</div> })}
                {proposed.map(|line| view! { <div class="strip"><span>"Proposal"</span>{overload(line)}</div> })}
            </div>
            <p class="legend">
                <span><i class="key today"></i>"Today"</span>
                <span hidden=proposal.is_none()><i class="key proposed"></i>"Proposal"</span>
                <span hidden=proposal.is_none()><i class="key saved"></i>"Saved"</span>
                <span hidden=proposal.is_none()><i class="key added"></i>"Added"</span>
                <span><i class="key demand"></i>"Needed to stay within "{state.sizes().overload_percent}"% CPU"</span>
                <span hidden=chart.lines.iter().all(|line| line.band.is_none())><i class="key band"></i>"Band"</span>
                <span hidden=is_unknown><i class="key overload"></i>"Overload"</span>
                {laboratory.clone().map(|link| view! {
                    <a class="end" href=link target="_blank" title="Simulates today's settings at the peak of the load">
                        "Run this on the cluster"
                    </a>
                })}
            </p>
        };
        Some(view.into_any())
    };
    view! { <section class="card overview" aria-label="Today against the proposal">{content}</section> }
}

pub fn card(state: State) -> impl IntoView {
    let next_overload = move || {
        let policy = state.settings.read_untracked().selected.clone();
        send(&Request::NextOverload {
            after: state.tick.get_untracked(),
            policy,
        });
    };
    let zoom_at_selection = move |factor| zoom(state, factor, selection(state).unwrap_or(0.5));
    let toggle_all = move |event| state.draws_all.set(event_target_checked(&event));
    let lacks_record = move || state.chart.read().recorded.is_empty();
    let lacks_band = move || {
        state
            .chart
            .read()
            .lines
            .iter()
            .all(|line| line.band.is_none())
    };
    let limit = move || state.sizes().overload_percent;
    let rates = move || {
        let chart = state.chart.read();
        let top = chart.node_marks.last().map_or(0.0, |&it| it as f64) * chart.rate_per_node;
        let rates = value_marks((top * 1e3) as u64, 6)
            .into_iter()
            .map(|milli| milli as f64 / 1e3);
        rates
            .filter(|&it| it < top)
            .map(|it| mark("bottom", it / top, it.to_string()))
            .collect_view()
    };
    view! {
        <section class="card chart" aria-label="Fleet and demand">
            <header>
                <h2>"Fleet and demand"</h2>
                <span class="sub">{move || state.chart.read().caption.clone()}</span>
                <div class="end">
                    <label class="field">
                        <input type="checkbox" prop:checked=state.draws_all on:change=toggle_all />"All policies"
                    </label>
                    {selection_menu(state, "Inspect")}
                    {button(IconName::Search, "Next overload", next_overload)}
                    <div class="group">
                        {icon_button(IconName::Prev, "Earlier", move || pan(state, -0.5))}
                        {icon_button(IconName::Minus, "Zoom out", move || zoom_at_selection(2.0))}
                        {icon_button(IconName::Fit, "Show the whole recording", move || state.show(0.0, f64::MAX))}
                        {icon_button(IconName::Plus, "Zoom in", move || zoom_at_selection(0.5))}
                        {icon_button(IconName::Next, "Later", move || pan(state, 0.5))}
                    </div>
                </div>
            </header>
            <div class="frame">
                {move || drawing(state, &state.chart.read())}
                <div class="axis y right" aria-hidden="true"><b>{move || state.unit()}</b>{rates}</div>
                {move || strips(state)}
                {overlay(state)}
            </div>
            <p class="legend">
                <span><i class="key demand"></i>"Replicas needed"</span>
                <span>"Lines: replicas ready"</span>
                <span hidden=lacks_band><i class="key band"></i>"Quorate’s band"</span>
                <span hidden=lacks_record><i class="key recorded"></i>"Recorded"</span>
                <span><i class="key overload"></i>"Overload: above "{limit}"% CPU"</span>
                <span class="end">"Click a moment to see each decision. Drag to zoom."</span>
            </p>
        </section>
    }
}

fn height(chart: &Chart, nodes: u64) -> f64 {
    nodes as f64 / chart.node_marks.last().copied().unwrap_or(1) as f64
}

fn drawing(state: State, chart: &Chart) -> AnyView {
    let count = |&it: &u64| mark("bottom", height(chart, it), it.to_string());
    let nodes = chart.node_marks.iter().map(count).collect_view();
    let time = |(x, label): &(u64, String)| mark("left", *x as f64 / EXTENT, label.clone());
    let [saved, added] = chart.difference.clone().unwrap_or_default();
    let horizontal = chart
        .node_marks
        .iter()
        .map(|&it| format!("M0 {}H{EXTENT}", height(chart, it) * EXTENT));
    let vertical = chart
        .time_marks
        .iter()
        .map(|(x, _)| format!("M{x} 0V{EXTENT}"));
    let grid: String = horizontal.chain(vertical).collect();
    let lines = chart.lines.iter().rev().filter_map(|line| {
        Some(view! { <path class=state.style(&line.name) d=line.fleet.clone()? /> })
    });
    let bands = chart.lines.iter().filter_map(|line| line.band.clone());
    view! {
        <div class="axis y" aria-hidden="true"><b>"replicas"</b>{nodes}</div>
        <svg class="plot" viewBox=format!("0 0 {EXTENT} {EXTENT}") preserveAspectRatio="none" aria-hidden="true">
            <path class="grid" d=grid />
            <path class="demand" d=chart.demand.clone() />
            {bands.map(|band| view! { <path class="band" d=band /> }).collect_view()}
            <path class="saved" d=saved /><path class="added" d=added />
            {lines.collect_view()}
            <path class="recorded" d=chart.recorded.clone() />
            <path class="proposed" d=chart.proposed.as_ref().and_then(|it| it.fleet.clone()) />
        </svg>
        <div class="axis x" aria-hidden="true">{chart.time_marks.iter().map(time).collect_view()}</div>
    }.into_any()
}

/// The marks at the times of a policy's overload.
fn overload(line: &Line) -> AnyView {
    view! {
        <svg viewBox=format!("0 0 {EXTENT} {EXTENT}") preserveAspectRatio="none" aria-hidden="true">
            <path d=line.overload.clone() />
        </svg>
    }
    .into_any()
}

/// One strip per policy, which marks its overload. That of the advice follows the user's autoscaler.
fn strips(state: State) -> impl IntoView {
    let chart = state.chart.read();
    let strip = |name: AnyView, line: &Line| {
        view! {
            <div class="strip">
                {name}
                {overload(line)}
                <span class="sub">{text::duration(line.overloaded)}<span class="sr">" of overload"</span></span>
            </div>
        }
    };
    let lines = chart.lines.iter();
    let mut strips: Vec<_> = lines
        .map(|line| strip(policy_name(state, &line.name), line))
        .collect();
    if let Some(line) = &chart.proposed
        && state.overview.read().doubt.is_none()
    {
        let name = view! { <span class="name"><i class="key proposed"></i><b>{line.name.clone()}</b></span> };
        strips.insert(1, strip(name.into_any(), line));
    }
    strips
}

/// Requests the chart whenever it is out of date. At most one request is in flight, so a fast wheel builds no backlog.
fn keep_current(state: State, element: NodeRef<Div>) {
    let width = width::observed(move || element.get().map(Into::into));
    let time_marks = Memo::new(move |_| ((width.get() / REM_PER_TIME_MARK) as u64).max(5));
    let drawn = state.setting(move |settings| {
        let names = settings.enabled().map(|it| it.name.clone());
        let is_compared = |name: &String| [&settings.own, &settings.selected].contains(&name);
        names
            .filter(|name| state.draws_all.get() || is_compared(name))
            .collect::<Vec<_>>()
    });
    let requested = StoredValue::new(None);
    let request = move || {
        let range = state.range.get_untracked();
        requested.set_value(Some(range));
        send(&Request::Chart {
            range,
            time_marks: time_marks.get_untracked(),
            drawn: drawn.get_untracked(),
        });
    };
    Effect::new(move || {
        state.scores.track();
        state.tuned.track();
        let _ = (time_marks.get(), drawn.get());
        request();
    });
    Effect::new(move || {
        let drawn = state.chart.read().range;
        if state.range.get() != drawn && requested.get_value() == Some(drawn) {
            request();
        }
    });
}

/// The layer that handles the pointer and the keyboard. Positions run from 0 to 1.
fn overlay(state: State) -> impl IntoView {
    let element = NodeRef::<Div>::new();
    keep_current(state, element);
    let (pointer, anchor) = (RwSignal::new(None::<f64>), RwSignal::new(None::<f64>));
    let position = move |event: &MouseEvent| {
        let bounds = element
            .get_untracked()
            .map(|it| it.get_bounding_client_rect());
        bounds.map_or(0.0, |it| {
            ((f64::from(event.client_x()) - it.left()) / it.width()).clamp(0.0, 1.0)
        })
    };
    let press = move |event: PointerEvent| {
        if let (0, Some(element)) = (event.button(), element.get_untracked()) {
            // Without capture, a drag still works inside the chart.
            let _ = element.set_pointer_capture(event.pointer_id());
            anchor.set(Some(position(&event)));
        }
    };
    let release = move |event: PointerEvent| {
        let (Some(from), to) = (anchor.write().take(), position(&event)) else {
            return;
        };
        let chart = state.chart.read_untracked();
        if (to - from).abs() < MIN_DRAG {
            state.tick.set(column_at(&chart, to).map(|it| it.tick));
        } else {
            state.show(
                chart.range.at(from.min(to)),
                (to - from).abs() * chart.range.length as f64,
            );
        }
    };
    let wheel = move |event: WheelEvent| {
        if event.ctrl_key() || event.meta_key() {
            event.prevent_default();
            zoom(state, (event.delta_y() / 200.0).exp(), position(&event));
        } else if event.shift_key() || event.delta_x().abs() > event.delta_y().abs() {
            event.prevent_default();
            pan(state, (event.delta_x() + event.delta_y()) / 1_000.0);
        }
    };
    let band = |class: &'static str, from: f64, to: f64| {
        let style = format!(
            "left:{}%;width:{}%",
            from.min(to) * 100.0,
            (to - from).abs() * 100.0
        );
        view! { <div class=class style=style></div> }
    };
    view! {
        <div
            class="overlay"
            node_ref=element
            tabindex="0"
            role="slider"
            aria-label="Moment in the recording"
            aria-valuenow=move || format!("{:.1}", selection(state).unwrap_or(0.0) * 100.0)
            aria-valuetext=move || state.moment.read().as_ref().map_or("None selected".into(), |it| it.time.clone())
            on:pointerdown=press
            on:pointerup=release
            on:pointermove=move |event| pointer.set(Some(position(&event)))
            on:pointerleave=move |_| pointer.set(None)
            on:pointercancel=move |_| anchor.set(None)
            on:wheel=wheel
            on:keydown=move |event| key(state, &event)
        >
            {move || selection(state).map(|at| band("cursor", at, at))}
            {move || pointer.get().map(|at| band("brush", anchor.get().unwrap_or(at), at))}
            {move || pointer.get().and_then(|at| tooltip(state, at))}
        </div>
    }
}

fn tooltip(state: State, position: f64) -> Option<impl IntoView> {
    let chart = state.chart.read();
    let column = column_at(&chart, position)?;
    let rows = chart.lines.iter().zip(&column.ready).map(|(line, &ready)| {
        let is_short = ready < column.needed;
        view! { {policy_name(state, &line.name)}<b class:u-bad=is_short>{is_short.then_some("only ")}{ready}</b> }
    });
    let (edge, distance) = if position < 0.5 {
        ("left", position)
    } else {
        ("right", 1.0 - position)
    };
    Some(view! {
        <div class="tooltip" style=format!("{edge}:{}%", distance * 100.0)>
            <b>{column.time.clone()}</b><span>{text::rate(column.rate)}"/s"</span>
            <span>"Replicas needed"</span><b>{column.needed}</b>
            {rows.collect_view()}
        </div>
    })
}

fn key(state: State, event: &KeyboardEvent) {
    if event.ctrl_key() || event.meta_key() || event.alt_key() {
        return;
    }
    let (chart, current) = (state.chart.read_untracked(), state.tick.get_untracked());
    let ticks = chart.columns.iter().map(|it| it.tick);
    let later = |columns| {
        ticks
            .clone()
            .filter(|&it| Some(it) > current)
            .take(columns)
            .max()
    };
    let earlier = |columns| {
        ticks
            .clone()
            .rev()
            .filter(|&it| Some(it) < current)
            .take(columns)
            .min()
    };
    let select = |tick: Option<usize>| state.tick.set(tick.or(current));
    match event.key().as_str() {
        "ArrowRight" | "ArrowUp" => select(later(1)),
        "ArrowLeft" | "ArrowDown" => select(earlier(1)),
        "PageUp" => select(later(30)),
        "PageDown" => select(earlier(30)),
        "Home" => select(ticks.clone().min()),
        "End" => select(ticks.clone().max()),
        "+" | "=" => zoom(state, 0.5, selection(state).unwrap_or(0.5)),
        "-" => zoom(state, 2.0, selection(state).unwrap_or(0.5)),
        "Escape" => state.tick.set(None),
        _ => return,
    }
    event.prevent_default();
}

fn column_at(chart: &Chart, position: f64) -> Option<&Column> {
    chart.columns.get(
        chart
            .columns
            .partition_point(|it| it.left <= position)
            .saturating_sub(1),
    )
}

/// The position of the selected moment, if it is in view.
fn selection(state: State) -> Option<f64> {
    let position = state
        .chart
        .read()
        .range
        .position(state.moment.read().as_ref()?.at);
    (0.0..=1.0).contains(&position).then_some(position)
}

/// Multiplies the length of the range, and keeps the time at `position` in place.
fn zoom(state: State, factor: f64, position: f64) {
    let range = state.range.get_untracked();
    state.show(
        range.at(position * (1.0 - factor)),
        range.length as f64 * factor,
    );
}

fn pan(state: State, widths: f64) {
    let range = state.range.get_untracked();
    state.show(range.at(widths), range.length as f64);
}
