//! Small views and reactive helpers that several parts of the dashboard use.

use leptos::prelude::*;
use quorate_engine::dashboard::protocol::{Element, Item, Purpose, View};

use super::session::Session;

/// Returns a memoized text. It notifies only when its value changes, so the browser does not repeat its layout.
pub(super) fn text(read: impl Fn() -> String + Send + Sync + 'static) -> Memo<String> {
    shared_text(Box::new(read))
}

/// Not generic, so that the binary has one copy of the memo's code for all texts.
fn shared_text(read: Box<dyn Fn() -> String + Send + Sync>) -> Memo<String> {
    Memo::new(move |_| read())
}

/// Draws the part of the engine's view that `read` selects, and draws it again whenever that part changes.
pub(super) fn redrawn<T: PartialEq + Send + Sync + 'static>(
    session: Session,
    read: impl Fn(&View) -> T + Send + Sync + 'static,
    draw: impl Fn(&T) -> AnyView + Send + 'static,
) -> AnyView {
    let part = Memo::new(move |_| session.with(&read));
    dynamic(Box::new(move || draw(&part.read())))
}

/// Returns a view that runs `draw` again whenever a signal that it reads changes.
///
/// The closure is boxed, so that the binary has one copy of this code for all such views.
pub(super) fn dynamic(draw: Box<dyn FnMut() -> AnyView + Send>) -> AnyView {
    draw.into_any()
}

/// Draws the icon of an element or of its tombstone. `index.html` defines the SVG symbols.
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

/// Draws the icon of an element of the set. The elements are fruits.
pub(super) fn fruit(element: Element) -> AnyView {
    icon(Item {
        element,
        is_tombstone: false,
    })
}

/// Draws one button for each of `purposes`.
///
/// The buttons use `aria-disabled` instead of `disabled`, so a button that disables itself keeps the keyboard focus.
pub(super) fn buttons(session: Session, purposes: &[Purpose]) -> AnyView {
    let button = |&purpose: &Purpose| {
        let control = move || session.with(|view| view.buttons[purpose as usize].control);
        let label = text(move || session.with(|view| view.buttons[purpose as usize].label.clone()));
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
