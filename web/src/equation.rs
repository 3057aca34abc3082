//! One merge as "before + received = after".

use leptos::prelude::*;

use crate::protocol::merges::{ItemView, OperandView};

pub(crate) fn equation(operands: Vec<OperandView>) -> AnyView {
    let parts = operands.into_iter().zip([None, Some("sender.seen"), None]);
    view! { <div class="equation" data-part="merge">{parts.map(operand).collect_view()}</div> }
        .into_any()
}

fn operand((operand, part): (OperandView, Option<&'static str>)) -> impl IntoView {
    let omitted = (operand.omitted > 0).then(|| format!("and {} more", operand.omitted));
    let label = operand.title.clone();
    let is_empty = operand.version.is_empty();
    let entry = |text: &str| view! { <code>{text.to_owned()}</code>" " };
    let entries = operand.version.split(' ').map(entry).collect_view();
    view! {
        <div class="operand" role="group" aria-label=label>
            <b>{operand.title}</b>
            <div class="elems">
                {operand.items.into_iter().map(item).collect_view()}
                <span class="sub">{omitted}</span>
            </div>
            <p class="sub seen" hidden=is_empty data-part=part>"Has seen "{entries}</p>
        </div>
    }
}

fn item(item: ItemView) -> impl IntoView {
    let part = format!("merge.{}", item.element);
    view! {
        <span class="el" class:tomb=item.is_tombstone class:new=item.is_contested data-part=part>
            <small>{item.is_tombstone.then_some("tombstone of ")}</small>
            <span class="name">{item.element}</span>
            <span class="dot">{item.dots}</span>
        </span>
    }
}
