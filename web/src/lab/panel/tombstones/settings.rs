//! The form for the pruning settings.

use leptos::html::Input;
use leptos::prelude::*;
use quorate_base::Micros;

use crate::lab::costs::tombstone_report_memo;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::tombstones::{Experiment, Settings};

/// A numeric input of the form. The browser validates its range.
struct Field {
    label: &'static str,
    step: &'static str,
    max: &'static str,
    /// Formats the field's current value.
    text: fn(Settings) -> String,
}

const FIELDS: [Field; 3] = [
    Field {
        label: "Age limit in both sets (s)",
        step: "0.1",
        max: "86400",
        text: |settings| seconds(settings.age_limit),
    },
    Field {
        label: "Pruning interval (s, 0 = off)",
        step: "0.1",
        max: "86400",
        text: |settings| seconds(settings.interval),
    },
    Field {
        label: "Maximum tombstones per node",
        step: "1",
        max: "1000000",
        text: |settings| settings.max_tombstones.to_string(),
    },
];

/// The form. Submitting it replays the run up to the current moment with the new settings.
#[component]
pub(super) fn SettingsForm() -> impl IntoView {
    let state = expect_context::<LabState>();
    let settings = tombstone_report_memo(state, |report| report.settings);
    let inputs = [(); 3].map(|()| NodeRef::<Input>::new());
    let apply = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let number = |input: NodeRef<Input>| {
            input
                .get_untracked()
                .map(|element| element.value_as_number())
        };
        if let [Some(age_limit), Some(interval), Some(max_tombstones)] = inputs.map(number) {
            let settings = Settings {
                interval: Micros::from_millis(round_to_u32(interval * 1_000.0).into()),
                age_limit: Micros::from_millis(round_to_u32(age_limit * 1_000.0).into()),
                max_tombstones: round_to_u32(max_tombstones),
            };
            state.open(RunSource::Tombstones(Experiment::Settings(settings)));
        }
    };
    let field = move |(field, input): (Field, NodeRef<Input>)| {
        view! {
            <label>
                {field.label}
                <input
                    class="input num"
                    type="number"
                    required
                    min="0"
                    max=field.max
                    step=field.step
                    node_ref=input
                    prop:value=move || (field.text)(settings.get())
                />
            </label>
        }
    };
    view! {
        <section class="sect" hidden=move || state.is_exercise()>
            <header>
                <h2>"Pruning settings"</h2>
            </header>
            <form class="pruning" on:submit=apply>
                {FIELDS.into_iter().zip(inputs).map(field).collect_view()}
                <button class="btn">"Replay with these settings"</button>
            </form>
        </section>
    }
}

/// Formats a duration as seconds without trailing zeros: `10`, `0.5`.
fn seconds(span: Micros) -> String {
    let text = span.to_string();
    text.trim_end_matches('0').trim_end_matches('.').into()
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the form accepts only numbers in range"
)]
fn round_to_u32(number: f64) -> u32 {
    number.round() as u32
}
