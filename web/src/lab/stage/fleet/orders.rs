//! Marks the selected policy's decisions on the capacity line of the chart.
//!
//! A decision that resizes the fleet is an *order*, and any other decision is a *check*.

use leptos::prelude::*;
use quorate_base::Micros;

use super::plot::{Plot, value_at};
use crate::format;
use crate::lab::state::LabState;
use crate::protocol::{DecisionMark, Request};

/// The horizontal space that a button needs, in rem.
const BUTTON_REM: f64 = 1.7;

/// A decision on the chart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Marker {
    at: Micros,
    /// The CSS position on the chart.
    style: String,
    /// Whether there is room for a button. An order without room is drawn as a dot.
    is_button: bool,
    /// The change in fleet size, including nearby orders that are only dots. It is `None` for a check.
    change: Option<i64>,
    /// The change of this decision alone.
    own_change: i64,
}

impl Marker {
    /// The name of the button, which tells a sum of orders from the one order at `time`.
    fn label(&self, time: &str) -> String {
        let own = self.own_change;
        match self.change {
            None => format!("Check at {time}"),
            Some(total) if total == own => format!("{own:+} at {time}"),
            Some(total) => format!("{own:+} at {time}, and {total:+} with nearby orders"),
        }
    }
}

/// The markers for a chart that is `width` rem wide. They are keyed by time, so a button keeps the keyboard focus while
/// the run advances.
pub(super) fn view(state: LabState, plot: Memo<Option<Plot>>, width: RwSignal<f64>) -> AnyView {
    let all_markers = Memo::new(move |_| {
        let gap = 100.0 * BUTTON_REM / width.get().max(1.0);
        plot.read()
            .as_ref()
            .map_or_else(Vec::new, |plot| markers(plot, gap))
    });
    let keys = move || {
        all_markers
            .read()
            .iter()
            .map(|marker| (marker.at, marker.is_button))
            .collect::<Vec<_>>()
    };
    let marker_view = move |(at, is_button): (Micros, bool)| {
        let marker = Memo::new(move |_| {
            all_markers
                .read()
                .iter()
                .find(|marker| marker.at == at)
                .cloned()
                .unwrap_or_default()
        });
        let style = move || marker.get().style;
        if !is_button {
            return view! { <i class="order" style=style></i> }.into_any();
        }
        let change = move || marker.read().change.map(|change| format!("{change:+}"));
        let time = format::tick(at, Micros::from_secs(1), at);
        let label = Memo::new(move |_| marker.read().label(&time));
        view! {
            <button
                class=move || if change().is_some() { "order" } else { "check" }
                type="button"
                style=style
                aria-label=move || label.get()
                title=move || label.get()
                aria-pressed=move || (state.shown_decision() == Some(at)).to_string()
                on:click=move |_| state.ask(&Request::SetDecision(Some(at)))
            >
                {change}
            </button>
        }
        .into_any()
    };
    view! { <For each=keys key=|key| *key children=marker_view /> }.into_any()
}

/// Builds the markers, with buttons at least `gap` percent apart.
///
/// A check without a button is omitted.
fn markers(plot: &Plot, gap: f64) -> Vec<Marker> {
    let button_times = choose_button_times(plot, gap);
    let orders = || plot.decisions.iter().filter(|decision| is_order(decision));
    let scales_out = |order: &DecisionMark| order.target > order.current;
    // An order counts towards the nearest button of the same direction, because opposite orders would cancel out.
    let nearest_button = |order: &DecisionMark| {
        orders()
            .filter(|other| scales_out(other) == scales_out(order))
            .map(|other| other.at)
            .filter(|at| button_times.contains(at))
            .min_by_key(|at| at.0.abs_diff(order.at.0))
    };
    let total_change = |at| -> i64 {
        orders()
            .filter(|order| nearest_button(order) == Some(at))
            .map(|order| i64::from(order.target) - i64::from(order.current))
            .sum()
    };
    let marker = |mark: &DecisionMark| {
        let at = mark.at;
        let capacity = value_at(&plot.selected().ready, at) * plot.node_capacity;
        Marker {
            at,
            style: format!("left:{:.1}%;top:{:.1}%", plot.x(at), plot.y(capacity)),
            is_button: button_times.contains(&at),
            change: is_order(mark).then(|| total_change(at)),
            own_change: i64::from(mark.target) - i64::from(mark.current),
        }
    };
    plot.decisions
        .iter()
        .map(marker)
        .filter(|marker| marker.is_button || marker.change.is_some())
        .collect()
}

/// The times of the decisions that get a button, at least `gap` percent apart.
///
/// Orders get a button before checks do, and later decisions before earlier ones.
fn choose_button_times(plot: &Plot, gap: f64) -> Vec<Micros> {
    let mut by_priority: Vec<_> = plot.decisions.iter().rev().collect();
    // `false` sorts first, so the orders move to the front.
    by_priority.sort_by_key(|decision| !is_order(decision));
    let mut button_times: Vec<Micros> = Vec::new();
    for decision in by_priority {
        let is_far_enough = |other: &Micros| (plot.x(*other) - plot.x(decision.at)).abs() >= gap;
        if button_times.iter().all(is_far_enough) {
            button_times.push(decision.at);
        }
    }
    button_times
}

/// Whether a decision has resized the fleet, or is doing so.
const fn is_order(mark: &DecisionMark) -> bool {
    mark.current != mark.target && !mark.is_dropped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_tells_a_sum_of_orders_from_one_order() {
        let marker = |change| Marker {
            change,
            own_change: 1,
            ..Marker::default()
        };
        assert_eq!(marker(None).label("1:15"), "Check at 1:15");
        assert_eq!(marker(Some(1)).label("1:15"), "+1 at 1:15");
        assert_eq!(
            marker(Some(4)).label("1:15"),
            "+1 at 1:15, and +4 with nearby orders"
        );
    }
}
