//! The slider for the playback speed.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::speed::Speed;

/// The slider, with the current speed as text.
#[component]
pub(super) fn SpeedScale() -> impl IntoView {
    let state = expect_context::<LabState>();
    let last_stop = Speed::FASTEST.stop();
    let label = move || state.speed.get().to_string();
    // If the engine cannot keep up, show the percentage of the chosen speed that it reaches.
    let reached = move || {
        let permille = state.reached.get()?;
        Some(format!(" ({}%)", permille / 10))
    };
    // How much of the track lies before the thumb.
    let filled = move || format!("{}%", state.speed.get().stop() * 100 / last_stop);
    let choose = move |value: String| {
        if let Ok(stop) = value.parse() {
            state.set_speed(Speed::at(stop));
        }
    };
    view! {
        <label class="field speed advanced">
            <span>"Speed"</span>
            <input
                class="range"
                type="range"
                min="0"
                max=last_stop.to_string()
                step="1"
                title="Simulated time per real second. Slow down to see individual messages ([ and ])"
                aria-valuetext=label
                style:--p=filled
                prop:value=move || state.speed.get().stop().to_string()
                on:input:target=move |event| choose(event.target().value())
            />
            <output>{label}{reached}</output>
        </label>
    }
}
