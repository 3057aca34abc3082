//! Shows the figures of the chart as a table, with the measures that the chart has no room for.

use leptos::prelude::*;

use super::state::MeasureState;

pub(super) fn view(state: MeasureState) -> AnyView {
    let titles = state.part(|view| view.titles.clone());
    let head = move || {
        let titles = titles.get();
        let columns = [titles.setting].into_iter().chain(titles.table);
        columns
            .map(|title| view! { <th scope="col">{title}</th> })
            .collect_view()
    };
    view! {
        <div class="figures scroll-x" role="group" aria-label="Figures" tabindex="0">
            <table class="table">
                <caption>{move || titles.get().measure}</caption>
                <thead><tr>{head}</tr></thead>
                <tbody>{state.each_row(row)}</tbody>
            </table>
        </div>
    }
    .into_any()
}

fn row(state: MeasureState, index: usize) -> AnyView {
    let row = state.row(index);
    let cells = move || {
        row.get()
            .cells
            .into_iter()
            .map(|cell| view! { <td>{cell}</td> })
            .collect_view()
    };
    view! { <tr><th scope="row">{move || row.get().label}</th>{cells}</tr> }.into_any()
}
