//! A sweep over any one or two settings of the selected policy.

use leptos::prelude::*;
use quorate_advisor::sweep::pareto_front;
use quorate_engine::shared::format::thousands;

use super::controls::{live, row, select, selection_menu, table, text_button};
use super::state::{State, send};
use crate::parameters::Parameter;
use crate::protocol::{Point, Request};
use crate::text;

pub fn card(state: State) -> impl IntoView {
    let options = state.setting(|it| {
        let parameters = it
            .entry(&it.selected)
            .map(|it| Parameter::all(&it.original));
        parameters
            .into_iter()
            .flatten()
            .map(|it| (it.path, it.label))
            .collect::<Vec<_>>()
    });
    let optional =
        Memo::new(move |_| [options.get(), vec![(String::new(), "Nothing else".into())]].concat());
    let paths @ [first, second] = [RwSignal::new(String::new()), RwSignal::new(String::new())];
    Effect::new(move || {
        for (signal, (path, _)) in paths.into_iter().zip(options.get()) {
            signal.set(path);
        }
    });
    let is_running = move || state.sweep.read().is_running;
    let toggle = move |_| {
        if is_running() {
            state.sweep.write().is_running = false;
            return send(&Request::StopSweep);
        }
        state.clear_sweep();
        let (mut sweep, policy) = (
            state.sweep.write(),
            state.settings.read_untracked().selected.clone(),
        );
        sweep.is_running = true;
        sweep.policy.clone_from(&policy);
        send(&Request::Sweep {
            id: sweep.id,
            policy,
            paths: paths.map(|it| it.get_untracked()).into(),
        });
    };
    let status = move || {
        let sweep = state.sweep.read();
        let tried = format!(
            "Tried {} of {} settings of {}.",
            sweep.done, sweep.total, sweep.policy
        );
        match (sweep.done, sweep.done - sweep.points.len()) {
            (0, _) => {
                "Try other settings than the tuning does. They appear as dots in the chart above."
                    .into()
            }
            (_, 0) => tried,
            (_, invalid) => format!("{tried} Invalid: {invalid}."),
        }
    };
    let share = move || {
        state
            .sweep
            .with(|it| (it.done as f64 / it.total.max(1) as f64).to_string())
    };
    let is_disabled = move || {
        !is_running()
            && (state.is_busy.get() || state.error.read().is_some() || !state.is_selected_scored())
    };
    view! {
        <section class="card sweep" aria-label="Sweep">
            <header><h2>"Sweep"</h2><span class="sub">{status}</span></header>
            <div class="row">
                {selection_menu(state, "Policy")}
                {select("Vary", options, first.into(), Callback::new(move |path| first.set(path)))}
                {select("and", optional, second.into(), Callback::new(move |path| second.set(path)))}
                <button class="btn small primary" type="button" disabled=is_disabled on:click=toggle>
                    {move || if is_running() { "Stop" } else { "Run sweep" }}
                </button>
                <progress aria-label="Sweep" value=share hidden=move || !is_running()></progress>
            </div>
            {live(Box::new(move || best(state)))}
        </section>
    }
}

/// The points that no other point beats in both cost and overload, cheapest first.
fn front(points: &[Point]) -> Vec<&Point> {
    let axes: Vec<_> = points
        .iter()
        .map(|it| [it.spot.hours, it.spot.minutes].map(|value| (value * 3_600.0).round() as u64))
        .collect();
    let mut front = pareto_front(&axes);
    front.dedup_by_key(|index| axes[*index]);
    front.into_iter().map(|index| &points[index]).collect()
}

fn best(state: State) -> Option<AnyView> {
    let (sweep, price) = (state.sweep.read(), state.settings.read().price);
    if sweep.is_running || sweep.points.is_empty() {
        return None;
    }
    let rows = front(&sweep.points)
        .into_iter()
        .cloned()
        .map(|Point { entry, spot }| {
            let cells = [
                text::minutes(spot.minutes),
                text::cost(spot.hours, price),
                thousands(spot.flips),
            ];
            let label = entry.description.clone().into_any();
            row(
                "",
                label,
                &cells,
                Some(text_button("Use", move || state.adopt(&entry))),
            )
        });
    let titles = ["Best trade-offs", &state.measure(), "Cost", "Flips", "Add"];
    let view = view! {
        {table("Table of trade-offs", &titles, rows.collect())}
        <p class="sub">"These settings fit this recording. Check them on another one before you deploy them."</p>
    };
    Some(view.into_any())
}
