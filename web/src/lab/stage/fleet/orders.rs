//! The decisions of the selected policy, as buttons on its line of capacity.

use leptos::prelude::*;
use quorate_base::Micros;

use super::plot::{Plot, value_at};
use crate::format;
use crate::lab::state::LabState;
use crate::protocol::{DecisionMark, Request};

/// The room that a button needs, in rem.
const BUTTON_REM: f64 = 1.7;

/// A decision on the chart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Marker {
    at: Micros,
    style: String,
    /// An order without room is only a dot.
    is_button: bool,
    /// By how much it changes the size, together with the orders beside it that have no room. A check has none.
    change: Option<i64>,
}

/// The markers on a chart that is `width` rem wide. Each keeps its element, and so the focus, while the run moves.
pub(super) fn view(state: LabState, plot: Memo<Option<Plot>>, width: RwSignal<f64>) -> AnyView {
    let all = Memo::new(move |_| {
        let gap = 100.0 * BUTTON_REM / width.get().max(1.0);
        plot.read()
            .as_ref()
            .map_or_else(Vec::new, |it| markers(it, gap))
    });
    let keys = move || {
        all.read()
            .iter()
            .map(|it| (it.at, it.is_button))
            .collect::<Vec<_>>()
    };
    let marker = move |(at, is_button): (Micros, bool)| {
        let marker = Memo::new(move |_| {
            all.read()
                .iter()
                .find(|it| it.at == at)
                .cloned()
                .unwrap_or_default()
        });
        let style = move || marker.get().style;
        if !is_button {
            return view! { <i class="order" style=style></i> }.into_any();
        }
        let change = move || marker.read().change.map(|it| format!("{it:+}"));
        let time = format::tick(at, Micros::from_secs(1), at);
        view! {
            <button
                class=move || if change().is_some() { "order" } else { "check" }
                type="button"
                style=style
                aria-label=move || format!("{} at {time}", change().as_deref().unwrap_or("Check"))
                aria-pressed=move || (state.shown_decision() == Some(at)).to_string()
                on:click=move |_| state.ask(&Request::SetDecision(Some(at)))
            >
                {change}
            </button>
        }
        .into_any()
    };
    view! { <For each=keys key=|it| *it children=marker /> }.into_any()
}

/// Buttons are at least `gap` apart. Orders get one before checks do, and later ones before earlier ones.
fn markers(plot: &Plot, gap: f64) -> Vec<Marker> {
    let mut ranked: Vec<_> = plot.decisions.iter().rev().collect();
    ranked.sort_by_key(|it| !is_order(it));
    let mut with_room: Vec<Micros> = Vec::new();
    for mark in ranked {
        if with_room
            .iter()
            .all(|it| (plot.x(*it) - plot.x(mark.at)).abs() >= gap)
        {
            with_room.push(mark.at);
        }
    }
    let orders = || plot.decisions.iter().filter(|it| is_order(it));
    // Orders in opposite directions would cancel each other in a label.
    let nearest_button = |order: &DecisionMark| {
        let is_alike =
            |it: &&DecisionMark| (it.target > it.current) == (order.target > order.current);
        let buttons = orders()
            .filter(is_alike)
            .map(|it| it.at)
            .filter(|it| with_room.contains(it));
        buttons.min_by_key(|it| it.0.abs_diff(order.at.0))
    };
    let total = |at| -> i64 {
        orders()
            .filter(|it| nearest_button(it) == Some(at))
            .map(|it| i64::from(it.target) - i64::from(it.current))
            .sum()
    };
    let marker = |mark: &DecisionMark| {
        let at = mark.at;
        let capacity = value_at(&plot.own().ready, at) * plot.per_node;
        Marker {
            at,
            style: format!("left:{:.1}%;top:{:.1}%", plot.x(at), plot.y(capacity)),
            is_button: with_room.contains(&at),
            change: is_order(mark).then(|| total(at)),
        }
    };
    let all = plot.decisions.iter().map(marker);
    all.filter(|it| it.is_button || it.change.is_some())
        .collect()
}

/// Whether a decision has resized the fleet, or is doing so.
const fn is_order(mark: &DecisionMark) -> bool {
    mark.current != mark.target && !mark.is_dropped
}
