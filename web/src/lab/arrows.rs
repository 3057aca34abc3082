//! A group of elements as one tab stop: the arrow keys move the focus within it.

use leptos::ev::KeyboardEvent;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

/// Moves the focus to the next or the previous sibling that can take it, and around the ends.
pub fn move_focus(event: &KeyboardEvent) {
    let step = match event.key().as_str() {
        "ArrowRight" | "ArrowDown" => 1,
        "ArrowLeft" | "ArrowUp" => -1,
        _ => return,
    };
    focus(event, neighbour(event, step));
}

/// Gives the focus to what the key leads to, if it leads anywhere.
fn focus(event: &KeyboardEvent, next: Option<Element>) {
    if let Some(next) = next.and_then(|next| next.dyn_into::<HtmlElement>().ok()) {
        event.prevent_default();
        // An element that cannot take the focus leaves it where it is.
        let _refused = next.focus();
    }
}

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
    let is_focused = |at: &u32| members.item(*at).is_some_and(|member| member == *focused);
    let at = (0..members.length()).find(is_focused)?;
    let next = (i64::from(at) + step).rem_euclid(i64::from(members.length()));
    members.item(u32::try_from(next).ok()?)?.dyn_into().ok()
}
