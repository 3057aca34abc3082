//! The form for the pruning settings.

use leptos::html::Input;
use leptos::prelude::*;
use quorate_base::Micros;

use crate::lab::costs::tombstone_report_memo;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::tombstones::{Experiment, Settings};
use crate::shared::number_field;

/// A numeric input of the form.
struct Field {
    label: &'static str,
    max: f64,
    /// Formats the field's current value.
    text: fn(Settings) -> String,
}

const FIELDS: [Field; 3] = [
    Field {
        label: "Age limit in both sets (s)",
        max: 86_400.0,
        text: |settings| seconds(settings.age_limit),
    },
    Field {
        label: "Pruning interval (s, 0 = off)",
        max: 86_400.0,
        text: |settings| seconds(settings.interval),
    },
    Field {
        label: "Maximum tombstones per node",
        max: 1_000_000.0,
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
        let number = |index: usize| {
            let input = inputs[index].get_untracked()?;
            let number = number_field::read(&input, FIELDS[index].max);
            input.report_validity();
            number
        };
        if let Some(age_limit) = number(0)
            && let Some(interval) = number(1)
            && let Some(max_tombstones) = number(2)
        {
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
                    inputmode="decimal"
                    autocomplete="off"
                    on:input:target=|event| event.target().set_custom_validity("")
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
