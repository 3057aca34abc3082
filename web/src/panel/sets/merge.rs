//! The merge inspector: one merge as "before + received = after", with the rule that decided each element.

use leptos::prelude::*;
use quorate_sim::MarkKind;

use crate::icon::{Icon, IconName};
use crate::protocol::merges::{ItemView, MergeView, OperandView};
use crate::protocol::{Direction, Request};
use crate::state::LabState;

/// The latest merge, and the controls that pause the run at merges.
#[component]
pub fn MergeCard() -> impl IntoView {
    let state = expect_context::<LabState>();
    let merge = Memo::new(move |_| state.notes.read().merge.clone());
    let title = move || merge.read().as_ref().map(|merge| merge.title.clone());
    let step = move |label: &'static str, icon, direction| {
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
            <div class="merge-body">{move || merge.get().map_or_else(no_merge, equation)}</div>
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
                    {step("Previous merge", IconName::Prev, Direction::Back)}
                    {step("Next merge", IconName::Next, Direction::Forward)}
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

fn equation(merge: MergeView) -> AnyView {
    let rule = |(verdict, reason): (String, String)| view! { <li><b>{verdict}</b>" "{reason}</li> };
    view! {
        <div class="equation">{merge.operands.into_iter().map(operand).collect_view()}</div>
        <ul class="verdicts">{merge.rules.into_iter().map(rule).collect_view()}</ul>
    }
    .into_any()
}

fn operand(operand: OperandView) -> impl IntoView {
    let omitted = (operand.omitted > 0).then(|| format!("and {} more", operand.omitted));
    let label = operand.title.clone();
    view! {
        <div class="operand" role="group" aria-label=label>
            <h3>{operand.title}</h3>
            <div class="elems">
                {operand.items.into_iter().map(item).collect_view()}
                <span class="sub">{omitted}</span>
            </div>
            <p class="sub">"version vector "<code>{operand.version}</code></p>
        </div>
    }
}

fn item(item: ItemView) -> impl IntoView {
    view! {
        <span class="el" class:tomb=item.is_tombstone class:new=item.is_contested>
            <span class="sr">{item.is_tombstone.then_some("tombstone of ")}</span>
            <span class="name">{item.element}</span>
            <span class="dot">{item.dots}</span>
        </span>
    }
}
