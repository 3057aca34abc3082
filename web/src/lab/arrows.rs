//! Arrow-key navigation within a group of elements that is a single tab stop.

use leptos::ev::KeyboardEvent;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

/// Moves the focus to the next or previous focusable sibling if the event is an arrow key. It wraps around at the ends.
pub fn move_focus(event: &KeyboardEvent) {
    let step = match event.key().as_str() {
        "ArrowRight" | "ArrowDown" => 1,
        "ArrowLeft" | "ArrowUp" => -1,
        _ => return,
    };
    focus(event, neighbour(event, step));
}

/// Focuses `next`, if there is one, and prevents the key's default action.
fn focus(event: &KeyboardEvent, next: Option<Element>) {
    if let Some(next) = next.and_then(|next| next.dyn_into::<HtmlElement>().ok()) {
        event.prevent_default();
        // If the element cannot take the focus, the focus stays where it is.
        let _refused = next.focus();
    }
}

/// Returns the member of the group that is `step` positions after the event's target.
fn neighbour(event: &KeyboardEvent, step: i64) -> Option<Element> {
    let focused: Element = event.target()?.dyn_into().ok()?;
    // In a table's head, each button has a cell of its own.
    let group = focused
        .closest("tr")
        .ok()?
        .or_else(|| focused.parent_element())?;
    let members = group
        .query_selector_all(":scope > [tabindex], :scope > th > [tabindex]")
        .ok()?;
    let is_focused = |index: &u32| {
        members
            .item(*index)
            .is_some_and(|member| member == *focused)
    };
    let index = (0..members.length()).find(is_focused)?;
    let next = (i64::from(index) + step).rem_euclid(i64::from(members.length()));
    members.item(u32::try_from(next).ok()?)?.dyn_into().ok()
}
