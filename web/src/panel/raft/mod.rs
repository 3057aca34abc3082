//! The replicated log: what every voter has, how safe it is there, and how far the leader has
//! brought its peers.

mod grid;
mod progress;
mod view;

use leptos::prelude::*;
use quorate_sim::Focus;

use crate::format;
use crate::icon::{Icon, IconName};
use crate::protocol::stage::Gesture;
use crate::state::{LabState, Selection};
use crate::turns;

use grid::{LogGrid, LogTable};
use progress::ProgressTable;
use view::{GridView, term_class};

/// The leader's progress with each peer.
#[component]
pub(super) fn RaftPanel() -> impl IntoView {
    view! { <Legend /><ProgressTable /> }
}

/// The logs of all voters, what they mean, and a button that writes to them.
#[component]
pub(super) fn LogCard() -> impl IntoView {
    let state = expect_context::<LabState>();
    let selected = Memo::new(move |_| match state.selection.get() {
        Selection::Entry(index) => Some(index),
        _ => None,
    });
    let in_words = RwSignal::new(false);
    let columns = RwSignal::new(Focus::default().log_columns);
    // On the way to another moment every cell would change with every reading.
    let is_seeking = Memo::new(move |_| state.seeking.get().is_some());
    let note = Memo::new(move |_| state.notes.read().stage.log.clone());
    let grid = turns::view(state, is_seeking.into(), move |snapshot| {
        let marked = selected.get().or(note.read().write);
        GridView::new(&snapshot.log, marked, columns.get()).with_letters(&note.read().written)
    });
    Effect::new(move |_| {
        state.set_focus(Focus {
            selected_index: selected.get(),
            log_columns: columns.get(),
        });
    });
    let caption = move || match selected.get() {
        Some(index) => format!("entry {index} selected"),
        None => String::from("letter: your write · solid: committed"),
    };
    let origin = move || {
        if note.read().has_clients {
            "from a simulated client, or the cluster itself"
        } else {
            "the cluster's own entry (leaders, members, scaling checks)"
        }
    };
    let squares = move || turns::soon(move || view! { <LogGrid grid selected columns /> });
    view! {
        <section class="sect logs" aria-label="Raft logs" data-part="logs">
            <header>
                <h2>"Raft logs"</h2>
                <span class="sub">{caption}</span>
                <span class="end">
                    <button class="btn small" type="button" on:click=move |_| state.gesture(Gesture::Write(None))>
                        "Write a value"
                    </button>
                    <button
                        class="btn icon small advanced"
                        type="button"
                        aria-label="Logs as text"
                        aria-pressed=move || in_words.get().to_string()
                        on:click=move |_| in_words.update(|words| *words = !*words)
                    >
                        <Icon name=IconName::Table />
                    </button>
                </span>
            </header>
            <Show when=move || in_words.get() fallback=squares>
                <LogTable grid />
            </Show>
            <p class="sub">"Dot: "{origin}". Digit: its term."</p>
            <p class="meaning" hidden=move || state.is_guided()>{move || note.get().text}</p>
            <EntryDetail selected />
        </section>
    }
}

/// The key to the grid's cells, drawn in the colour of the latest term.
#[component]
fn Legend() -> impl IntoView {
    let term = expect_context::<LabState>().view(|snapshot| {
        let terms = snapshot.log.rows.iter().map(|row| row.term);
        terms.max().unwrap_or(0).max(1)
    });
    let entry = move |class: &'static str, words: &'static str| {
        let class = move || format!("{class} {}", term_class(term.get()));
        view! {
            <span>
                <span class=class aria-hidden="true"></span>
                {words}
            </span>
        }
    };
    view! {
        <div class="legend">
            {entry("e com", "committed")}
            {entry("e dur", "on disk")}
            {entry("e vol", "in memory")}
            {entry("e dur fork", "conflicting")}
            {entry("e com own", "not your write")}
            {entry("bar", "commit index")}
            {entry("caret", "match")}
        </div>
    }
}

/// The selected entry in words.
#[component]
fn EntryDetail(selected: Memo<Option<u64>>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let entry = state.view(|snapshot| snapshot.log.selected.clone());
    let logs = state.view(|snapshot| snapshot.log.rows.len());
    let facts = move || {
        let entry = entry.get()?;
        let nodes: Vec<_> = entry.durable_on.iter().map(ToString::to_string).collect();
        let durable = format!("{} ({} of {})", nodes.join(" "), nodes.len(), logs.get());
        let facts = [
            ("index", format::thousands(entry.index)),
            ("term", entry.term.to_string()),
            ("command", entry.command),
            ("prefix hash", entry.prefix_hash),
            ("durable on", durable),
        ];
        let fact = |(name, value)| view! { <div><dt>{name}</dt><dd>{value}</dd></div> };
        Some(view! { <dl class="detail">{facts.map(fact).collect_view()}</dl> })
    };
    let missing = move || {
        let index = selected.get().filter(|_| entry.read().is_none())?;
        Some(view! { <p class="detail">{format!("No running node has entry {index}.")}</p> })
    };
    view! {
        {facts}
        {missing}
    }
}
