//! Shows one injected bug: its harm, its cause, the run with and without it, and the steps that led to the harm.

use leptos::prelude::*;

use crate::format;
use crate::lab::panel::broken::steps;
use crate::lab::panel::injected::request_button;
use crate::lab::state::LabState;
use crate::protocol::bugs::{Bug, Cause, Comparison, Row};
use crate::protocol::{Request, RunSource};
use crate::shared::icon::{Icon, IconName};

/// Draws the details of the bug whose run is open. `show_list` returns to the list of bugs.
pub(super) fn view(state: LabState, bug: &Bug, show_list: Callback<()>) -> AnyView {
    let name = bug.name;
    let has_bug = state.of_run(|run| run.broken.is_some());
    let toggle_bug = move |_| {
        if has_bug.get_untracked() {
            state.ask(&Request::RemoveBug);
        } else {
            state.open(RunSource::Bug(name.into()));
        }
    };
    let harm = of_comparison(state, |comparison| {
        (comparison.harm_at, comparison.harm.clone())
    });
    let outcome = move || match harm.get() {
        (_, Some(harm)) if has_bug.get() => callout("callout bad", harm, None),
        (_, Some(harm)) => callout("callout warn", format!("With the bug: {harm}"), None),
        (Some(at), None) => {
            let time = format::moment(at, state.run.read().end);
            let skip = request_button(state, "Skip to it", Request::Visit(at));
            let text = format!("The bug shows at {time}. The run pauses there.");
            callout("callout accent", text, Some(skip))
        }
        (None, None) => {
            let text = "After your change, this run no longer shows the bug’s example. Invariants may still break.";
            let replay = request_button(
                state,
                "Start over",
                Request::Open(RunSource::Bug(name.into())),
            );
            callout("callout accent", text.into(), Some(replay))
        }
    };
    let cause = of_comparison(state, |comparison| comparison.cause.clone());
    // A bug without a title is caught before a user has lost anything.
    let loss_heading = if bug.title.is_some() {
        "What a user loses"
    } else {
        "What a user could lose"
    };
    let cause_view = move || {
        cause
            .get()
            .map(|cause| explanation(state, cause, loss_heading))
    };
    let rows = of_comparison(state, |comparison| comparison.rows.clone());
    let steps_so_far = of_comparison(state, |comparison| comparison.steps.clone());
    let (_system, precedent) = bug.precedent.unwrap_or_default();
    view! {
        <header>
            <button class="btn small" type="button" on:click=move |_| show_list.run(())>
                <Icon name=IconName::Prev />
                "All bugs"
            </button>
            <h2>{bug.title.unwrap_or("Caught before any harm")}</h2>
            <button class="btn small" type="button" on:click=toggle_bug>
                {move || if has_bug.get() { "Run it without the bug" } else { "Run it with the bug" }}
            </button>
        </header>
        <p class="sub"><b>"The bug: "</b>{format!("{}. {precedent}", bug.mistake)}</p>
        <div role="status" aria-label="Outcome">{outcome}</div>
        {cause_view}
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
        {move || steps(state, steps_so_far.get())}
    }
    .into_any()
}

/// Returns a memo of one part of the comparison. It updates at the pace of [`LabState::view`].
fn of_comparison<T>(state: LabState, pick: fn(&Comparison) -> T) -> Memo<T>
where
    T: Default + PartialEq + Send + Sync + 'static,
{
    state.view(move |_| {
        let notes = state.notes.read_untracked();
        notes.comparison.as_ref().map_or_default(pick)
    })
}

/// Draws when the bug acts, the rule that it breaks, and what a user loses.
fn explanation(state: LabState, cause: Cause, loss_heading: &'static str) -> AnyView {
    let time = format::moment(cause.at, state.run.read_untracked().end);
    view! {
        <dl class="cause">
            <dt>{format!("The bug acts at {time}")}</dt>
            <dd>{cause.mistake + " "}{request_button(state, "Go to the cause", Request::Visit(cause.at))}</dd>
            <dt>"The correct rule"</dt>
            <dd>{cause.correct}</dd>
            <dt>{loss_heading}</dt>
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
