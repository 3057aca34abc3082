//! The controls beside the timeline: the playback buttons, the clock and the speed.

mod speed;
mod transport;

use leptos::prelude::*;

use speed::SpeedScale;
use transport::{Clock, Transport};

/// The bar that holds these controls.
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
