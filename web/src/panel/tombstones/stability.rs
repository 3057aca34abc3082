//! The table of the changes that each node has saved, and the node that pruning waits for.
//!
//! Fifty replicas have 2,500 cells, which take a browser a fifth of a second to lay out and paint. So of many replicas
//! those are shown that are furthest behind. When all are asked for, they have ten columns at a time, and their rows
//! take turns. The browser makes the cells of some rows from one text, and only when one of them has changed.

use std::fmt::Write;

use leptos::prelude::*;

use super::matrix::{Lag, Matrix, MatrixRow};
use crate::seen::Seen;
use crate::state::LabState;
use crate::turns;

/// The rows and the columns of an excerpt, and the columns of a page.
const EXCERPT: usize = 10;
/// The most columns that fit beside another section.
const NARROW: usize = 5;
/// The rows that are made from one text.
const GROUP: usize = 5;

/// The matrix of durable version vectors and their meet.
#[component]
pub(super) fn Stability() -> impl IntoView {
    let state = expect_context::<LabState>();
    let seen = Seen::new();
    // Nothing while it is the excerpt.
    let page = RwSignal::new(None::<usize>);
    let matrix = seen.view(state, move |snapshot| {
        let matrix = Matrix::new(&snapshot.sets);
        match page.get() {
            _ if matrix.rows.len() <= EXCERPT => matrix,
            Some(page) => matrix.page(page, EXCERPT),
            None => matrix.excerpt(EXCERPT),
        }
    });
    let replicas = state.view(|snapshot| snapshot.sets.replicas.len());
    let columns = Memo::new(move |_| matrix.read().columns.clone());
    let heads = move || {
        let head = |name| view! { <th scope="col">{name}</th> };
        columns.get().into_iter().map(head).collect_view()
    };
    let count = Memo::new(move |_| matrix.read().rows.len());
    let is_wide = move || columns.read().len() > NARROW;
    let groups = move || {
        let count = count.get();
        let firsts = (0..count).step_by(GROUP);
        firsts.map(move |first| (first, count > EXCERPT))
    };
    let frontier = Memo::new(move |_| {
        let cells = matrix.read().frontier.clone();
        cells_of(
            "every node",
            cells.into_iter().map(|count| (count, Lag::Even)),
        )
    });
    view! {
        <section
            class=move || if is_wide() { "sect apart wide" } else { "sect apart" }
            on:contentvisibilityautostatechange=move |event: web_sys::Event| seen.follow(&event)
        >
            <header>
                <h2>"Saved changes"</h2>
                <span class="sub">"by author"</span>
            </header>
            <Show when=move || { replicas.get() > EXCERPT }>
                <Choice matrix page replicas />
            </Show>
            <div class="scroll-x" tabindex="0" role="region" aria-label="Durable version vectors">
                <table class="vv">
                    <caption class="sr">
                        "How many changes of each author each node has saved"
                    </caption>
                    <thead>
                        <tr>
                            <th scope="col">"saved on"</th>
                            {heads}
                        </tr>
                    </thead>
                    <For each=groups key=|group| *group let:((first, is_large))>
                        <Rows matrix first is_large />
                    </For>
                    <tfoot>
                        <tr class="frontier" inner_html=frontier></tr>
                    </tfoot>
                </table>
            </div>
            <p class="sub verdict">{move || matrix.read().verdict.clone()}</p>
        </section>
    }
}

/// The way from the excerpt to all replicas, and from some of their columns to others.
#[component]
fn Choice(
    matrix: Memo<Matrix>,
    page: RwSignal<Option<usize>>,
    replicas: Memo<usize>,
) -> impl IntoView {
    let pages = Memo::new(move |_| matrix.read().pages.clone());
    let options = move || {
        let option = |(at, words): (usize, String)| {
            let is_shown = page.get_untracked() == Some(at);
            view! { <option value=at.to_string() selected=is_shown>{words}</option> }
        };
        pages
            .get()
            .into_iter()
            .enumerate()
            .map(option)
            .collect_view()
    };
    view! {
        <p class="choice">
            <button
                class="btn small"
                type="button"
                on:click=move |_| page.update(|page| *page = page.is_none().then_some(0))
            >
                {move || if page.get().is_some() {
                    format!("Only the {EXCERPT} furthest behind")
                } else {
                    format!("Show all {} replicas", replicas.get())
                }}
            </button>
            <select
                class="select small"
                aria-label="Columns"
                hidden=move || pages.read().len() < 2
                on:change:target=move |event| page.set(event.target().value().parse().ok())
            >
                {options}
            </select>
        </p>
    }
}

#[component]
fn Rows(matrix: Memo<Matrix>, first: usize, is_large: bool) -> impl IntoView {
    let html = Memo::new(move |_| {
        let matrix = matrix.read();
        let rows = matrix.rows.iter().skip(first).take(GROUP);
        rows.map(row_of).collect::<String>()
    });
    let html = if is_large { turns::text(html) } else { html };
    view! { <tbody inner_html=html></tbody> }
}

fn row_of(row: &MatrixRow) -> String {
    let class = if row.holds_back { " class=back" } else { "" };
    let cells = cells_of(&row.node, row.cells.iter().copied());
    format!("<tr{class}>{cells}</tr>")
}

/// The cells of a row as HTML. The name is one of a replica or of ours, so that nothing in it has to be escaped.
fn cells_of(name: &str, cells: impl Iterator<Item = (u64, Lag)>) -> String {
    let mut html = format!("<th scope=row>{name}</th>");
    for (count, lag) in cells {
        let class = if lag == Lag::Behind { " class=low" } else { "" };
        write!(html, "<td{class}>{count}</td>").expect("a string has room");
    }
    html
}
