//! The subject Tombstones: the life of each, a comparison with the classic OR-Set, and the pruning settings.

mod bytes;
mod card;
mod chart;
mod comparison;
mod lives;
mod matrix;
mod settings;
mod stability;

use leptos::prelude::*;
use quorate_sim::Snapshot;

use crate::protocol::RunSource;
use crate::protocol::tombstones::{Experiment, Report};
use crate::state::LabState;
use crate::turns::{self, soon};

use bytes::BytesTable;
pub(super) use card::TombstoneCard;
use chart::Charts;
use comparison::Comparison;
use lives::Lives;
use settings::SettingsForm;
use stability::Stability;

/// The panel.
#[component]
pub(super) fn TombstonesPanel() -> impl IntoView {
    view! {
        <Lives />
        {soon(Comparison)}
        {soon(Charts)}
        {soon(SettingsForm)}
        <div class="cols">{soon(Stability)} {soon(BytesTable)}</div>
    }
}

/// Derives a value from the engine's report, at the pace of text.
fn of_report<T>(state: LabState, derive: fn(&Report, &Snapshot) -> T) -> Memo<T>
where
    T: Clone + Default + PartialEq + Send + Sync + 'static,
{
    turns::view(state, Signal::stored(false), move |snapshot| {
        let notes = state.notes.read_untracked();
        let report = notes.tombstones.as_deref();
        report.map_or_else(T::default, |report| derive(report, snapshot))
    })
}

/// A button that opens another run.
fn experiment_button(state: LabState, label: &'static str, experiment: Experiment) -> AnyView {
    let open = move |event: web_sys::MouseEvent| {
        state.open(RunSource::Tombstones(experiment));
        // The charts are below their button, and in a low window out of sight.
        if experiment == Experiment::Churn {
            event_target::<web_sys::Element>(&event).scroll_into_view();
        }
    };
    view! {
        <span class="end">
            <button class="btn small" type="button" on:click=open>
                {label}
            </button>
        </span>
    }
    .into_any()
}
