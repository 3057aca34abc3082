//! The Bugs tab: a list of bugs, and the run of one of them beside the same run without it.

mod list;
mod trial;

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::lab::state::LabState;

/// The comparison if the run is that of a card, and otherwise the list of bugs.
#[component]
pub(super) fn BugsPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    // The run that the user has left for the list of bugs. Opening any run closes the list of bugs again.
    let left = RwSignal::new(None);
    let open = Memo::new(move |_| {
        let name = state.notes.read().comparison.as_ref()?.bug;
        let run = state.run.read();
        let bug = run.bugs.iter().find(|bug| bug.name == name)?;
        (left.get() != Some(run.number)).then(|| bug.clone())
    });
    let root = NodeRef::<Div>::new();
    Effect::new(move |had_run: Option<()>| {
        if let Some(subject) = open.read().as_ref().map(|bug| bug.subject) {
            state.set_subject(subject);
        }
        if had_run.is_some() {
            restart_at_top(root);
        }
    });
    let leave = Callback::new(move |()| left.set(Some(state.run.read_untracked().number)));
    let content = move || match open.get() {
        Some(bug) => trial::view(state, &bug, leave),
        None => list::view(state),
    };
    view! { <div class="bugs" node_ref=root>{content}</div> }
}

/// Scrolls the tab to its top, and gives it the focus if the button that had the focus is gone.
fn restart_at_top(root: NodeRef<Div>) {
    let panel = root.get_untracked().and_then(|root| root.parent_element());
    if let Some(panel) = panel.and_then(|panel| panel.dyn_into::<HtmlElement>().ok()) {
        panel.set_scroll_top(0);
        if document().active_element() == document().body().map(Into::into) {
            // The tab panel is always focusable.
            let _ = panel.focus();
        }
    }
}
