//! The violated invariants of a run, each with the steps that led to it as links into the run.

use leptos::prelude::*;
use quorate_sim::{Mark, MarkKind};

use crate::format;
use crate::lab::state::LabState;
use crate::story::{self, Step};

/// The number of violations shown. Later ones are usually consequences of the first.
const MAX_VIOLATIONS: usize = 5;

/// A card for each violation.
#[component]
pub(super) fn Broken() -> impl IntoView {
    let state = expect_context::<LabState>();
    let cards = Memo::new(move |_| {
        let reading = state.reading.read();
        state.with_history(|history| {
            let marks = history.marks().iter();
            let violations = marks.filter(|mark| mark.kind == MarkKind::Violation);
            let describe = |mark: &Mark| {
                let causes = story::of(history, mark, &reading.invariants);
                ((mark.at, mark.text.clone()), causes)
            };
            violations
                .take(MAX_VIOLATIONS)
                .map(describe)
                .collect::<Vec<_>>()
        })
    });
    let excuse = move || {
        let excuse = state.notes.read().excuse.clone()?;
        Some(view! { <p>{format!("This is an expected loss: {excuse}.")}</p> })
    };
    let card = move |((at, text), causes): (Step, Vec<Step>)| {
        // After a rewind to before the violation, the card stays so that its links still work. It is shown in a neutral
        // colour, because the invariant holds at that time.
        let is_in_future = move || state.reading.read().now < at;
        let class = move || match (is_in_future(), state.notes.read().excuse.is_some()) {
            (true, _) => "callout accent",
            (false, true) => "callout warn",
            (false, false) => "callout bad",
        };
        let text = move || {
            let when = if is_in_future() {
                "later in this run: "
            } else {
                ""
            };
            format::sentence(&format!("{when}{text}."))
        };
        view! {
            <div class=class role="group" aria-label="Violation">
                <p>{text}</p>
                <button class="btn small" type="button" on:click=move |_| state.visit(at)>
                    "Go to it"
                </button>
                {steps(state, causes)}
            </div>
        }
    };
    view! {
        <div class="broken">
            {move || cards.get().into_iter().map(card).collect_view()}
            {excuse}
        </div>
    }
}

/// A list of steps, each with a link to its time.
pub(super) fn steps(state: LabState, steps: Vec<Step>) -> AnyView {
    view! {
        <ol class="causes" aria-label="Steps that led here">
            {steps.into_iter().map(|step| link(state, step)).collect_view()}
        </ol>
    }
    .into_any()
}

fn link(state: LabState, (at, text): Step) -> impl IntoView + use<> {
    let time = move || format::moment(at, state.run.read().end);
    view! {
        <li>
            <button type="button" class="link" on:click=move |_| state.visit(at)>
                {time}
            </button>
            " "
            {text}
        </li>
    }
}
