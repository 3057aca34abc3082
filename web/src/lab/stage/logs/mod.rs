//! The table "Logs and votes": a row for each voter, with its log and its answer in the selected ballot.

mod grid;
mod meters;

use leptos::html::Section;
use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::Focus;
use quorate_sim::writes::letter;

use crate::lab::arrows::move_focus;
use crate::lab::state::{LabState, Selection};
use crate::protocol::Request;
use crate::protocol::ballots::{Answer, BallotView};
use crate::protocol::stage::Gesture;
use crate::shared::canvas::{Glyph, GlyphKind};
use crate::shared::width;
use crate::subject::Subject;
use grid::{Column, Entry, Grid};

/// How many indexes the engine sends. The table has fewer columns, but one of them can stand for many.
const INDEXES: u32 = 32;
/// The width of a column, and that of the names and the answers together, in rem.
const COLUMN_REM: f64 = 3.1;
const OTHERS_REM: f64 = 16.0;
const FEWEST_COLUMNS: u8 = 4;
const MOST_COLUMNS: u8 = 10;
/// With more rows than this, each has one line.
const FEW_ROWS: usize = 5;

/// What the last column says of a voter.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Remark {
    Answer(Answer, String),
    /// The letter of a write, and the entry that has replaced it.
    Overwritten(char, String),
}

pub(super) fn table(state: LabState) -> AnyView {
    let frame = NodeRef::<Section>::new();
    let width = width::observed(move || frame.get().map(Into::into));
    let count = Memo::new(move |_| {
        let fits = |count: &u8| f64::from(*count) * COLUMN_REM + OTHERS_REM <= width.get();
        (FEWEST_COLUMNS..=MOST_COLUMNS)
            .rfind(fits)
            .unwrap_or(FEWEST_COLUMNS)
    });
    let selected = Memo::new(move |_| state.selection.get().entry());
    Effect::new(move |_| {
        state.set_focus(Focus {
            selected_index: selected.get(),
            log_columns: INDEXES,
        });
    });
    let grid = state.view(move |snapshot| {
        let note = &state.notes.read_untracked().stage.log;
        Grid::new(
            snapshot,
            &note.written,
            selected.get().or(note.order),
            count.get().into(),
        )
    });
    let nodes = Memo::new(move |_| {
        grid.read()
            .rows
            .iter()
            .map(|it| it.node)
            .collect::<Vec<_>>()
    });
    let columns = Memo::new(move |_| grid.read().columns.clone());
    let ballot = Memo::new(move |_| {
        let ballot = state.notes.read().ballot.clone()?;
        // On a story's way to a ballot, the one before it would look like its result.
        let is_current = !ballot.arrows.is_empty();
        let is_told = state.is_about("ballot") && (is_current || !state.running.get());
        (is_told || state.is_turn() && is_current || !state.is_guided()).then_some(ballot)
    });
    let note = move || ballot.read().as_ref().map(|it| it.note.clone());
    let size = move || format!("--rows:{};--columns:{}", nodes.read().len(), count.get());
    view! {
        <section
            class="logs"
            class:dense=move || nodes.read().len().gt(&FEW_ROWS)
            style=size
            aria-label="Logs and votes"
            tabindex="0"
            data-part="logs"
            node_ref=frame
        >
            {header(state)}
            <table>
                <thead on:keydown=move |event| move_focus(&event)>
                    <tr>
                        <td></td>
                        <For each=move || columns.get() key=|it| it.0 let:column>
                            {column_head(state, column.0, columns)}
                        </For>
                        <th scope="col" class="remark">
                            {move || ballot.read().as_ref().map(|it| it.title.clone())}
                            <span class="sr" hidden=move || ballot.read().is_some()>"Remark"</span>
                        </th>
                    </tr>
                </thead>
                <tbody data-part="ballot">
                    <For each=move || nodes.get() key=|it| *it children=move |node| row(state, node, grid, ballot) />
                </tbody>
            </table>
            {(state.subject.get_untracked() == Subject::Elections).then(|| meters::view(state))}
            <p class="sub">{note}</p>
        </section>
    }
    .into_any()
}

fn header(state: LabState) -> AnyView {
    let key = move || {
        if state.notes.read().stage.log.has_clients {
            "Circle: an entry, with its term. Solid: committed."
        } else {
            "Circle: Raft's own entry, with its term. Solid: committed."
        }
    };
    // It is never `disabled`, so that it keeps the focus at the first and the last ballot.
    let step = move |label: &'static str, neighbour: fn(&BallotView) -> Option<u64>| {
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
            <span class="sub">{key}</span>
            <span class="end">
                <button class="btn small" type="button" on:click=move |_| state.gesture(Gesture::Write(None))>
                    "Write a value"
                </button>
                {step("Earlier", |it| it.earlier)}
                {step("Later", |it| it.later)}
            </span>
        </header>
    }
    .into_any()
}

/// The heading of the column that starts at an index, as a button that selects it. The last one is the tab stop.
fn column_head(state: LabState, index: u64, columns: Memo<Vec<Column>>) -> AnyView {
    let heading = move || {
        columns
            .read()
            .iter()
            .copied()
            .find(|it| it.0 == index)
            .map(grid::heading)
    };
    let is_selected = move || state.selection.get().entry() == Some(index);
    let is_last = move || columns.read().last().is_some_and(|it| it.0 == index);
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

fn row(
    state: LabState,
    node: NodeId,
    grid: Memo<Grid>,
    ballot: Memo<Option<BallotView>>,
) -> AnyView {
    let row = Memo::new(move |_| grid.read().rows.iter().find(|it| it.node == node).cloned());
    let glyph = Memo::new(move |_| {
        row.read()
            .as_ref()
            .map_or((GlyphKind::Crashed, 0), |it| (it.glyph, it.term))
    });
    let cells = move || Some(row.get()?.entries.into_iter().map(cell).collect_view());
    let remark = Memo::new(move |_| {
        let (log, ballot) = (&state.notes.read().stage.log, ballot.read());
        let overwritten = log.overwritten.iter().find(|it| it.0 == node);
        // A ballot whose answers are on the ring is newer than the write, or was asked for.
        let overwritten = overwritten.filter(|_| ballot.iter().all(|it| it.arrows.is_empty()));
        if let Some((_, cause)) = overwritten {
            return Some(Remark::Overwritten(
                letter(log.written.len() as u64),
                cause.clone(),
            ));
        }
        let vote = ballot.as_ref()?.rows.iter().find(|it| it.node == node)?;
        Some(Remark::Answer(vote.answer, vote.reason.clone()))
    });
    view! {
        <tr
            class:minority=move || row.read().iter().any(|it| it.is_in_minority)
            class:cut=move || row.read().iter().any(|it| it.is_below_cut)
        >
            <th scope="row">
                <Glyph kind=Signal::derive(move || glyph.get().0) term=Signal::derive(move || glyph.get().1) />
                {node.to_string()}
                <span class="sr">", "{move || glyph.get().0.name()}</span>
            </th>
            {cells}
            <td class="remark">{move || remark.get().map(remark_view)}</td>
        </tr>
    }
    .into_any()
}

fn cell(entry: Option<Entry>) -> impl IntoView {
    let mark = entry.map(|it| {
        let marked = if it.is_marked { " entry.marked" } else { "" };
        view! {
            <span
                class=it.class()
                role="img"
                title=it.description()
                aria-label=it.description()
                data-part=format!("entry.{}{marked}", it.text())
            >
                {it.text()}
            </span>
        }
    });
    view! { <td><div class="slot" class:marked=entry.is_some_and(|it| it.is_marked)>{mark}</div></td> }
}

fn remark_view(remark: Remark) -> impl IntoView {
    let (class, lost, word, reason) = match remark {
        Remark::Answer(answer @ Answer::Yes, reason) => ("yes", None, answer.label(), reason),
        Remark::Answer(answer @ Answer::No, reason) => ("refusal", None, answer.label(), reason),
        Remark::Answer(answer, reason) => ("silent", None, answer.label(), reason),
        Remark::Overwritten(letter, cause) => ("overwritten", Some(letter), "Overwritten", cause),
    };
    view! {
        <div class=class data-part=class title=reason.clone()>
            {lost.map(|it| view! { <s>{it}</s> })}
            <p><b>{word}</b>" "<span>{reason.clone()}</span></p>
        </div>
    }
}
