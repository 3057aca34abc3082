//! The open card: its harm and cause, what a user sees with and without the bug, and the steps that led there.

use leptos::prelude::*;

use crate::format;
use crate::lab::panel::broken::steps;
use crate::lab::panel::injected::request_button;
use crate::lab::state::LabState;
use crate::protocol::bugs::{Bug, Cause, Comparison, Row};
use crate::protocol::{Request, RunSource};
use crate::shared::icon::{Icon, IconName};

/// The card of the bug whose run is open. `leave` returns to the list of bugs.
pub(super) fn view(state: LabState, bug: &Bug, leave: Callback<()>) -> AnyView {
    let name = bug.name;
    let has_bug = state.of_run(|run| run.broken.is_some());
    let switch = move |_| {
        if has_bug.get_untracked() {
            state.ask(&Request::RemoveBug);
        } else {
            state.open(RunSource::Bug(name.into()));
        }
    };
    let outcome = part(state, |it| (it.harm_at, it.harm.clone()));
    let outcome = move || match outcome.get() {
        (_, Some(harm)) if has_bug.get() => callout("callout bad", harm, None),
        (_, Some(harm)) => callout("callout warn", format!("With the bug: {harm}"), None),
        (Some(at), None) => {
            let time = format::moment(at, state.run.read().end);
            let skip = request_button(state, "Skip to it", Request::Visit(at));
            let text = format!("The bug shows at {time}. The run pauses there.");
            callout("callout accent", text, Some(skip))
        }
        (None, None) => {
            let text = "After your change, the bug does no harm in this run.";
            let replay = request_button(
                state,
                "Start over",
                Request::Open(RunSource::Bug(name.into())),
            );
            callout("callout accent", text.into(), Some(replay))
        }
    };
    let cause = part(state, |it| it.cause.clone());
    // A bug without a title is caught before a user has lost anything.
    let loss = if bug.title.is_some() {
        "What a user loses"
    } else {
        "What a user could lose"
    };
    let cause = move || cause.get().map(|cause| explanation(state, cause, loss));
    let rows = part(state, |it| it.rows.clone());
    let story = part(state, |it| it.steps.clone());
    let precedent = bug.precedent.unwrap_or_default().1;
    view! {
        <header>
            <button class="btn small" type="button" on:click=move |_| leave.run(())>
                <Icon name=IconName::Prev />
                "All bugs"
            </button>
            <h2>{bug.title.unwrap_or("Caught before any harm")}</h2>
            <button class="btn small" type="button" on:click=switch>
                {move || if has_bug.get() { "Run it without the bug" } else { "Run it with the bug" }}
            </button>
        </header>
        <p class="sub"><b>"The bug: "</b>{format!("{}. {precedent}", bug.mistake)}</p>
        <div role="status" aria-label="Outcome">{outcome}</div>
        {cause}
        <table class="table tight" aria-label="What a user sees">
            <thead>
                <tr>
                    <td></td>
                    <th scope="col">"With the bug"</th>
                    <th scope="col">"Without the bug"</th>
                </tr>
            </thead>
            <tbody>{move || rows.get().into_iter().map(row).collect_view()}</tbody>
        </table>
        <h3>"Steps so far"</h3>
        {move || steps(state, story.get())}
    }
    .into_any()
}

/// A part of the comparison. It follows the run at reading pace, and changes only when its value does.
fn part<T>(state: LabState, pick: fn(&Comparison) -> T) -> Memo<T>
where
    T: Default + PartialEq + Send + Sync + 'static,
{
    state.view(move |_| {
        let notes = state.notes.read_untracked();
        notes.comparison.as_ref().map(pick).unwrap_or_default()
    })
}

fn explanation(state: LabState, cause: Cause, loss: &'static str) -> AnyView {
    let time = format::moment(cause.at, state.run.read_untracked().end);
    view! {
        <dl class="cause">
            <dt>{format!("The bug acts at {time}")}</dt>
            <dd>{cause.mistake + " "}{request_button(state, "Go to the cause", Request::Visit(cause.at))}</dd>
            <dt>"The correct rule"</dt>
            <dd>{cause.correct}</dd>
            <dt>{loss}</dt>
            <dd>{cause.loss}</dd>
        </dl>
    }
    .into_any()
}

fn callout(class: &'static str, text: String, button: Option<AnyView>) -> AnyView {
    view! { <div class=class><p>{text}</p>{button}</div> }.into_any()
}

fn row(row: Row) -> impl IntoView {
    let differs = row.with != row.without;
    view! {
        <tr class:differs=differs>
            <th scope="row">{row.label}</th>
            <td>{row.with}" "<span class="badge bad">{differs.then_some("differs")}</span></td>
            <td>{row.without}</td>
        </tr>
    }
}
