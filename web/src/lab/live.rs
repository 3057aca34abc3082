//! Announces the run's status to screen readers, through a polite live region.
//!
//! At full speed, the status changes many times a second, and announcing every change would drown out everything else.
//! So the region announces at most one status per second, and skips those that were replaced in the meantime.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use crate::lab::state::LabState;

/// The pause between two messages, in milliseconds.
const PAUSE_MS: u32 = 1_000;

/// Tells assistive technology the status line, at most once per second.
#[component]
pub fn LiveRegion() -> impl IntoView {
    let state = expect_context::<LabState>();
    let announcer = Announcer {
        status: state.view(|snapshot| snapshot.status.clone()),
        announced: RwSignal::new(String::new()),
        pause: StoredValue::new_local(None),
    };
    Effect::new(move |_| {
        announcer.status.track();
        announcer.announce();
    });
    view! { <p class="sr" role="status">{announcer.announced}</p> }
}

/// Throttles the announcements.
#[derive(Clone, Copy)]
struct Announcer {
    /// The current status.
    status: Memo<String>,
    /// The status that was announced last.
    announced: RwSignal<String>,
    /// The timer of the pause after an announcement. `None` when the next announcement is allowed.
    pause: StoredValue<Option<Timeout>, LocalStorage>,
}

impl Announcer {
    /// Announces the status if it has changed. During a pause, the timer does so when the pause ends.
    fn announce(self) {
        let latest = self.status.get_untracked();
        let is_in_pause = self.pause.with_value(Option::is_some);
        if is_in_pause || latest == *self.announced.read_untracked() {
            return;
        }
        self.announced.set(latest);
        self.pause.set_value(Some(Timeout::new(PAUSE_MS, move || {
            self.pause.set_value(None);
            self.announce();
        })));
    }
}
