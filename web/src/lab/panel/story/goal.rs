//! The box that judges the visitor's turn, and the sliders that the goal of Scaling needs.

use leptos::prelude::*;

use crate::lab::panel::scaling::sliders;
use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::stories::Goal;
use crate::subject::Subject;

/// The box is part of the narration, so a screen reader announces its changes.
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
