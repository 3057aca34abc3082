//! What is on whose disk, and who holds the frontier back.
//!
//! Fifty replicas have 2,500 cells, which take a browser a fifth of a second to lay out and paint. So of many replicas
//! those are shown that are furthest behind, until all are asked for. The browser makes the cells of a row from one
//! text, and only when one of them has changed.

use std::fmt::Write;

use leptos::prelude::*;

use super::matrix::{Lag, Matrix};
use crate::seen::Seen;
use crate::state::LabState;

/// The rows and the columns of an excerpt.
const EXCERPT: usize = 10;

/// The matrix of durable version vectors and their meet.
#[component]
pub(super) fn Stability() -> impl IntoView {
    let state = expect_context::<LabState>();
    let seen = Seen::new();
    let is_whole = RwSignal::new(false);
    let matrix = seen.view(state, move |snapshot| {
        let is_cut = !is_whole.get() && snapshot.sets.replicas.len() > EXCERPT;
        let most = if is_cut { EXCERPT } else { usize::MAX };
        Matrix::new(&snapshot.sets).excerpt(most)
    });
    let replicas = state.view(|snapshot| snapshot.sets.replicas.len());
    let epoch = state.view(|snapshot| format!("membership epoch {}", snapshot.sets.epoch));
    let columns = Memo::new(move |_| matrix.read().columns.clone());
    let heads = move || {
        let head = |name| view! { <th scope="col">{name}</th> };
        columns.get().into_iter().map(head).collect_view()
    };
    let count = Memo::new(move |_| matrix.read().rows.len());
    let frontier = Memo::new(move |_| {
        let cells = matrix.read().frontier.clone();
        cells_of(
            "frontier",
            cells.into_iter().map(|count| (count, Lag::Even)),
        )
    });
    view! {
        <section
            class="sect apart"
            on:contentvisibilityautostatechange=move |event: web_sys::Event| seen.follow(&event)
        >
            <header>
                <h2>"Stability"</h2>
                <span class="sub" title="It rises when a replica joins or is retired">
                    {epoch}
                </span>
            </header>
            <div class="scroll-x" tabindex="0" role="region" aria-label="Durable version vectors">
                <table class="vv">
                    <caption class="sr">
                        "Events of each replica that are on the disk of each other, and their meet"
                    </caption>
                    <thead>
                        <tr>
                            <th scope="col">"on disk at"</th>
                            {heads}
                        </tr>
                    </thead>
                    <tbody>
                        <For each=move || 0..count.get() key=|at| *at let:at>
                            <Row matrix at />
                        </For>
                    </tbody>
                    <tfoot>
                        <tr class="frontier" inner_html=frontier></tr>
                    </tfoot>
                </table>
            </div>
            <p class="sub verdict">{move || matrix.read().verdict.clone()}</p>
            <Show when=move || { replicas.get() > EXCERPT }>
                <button
                    class="btn small"
                    type="button"
                    on:click=move |_| is_whole.update(|is_whole| *is_whole = !*is_whole)
                >
                    {move || if is_whole.get() {
                        format!("Only the {EXCERPT} furthest behind")
                    } else {
                        format!("Show all {} replicas", replicas.get())
                    }}
                </button>
            </Show>
        </section>
    }
}

#[component]
fn Row(matrix: Memo<Matrix>, at: usize) -> impl IntoView {
    let row = Memo::new(move |_| matrix.read().rows.get(at).cloned());
    let holds_back = Memo::new(move |_| row.read().as_ref().is_some_and(|row| row.holds_back));
    let cells = move || {
        let row = row.read();
        row.as_ref()
            .map(|row| cells_of(&row.node, row.cells.iter().copied()))
            .unwrap_or_default()
    };
    view! { <tr class=move || if holds_back.get() { "back" } else { "" } inner_html=cells></tr> }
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
