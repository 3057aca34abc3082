//! The form for the capacity of a node and the size limits of the fleet.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::{Fleet, RunSource};

/// The form. A change restarts the run.
#[component]
pub(super) fn FleetForm() -> impl IntoView {
    let state = expect_context::<LabState>();
    let fleet = state.of_run(|run| run.fleet);
    let field = move |label: &'static str, field_of: fn(&mut Fleet) -> &mut u32| {
        let value = move || field_of(&mut fleet.get()).to_string();
        let change = move |input: web_sys::HtmlInputElement| {
            let mut changed = fleet.get_untracked();
            if let Ok(number) = input.value().trim().parse() {
                *field_of(&mut changed) = number;
                state.open(RunSource::Fleet(changed));
            }
            // The field shows the run's value, which stays the same if the change is refused.
            input.set_value(&untrack(value));
        };
        view! {
            <label class="field">
                <span>{label}</span>
                <input
                    class="input num"
                    type="number"
                    min="1"
                    prop:value=value
                    on:change:target=move |event| change(event.target())
                />
            </label>
        }
    };
    view! {
        <section class="sect" hidden=move || state.is_exercise()>
            <header>
                <h2>"Fleet"</h2>
                <span class="sub">"A change restarts the run."</span>
            </header>
            <div class="trace">
                {field("Requests/s per node", |fleet| &mut fleet.capacity)}
                {field("Minimum nodes", |fleet| &mut fleet.least)}
                {field("Maximum nodes", |fleet| &mut fleet.most)}
            </div>
        </section>
    }
}
