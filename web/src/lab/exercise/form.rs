//! The form of the dialog "Set an exercise". It holds only what was typed, and the engine validates that.

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::Goal;
use quorate_sim::observer::Invariant;

use crate::lab::state::LabState;
use crate::notice::Notice;
use crate::protocol::Request;
use crate::protocol::exercise::{Draft, DraftCondition, KINDS, Kind, PERMITS};
use crate::protocol::link::seconds;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

/// The longest exercise that the form suggests. A limit on a measure simulates the whole run after every change.
const SUGGESTED_LENGTH: Micros = Micros::from_secs(300);

/// The fields, and the footer with the engine's objection.
pub(super) fn content(state: LabState, is_open: RwSignal<bool>) -> AnyView {
    let draft = RwSignal::new(Draft {
        conditions: vec![new_condition(state.subject.get_untracked())],
        ..Draft::default()
    });
    let end = Memo::new(move |before: Option<&Micros>| match before {
        Some(before) if !is_open.get() => *before,
        _ => {
            is_open.track();
            let now = Micros::from_secs(state.reading.read().now.as_secs());
            state.run.read().end.min(now + SUGGESTED_LENGTH)
        }
    });
    Effect::new(move |_| draft.write().until = seconds(end.get()));
    Effect::new(move |_| {
        if is_open.get() {
            state.notice.set(None);
        }
    });
    let objection = move || Some(state.notice.get().filter(Notice::is_refusal)?.detail);
    let is_unsaved = unload_guard();
    Effect::new(move |_| {
        if objection().is_some() && is_open.get_untracked() {
            is_unsaved.set_value(true);
        }
    });
    let submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        is_unsaved.set_value(false);
        state.notice.set(None);
        state.ask(&Request::SetExercise(draft.get_untracked()));
    };
    view! {
        <div class="builder-body">
            <form id="exercise-fields" on:submit=submit on:input=move |_| is_unsaved.set_value(true)>
                <label class="task">
                    <span>"Task"</span>
                    <input
                        class="input"
                        placeholder="Say what the student must achieve"
                        autofocus
                        on:input:target=move |event| draft.write().text = event.target().value()
                    />
                </label>
                {conditions(state, draft)}
                {permits(draft)}
                {times(state, draft)}
            </form>
        </div>
        <footer>
            <div>
                <p class="u-bad" role="alert">{objection}</p>
                <p class="sub" hidden=move || state.seeking.get().is_none()>
                    "Checking that waiting does not solve it: "{move || state.seeking.get().map(|done| done / 10)}"%"
                </p>
            </div>
            <button class="btn primary" type="submit" form="exercise-fields">"Set the exercise"</button>
        </footer>
    }
    .into_any()
}

/// Returns a flag that makes the browser ask before it leaves the page. No link holds a form that is not yet set.
fn unload_guard() -> StoredValue<bool> {
    let is_unsaved = StoredValue::new(false);
    window_event_listener_untyped("beforeunload", move |event| {
        if is_unsaved.try_get_value() == Some(true) {
            event.prevent_default();
        }
    });
    is_unsaved
}

/// An empty condition of the kind that the subject is about.
fn new_condition(subject: Subject) -> DraftCondition {
    let kind = match subject {
        Subject::Merges => "holds",
        Subject::Tombstones => "tombstones_at_most",
        Subject::Elections => "leader",
        Subject::Scaling => "overload_s",
    };
    DraftCondition {
        kind,
        ..DraftCondition::default()
    }
}

fn conditions(state: LabState, draft: RwSignal<Draft>) -> AnyView {
    let count = Memo::new(move |_| draft.read().conditions.len());
    let add = move |_| {
        let condition = new_condition(state.subject.get_untracked());
        draft.write().conditions.push(condition);
    };
    let invariant = |invariant: Invariant| view! { <option value=invariant.title()></option> };
    view! {
        <fieldset>
            <legend>"The goal is met if all of this holds"</legend>
            <For each=move || 0..count.get() key=|position| *position children=move |position| row(draft, position) />
            <button
                class="btn small"
                type="button"
                hidden=move || count.get() == Goal::MAX_CONDITIONS
                on:click=add
            >
                <Icon name=IconName::Plus />
                "Add a condition"
            </button>
            <datalist id="invariant-titles">{Invariant::ALL.into_iter().map(invariant).collect_view()}</datalist>
        </fieldset>
    }
    .into_any()
}

/// The controls of the condition at this position. When one is removed, the later ones move up into its controls.
fn row(draft: RwSignal<Draft>, position: usize) -> AnyView {
    let condition = Memo::new(move |_| {
        draft
            .read()
            .conditions
            .get(position)
            .cloned()
            .unwrap_or_default()
    });
    let kind = move || {
        KINDS
            .into_iter()
            .find(|kind| kind.key == condition.read().kind)
    };
    let choose = move |key: String| {
        if let Some(kind) = KINDS.into_iter().find(|kind| kind.key == key) {
            draft.write().conditions[position].kind = kind.key;
        }
    };
    let option = move |Kind { key, label, .. }| {
        view! { <option value=key prop:selected=move || condition.read().kind == key>{label}</option> }
    };
    let number = position + 1;
    view! {
        <div class="condition">
            <select
                class="input small"
                aria-label=format!("Kind of condition {number}")
                on:change:target=move |event| choose(event.target().value())
            >
                {KINDS.into_iter().map(option).collect_view()}
            </select>
            <input
                class="input"
                aria-label=format!("Value of condition {number}")
                autocapitalize="off"
                placeholder=move || kind().map(|kind| format!("such as {}", kind.example))
                list=move || (condition.read().kind == "violated").then_some("invariant-titles")
                prop:value=move || condition.get().value
                on:input:target=move |event| draft.write().conditions[position].value = event.target().value()
            />
            <input
                class="input"
                aria-label=format!("Nodes of condition {number}")
                placeholder="on all nodes, or on n1, n3"
                hidden=move || !condition.read().takes_nodes()
                prop:value=move || condition.get().nodes
                on:input:target=move |event| draft.write().conditions[position].nodes = event.target().value()
            />
            <button
                class="btn ghost icon small"
                type="button"
                aria-label=format!("Remove condition {number}")
                disabled=move || draft.read().conditions.len() == 1
                on:click=move |_| _ = draft.write().conditions.remove(position)
            >
                <Icon name=IconName::Cross />
            </button>
        </div>
    }
    .into_any()
}

fn permits(draft: RwSignal<Draft>) -> AnyView {
    let permit = move |(position, (label, _)): (usize, (&'static str, _))| {
        let toggle = move |is_checked: bool| {
            let permits = &mut draft.write().permits;
            permits.retain(|other| *other != position);
            permits.extend(is_checked.then_some(position));
            permits.sort_unstable();
        };
        view! {
            <label class="choice">
                <input type="checkbox" on:change:target=move |event| toggle(event.target().checked()) />
                {label}
            </label>
        }
    };
    view! {
        <fieldset>
            <legend>"A student may"</legend>
            <div class="permits">{PERMITS.into_iter().enumerate().map(permit).collect_view()}</div>
        </fieldset>
    }
    .into_any()
}

fn times(state: LabState, draft: RwSignal<Draft>) -> AnyView {
    view! {
        <fieldset class="times">
            <legend>"The exercise starts at this moment, "{move || state.reading.read().now.to_string()}" s"</legend>
            <label>
                <span>"End of the run in seconds"</span>
                <input
                    class="input"
                    inputmode="decimal"
                    prop:value=move || draft.read().until.clone()
                    on:input:target=move |event| draft.write().until = event.target().value()
                />
            </label>
            <label class="choice">
                <input
                    type="checkbox"
                    on:change:target=move |event| draft.write().keeps_later_actions = event.target().checked()
                />
                "Keep the scenario's later actions"
            </label>
        </fieldset>
    }
    .into_any()
}
