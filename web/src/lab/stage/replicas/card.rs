//! The card of one replica: its elements, a field to add one, and its tombstones.

use leptos::ev::{MouseEvent, SubmitEvent};
use leptos::html::Input;
use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_crdt::{Dot, ReplicaId};
use quorate_sim::{Action, ProcessState, ReplicaView};

use super::{colour, use_note};
use crate::format;
use crate::lab::stage::facts::{self, node_button};
use crate::lab::state::LabState;
use crate::notice::Notice;
use crate::protocol::stage::{Gesture, MAX_CHIPS, ReplicaNote};
use crate::shared::icon::{Icon, IconName};

/// The maximum number of elements that a card lists.
pub(super) const MAX_ELEMENTS: usize = 40;
/// The maximum number of dots (event IDs) that are shown beside an element.
const MAX_DOTS: usize = 2;
/// The maximum length of a typed element, as the value of the `maxlength` attribute.
const MAX_ELEMENT_LENGTH: &str = "40";

/// A node's card. Its badge selects the node, unless the cluster is large enough to have a roster for that.
pub(super) fn card(node: NodeId, has_roster: Memo<bool>) -> AnyView {
    let state = expect_context::<LabState>();
    let replica_note = use_note(state, node);
    let is_offline = Memo::new(move |_| {
        replica_note
            .read()
            .as_ref()
            .is_some_and(|note| note.is_offline)
    });
    let process = state.view(move |snapshot| facts::find(snapshot, node).map(|view| view.process));
    let is_running = Memo::new(move |_| process.get() == Some(ProcessState::Running));
    let is_killed =
        state.view(move |snapshot| facts::find(snapshot, node).is_some_and(|view| view.is_killed));
    let status = move || match process.get() {
        Some(ProcessState::Running) if is_offline.get() => "Offline",
        Some(ProcessState::Running) => "Online",
        Some(ProcessState::Paused) => "Paused",
        Some(ProcessState::Draining) => "Draining",
        Some(ProcessState::Starting { .. }) => "Booting",
        Some(ProcessState::Crashed) if is_killed.get() => "Killed",
        Some(ProcessState::Crashed) | None => "Crashed",
    };
    let badge = move || {
        let name =
            view! { <b class=format!("avatar {}", colour(node))>{node.to_string()}</b> }.into_any();
        if has_roster.get() {
            name
        } else {
            let is_tab_stop = Signal::stored(true);
            node_button(node, is_tab_stop, name)
        }
    };
    let count = of_replica(state, node, |replica| replica.elements.len());
    let tombstones = Memo::new(move |_| {
        replica_note
            .read()
            .as_ref()
            .map_or(0, |note| note.tombstone_count)
    });
    let is_down = move || process.get() == Some(ProcessState::Crashed);
    let input = NodeRef::<Input>::new();
    view! {
        <section
            class="replica-card"
            class:offline=is_offline
            class:stopped=move || !is_running.get()
            aria-label=format!("Card of {node}")
        >
            <header data-part=node.to_string()>
                {badge}
                <small>{move || totals(count.get(), tombstones.get())}</small>
                <span aria-hidden="true">{status}</span>
                <button
                    class="switch"
                    type="button"
                    role="switch"
                    aria-label=format!("{node} is online")
                    aria-checked=move || (!is_offline.get() && !is_down()).to_string()
                    disabled=move || is_down() || !state.offers(if is_offline.get() { "heal" } else { "partition" })
                    on:click=move |_| state.gesture(Gesture::SetOnline { node, is_online: is_offline.get_untracked() })
                ></button>
            </header>
            {elements(state, node, is_running, input)}
            <p class="sub" hidden=move || !is_down()>"This is what its disk holds."</p>
            {add_form(state, node, input)}
            {metadata(state, node, replica_note)}
        </section>
    }
    .into_any()
}

/// Derives a value from a node's replica, or from its disk while it is down.
fn of_replica<T>(state: LabState, node: NodeId, derive: fn(&ReplicaView) -> T) -> Memo<T>
where
    T: Default + PartialEq + Send + Sync + 'static,
{
    state.view(move |snapshot| {
        let notes = state.notes.read_untracked();
        let on_disk = notes.stage.replicas.iter().flat_map(|note| &note.stored);
        snapshot
            .sets
            .replicas
            .iter()
            .chain(on_disk)
            .find(|replica| replica.node == node)
            .map_or_else(T::default, derive)
    })
}

/// The counts for a card's header, on a line each. A count is shown only if its list may not show every item.
pub(super) fn totals(elements: usize, tombstones: usize) -> Option<String> {
    let lines = [
        (elements > 2).then(|| format!("{elements} elements")),
        (tombstones > MAX_CHIPS).then(|| format!("{tombstones} tombstones")),
    ];
    lines
        .into_iter()
        .flatten()
        .reduce(|first, second| format!("{first}\n{second}"))
}

/// The text after the chips of a list with `count` items: "none", nothing, or the number of omitted items.
pub(super) fn more(count: usize) -> String {
    match count {
        0 => "none".into(),
        1..=MAX_CHIPS => String::new(),
        _ => format!("+{}", count - MAX_CHIPS),
    }
}

/// The list of elements, each with the dots of its adds and a button that removes it.
fn elements(
    state: LabState,
    node: NodeId,
    is_running: Memo<bool>,
    input: NodeRef<Input>,
) -> AnyView {
    let listed = of_replica(state, node, |replica| {
        replica
            .elements
            .iter()
            .take(MAX_ELEMENTS)
            .map(|element| (element.name.clone(), element.dots.clone()))
            .collect::<Vec<_>>()
    });
    let omitted_count = of_replica(state, node, |replica| {
        replica.elements.len().saturating_sub(MAX_ELEMENTS)
    });
    let row = move |(name, dots): (String, Vec<Dot>)| {
        let (label, element) = (format!("Remove {name} at {node}"), name.clone());
        let omitted_dots = (dots.len() > MAX_DOTS).then(|| format!("+{}", dots.len() - MAX_DOTS));
        let remove = move |event: MouseEvent| {
            // This button is about to disappear, so move the keyboard focus to the text field. After a tap, that would
            // open a phone's on-screen keyboard.
            let is_from_keyboard = event.detail() == 0;
            if let Some(input) = input.get_untracked()
                && is_from_keyboard
            {
                let _ = input.focus();
            }
            let element = element.clone();
            state.gesture(Gesture::Act(Action::Remove { node, element }));
        };
        let part = format!("{name} {node}.{name}");
        view! {
            <li data-part=part>
                <span class="name">{name}</span>
                {dots.into_iter().take(MAX_DOTS).map(dot).collect_view()}
                {omitted_dots}
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label=label
                    disabled=move || !is_running.get()
                    hidden=move || !state.offers("remove")
                    on:click=remove
                >
                    <Icon name=IconName::Cross />
                </button>
            </li>
        }
    };
    let omitted = move || {
        let omitted = omitted_count.get();
        (omitted > 0).then(|| view! { <li class="sub">{format!("and {omitted} more")}</li> })
    };
    view! {
        <ul class="elements" aria-label=format!("Elements of {node}")>
            <For each=move || listed.get() key=Clone::clone children=row />
            {omitted}
        </ul>
    }
    .into_any()
}

/// A dot, in the colour of the node that made the add.
fn dot(dot: Dot) -> AnyView {
    let title = format!("Added by edit number {} of {}", dot.counter, dot.replica);
    view! { <code class=colour(dot.replica.node) title=title>{dot.to_string()}</code> }.into_any()
}

/// Formats a version vector with one entry per node. A node's sessions are added up, so that they do not crowd out the
/// other nodes.
fn edits_by_node(version: impl Iterator<Item = (ReplicaId, u64)>) -> Vec<(NodeId, String)> {
    let entry = |sessions: &[(ReplicaId, u64)]| {
        let (first_session, _) = sessions[0];
        let node = first_session.node;
        let edits = sessions.iter().map(|(_, edits)| *edits).sum();
        match sessions {
            [(only, _)] => (node, format::seen(only, edits)),
            _ => (node, format!("{edits} of {node}")),
        }
    };
    let version: Vec<_> = version.collect();
    version
        .chunk_by(|(a, _), (b, _)| a.node == b.node)
        .map(entry)
        .collect()
}

/// The form that adds an element. It is created once per card, so events in the run never clear its text.
fn add_form(state: LabState, node: NodeId, input: NodeRef<Input>) -> AnyView {
    // The engine replies with a changed run or a refusal. After a refusal, restore the text so that the visitor can
    // retry.
    let sent = StoredValue::new(String::new());
    Effect::new(move |_| {
        state.run.track();
        let is_refused = state.notice.read().as_ref().is_some_and(Notice::is_refusal);
        let text = std::mem::take(&mut *sent.write_value());
        if let Some(input) = input.get_untracked()
            && is_refused
            && input.value().is_empty()
        {
            input.set_value(&text);
        }
    });
    let add = move |event: SubmitEvent| {
        event.prevent_default();
        let Some(input) = input.get_untracked() else {
            return;
        };
        let element = input.value().trim().to_owned();
        if element.is_empty() {
            let _ = input.focus();
            return;
        }
        sent.set_value(element.clone());
        input.set_value("");
        state.gesture(Gesture::Act(Action::Add { node, element }));
    };
    view! {
        <form hidden=move || !state.offers("add") on:submit=add>
            <input
                class="input"
                node_ref=input
                placeholder="Add an element"
                maxlength=MAX_ELEMENT_LENGTH
                autocomplete="off"
                autocapitalize="off"
                aria-label=format!("Element at {node}")
            />
            <button class="btn icon" aria-label=format!("Add at {node}") title="Add (Enter)">
                <Icon name=IconName::Plus />
            </button>
        </form>
    }
    .into_any()
}

/// The tombstones and the version vector.
fn metadata(state: LabState, node: NodeId, details: Memo<Option<ReplicaNote>>) -> AnyView {
    let seen = of_replica(state, node, |replica| edits_by_node(replica.context.iter()));
    let tombstone = |((name, add), is_confirmed): ((String, Dot), bool)| {
        let title = if is_confirmed {
            "Every node has confirmed it"
        } else {
            "Not every node has confirmed it"
        };
        view! {
            <span class="tomb" class:confirmed=is_confirmed title=title data-part="tombstone">
                <s>{name}</s>" "{dot(add)}
            </span>
        }
    };
    let tombstones = move |note: ReplicaNote| {
        let chips = note.tombstones.into_iter().map(tombstone).collect_view();
        (chips, more(note.tombstone_count))
    };
    let entry =
        |(author, text): (NodeId, String)| view! { <code class=colour(author)>{text}</code> };
    view! {
        <dl data-part=format!("tombstones {node}.tombstones")>
            <dt>"Tombstones"</dt>
            <dd>{move || details.get().map(tombstones)}</dd>
        </dl>
        <dl class="seen" data-part=format!("seen {node}.seen")>
            <dt title="The version vector: the edits of each node that this replica has seen">"Has seen"</dt>
            <dd>
                {move || seen.get().into_iter().take(MAX_CHIPS).map(entry).collect_view()}
                {move || more(seen.read().len())}
            </dd>
        </dl>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::{NodeId, ReplicaId, edits_by_node};

    #[test]
    fn sessions_take_little_room_on_a_card() {
        let [first, second] = [1, 2].map(|node| ReplicaId::first(NodeId(node)));
        let session = ReplicaId {
            incarnation: 1,
            ..first
        };
        let version = [(first, 2), (session, 4), (second, 1)];
        assert_eq!(
            edits_by_node(version.into_iter()),
            [(NodeId(1), "6 of n1".into()), (NodeId(2), "n2·1".into())]
        );
    }
}
