//! The list of bugs that the visitor can inject: first those found in real systems, then the others by subject.

use leptos::prelude::*;

use crate::format;
use crate::lab::panel::injected::InjectedBug;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::bugs::Bug;
use crate::subject::Subject;

/// Draws a card for every bug that does visible harm, and a plain list of the others.
pub(super) fn view(state: LabState) -> AnyView {
    let bugs = state.of_run(|run| run.bugs.clone());
    let groups = move || {
        let bugs = bugs.read();
        // Only a bug that does visible harm has a title.
        let does_harm = |bug: &Bug| bug.title.is_some();
        let is_famous = |bug: &Bug| does_harm(bug) && bug.precedent.is_some();
        let by_subject = Subject::ALL.map(|subject| {
            let is_member = |bug: &Bug| does_harm(bug) && !is_famous(bug) && bug.subject == subject;
            group(state, subject.title(), "bug-cards", &bugs, &is_member)
        });
        let famous = group(
            state,
            "Found in real systems",
            "bug-cards",
            &bugs,
            &is_famous,
        );
        let is_harmless = |bug: &Bug| !does_harm(bug);
        let harmless = group(
            state,
            "Caught before any harm",
            "bug-list",
            &bugs,
            &is_harmless,
        );
        (famous, by_subject, harmless)
    };
    view! {
        <InjectedBug />
        <header>
            <h2>"Famous bugs"</h2>
            <span class="sub">"Choose one to inject it into every node and watch the harm it does."</span>
        </header>
        {groups}
    }
    .into_any()
}

/// Draws a heading, and the cards of the bugs for which `is_member` holds.
fn group(
    state: LabState,
    title: &'static str,
    class: &'static str,
    bugs: &[Bug],
    is_member: &dyn Fn(&Bug) -> bool,
) -> AnyView {
    let cards = bugs.iter().filter(|bug| is_member(bug));
    view! {
        <h3>{title}</h3>
        <ul class=class aria-label=title>{cards.map(|bug| card(state, bug)).collect_view()}</ul>
    }
    .into_any()
}

fn card(state: LabState, bug: &Bug) -> AnyView {
    let name = bug.name;
    view! {
        <li>
            <button type="button" on:click=move |_| state.open(RunSource::Bug(name.into()))>
                <b>{bug.title}</b>
                " "
                <span>{format::sentence(bug.mistake) + ". "}</span>
                <span class="badge accent">{bug.precedent.map(|(system, _)| system)}</span>
            </button>
        </li>
    }
    .into_any()
}
