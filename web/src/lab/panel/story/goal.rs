//! Shows whether the visitor has met a chapter's goal. For Scaling, also shows the sliders that the goal needs.

use leptos::prelude::*;

use crate::lab::panel::scaling::sliders;
use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::stories::Goal;
use crate::subject::Subject;

/// Draws the goal's status and its buttons. They are inside the narration's live region, so screen readers announce
/// changes.
pub(super) fn view(state: LabState) -> AnyView {
    let goal = Memo::new(move |_| state.story.read().as_ref()?.goal.clone());
    let has_sliders = Memo::new(move |_| state.subject.get() == Subject::Scaling);
    let class = move || match goal.get() {
        Some(Goal::Met(_)) => "goal met",
        Some(Goal::Missed(_)) => "goal missed",
        _ => "goal",
    };
    let text = move || {
        let (verdict, text) = match goal.get()? {
            Goal::Open(text) => ("Not yet. ", text),
            Goal::Missed(text) => ("Missed. ", text),
            Goal::Met(text) => ("✓ Goal met. ", text),
        };
        Some(view! { <b>{verdict}</b>{text} })
    };
    view! {
        {move || has_sliders.get().then(|| sliders::view(state))}
        <div class=class>
            <p>{text}</p>
            <div>
                <button class="btn small" type="button" on:click=move |_| state.start_over()>"Try again"</button>
                <button class="btn small" type="button" on:click=move |_| state.ask(&Request::ShowMe)>
                    "Show me"
                </button>
            </div>
        </div>
    }
    .into_any()
}
