//! The merge inspector: the latest merge as a table, with the rule that decided it.

use leptos::prelude::*;
use quorate_sim::MarkKind;

use crate::lab::merge_table;
use crate::lab::state::LabState;
use crate::protocol::{Direction, Request};
use crate::shared::icon::{Icon, IconName};

/// The latest merge, and the controls that pause the run at merges.
#[component]
pub fn MergeCard() -> impl IntoView {
    let state = expect_context::<LabState>();
    let merge = Memo::new(move |_| state.notes.read().merge.clone());
    let title = move || merge.read().as_ref().map(|merge| merge.title.clone());
    let step_button = move |label: &'static str, icon, direction| {
        view! {
            <button
                class="btn icon small"
                type="button"
                aria-label=label
                title=label
                on:click=move |_| state.ask(&Request::GoToMerge(direction))
            >
                <Icon name=icon />
            </button>
        }
    };
    view! {
        <section class="sect merge" aria-label="Merge">
            <header>
                <h2>"Merge"</h2>
                <span class="sub">{title}</span>
            </header>
            <div class="merge-body">
                {move || merge.get().map_or_else(no_merge, |merge| merge_table::view(&merge, &merge.ours))}
            </div>
            <div class="controls">
                <label class="field">
                    <input
                        type="checkbox"
                        role="switch"
                        prop:checked=move || state.pause_on.read().contains(&MarkKind::Merge)
                        on:change=move |event| {
                            state.set_pause_on(&[MarkKind::Merge], event_target_checked(&event));
                        }
                    />
                    <span>"Pause at each merge"</span>
                </label>
                <div class="group">
                    {step_button("Previous merge", IconName::Prev, Direction::Back)}
                    {step_button("Next merge", IconName::Next, Direction::Forward)}
                </div>
            </div>
        </section>
    }
}

fn no_merge() -> AnyView {
    let text = "No replica has merged anything yet. When you add an element, its replica sends a delta, \
                and the others merge it into their own copies.";
    view! { <p class="sub">{text}</p> }.into_any()
}
