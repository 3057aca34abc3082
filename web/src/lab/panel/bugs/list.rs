//! The cards of the list of bugs: first the bugs that real systems had, then the others by subject.

use leptos::prelude::*;

use crate::format;
use crate::lab::panel::injected::InjectedBug;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::bugs::Bug;
use crate::subject::Subject;

/// A card for every bug that does visible harm, and a list of the others.
pub(super) fn view(state: LabState) -> AnyView {
    let bugs = state.of_run(|run| run.bugs.clone());
    let groups = move || {
        let bugs = bugs.read();
        let is_famous = |bug: &Bug| bug.title.is_some() && bug.precedent.is_some();
        let cards = Subject::ALL.map(|subject| {
            let is_member =
                |bug: &Bug| bug.title.is_some() && !is_famous(bug) && bug.subject == subject;
            group(state, (subject.title(), "bug-cards"), &bugs, &is_member)
        });
        let heading = ("Caught before any harm", "bug-list");
        (
            group(
                state,
                ("Found in real systems", "bug-cards"),
                &bugs,
                &is_famous,
            ),
            cards,
            group(state, heading, &bugs, &|bug| bug.title.is_none()),
        )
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

fn group(
    state: LabState,
    (title, class): (&'static str, &'static str),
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
