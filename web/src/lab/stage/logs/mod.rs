//! The table "Logs and votes": a row for each voter, with its log and its answer in the selected ballot.

mod grid;
mod meters;

use leptos::html::Section;
use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_engine::shared::ballots::Answer;
use quorate_sim::Focus;
use quorate_sim::writes::letter;

use crate::lab::arrows::move_focus;
use crate::lab::state::{LabState, Selection};
use crate::protocol::Request;
use crate::protocol::ballots::BallotView;
use crate::protocol::stage::Gesture;
use crate::shared::canvas::{Glyph, GlyphKind};
use crate::shared::width;
use crate::subject::Subject;
use grid::{Column, Entry, Grid};

/// The number of log indexes to request from the engine. The table has fewer columns, but a folded one covers many.
const REQUESTED_INDEXES: u32 = 32;
/// The width of a log column, in rem.
const COLUMN_REM: f64 = 3.1;
/// The combined width of the name column and the remark column, in rem.
const FIXED_COLUMNS_REM: f64 = 16.0;
const MIN_COLUMNS: u8 = 4;
const MAX_COLUMNS: u8 = 10;
/// With more rows than this, each row is only one line high.
const MAX_TALL_ROWS: usize = 5;

/// The contents of a row's last column.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Remark {
    /// The voter's answer in the selected ballot, and the reason for it.
    Answer(Answer, String),
    /// The letter of a write that was overwritten on this voter, and a description of the entry that replaced it.
    Overwritten(char, String),
}

/// The whole section: the header, the table and, for Elections, the meters.
pub(super) fn table(state: LabState) -> AnyView {
    let container = NodeRef::<Section>::new();
    let width = width::observed(move || container.get().map(Into::into));
    let column_count = Memo::new(move |_| {
        let fits = |count: &u8| f64::from(*count) * COLUMN_REM + FIXED_COLUMNS_REM <= width.get();
        (MIN_COLUMNS..=MAX_COLUMNS)
            .rfind(fits)
            .unwrap_or(MIN_COLUMNS)
    });
    let selected = Memo::new(move |_| state.selection.get().entry());
    Effect::new(move |_| {
        state.set_focus(Focus {
            selected_index: selected.get(),
            log_columns: REQUESTED_INDEXES,
        });
    });
    let grid = state.view(move |snapshot| {
        let note = &state.notes.read_untracked().stage.log;
        Grid::new(
            snapshot,
            &note.written,
            selected.get().or(note.order),
            column_count.get().into(),
        )
    });
    let nodes = Memo::new(move |_| {
        grid.read()
            .rows
            .iter()
            .map(|row| row.node)
            .collect::<Vec<_>>()
    });
    let columns = Memo::new(move |_| grid.read().columns.clone());
    let ballot = Memo::new(move |_| shown_ballot(state));
    let note = move || ballot.read().as_ref().map(|ballot| ballot.note.clone());
    let size = move || {
        format!(
            "--rows:{};--columns:{}",
            nodes.read().len(),
            column_count.get()
        )
    };
    view! {
        <section
            class="logs"
            class:dense=move || nodes.read().len().gt(&MAX_TALL_ROWS)
            style=size
            aria-label="Logs and votes"
            tabindex="0"
            data-part="logs"
            node_ref=container
        >
            {header(state)}
            <table>
                <thead on:keydown=move |event| move_focus(&event)>
                    <tr>
                        <td></td>
                        <For each=move || columns.get() key=|column| column.first let:column>
                            {column_head(state, column.first, columns)}
                        </For>
                        <th scope="col" class="remark">
                            {move || ballot.read().as_ref().map(|ballot| ballot.title.clone())}
                            <span class="sr" hidden=move || ballot.read().is_some()>"Remark"</span>
                        </th>
                    </tr>
                </thead>
                <tbody data-part="ballot">
                    <For
                        each=move || nodes.get()
                        key=|node| *node
                        children=move |node| row(state, node, grid, ballot)
                    />
                </tbody>
            </table>
            {(state.subject.get_untracked() == Subject::Elections).then(|| meters::view(state))}
            <p class="sub">{note}</p>
        </section>
    }
    .into_any()
}

/// The selected ballot, unless a story hides it.
fn shown_ballot(state: LabState) -> Option<BallotView> {
    let ballot = state.notes.read().ballot.clone()?;
    // While a story plays towards a ballot, the previous ballot would be mistaken for its result.
    let is_current = !ballot.arrows.is_empty();
    let is_in_story = state.is_about("ballot") && (is_current || !state.running.get());
    let is_in_challenge = state.is_turn() && is_current;
    (is_in_story || is_in_challenge || !state.is_guided()).then_some(ballot)
}

/// The title, the legend, and the buttons that write a value and step through the ballots.
fn header(state: LabState) -> AnyView {
    let legend = move || {
        if state.notes.read().stage.log.has_clients {
            "Circle: an entry, with its term. Solid: committed."
        } else {
            "Circle: Raft's own entry, with its term. Solid: committed."
        }
    };
    // These buttons use `aria-disabled`, because `disabled` would drop the keyboard focus at the first or last ballot.
    let ballot_button = move |label: &'static str, neighbour: fn(&BallotView) -> Option<u64>| {
        let number = Memo::new(move |_| neighbour(state.notes.read().ballot.as_ref()?));
        let show = move |_| {
            if let Some(number) = number.get_untracked() {
                state.ask(&Request::ShowBallot(number));
            }
        };
        view! {
            <button
                class="btn small step"
                type="button"
                title=format!("{label} ballot")
                aria-disabled=move || number.get().is_none().then_some("true")
                on:click=show
            >
                {label}
            </button>
        }
    };
    view! {
        <header>
            <h2>"Logs and votes"</h2>
            <span class="sub">{legend}</span>
            <span class="end">
                <button
                    class="btn small"
                    type="button"
                    hidden=move || !state.offers("write")
                    on:click=move |_| state.gesture(Gesture::Write(None))
                >
                    "Write a value"
                </button>
                {ballot_button("Earlier", |ballot| ballot.earlier)}
                {ballot_button("Later", |ballot| ballot.later)}
            </span>
        </header>
    }
    .into_any()
}

/// The heading of the column that starts at `index`, as a button that selects the index. The last one is the tab stop.
fn column_head(state: LabState, index: u64, columns: Memo<Vec<Column>>) -> AnyView {
    let heading = move || {
        columns
            .read()
            .iter()
            .copied()
            .find(|column| column.first == index)
            .map(grid::heading)
    };
    let is_selected = move || state.selection.get().entry() == Some(index);
    let is_last = move || {
        columns
            .read()
            .last()
            .is_some_and(|column| column.first == index)
    };
    let toggle = move |_| {
        state.selection.set(if untrack(is_selected) {
            Selection::None
        } else {
            Selection::Entry(index)
        });
    };
    view! {
        <th scope="col">
            <button
                type="button"
                tabindex=move || if is_last() { "0" } else { "-1" }
                aria-pressed=move || is_selected().to_string()
                on:click=toggle
            >
                {heading}
            </button>
        </th>
    }
    .into_any()
}

/// One node's row: its role, its entries and a remark.
fn row(
    state: LabState,
    node: NodeId,
    grid: Memo<Grid>,
    ballot: Memo<Option<BallotView>>,
) -> AnyView {
    let row = Memo::new(move |_| {
        grid.read()
            .rows
            .iter()
            .find(|row| row.node == node)
            .cloned()
    });
    let glyph = Memo::new(move |_| {
        row.read()
            .as_ref()
            .map_or(GlyphKind::Crashed, |row| row.glyph)
    });
    let term = Memo::new(move |_| row.read().as_ref().map_or(0, |row| row.term));
    let cells = move || Some(row.get()?.entries.into_iter().map(cell).collect_view());
    let remark = Memo::new(move |_| remark_of(state, node, ballot));
    view! {
        <tr
            class:minority=move || row.read().iter().any(|row| row.is_in_minority)
            class:cut=move || row.read().iter().any(|row| row.is_below_cut)
        >
            <th scope="row">
                <Glyph kind=Signal::from(glyph) term=Signal::from(term) />
                {node.to_string()}
                <span class="sr">", "{move || glyph.get().name()}</span>
            </th>
            {cells}
            <td class="remark">{move || remark.get().map(remark_view)}</td>
        </tr>
    }
    .into_any()
}

/// The remark of a node: that a write was overwritten in its log, or else its answer in the ballot.
fn remark_of(state: LabState, node: NodeId, ballot: Memo<Option<BallotView>>) -> Option<Remark> {
    let (log, ballot) = (&state.notes.read().stage.log, ballot.read());
    let overwritten = log.overwritten.iter().find(|(owner, _)| *owner == node);
    // A ballot with arrows on the ring takes precedence: it is newer than the write, or the visitor asked for it.
    let is_ballot_on_ring = ballot
        .as_ref()
        .is_some_and(|ballot| !ballot.arrows.is_empty());
    if let Some((_, cause)) = overwritten
        && !is_ballot_on_ring
    {
        return Some(Remark::Overwritten(
            letter(log.written.len() as u64),
            cause.clone(),
        ));
    }
    let vote = ballot
        .as_ref()?
        .rows
        .iter()
        .find(|vote| vote.node == node)?;
    Some(Remark::Answer(vote.answer, vote.reason.clone()))
}

fn cell(entry: Option<Entry>) -> impl IntoView {
    let mark = entry.map(|entry| {
        let marked = if entry.is_marked { " entry.marked" } else { "" };
        view! {
            <span
                class=entry.class()
                role="img"
                title=entry.description()
                aria-label=entry.description()
                data-part=format!("entry.{}{marked}", entry.text())
            >
                {entry.text()}
            </span>
        }
    });
    view! { <td><div class="slot" class:marked=entry.is_some_and(|entry| entry.is_marked)>{mark}</div></td> }
}

fn remark_view(remark: Remark) -> impl IntoView {
    let (class, lost_letter, label, reason) = match remark {
        Remark::Answer(answer @ Answer::Yes, reason) => ("yes", None, answer.label(), reason),
        Remark::Answer(answer @ Answer::No, reason) => ("refusal", None, answer.label(), reason),
        Remark::Answer(answer, reason) => ("silent", None, answer.label(), reason),
        Remark::Overwritten(letter, cause) => ("overwritten", Some(letter), "Overwritten", cause),
    };
    view! {
        <div class=class data-part=class title=reason.clone()>
            {lost_letter.map(|letter| view! { <s>{letter}</s> })}
            <p><b>{label}</b>" "<span>{reason.clone()}</span></p>
        </div>
    }
}
