//! The list of nodes as one tab stop. Left and Right choose a node, and Up and Down its name or an element.

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use quorate_base::NodeId;
use wasm_bindgen::JsCast as _;
use web_sys::{FocusOptions, HtmlElement};

use crate::protocol::dashboard::{Element, Node};

/// A button of the list: one of a node's elements, or else its name.
pub(super) type Stop = (NodeId, Option<Element>);

/// The button that the Tab key reaches.
#[derive(Clone, Copy)]
pub(super) struct Cursor(RwSignal<Stop>);

impl Cursor {
    pub(super) fn new() -> Self {
        Self(RwSignal::new((NodeId(1), None)))
    }

    pub(super) fn tab_index(self, stop: Stop) -> &'static str {
        if self.0.get() == stop { "0" } else { "-1" }
    }

    pub(super) fn set(self, stop: Stop) {
        self.0.set(stop);
    }

    pub(super) fn press(self, event: &KeyboardEvent, nodes: &[Node]) {
        let current = self.0.get_untracked();
        let names = || nodes.iter().map(|it| (it.id, None)).collect();
        let own = || stops(nodes).filter(|it| it.0 == current.0).collect();
        let (stops, from, is_forward): (Vec<Stop>, _, _) = match event.key().as_str() {
            "ArrowRight" => (names(), (current.0, None), true),
            "ArrowLeft" => (names(), (current.0, None), false),
            "ArrowDown" => (own(), current, true),
            "ArrowUp" => (own(), current, false),
            _ => return,
        };
        if let Some(place) = stops.iter().position(|it| *it == from) {
            event.prevent_default();
            let step = if is_forward { 1 } else { stops.len() - 1 };
            focus(stops[(place + step) % stops.len()]);
        }
    }

    /// Leaves a button that is about to vanish: for its node's name, or for the node before one that has stopped.
    ///
    /// Call it before the views change, because a button takes the focus with it.
    pub(super) fn stay_within(self, nodes: &[Node]) {
        let current = self.0.get_untracked();
        if stops(nodes).any(|it| it == current) {
            return;
        }
        let node = nodes.iter().rfind(|it| it.id <= current.0);
        let next = (node.map_or(NodeId(1), |it| it.id), None);
        self.set(next);
        if document()
            .active_element()
            .is_some_and(|it| it.id() == id(current))
        {
            focus(next);
        }
    }
}

/// The ID of a stop's button.
pub(super) fn id((node, element): Stop) -> String {
    format!("{node}-{}", element.map_or("name", Element::name))
}

fn stops(nodes: &[Node]) -> impl Iterator<Item = Stop> {
    nodes.iter().flat_map(|node| {
        let elements = node.items.iter().map(|(item, _)| Some(item.element));
        [None].into_iter().chain(elements).map(|it| (node.id, it))
    })
}

fn focus(stop: Stop) {
    if let Some(button) = document().get_element_by_id(&id(stop)) {
        let options = FocusOptions::new();
        options.set_prevent_scroll(true);
        // A button that cannot take the focus leaves it where it is.
        let _ = button
            .unchecked_into::<HtmlElement>()
            .focus_with_options(&options);
    }
}
