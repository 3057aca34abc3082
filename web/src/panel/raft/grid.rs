//! The log grid as a table, and its twin in words.
//!
//! Cells are filled by position, not by index: when the window moves on by one entry, most cells
//! keep their digit and their colour, and only the others are touched. Clicks, keys and hovering are
//! handled once for the whole table.

use leptos::ev::KeyboardEvent;
use leptos::html::Div;
use leptos::prelude::*;
use quorate::NodeId;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTableCellElement, HtmlTableRowElement};

use super::view::{GridView, Square, origin};
use crate::canvas::{Glyph, GlyphKind};
use crate::state::{LabState, Selection};
use crate::{arrows, turns, width};

/// Width of the names and of one column, in rem.
const NAMES_REM: f64 = 3.5;
const COLUMN_REM: f64 = 1.75;
/// Fewer columns than this scroll sideways instead of being left out.
const FEWEST_COLUMNS: f64 = 8.0;
/// More would not be read.
const MOST_COLUMNS: f64 = 48.0;
/// The rows that are begun in one turn.
/// The cells of each have a turn of their own.
const ROWS_AT_ONCE: usize = 5;

/// The grid: rows are voters and learners, columns indices.
#[component]
pub(super) fn LogGrid(
    grid: Memo<GridView>,
    selected: Memo<Option<u64>>,
    /// How many columns there is room for; the grid measures itself.
    columns: RwSignal<u32>,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    let frame = NodeRef::<Div>::new();
    let width = width::observed(move || frame.get().map(Element::from));
    Effect::new(move |_| columns.set(columns_in(width.get())));

    let pick = move |target: Option<HtmlTableCellElement>| {
        let column = target.as_ref().and_then(column_of);
        let index = column.and_then(|at| grid.read_untracked().columns.get(at).copied());
        let Some(index) = index else {
            return;
        };
        let now = if selected.get_untracked() == Some(index) {
            Selection::None
        } else {
            Selection::Entry(index)
        };
        state.selection.set(now);
    };
    // Only this cell has its words, and keeps them up with the log.
    let looked_at = RwSignal::new_local(None);
    Effect::new(move |_| {
        if let Some(cell) = &*looked_at.read() {
            explain(cell, &grid.read(), state);
        }
    });
    let rows = turns::growing(Memo::new(move |_| grid.read().rows.len()), ROWS_AT_ONCE);
    let voters = move || {
        let grid = grid.read();
        let made = grid.rows.iter().take(rows.get());
        made.map(|row| row.node).collect::<Vec<_>>()
    };
    let count = Memo::new(move |_| grid.read().columns.len());
    let marked = Memo::new(move |_| grid.read().selected);
    view! {
        <div class="scroll-x" node_ref=frame tabindex="0" role="region" aria-label="Log grid">
            <table
                class="loggrid"
                on:click=move |event| pick(closest_cell(event.target()))
                on:keydown=move |event| {
                    let cell = closest_cell(event.target());
                    if event.key() == "Enter" {
                        // The button of a column clicks by itself.
                        pick(cell.filter(|cell| row_of(cell).is_some()));
                    }
                    walk(&event);
                }
                on:mouseover=move |event| looked_at.set(closest_cell(event.target()))
                on:focusin=move |event| looked_at.set(closest_cell(event.target()))
            >
                <caption class="sr">
                    "Replicated log: one row per voter, one column per index, the term in each cell"
                </caption>
                <thead>
                    <tr>
                        <th scope="col" class="rowh">"node"</th>
                        <For each=move || 0..count.get() key=|at| *at let:at>
                            <ColumnHead grid marked at />
                        </For>
                    </tr>
                </thead>
                <tbody>
                    <For each=voters key=|node| *node let:node>
                        <tr>
                            <RowHead grid node />
                            {turns::soon(move || view! { <Cells grid count marked node /> })}
                        </tr>
                    </For>
                </tbody>
            </table>
        </div>
    }
}

/// The index of a column, as a button that selects it. One of them is in the tab order.
#[component]
fn ColumnHead(grid: Memo<GridView>, marked: Memo<Option<usize>>, at: usize) -> impl IntoView {
    let heading = Memo::new(move |_| grid.read().heading(at));
    let index = Memo::new(move |_| grid.read().columns.get(at).map(u64::to_string));
    let is_marked = move || marked.get() == Some(at);
    let is_reachable = move || {
        let last = grid.read().columns.len().saturating_sub(1);
        at == marked.get().unwrap_or(last)
    };
    view! {
        <th scope="col" class=move || if is_marked() { "sel" } else { "" }>
            <button
                type="button"
                tabindex=move || if is_reachable() { "0" } else { "-1" }
                aria-pressed=move || is_marked().to_string()
                aria-label=index
            >
                {heading}
            </button>
        </th>
    }
}

/// The cells of a node. One is touched when it looks different, and asked when another one of its row does.
#[component]
fn Cells(
    grid: Memo<GridView>,
    count: Memo<usize>,
    marked: Memo<Option<usize>>,
    node: NodeId,
) -> impl IntoView {
    let row = Memo::new(move |_| {
        let grid = grid.read();
        let squares = grid.row(node).map(|row| row.squares.iter());
        squares.into_iter().flatten().map(Square::look).collect()
    });
    view! {
        <For each=move || 0..count.get() key=|at| *at let:at>
            <Cell row marked at />
        </For>
    }
}

#[component]
fn Cell(row: Memo<Vec<Square>>, marked: Memo<Option<usize>>, at: usize) -> impl IntoView {
    let square = Memo::new(move |_| row.read().get(at).copied().unwrap_or_default());
    let mark = move || {
        let square = square.get();
        view! {
            <span class=square.class() data-part=format!("entry.{}", square.digit())>{square.digit()}</span>
            <i class=if square.matched { "caret" } else { "" }></i>
        }
    };
    let if_marked = move |word| move || (marked.get() == Some(at)).then_some(word);
    view! { <td class=if_marked("col-sel") data-part=if_marked("entry.marked")>{mark}</td> }
}

#[component]
fn RowHead(grid: Memo<GridView>, node: NodeId) -> impl IntoView {
    let glyph = Memo::new(move |_| {
        let grid = grid.read();
        grid.row(node)
            .map_or((GlyphKind::Crashed, 0), |row| (row.glyph, row.term))
    });
    let caption = Memo::new(move |_| {
        grid.read()
            .row(node)
            .map(|row| row.caption.clone())
            .unwrap_or_default()
    });
    view! {
        <th scope="row" class="rowh">
            <span class="who">
                <Glyph
                    kind=Signal::derive(move || glyph.get().0)
                    term=Signal::derive(move || glyph.get().1)
                />
                <span>
                    {node.to_string()}
                    <small class="sr">{caption}</small>
                </span>
            </span>
        </th>
    }
}

/// The same in words: one row per index, the newest first, one column per voter.
#[component]
pub(super) fn LogTable(grid: Memo<GridView>) -> impl IntoView {
    let heads = move || {
        let names = grid
            .read()
            .rows
            .iter()
            .map(|row| row.node.to_string())
            .collect::<Vec<_>>();
        names
            .into_iter()
            .map(|name| view! { <th scope="col">{name}</th> })
            .collect_view()
    };
    let rows = move || {
        let grid = grid.read();
        let row = |(at, index): (usize, &u64)| {
            let words = grid.rows.iter().map(|row| row.squares[at].words());
            let cells = words.map(|words| view! { <td>{words}</td> }).collect_view();
            view! {
                <tr>
                    <th scope="row" class="mono">{index.to_string()}</th>
                    {cells}
                </tr>
            }
        };
        grid.columns
            .iter()
            .enumerate()
            .rev()
            .map(row)
            .collect_view()
    };
    view! {
        <div class="scroll-x" tabindex="0" role="region" aria-label="Log as text">
            <table class="table tight">
                <caption class="sr">"Replicated log: what each voter has at each index"</caption>
                <thead>
                    <tr>
                        <th scope="col">"index"</th>
                        {heads}
                    </tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
    }
}

/// As many columns as fit, within reason.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the number is clamped to a small positive range"
)]
fn columns_in(width_rem: f64) -> u32 {
    ((width_rem - NAMES_REM) / COLUMN_REM)
        .floor()
        .clamp(FEWEST_COLUMNS, MOST_COLUMNS) as u32
}

/// The arrow keys move between the buttons of the columns, and from them through the entries.
fn walk(event: &KeyboardEvent) {
    let step = match event.key().as_str() {
        "ArrowLeft" => (0, -1),
        "ArrowRight" => (0, 1),
        "ArrowUp" => (-1, 0),
        "ArrowDown" => (1, 0),
        _ => return,
    };
    let next = closest_cell(event.target()).and_then(|cell| beside(&cell, step));
    arrows::focus(event, next);
}

/// What takes the focus so many rows and columns away.
fn beside(cell: &HtmlTableCellElement, (down, right): (i32, i32)) -> Option<Element> {
    let row: HtmlTableRowElement = cell.parent_element()?.dyn_into().ok()?;
    let rows = row.closest("table").ok()??.query_selector_all("tr").ok()?;
    let row = rows.item(u32::try_from(row.row_index() + down).ok()?)?;
    let column = u32::try_from(cell.cell_index() + right).ok();
    let cells = row.dyn_into::<Element>().ok()?.children();
    let next = cells.item(column.filter(|column| *column > 0)?)?;
    if next.tag_name() == "TH" {
        return next.first_element_child();
    }
    // Only the cells that were visited, of some thousand.
    next.set_attribute("tabindex", "-1").ok()?;
    next.set_attribute("data-tip", "").ok()?;
    Some(next)
}

/// Gives a cell its words.
fn explain(cell: &HtmlTableCellElement, grid: &GridView, state: LabState) -> Option<()> {
    let (row, at) = (grid.rows.get(row_of(cell)?)?, column_of(cell)?);
    let (square, index) = (row.squares.get(at)?, grid.columns.get(at)?);
    let end = state.run.read_untracked().end;
    let words = square.cell.map_or_else(
        || "no entry.".to_owned(),
        |entry| {
            let origin = state.with_history(|history| origin(&entry, history.leaders(), end));
            format!("{}. {origin}", square.words())
        },
    );
    cell.set_title(&format!("{}, index {index}: {words}", row.node));
    Some(())
}

fn closest_cell(target: Option<web_sys::EventTarget>) -> Option<HtmlTableCellElement> {
    let cell = target?
        .dyn_into::<Element>()
        .ok()?
        .closest("th, td")
        .ok()??;
    cell.dyn_into().ok()
}

/// The place of a cell among the columns; `None` for what names a row.
fn column_of(cell: &HtmlTableCellElement) -> Option<usize> {
    usize::try_from(cell.cell_index()).ok()?.checked_sub(1)
}

/// The place of its row among those of the voters; `None` for the head of a column.
fn row_of(cell: &HtmlTableCellElement) -> Option<usize> {
    let is_head = cell.tag_name() == "TH";
    let row: HtmlTableRowElement = cell.parent_element()?.dyn_into().ok()?;
    usize::try_from(row.section_row_index())
        .ok()
        .filter(|_| !is_head)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_grid_has_as_many_columns_as_fit() {
        assert_eq!(columns_in(0.0), 8);
        assert_eq!(columns_in(20.0), 9);
        assert_eq!(columns_in(47.0), 24);
        assert_eq!(columns_in(1_000.0), 48);
    }
}
