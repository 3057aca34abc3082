//! The controls beside the timeline: where the run is in time, and how fast it moves.

mod speed;
mod transport;

use leptos::prelude::*;

use speed::SpeedScale;
use transport::{Clock, Transport};

/// The transport, the clock and the speed.
#[component]
pub fn RunBar() -> impl IntoView {
    view! {
        <div class="runbar">
            <Transport />
            <Clock />
            <SpeedScale />
        </div>
    }
}
