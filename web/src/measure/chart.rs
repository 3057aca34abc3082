//! Draws a row of dots for each value, with its figures, over one axis.

use std::fmt::Write as _;

use leptos::html::Div;
use leptos::prelude::*;
use quorate_engine::measure::protocol::{AXIS_END, Band, Pick, Request, Row};
use quorate_engine::measure::swarm::{self, Area, Placed};
use web_sys::{KeyboardEvent, MouseEvent};

use super::focus;
use super::state::MeasureState;
use crate::shared::canvas::root_font_size;
use crate::shared::width;

/// The space between a row's dots and its borders, in pixels.
const MARGIN: f64 = 14.0;

pub(super) fn view(state: MeasureState) -> AnyView {
    let style = state.text(|view| {
        format!(
            "--rows:{};--steps:{}",
            view.rows.len(),
            view.ticks.len() - 1
        )
    });
    view! {
        <div class="chart" style=move || style.get()>
            <div class="titles" aria-hidden="true">
                <span>{state.text(|view| view.titles.setting.clone())}</span>
                <span>{state.text(|view| view.titles.measure.clone())}</span>
                <span>"Median, with interval"</span>
                <span>{state.text(|view| view.titles.tail.clone())}</span>
                <span>{state.text(|view| view.titles.price.clone())}</span>
            </div>
            {state.each_row(row)}
            {axis(state)}
        </div>
    }
    .into_any()
}

/// The labels of the axis. A narrow window shows them under each row, and a wide one under the last.
fn axis(state: MeasureState) -> AnyView {
    let ticks = state.part(|view| view.ticks.clone());
    let labels = move || {
        let label = |at, text| view! { <span style=left(at)>{text}</span> };
        let ticks = ticks.get().into_iter();
        ticks.map(|tick| label(tick.at, tick.label)).collect_view()
    };
    view! { <div class="axis" aria-hidden="true"><div>{labels}</div></div> }.into_any()
}

/// The median, within its confidence interval.
fn band(Band { low, median, high }: Band) -> AnyView {
    let extent = format!(
        "{};width:calc({}%*100/{AXIS_END})",
        left(low),
        high.saturating_sub(low)
    );
    view! { <i class="band" style=extent></i><i class="middle" style=left(median)></i> }.into_any()
}

/// The style that puts an element at a position of the axis.
fn left(at: u32) -> String {
    format!("left:calc({at}%*100/{AXIS_END})")
}

fn row(state: MeasureState, index: usize) -> AnyView {
    let row = state.row(index);
    let text = move |get: fn(&Row) -> &String| move || get(&row.read()).clone();
    let price_title = state.text(|view| view.titles.price.clone());
    view! {
        <div class="row" class:best=move || row.read().is_best class:costly=move || row.read().is_costly>
            <h2>{text(|row| &row.label)}</h2>
            {plot(state, index, row)}
            <p class="median">
                <span>"Median "</span>{text(|row| &row.median)}" "
                <small><span>"Confidence interval "</span>{text(|row| &row.interval)}</small>
            </p>
            <p class="tail"><span>{state.text(|view| view.titles.tail.clone())}" "</span>{text(|row| &row.tail)}</p>
            <p class="price"><span>{price_title}" "</span>{text(|row| &row.price)}</p>
            {axis(state)}
        </div>
    }
    .into_any()
}

/// The dots of a row. To a keyboard and a screen reader they are a slider from the best run to the worst.
fn plot(state: MeasureState, index: usize, row: Memo<Row>) -> AnyView {
    let node = NodeRef::<Div>::new();
    let width_rem = width::observed(move || node.get().map(Into::into));
    let placed = Memo::new(move |_| {
        let area = Area {
            width: width_rem.get() * root_font_size(),
            height: node
                .get()
                .map_or(0.0, |plot| f64::from(plot.client_height()) - MARGIN),
        };
        swarm::place(&row.read().dots, area)
    });
    let selected = Memo::new(move |_| {
        let selected = state.view.read().selected.clone();
        selected.filter(|selected| selected.row == index)
    });
    let rank = move || {
        let seed = selected.read().as_ref()?.seed;
        placed
            .read()
            .iter()
            .position(|place| place.dot.seed == seed)
    };
    let ring = move || {
        let Placed { x, y, .. } = *placed.read().get(rank()?)?;
        Some(
            view! { <i class="ring" style=format!("translate:{}px {}px", pixels(x), pixels(y))></i> },
        )
    };
    let description = move || match &*selected.read() {
        Some(run) => format!("Seed {} {}", run.seed, run.text),
        None => "No run is selected.".to_owned(),
    };
    let tail_title = state.text(|view| view.titles.tail.clone());
    let on_click = move |event: MouseEvent| {
        let Some(plot) = node.get() else { return };
        let bounds = plot.get_bounding_client_rect();
        let x = f64::from(event.client_x()) - bounds.left();
        let y = f64::from(event.client_y()) - bounds.top() - bounds.height() / 2.0;
        if let Some(seed) = swarm::nearest(&placed.read(), x, y) {
            select(state, index, Pick::Seed(seed));
        }
    };
    view! {
        <div
            class="plot"
            id=plot_id(index)
            node_ref=node
            role="slider"
            tabindex="0"
            aria-label=move || format!("Runs at {}", row.read().label)
            aria-valuemin="0"
            aria-valuemax=move || row.read().dots.len().to_string()
            aria-valuenow=move || rank().map_or(0, |rank| rank + 1).to_string()
            aria-valuetext=description
            on:click=on_click
            on:keydown=move |event| on_key(state, index, &event)
        >
            {move || row.read().band.map(band)}
            <svg aria-hidden="true">
                <path class="dots" d=move || path(&placed.read(), false) />
                <path class="dots violations" d=move || path(&placed.read(), true) />
            </svg>
            {move || row.read().mark.map(|at| view! { <i class="mark" style=left(at)>{tail_title}</i> })}
            <i class="beyond">{move || row.read().beyond.clone()}</i>
            {ring}
        </div>
    }
    .into_any()
}

fn plot_id(index: usize) -> String {
    format!("plot-{index}")
}

fn select(state: MeasureState, row: usize, pick: Pick) {
    state.ask(&Request::Select { row, pick });
}

/// Left and right move along a row. Up and down move to the same seed in another row.
fn on_key(state: MeasureState, index: usize, event: &KeyboardEvent) {
    // With a modifier, the arrows belong to the browser's history.
    if event.alt_key() || event.ctrl_key() || event.meta_key() {
        return;
    }
    let step = |places| select(state, index, Pick::Step(places));
    let go_to = |row: usize| {
        let view = state.view.read_untracked();
        if row < view.rows.len() {
            focus(&plot_id(row));
            let seed = view.selected.as_ref().map(|run| run.seed);
            select(state, row, seed.map_or(Pick::Step(0), Pick::Seed));
        }
    };
    match event.key().as_str() {
        "ArrowLeft" => step(-1),
        "ArrowRight" => step(1),
        "PageDown" => step(-10),
        "PageUp" => step(10),
        "Home" => step(i32::MIN),
        "End" => step(i32::MAX),
        "ArrowUp" => go_to(index.saturating_sub(1)),
        "ArrowDown" => go_to(index + 1),
        _ => return,
    }
    event.prevent_default();
}

/// One path for all dots of a color: each is a line without length, with round ends.
fn path(placed: &[Placed], is_violation: bool) -> String {
    let mut path = String::new();
    for place in placed
        .iter()
        .filter(|place| place.dot.is_violation == is_violation)
    {
        // Writing to a string cannot fail.
        let _ = write!(path, "M{} {}h0", pixels(place.x), pixels(place.y));
    }
    path
}

#[expect(
    clippy::cast_possible_truncation,
    reason = "a place is within the window"
)]
fn pixels(length: f64) -> i32 {
    length.round() as i32
}
