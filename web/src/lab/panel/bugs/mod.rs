//! The Bugs tab: a list of injectable bugs, and a comparison of a run with and without one of them.

mod list;
mod trial;

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::lab::state::LabState;

/// Shows the comparison if the run was opened from a bug's card, and otherwise the list of bugs.
#[component]
pub(super) fn BugsPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    // The number of the run in which the user pressed "All bugs". The list stays open until another run opens.
    let dismissed_run = RwSignal::new(None);
    let open_bug = Memo::new(move |_| {
        let name = state.notes.read().comparison.as_ref()?.bug;
        let run = state.run.read();
        let bug = run.bugs.iter().find(|bug| bug.name == name)?;
        (dismissed_run.get() != Some(run.number)).then(|| bug.clone())
    });
    let root = NodeRef::<Div>::new();
    Effect::new(move |previous_call: Option<()>| {
        if let Some(subject) = open_bug.read().as_ref().map(|bug| bug.subject) {
            state.set_subject(subject);
        }
        // Scroll when the content changes, but not when the tab first opens.
        if previous_call.is_some() {
            scroll_to_top(root);
        }
    });
    let show_list =
        Callback::new(move |()| dismissed_run.set(Some(state.run.read_untracked().number)));
    let content = move || match open_bug.get() {
        Some(bug) => trial::view(state, &bug, show_list),
        None => list::view(state),
    };
    view! { <div class="bugs" node_ref=root>{content}</div> }
}

/// Scrolls the tab to its top, and gives it the focus if the button that had the focus is gone.
fn scroll_to_top(root: NodeRef<Div>) {
    let panel = root.get_untracked().and_then(|root| root.parent_element());
    if let Some(panel) = panel.and_then(|panel| panel.dyn_into::<HtmlElement>().ok()) {
        panel.set_scroll_top(0);
        if document().active_element() == document().body().map(Into::into) {
            // The tab panel is always focusable.
            let _ = panel.focus();
        }
    }
}
