//! The model of the fleet: the numbers that the user can change, and the rules that are fixed.

use leptos::prelude::*;
use quorate::Micros;
use quorate::autoscale::Bounds;
use quorate_sim::replay::Model;
use quorate_sim::replay::report::duration_text;

use super::controls::{number, slider};
use super::state::State;
use crate::parameters::{NODES, PER_MILLE, SECONDS};
use crate::text;

/// The largest fleet that a replay supports.
pub const FLEET_LIMIT: u32 = 10_000;
const MAX_START_UP_SECONDS: u32 = 86_400;

pub fn settings(state: State) -> impl IntoView {
    let field = |label, scale, get: fn(&Model) -> u32, set: fn(&mut Model, u32)| {
        let value = state.setting(move |it| f64::from(get(&it.model)));
        let set = move |value: f64| state.edit(|it| set(&mut it.model, value.round() as u32));
        slider(label, scale, value, Callback::new(set))
    };
    let sliders = [
        field(
            "Peak, in full nodes",
            NODES,
            |it| it.peak_nodes,
            set_peak_nodes,
        ),
        field(
            "Start-up time",
            SECONDS,
            |it| it.start_up.as_secs() as u32,
            |it, seconds| {
                it.start_up = Micros::from_secs(seconds.min(MAX_START_UP_SECONDS).into());
            },
        ),
        field(
            "Overloaded above",
            PER_MILLE,
            |it| it.slo_utilization / 10,
            |it, percent| {
                it.slo_utilization = percent.clamp(1, 100) * 10;
            },
        ),
        field(
            "Fleet minimum",
            NODES,
            |it| it.bounds.min_nodes(),
            |it, min| {
                set_bounds(it, min, it.bounds.max_nodes().max(min));
            },
        ),
        field(
            "Fleet maximum",
            NODES,
            |it| it.bounds.max_nodes(),
            |it, max| {
                set_bounds(it, it.bounds.min_nodes().min(max), max);
            },
        ),
    ];
    let peak = move || state.reading.read().as_ref().map_or(0.0, |it| it.peak);
    let capacity = state.setting(move |it| {
        let rounded = text::rate(peak() / f64::from(it.model.peak_nodes));
        rounded.replace(',', "").parse().unwrap_or(0.0)
    });
    let set_capacity = move |rate: f64| {
        state.edit(|it| set_peak_nodes(&mut it.model, (peak() / rate).round() as u32));
    };
    let set_price = move |price| state.edit(|it| it.price = price);
    view! {
        <section class="card assumptions" aria-label="Assumptions">
            <header><h2>"Assumptions"</h2><span class="sub">"Set these to match your service."</span></header>
            {number("Requests one node can serve", "/s", capacity, Callback::new(set_capacity))}
            {sliders.collect_view()}
            {number("Price per node-hour", "$", state.setting(|it| it.price), Callback::new(set_price))}
        </section>
    }
}

pub fn set_peak_nodes(model: &mut Model, nodes: u32) {
    model.peak_nodes = nodes.clamp(1, FLEET_LIMIT);
}

pub fn set_bounds(model: &mut Model, min: u32, max: u32) {
    model.bounds =
        Bounds::new(min.clamp(1, FLEET_LIMIT), max.clamp(1, FLEET_LIMIT)).unwrap_or(model.bounds);
}

pub fn model(state: State) -> impl IntoView {
    let step = move || {
        state
            .reading
            .read()
            .as_ref()
            .map(|it| format!(" (every {})", duration_text(it.step)))
    };
    let command = move || state.scores.read().as_ref().map(|it| it.command.clone());
    view! {
        <section class="card model" aria-label="How the replay works">
            <header><h2>"How the replay works"</h2></header>
            <ul>
                <li>
                    <b>"Time. "</b>"Each policy decides once per row"{step}
                    ", on the recording's clock. Bursts within a row are invisible, and start-up is rounded up to whole rows."
                </li>
                <li>
                    <b>"Nodes. "</b>"All nodes are equal and never fail. CPU is proportional to requests, and memory is zero. "
                    "Requests that cannot be served wait in a queue."
                </li>
                <li>
                    <b>"Cost. "</b>"You pay for a node from the moment it is ordered. A removed node stops at once. "
                    "The oracle knows the future, and pays the least that avoids all overload."
                </li>
            </ul>
            <p class="sub">"This command gives the same numbers. Export any policy that you edited as JSON first."</p>
            <code>{command}</code>
        </section>
    }
}
