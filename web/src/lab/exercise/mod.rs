//! The state of an exercise on the page, its card, and the dialog "Set an exercise".
//!
//! The engine enforces the rules of an exercise. The page only leaves out the controls that it would refuse.

mod card;
mod controls;
mod form;

use leptos::html::Dialog;
use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::lab::turns;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

pub use card::story_or_exercise;

/// Whether the dialog is open.
#[derive(Clone, Copy, Debug)]
pub struct IsFormOpen(pub RwSignal<bool>);

impl LabState {
    /// Whether the run has a goal.
    pub fn is_exercise(self) -> bool {
        self.run.read().exercise.is_some()
    }

    /// Whether to show the control for this kind of action, or for this setting. Only an exercise hides any.
    pub fn offers(self, name: &str) -> bool {
        let run = self.run.read();
        let exercise = run.exercise.as_ref();
        exercise.is_none_or(|exercise| exercise.offers.iter().any(|offered| offered == name))
    }

    /// Whether the engine needs further turns to judge the whole run.
    pub fn is_grading(self) -> bool {
        let notes = self.notes.read_untracked();
        notes.standing.iter().any(|it| it.progress.is_some())
    }
}

/// The dialog. Its content loads when it first opens, and then stays, so closing it loses nothing. Another subject
/// gets a blank form, because its exercise would inherit permits that were not chosen for it.
pub fn dialog() -> AnyView {
    let state = expect_context::<LabState>();
    let IsFormOpen(is_open) = expect_context();
    let opened_for = Memo::new(move |before: Option<&Option<Subject>>| {
        let subject = Some(state.subject.get());
        subject.filter(|_| is_open.get() || before == Some(&subject))
    });
    let was_opened = Memo::new(move |_| opened_for.get().is_some());
    let node = NodeRef::<Dialog>::new();
    Effect::new(move |_| match (is_open.get(), node.get()) {
        // `show_modal` fails only for a dialog that is not in the document.
        (true, Some(dialog)) => _ = dialog.show_modal(),
        (false, Some(dialog)) => dialog.close(),
        (_, None) => {}
    });
    // The engine accepts the form by opening its exercise.
    Effect::new(move |_| {
        state.run_epoch.track();
        is_open.set(false);
    });
    let content = move || untrack(|| form::content(state, is_open));
    view! {
        <dialog
            class="builder exercise-form"
            node_ref=node
            aria-labelledby="exercise-title"
            on:close=move |_: web_sys::Event| is_open.set(false)
        >
            <header>
                <h2 id="exercise-title">"Set an exercise"</h2>
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label="Close"
                    on:click=move |_| is_open.set(false)
                >
                    <Icon name=IconName::Cross />
                </button>
            </header>
            {turns::when(was_opened.into(), content.into())}
        </dialog>
    }
    .into_any()
}
