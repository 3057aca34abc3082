//! What a user takes along: the scenario as a file, the stage and the timeline as pictures.

use leptos::prelude::*;

use crate::export;
use crate::protocol::Request;
use crate::state::LabState;
use crate::subject::Subject;

/// The menu of what can be saved.
#[component]
pub fn SaveMenu() -> impl IntoView {
    let state = expect_context::<LabState>();
    let chosen = RwSignal::new(String::new());
    let choose = move |value: String| {
        match value.as_str() {
            "scenario" => state.ask(&Request::Write),
            file => export::save(state, file.to_owned()),
        }
        // The first line again, so that the same can be chosen twice.
        chosen.set(value);
        chosen.set(String::new());
    };
    view! {
        <select
            class="select save"
            aria-label="Save"
            prop:value=chosen
            on:change=move |event| choose(event_target_value(&event))
        >
            <option value="">"Save…"</option>
            <option value="scenario">"Scenario (JSON)"</option>
            // The other stages are made of HTML, which drawing programs do not show.
            <Show when=move || state.subject.get() == Subject::Elections>
                <option value="stage.svg">"Stage (SVG)"</option>
            </Show>
            <option value="stage.png">"Stage (PNG)"</option>
            <option value="timeline.svg">"Timeline (SVG)"</option>
            <option value="timeline.png">"Timeline (PNG)"</option>
        </select>
    }
}
