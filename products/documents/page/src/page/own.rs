//! The report on the visitor's own document. Contents only ever become text nodes.

use leptos::prelude::*;

use super::client::{State, send};
use super::{button, item, keyed, label_if, sentence, text};
use crate::protocol::{Branch, Request, Table};

pub(super) fn view(state: State) -> AnyView {
    let report = state.report;
    let is_empty = move || report.read().headline.lead.is_empty();
    let save = text(move || {
        match (is_empty(), report.read().is_merge) {
            (true, _) => "Save the note above",
            (_, true) => "Save the merged document",
            (_, false) => "Save the edited document",
        }
        .into()
    });
    let warnings = text(move || report.read().warnings.join("\n"));
    let entry = move |it: Branch| item([it.id, 0], move || branch(state, it));
    view! {
        <p class="notice" role="status">{text(move || state.notice.get())}</p>
        <div class="verdict">
            <p role="status">{sentence(move || report.read().headline.clone())}</p>
            <label class="btn" hidden=move || is_empty() || report.read().is_merge>
                "Compare with another copy…"
                <input class="sr" type="file" data-adds="" />
            </label>
            {button("btn", save, Box::new(|| send(Request::Save)))}
        </div>
        <p class="notice">{warnings}</p>
        <div class="findings" hidden=is_empty>
            <section class="tree">
                <h3>{text(move || format!("Contents{}", label_if(report.read().is_merge, " of the merge")))}</h3>
                <ul>
                    {keyed(Box::new(move || report.read().tree.iter().cloned().map(entry).collect()))}
                </ul>
            </section>
            {move || report.read().tables.iter().map(table).collect::<Vec<_>>()}
        </div>
    }
    .into_any()
}

fn branch(state: State, branch: Branch) -> AnyView {
    let id = branch.id;
    let label = if branch.is_open.is_some() {
        let is_open = text(move || {
            let is_open = |it: &Branch| it.id == id && it.is_open == Some(true);
            state.report.read().tree.iter().any(is_open).to_string()
        });
        let toggle = move |_| send(Request::Toggle(id));
        view! { <button type="button" aria-expanded=is_open on:click=toggle>{branch.label}</button> }.into_any()
    } else {
        view! { <span>{branch.label}</span> }.into_any()
    };
    view! {
        <li style=format!("--depth: {}", branch.depth)>
            {label}<span class="value">{branch.value}</span><small>{branch.size}</small>
        </li>
    }
    .into_any()
}

fn table(table: &Table) -> AnyView {
    let row = |(index, cells): (usize, &Vec<String>)| {
        let cell = |text: &String| match index {
            0 => view! { <th scope="col">{text.clone()}</th> }.into_any(),
            _ => view! { <td>{text.clone()}</td> }.into_any(),
        };
        view! { <tr>{cells.iter().map(cell).collect::<Vec<_>>()}</tr> }.into_any()
    };
    view! {
        <section tabindex="0" aria-label=table.title.clone()>
            <h3>{table.title.clone()}</h3>
            <p class="sub">{table.note.clone()}</p>
            <table><tbody>{table.rows.iter().enumerate().map(row).collect::<Vec<_>>()}</tbody></table>
        </section>
    }
    .into_any()
}
