//! The small views that several parts of the dashboard use.

use leptos::prelude::*;

use super::session::Session;
use crate::protocol::dashboard::{Element, Item, Purpose, View};

/// A text that changes only when its value does, so that the browser has no layout to repeat.
pub(super) fn text(read: impl Fn() -> String + Send + Sync + 'static) -> Memo<String> {
    shared_text(Box::new(read))
}

/// One copy of the memo's code serves all texts.
fn shared_text(read: Box<dyn Fn() -> String + Send + Sync>) -> Memo<String> {
    Memo::new(move |_| read())
}

/// Draws a part of the engine's view, and again whenever that part changes.
pub(super) fn redrawn<T: PartialEq + Send + Sync + 'static>(
    session: Session,
    read: impl Fn(&View) -> T + Send + Sync + 'static,
    draw: impl Fn(&T) -> AnyView + Send + 'static,
) -> AnyView {
    let part = Memo::new(move |_| session.with(&read));
    dynamic(Box::new(move || draw(&part.read())))
}

/// One copy of the code serves all views that are drawn again as a whole.
pub(super) fn dynamic(draw: Box<dyn FnMut() -> AnyView + Send>) -> AnyView {
    draw.into_any()
}

/// A list whose items keep their elements, and so the focus, for as long as their keys last.
pub(super) fn keyed(
    keys: Box<dyn Fn() -> Vec<u64> + Send + Sync>,
    draw: std::sync::Arc<dyn Fn(u64) -> AnyView + Send + Sync>,
) -> AnyView {
    let keys = Memo::new(move |_| keys());
    view! { <For each=move || keys.get() key=|key| *key children=move |key| draw(key) /> }
        .into_any()
}

/// The picture of an element or of its tombstone. `index.html` has the symbols.
pub(super) fn icon(item: Item) -> AnyView {
    let class = if item.is_tombstone {
        "fruit removed"
    } else {
        "fruit"
    };
    view! {
        <svg class=class aria-hidden="true">
            <use_ href=format!("#{}", item.element.name()) />
            <use_ href="#strike" />
        </svg>
    }
    .into_any()
}

/// The picture of an element.
pub(super) fn fruit(element: Element) -> AnyView {
    icon(Item {
        element,
        is_tombstone: false,
    })
}

/// Some of the six buttons. A disabled one keeps the focus, so that a key press that disables it loses nothing.
pub(super) fn buttons(session: Session, purposes: &[Purpose]) -> AnyView {
    let button = |&purpose: &Purpose| {
        let control = move || session.with(|it| it.buttons[purpose as usize].control);
        let label = text(move || session.with(|it| it.buttons[purpose as usize].label.clone()));
        view! {
            <button
                class="btn"
                type="button"
                aria-disabled=move || control().is_none().then_some("true")
                on:click=move |_| session.act(control())
            >
                {label}
            </button>
        }
    };
    purposes.iter().map(button).collect_view().into_any()
}
